"""A single step of a fault schedule, which parses its verb and arguments into an action.

>>> FaultEvent(0.5, "skew", ("n1", ("rate", 1.1))).action
Skew(node='n1', offset=0.0, rate=1.1)
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, NamedTuple

import msgspec

from ds101.errors import Mistake
from ds101.simulation.crash_probe import CrashSite
from ds101.trials import fault_actions as actions
from ds101.trials.arguments import check_list, check_number, invalid
from ds101.trials.fault_actions import Action, FaultKindName, names_in
from ds101.units import Seconds
from ds101.world.faults import ANY, CrashPoint, Drop, Link, Partition, StaleLink, TimedLink

Parser = Callable[..., Action]


@dataclass(frozen=True)
class FaultEvent:
    """An event that begins or ends a fault.

    Attributes:
        at: The time of the event, in seconds since the schedule began.
        verb: The name of the action, which is a key of `ACTIONS`.
        arguments: The arguments of the action, as replay lines store them.
        fault: The number of the fault that this event begins or ends.
        action: The parsed verb and arguments. A trial checks the names in it, because they depend on its nodes.
    """

    at: Seconds
    verb: str
    arguments: tuple[Any, ...] = ()
    fault: int = 0
    action: Action = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "action", _parse(str(self.verb), self.arguments))
        check_number("FaultEvent.at", self.at)
        if not isinstance(self.fault, int):
            raise invalid("FaultEvent.fault", self.fault, "Use an integer, which is the same for a fault and its end.")

    def __str__(self) -> str:
        separator = " | " if isinstance(self.action, Partition) and not self.action.one_way else " "
        return f"{self.at:.2f} s  {self.verb} {separator.join(map(str, self.arguments))}".rstrip()

    def with_number(self, fault: int) -> FaultEvent:
        """Return a copy that belongs to another fault. Unlike `replace`, this does not parse the event again."""
        copy = object.__new__(FaultEvent)
        vars(copy).update(vars(self), fault=fault)
        return copy

    def without(self, node: str) -> FaultEvent | None:
        """Return the event for a trial that lacks this node, or None if the fault needs the node."""
        others = tuple(name for name in names_in(self.action) if name != node)
        match self.action:
            case Partition(sides):
                remaining = tuple([name for name in side if name != node] for side in sides)
                return replace(self, arguments=remaining) if all(remaining) else None
            case actions.CrashBusiest():
                return replace(self, arguments=(others,)) if len(others) > 1 else None
            case actions.IsolateBusiest(companions=companions):
                return replace(self, arguments=(others, companions)) if len(others) > 1 + companions else None
        return None if node in names_in(self.action) else self


class ActionSpec(NamedTuple):
    """An action's parser, an example of its arguments, the kind of fault it begins, and the action that ends it."""

    parse: Parser
    example: str
    kind: FaultKindName | None = None
    ended_by: str = ""


def _parse(verb: str, arguments: object) -> Action:
    if verb not in ACTIONS:
        raise Mistake(f"There is no fault action called {verb!r}. The actions are {', '.join(map(repr, ACTIONS))}.")
    try:
        if not isinstance(arguments, tuple | list):  # A string would be unpacked into its letters.
            raise TypeError(arguments)
        action = ACTIONS[verb].parse(*arguments)
        if action is not None and not isinstance(action, Link):  # A link checks its own settings.
            # This checks the fields' types. Its result is not used, because a trace would show an offset of 1 as 1.0.
            msgspec.convert(msgspec.structs.asdict(action), type(action))
    except Mistake:  # This is a TypeError too, but its message is more specific.
        raise
    except TypeError, ValueError:
        remedy = f"The arguments of {verb!r} are a tuple such as {ACTIONS[verb].example}."
        raise invalid("FaultEvent.arguments", arguments, remedy) from None
    return action


def _on_node(action: Parser, kind: FaultKindName | None = None, ended_by: str = "") -> ActionSpec:
    return ActionSpec(lambda node, *_: action(node), '("n1",)', kind, ended_by)


def _crash_point(when: Any) -> ActionSpec:
    def parse(node: str, event: str, effects: int = 1) -> CrashPoint:
        return CrashPoint(node, event, when, effects)

    return ActionSpec(parse, '("n1", "Put")', FaultKindName.CRASH_IN_HANDLER, "restart")


def _crash_at(node: str, site: Sequence[str], skip: int, outage: Seconds) -> actions.CrashAt:
    event, after, before = msgspec.convert(site, tuple[str, str, str])
    effects = [after, before] if before else [after]  # Nothing follows the last effect of a handler.
    if not all(effect.startswith(("sending ", "storing ")) for effect in effects):
        raise ValueError(site)
    return actions.CrashAt(node, CrashSite(event, after, before), skip, outage)


def _partition(*, one_way: bool) -> ActionSpec:
    def parse(*sides: Collection[str]) -> Partition:
        for side in sides:
            check_list("side", side, str, 'Each side of a partition is a list of names, such as ["n1"].', Collection)
        return Partition(tuple(map(tuple, sides)), one_way)

    return ActionSpec(parse, '(["n1"], ["n2", "n3"])', FaultKindName.PARTITION, "heal")


def _link(parse: Parser, example: str) -> ActionSpec:
    return ActionSpec(parse, example, FaultKindName.LINK, "mend")


# Replay lines store these names, so they must not change. A setting is a pair of a name and a value.
ACTIONS = {
    "crash": _on_node(actions.Crash, FaultKindName.CRASH, "restart"),
    "pause": _on_node(actions.Pause, FaultKindName.PAUSE, "resume"),
    "restart": _on_node(actions.Restart),
    "resume": _on_node(actions.Resume),
    "resume timers first": _on_node(partial(actions.Resume, timers_first=True)),
    "no restart": _on_node(actions.NoRestart, FaultKindName.PERMANENT_CRASH),
    "crash before": _crash_point("before"),
    "crash after": _crash_point("after"),
    "crash during": _crash_point("during"),
    "crash at": ActionSpec(
        _crash_at, """("n1", ("Put", "storing 'x'", "sending Done"), 0, 0.1)""", FaultKindName.CRASH_IN_HANDLER
    ),
    "partition": _partition(one_way=False),
    "one-way partition": _partition(one_way=True),
    "link": _link(lambda *settings: Link(ANY, ANY, **dict(settings)), '(("loss", 0.5),)'),
    "one link": _link(lambda a, b, *settings: Link(a, b, **dict(settings)), '("n1", "n2", ("loss", 0.5))'),
    "stale": _link(lambda a, b, *settings: StaleLink(a, b, **dict(settings)), '("n1", "n2", ("stale", 0.5))'),
    "timed": _link(lambda a, b, timing: TimedLink(a, b, timing=timing), '("n1", "n2", "repeated requests")'),
    "drop": ActionSpec(Drop, '("Put", "n1", "n2", 1)', FaultKindName.DROP, "mend"),
    "crash busiest": ActionSpec(actions.CrashBusiest, '(["n1", "n2"],)', FaultKindName.CRASH, "mend"),
    "isolate busiest": ActionSpec(actions.IsolateBusiest, '(["n1", "n2", "n3"], 0)', FaultKindName.PARTITION, "heal"),
    "skew": ActionSpec(
        lambda node, *settings: actions.Skew(node, **dict(settings)),
        '("n1", ("offset", 0.5), ("rate", 1.1))',
        FaultKindName.SKEW,
    ),
    "heal": ActionSpec(lambda *_: None, "()"),
    "mend": ActionSpec(lambda *_: None, "()"),
}
