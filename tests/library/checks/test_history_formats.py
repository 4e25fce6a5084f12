"""The history parsers agree with each other, and no text makes them crash or use excessive memory."""

import gc
import random
import tracemalloc
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from edn_values import read_edn
from history_writers import FORMATS, Event, done, events

from ds101 import Verdict
from ds101.checks import Budget, Register, jepsen, linearizable
from ds101.checks.fields import hashable
from ds101.checks.files import edn
from ds101.checks.files.history_file import judge, witness_lines
from ds101.errors import Mistake

Count = Callable[[int, int], int]
SCALARS = [None, 0, 1, -1, 10**40, 1.0, -2.5e-7, float("nan"), float("inf"), True, False, "", "1", "nil", ":a", "é🦉"]
SCALARS += ['"; \\ \t\n} ] #_', "0 :ok :read 1"]
OPERATIONS = {
    "register": ["read", "write", "cas", "append"],
    "kv": ["get", "put", "append"],
    "map": ["get", "put", "delete", "cas"],
    "counter": ["add", "read"],
    "queue": ["enqueue", "dequeue"],
    "lock": ["acquire", "release"],
    "txn": ["txn"],
}
FRAGMENTS = [*'{}[]()"\\#:;, \n\t\0', "#_", "#{", "#tag ", "nil", "1e999", "1/0", "1e-99999999999999999999M", "\\ud800"]
FRAGMENTS += ["9" * 400, "[]", "{}", ":key [1]", ":time 0", '"time":1e308,', ":time " + "9" * 400, ":client 1"]


def random_value(rng: random.Random, depth: int = 2) -> Any:
    shape = rng.random() if depth else 1
    if shape < 0.2:
        return [random_value(rng, depth - 1) for _ in range(rng.randrange(3))]
    if shape < 0.3:
        return {rng.choice(["a", "1", ""]): random_value(rng, depth - 1) for _ in range(rng.randrange(3))}
    return rng.choice(SCALARS)


def random_history(rng: random.Random, model: str) -> list[Event]:
    """Return concurrent operations on a few awkward values. The results are random, so some histories are broken."""
    values = [random_value(rng) for _ in range(2)] + [1, "1"]
    history: list[Event] = []
    in_flight: dict[Any, tuple[str, Any]] = {}
    for _ in range(rng.randint(1, 12)):
        process = rng.choice([0, "0", "client 2"])
        if process in in_flight:
            f, value = in_flight.pop(process)
            value = rng.choice(values) if f in ("read", "get", "dequeue") else value
            history += events((process, rng.choice(["ok", "ok", "ok", "fail", "info"]), f, value))
            continue
        f = rng.choice(OPERATIONS[model])
        value = None if f in ("read", "get", "dequeue") else rng.choice(values)
        if f == "cas":
            value = [value, rng.choice(values)]
        if f == "txn":
            kinds = rng.choices(["r", "w", "append"], k=rng.randint(0, 2))
            value = [[kind, rng.choice(values), random_value(rng)] for kind in kinds]
        in_flight[process] = f, value
        history += events((process, "invoke", f, value))
    return history


def outcome_of(text: str, model: str, file: Path, **options: Any) -> str:
    """Check a text, render everything that the command can show, and return the verdict."""
    file.write_bytes(text.encode("utf-8", "replace"))
    try:
        result = judge(file, model, budget=Budget(10_000), **options)
    except Mistake:
        return "refused"
    result.text(), result.svg()
    if result.verdict is Verdict.HOLDS:
        list(witness_lines(result, model))
    return str(result.verdict.value)


# These models have plain values, keys and transactions.
@pytest.mark.in_ci("register", "map", "txn")
@pytest.mark.in_make_test("register")
@pytest.mark.slow
@pytest.mark.parametrize("model", OPERATIONS)
def test_the_same_history_gets_the_same_verdict_in_every_format(model: str, count: Count, tmp_path: Path) -> None:
    seen: Counter[str] = Counter()
    for seed in range(count(20, 1_000)):
        history = random_history(random.Random(seed), model)
        outcomes = {name: outcome_of(write(history), model, tmp_path / "h") for name, write in FORMATS.items()}
        assert len(set(outcomes.values())) == 1, (seed, outcomes)
        seen.update(set(outcomes.values()))
    assert seen["holds"]
    assert seen["broken"]


def test_every_value_is_read_as_it_was_written_in_every_format(count: Count) -> None:
    for seed in range(count(150, 5_000)):
        value = random_value(random.Random(seed), depth=4)
        for name, write in FORMATS.items():
            (operation,) = jepsen.parse(write(done("write", value)))
            assert hashable(operation.request.arguments) == hashable([value]), (seed, name)
        assert hashable(read_edn(edn.write(hashable(value)))) == hashable([value]), seed


def test_a_damaged_file_gets_a_verdict_or_an_error_and_never_crashes(count: Count, tmp_path: Path) -> None:
    seen: Counter[str] = Counter()
    for seed in range(count(500, 30_000)):
        rng = random.Random(seed)
        model = rng.choice(list(OPERATIONS))
        text = rng.choice(list(FORMATS.values()))(random_history(rng, model))
        for _ in range(rng.randrange(3)):
            start = rng.choice([index for index, character in enumerate(text) if character in " \t"] or [0])
            text = f"{text[:start]} {rng.choice(FRAGMENTS)}{text[start + rng.choice([0, 0, 2, 5]) :]}"
        options = rng.choice([{}, {}, {"keyed": True}, {"initial": rng.choice(FRAGMENTS)}, {"strict": True}])
        seen[outcome_of(text, model, tmp_path / "h", **options)] += 1
    assert set(seen) == {"holds", "broken", "inconclusive", "refused"}


@pytest.mark.parametrize("name", ["edn vector", "edn records", "json array"])
def test_a_list_of_events_that_is_cut_off_anywhere_is_refused(name: str) -> None:
    text = FORMATS[name](done("write", "a") + done("read", "a"))
    for length in range(text.index("{"), len(text)):
        with pytest.raises(Mistake):
            jepsen.parse(text[:length])


def test_edn_scalars_keep_their_types_through_the_writer() -> None:
    text = r'[:a a "a" \a \u0020 1 1.0 1.5M 1/2 true ##NaN ##-Inf #uuid "a" #"a" #{1} {[1] 2} #{[[1] 2]}]'
    (values,) = read_edn(text)
    assert edn.write(hashable(values)) == text
    assert len(set(hashable(values))) == len(values)


def test_a_discarded_form_is_not_an_event() -> None:
    text = FORMATS["edn lines"](done("write", 1))
    assert len(jepsen.parse(f"#_ [{text}] #history [#_ #_ {text} {text}] #_ {{}}")) == 1


def peak_bytes(action: Callable[[], object]) -> int:
    gc.collect()  # This empties the free lists, whose objects would be reused without a traced allocation.
    tracemalloc.start()
    try:
        with suppress(Mistake):
            action()
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("name", ["edn lines", "json lines", "text"])
def test_a_long_string_takes_memory_in_proportion_to_its_length(name: str) -> None:
    text = FORMATS[name](done("write", "x" * 500_000))
    assert len(jepsen.parse(text)[0].reply) == 500_000
    assert peak_bytes(lambda: jepsen.parse(text)) < 6 * len(text)


@pytest.mark.parametrize("filler", [" ", ", ", ";\n", "[", "#a ", "#_", "1"])
def test_a_long_run_of_one_token_takes_memory_in_proportion_to_its_length(filler: str) -> None:
    text = "{:value " + filler * 500_000
    assert peak_bytes(lambda: jepsen.parse(text)) < 6 * len(text)


@pytest.mark.slow
def test_the_memory_for_a_run_of_reads_grows_linearly() -> None:
    short, long = (jepsen.parse(FORMATS["text"](done("write", 1) + done("read", 1) * n)) for n in (1_000, 8_000))
    assert peak_bytes(lambda: linearizable(long, Register())) < 11 * peak_bytes(lambda: linearizable(short, Register()))
