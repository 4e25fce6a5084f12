"""The search for the moments that a failure's headline mentions, by their nodes, types, values and times."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ds101.draw.sketch_moments import Moment

MAX_CLAUSES = 4
MIN_SCORE = 4  # The name of a node is not enough, but a type or a time is.
CLAUSE_END = re.compile(r"\. |\n|,? (?:but|although|before|after|while|which|so) ")
EXPECTATION = re.compile(r"\b(should|must|had to|had not?) .*|\([A-Z_]+ = .*")  # None of this happened.
VALUE = re.compile(r"\b\w+=[\w.-]+|(?<!\w)'[^']*'")
TIME = re.compile(r"\b(?:[Aa]t|since|from) (\d+\.(\d+)) s\b")


def values_of(text: str) -> set[str]:
    """Return the strings and fields in a text. A phrase such as "term 3" counts as the field `term=3`."""
    return {*VALUE.findall(text), *map("=".join, re.findall(r"\b(\w+) (\d+)\b", text))}


def words_of(text: str) -> set[str]:
    """Return the words and numbers in a text."""
    return set(re.findall(r"\d+\.\d+|\w+", text))


class Phrase:
    """A text that may describe a moment."""

    def __init__(self, text: str) -> None:
        self._text = text
        self.words = words_of(text)
        self.values = values_of(text)
        self._stems = {word[:4].lower() for word in self.words}  # With these, "voted" finds a `Vote`.
        self._details = {word for word in self.words if word[-1].isdigit()}
        self._times = TIME.findall(text)

    def restates(self, moment: Moment) -> bool:
        """Return whether the text has the node and the words of a log entry, such as "verdict: suspect n2"."""
        words = words_of(moment.note.rpartition(": ")[2]) if moment.kind == "log" else set()
        return bool(words) and {word[:4].lower() for word in (moment.event.node, *words)} <= self._stems

    def score(self, moment: Moment) -> int:
        """Return how well the text describes a moment."""
        event = moment.event
        sent_at = moment.cause.event.at if moment.cause and moment.is_message else event.at
        is_on_time = any(f"{at:.{len(digits)}f}" == time for time, digits in self._times for at in (sent_at, event.at))
        score = len(self.words.intersection([*moment.lanes, moment.callee])) + 4 * is_on_time
        score += 2 * (event.type in self.words) + 2 * ((event.type or moment.note)[:4].lower() in self._stems)
        if event.kind == "invoke":  # A headline quotes a call, or refers to it as in "request 30".
            numbered = {f"{event.type.lower()}={word}" for word in words_of(event.detail)}
            score += 4 * (event.detail in self._text or not self.values.isdisjoint(numbered))
        if self.values:
            score += 3 * len(self.values & values_of(moment.text))
        if score and self._details:
            score += min(2, len(self._details & words_of(moment.text)))
        return score


def mentioned(headline: str, latest: Sequence[Moment], preferred: Collection[Moment]) -> Iterator[Moment]:
    """Yield the best match for each clause that has one. A tie goes to a preferred moment, and then to a late one."""
    for clause in CLAUSE_END.split(headline)[:MAX_CLAUSES]:
        phrase = Phrase(EXPECTATION.sub("", clause))
        scores = {each: score for each in latest if (score := phrase.score(each)) >= MIN_SCORE}
        if not scores:
            continue
        best = max(scores, key=lambda each: (scores[each], each in preferred, each.kind == "invoke"))
        yield best
        strings = {value for value in phrase.values - values_of(best.text) if value.startswith("'")}
        yield from [each for each in scores if each.is_message and strings & values_of(each.text)][:1]
        other_types = phrase.words - {best.event.type, *words_of(best.text)}
        yield from sorted((each for each in scores if each.event.type in other_types), key=lambda each: -scores[each])[
            :1
        ]
        # In "n2 voted for n1 and for n4", an equally good match accounts for the remaining node.
        twins = [each for each in scores if scores[each] == scores[best] and each.event.type == best.event.type]
        yield from [each for each in twins if phrase.words.intersection(each.lanes) - {*best.lanes, best.callee}][:1]
