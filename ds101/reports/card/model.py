"""The content of a card, without its layout. All strings are plain text, in which backticks mark code in sentences."""

from dataclasses import dataclass, field
from enum import Enum
from typing import TYPE_CHECKING, Literal, NamedTuple

from ds101.reports.code_line import CodeLine

if TYPE_CHECKING:
    from ds101.debugger import Debugger

MarkKind = Literal["marked", "origin", "skipped", "handler", "error"]


class Status(Enum):
    """The state of a step, a property or a whole card. Each value is the symbol that stands for it."""

    WORKS = "✓"
    FAILS = "✗"
    UNKNOWN = "?"
    OPEN = "○"  # It has not been written or checked, or only one run was replayed.


class Mark(NamedTuple):
    """A line for an editor to mark. Its `cell` is the whole code of its cell, and its `fact` may be empty."""

    cell: str
    line: int
    kind: MarkKind
    fact: str


@dataclass(frozen=True)
class Excerpt:
    """A few lines of the student's code.

    Attributes:
        title: "Your code", or a title that says what the marked line did, such as "Where the reply was sent".
        source: The name of the file or cell.
        lines: The lines, without their common indentation.
        event: What made them run, such as "n4 received `Kept` from n5".
        reason: The facts that no highlighted line states, such as a crash between two writes.
        is_leftover: Whether the marked line is a `raise NotYet` in a function that has been written.
        guess: A correlation that the leads found, worded as a guess.
        marks: What an editor shows in place of these lines.
    """

    title: str
    source: str
    lines: tuple[CodeLine, ...]
    event: str = ""
    reason: str = ""
    is_leftover: bool = False
    guess: str = ""
    marks: tuple[Mark, ...] = ()


@dataclass(frozen=True)
class Evidence:
    """What a card shows of one run. Any part can be missing.

    Attributes:
        run: The run in words, for a terminal or a screen reader, and in place of a missing picture.
        messages: The messages between nodes that a step's picture shows, but that its `run` leaves out.
        svg: The picture.
        stall: The facts about a run that makes no progress, beginning with the period that they describe.
        code: The code to look at.
        state_caption: Whose state is shown and when, such as "of n4 before that message".
        state: The name and the value of each variable that the code uses.
        printed: Each line of output with its node, or None if the run's output is unknown.
        unprinted: The number of earlier lines that `printed` leaves out.
        other_leads: One line for each guess at a further place to look.
        note: Why a part is missing.
        debugger: The debugger for the same run.
    """

    run: tuple[str, ...] = ()
    svg: str = ""
    code: Excerpt | None = None
    state_caption: str = ""
    state: tuple[tuple[str, str], ...] = ()
    printed: tuple[tuple[str, str], ...] | None = None
    unprinted: int = 0
    other_leads: tuple[str, ...] = ()
    note: str = ""
    stall: tuple[str, ...] = ()
    messages: tuple[str, ...] = ()
    debugger: "Debugger | None" = field(default=None, compare=False)


class StepRow(NamedTuple):
    """A step of the ladder."""

    title: str
    status: Status
    is_current: bool = False


class PropertyRow(NamedTuple):
    """A graded property. Its `outcome` is text such as "8 of 8", "waiting" or a progress message."""

    name: str
    status: Status
    outcome: str = ""
    statement: str = ""
    reason: str = ""


class News(NamedTuple):
    """What the student has just finished or broken."""

    status: Status
    text: str


class Section(NamedTuple):
    """A titled paragraph, such as "What to write" or "Next task". It can end in a call for the student."""

    title: str
    text: str
    call: str = ""


@dataclass(frozen=True)
class Card:
    """One problem of a solution, or else its progress.

    Attributes:
        title: The task, such as "Task 1 · ConsistentStore".
        status: The state that decides the card's color.
        label: The kind of content, such as "Step 3", "Graded", "Checking" or "Task complete".
        subject: The title of the step or the name of the property.
        headline: What happened, or what to do.
        detail: The particulars of this run, if the headline is general.
        hint: The description of the step or the hint of the property.
        notes: The warnings that must be visible.
        steps: The task's ladder, which may be empty.
        lists_steps: Whether the steps are listed in place of a picture, because nothing has run yet.
        evidence: The run, or only the stub to write.
        properties: The properties to list in place of a picture.
        score: The points and their maximum, if the card shows them in large type.
        sections: The paragraphs that come before the code.
        news: The banner that leads the card.
        covers_task: Whether a pass is about a whole task or exercise, and not only one property or run.
    """

    title: str
    status: Status
    label: str
    subject: str
    headline: str
    detail: str = ""
    hint: str = ""
    notes: tuple[str, ...] = ()
    steps: tuple[StepRow, ...] = ()
    lists_steps: bool = False
    evidence: Evidence = Evidence()
    properties: tuple[PropertyRow, ...] = ()
    score: tuple[int, int] | None = None
    sections: tuple[Section, ...] = ()
    news: News | None = None
    covers_task: bool = False


@dataclass(frozen=True)
class Footer:
    """The points below a card. They are a separate output, so that an update never closes the debugger.

    Attributes:
        points: Text such as "4 of 16 points" or "Counting points…".
        properties: The graded properties.
        note: A visible remark, such as how to see a graded failure while a step fails.
        more: The folded paragraphs, such as the replay line.
        release: The release whose checks gave the points.
    """

    points: str
    properties: tuple[PropertyRow, ...] = ()
    note: str = ""
    more: tuple[Section, ...] = ()
    release: str = ""
