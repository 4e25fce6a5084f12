"""Optional hints on how to draw each level. They never change the game, and the board works without them."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ds101.puzzles.glyphs import Glyph, short_text, term_color

Values = Mapping[str, Any]  # The attributes and the stored values of a node.


class Meter(NamedTuple):
    """Progress toward the goal: some filled slots, followed by empty ones until there are `need` in all."""

    label: str
    slots: list[Glyph]
    need: int
    color: str = ""


class Advice(NamedTuple):
    """What the coach says, and the move that it points to."""

    move: str
    title: str
    text: str


@dataclass(frozen=True, kw_only=True)
class Hints:
    """How to draw a level. A hint that does not fit a player's fix is ignored.

    Attributes:
        at: The column and row of each node. Neighboring columns are linked. By default, the nodes form a ring.
        draw: The style of attributes and message fields, by name. `glyphs.py` has the styles.
        colors: The color of values, nodes and message types, by name.
        tint: The attribute whose color a node takes.
        label: The fields to show for each message type. By default, they are the first two.
        role: Returns the role of a node, given its name and values, or an empty string for the default.
        progress: Returns the meters for the values of the observer.
        coach: The advice after each sequence of moves.
        class_to_fix: The class at which the editor opens.
    """

    at: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    draw: Mapping[str, str] = field(default_factory=dict)
    colors: Mapping[str, str] = field(default_factory=dict)
    tint: str = ""
    label: Mapping[str, Sequence[str]] = field(default_factory=dict)
    role: Callable[[str, Values], str] | None = None
    progress: Callable[[Values], list[Meter]] | None = None
    coach: Mapping[str, Advice] = field(default_factory=dict)
    class_to_fix: str = ""


def _slots(values: Sequence[Any], colors: Mapping[str, str] | None = None) -> list[Glyph]:
    labels = [short_text(value) for value in values if value is not None]
    return [Glyph("slot", text, (colors or {}).get(text, "")) for text in labels]


def _debits(account: Values) -> list[Meter]:
    return [Meter("account debited", _slots(["$"] * account["debits"]), 2)]


def _debits_by_order(account: Values) -> list[Meter]:
    return [Meter(f"#{order}", _slots(["$"] * account["debits"].count(order)), 2) for order in (52, 17, 86)]


def _versions(monitor: Values) -> list[Meter]:
    announced = [monitor["oldest_valid"]] if monitor["oldest_valid"] > 1 else []
    return [Meter("version announced", _slots(announced), 1), Meter("last served", _slots([monitor["served"]]), 1)]


def _reads(app: Values) -> list[Meter]:
    return [Meter(f"{name.title()} read", _slots([app["results"].get(name)]), 1) for name in ("ada", "bob")]


def _leaders(monitor: Values) -> list[Meter]:
    return [Meter("leaders elected", _slots(monitor["leaders"]), 2)]


def _leases_and_writes(monitor: Values) -> list[Meter]:
    return [Meter(name, _slots(monitor[name], WORKERS), 2) for name in ("leases", "writes")]


def _votes(learner: Values) -> list[Meter]:
    """Show the ballot with the most votes for each value, because votes in different ballots do not add up."""
    meters = []
    for color in ("red", "blue"):
        ballots = [voters for proposal, voters in learner["votes"].items() if proposal.endswith(color)]
        meters.append(Meter(f"{color} chosen", _slots(max(reversed(ballots), key=len, default=[])), 2, color))
    return meters


def _first_entries(app: Values) -> list[Meter]:
    terms = sorted({log[0] for log in app["committed"] if log})
    return [Meter("committed at position 1", [Glyph("slot", str(term), term_color(term)) for term in terms], 2)]


def _records_read(consumer: Values) -> list[Meter]:
    meters = [Meter(f"read from {broker}", _slots(values), 1) for broker, values in consumer["read"].items()]
    return [*meters, Meter("conflict", _slots(["✓"] * consumer["conflict"]), 1, "red")]


def _broker_role(name: str, values: Values) -> str:
    if name not in ("a", "b"):
        return ""
    return "leader" if name == "ab"[values["epoch"] % 2] else "follower"


WORKERS = {"w1": "purple", "w2": "green"}
CHARGE = "shop>bank.Charge"
RETRY = "shop!Retry"
SECOND_CHARGE = Advice(CHARGE, "Deliver the retry.", "Will the bank notice that it has seen this order before?")
COACH = {
    "": Advice(CHARGE, "You are the network.", "Nothing arrives until you say so. Select this message to deliver it."),
    CHARGE: Advice(RETRY, "Hold back the reply.", "The shop has heard nothing yet. Fire its timer to make it retry."),
    RETRY: Advice(CHARGE, "Now there are two copies.", "The first request was only slow. Deliver one of them."),
    f"{CHARGE} {RETRY}": SECOND_CHARGE,
    f"{RETRY} {CHARGE}": SECOND_CHARGE,
}
SHOP_COLORS = {"Charge": "blue", "Paid": "green"}
KAFKA = Hints(
    at={"a": (0, 1), "operator": (1, 0), "b": (2, 1)},
    draw={"epoch": "epoch", "log": "log", "records": "log"},
    tint="epoch",
    label={"Records": ["epoch", "records", "watermark"]},
    role=_broker_role,
    progress=_records_read,
    class_to_fix="Broker",
)
HINTS = {
    "double_charge": Hints(colors=SHOP_COLORS, progress=_debits, coach=COACH, class_to_fix="Bank"),
    "last_id": Hints(colors=SHOP_COLORS, progress=_debits_by_order, class_to_fix="Bank"),
    "stale_cache": Hints(draw={"version": "term", "cached": "term"}, progress=_versions, class_to_fix="Cache"),
    "quorum_read": Hints(
        at={"app": (0, 0), "ada": (0, 1), "r1": (1, 0), "r2": (1, 1), "r3": (1, 2), "bob": (2, 1)},
        draw={"version": "term", "newest": "term"},
        colors={"Query": "purple"},
        tint="version",
        progress=_reads,
        class_to_fix="Reader",
    ),
    "forgotten_vote": Hints(colors={"RequestVote": "blue"}, progress=_leaders, class_to_fix="Voter"),
    "no_fencing": Hints(
        at={"w1": (0, 1), "lock": (1, 0), "disk": (1, 2), "w2": (2, 1)},
        colors={**WORKERS, "Grant": "blue", "Write": "teal"},
        tint="holder",
        progress=_leases_and_writes,
        class_to_fix="Lock",
    ),
    "paxos": Hints(
        at={"p1": (0, 1), "a1": (1, 0), "a2": (1, 1), "a3": (1, 2), "p2": (2, 1)},
        draw={
            "ballot": "badge",
            "promised": "badge",
            "value": "value",
            "accepted": "badge value",
            "highest": "badge value",
            "promises": "quorum",
        },
        colors={"red": "red", "blue": "blue", "p1": "red", "p2": "blue", "Prepare": "gray", "Promise": "gray"},
        tint="accepted",
        progress=_votes,
        class_to_fix="Acceptor",
    ),
    "figure8": Hints(
        draw={"term": "term", "entries": "log"},
        tint="term",
        label={"RequestVote": ["term"]},
        progress=_first_entries,
    ),
    "kafka_101": KAFKA,
    "kafka_279": KAFKA,
}


def hints_for(level: str) -> Hints:
    return HINTS.get(level, Hints())
