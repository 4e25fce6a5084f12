"""The configuration that a search shares with its replays."""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ds101.errors import Mistake
from ds101.explorer.evidence import record_start
from ds101.explorer.invariants.view import StateReader, View
from ds101.explorer.result import Witness
from ds101.explorer.saturation import SaturatedSpace
from ds101.explorer.schedule import LOOP, PathStep, final_state, follow_schedule, format_schedule, has_crash
from ds101.explorer.spaces.budgets import UNLIMITED, Budgets
from ds101.explorer.spaces.components import WIDTH
from ds101.explorer.spaces.deliver_once_space import DeliverOnceSpace
from ds101.explorer.spaces.duplicating_network_space import DuplicatingNetworkSpace
from ds101.explorer.spaces.fault_state import Environment
from ds101.explorer.spaces.late_messages import Late, late_along
from ds101.explorer.spaces.networks import check_network
from ds101.explorer.spaces.resending import BoundedSpace
from ds101.explorer.spaces.space import Space, State, StateFeatures
from ds101.explorer.trace_builder import trace_of
from ds101.model.crashes import node_error
from ds101.model.mode import current_mode
from ds101.model.node import Node
from ds101.replay_line import replay_line
from ds101.trace import Trace


def copies_in(space: Space, run: Sequence[PathStep]) -> Counter[int]:
    """Return how often the nodes send each message in a run, by its id."""
    return Counter(sent for before, step, _ in run for sent in space.sends_of(before, step))


class _FinalView(View):
    """The last state of a run. A space cannot be pickled, so unpickling this view follows the schedule again."""

    def __init__(self, space: Space, run: list[PathStep], rebuild: Callable[[], View], counts: bool) -> None:
        super().__init__(StateReader(space), final_state(space, run), copies=copies_in(space, run) if counts else None)
        self._rebuild = rebuild

    def __reduce__(self) -> tuple[Any, ...]:
        return self._rebuild, ()


class SearchConfig:
    """The nodes, clients, network and mode of a search."""

    def __init__(self, classes: dict[str, type[Node]], clients: dict[str, Any], network: str) -> None:
        check_network(network)
        self.classes = classes
        self.clients = clients
        self.network = network
        self.mode = current_mode()  # A later replay of a counterexample must use the mode that found it.

    def space(self, budgets: Budgets, features: StateFeatures, schedule: str = "") -> Space:
        """Build the state space.

        `schedule` leads to the state from which the search starts. If it contains a crash, the space must model
        crashes even if the budgets allow none.
        """
        features = features._replace(mode=self.mode)
        crashing = budgets.allows("crashes") or has_crash(schedule)
        if self.network == "set":
            return DuplicatingNetworkSpace(self.classes, self.clients, budgets, features, crashing)
        space_class = DeliverOnceSpace
        if features.max_copies is not None:
            space_class = SaturatedSpace if features.saturates else BoundedSpace
        return space_class(self.classes, self.clients, budgets, features, crashing, in_order=self.network == "fifo")

    def start_state(self, space: Space, schedule: str) -> tuple[State, str, Late]:
        """Return the state of an unused space that a schedule leads to, its effective steps, and the late messages.

        The steps are free, so the state has the full budgets. If the schedule is a counterexample, its loop marker and
        its failing step are left out, because they do not change the state.

        Raises:
            Mistake: If a step is impossible, or if a node fails in the schedule and the search cannot repeat that.
        """
        # Both spaces must agree on whether nodes can be down, because that affects the layout of the message bits.
        budgets = UNLIMITED if space.crashing else replace(UNLIMITED, crashes=0)
        features = space.features._replace(idle=True, late_replies=True, max_copies=None)
        source = self.space(budgets, features._replace(default_timeouts=False))
        followed = follow_schedule(source, schedule)
        run = [(before, step, after) for before, step, after in followed if step != LOOP and not step.error]
        state = _adopt(space, source, final_state(source, run))
        # What `source` could not explore does not matter, because the schedule is one run that really happened.
        record_start(space, source, run)

        failing = next((step for _, step, _ in followed if step.error), None)
        if failing and not any(step.error for step, _ in space.moves(state, space.unpack(state))):
            raise Mistake(
                f"start= is a run in which {space.names[failing.position]} {failing.error}\n"
                "Fix the node, or start from a run in which no node fails."
            )
        return state, format_schedule(source, run), late_along(source, run)[-1]

    def build_witness(self, name: str, statement: str, schedule: str) -> Witness:
        """Replay a schedule and return a `Witness` with its trace and a complete view of its final state."""
        space, run = self._follow(schedule)
        uncounted = sum(step.kind == "loop" or (step.kind == "start" and not step.error) for _, step, _ in run)
        view = _FinalView(space, run, partial(self._final_view, schedule), counts=self.mode.counts_copies)
        trace = trace_of(space, run)
        line = partial(self._replay_line, schedule)
        steps = len(run) - uncounted
        again = self._call(schedule)
        rerun = partial(self._rerun, schedule)
        crash = next((step.crash for _, step, _ in run if step.crash), None)
        return Witness(
            name,
            statement,
            steps,
            schedule,
            trace,
            view,
            again,
            replay_line=line,
            rerun=rerun,
            error=str(node_error(crash)) if crash else "",
            crash=crash,
        )

    def may_lose_call_after(self, schedule: str) -> bool:
        """Return whether a schedule has a fault, and ends during that fault or during a call."""
        if not (has_crash(schedule) or "lose:" in schedule or "cut:" in schedule):
            return False
        space, run = self._follow(schedule)
        fields = space.unpack(final_state(space, run))
        return (
            any(fields[table.position] in table.down for table in space.tables)
            or space.environments.environments[fields[-1]].partition >= 0
            or any(caller.client.locals[fields[caller.position]].waiting for caller in space.client_components)
        )

    def _follow(self, schedule: str) -> tuple[Space, list[PathStep]]:
        # A search leaves out a delivery that changes nothing, but the player of a puzzle can choose one.
        all_features = StateFeatures(sent=True, history=True, order=True, idle=True, late_replies=True)
        all_features = all_features._replace(
            late_messages=self.mode.delivers_late_messages and "late:" in schedule,
            clients_may_quit=self.mode.times_out_lost_calls,
        )
        # Where a node can crash, the order of all its sends matters, and a handler that loops over a set is refused.
        budgets = UNLIMITED if has_crash(schedule) else replace(UNLIMITED, crashes=0)
        space = self.space(budgets, all_features, schedule)
        return space, follow_schedule(space, schedule)

    def _rerun(self, schedule: str) -> Trace:
        return trace_of(*self._follow(schedule))

    def _final_view(self, schedule: str) -> View:
        return self.build_witness("", "", schedule).view

    def _only_class(self) -> type[Node] | None:
        """Return the class of the nodes if they all have the same one and are named n1, n2 and so on."""
        classes = list(self.classes.values())
        default_names = [f"n{number}" for number in range(1, len(classes) + 1)]
        return classes[0] if len(set(classes)) == 1 and list(self.classes) == default_names else None

    def _replay_line(self, schedule: str) -> str:
        """Return a `replay` call for this schedule that runs in the user's session."""
        node = self._only_class()
        arguments = (node, schedule, len(self.classes)) if node else (self.classes, schedule)
        options: dict[str, object] = {"clients": self.clients} if self.clients else {}
        options |= {"network": self.network} if self.network != "set" else {}
        return replay_line("ds101", "replay", *arguments, **options)

    def _call(self, schedule: str) -> str:
        """Return the source code of a `replay` call for this schedule, as a single expression."""
        node = self._only_class()
        entries = ", ".join(f"{name!r}: {kind.__name__}" for name, kind in self.classes.items())
        arguments = [node.__name__ if node else f"{{{entries}}}", repr(schedule)]
        arguments += [str(len(self.classes))] if node else []
        arguments += ["clients=clients"] if self.clients else []
        arguments += [f"network={self.network!r}"] if self.network != "set" else []
        return f"replay({', '.join(arguments)})"


def _adopt(space: Space, source: Space, state: State) -> State:
    """Copy a state from `source`, which has other budgets, and give it the full budgets of `space`.

    `space` must be unused, so that each message can keep its id and its bits.
    """
    for kind in source.types.values():
        space.types.add(kind)
    for number, envelope in enumerate(source.messages.envelopes):
        space.messages.number_of(envelope)
        space.mask_of((number,))  # This registers the message's bits with its receiver.
    space.activity.resent = source.activity.resent

    fields = source.unpack(state)
    adopted = space.message_bits(state)
    for position in range(len(space.names)):
        adopted += _adopt_local(space, source, position, fields[position]) << (WIDTH * position)
    for position, inbox in enumerate(source.inbox_ids(fields)):
        adopted += space.inbox_field(position, source.inbox_contents(position, inbox))
    partition = source.environments.environments[fields[-1]].partition
    return adopted + space.environments.delta(0, Environment(space.budgets.full(), partition))


def _adopt_local(space: Space, source: Space, position: int, local: int) -> int:
    """Return the id in `space` of a local state of `source`."""
    if position >= len(space.nodes):
        index = position - len(space.nodes)
        return space.clients[index].id_of(source.clients[index].locals[local])
    # Each codec has its own numbers for classes and functions, so the values must be encoded again.
    original = source.tables[position].locals[local]
    attributes = space.codec.encode(source.codec.decode(original.attributes))
    storage = tuple((key, space.codec.encode(source.codec.decode(tree))) for key, tree in original.storage)
    return space.tables[position].id_of(original._replace(attributes=attributes, storage=storage))
