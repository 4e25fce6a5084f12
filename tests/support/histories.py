"""Small histories for testing the checks: builders, Hypothesis strategies, and brute-force oracles."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import combinations, permutations
from typing import Any

from hypothesis import strategies as st

from ds101 import Verdict
from ds101.checks import REFUSED, UNKNOWN, Counter, Lock, Map, Model, Named, Queue, Register
from ds101.history import Operation

MODELS: dict[str, tuple[Model, dict[str, Sequence[Any]]]] = {
    # Each name maps to a model, and to its requests with their possible replies.
    "register": (
        Register(), {"read()": (None, 0, 1), "write(0)": (None,), "write(1)": (None,), "cas(0, 1)": (True, False)},
    ),
    "blind": (Register(), {"read()": (None, 0, 1), "write(0)": (None,), "write(1)": (None,), "write(2)": (None,)}),
    "keys": (
        Register(),
        {"read('x')": (None, 0), "write('x', 0)": (None,), "read('y')": (None, 1), "write('y', 1)": (None,)},
    ),
    "map": (
        Map(snapshot="all"),
        {
            "read('x')": (None, 0, 1), "write('x', 0)": (None,), "write('x', 1)": (None,), "write('y', 1)": (None,),
            "delete('x')": (None,), "cas('x', 0, 1)": (True, False),
            "all()": ({}, {"x": 1}, {"x": 0, "y": 1}, {"y": 1}),
        },
    ),
    "deletes": (
        Map(),
        {"read('x')": (None, 0), "write('x', 0)": (None,), "delete('x')": (None,), "cas('x', 0, 1)": (True, False)},
    ),
    "counter": (Counter(), {"read()": (0, 1, 2, 3), "add(1)": (None,), "add(2)": (None,)}),
    "queue": (Queue(), {"dequeue()": (None, 1, 2), "enqueue(1)": (None,), "enqueue(2)": (None,)}),
    "lock": (Lock(), {"acquire()": (True, False), "release()": (True, False)}),
}  # fmt: skip


def parse_request(text: str) -> Named:
    """Parse a request such as `cas('x', 0, 1)`. If the first argument is a string, it is the key."""
    name, _, rest = text.partition("(")
    values = eval(f"({rest[:-1]},)") if rest != ")" else ()
    return Named(name, values[0], values[1:]) if values and isinstance(values[0], str) else Named(name, None, values)


def op(
    text: str, reply: Any = None, *, at: tuple[float, float | None], by: str = "ada", outcome: str = ""
) -> Operation:
    """Build an operation of the client `by` over the interval `at`. If it has no end, its outcome is unknown."""
    began, ended = at
    outcome = outcome or ("info" if ended is None else "ok")
    return Operation(by, "n1", parse_request(text), began, ended, outcome, reply)  # type: ignore[arg-type]


def precedes(earlier: Operation, later: Operation) -> bool:
    """Return whether two operations, given in history order, are ordered in real time."""
    if earlier.outcome != "ok" or earlier.ended is None:
        return False
    if earlier.client == later.client and earlier.ended == later.began:
        return True
    return earlier.ended < later.began


def in_program(earlier: Operation, later: Operation) -> bool:
    """Return whether two operations, given in history order, are ordered by one client's program."""
    return earlier.client == later.client and earlier.outcome == "ok" and (earlier.ended or 0.0) <= later.began


def has_order(history: Sequence[Operation], model: Model, before: Any = precedes) -> bool:
    """Try each permutation of the operations on all keys, with each subset of those whose outcome is unknown."""
    operations = [operation for operation in history if operation.outcome != "fail"]
    required = [index for index, operation in enumerate(operations) if operation.outcome == "ok"]
    optional = [index for index, operation in enumerate(operations) if operation.outcome != "ok"]
    pairs = {
        (a, b) for a, first in enumerate(operations) for b, second in enumerate(operations)
        if a != b and (a < b or first.began < second.began) and before(first, second)
    }  # fmt: skip
    for count in range(len(optional) + 1):
        for subset in combinations(optional, count):
            for order in permutations([*required, *subset]):
                misordered = any(
                    (order[j], order[i]) in pairs for i in range(len(order)) for j in range(i + 1, len(order))
                )
                if not misordered and allowed([operations[index] for index in order], model):
                    return True
    return False


def if_tested(verdict: Verdict, history: Iterable[Operation], name: str = "") -> Verdict:
    """Return the verdict, or INCONCLUSIVE if no operation (with this name, if one is given) has completed."""
    is_tested = any(operation.outcome == "ok" and name in ("", operation.request.name) for operation in history)
    return verdict if is_tested else Verdict.INCONCLUSIVE


def allowed(order: Iterable[Operation], model: Model) -> bool:
    """Return whether the model produces these replies in this order, treating each key as a separate object."""
    states: dict[Any, Any] = {}
    for operation in order:
        completed = operation.outcome == "ok"
        call = model.translate(operation if completed else replace(operation, reply=UNKNOWN))
        if call is None:
            continue
        key = model.key(call.request)
        after = model.step(states.get(key, model.initial), call.request, call.reply)
        if after is REFUSED:
            return False
        states[key] = after
    return True


@st.composite
def histories(draw: Any, name: str, at_most: int = 6, clients: int = 3) -> list[Operation]:
    """Generate operations with random, often equal, times. The replies are either mostly correct or arbitrary."""
    model, requests = MODELS[name]
    choices = sorted(requests)
    operations, moments = [], []
    for _ in range(draw(st.integers(0, at_most))):
        began, duration = draw(st.integers(0, 8)), draw(st.integers(0, 4))
        outcome = draw(st.sampled_from(["ok"] * 6 + ["info", "open", "fail"]))
        request = parse_request(draw(st.sampled_from(choices)))
        client = draw(st.sampled_from("abcde"[:clients]))
        ended = None if outcome == "open" else began + duration
        operations.append(Operation(client, "n1", request, float(began), ended, outcome))
        moments.append(began + draw(st.integers(0, 4)) * duration / 4)
    honest = draw(st.booleans())
    states: dict[Any, Any] = {}
    for index in sorted(range(len(operations)), key=lambda index: (moments[index], index)):
        operation = operations[index]
        replies = requests[repr(operation.request)]
        valid = list(_valid_replies(operation, replies, model, states)) if honest and draw(st.integers(0, 9)) else []
        reply, state = valid[0] if valid else (draw(st.sampled_from(replies)), None)
        if valid and (operation.outcome == "ok" or (operation.outcome in ("info", "open") and draw(st.booleans()))):
            states[operation.request.key] = state
        operations[index] = replace(operation, reply=reply if operation.outcome == "ok" else None)
    return sorted(operations, key=lambda operation: operation.began)


def _valid_replies(operation: Operation, replies: Sequence[Any], model: Model, states: dict[Any, Any]) -> Iterator[Any]:
    for reply in replies:
        call = model.translate(replace(operation, reply=reply))
        assert call is not None
        after = model.step(states.get(operation.request.key, model.initial), call.request, call.reply)
        if after is not REFUSED:
            yield reply, after


def explains_causally(history: Sequence[Operation]) -> bool:
    """Check causal memory by trying, for each client, each causal order of all writes and its own reads."""
    operations = [o for o in history if o.outcome != "fail" and (o.outcome == "ok" or o.request.name == "write")]
    before = {
        (a, b) for a, first in enumerate(operations) for b, second in enumerate(operations)
        if a != b and (a < b or first.began < second.began) and in_program(first, second)
    }  # fmt: skip
    source = _sources(operations)
    before |= {(write, read) for read, write in source.items() if write is not None}
    before = _transitive_closure(before, len(operations))
    if any((a, a) in before for a in range(len(operations))):
        return False
    read = set(source.values())
    writes = [i for i, o in enumerate(operations) if o.request.name == "write" and (o.outcome == "ok" or i in read)]
    return all(
        any(
            all((order[j], order[i]) not in before for i in range(len(order)) for j in range(i + 1, len(order)))
            and _reads_the_latest(order, operations, source)
            for order in permutations(writes + [i for i in source if operations[i].client == client])
        )
        for client in "abc"
    )


def explains_session(history: Sequence[Operation], pairs: set[str], order: str) -> bool:
    """Check a session guarantee by trying, for each client, each permutation of the writes.

    A read must see the writes that precede it through the program-order `pairs` and through other reads.
    """
    operations = [o for o in history if o.outcome != "fail" and (o.outcome == "ok" or o.request.name == "write")]
    source = _sources(operations)
    before = {(write, read) for read, write in source.items() if write is not None}
    for a, first in enumerate(operations):
        for b, second in enumerate(operations):
            kinds = first.request.name[0] + second.request.name[0]
            applies = kinds in pairs or (order == "client" and kinds == "ww")
            if applies and a != b and (a < b or first.began < second.began) and in_program(first, second):
                before.add((a, b))
            in_time = order == "time" and kinds == "ww" and first.request.key == second.request.key
            if in_time and first.outcome == "ok" and (first.ended or 0.0) < second.began:
                before.add((a, b))
    before = _transitive_closure(before, len(operations))
    writes = [i for i, o in enumerate(operations) if o.request.name == "write"]
    if any((a, a) in before for a in range(len(operations))):
        return False
    return all(
        any(
            all((later, earlier) not in before for earlier, later in combinations(ranking, 2))
            and all(
                ([w for w in ranking
                  if (w, read) in before and operations[w].request.key == operations[read].request.key]
                 or [None])[-1] == write
                for read, write in source.items() if operations[read].client == client
            )
            for ranking in permutations(writes)
        )
        for client in "abc"
    )  # fmt: skip


def _sources(operations: Sequence[Operation]) -> dict[int, int | None]:
    writers = {
        (o.request.key, o.request.arguments[0]): i for i, o in enumerate(operations) if o.request.name == "write"
    }
    reads = {i: o for i, o in enumerate(operations) if o.request.name == "read" and o.outcome == "ok"}
    return {i: None if o.reply is None else writers[o.request.key, o.reply] for i, o in reads.items()}


def _transitive_closure(pairs: set[tuple[int, int]], count: int) -> set[tuple[int, int]]:
    closed = set(pairs)
    for middle in range(count):
        closed |= {(a, b) for a in range(count) for b in range(count) if {(a, middle), (middle, b)} <= closed}
    return closed


def _reads_the_latest(order: Sequence[int], operations: Sequence[Operation], source: dict[int, int | None]) -> bool:
    latest: dict[Any, int] = {}
    for index in order:
        key = operations[index].request.key
        if index in source and latest.get(key) != source[index]:
            return False
        if index not in source:
            latest[key] = index
    return True


@st.composite
def distinct_writes(draw: Any, at_most: int = 6, clients: int = 3) -> list[Operation]:
    """Generate reads and writes on two keys. Written values are unique, and a read returns any of them or None."""
    operations: list[Operation] = []
    values: dict[str, list[int | None]] = {"x": [None], "y": [None]}
    for number in range(draw(st.integers(0, at_most))):
        key, client = draw(st.sampled_from("xxy")), draw(st.sampled_from("abc"[:clients]))
        began, duration = draw(st.integers(0, 8)), draw(st.integers(0, 2))
        is_write = draw(st.booleans())
        outcome = draw(st.sampled_from(["ok"] * 8 + ["info", "fail"])) if is_write else "ok"
        request = Named("write", key, (number,)) if is_write else Named("read", key)
        if is_write and outcome != "fail":
            values[key].append(number)
        operations.append(Operation(client, "n1", request, float(began), float(began + duration), outcome))
    history = []
    for operation in operations:
        reply = draw(st.sampled_from(values[operation.request.key])) if operation.request.name == "read" else None
        history.append(replace(operation, reply=reply))
    return sorted(history, key=lambda operation: operation.began)
