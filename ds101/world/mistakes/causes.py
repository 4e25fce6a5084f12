"""Find the mistake behind a failure outside a lab. Most functions return its text, or an empty string.

A node can have any design, and only an explanation depends on these functions, so they never raise an exception.
"""

import linecache
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import wraps
from weakref import WeakKeyDictionary

from ds101.errors import Crash
from ds101.event import Event
from ds101.introspection.source_location import definition_of
from ds101.model.node import Node
from ds101.units import Seconds
from ds101.world.effects import is_client
from ds101.world.engine import Engine
from ds101.world.mistakes.finding import SILENT, WARNING, Finding, Symptom
from ds101.world.mistakes.inspection import findings_in
from ds101.world.mistakes.source import Source, is_students
from ds101.world.mistakes.symptoms import explains_crash, explains_run, steps_reaching

MIN_SLEEP_FRACTION = 0.5  # A sleep explains a timeout only if it takes at least this fraction of it.

Suspects = list[tuple[Finding, set[str]]]  # Each finding, with the nodes whose code has it.
# The cache is per world and not per class, because rerunning a helper's cell changes the findings about a class.
_suspects_by_engine: WeakKeyDictionary[Engine, Suspects] = WeakKeyDictionary()


def _never_raising[**P](function: Callable[P, str]) -> Callable[P, str]:
    @wraps(function)
    def guarded(*arguments: P.args, **options: P.kwargs) -> str:
        with suppress(Exception):  # Advice only accompanies a failure, which is reported in any case.
            return function(*arguments, **options)
        return ""

    return guarded


@_never_raising
def cause_of_rejection(node_class: type[Node], event: type) -> str:
    """Explain why a class has no handler for a type, if the student has tried to write one."""
    for finding in findings_in(Source(node_class, {event.__name__: event})):
        is_about_handling = finding.event == event.__name__ and finding.symptom is not Symptom.UNSENT
        # A finding points at the class if no method looks like an attempt at the handler.
        is_plainly_missing = finding.symptom is Symptom.REJECTED and finding.location == definition_of(node_class)
        if is_about_handling and not is_plainly_missing:
            return finding.text()
    return ""


@_never_raising
def cause_of_crash(engine: Engine, crash: Crash) -> str:
    """Explain a rejected message or timer, or an attribute that is missing or hides a method."""
    if crash.subject in engine.types:
        return cause_of_rejection(engine.node_class(crash.node), engine.types[crash.subject])
    may_lack_attribute = crash.exception == AttributeError.__name__
    may_hide_method = crash.message.endswith("object is not callable")
    if not (may_lack_attribute or may_hide_method):
        return ""
    return _first(each for each, nodes in _suspects_in(engine) if crash.node in nodes and explains_crash(each, crash))


@_never_raising
def cause_of_blocking(engine: Engine, node: str, request: str, timeout: Seconds) -> str:
    """Name a sleep in the handler of a request that is long enough to explain a timeout in wall-clock time."""
    for finding, nodes in _suspects_in(engine):
        is_reached = node in nodes and finding.symptom is Symptom.BLOCKED and request in finding.triggers
        is_too_short = 0 < finding.seconds < timeout * MIN_SLEEP_FRACTION  # A length of 0 is unknown.
        if is_reached and not is_too_short:
            return finding.text()
    return ""


@_never_raising
def cause_of_silence(engine: Engine, invoked: str, ended: Seconds, had_faults: bool) -> str:
    """Explain why a request that arrived got no reply.

    Args:
        engine: The runtime, which may have continued since.
        invoked: The ID of the call's "invoke" event.
        ended: The time at which the call timed out.
        had_faults: Whether a fault was active or a node was not running at that time.
    """
    if not (suspects := _suspects_in(engine)):
        return ""
    trace = engine.trace()
    attempts = [event for event in trace if event.kind == "send" and event.cause == invoked]
    addresses = {attempt.src for attempt in attempts}
    if any(event.kind == "send" and event.dst in addresses for event in trace):
        return ""  # The reply was lost or late.
    events = [event for event in trace if event.at <= ended]
    arrived = {event.cause for event in events if event.kind == "deliver"}
    attempt = next((attempt for attempt in reversed(attempts) if attempt.id in arrived), None)
    if attempt is None:
        return ""  # No handler has seen the request, so none is to blame.
    effects = _effects_of(attempt, events)
    faults = [event for event in events if _is_fault(event) and event.at >= attempt.at]
    stopped = {event.node for event in faults if event.kind != "drop"}
    # A handler of this very call did not send its message, which no fault elsewhere can have caused.
    unsent = [(finding, nodes - stopped) for finding, nodes in suspects if finding.symptom is Symptom.UNSENT]
    if cause := _cause_in(effects, unsent):
        return cause
    is_disturbed = any(fault.src not in addresses for fault in faults)  # Losing a later attempt changes nothing.
    if had_faults or is_disturbed or _is_unfinished(effects):
        return ""
    # An earlier handler, such as `start`, may be to blame too, but the lines that this call can reach come first.
    reachable_first = sorted(suspects, key=lambda suspect: not any(steps_reaching(suspect[0], effects)))
    return _cause_in(events, reachable_first)


@_never_raising
def cause_of_waiting(engine: Engine, began: Seconds, ended: Seconds) -> str:
    """Explain why a condition did not become true between two times, unless a fault occurred between them."""
    if not (suspects := _suspects_in(engine)):
        return ""
    events = [event for event in engine.trace() if event.at <= ended]
    if any(_is_fault(event) and event.at >= began for event in events):
        return ""
    return _cause_in(events, suspects)


@_never_raising
def warning_about(classes: Mapping[str, type[Node]], events: Sequence[Event]) -> str:
    """Warn about a mistake whose symptom a counterexample shows. The text begins with a line break."""
    cause = _cause_in(events, _suspects(classes))
    return cause and f"\n{WARNING}{cause}"


@_never_raising
def mistakes_in(node_class: type[Node]) -> str:
    """Describe the mistakes that need no run to confirm them. The node may have to handle any type in its module."""
    findings = _evident_findings(node_class)
    return "\n\n".join(f"{WARNING if each.symptom is Symptom.NONE else ''}{each.text()}" for each in findings)


def mistake_behind(node_class: type[Node], events: Sequence[Event], crash: Crash | None) -> Finding | None:
    """Return the first of the mistakes that `mistakes_in` describes whose symptom a failed run shows."""
    with suppress(Exception):  # The failure is reported in any case.
        for finding in _evident_findings(node_class):
            if explains_crash(finding, crash) if crash else explains_run(finding, events):
                return finding
    return None


def _evident_findings(node_class: type[Node]) -> list[Finding]:
    source = Source(node_class, {})  # This only finds the module, whose types the node may have to handle.
    namespace = source.functions[0].value.__globals__ if source.functions else {}
    findings = [each for each in findings_in(Source(node_class, namespace)) if each.symptom not in SILENT]
    by_line: dict[object, Finding] = {}
    for finding in findings:  # Several types can fit a method without `@on`. Its line may name the right one.
        chosen = by_line.setdefault(finding.location, finding)
        if chosen.symptom is Symptom.SWALLOWED and _names_its_type(finding):
            by_line[finding.location] = finding
    return list(by_line.values())


def _names_its_type(finding: Finding) -> bool:
    return finding.location is not None and finding.event.lower() in linecache.getline(*finding.location[:2]).lower()


def _suspects_in(engine: Engine) -> Suspects:
    if engine not in _suspects_by_engine:
        _suspects_by_engine[engine] = _suspects({node: engine.node_class(node) for node in engine.nodes})
    return _suspects_by_engine[engine]


def _suspects(classes: Mapping[str, type[Node]]) -> Suspects:
    suspects: Suspects = []
    for cls in dict.fromkeys(classes.values()):
        if any(map(is_students, cls.__mro__)):
            nodes = {node for node in classes if classes[node] is cls}
            findings = findings_in(Source(cls, {}))
            suspects += [(finding, nodes) for finding in findings if finding.symptom not in (Symptom.NONE, *SILENT)]
    return suspects


def _cause_in(events: Sequence[Event], suspects: Suspects) -> str:
    own_events = ((finding, [event for event in events if event.node in nodes]) for finding, nodes in suspects)
    return _first(finding for finding, own in own_events if own and explains_run(finding, own))


def _first(findings: Iterable[Finding]) -> str:
    return next((finding.text() for finding in findings), "")


def _is_fault(event: Event) -> bool:
    """Return whether an event stops a node or loses a message. A reply is dropped if its client is not waiting."""
    return event.kind in ("crash", "pause") or (event.kind == "drop" and not is_client(event.dst))


def _effects_of(first: Event, events: Sequence[Event]) -> list[Event]:
    """Return an event and all those that it caused, directly or not."""
    effects = {first.id: first}
    for event in events:
        if event.cause in effects:
            effects[event.id] = event
    return list(effects.values())


def _is_unfinished(effects: Sequence[Event]) -> bool:
    """Return whether the reply may depend on a message that did not arrive, or on a timer that has yet to fire.

    What a timer caused does not count, because a periodic one always has something in flight.
    """
    finished = {event.cause for event in effects if event.kind in ("deliver", "fire")}
    from_timers = {event.id for event in effects if event.kind == "fire"}
    for event in effects:
        if event.cause in from_timers:
            from_timers.add(event.id)
        elif event.kind in ("send", "set") and event.id not in finished:
            return True
    return False
