"""The ways to make a trial smaller without leaving its system model, so that a correct protocol still passes it.

A fault is removed as a whole or not at all. The latency never changes. The time in which a protocol may recover, which
is the settling time or else the calm end of the trial, is kept unless the check is a safety property.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

import msgspec

from ds101.history import Call
from ds101.model.messages import encode
from ds101.trials.arguments import check_count, check_function, invalid
from ds101.trials.fault_actions import CrashAt, Outage, Recovery, Skew
from ds101.trials.fault_schedule import FaultSchedule
from ds101.trials.faults.lasting_crashes import doomed_nodes
from ds101.trials.shrinking.script_reductions import without_one_piece
from ds101.trials.trial import Run, Trial, Workload
from ds101.units import Seconds

Part = tuple[int, int]  # The indexes of a client and its call, FAULT and a number, or STEP and an index.
FAULT = -1
STEP = -2
MIN_SAVING = 0.01  # A trial is not shortened by fewer seconds than this.


@dataclass(frozen=True, kw_only=True)
class ShrinkRules:
    """The facts about a system model that a trial does not show.

    Attributes:
        min_nodes: The smallest legal number of nodes, or None if no node may be removed.
        interleavings: Whether a safety violation may be reduced to an interleaving, in which any message can take any
            time. This must be false if correct nodes or the check rely on times. With the default, a lab permits it
            only for a property that it model checks, and `Counterexample.of` never does.
        early_timers: Whether timers may fire in such an interleaving, where they ignore their delays.
        simpler: Yields variants of a trial that have smaller legal values in their settings or requests.
        is_legal: Returns whether a smaller trial is legal, given the original trial and that one.
    """

    min_nodes: int | None = None
    interleavings: bool | None = None
    early_timers: bool = True
    simpler: Callable[[Trial], Iterable[Trial]] = lambda _: ()
    is_legal: Callable[[Trial, Trial], bool] = lambda _, __: True


DEFAULT_RULES = ShrinkRules()


def check_rules(rules: object) -> None:
    """Raise `Mistake` unless the value is a valid `ShrinkRules`."""
    if not isinstance(rules, ShrinkRules):
        raise invalid("rules", rules, "Use ShrinkRules, such as ShrinkRules(min_nodes=3).")
    if rules.min_nodes is not None:
        check_count("min_nodes", rules.min_nodes)
    check_function("simpler", rules.simpler, "Use a function that takes a trial and yields simpler ones.")
    check_function("is_legal", rules.is_legal, "Use a function of the original and the smaller trial.", parameters=2)


def parts_of(trial: Trial) -> list[Part]:
    """Return the faults of a trial, followed by its calls in the order of their planned times, or its steps."""
    if trial.script is not None:
        return [(STEP, index) for index in range(len(trial.script.steps))]
    calls = [(client, index) for client, (_, steps) in enumerate(trial.workload) for index in range(len(steps))]

    def planned_order(call: Part) -> tuple[Seconds, int]:
        client, index = call
        _, steps = trial.workload[client]
        return getattr(steps[index], "at", 0.0), index

    calls.sort(key=planned_order)
    return [*((FAULT, fault) for fault in trial.faults.faults), *calls]


def with_parts(trial: Trial, parts: Collection[Part]) -> Trial:
    """Return a trial that has only these faults and calls, or only these steps."""
    if trial.script is not None:
        kept = (step for index, step in enumerate(trial.script.steps) if (STEP, index) in parts)
        return replace(trial, script=trial.script.with_steps(kept))
    workload = tuple(
        (name, tuple(call for index, call in enumerate(calls) if (client, index) in parts))
        for client, (name, calls) in enumerate(trial.workload)
    )
    steps = tuple(step for step in trial.faults.steps if (FAULT, step.fault) in parts)
    smaller = replace(trial.with_workload(workload), faults=FaultSchedule(steps, trial.faults.seconds))
    may_crash_later = any(isinstance(step.action, CrashAt) for step in steps)  # It waits for the node to reach a site.
    if trial.settle and not may_crash_later:
        return replace(smaller, seconds=0.0)  # The trial waits for its faults and calls anyway.
    return smaller


def without_one_group(trial: Trial) -> Iterator[Trial]:
    """Yield trials without all faults, without a client that makes several calls, or without a piece of the script."""
    if trial.script is not None:
        yield from (replace(trial, script=script) for script in without_one_piece(trial.script))
        return
    parts = parts_of(trial)
    for owner, count in Counter(owner for owner, _ in parts).most_common():
        if count > 1:
            yield with_parts(trial, {part for part in parts if part[0] != owner})


def without_one_part(trial: Trial) -> Iterator[Trial]:
    """Yield trials that lack one fault or one call, and last just as long."""
    parts = parts_of(trial)
    for part in parts:
        yield replace(with_parts(trial, set(parts) - {part}), seconds=trial.seconds)


def until_end_of(trial: Trial, run: Run) -> Trial:
    """Return a trial that stops where this prefix of its run does. Only a safety property is sure to hold then."""
    if trial.script is not None:  # Its steps have no times, and `without_one_group` removes its end.
        return trial
    end = max((event.at for event in run.trace), default=0.0)
    call_counts = Counter(operation.client for operation in run.history)
    if any(name in call_counts for name, _ in trial.audit):
        return trial
    workload = tuple((name, calls[: call_counts[name]]) for name, calls in trial.workload)
    begun = {step.fault for step in trial.faults.steps if step.at <= end}
    faults = FaultSchedule(tuple(step for step in trial.faults.steps if step.fault in begun), trial.faults.seconds)
    # Clients can outlast a trial. Extending it to their last event would undo every reduction by `shorter`.
    seconds = min(end, trial.seconds + trial.settle)
    return replace(trial.with_workload(workload), faults=faults, seconds=seconds, settle=0.0, audit=())


def recovery_time(trial: Trial) -> Seconds:
    """Return how much of `trial.seconds` must remain after the last fault and the last planned call."""
    return 0.0 if trial.settle else max(0.0, trial.seconds - _last_activity(trial))


def shorter(trial: Trial, recovery: Seconds) -> Iterator[Trial]:
    """Yield trials that end sooner, but no sooner than `recovery` seconds after their last fault and planned call."""
    shortest = _last_activity(trial) + recovery
    if trial.seconds - shortest > MIN_SAVING:
        for share in (0.0, 0.5, 0.8):
            yield replace(trial, seconds=round(shortest + share * (trial.seconds - shortest), 6))


def _last_activity(trial: Trial) -> Seconds:
    faults = [step.at for step in trial.faults.steps]
    restarts = [step.at + step.action.outage for step in trial.faults.steps if isinstance(step.action, CrashAt)]
    calls = [getattr(call, "at", 0.0) for _, calls in trial.workload for call in calls]
    return max([0.0, *faults, *restarts, *calls])


def with_fewer_nodes(trial: Trial, min_nodes: int | None) -> Iterator[Trial]:
    """Yield the trial without its last node, unless the nodes that stay down would then no longer be a minority."""
    if trial.n is None or min_nodes is None or trial.n <= min_nodes:
        return
    last = f"n{trial.n}"
    faults = _without_node(trial.faults, last)
    if 2 * _down_forever(faults) >= trial.n - 1 and 2 * _down_forever(trial.faults) < trial.n:
        return
    if len(doomed_nodes(faults.steps)) == trial.n - 1:  # The last node is the only survivor.
        return
    workload, audit = (
        tuple((name, tuple(call for call in calls if not _involves(call, last))) for name, calls in clients)
        for clients in (trial.workload, trial.audit)
    )
    yield replace(trial.with_workload(workload), n=trial.n - 1, audit=audit, faults=faults)


def _involves(call: Call, node: str) -> bool:
    """Return whether a call goes to a node or names it."""
    return call.node == node or f'"{node}"'.encode() in msgspec.json.encode(encode(call.request))


def _down_forever(schedule: FaultSchedule) -> int:
    ended = {step.fault for step in schedule.steps if isinstance(step.action, Recovery)}
    unended = (step.action for step in schedule.steps if step.fault not in ended)
    return len({action.node for action in unended if isinstance(action, Outage)} | doomed_nodes(schedule.steps))


def _without_node(schedule: FaultSchedule, node: str) -> FaultSchedule:
    """Remove a node's faults from a schedule. A partition is kept without the node if both sides still have members."""
    removed: set[int] = set()
    kept = []
    for step in schedule.steps:
        if smaller := step.without(node):
            kept.append(smaller)
        elif not isinstance(step.action, Skew):  # One fault can skew the clocks of several nodes.
            removed.add(step.fault)
    return FaultSchedule(tuple(step for step in kept if step.fault not in removed), schedule.seconds)


def requests_of(trial: Trial) -> list[Any]:
    """Return the requests of a trial's workload and audit."""
    return [call.request for _, calls in (*trial.workload, *trial.audit) for call in calls]


def with_requests(trial: Trial, change: Callable[[Any], Any]) -> Trial:
    """Apply a function to each request of a trial. A call is removed if the function returns None."""

    def changed(clients: Workload) -> Workload:
        return tuple(
            (name, tuple(replace(call, request=new) for call in calls if (new := change(call.request)) is not None))
            for name, calls in clients
        )

    return replace(trial.with_workload(changed(trial.workload)), audit=changed(trial.audit))


def with_smaller_field(trial: Trial, kind: type, field: str, values: Iterable[int]) -> Iterator[Trial]:
    """Yield trials in which an integer field of one type of request is one of these values, and closer to zero.

    Each such trial changes all requests that have a certain larger value of the same sign.
    """
    present = {getattr(request, field) for request in requests_of(trial) if isinstance(request, kind)}

    def changed(old: int, new: int) -> Trial:
        def change(request: Any) -> Any:
            is_match = isinstance(request, kind) and getattr(request, field) == old
            return replace(request, **{field: new}) if is_match else request

        return with_requests(trial, change)

    smaller_first = sorted(values, key=abs)
    for old in sorted(present, key=lambda value: (-abs(value), value)):
        yield from (changed(old, new) for new in smaller_first if abs(new) < abs(old) and new * old >= 0)
