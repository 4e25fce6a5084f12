"""The choice of the few moments that explain a failure, and their grouping into the rows of a sketch."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import groupby, islice

from ds101.draw.sketch_mentions import Phrase, mentioned, values_of, words_of
from ds101.draw.sketch_moments import FAULTS, Moment, sides_of
from ds101.event_pairs import fault_intervals

ROOM = 7.4  # The height of a sketch, in arrows. The moments that the headline is about may exceed it.
SHORT_RUN = 9  # A run of at most this height is shown completely, unless that adds many timers.
NOTE_SIZE = 0.65  # The height of a row without an arrow.
LINE_SIZE = 0.35  # The height of a label's second line.
LONG_LABEL = 70  # A label of more characters probably takes two lines.
FEW_ROWS = 3
MAX_LANES = 6
MAX_CANDIDATES = 80
MAX_FAULTS = 3
ABOUT_SILENCE = re.compile(r"(?i)\b(no|not|never|should)\b.*\b(repl|answer|sen[dt]|ask|vote)|\b(reply should|sent no)")
ABOUT_RETRIES = re.compile(r"\b(attempt|retr[yi]|retransmi|resen[dt])")

Row = list[Moment]


def _distinct(moments: Iterable[Moment], at_most: int) -> list[Moment]:
    """Return the first moments that do not repeat each other, as heartbeats and polls do."""
    first: dict[object, Moment] = {}
    for moment in moments:
        if len(first) == at_most:
            break
        key = (moment.kind, moment.lanes, moment.text)
        if first.setdefault(key, moment) is not moment and moment.cause and first[key].cause is moment.cause:
            first[moment] = moment  # The handler or the network duplicated the message, which is worth seeing.
    return list(first.values())


class Selection:
    """The rows of a sketch.

    Attributes:
        focus: The moment whose handler the reader is looking at.
        wrong: The message that a check rejected.
        terms: The words of the headline.
        chain: The moments that led to the failure, latest first.
        essential: The moments that are shown even if the sketch has to grow.
        rows: The chosen moments, in order.
        remark: What failed to happen, with the lane to show it on.
    """

    def __init__(self, moments: Sequence[Moment], focus: Moment | None, wrong: Moment | None, headline: str) -> None:
        self.focus = focus
        self.wrong = wrong
        self.terms = words_of(headline)
        self._latest = moments[::-1]
        self._calls = [each for each in moments if each.kind == "invoke"]
        errors = [each for each in moments if each.kind == "error"][:1]
        known = [each for each in (*errors, wrong, focus) if each]
        inputs = [each for each in self._latest if each.kind == "invoke" or (each.is_message and not each.cause)]
        subjects = [] if errors else self._subjects(headline, inputs)
        anchor = known[0] if known else max(subjects or moments, key=lambda each: each.position)
        self._anchor = anchor.outcome or anchor
        self.chain = list(_causes(self._anchor))
        self._request = next((each for each in self.chain if each.kind == "invoke"), self._anchor.root)
        self._topic = Phrase(f"{headline} {self._request.text}")
        sent = [each for each in moments if each.cause is self._request and _is_with_client(each)]
        ends = [self._request, *sent[:1], self._request.outcome or self._request.reply, self._anchor.root]
        ends += [each for each in moments if each.cause is self._anchor and each.is_message][:1]
        self.essential = {each for each in (*known, *subjects, *ends, *self.chain[:2]) if each}
        requests = self._other_requests(inputs)
        updates = [
            each
            for each in requests[:2]
            if each.text != self._request.text and values_of(headline) & values_of(each.text)
        ]
        self.remark = None if errors or wrong else self._silence(headline)
        self._show({*self.essential, *self._faults(), *updates})
        for moment in islice(self._context(requests), MAX_CANDIDATES):
            self._offer([moment], ROOM)
        if len(omitted := self.omitted) <= MAX_CANDIDATES and sum(each.kind == "fire" for each in omitted) <= FEW_ROWS:
            self._offer(omitted, SHORT_RUN)
        for _, repeats in groupby(self._calls, key=lambda call: (call.callee, call.text)):
            if self._chosen.intersection(calls := list(repeats)):
                self._offer(calls, ROOM)
        self._show(self._chosen - set(self._remote_links()))

    @property
    def omitted(self) -> list[Moment]:
        """The calls, messages, timers and faults that are not shown. A call stands for its request and its reply."""
        drawn = {each.cause for each in self._chosen if each.is_message}
        bands = set(self._calls) - drawn
        covered = {*self._chosen, *drawn.intersection(self._calls), *(call.reply for call in bands)}
        covered |= {each for each in self._latest if _is_with_client(each) and each.root in bands}
        kinds = (*FAULTS, "fire", "invoke")
        return [each for each in self._latest if each not in covered and (each.is_message or each.kind in kinds)]

    def _show(self, chosen: set[Moment]) -> None:
        self._chosen = chosen
        self.rows = self._rows(chosen)

    def _offer(self, moments: Sequence[Moment], room: float) -> None:
        """Show some more moments if all of them fit."""
        rows = self._rows(self._chosen.union(moments))
        has_lanes = len(lanes_of(rows)) <= max(MAX_LANES, len(lanes_of(self.rows)))
        if has_lanes and _size(rows) <= max(room, _size(self.rows)):
            self._show(self._chosen.union(moments))

    def _remote_links(self) -> Iterator[Moment]:
        """Yield the beginning and the end of each link fault that names only nodes outside the picture."""
        visible = lanes_of(self.rows) | {each.callee for each in self._chosen}
        for fault in fault_intervals(each.event for row in self.rows for each in row):
            ends = {fault.begin.body.get(end) for end in "ab"} - {None, "any node"}
            if fault.begin.kind == "link" and ends and not ends & visible:
                yield from (each for each in self._chosen - self.essential if each.event in (fault.begin, fault.end))

    def lines_for(self, row: Row) -> int:
        """Return the number of lines that a row's label may take."""
        if len(self.rows) <= FEW_ROWS:
            return 4
        return 2 if self.essential.intersection(row) or row[0].cause is None else 1

    def _subjects(self, headline: str, inputs: Sequence[Moment]) -> list[Moment]:
        """Return the moments that the headline is about."""
        preferred = {cause for each in (self.wrong, self.focus) if each for cause in _causes(each)}
        preferred |= {each for each in self._latest if self.focus and each.cause is self.focus}
        subjects = list(mentioned(headline, self._latest, preferred))
        if not subjects and (entry := next(filter(Phrase(headline).restates, self._latest), None)):
            subjects = list(islice(_causes(entry), 3))
        if ABOUT_RETRIES.search(headline):
            keys = {_retry_key(each) for each in (*subjects, *preferred) if each.is_message}
            repeats = [each for each in self._latest[::-1] if each.is_message and _retry_key(each) in keys]
            subjects += [each for each in repeats if each.root.kind == "fire"][:FEW_ROWS]
        if self.wrong or not inputs:
            return subjects
        if not subjects:  # A headline that names nothing is about the last request, or about the reply to it.
            later = [each for each in self._latest if each.is_message and each.position > inputs[0].departure]
            return [inputs[0], *[each for each in later if each.event.type in self.terms][:1]]
        if ABOUT_SILENCE.search(headline):
            unanswered = [each for each in inputs if each.outcome and each.outcome.kind == "info"]
            subjects += sorted(unanswered, key=Phrase(headline).score, reverse=True)[:1]
        return subjects

    def _silence(self, headline: str) -> tuple[str, str] | None:
        if self._request.kind == "invoke" and not self._request.outcome:
            # A server's reply may still be on its way to a proxy.
            is_answered = self.terms & {"answered", "replied", "returned"} and not ABOUT_SILENCE.search(headline)
            return None if self._request.reply or is_answered else (self._request.event.node, "has no reply yet")
        node = self._anchor.event.node
        if self._request.kind == "invoke" or self._anchor is not self.focus or not ABOUT_SILENCE.search(headline):
            return None
        later = (each for each in self._latest if each.is_message and each.departure > self._anchor.position)
        return None if any(each.lanes[0] == node for each in later) else (node, "sends nothing")

    def _other_requests(self, inputs: Sequence[Moment]) -> list[Moment]:
        """Rank the other requests. One of each type comes first, so that polling cannot hide an update."""
        end = max(each.position for each in self.essential)
        ranked = sorted(
            (each for each in inputs if each.position < end and each not in self.essential),
            key=self._topic.score,
            reverse=True,
        )
        by_type = {self._request.event.type: self._request}
        for request in ranked:
            by_type.setdefault(request.event.type, request)
        different = [each for each in ranked if each.event.detail != self._request.event.detail]  # They are no retries.
        candidates = [*list(by_type.values())[1:3], *different[:1], *_distinct(ranked, 4)]
        return list(dict.fromkeys(candidates))

    def _faults(self) -> Iterator[Moment]:
        """Yield the faults that are closest to the failure, each with its end."""
        faults = {each.event.id: each for each in self._latest[::-1] if each.kind in FAULTS}
        is_about_partition = any(word.startswith(("partition", "reach")) for word in self.terms)
        intervals = fault_intervals(each.event for each in faults.values())
        end = max(each.position for each in self.essential)
        intervals = [each for each in intervals if not self.wrong or faults[each.begin.id].position <= end]
        intervals.sort(
            key=lambda fault: (
                faults[fault.begin.id] in self.essential
                or not self.terms.isdisjoint([fault.begin.node, *sides_of(fault.begin)])
                or (fault.begin.kind == "partition" and is_about_partition),
                fault.begin.kind != "link",
                fault.begin.at <= self._anchor.event.at <= fault.ended_at or fault.begin.node in self._anchor.lanes,
                fault.begin.node in (*self._anchor.lanes, self._request.callee),
            )
        )
        chosen: list[Moment] = []
        for fault in intervals[::-1][:MAX_CANDIDATES]:
            ends = [faults[event.id] for event in (fault.begin, fault.end) if event]
            rows = self._rows([*chosen, *ends])
            if len(rows) <= MAX_FAULTS and len(lanes_of(rows)) < MAX_LANES:
                chosen += ends
        yield from chosen

    def _context(self, requests: Sequence[Moment]) -> Iterator[Moment]:
        """Yield the moments that are worth showing if there is room, best first."""
        handler = self.focus or next((each for each in self.chain if "." not in each.event.dst), self._anchor)
        messages = [each for each in self._latest if each.is_message and each.lanes[0] != each.lanes[1]]
        exchange = [each for each in messages[::-1] if each.root in (self._request, self._anchor.root)]
        internal = [each for each in messages if each.position < handler.position and not _is_with_client(each)]
        received = [each for each in internal if each.lanes[1] == handler.event.node][:MAX_CANDIDATES]
        if self._request.callee and all(call.callee == handler.event.node for call in self._calls):
            received = [each for each in received if each.kind != "drop"]  # The other nodes had no news to lose.
        yield from [each.cause for each in self._latest if each.kind == "crash" and each in self._chosen and each.cause]
        yield from _distinct((each for each in messages if each.cause is handler), 4)
        yield from (each for each in self.chain[:4] if each.lanes[:1] != each.lanes[1:])
        yield from _distinct((each for each in exchange if each.kind == "drop" or is_rejection(each)), 4)
        yield from (each.cause for each in messages if each in self.essential and each.cause and each.cause.is_message)
        yield from requests[:2]
        yield from (each for each in self.chain[4:8] if each.lanes[:1] != each.lanes[1:])
        for request in requests:
            if request.is_message:
                yield request
                yield from _distinct((each for each in messages if each.cause is request), 1)
        yield from _distinct((each for each in self._latest if each.kind == "skew"), 1)
        yield from self._calls[::-1] if 0 < len(self._calls) < ROOM else requests[2:3]
        # A node that answers from its own state learned that state from earlier messages.
        if all(map(_is_with_client, exchange)) or self._request.kind != "invoke":
            yield from _distinct(sorted(received, key=self._topic.score, reverse=True), 2)
        yield from _distinct(exchange, 16)
        if len(self.rows) <= 2 and self._request.kind in ("start", "restart", "fire") and self._anchor.kind != "error":
            # Nothing led to the failure, so show what the node was doing at the end.
            activity = (each for each in self._latest if each.is_message or each.kind == "fire")
            yield from _distinct((each for each in activity if handler.event.node in each.lanes), 4)
        # A part of a broadcast would look as if the node had skipped some of its peers.
        drawn = {(row[0].cause, row[0].event.type) for row in self.rows if row[0].cause}
        yield from (each for each in messages if (each.cause, each.event.type) in drawn)

    def _rows(self, chosen: Collection[Moment]) -> list[Row]:
        """Put moments in order. A call takes one line, unless its request is drawn."""
        drawn = {each.cause for each in chosen if each.is_message}
        rows: list[Row] = []
        for moment in sorted(set(chosen), key=lambda each: each.position):
            if moment.kind == "invoke" and moment in drawn:
                continue
            if row := _row_for(moment, rows):
                row.append(moment)
            else:
                rows.append([moment])
        return rows


def _row_for(moment: Moment, rows: Sequence[Row]) -> Row | None:
    """Find a row that a moment can share, such as that of its broadcast, without reordering its node's events."""
    for row in rows[::-1]:
        first = row[0]
        if row == rows[-1] == [first] and any(fault.end for fault in fault_intervals([first.event, moment.event])):
            return row
        is_alike = (first.kind, first.text, first.event.detail) == (moment.kind, moment.text, moment.event.detail)
        if is_alike and row is rows[-1] and moment.callee and first.callee == moment.callee:
            return row
        if (
            is_alike
            and first.lanes
            and moment.lanes
            and row[-1].kind == moment.kind != "invoke"
            and all(each.lanes != moment.lanes for each in row)
        ):
            if moment.is_message and first.cause is moment.cause and first.lanes[0] == moment.lanes[0]:
                return row
            if row is rows[-1] and all(each.lanes[1:] == moment.lanes[1:] for each in row):
                return row
        if not first.is_message or any(lane in each.lanes for lane in moment.lanes[-1:] for each in row):
            break
    return None


def _causes(moment: Moment) -> Iterator[Moment]:
    """Yield a moment and its causes, through at most two timers, because a periodic timer leads back to the start."""
    timers = 0
    cause: Moment | None = moment
    while cause and timers < 2:
        yield cause
        timers += cause.kind == "fire"
        cause = cause.cause


def _retry_key(message: Moment) -> tuple[str, ...]:
    """Return what a message shares with its retries: the sender, the type and the first field."""
    return message.event.src, message.event.type, *map(repr, islice(message.event.body.values(), 1))


def _is_with_client(moment: Moment) -> bool:
    return "." in moment.event.src + moment.event.dst


def _size(rows: Sequence[Row]) -> float:
    long_labels = sum(len(row[0].text) > LONG_LABEL for row in rows)
    return sum(1 if row[0].is_message else NOTE_SIZE for row in rows) + LINE_SIZE * long_labels


def is_rejection(moment: Moment) -> bool:
    """Return whether a message is a reply with a field such as `success=False`."""
    is_reply = moment.is_message and moment.cause is not None and moment.cause.lanes == moment.lanes[::-1]
    return is_reply and any(value is False for value in moment.event.body.values())


def lanes_of(rows: Sequence[Row]) -> set[str]:
    """Return the nodes and clients that need a lane."""
    return {lane for row in rows for moment in row if moment.kind != "invoke" for lane in moment.lanes}
