"""Questions about failures: the availability of a service, and what a client can conclude after a timeout."""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from math import prod

from autograder.exam.question import Question
from autograder.exam.randomness import Dice
from ds101 import Call, Message, Node, Simulation, on

TIMEOUT, UNREACHABLE, REPLY = "timeout", "Unreachable", "reply"
Transfer = tuple[int, Sequence[str]]  # The amount, and the outcome of each attempt.


def availability(dice: Dice) -> Question:
    """Ask for the availability of a report that needs one replica of every shard."""
    while True:
        shards = {name: (dice.between(1, 3), dice.between(60, 95)) for name in "ABC"}
        chances = [1 - Fraction(100 - percent, 100) ** replicas for replicas, percent in shards.values()]
        total = Fraction(100 * prod(chances))
        # Keep away from x.5, so that rounding the intermediate results to three places gives the same answer.
        if 5 <= sum(replicas for replicas, _ in shards.values()) <= 7 and abs(total - round(total)) < Fraction(3, 10):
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


def _executed(transfers: Sequence[Transfer], deduplicates: bool, lost: type[Message]) -> list[int]:
    """Simulate the attempts with every timeout caused by a `lost` message, and count each transfer's executions."""
    with Simulation({"bank": Bank}) as world:
        for number, (euros, outcomes) in enumerate(transfers):
            for attempt, outcome in enumerate(outcomes):
                if outcome == TIMEOUT:
                    world.drop(lost, *(("lena", "bank") if lost is Move else ("bank", "lena")))
                elif outcome == UNREACHABLE:
                    world.crash("bank")
                # A bank without deduplication behaves as if every attempt had a new ID.
                move = Move(f"{number}." if deduplicates else f"{number}.{attempt}", euros)
                world.run({"lena": [Call("bank", move, timeout=1)]})
                if outcome == UNREACHABLE:
                    world.restart("bank")
        executed = world.state("bank")["executed"]
    return [sum(key.startswith(f"{number}.") for key in executed) for number in range(len(transfers))]


def timeout(dice: Dice) -> Question:
    """Ask for the lowest and highest total that are consistent with the outcomes that a client saw."""
    initial, deduplicates = 100 * dice.between(1, 9), dice.flip()
    while True:
        outcomes = [
            [dice.choice((TIMEOUT, UNREACHABLE)) for _ in range(failures)] + [REPLY] * (failures < 3)
            for failures in dice.shuffled((3, dice.between(1, 2), dice.between(2, 3)))
        ]
        unresolved = any(TIMEOUT in row and REPLY not in row for row in outcomes)
        repeated = any(len(row) - row.count(UNREACHABLE) > 1 for row in outcomes)
        if unresolved and repeated and any(UNREACHABLE in row for row in outcomes):
            break
    transfers = list(zip(dice.sample(range(10, 100, 10), 3), outcomes, strict=True))
    fewest, most = (_executed(transfers, deduplicates, lost) for lost in (Move, Moved))
    lowest, highest = (
        initial + sum(euros * times for (euros, _), times in zip(transfers, counts, strict=True))
        for counts in (fewest, most)
    )
    policy = (
        "The bank deduplicates: it stores the ID of each transfer together with its effect, and every retry carries "
        "the same ID."
        if deduplicates
        else "The bank does not deduplicate: it executes every request that it handles."
    )
    return Question(
        f"An account holds {initial} euros. Lena, the only client, makes three transfers into it, with up to three "
        "attempts each. Unreachable means that the connection was refused. The network may lose or delay messages, "
        f"but never duplicates them. The bank stores the total durably before it replies. {policy}",
        "What can Lena conclude about the total once no request is in flight any more? Give the lowest and the "
        "highest possible total in the form [lowest, highest].",
        (lowest, highest),
        [
            "A reply proves that the transfer was executed, and Unreachable proves that the attempt had no effect. "
            "After a timeout, either the request or only the reply may have been lost."
            + " Deduplication limits each transfer to one execution."
            * deduplicates,
            *(
                f"Executions of the transfer of {euros} euros: "
                + (f"exactly {low}." if low == high else f"at least {low} and at most {high}.")
                for (euros, _), low, high in zip(transfers, fewest, most, strict=True)
            ),
            f"Adding these to {initial} euros gives at least {lowest} and at most {highest}.",
        ],
        table=[
            ("Transfer", "Attempt 1", "Attempt 2", "Attempt 3"),
            *((f"{euros} euros", *row, *["not made"] * (3 - len(row))) for euros, row in transfers),
        ],
    )
