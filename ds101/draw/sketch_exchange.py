"""The sketch of an exchange of messages. Each label has a row to itself, so labels are wide and cannot overlap."""

from collections import Counter
from collections.abc import Collection, Sequence
from itertools import pairwise

from ds101.draw import svg
from ds101.draw.addresses import naming_for
from ds101.draw.lane_order import cuts_in, ordered_lanes
from ds101.draw.picture import Picture
from ds101.draw.sketch_canvas import (
    AMBER,
    BLUE,
    FONT,
    GRAY,
    HEIGHT,
    LINE_HEIGHT,
    RED,
    WIDTH,
    SketchCanvas,
    call_lines,
    label_width,
    message_lines,
    without_names,
)
from ds101.draw.sketch_moments import FAULTS, Moment, clock_notes
from ds101.draw.sketch_rows import Row, lanes_of
from ds101.draw.sketch_selection import Selection, is_rejection
from ds101.draw.text_format import fit, wrap
from ds101.event import Event, Events, by_number
from ds101.event_pairs import fault_intervals
from ds101.text import counted, join_names, truncate

TOP = 18  # The height of the lanes' names.
NOTE_HEIGHT = 20
MAX_MESSAGE_LENGTH = 140  # characters
FEW_LANES = 3  # A cluster of this size is drawn with its idle nodes.
LONG_WAIT = 0.1  # Rows that span this many seconds are labeled with their times.
PLURAL_VERBS = {"starts": "start", "crashes": "crash", "restarts": "restart"}


class ExchangeSketch:
    """A painter that draws the rows of a selection from top to bottom."""

    def __init__(self, selection: Selection, trace: Events, terms: Collection[str]) -> None:
        self.terms = terms  # The fields that a shortened label keeps.
        self.selection = selection
        self.trace = trace
        self.naming = naming_for(trace)
        self.canvas = SketchCanvas()
        self.shown = [moment for row in selection.rows for moment in row]
        shows_time = trace.timed and self._has_wait()
        self.times = [f"{row[0].time:.3f} s" if shows_time else "" for row in selection.rows]
        self.left = 2 + max(map(label_width, self.times))
        names = lanes_of(selection.rows).union(trace.nodes if len(trace.nodes) <= FEW_LANES else ())
        self.cuts = cuts_in([moment.event for moment in self.shown], names)
        lanes = self._ordered(names, trace)
        # The outer lanes are close to the edges, so that most labels fit between two lanes.
        width = WIDTH - self.left
        margin = min(max([FONT, *map(label_width, lanes)]) / 2 + 8, width / max(2 * len(lanes), 1))
        self.spacing = (width - 2 * margin) / max(len(lanes) - 1, 1)
        self.name_width = 2 * margin - 4
        self.x = {lane: self.left + margin + index * self.spacing for index, lane in enumerate(lanes)}
        self.y: dict[str, float] = {}  # By the ID of each event that has been drawn.
        self.bottom: float = TOP
        self.slant = max(6, min(22, HEIGHT / len(selection.rows) - 32))

    def _has_wait(self) -> bool:
        times = [moment.time for moment in self.shown]
        return max(times) - min(times) >= LONG_WAIT or any(moment.kind in ("fire", "info") for moment in self.shown)

    def _ordered(self, names: Collection[str], trace: Events) -> list[str]:
        lanes = sorted(names, key=by_number)
        if trace.has_lane_order:
            return [lane for lane in dict.fromkeys([*trace.nodes, *lanes]) if lane in names]
        clients = {each.root.event.node for each in self.shown if each.root.kind == "invoke"}
        return ordered_lanes(lanes, clients, self.cuts)

    def picture(self) -> Picture:
        """Draw the sketch."""
        words = []
        for row, (previous, time) in zip(self.selection.rows, pairwise(["", *self.times]), strict=True):
            first = row[0]
            if first.is_message:
                line = self._messages(row)
            elif first.kind == "invoke" or not first.lanes:
                line = self._band(row)
            else:
                line = self._note(row)
            words.append(f"{time}  {line}".strip())
            if time != previous:
                self.canvas.label(complex(0, self.y[first.event.id] + 2), time, GRAY)
        if self.selection.remark and self.selection.remark[0] in self.x:
            lane, remark = self.selection.remark
            words.append(f"{lane} {remark}")
            self._write(self.x[lane], words[-1:], AMBER, "", 0.5)
        self.bottom += 6
        self._lanes()
        omitted = Counter(
            "message" if each.is_message else {"fire": "timer", "invoke": "request"}.get(each.kind, "fault")
            for each in sorted(self.selection.omitted, key=lambda each: (each.kind != "invoke", not each.is_message))
            if each.kind not in ("heal", "restart", "resume")
        )
        omission = ", ".join(counted(count, noun) for noun, count in omitted.items())
        clocks = clock_notes(self.selection.moments, self.shown)
        return self.canvas.picture(self.bottom, words, clocks, omission, works=self.selection.works)

    def _color(self, row: Row) -> str:
        if self.selection.wrong in row or row[0].kind in ("error", "info", "fail") or row[0].event.is_refusal:
            return RED
        if row[0].kind in (*FAULTS, "drop") or is_rejection(row[0]):
            return AMBER
        return BLUE if any(map(self._is_bold, row)) else GRAY

    def _is_bold(self, moment: Moment) -> bool:
        return self.selection.works or moment in self.selection.essential or moment in self.selection.chain

    def _write(self, x: float, lines: Sequence[str], color: str, full: str, align: float) -> None:
        for index, line in enumerate(lines):
            self.bottom += LINE_HEIGHT
            bold = color != GRAY and (index == 0 or "(" not in lines[0])
            self.canvas.label(complex(x, self.bottom), line, color, full=full, align=align, bold=bold, left=self.left)

    def _messages(self, row: Row) -> str:
        first = row[0]
        ends_of_calls = (self.naming(end) for each in row for end in (each.event.src, each.event.dst))
        addresses = ", ".join(end for end in ends_of_calls if "." in end)
        suffix = f" ({addresses}){first.fate}" if addresses else first.fate
        if first.kind == "drop" and len(row) > 1:
            suffix += f" ({len(row)})"
        if any(
            each.departure == first.departure and each.kind == first.kind and each.event.id in self.y
            for each in self.shown
        ):
            suffix += " again"
        elif first.is_duplicate and not first.staleness:
            suffix += " (duplicate)"
        if self.selection.wrong in row:
            suffix += " ✗"
        room = WIDTH - self.left - label_width(suffix) - 4
        lines = message_lines(first, room, self.selection.lines_for(row), self.terms)
        lines[-1] += suffix
        if first.staleness:
            lines.append(f"({first.staleness})")
        if remarks := ", ".join(filter(None, [first.staleness, self._other_end(row)])):
            suffix += f" ({remarks})"
        ends = [self.x[lane] for moment in row for lane in moment.lanes]
        self._write((min(ends) + max(ends)) / 2, lines, self._color(row), first.tooltip + suffix, 0.5)
        for moment in sorted(row, key=self._is_bold):
            self._arrow(moment, row)
        self.bottom += self.slant + (11 if self.selection.focus in row else 8)
        senders, receivers = (", ".join(dict.fromkeys(each.lanes[end] for each in row)) for end in (0, 1))
        return f"{senders} → {receivers}: {truncate(first.text, MAX_MESSAGE_LENGTH)}{suffix}"

    def _other_end(self, row: Row) -> str:
        """Say when a message was sent or arrived, if the order of the rows suggests something else."""
        message = row[0]
        sender, receiver = message.lanes
        index = self.shown.index(message)
        if message.early_send:
            later = [other for other in self.shown[index + len(row) :] if other.lanes[-1:] == (receiver,)]
            if message.has_arrived and any(other.position < message.position for other in later):
                return f"arrives at {message.event.at:.3f} s" if self.times[0] else "arrives later"
            return ""
        earlier = [other for other in self.shown[:index] if other.lanes[:1] == (sender,)]
        siblings = [other for other in earlier if other.is_message and message.cause and other.cause is message.cause]
        if all(other.beginning <= message.departure or other in siblings for other in earlier):
            return ""
        is_one_send = all(other.cause is message.cause for other in row)
        sent_at = self.trace.events[message.departure].at
        return f"sent at {sent_at:.3f} s" if self.times[0] and is_one_send else "sent earlier"

    def _arrow(self, moment: Moment, row: Row) -> None:
        sender, receiver = moment.lanes
        tail = complex(self.x[sender], self.bottom + 6)
        tip = complex(self.x[receiver], tail.imag + self.slant)
        color = self._color([moment])
        width = 2 if self._is_bold(moment) else 1
        if sender == receiver:
            turn = tail + (24 if tail.real < WIDTH / 2 else -24)
            self.canvas.stroke([tail, turn, turn + self.slant * 1j], color, width)
            tail = turn + self.slant * 1j
        elif (departure := self._early_departure(moment, row)) is not None:
            start = complex(tail.real, departure)
            tail += 7 if tip.real > tail.real else -7
            self.canvas.stroke([start, complex(tail.real, departure + 2), tail], color, 1, layer="lanes")
        self.canvas.stroke([tail - 2j, tail + 2j], color, 3)
        partitions = [each.event for each in self.shown if each.kind == "partition" and each.event.id in self.y]
        walls = self._walls(partitions[-1]) if partitions and moment.event.is_partition_drop else []
        if crossed := [x for x in walls if (x < tail.real) != (x < tip.real)]:
            tip = complex(min(crossed, key=lambda x: abs(x - tail.real)), tip.imag)
        elif not moment.has_arrived:
            tip -= (tip - tail) * min(0.5, self.spacing / 2 / abs(tip - tail))
        if moment.kind == "drop" and not moment.has_arrived:
            self.canvas.stroke([tail, tip], color, width)
            self.canvas.cross(tip, color)
        else:
            self.canvas.arrow(tail, tip, color, width, "4 3" if moment.kind == "send" else "")
        self._place(moment, tip)

    def _early_departure(self, message: Moment, row: Row) -> float | None:
        """Return the height at which a message left, if it was overtaken or its sender has done more since."""
        for earlier in self.selection.rows[: self.selection.rows.index(row)]:
            if message.cause in earlier:
                continue
            for other in earlier:
                is_later = other.lanes[-1:] == message.lanes[:1] and other.rank > message.departure
                if is_later or (other.lanes == message.lanes and other.departure > message.departure):
                    return self.y[other.event.id] - 11
        return None

    def _place(self, moment: Moment, point: complex) -> None:
        self.y[moment.event.id] = point.imag
        if moment is self.selection.focus:
            self.canvas.ring(point)

    def _band(self, row: Row) -> str:
        """Draw another call, or a fault of the network, as a line across the lanes."""
        moment = row[0]
        top = self.bottom + 2
        is_call = moment.kind == "invoke"
        prefix = f"To {moment.callee}" if moment.callee else moment.event.node
        prefix += f" ({len(row)} times)" if len(row) > 1 else ""
        call = moment.event.detail if moment.reply in self.selection.probes else moment.text
        text = f"{prefix}: {call}" if is_call else moment.text + ", then healed" * (len(row) > 1)
        lines = (
            call_lines(text, WIDTH - self.left - 8) if is_call else wrap(text, WIDTH - self.left - 8, FONT, 2, "bold")
        )
        self.bottom += 1
        self._write(self.left + 6, lines, self._color(row), text, 0)
        self.bottom += NOTE_HEIGHT - LINE_HEIGHT - 1
        self.canvas.add("marks", svg.rectangle(self.left, top, WIDTH - self.left, self.bottom - top, "d-band", 6))
        self.y |= {each.event.id: top + 10 for each in row}
        self.bottom += 1
        return text

    def _note(self, row: Row) -> str:
        """Draw a symbol on each lane, and describe it on the side that has more room."""
        text = " and ".join(dict.fromkeys(moment.text for moment in row))
        if row[0].kind == "fire":
            text = f"{text.removesuffix('()')} fires"
        color = self._color(row)
        points = [complex(self.x[moment.event.node], self.bottom + 11) for moment in row]
        for moment, point in zip(row, points, strict=True):
            self._place(moment, point)
            if row[0].kind in ("crash", "error", "info", "fail"):
                self.canvas.cross(point, color)
                continue
            self.canvas.add("marks", svg.circle(point.real, point.imag, 5, "d-ring"))
            if moment.kind == "fire":
                self.canvas.stroke([point - 3j, point, point + 3], "ink", 1, layer="marks")
        before = min(point.real for point in points) - 12
        after = max(point.real for point in points) + 12
        room, x, align = max((WIDTH - 2 - after, after, 0), (before - self.left, before, 1))
        if room < min(label_width(text), WIDTH / 3):  # The symbols fill the row, so the label goes below them.
            room, x, align = WIDTH - self.left, before, 0
            self.bottom += LINE_HEIGHT
        self.bottom += 1
        short = text if label_width(text) <= room or color == RED else without_names(text)
        self._write(
            x, [short] if label_width(short) <= room else wrap(short, room, FONT, 2, "bold"), color, text, align
        )
        self.bottom += NOTE_HEIGHT - LINE_HEIGHT - 1
        nodes = dict.fromkeys(moment.event.node for moment in row)
        if len(nodes) > 1 and row[0].kind in ("start", "crash", "restart"):
            text = " ".join(PLURAL_VERBS.get(word, word) for word in text.split(" "))
        return f"{join_names(nodes)}: {text}"

    def _lanes(self) -> None:
        """Draw the lanes, with a wall during a partition, and dots while a node is not running."""
        for lane, x in self.x.items():
            name = fit(lane[::-1], self.name_width, FONT, "bold")[::-1]  # Long names usually differ at the end.
            self.canvas.label(complex(x, FONT), name, GRAY, full=lane, align=0.5, bold=True)
            self.canvas.stroke([complex(x, TOP), complex(x, self.bottom)], "bar", 1.5, layer="lanes")
        for fault in fault_intervals(moment.event for moment in self.shown):
            top = self.y[fault.begin.id]
            bottom = self.y[fault.end.id] if fault.end else self.bottom
            for x in self._walls(fault.begin):
                self.canvas.stroke([complex(x, top), complex(x, bottom)], AMBER, 1.5, "5 4", "lanes")
            if fault.begin.node in self.x:
                x = self.x[fault.begin.node]
                self.canvas.stroke([complex(x, top), complex(x, bottom)], "card", 3, "4 2", "lanes")

    def _walls(self, fault: Event) -> list[float]:
        lanes = [lane for cut in self.cuts if cut.id == fault.id for lane in cut.walls(list(self.x))]
        return [self.x[lane] - self.spacing / 2 for lane in lanes]
