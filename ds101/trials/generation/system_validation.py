"""Checks for the systems that a generator draws."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from ds101.model.known_names import NODE, PARTICIPANT, unknown_name
from ds101.trials.arguments import check_count, check_function, check_list, check_number, invalid, tolerable
from ds101.trials.fault_actions import FaultKindName
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_types import FaultType
from ds101.trials.generation.planning import is_generated_client
from ds101.trials.system import System
from ds101.trials.trial_validation import CLIENTS_REMEDY, EVENTS_REMEDY, check_clients, check_latency
from ds101.world.faults import ANY, ANY_NODE

NAMES_REMEDY = 'Use a list of node names, such as ["n1", "n2"].'
OPERATIONS_REMEDY = "Use a list of functions that each take a Turn and return a request, such as [lambda turn: Get()]."
FAULTS_REMEDY = "Use a flat list of fault types, and unpack any groups, as in [LOSS, *CRASHES, *PARTITIONS]."
NUMBERED_NODE = re.compile(r"n[1-9]\d*")


class SystemChecker:
    """A checker for the systems of one sequence of trials.

    The nodes may differ between the systems, so a name is wrong only if none of them has it.
    """

    def __init__(self) -> None:
        self._nodes: set[str] = set()
        self._clients: set[str] = set()
        self._used: set[tuple[str, str]] = set()  # Pairs of a role and a name.

    def check(self, system: object) -> None:
        """Raise `Mistake` if a system is invalid, and remember the names that `finish` must check."""
        with tolerable():
            if not isinstance(system, System):
                raise invalid("system(random)", system, "Make the function return a System.")
            _check_lists(system)
            _check_numbers(system)
            self._nodes.update(system.names)
            self._clients.update(system.fixed_workload, dict(system.audit))
            for role, name in _names_in(system):
                self._used.add((role, name))
                if role == NODE and isinstance(system.nodes, int) and not NUMBERED_NODE.fullmatch(name):
                    raise unknown_name(NODE, name, system.names)  # No number of nodes would make it valid.

    def finish(self) -> None:
        """Raise `Mistake` for a name that matched nothing in any of the systems."""
        with tolerable():
            for role, name in sorted(self._used):
                known = self._nodes if role == NODE else self._nodes | self._clients
                if name not in known and (role == NODE or not is_generated_client(name)):
                    raise unknown_name(role, name, known)


def _check_lists(system: System) -> None:
    if isinstance(system.nodes, int) or not system.nodes:
        check_count("nodes", system.nodes, 1)
    else:
        check_list("nodes", system.nodes, str, "Use the number of nodes, or a list of their names.", Collection)
    check_list("servers", system.servers or (), str, NAMES_REMEDY)
    if system.crashable is not None:
        check_list("crashable", system.crashable_nodes, str, NAMES_REMEDY, Collection)
    check_list("operations", system.operations, object, OPERATIONS_REMEDY)
    for index, operation in enumerate(system.operations):
        check_function(f"operations[{index}]", operation, OPERATIONS_REMEDY)
    check_list("faults", system.faults, FaultType, FAULTS_REMEDY)
    for fault_type in system.faults:
        _check_fault_type(fault_type)
    # An iterator, such as that of `begin_and_end`, works if the system is built again for each trial.
    if not isinstance(system.fixed_faults, Iterator):
        check_list("fixed_faults", system.fixed_faults, FaultEvent, EVENTS_REMEDY, Collection)
    if not isinstance(system.fixed_workload, Mapping):
        raise invalid("fixed_workload", system.fixed_workload, CLIENTS_REMEDY)
    check_clients("fixed_workload", system.fixed_workload)
    check_clients("audit", system.audit)


def _check_numbers(system: System) -> None:
    check_number("unit", system.unit, positive=True)
    check_number("max_outage", system.max_outage, positive=True)
    check_number("warm_up", system.warm_up)
    if system.settle is not None:
        check_number("settle", system.settle)
    if system.timeout is not None:
        check_number("timeout", system.timeout, finite=False)
    check_count("max_operations", system.max_operations)
    check_count("max_clients", system.max_clients, 1 if system.operations and system.max_operations else 0)
    check_count("max_faults", system.max_faults)
    check_count("max_dead", system.max_dead)
    check_latency(system.latency)


def _check_fault_type(fault_type: FaultType) -> None:
    check_function("FaultType.events", fault_type.events, "Use a function of (random, targets, window).", parameters=3)
    if fault_type.kind is None:  # A custom type gives its targets a meaning of its own.
        return
    for target in fault_type.targets:
        if not fault_type.on_links and not isinstance(target, str):
            raise invalid("target", target, 'Restrict this type of fault to nodes, as in CRASH.among("n1", "n2").')
        if fault_type.on_links and not _is_pair_of_names(target):
            raise invalid("target", target, 'Restrict a link fault to pairs, as in LOSS.between(("n1", "n2")).')


def _is_pair_of_names(target: object) -> bool:
    if isinstance(target, str) or not isinstance(target, Sequence):
        return False
    return len(target) == 2 and all(isinstance(name, str) for name in target)


def _names_in(system: System) -> Iterator[tuple[str, str]]:
    """Yield the names that may not appear in any trial, with their roles. A trial checks its own names."""
    for name in (*system.crashable_nodes, *(system.servers or ())):
        yield NODE, name
    for fault_type in system.faults:
        if fault_type.kind in (FaultKindName.CRASH, FaultKindName.PERMANENT_CRASH, FaultKindName.PAUSE):
            yield from ((NODE, name) for name in fault_type.targets)
        elif fault_type.kind is not None:
            targets = fault_type.targets
            names = [name for pair in targets for name in pair] if fault_type.on_links else targets
            yield from ((PARTICIPANT, name) for name in names if name not in (ANY, ANY_NODE))
