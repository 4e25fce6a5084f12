"""The faults that a reader can inject, and the simulations and searches that inject them."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Flag, auto
from random import Random

from ds101 import Call, Message, explore, on
from ds101.trials import Run, System, TrialGenerator, fault_types, first_failure
from ds101.trials.system import node_names


class Fault(Flag):
    """Every fault but a Byzantine one, which the course leaves to the liars of chapter 15."""

    DELAY = auto()  # This includes pauses.
    REORDERING = auto()
    LOSS = auto()  # This includes partitions.
    DUPLICATE_MESSAGE = auto()  # between nodes
    DUPLICATE_REQUEST = auto()  # between a client and a node
    PERMANENT_CRASH = auto()
    RESTART = auto()
    CLOCK_SKEW = auto()
    DUPLICATION = DUPLICATE_MESSAGE | DUPLICATE_REQUEST
    CRASH = PERMANENT_CRASH | RESTART


def on_all_links(*kinds):
    """Return link faults that affect some links between nodes, or every link, including those of the clients."""
    return [*kinds, *(kind.between(("*", "*")) for kind in kinds)]


NO_FAULT = Fault(0)
DUPLICATES = (fault_types.DUPLICATION, fault_types.STALE_MESSAGES_WITHOUT_LOSS)
FAULT_TYPES = {
    Fault.DELAY: [fault_types.PAUSE, *on_all_links(fault_types.DELAY)],
    Fault.REORDERING: on_all_links(fault_types.REORDERING),
    Fault.LOSS: [*fault_types.PARTITIONS, *on_all_links(fault_types.LOSS)],
    Fault.DUPLICATE_MESSAGE: DUPLICATES,
    Fault.DUPLICATE_REQUEST: [kind.between(("*", "*")) for kind in DUPLICATES],
    Fault.PERMANENT_CRASH: [fault_types.CRASH_FOREVER],
    Fault.RESTART: fault_types.CRASHES,
    Fault.CLOCK_SKEW: [fault_types.CLOCK_SKEW],
}


class ShowStorage(Message):
    """A request for a node's storage, which a run does not otherwise report."""


class Contents(Message):
    json: str


def showing_storage(node):
    class Inspectable(node):
        @on(ShowStorage)
        def show_storage(self, request, auditor):
            self.send(auditor, Contents(json.dumps(dict(self.storage))))

    return Inspectable


@dataclass(frozen=True)
class FinalView:
    """The end of a simulated run, with the interface of the model checker's view."""

    run: Run

    @property
    def history(self):
        return self.run.history

    @property
    def up(self):
        return tuple(self.run.states)

    def is_up(self, node):
        return node in self.run.states

    def state(self, node):
        return self.run.states[node]

    def storage(self, node):
        return next(json.loads(call.reply.json) for call in self.history.of("auditor") if call.node == node)

    def sent(self, kind):
        return list(self.run.sent(kind))


@dataclass(frozen=True)
class Case:
    """One size of a system, with the faults that it must tolerate.

    Attributes:
        spared: The faults that particular nodes do not suffer.
    """

    size: int
    faults: Fault
    spared: Mapping[str, Fault]
    trials: int
    seed: int

    @property
    def names(self):
        return node_names(self.size)

    @property
    def majority(self):
        return self.size // 2 + 1

    def simulate(self, nodes, checks, survivors=(), **system):
        """Run random trials of the classes by name, or of one class on `size` nodes.

        All nodes but one may crash permanently, except for the `survivors`, which an audit needs.
        """
        nodes = self._by_name(nodes)
        names = list(nodes)
        limits = {"unit": 0.1, "max_operations": 16, "max_clients": 4, "max_outage": 20, "max_dead": len(names) - 1}
        small = System(nodes=names, faults=list(self._fault_types(names, survivors)), **limits | system)
        return first_failure(nodes, checks, TrialGenerator(lambda random: small, self.trials)(Random(self.seed)))

    def search(self, nodes, *, up_to, invariants=(), eventually_always=(), clients=None, crashes=1, disks=(), **system):
        """Model check the sizes up to `up_to`, and simulate every size.

        The properties are functions of a view, and may read the storage of the nodes in `disks`. A simulation tests
        them only at its end.
        """
        nodes = self._by_name(nodes)
        if self.size <= up_to:
            model = self._model(crashes, checks_liveness=bool(eventually_always))
            result = explore(
                nodes, clients=clients, invariants=invariants, eventually_always=eventually_always, **model
            )
            if not result:
                return result

        def holds_at_the_end(run):
            return all(is_true(FinalView(run)) for is_true in (*invariants, *eventually_always))

        if disks:
            nodes = nodes | {name: showing_storage(nodes[name]) for name in disks}
            system["audit"] = {"auditor": [Call(name, ShowStorage()) for name in disks]}
        return self.simulate(
            nodes, holds_at_the_end, disks, **{"unit": 0.002, "fixed_workload": clients or {}} | system
        )

    def _by_name(self, nodes):
        return nodes if isinstance(nodes, Mapping) else dict.fromkeys(self.names, nodes)

    def _fault_types(self, names, survivors):
        for fault in self.faults:
            targets = [name for name in names if fault not in self.spared.get(name, NO_FAULT)]
            if fault is Fault.PERMANENT_CRASH:
                targets = [name for name in targets if name not in survivors]
            for kind in FAULT_TYPES[fault]:
                is_between_nodes = kind in fault_types.PARTITIONS or (kind.on_links and not kind.targets)
                is_possible = len(names) > 1 or not (is_between_nodes or kind is fault_types.CRASH_FOREVER)
                if is_possible and targets:
                    yield kind if targets == names else kind.among(*targets)

    def _model(self, crashes, checks_liveness):
        faults = self.faults
        for spared in self.spared.values():  # The model checker's budgets apply to all nodes.
            faults &= ~spared
        model = {"crashes": crashes if faults & Fault.CRASH else 0}
        if Fault.RESTART not in faults:
            model["restarts"] = 0
        elif checks_liveness:
            model["recovers"] = True
        if Fault.REORDERING | Fault.LOSS | Fault.DUPLICATION in faults and not checks_liveness:
            return model | {"network": "set"}  # This network loses and repeats any number of messages.
        network = "multiset" if Fault.REORDERING in faults else "fifo"
        budgets = {"drops": int(Fault.LOSS in faults), "duplicates": int(Fault.DUPLICATION in faults)}
        return model | budgets | {"network": network}
