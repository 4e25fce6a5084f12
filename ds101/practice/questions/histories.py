"""Questions about the history of a register. The library's consistency checks decide the answers."""

from collections.abc import Sequence
from itertools import permutations
from typing import NamedTuple

from ds101.checks import Named, Register, linearizable, sequentially_consistent
from ds101.history import Operation
from ds101.practice.figure import GRAY, Figure
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import Question, listed
from ds101.practice.randomness import Dice

CLIENTS = ("Ada", "Ben", "Cy")
INITIAL, *WRITTEN = GATES = ("A1", "B2", "C3")
END = 23
SETTING = (
    f"Three clients read and write a flight's gate, which is initially {INITIAL}. Time runs to the right, and each "
    f'bar is an operation, drawn from its request to its reply. "Read {INITIAL}" is a read that returned {INITIAL}.'
)
RESULTS = (["B2"], ["C3"], ["A1", "B2"], ["A1", "C3"], ["B2", "C3"], list(GATES))
MODELS = ("Yes.", "No, but it is sequentially consistent.", "No, and it is not sequentially consistent either.")


class Bar(NamedTuple):
    """An operation in the diagram."""

    number: int
    client: str
    began: int
    ended: int
    kind: str
    gate: str

    def __str__(self) -> str:
        return f"{self.number} ({self.kind} {self.gate})"


def _random_history(dice: Dice) -> list[Bar]:
    """Draw two writes and four reads. Operations begin at even times and end at odd ones, so there are no ties."""
    while True:
        spans = []
        for client in CLIENTS:
            began = 2 * dice.between(0, 4)
            for _ in range(2):
                ended = began + dice.choice((3, 5, 7))
                spans.append((began, ended, client))
                began = ended + dice.choice((1, 3, 5))
        spans.sort()
        if all(ended <= END for _, ended, _ in spans):
            break
    writes = dict(zip(dice.sample(range(5), 2), WRITTEN, strict=True))
    history = []
    for index, (began, ended, client) in enumerate(spans):
        # A read that returns a value from the future would be too easy to spot.
        plausible = [INITIAL, *(gate for write, gate in writes.items() if spans[write][0] < ended)]
        kind, gate = ("Write", writes[index]) if index in writes else ("Read", dice.choice(plausible))
        history.append(Bar(index + 1, client, began, ended, kind, gate))
    return history


def _operations(history: Sequence[Bar]) -> list[Operation]:
    operations = []
    for bar in history:
        value = None if bar.gate == INITIAL else bar.gate
        request, reply = (Named("write", None, (value,)), None) if bar.kind == "Write" else (Named("read"), value)
        operations.append(Operation(bar.client, "n1", request, bar.began, bar.ended, "ok", reply))
    return operations


def _explain(history: Sequence[Bar], *, real_time: bool) -> tuple[bool, str]:
    """Return whether a valid sequence exists, together with that sequence or the reason why there is none.

    Every value is written once, so the order of the two writes fixes the place of every read. This gives a proof that
    a student can follow, which the state of the library's general search does not.
    """
    reasons = []
    for first, second in permutations(WRITTEN):
        place = {bar: ((INITIAL, first, second).index(bar.gate), bar.kind == "Read") for bar in history}
        conflicts = [
            (earlier, later)
            for earlier, later in permutations(history, 2)
            if earlier.ended < later.began and place[earlier] > place[later]
            if real_time or earlier.client == later.client
        ]
        if not conflicts:
            sequence = ", ".join(str(bar.number) for bar in sorted(history, key=place.__getitem__))
            rule = "real time" if real_time else "program order"
            return True, f"The sequence {sequence} respects {rule}, and every read in it returns the latest write."
        earlier, later = conflicts[0]
        objection = (
            f"{earlier.number} ended before {later.number} began"
            if real_time
            else f"{earlier.client} performed {earlier.number} first"
        )
        reasons.append(f"If {first} is written before {second}, then {later} must precede {earlier}, but {objection}.")
    return False, " ".join(reasons)


def _figure(history: Sequence[Bar]) -> Figure:
    description = " ".join(f"{bar} by {bar.client} lasts from {bar.began} to {bar.ended}." for bar in history)
    figure = Figure(630, 135, f"A history of six numbered operations. {description}")
    x = [44 + 25 * time for time in range(END + 1)]
    y = dict(zip(CLIENTS, (22, 58, 94), strict=True))
    for time in range(END + 1):
        figure.line((x[time], 4), (x[time], 114), GRAY)
        figure.text((x[time], 124), str(time))
    for client in CLIENTS:
        figure.text((18, y[client]), client)
    for bar in history:
        figure.box(x[bar.began], y[bar.client] - 11, x[bar.ended], y[bar.client] + 11)
        figure.text(((x[bar.began] + x[bar.ended]) / 2, y[bar.client]), f"{bar.number}: {bar.kind} {bar.gate}")
    return figure


def linearizability(dice: Dice, screen: Screen) -> Question:
    """Ask whether a history is linearizable, only sequentially consistent, or neither."""
    model, wanted = dice.choice(list(zip(MODELS, [(True, True), (False, True), (False, False)], strict=True)))
    while True:
        history = _random_history(dice)
        if {bar.gate for bar in history if bar.kind == "Read"} != set(GATES) or not screen.passes(model, history):
            continue
        (is_linearizable, strict), (is_sequential, weak) = (_explain(history, real_time=rule) for rule in (True, False))
        if (is_linearizable, is_sequential) == wanted:
            break
    operations = _operations(history)
    if linearizable(operations, Register()):
        answer, worked = MODELS[0], [strict]
    else:
        answer = MODELS[1] if sequentially_consistent(operations, Register()) else MODELS[2]
        worked = [f"Linearizability: {strict}", f"Sequential consistency: {weak}"]
    return Question(
        SETTING,
        "Is this history linearizable?",
        answer,
        worked,
        MODELS,
        figure=_figure(history),
        mistakes=screen.answers(history),
    )


def possible_reads(dice: Dice, screen: Screen) -> Question:
    """Ask which results of a read that overlaps a write keep a history linearizable."""
    wanted = dice.choice(RESULTS)
    while True:
        history = _random_history(dice)
        read = dice.choice([bar for bar in history if bar.kind == "Read"])
        if not any(bar.kind == "Write" and bar.began < read.ended and read.began < bar.ended for bar in history):
            continue
        cases = {gate: [bar._replace(gate=gate) if bar is read else bar for bar in history] for gate in (*GATES, "?")}
        is_wanted = all(_explain(cases[gate], real_time=True)[0] == (gate in wanted) for gate in GATES)
        if is_wanted and screen.passes(_option(wanted), history, read):
            break
    possible = [gate for gate in GATES if linearizable(_operations(cases[gate]), Register())]
    *choices, answer = map(_option, (*RESULTS, possible))
    return Question(
        f"{SETTING} The system is linearizable.",
        f"What can operation {read.number} have returned? Choose the option that lists exactly the possible results.",
        answer,
        [
            f"{gate} is {'possible' if gate in possible else 'impossible'}. {_explain(cases[gate], real_time=True)[1]}"
            for gate in GATES
        ],
        choices,
        figure=_figure(cases["?"]),
        mistakes=screen.answers(history, read),
    )


def _option(gates: Sequence[str]) -> str:
    return "only " * (len(gates) == 1) + listed(gates, "or")


def _plausible(history: Sequence[Bar], read: Bar) -> list[str]:
    """Return the values that a read could return if there were no other reads."""
    writes = [bar for bar in history if bar.kind == "Write" and bar.began < read.ended]
    overwritten = max((bar.began for bar in writes if bar.ended < read.began), default=-1)
    return [INITIAL] * (overwritten < 0) + sorted(bar.gate for bar in writes if bar.ended > overwritten)


def _last_completed(history: Sequence[Bar], time: int) -> str:
    writes = [(bar.ended, bar.gate) for bar in history if bar.kind == "Write" and bar.ended < time]
    return max(writes, default=(0, INITIAL))[1]


def _judge_reads_separately(history: Sequence[Bar]) -> str:
    if all(bar.gate in _plausible(history, bar) for bar in history if bar.kind == "Read"):
        return MODELS[0]
    return MODELS[1] if _explain(history, real_time=False)[0] else MODELS[2]


def _judge_in_order_of_replies(history: Sequence[Bar]) -> str:
    is_valid = all(bar.gate == _last_completed(history, bar.ended) for bar in history if bar.kind == "Read")
    return MODELS[0] if is_valid else MODELS[2]


def _ignoring_real_time(history: Sequence[Bar], read: Bar) -> str:
    cases = {gate: [bar._replace(gate=gate) if bar is read else bar for bar in history] for gate in GATES}
    return _option([gate for gate in GATES if _explain(cases[gate], real_time=False)[0]])


SEPARATE_READS = "A read that overlaps a write may return the old or the new value, whatever other reads return."
LINEARIZABILITY = (
    Misconception(SEPARATE_READS, _judge_reads_separately, MODELS[0]),
    Misconception("The only valid sequence is the order of the replies.", _judge_in_order_of_replies, MODELS[2]),
)
POSSIBLE_READS = (
    Misconception(SEPARATE_READS, lambda history, read: _option(_plausible(history, read)), _option(GATES)),
    Misconception(
        "A write is invisible until it has completed.",
        lambda history, read: _option([_last_completed(history, read.began)]),
    ),
    Misconception(
        "Only each client's own order matters, and real time does not.", _ignoring_real_time, _option(GATES), since=3
    ),
)
