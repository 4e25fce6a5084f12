"""The widget that shows one practice problem at a time."""

import secrets
from collections.abc import Sequence
from typing import Any

from ds101.errors import Mistake
from ds101.live.link import Link
from ds101.practice import page
from ds101.practice.question import Question, QuestionType, listed
from ds101.practice.questions import PRACTICE_TYPES
from ds101.practice.randomness import Dice
from ds101.web_bundles import read_bundle
from ds101.widgets.live import listen, mime_bundle

FIRST_SEED = "first"  # The opening problem is fixed, so that rerunning a notebook gives the same output.


def practice(chapter: int) -> Practice:
    """Show a practice problem, with feedback on your answer, a worked answer and a button for another problem.

    Args:
        chapter: The number of a chapter, such as 5.

    Returns:
        The widget, which displays itself when it is the last expression of a cell.

    Raises:
        Mistake: If the chapter has no practice problems.
    """
    kinds = [kind for kind in PRACTICE_TYPES if str(kind.chapter) == str(chapter).lstrip("0")]
    if not kinds:
        chapters = listed(dict.fromkeys(kind.chapter for kind in PRACTICE_TYPES))
        raise Mistake(f"There are no practice problems for chapter {chapter!r}. Chapters {chapters} have some.")
    return Practice(kinds)


def _draw(kind: QuestionType, seed: str) -> Question:
    # The autograder always passes three labels, so none of its seeds can select the same random stream.
    return kind.draw(Dice(kind.name, seed))


class Practice:
    """The practice problems of one chapter. Answers are neither saved nor graded."""

    def __init__(self, kinds: Sequence[QuestionType]) -> None:
        self._kinds = {kind.title: kind for kind in kinds}
        self._kind = kinds[0]
        self._question = _draw(self._kind, FIRST_SEED)
        self._links: list[Link] = []

    @property
    def topics(self) -> list[str]:
        """The titles of the chapter's kinds of problem."""
        return list(self._kinds)

    def another(self, topic: str | None = None) -> Practice:
        """Replace the problem with a new one, as a click would, and return the widget.

        Args:
            topic: One of `topics`. By default, the topic stays the same.

        Raises:
            Mistake: If there is no such topic.
        """
        if topic is not None and topic not in self.topics:
            raise Mistake(f"There is no topic {topic!r}. Choose from {listed(map(repr, self.topics))}.")
        self._kind = self._kinds[topic or self._kind.title]
        self._question = _draw(self._kind, secrets.token_hex(8))
        for link in self._links:
            link.send({"form": self._form()})
        return self

    def _form(self) -> str:
        return page.form(self._question, self._kind, self.topics)

    def __repr__(self) -> str:
        return page.plain_text(self._question)

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        form = self._form()
        link = listen(self.another, form)
        if link is not None:
            self._links.append(link)
        bundle = mime_bundle(repr(self), page.static(self._question, self._kind), form, link)
        # The website shares a script between outputs only if it follows a div.
        bundle["text/html"] += f"<div></div><script>{read_bundle('practice.js')}</script>"
        return bundle
