"""A generated question, and helpers for writing one. All text is plain text, which the exporters escape."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import combinations, product

from ds101.practice.figure import Figure
from ds101.practice.misconception import Answer, Misconception, Screen
from ds101.practice.randomness import Dice
from ds101.text import join_names

LETTERS = "abcdefgh"
CASES = ("X", "Y", "Z")
ALL, NONE = "all three", "none of them"


@dataclass(frozen=True)
class Part:
    """The field in which a practice problem asks for one number of its answer.

    Attributes:
        label: The name of the field.
        unit: The unit of the number, which the student may also type.
        choices: The options, if the number only stands for one of them. The first option is 1.
        unrounded: The exact value, if the answer is rounded. It is also accepted.
    """

    label: str
    unit: str = ""
    choices: Sequence[str] = ()
    unrounded: float | None = None


@dataclass(frozen=True)
class Question:
    """One variant of a question.

    Attributes:
        setting: The situation and its assumptions.
        prompt: What the student is asked.
        answer: One of the `choices`, a number, a list of numbers, or the summary of a written answer.
        worked: The steps of the worked answer, or the rubric of a written one.
        choices: The options of a multiple-choice question.
        table: Rows of data, starting with the header.
        figure: A diagram.
        mistakes: The answer to which each misconception leads.
        parts: The field for each number of the answer. Exams do not use these.
    """

    setting: str
    prompt: str
    answer: Answer
    worked: Sequence[str]
    choices: Sequence[str] = ()
    table: Sequence[Sequence[object]] = ()
    figure: Figure | None = None
    # Exam folders store a digest of each question's repr, so a field that is added to the repr invalidates them.
    mistakes: Mapping[str, Answer] = field(default_factory=dict, repr=False)
    parts: Sequence[Part] = field(default=(), repr=False, kw_only=True)

    @property
    def is_written(self) -> bool:
        """Whether the answer is free text, which is graded with a rubric."""
        return isinstance(self.answer, str) and not self.choices

    @property
    def short_answer(self) -> str:
        """The answer as a student writes it: a letter, a number or a list."""
        return "rubric" if self.is_written else self.shorten(self.answer)

    def shorten(self, answer: Answer) -> str:
        """Return a right or wrong answer as a student writes it."""
        if isinstance(answer, str):
            return LETTERS[self.choices.index(answer)]
        return str(list(answer) if isinstance(answer, tuple) else answer)

    @property
    def accepted_answers(self) -> list[str]:
        """The spellings of a numeric or list answer that an LMS should accept."""
        if not isinstance(self.answer, tuple):
            return [self.short_answer]
        first, *others = self.answer
        lists = [
            f"{first}" + "".join(f"{separator}{number}" for separator, number in zip(separators, others, strict=True))
            for separators in [*product((", ", ","), repeat=len(others)), (" ",) * len(others)]
        ]
        return [brackets.format(numbers) for brackets in ("[{}]", "({})", "{}") for numbers in lists]


@dataclass(frozen=True)
class CodeQuestion(Question):
    """A question that shows source code. It is a subclass so that the repr of other questions stays the same."""

    code: str = ""


@dataclass(frozen=True)
class QuestionType:
    """A family of questions. The name is part of each variant's seed, so renaming a type changes its variants."""

    name: str
    chapter: int
    title: str
    generate: Callable[[Dice, Screen], Question]
    misconceptions: Sequence[Misconception] = ()
    points: int = 1
    is_written: bool = False

    def draw(self, dice: Dice) -> Question:
        """Return a variant that passes the screen of this type's misconceptions."""
        return self.generate(dice, Screen(self.misconceptions))


def listed(items: Iterable[object], conjunction: str = "and") -> str:
    """Join items as in a sentence.

    >>> listed("abc"), listed("a"), listed("")
    ('a, b and c', 'a', 'none')
    """
    return join_names([str(item) for item in items] or ["none"], conjunction)


def subset(names: Sequence[str]) -> str:
    """Return the option that selects exactly these of three names."""
    return (NONE, f"only {listed(names)}", f"only {listed(names)}", ALL)[len(names)]


def subsets(names: Sequence[str], smallest: int = 0) -> list[str]:
    """Return an option for every subset of three names. Judging three cases makes guessing less rewarding."""
    return [subset(chosen) for size in range(smallest, 4) for chosen in combinations(names, size)]
