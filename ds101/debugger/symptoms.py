"""Find leads by working backward from what a client saw: a wrong reply, or a request that never got one.

Comparing runs says little about a long run of a replicated store, because few such runs fit into the time. The design
of the nodes is unknown, so a request is recognized by the names that appear in their messages and state.
"""

from collections.abc import Iterable, Iterator, Sequence
from string import digits

from ds101.debugger.facts import overtaken_deliveries
from ds101.debugger.recording import Step
from ds101.trace import Trace

Candidate = tuple[Step, str]  # A step, and the reason to look at it.

LATE = "This handler changed the storage, although a later message from the same sender had already arrived."
PREPARED = "This is the node's last change before it sent the rejected reply."
STUCK = "This is one of the last changes that concern the stuck request or its data."
EXCHANGE = "This is one of the last messages between groups that a node acted on before the stall."


def before_wrong_reply(steps: Sequence[Step], trace: Trace, sender: Step) -> Iterator[Candidate]:
    """Yield the last late message that changed a node's storage, and the last change at the node that replied."""
    earlier = [step for step in steps if step.number < sender.number]
    overtaken = overtaken_deliveries(trace)
    late = [(step, LATE) for step in earlier if step.storage and step.event.id in overtaken]
    yield from late[-1:]
    own = [step for step in earlier if step.event.node == sender.event.node]
    changes = [(step, PREPARED) for step in own if step.attributes and step.lines != sender.lines]
    yield from changes[-1:]


def before_stall(steps: Sequence[Step], trace: Trace, names: Sequence[str]) -> Iterator[Candidate]:
    """Yield the last steps that concern a stuck request, since its run ends with nothing but heartbeats and retries."""
    changes = _without_repetitions(step for step in steps if any(_involves(step, name) for name in names))
    if not changes:
        return
    # A client's retries keep changing attributes, so the last stored change shows better where progress ended.
    last = next((step for step in changes if step.storage), changes[0])
    yield last, STUCK
    exchanges = _last_exchanges(steps, trace, names)
    yield from ((step, EXCHANGE) for step in exchanges)
    # Further changes would crowd out the other leads, and the cause may lie elsewhere, as in an endless election.
    yield from [(step, STUCK) for step in changes if step is not last][:1]


def _last_exchanges(steps: Sequence[Step], trace: Trace, names: Sequence[str]) -> Iterable[Step]:
    """Return a step for each type of message that a node received from another group and acted on.

    The most recent type comes first. Within a type, a message that contains one of the names is preferred, then a
    repeated message that changed the storage, and then the latest one.
    """
    received = (step for step in steps if step.event.src in trace.nodes and (step.sends or step.storage))
    # The names of a group's members differ only in their numbers.
    exchanges = [step for step in received if step.event.src.rstrip(digits) != step.event.node.rstrip(digits)]
    by_type: dict[str, list[Step]] = {}
    new = {step.number for step in _without_repetitions(exchanges)}
    for step in reversed(exchanges):
        if step.storage or step.number in new:  # Even a repeated message matters if it was stored.
            by_type.setdefault(step.event.type, []).append(step)

    def relevance(step: Step) -> tuple[bool, bool]:
        # Other shards may be moving too, but not every type of message names its shard in a recognizable way.
        is_named = any(name in step.trigger for name in names)
        is_stored_again = step.number not in new
        return is_named, is_stored_again

    return [max(same, key=relevance) for same in by_type.values()]


def _without_repetitions(steps: Iterable[Step]) -> list[Step]:
    """Return the first step that runs each set of lines for a given trigger, the latest first."""
    first_of_kind: dict[object, Step] = {}
    for step in steps:
        first_of_kind.setdefault((step.trigger, frozenset(step.lines)), step)
    return list(reversed(first_of_kind.values()))


def _involves(step: Step, name: str) -> bool:
    """Return whether a step added or removed a mention of a name, or stored something because of one."""
    if step.storage and name in step.trigger:
        return True
    changes = (*step.attributes.values(), *step.storage.values())
    return any((change.old or "").count(name) != (change.new or "").count(name) for change in changes)
