"""The states from which a search begins, in which every node has run its `start`."""

from ds101.explorer.spaces.space import Path, Space, State

MAX_INITIAL_STATES = 50_000  # All initial states are built before the search first checks its limits.


def initial_runs(space: Space) -> list[Path]:
    """Return the runs that start every node. There are several if `start` makes random choices or can crash."""
    # Starting a node only changes that node and sends messages, so one fixed order of starts is enough.
    runs: dict[State, Path] = {space.blank(): []}
    for position in range(len(space.nodes)):
        runs = _start_node(space, position, runs)
    return list(runs.values())


def _start_node(space: Space, position: int, runs: dict[State, Path]) -> dict[State, Path]:
    """Extend each run by every way in which one more node can start. The keys are the runs' final states."""
    extended: dict[State, Path] = {}
    for state, run in runs.items():
        if len(extended) > MAX_INITIAL_STATES:
            reason = f"the random draws in start() give more than {MAX_INITIAL_STATES:,} initial states"
            space.tables[position].unsupported.append(reason)
            break
        for step, after in space.moves(state, space.unpack(state)):
            if step.kind != "start" or step.position != position:
                continue
            if step.error:
                # The node stays unstarted, so that the search finds the failure in its first step.
                extended.setdefault(after, run)
            else:
                extended.setdefault(after, [*run, (state, step, after)])
    return extended
