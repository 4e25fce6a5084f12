"""Checks for the parts that a `Trial` and a `System` have in common: clients, names in faults and the latency."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ds101.errors import Mistake
from ds101.history import Call
from ds101.model.known_names import NODE, PARTICIPANT, KnownNames, type_name
from ds101.model.node import Node
from ds101.model.type_discovery import discover_types
from ds101.trials.arguments import check_list, check_number, invalid
from ds101.trials.fault_actions import Action, CrashAt, names_in
from ds101.world.effects import interval
from ds101.world.faults import ANY, ANY_NODE, OR, CrashPoint, Drop, Link, Partition
from ds101.world.name_validation import check_participants

CLIENTS_REMEDY = 'Give each client a name and a list of calls, as in {"ada": [Call("n1", Get())]}.'
EVENTS_REMEDY = 'Use a list of fault events, such as [FaultEvent(0.5, "crash", ("n1",))].'


def check_latency(latency: object) -> None:
    """Raise `Mistake` unless the value is a message delay or a range of them."""
    try:
        interval(latency)
    except Mistake:
        raise invalid("latency", latency, "Use a range (low, high) of seconds, with 0 <= low <= high.") from None


def check_clients(name: str, clients: Any) -> None:
    """Raise `Mistake` unless the value has a list of calls for each client, as a mapping or as pairs."""
    # A `System` has a mapping, and a `Trial` has pairs, because it must be hashable.
    pairs = list(clients.items()) if isinstance(clients, Mapping) else clients
    check_list(name, pairs, Sequence, CLIENTS_REMEDY, Collection)
    for pair in pairs:
        if len(pair) != 2 or not isinstance(pair[0], str):
            raise invalid(name, clients, CLIENTS_REMEDY)
        client, calls = pair
        check_list(f"{name}[{client!r}]", calls, Call, CLIENTS_REMEDY, Collection)
        for call in calls:
            check_call(call)


def check_call(call: Call) -> None:
    """Raise `Mistake` if a call's fields have the wrong types. Its node and request are checked when it is made."""
    if not isinstance(call.node, str):
        raise invalid("Call.node", call.node, 'The name of a node comes first, as in Call("n1", Get()).')
    check_number("Call.after", call.after)
    if call.timeout is not None:
        check_number("Call.timeout", call.timeout, finite=False)


def check_names(action: Action, known: KnownNames, classes: Collection[type[Node]]) -> None:
    """Raise `Mistake` if a fault names an unknown node or type.

    The run would not notice a misspelled name in a crash point, or in an event that comes after the trial's end.
    """
    for name in names_in(action):
        if not isinstance(action, Partition | Link | Drop):
            known.check(NODE, name)
        elif name not in (ANY, ANY_NODE):
            try:  # A name that does not look like a node's may be that of a client in a different trial.
                check_participants([name], known.nodes)
            except Mistake:
                known.check(PARTICIPANT, name)
    match action:
        case Drop():
            _check_type(action.type, classes, timers=False)
        case CrashPoint() if action.type not in (ANY, "start"):
            _check_type(action.type, classes, timers=True)
        case CrashAt(site=site):
            if site.event not in ("start", "restart"):
                _check_type(site.event, classes, timers=True)
            for effect in (site.after, site.before):
                if effect.startswith("sending "):
                    _check_type(effect.removeprefix("sending "), classes, timers=False)


def _check_type(names: str, classes: Collection[type[Node]], *, timers: bool) -> None:
    for name in names.split(OR):
        try:
            type_name(name, (), timers=timers)
        except Mistake:  # Finding the nodes' types is slow, and only the error message needs them.
            type_name(name, discover_types(*classes), timers=timers)
