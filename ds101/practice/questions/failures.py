"""Questions about failures: the availability of a service, and what a client can conclude after a timeout."""

from collections.abc import Sequence
from fractions import Fraction
from functools import partial
from math import prod
from operator import mul

from ds101 import Call, Message, Node, Simulation, on
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import Part, Question
from ds101.practice.randomness import Dice

TIMEOUT, UNREACHABLE, REPLY = "timeout", "Unreachable", "reply"
Transfer = tuple[int, Sequence[str]]  # The amount, and the outcome of each attempt.


def availability(dice: Dice, screen: Screen) -> Question:
    """Ask for the availability of a report that needs one replica of every shard."""
    while True:
        shards = {name: (dice.between(1, 3), dice.between(60, 95)) for name in "ABC"}
        chances = [1 - Fraction(100 - percent, 100) ** replicas for replicas, percent in shards.values()]
        total = Fraction(100 * prod(chances))
        # Keep away from x.5, so that rounding the intermediate results to three places gives the same answer.
        is_clear = abs(total - round(total)) < Fraction(3, 10)
        machines = sum(replicas for replicas, _ in shards.values())
        if 5 <= machines <= 7 and is_clear and screen.passes(round(total), shards.values()):
            break
    return Question(
        "A service has three shards. Every replica runs on its own machine, machines fail independently, and failover "
        "is instant. A report needs at least one working replica of every shard.",
        "What is the availability of the report, in percent? Round to the nearest whole number.",
        round(total),
        [
            *(
                f"Shard {name} fails only if every replica is down, so its availability is "
                f"1 − {' × '.join([f'{(100 - percent) / 100:g}'] * replicas)} = {float(chance):g}."
                for (name, (replicas, percent)), chance in zip(shards.items(), chances, strict=True)
            ),
            f"The report needs all three shards, so multiply: the product is {float(total):.2f}%.",
        ],
        table=[
            ("Shard", "Replicas", "Availability of each replica"),
            *((name, replicas, f"{percent}%") for name, (replicas, percent) in shards.items()),
        ],
        mistakes=screen.answers(shards.values()),
        parts=[Part("Availability", "percent", unrounded=float(total))],
    )


AVAILABILITY = (
    Misconception(
        "Replicas do not change a shard's availability.",
        lambda shards: round(100 * prod(percent / 100 for _, percent in shards)),
    ),
    Misconception(
        "A shard needs all of its replicas.",
        lambda shards: round(100 * prod((percent / 100) ** replicas for replicas, percent in shards)),
    ),
    Misconception(
        "A service is as available as its weakest shard.",
        lambda shards: round(100 * min(1 - (1 - percent / 100) ** replicas for replicas, percent in shards)),
    ),
)


class Move(Message):
    """A transfer. The bank executes it only if it has not seen its ID."""

    id: str
    euros: int


class Moved(Message):
    """The reply to `Move`."""


class Bank(Node):
    """A bank that stores the transfers that it has executed."""

    def start(self) -> None:
        self.executed: dict[str, int] = self.storage.get("executed", {})

    @on(Move)
    def move(self, move: Move, phone: str) -> None:
        self.storage["executed"] = self.executed = {**self.executed, move.id: move.euros}
        self.send(phone, Moved())


def executions(transfers: Sequence[Transfer], keeps_id: Sequence[bool], lost: type[Message]) -> list[int]:
    """Simulate the attempts with every timeout caused by a `lost` message, and count each transfer's executions."""
    with Simulation({"bank": Bank}) as world:
        for number, (euros, outcomes) in enumerate(transfers):
            for attempt, outcome in enumerate(outcomes):
                if outcome == TIMEOUT:
                    world.drop(lost, *(("lena", "bank") if lost is Move else ("bank", "lena")))
                elif outcome == UNREACHABLE:
                    world.crash("bank")
                # A bank without deduplication behaves as if every attempt had a new ID.
                move = Move(f"{number}." if keeps_id[number] else f"{number}.{attempt}", euros)
                world.run({"lena": [Call("bank", move, timeout=1)]})
                if outcome == UNREACHABLE:
                    world.restart("bank")
        executed = world.state("bank")["executed"]
    return [sum(key.startswith(f"{number}.") for key in executed) for number in range(len(transfers))]


def random_transfers(dice: Dice) -> list[Transfer]:
    """Draw three transfers, among which one is unresolved and one may have been handled twice."""
    while True:
        outcomes = [
            [dice.choice((TIMEOUT, UNREACHABLE)) for _ in range(failures)] + [REPLY] * (failures < 3)
            for failures in dice.shuffled((3, dice.between(1, 2), dice.between(2, 3)))
        ]
        unresolved = any(TIMEOUT in row and REPLY not in row for row in outcomes)
        repeated = any(len(row) - row.count(UNREACHABLE) > 1 for row in outcomes)
        if unresolved and repeated and any(UNREACHABLE in row for row in outcomes):
            break
    return list(zip(dice.sample(range(10, 100, 10), 3), outcomes, strict=True))


def _totals(
    initial: int,
    transfers: Sequence[Transfer],
    keeps_id: Sequence[bool],
    certain: Sequence[str] = (REPLY,),
    possible: Sequence[str] = (REPLY, TIMEOUT),
) -> tuple[int, ...]:
    """Return the lowest and highest total, given the outcomes that prove an execution and those that allow one."""

    def total(executed: Sequence[str]) -> int:
        amounts = ([euros for outcome in outcomes if outcome in executed] for euros, outcomes in transfers)
        return initial + sum(sum(row[:1] if once else row) for row, once in zip(amounts, keeps_id, strict=True))

    return total(certain), total(possible)


TIMEOUTS = (
    Misconception("A request that timed out was not executed.", partial(_totals, possible=[REPLY])),
    Misconception("A request that timed out was executed.", partial(_totals, certain=[REPLY, TIMEOUT])),
    Misconception(
        "A refused request may have been executed.", partial(_totals, possible=[REPLY, TIMEOUT, UNREACHABLE])
    ),
    Misconception("A retry is never executed twice.", lambda initial, rows, _: _totals(initial, rows, [True] * 3)),
    Misconception("Reusing an ID changes nothing.", lambda initial, rows, _: _totals(initial, rows, [False] * 3)),
)


def timeout(dice: Dice, screen: Screen) -> Question:
    """Ask for the lowest and highest total when only some of the transfers keep their ID on a retry."""
    initial = 100 * dice.between(1, 9)
    while True:
        transfers, keeps_id = random_transfers(dice), dice.shuffled([True, False, dice.flip()])
        if screen.passes(_totals(initial, transfers, keeps_id), initial, transfers, keeps_id):
            break
    fewest, most = (executions(transfers, keeps_id, lost) for lost in (Move, Moved))
    amounts = [euros for euros, _ in transfers]
    lowest, highest = (initial + sum(map(mul, amounts, counts)) for counts in (fewest, most))
    return Question(
        f"An account holds {initial} euros. Lena, the only client, makes three transfers into it, with up to three "
        "attempts each. Unreachable means that the connection was refused. The network may lose or delay messages, "
        "but never duplicates them. The bank executes a request unless it has executed one with the same ID, and "
        "stores the ID and the total durably before it replies.",
        "What can Lena conclude about the total once no request is in flight anymore? Give the lowest and the "
        "highest possible total in the form [lowest, highest].",
        (lowest, highest),
        [
            "A reply proves that the transfer was executed, and Unreachable proves that the attempt had no effect. "
            "After a timeout, either the request or only the reply may have been lost. Attempts with the same ID are "
            "executed at most once.",
            *(
                f"Executions of the transfer of {euros} euros: "
                + (f"exactly {low}." if low == high else f"at least {low} and at most {high}.")
                for euros, low, high in zip(amounts, fewest, most, strict=True)
            ),
            f"Adding these to {initial} euros gives at least {lowest} and at most {highest}.",
        ],
        table=[
            ("Transfer", "ID of each retry", "Attempt 1", "Attempt 2", "Attempt 3"),
            *(
                (f"{euros} euros", "same" if same else "new", *row, *["not made"] * (3 - len(row)))
                for (euros, row), same in zip(transfers, keeps_id, strict=True)
            ),
        ],
        mistakes=screen.answers(initial, transfers, keeps_id),
        parts=[Part("Lowest possible total", "euros"), Part("Highest possible total", "euros")],
    )
