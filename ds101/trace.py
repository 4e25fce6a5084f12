"""`Trace`, the record of a run in a cluster, a simulation or the model checker.

A trace is a sequence of events, sorted so that causes come before their effects. Every runtime produces the same kinds
of event, so the same diagrams and checks work for all of them.

>>> sent = Event("n1.1", "send", 0.001, "n1", 1, src="n1", dst="n2", type="Ping")
>>> got = Event("n2.1", "deliver", 0.002, "n2", 2, cause="n1.1", src="n1", dst="n2", type="Ping")
>>> trace = Trace([got, sent])
>>> trace
Trace(2 events, n1 n2)
>>> [event.kind for event in trace]
['send', 'deliver']
>>> trace.happened_before(sent, got)
Verdict.HOLDS
"""

import hashlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import msgspec

from ds101.atomic_write import save_file
from ds101.errors import Mistake
from ds101.event import KINDS, OUTCOMES, Event, base_name, by_number, in_causal_order, listed, number_steps, own_lane
from ds101.introspection.message_carrier import is_called_by_user
from ds101.model.adapted_events import AdaptedEvent, adapted, plain
from ds101.model.arguments import check_options, check_seconds
from ds101.model.known_names import PARTICIPANT, KnownNames, attribute_list, type_names, unknown_name
from ds101.model.mode import current_mode
from ds101.model.program import Program
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.draw.picture import Picture
    from ds101.live import Player

__all__ = ["KINDS", "Event", "Trace", "base_name", "by_number", "in_causal_order"]


class Trace(Sequence[Event]):
    """The events of a run, with causes before their effects. A notebook displays a trace as a space-time diagram.

    Args:
        events: The events, in any order.
        nodes: The lanes of the diagram, in order. By default, they are the nodes and clients that have events. If all
            clients come last, as in the trace of a run, a diagram moves them to the left, and keeps each side of a
            partition together. Use `with_events` to fix any order.
        cut: The number of old events that were discarded to bound memory use.
        timed: If false, only the order of the events is meaningful, and their times are not shown.
        known: Names that `filter` accepts even if no event mentions them. Without `known` or `nodes`, the trace cannot
            tell which names are valid.
    """

    # A trace from `trace_so_far` shares a list with its simulation, and copies its events only when it needs them all.
    _shared: tuple[list[Event], range] | None = None
    _whole: Trace | None = None
    has_lane_order = False  # Whether `with_events` has fixed the order of the lanes. It is not part of the digest.
    program = Program()  # The classes behind the names. A runtime sets it, and saving or pickling does not keep it.

    def __init__(
        self,
        events: Iterable[Event],
        nodes: Sequence[str] | None = None,
        cut: int = 0,
        *,
        timed: bool = True,
        known: KnownNames | None = None,
    ) -> None:
        self._events = tuple(in_causal_order(events))
        if AdaptedEvent in map(type, self._events):
            self._events = tuple(map(plain, self._events))
        lanes = nodes
        if lanes is None:
            lanes = sorted({event.node for event in self.events if event.node}, key=by_number)
        self.nodes: tuple[str, ...] = tuple(lanes)
        self.cut = cut
        self.timed = timed
        self.known = known or KnownNames(complete=nodes is not None)

    @property
    def events(self) -> tuple[Event, ...]:
        """The events, in order."""
        return self._adapted_events if is_called_by_user() else self._events

    @cached_property
    def _events(self) -> tuple[Event, ...]:
        shared, positions = self._shared or ([], range(0))
        return tuple(shared[: positions.stop])

    @cached_property
    def _adapted_events(self) -> tuple[Event, ...]:
        if not current_mode().adapts_queries:
            return self._events
        clients = {*self.known.clients, *(base_name(event.src) for event in self._events if "." in event.src)}
        return tuple(adapted(event, clients, self.whole.program.types) for event in self._events)

    def _discard_adapted_events(self) -> None:
        """Discard the copies of the events that the user's code has received, and may have changed."""
        vars(self).pop("_adapted_events", None)

    @property
    def whole(self) -> Trace:
        """The trace that this one was filtered from, or else this trace. Saving or pickling does not keep it."""
        return self if self._whole is None else self._whole

    @cached_property
    def step_numbers(self) -> Mapping[str, int]:
        """The number of each step in reports and in the debugger, by the ID of the event that triggers it.

        A step is one execution of a handler. A filtered trace keeps the numbers of the whole run.
        """
        return number_steps(self) if self._whole is None else self._whole.step_numbers

    def __len__(self) -> int:
        return len(self._events if self._shared is None else self._shared[1])

    def __getitem__(self, index: Any) -> Any:
        is_adapted = is_called_by_user() and current_mode().adapts_queries
        if self._shared is None:
            return (self._adapted_events if is_adapted else self._events)[index]
        shared, positions = self._shared

        def event_at(position: int) -> Event:
            event = shared[position]
            return adapted(event, self.known.clients, self.program.types) if is_adapted else event

        return tuple(map(event_at, positions[index])) if isinstance(index, slice) else event_at(positions[index])

    def __getstate__(self) -> dict[str, Any]:
        state = {**vars(self), "events": self._events, "_shared": None, "_whole": None}
        state.pop("_events", None)
        state.pop("_adapted_events", None)
        if self._whole is not None:  # The whole run may be large, so a part of it takes along only its numbers.
            numbers = self.step_numbers
            state["step_numbers"] = {event.id: numbers[event.id] for event in self if event.id in numbers}
        return state

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        self._events = vars(self).pop("events")

    def __iter__(self) -> Iterator[Event]:
        return iter(self._adapted_events if is_called_by_user() else self._events)

    def __repr__(self) -> str:
        discarded = f", {self.cut} older events discarded" if self.cut else ""
        return f"Trace({len(self)} events, {listed(self.nodes, ' ')}{discarded})"

    def filter(
        self,
        *,
        nodes: Collection[str] | None = None,
        types: Collection[str | type] | None = None,
        kinds: Collection[str] | None = None,
        after: float | None = None,
        before: float | None = None,
    ) -> Trace:
        """Select the events that match all the given criteria.

        Args:
            nodes: Keep the events that involve these nodes or clients, as well as global events such as partitions.
            types: Keep the events of these message or timer types, as well as untyped events such as crashes.
                A class includes its subclasses, whereas a string names one type.
            kinds: Keep the events of these kinds, such as "send" or "deliver".
            after: Keep the events at or after this time, in seconds since the run began. For a message that was sent
                earlier, only the delivery is kept.
            before: Keep the events strictly before this time.

        Returns:
            A new trace.

        Raises:
            Mistake: If a node, client, type or kind does not exist. A valid name without events is accepted.
        """
        known = self._all_names
        nodes, kinds = _as_list(nodes), _as_list(kinds)
        types, valid_types = _as_list(types), known.types
        if not known.complete and not known.nodes:  # Loose events say nothing about the types of their protocol.
            valid_types += tuple(kind for kind in types or () if isinstance(kind, str))
        names = None if types is None else {name for kind in types for name in self._type_names(kind, valid_types)}
        _check_window(after, before)
        for node in nodes or ():
            known.check(PARTICIPANT, node)
        for kind in kinds or ():
            if kind not in KINDS and all(event.kind != kind for event in self.events):
                raise unknown_name("kind of event", kind, KINDS)
        tests: list[Callable[[Event], bool]] = []
        if nodes is not None:
            tests.append(lambda e: not e.node or bool({e.node, base_name(e.src), base_name(e.dst)} & set(nodes)))
        if names is not None:
            tests.append(lambda e: not e.type or e.type in names)
        if kinds is not None:
            tests.append(lambda e: e.kind in kinds)
        if after is not None:
            tests.append(lambda e: e.at >= after)
        if before is not None:
            tests.append(lambda e: e.at < before)
        kept = [event for event in self.events if all(test(event) for test in tests)]
        lanes = self.nodes if nodes is None else [node for node in self.nodes if node in nodes]
        return self.with_events(kept, lanes, in_order=False)

    def _type_names(self, kind: Any, valid: Collection[str], *, timers: bool = True) -> frozenset[str]:
        """Return the names that a type matches, without an unrelated type of this run that has a subclass's name."""
        names = type_names(kind, valid, timers=timers)
        return names & type_names(kind, self.whole.program.types) if len(names) > 1 else names

    def with_events(
        self, events: Iterable[Event], nodes: Sequence[str] | None = None, *, in_order: bool = True
    ) -> Trace:
        """Return a trace with the same nodes and settings, but only the given events.

        Args:
            events: A subset of this trace's events.
            nodes: The lanes of the new trace, if they differ from this one's.
            in_order: Draw `nodes` exactly in the given order, including clients. If false, they only select the lanes.

        Returns:
            A new trace.
        """
        lanes = self.nodes if nodes is None else nodes
        part = Trace(events, lanes, self.cut, timed=self.timed, known=self._all_names)
        part._whole = self.whole
        part.has_lane_order = self.has_lane_order or (in_order and nodes is not None)
        return part

    @cached_property
    def _all_names(self) -> KnownNames:
        """The names in `known` together with those in the events. Filtered traces inherit them."""
        addresses = {address for event in self.events for address in (event.node, event.src, event.dst)}
        others = {"", *self.nodes, *map(base_name, addresses)} - {*self.known.nodes}
        occurred = {event.type for event in self.events} - {""}
        changed = {name for event in self.events if event.kind == "change" for name in event.body}
        return replace(
            self.known,
            clients=tuple(sorted(others.union(self.known.clients))),
            types=tuple(sorted(occurred.union(self.known.types))),
            attributes=tuple(sorted(changed.union(self.known.attributes))),
        )

    def _checked_fields(self, fields: Sequence[str] | None) -> tuple[str, ...] | None:
        """Validate the attributes that an animation is asked to show."""
        if fields is None:
            return None
        names = attribute_list("fields", fields)
        if not self.cut:  # The discarded events may have changed any attribute.
            self._all_names.check_attributes(names)
        return names

    def happened_before(self, a: Event, b: Event) -> Verdict:
        """Check whether one event happened before another, in the sense of Lamport 1978.

        Args:
            a: The event that may be the earlier one.
            b: The event that may be the later one.

        Returns:
            `HOLDS` if `a` happened before `b`, `BROKEN` if it did not, or `INCONCLUSIVE` if the answer depends on
            events that are not in this trace.
        """
        for event in (a, b):
            if not hasattr(event, "id"):
                raise Mistake(f"{event!r} is not an event. Pass two events of the trace, such as trace[0].")
        if a.id == b.id:
            return Verdict.BROKEN
        if a.id not in self._positions or b.id not in self._positions:
            return Verdict.INCONCLUSIVE
        if self._reaches(b, a) is Verdict.HOLDS:
            return Verdict.BROKEN
        return self._reaches(a, b)

    def _reaches(self, a: Event, b: Event) -> Verdict:
        """Search backward from `b` for `a`. A path may end early at an event that was discarded."""
        stack, seen, incomplete = [b.id], {b.id}, False
        while stack:
            event_id = stack.pop()
            if event_id not in self._positions:
                incomplete = True
                continue
            for earlier in self._predecessors[event_id]:
                if earlier == a.id:
                    return Verdict.HOLDS
                if earlier not in seen:
                    seen.add(earlier)
                    stack.append(earlier)
        return Verdict.INCONCLUSIVE if incomplete else Verdict.BROKEN

    @cached_property
    def _positions(self) -> dict[str, int]:
        return {event.id: index for index, event in enumerate(self.events)}

    @cached_property
    def _predecessors(self) -> dict[str, list[str]]:
        """Each event's cause and the previous event on its lane. The end of a call also follows its reply."""
        last: dict[str, str] = {}
        calls: dict[str | None, list[str]] = {}  # The addresses of each operation's attempts, by invocation ID.
        before: dict[str, list[str]] = {}
        for event in self.events:
            lane = own_lane(event)
            lanes = [lane, *(calls.get(event.cause, ()) if event.kind in OUTCOMES else ())]
            before[event.id] = [last[other] for other in lanes if other in last] + (
                [event.cause] if event.cause else []
            )
            if event.kind == "send" and lane != event.node:
                calls.setdefault(event.cause, []).append(lane)
            last[lane] = event.id
        return before

    def save(self, path: str | Path) -> None:
        """Write the trace to a JSON file.

        Args:
            path: The file to create or overwrite.
        """
        content = {
            "nodes": self.nodes,
            "cut": self.cut,
            "timed": self.timed,
            "known": self.known,
            "events": self.events,
        }
        save_file(path, msgspec.json.format(msgspec.json.encode(content), indent=1))

    def digest(self) -> str:
        """Return a hash that is equal for two traces if and only if they are equal, event by event."""
        return hashlib.sha256(msgspec.json.encode((self.nodes, self.cut, self.events))).hexdigest()

    @classmethod
    def load(cls, path: str | Path) -> Trace:
        """Read a trace from a file.

        Args:
            path: A file that `save` wrote.

        Returns:
            The trace.

        Raises:
            Mistake: If the file does not contain a trace.
        """
        try:
            content = msgspec.json.decode(Path(path).read_bytes(), type=_Saved)
        except msgspec.DecodeError as error:
            reason = str(error).rstrip(".")
            raise Mistake(f"{Path(path).name} is not a trace: {reason}. Use a file that trace.save() wrote.") from None
        return cls(content.events, content.nodes, content.cut, timed=content.timed, known=content.known)

    def svg(self, *, animated: bool = False, **options: Any) -> str:
        """Render the trace as a space-time diagram.

        Args:
            animated: If true, render an animation of messages moving between nodes instead. It needs no JavaScript.
            **options: The options of `ds101.draw.spacetime`, or those of `ds101.live.animated_svg` for an animation.

        Returns:
            The SVG source.
        """
        if animated:
            from ds101.live.animated_svg import animated_svg

            check_options(options, animated_svg)
            return animated_svg(self, fields=self._checked_fields(options.get("fields")), slow=options.get("slow"))
        from ds101.draw import spacetime

        check_options(options, spacetime)
        return spacetime(self, **options)

    def text(self, **options: Any) -> str:
        """Describe the run as plain text.

        Args:
            **options: The options of `ds101.draw.as_text`.

        Returns:
            A numbered line for each message or other event. These are line numbers, not the numbers of steps.
        """
        from ds101.draw import as_text

        check_options(options, as_text)
        return as_text(self, **options)

    def html(self, **options: Any) -> str:
        """Render the diagram together with its text description, for a notebook.

        Args:
            **options: The options of `ds101.draw.as_html`.

        Returns:
            An HTML fragment.
        """
        from ds101.draw import as_html, spacetime

        check_options(options, spacetime)
        return as_html(self, **options)

    def show(self, **options: Any) -> "Picture":
        """Display part of the trace. For example, `trace.show(last=5)` shows the last five messages.

        Args:
            **options: `first`, `last`, `after`, `before` and `fold`, as in `ds101.draw.spacetime`.

        Returns:
            A picture, which appears as a diagram in a notebook and as text in a terminal.
        """
        from ds101.draw.picture import Picture

        return Picture(self.html(**options), tuple(self.text(**options).splitlines()))

    def play(
        self,
        *,
        fields: Sequence[str] | None = None,
        slow: float | None = None,
        after: float | None = None,
        before: float | None = None,
    ) -> "Player":
        """Display the run as an animation with a time slider.

        Args:
            fields: The attributes to show inside each node. They are available only if the run used `watch`.
            slow: How many times slower than the original run to play the animation.
            after: The start of the part to play, in seconds since the run began.
            before: The end of the part to play.

        Returns:
            A player, which appears when it is the last expression of a cell, or anywhere else that HTML is shown.

        Raises:
            Mistake: If one of the `fields` is misspelled, or if the trace records none of them.
        """
        from ds101.live import Player

        fields = self._checked_fields(fields)
        part = self if after is None and before is None else self.filter(after=after, before=before)
        return Player(part, fields, slow, from_end=not self.timed)  # Untimed traces come from the model checker.

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        return {"text/html": self.html(), "text/plain": repr(self)}


def trace_so_far(events: list[Event], nodes: Sequence[str], cut: int) -> Trace:
    """Return a trace of a list's current events without copying them.

    The list must be in causal order, and the caller may change it afterward only by appending to it.
    """
    trace = Trace((), nodes, cut)
    del trace._events
    trace._shared = events, range(len(events))
    return trace


def _as_list(names: Any) -> Any:
    """Return a collection of names as a list, treating a single name as a list of one."""
    if names is None:
        return None
    return list(names) if isinstance(names, Iterable) and not isinstance(names, str | type) else [names]


def _check_window(after: float | None, before: float | None) -> None:
    for name, time in (("after", after), ("before", before)):
        if time is not None:
            check_seconds(name, time)


class _Saved(msgspec.Struct):
    nodes: list[str]
    cut: int
    events: list[Event]
    timed: bool = True
    known: KnownNames | None = None
