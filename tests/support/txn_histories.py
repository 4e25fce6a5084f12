"""Generators of transaction histories, and a brute-force oracle that shares no code with the checker."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import combinations, count, permutations
from random import Random
from typing import Any

from ds101.checks import Named
from ds101.history import Operation

LEVELS = ("read-committed", "snapshot-isolation", "serializable", "strict-serializable")


def transaction(client: str, steps: Sequence[Any], began: float, ended: float | None, outcome: Any = "ok") -> Operation:
    request = tuple((f, key, None if f == "r" else value) for f, key, value in steps)
    reply = tuple(steps) if outcome == "ok" else None
    return Operation(client, "any", Named("txn", None, (request,)), began, ended, outcome, reply)


def written(state: dict[Any, Any], f: str, key: Any, value: Any) -> dict[Any, Any]:
    return {**state, key: (*state[key], value) if f == "append" else value}


def small_history(random: Random, max_transactions: int = 5) -> tuple[list[Operation], dict[str, Any], Any]:
    """Return a history from a faulty database, with the initial state and the initial value of its registers.

    Reads come from old or uncommitted states, and registers sometimes get the same value twice.
    """
    writes = dict(zip("xyz", random.choice(["aa", "ww", "ww", "www", "aw", "w", "aaa", "aww"]), strict=False))
    initial = random.choice([None, None, 0]) if set(writes.values()) == {"w"} else None
    repeats, faults = random.random() < 0.3, random.choice([0, 0, 0.1, 0.3])
    states = [{key: () if f == "a" else initial for key, f in writes.items()}]
    dirty_states, values, free_at, history = list(states), count(1), defaultdict(int), []
    for number in range(random.randint(2, max_transactions)):
        outcome = random.choice(["ok"] * 7 + ["info", "open", "fail"])
        view, latest, steps = random.choice([*states[-3:], states[-1]]), states[-1], []
        read_share = random.choice([0, 0.5, 0.5, 0.7, 1])
        for _ in range(random.randint(1, 4)):
            key = random.choice(list(writes))
            if random.random() < read_share:
                value = (random.choice(dirty_states) if random.random() < faults else view)[key]
                if writes[key] == "a" and random.random() < faults / 4:
                    value = tuple(random.choices([*value, random.randint(1, 6)], k=len(value) + random.randint(0, 1)))
                steps.append(("r", key, value))
                continue
            value = random.choice([initial, 1, 2]) if repeats and writes[key] == "w" else next(values)
            steps.append(("append" if writes[key] == "a" else "w", key, value))
            view, latest = written(view, *steps[-1]), written(latest, *steps[-1])
            dirty_states.append(latest)
        if outcome == "ok" or (outcome != "fail" and random.random() < 0.6):
            states.append(latest)
        client = f"p{random.randrange(4)}"
        began = max(free_at[client], random.randint(0, number + 1))
        free_at[client] = began + random.randint(1, 4)
        history.append(transaction(client, steps, began, None if outcome == "open" else free_at[client], outcome))
    return sorted(history, key=lambda operation: operation.began), states[0], initial


def blind_writes(random: Random, max_transactions: int = 7) -> tuple[list[Operation], dict[str, Any], Any]:
    """Return concurrent register transactions that reveal little of the version order, so that a search must guess."""
    size = random.randint(4, max_transactions)
    keys, values = "xyz"[: random.randint(2, 3)], random.choice([2, 3, size])
    writes = [[("w", key, number % values) for key in random.sample(keys, 2)] for number in range(size // 2 + 1)]
    history = []
    for number in range(size):
        own = writes[number] if number < len(writes) else []
        visible = [step for steps in writes for step in steps if steps is not own]
        reads = {key: value for _, key, value in random.choices(visible, k=random.choice([0, 0, 1]) if own else 3)}
        steps = [*(("r", key, value) for key, value in reads.items()), *own]
        history.append(transaction(f"p{number}", steps, 0, 1, "info" if own and random.random() < 0.2 else "ok"))
    random.shuffle(history)
    return history, dict.fromkeys(keys), None


def oracle(
    history: Sequence[Operation], state: dict[str, Any], level: str, session: bool, own_writes: bool = True
) -> bool:
    """Try every subset of the indeterminate transactions, every commit order, and every snapshot."""

    def precedes(first: Operation, second: Operation) -> bool:
        if first.outcome != "ok" or first.ended is None:
            return False
        if first.client == second.client and first.began < second.began:
            return session or level == "strict-serializable"
        return level == "strict-serializable" and first.ended < second.began

    def steps_of(operation: Operation) -> Any:
        return operation.reply or [step for step in operation.request.arguments[0] if step[0] != "r"]

    def keys_written(operation: Operation) -> set[str]:
        return {key for f, key, _ in steps_of(operation) if f != "r"}

    def can_commit(operation: Operation, done: list[Operation], states: list[Any], snapshot: int) -> bool:
        if any(
            precedes(other, operation) or keys_written(other) & keys_written(operation) for other in done[snapshot:]
        ):
            return False
        view, own = states[snapshot], set()
        for f, key, value in steps_of(operation):
            if f != "r":
                view = written(view, f, key, value)
                own.add(key)
                continue
            may_be_stale = level == "read-committed" and not (key in own and own_writes)
            if all(seen[key] != value for seen in ([*states, view] if may_be_stale else [view])):
                return False
        return True

    def completes(done: list[Operation], states: list[Any], waiting: list[Operation]) -> bool:
        snapshots = range(len(states)) if level == "snapshot-isolation" else [len(done)]
        for operation in waiting:
            others = [other for other in waiting if other is not operation]
            if any(precedes(other, operation) for other in others):
                continue
            if any(can_commit(operation, done, states, snapshot) for snapshot in snapshots):
                after = states[-1]
                for step in steps_of(operation):
                    after = after if step[0] == "r" else written(after, *step)
                if completes([*done, operation], [*states, after], others):
                    return True
        return not waiting

    committed = [operation for operation in history if operation.outcome == "ok"]
    unknown = [operation for operation in history if operation.outcome in ("info", "open")]
    subsets = (subset for size in range(len(unknown) + 1) for subset in combinations(unknown, size))
    return any(completes([], [state], [*committed, *subset]) for subset in subsets)


def uncommitted_oracle(history: Sequence[Operation], state: dict[str, Any], session: bool, own_writes: bool) -> bool:
    """Decide read uncommitted by trying every subset of the indeterminate transactions and every commit order."""

    def writes(steps: Any, key: str) -> list[Any]:
        return [value for f, written_key, value in steps if f != "r" and written_key == key]

    def all_writes(operation: Operation, key: str) -> list[Any]:
        return writes(operation.request.arguments[0], key)

    def can_read(reader: Operation, place: int, order: Sequence[Operation]) -> bool:
        _, key, value = reader.reply[place]
        own = writes(reader.reply[:place], key)
        visible = own + [written for other in history if other is not reader for written in all_writes(other, key)]
        if state[key] == ():
            final = [element for operation in order for element in all_writes(operation, key)]
            return (
                (not (own and own_writes) or list(value[-len(own) :]) == own)
                and len(set(value)) == len(value)
                and set(value) <= set(visible)
                and [element for element in value if element in final] == [e for e in final if e in value]
            )
        if own and own_writes:
            return bool(value == own[-1])
        if all_writes(reader, key) and all(step[1] != key for step in reader.reply[:place]):
            position = [operation is reader for operation in order].index(True)
            for later in order[position + 1 :]:
                for final_write in all_writes(later, key)[-1:]:
                    visible.remove(final_write)
        return value == state[key] or value in visible

    def is_valid(order: Sequence[Operation]) -> bool:
        return not any(
            session and second.outcome == "ok" and first.client == second.client and second.began < first.began
            for first, second in combinations(order, 2)
        ) and all(
            can_read(reader, place, order)
            for reader in order
            for place, step in enumerate(reader.reply or ())
            if step[0] == "r"
        )

    committed = [operation for operation in history if operation.outcome == "ok"]
    unknown = [operation for operation in history if operation.outcome in ("info", "open")]
    subsets = (subset for size in range(len(unknown) + 1) for subset in combinations(unknown, size))
    return any(is_valid(order) for subset in subsets for order in permutations([*committed, *subset]))


def scrambled_reads(random: Random) -> tuple[list[Operation], dict[str, Any], Any]:
    """Return transactions whose reads see arbitrary writes of the others, including ones that happen later."""
    f, values, repeats = random.choice(["w", "append"]), count(1), random.random() < 0.3
    plans = [
        [
            (
                random.choice(["r", f]),
                random.choice("xxy"),
                random.randint(1, 3) if repeats and f == "w" else next(values),
            )
            for _ in range(random.randint(1, 3))
        ]
        for _ in range(random.randint(2, 4))
    ]
    history = []
    for number, plan in enumerate(plans):
        steps = []
        for kind, key, value in plan:
            seen = [step[2] for other in plans if other is not plan for step in other if step[:2] == (f, key)]
            own = [step[2] for step in steps if step[:2] == (f, key) and random.random() < 0.9]
            elements = (*random.sample(seen, random.randint(len(seen) // 2, len(seen))), *own)
            result = elements if f == "append" else next(reversed(elements), None)
            steps.append((kind, key, result if kind == "r" else value))
        outcome = random.choice(["ok"] * 8 + ["info", "fail"])
        history.append(transaction(f"p{random.randrange(2)}", steps, 2 * number, 2 * number + 1, outcome))
    return history, dict.fromkeys("xy", () if f == "append" else None), None


def database_history(
    random: Random,
    level: str,
    write: str,
    size: int,
    *,
    clients: int = 10,
    keys: int = 5,
    writes_per_key: int = 32,
    lag: int = 0,
    values: int = 0,
) -> list[Operation]:
    """Run a Jepsen-like workload on a correct multiversion database that provides the level with session guarantees.

    A snapshot is up to `lag` commits old. Written values are unique, unless `values` limits their number.
    """
    versions: dict[int, list[tuple[int, Any]]] = defaultdict(lambda: [(0, () if write == "append" else None)])
    active, fresh_keys, write_counts = list(range(keys)), count(keys), defaultdict[int, int](int)
    names, clock, last_commit, history = count(), count(), [0], list[Operation]()

    def plan() -> tuple[str, int, Any]:
        slot = random.randrange(keys)
        key = active[slot]
        if random.random() < 0.5:
            return "r", key, None
        write_counts[key] += 1
        if write_counts[key] == writes_per_key:
            active[slot] = next(fresh_keys)
        return write, key, random.randrange(values) if values else write_counts[key]

    def read(key: int, snapshot: int) -> Any:
        return next(value for commit, value in reversed(versions[key]) if commit <= snapshot)

    def client() -> Any:
        name, seen = next(names), 0
        while len(history) < size:
            steps = [plan() for _ in range(random.randint(1, 4))]
            operation = transaction(f"p{name}", steps, next(clock), None, "open")
            history.append(operation)
            yield
            snapshot = max(seen, last_commit[0] - random.randint(0, lag))
            yield
            own: dict[int, Any] = {}
            if level != "snapshot-isolation" and any(f != "r" for f, _, _ in steps):
                snapshot = last_commit[0]
            for place, (f, key, value) in enumerate(steps):
                if level == "read-committed":
                    snapshot = max(0, last_commit[0] - (random.randint(0, 5) if f == "r" else 0))
                current = own[key] if key in own else read(key, snapshot)
                if f == "r":
                    steps[place] = (f, key, current)
                else:
                    own[key] = (*current, value) if f == "append" else value
            conflict = level == "snapshot-isolation" and any(versions[key][-1][0] > snapshot for key in own)
            aborted, seen = conflict or random.random() < 0.03, snapshot
            if own and not aborted:
                seen = last_commit[0] = last_commit[0] + 1
                for key, value in own.items():
                    versions[key].append((seen, value))
            yield
            operation.ended = next(clock)
            if random.random() < 0.03:
                operation.outcome, name = "info", next(names)
            else:
                operation.outcome, operation.reply = ("fail", None) if aborted else ("ok", tuple(steps))
            yield

    running = [client() for _ in range(clients)]
    while running:
        if next(chosen := random.choice(running), True):
            running.remove(chosen)
    return history
