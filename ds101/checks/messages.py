"""Message budgets: limits on the number of messages that a protocol sends.

>>> from ds101.trace import Event
>>> invoke = Event("c1.1", "invoke", 0.0, "c1", 0)
>>> first = Event("n1.1", "send", 0.1, "n1", 1, cause="c1.1", src="n1", dst="n2", type="Copy")
>>> second = Event("n1.2", "send", 0.1, "n1", 2, cause="c1.1", src="n1", dst="n3", type="Copy")
>>> within_budget(Trace([invoke, first, second]), 1, per="operation")
<broken: The message budget is exceeded. 2 messages for one operation, but the limit is 1: 2 Copy.>
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Literal, get_args

from ds101.checks.budget import check_bound
from ds101.checks.result import CheckResult, broken, check, holds, inconclusive, nothing_checked
from ds101.errors import Mistake
from ds101.model.messages import Timer, with_subclasses
from ds101.text import counted, distinguish, plural
from ds101.trace import Event, Trace

Per = Literal["run", "node", "operation", "operation on average"]


@check(
    hint="Which of these messages gives its receiver no new information?",
    denial="The message budget is exceeded.",
)
def within_budget(
    trace: Trace,
    at_most: float,
    *,
    per: Per = "run",
    types: Collection[str | type] | None = None,
    clients: bool = False,
) -> CheckResult:
    """The nodes stay within their message budget.

    Args:
        trace: The trace of a run.
        at_most: The maximum number of messages.
        per: The scope of the limit. "run" counts all messages, and "node" counts each sender's. "operation" counts
            those that each invocation caused, directly or indirectly. "operation on average" divides the number of all
            messages by the number of operations.
        types: The message types to count, with their subclasses. By default, all types count.
        clients: Whether messages to and from clients count.

    Returns:
        The result, with the counts as its evidence. It is inconclusive if the trace is truncated and the remainder is
        within the budget, if the limit is per operation and there were no operations, if the trace is empty, or if
        the chosen types occur only in messages that do not count.

    Raises:
        Mistake: If `per` or one of the types does not exist, or the limit is not a number.
    """
    check_bound("at_most", at_most)
    if per not in get_args(Per):
        raise Mistake(f"per={per!r} is not valid. Use one of: {', '.join(map(repr, get_args(Per)))}.")
    if not all(isinstance(event, Event) for event in trace):
        raise Mistake("within_budget counts the messages in a trace. Pass `world.trace`.")
    names = None if types is None else _type_names(types, trace)
    matching = [event for event in trace if event.kind == "send" and (names is None or event.type in names)]
    sent = [event for event in matching if clients or not ("." in event.src or "." in event.dst)]
    counts = _counts(trace, sent, per)
    if counts is None:
        return inconclusive("No operation was invoked, so messages cannot be counted per operation.")
    worst = max(sorted(counts), key=lambda name: counts[name], default="")
    highest = counts.get(worst, 0.0)
    count, limit = distinguish(highest, at_most, spec=",.2f", trim_zeros=True)
    messages = f"{count} {plural(highest, 'message')}"
    if highest > at_most:
        return broken(
            f"{messages} {_scope(worst, per)}, but the limit is "
            f"{limit}: {_by_type(_messages_of(trace, sent, worst, per))}.",
            evidence=dict(counts),
        )
    if trace.cut:
        return inconclusive(
            f"The trace is truncated, with {counted(trace.cut, 'event')} missing. The rest is within the budget."
        )
    if not trace:
        return nothing_checked("the trace has no events")
    if names is not None and matching and not sent:
        return nothing_checked("all messages of these types went to or came from clients. Count them with clients=True")
    bound = "at most " if per in ("node", "operation") else ""
    others = len(sent) - round(sum(counts.values())) if per == "operation" else 0  # The limit does not apply to them.
    rest = f"; no operation caused {counted(others, 'other message')}" if others else ""
    return holds(f"{bound}{messages} {_scope('', per)}; the limit is {limit}{rest}", dict(counts))


def _type_names(types: Collection[str | type], trace: Trace) -> set[str]:
    """Return the names of the message types, which may also be given as a single class or string."""
    kinds = list(types) if isinstance(types, Iterable) and not isinstance(types, str) else [types]
    if not kinds:
        raise Mistake("types is empty, so no message would count. Leave it out to count all types.")
    timers = {timer.__name__ for timer in with_subclasses(Timer)}
    sent = {event.type for event in trace if event.kind == "send"}
    known = sent | (set(trace.known.types) - timers)
    return {name for kind in kinds for name in trace._type_names(kind, known, timers=False)}


def _counts(trace: Trace, sent: Sequence[Event], per: Per) -> Mapping[str, float] | None:
    if per == "run":
        return {"": float(len(sent))}
    if per == "node":
        return Counter(event.node for event in sent)
    operations = [event.id for event in trace if event.kind == "invoke"]
    if not operations:
        return None
    if per == "operation":
        roots = _roots(trace)
        counts = dict.fromkeys(operations, 0.0)
        for event in sent:
            if roots[event.id] in counts:
                counts[roots[event.id]] += 1
        return counts
    return {"": len(sent) / len(operations)}


def _roots(trace: Trace) -> dict[str, str]:
    """Map each event to its root cause. One pass is enough, because causes precede their effects in a trace."""
    roots: dict[str, str] = {}
    for event in trace:
        roots[event.id] = event.id if event.cause is None else roots.get(event.cause, event.cause)
    return roots


def _messages_of(trace: Trace, sent: Sequence[Event], worst: str, per: Per) -> Sequence[Event]:
    if per == "node":
        return [event for event in sent if event.node == worst]
    if per == "operation":
        roots = _roots(trace)
        return [event for event in sent if roots[event.id] == worst]
    return sent


def _scope(worst: str, per: Per) -> str:
    match per:
        case "run":
            return "in the whole run" if worst == "" else ""
        case "node":
            return f"sent by {worst}" if worst else "sent by each node"
        case "operation":
            return "for one operation"
    return "per operation on average"


def _by_type(events: Sequence[Event]) -> str:
    counts = Counter(event.type for event in events)
    return ", ".join(
        f"{count:,} {name}" for name, count in sorted(counts.items(), key=lambda pair: (-pair[1], pair[0]))
    )
