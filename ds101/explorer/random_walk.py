"""Random walks, which find most bugs long before breadth-first search does, though not in the fewest steps.

The shortest counterexample cannot be longer than one found on a walk, so the walk bounds the depth of the search. To
tighten the bound, the walk is first shrunk by removing unnecessary steps, along with any that then become impossible.
The search follows in any case, so giving up on a walk or on shrinking it cannot hide a violation.
"""

from collections import Counter
from collections.abc import Sequence
from functools import partial
from random import Random

from ds101.explorer.limits import Limits
from ds101.explorer.schedule import token
from ds101.explorer.search import Failure, Predicates, is_pruned, violated_invariant
from ds101.explorer.spaces.space import Space, State
from ds101.explorer.spaces.steps import Step
from ds101.shrink import shrink_sequence

MAX_WALKS = 150
MAX_WALK_STEPS = 120
MAX_MOVES = 100_000  # The total for all walks, which usually need about 5% of it unless messages keep multiplying.

Walk = tuple[Failure, State, list[State]]  # The failure, the initial state, and the states on the path.
NamedStep = tuple[int, str]  # A step, as the position of its component and its token in a schedule.


def run_random_walks(
    space: Space, predicates: Predicates, initial_states: Sequence[State], limits: Limits, max_depth: int | None
) -> Walk | None:
    """Return the first violation found on a random walk, without its unnecessary steps, or None if there is none."""
    random = Random(1)
    max_steps = MAX_WALK_STEPS if max_depth is None else min(MAX_WALK_STEPS, max_depth)
    examined = Counter[str]()
    for _ in range(MAX_WALKS):
        if limits.expired or limits.memory_problem() or examined["moves"] > MAX_MOVES:
            return None
        steps: list[NamedStep] = []
        initial = random.choice(initial_states)
        walk = _walk(space, predicates, initial, limits, random, max_steps, steps, examined)
        if walk is not None:
            return shrink_sequence(steps, partial(follow_steps, space, predicates, initial, limits)) or walk
    return None


def _walk(
    space: Space,
    predicates: Predicates,
    initial: State,
    limits: Limits,
    random: Random,
    max_depth: int,
    steps: list[NamedStep],
    examined: Counter[str],
) -> Walk | None:
    """Take one walk, appending its steps to `steps` and counting the moves that it examines in `examined`."""
    state = initial
    path: list[State] = []
    for _ in range(max_depth):
        if is_pruned(predicates, state, space.unpack(state)) or limits.memory_problem():
            return None
        chosen = _step(space, state, random, examined)
        if chosen is None:
            return None
        step, after = chosen
        steps.append((step.position, token(space, state, step)))
        if step.error:
            return Failure(state, None, step.error, step), initial, path
        state = after
        path.append(state)
        broken = violated_invariant(predicates, state, space.unpack(state))
        if broken is not None:
            return broken, initial, path
    return None


def _step(space: Space, state: State, random: Random, examined: Counter[str]) -> tuple[Step, State] | None:
    """Pick a component first and then a move, so that a node with many messages cannot crowd out another's timer."""
    positions = list(range(-1, len(space.names)))
    random.shuffle(positions)
    fields = space.unpack(state)
    for position in positions:
        moves = list(space.moves(state, fields, position))
        examined["moves"] += len(moves)
        options = [(step, after) for step, after in moves if after != state or step.error]
        if options:
            return random.choice(options)
    return None


def follow_steps(
    space: Space, predicates: Predicates, initial: State, limits: Limits, steps: Sequence[NamedStep]
) -> tuple[Walk, list[NamedStep]] | None:
    """Replay the steps, and return any violation with the steps actually taken. Return None at a limit."""
    if limits.expired or limits.memory_problem():
        return None
    state = initial
    path: list[State] = []
    taken: list[NamedStep] = []
    for named in steps:
        if is_pruned(predicates, state, space.unpack(state)):
            return None  # Leaving out a step has led into a state that the search excludes.
        move = find_move(space, state, named)
        if move is None:
            continue
        step, after = move
        taken.append(named)
        if step.error:
            return (Failure(state, None, step.error, step), initial, path), taken
        state = after
        path.append(state)
        broken = violated_invariant(predicates, state, space.unpack(state))
        if broken is not None:
            return (broken, initial, path), taken
    return None


def find_move(space: Space, state: State, named: NamedStep) -> tuple[Step, State] | None:
    """Return the step with this name and the state after it, or None if the step is not possible."""
    position, expected = named
    for step, after in space.moves(state, space.unpack(state), position):
        if token(space, state, step) == expected:
            return step, after
    return None
