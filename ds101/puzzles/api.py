"""The entry points: `play_level` opens a level of the course, and `puzzle` makes a puzzle of any model."""

from collections.abc import Iterable, Mapping
from dataclasses import fields
from inspect import signature
from typing import Any

from ds101.errors import Ds101Error, Mistake
from ds101.explorer.api import check_eventually, check_recovers, clients_by_name, explore, schedule_of
from ds101.explorer.invariants.predicates import named_predicates
from ds101.explorer.lost_calls import with_default_timeouts
from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.space import StateFeatures
from ds101.explorer.stepper import Rules, Stepper
from ds101.model.known_names import unknown_name
from ds101.puzzles.game import MAX_POSITIONS, Game
from ds101.puzzles.level import load
from ds101.puzzles.widget import Puzzle
from ds101.world.name_validation import classes_by_name
from ds101.world.watchdog import handler_timeout

PROPERTIES = ("invariants", "goals", "prunes", "eventually")
STATES_TO_FIND_COUNTS = 2_000


def play_level(name: str) -> Puzzle:
    """Open one of the course's levels.

    Args:
        name: One of `LEVELS`, such as "double_charge".

    Returns:
        The puzzle. Display it in a notebook to play.

    Raises:
        Mistake: If there is no such level.
    """
    loaded = load(name)
    level = loaded.level
    return Puzzle(Game(Stepper(level.rules())), level.title, level.goal, level.story, loaded)


def puzzle(
    nodes: Any,
    n: int | None = None,
    *,
    title: str = "Play the network",
    story: str = "",
    goal: str = "",
    instant: Any = (),
    reboot: Any = None,
    **model: Any,
) -> Puzzle:
    """Turn the arguments of `explore` into a puzzle, in which you choose each event by hand.

    You win by making an invariant false, by making a handler fail, or by ending or looping a fair run in which an
    `eventually` property never becomes true. If there are only `goals`, you win by reaching one of them.

    Args:
        nodes: A node class, or a mapping from node names to classes.
        n: The number of nodes, if `nodes` is a class.
        title: The heading of the puzzle.
        story: A few sentences about the protocol. Backticks mark code.
        goal: What the player must achieve. By default, it quotes the docstrings of the properties.
        instant: The message classes that are delivered as soon as they are sent, which saves clicks on routine
            replies. This requires the "multiset" or "fifo" network.
        reboot: The names of the nodes that may crash. Each restarts in the same move, and none crashes in the middle
            of a handler. By default, a player can crash and restart nodes in all the ways that `explore` does.
        **model: Any other arguments of `explore`. `states` limits each search for a hint. `symmetry`, `depth`,
            `seconds` and `memory` only tune a complete search, so they do not change the game.

    Returns:
        The puzzle. Display it in a notebook to play.

    Raises:
        Mistake: If an argument is invalid.
    """
    parameters = signature(explore).parameters
    for name in model:
        if name not in parameters:
            raise unknown_name("argument", name, {*parameters, *signature(puzzle).parameters} - {"model"})
    options = {name: parameter.default for name, parameter in parameters.items()} | model
    config = SearchConfig(classes_by_name(nodes, n), clients_by_name(options["clients"]), options["network"])
    properties: dict[str, Any] = {kind: named_predicates(options[kind], kind) for kind in PROPERTIES}
    if options["eventually_always"]:
        raise Mistake("A puzzle cannot check eventually_always=. Remove it, or pass the model to explore.")
    if properties["eventually"]:
        check_eventually(config.network, options["timers"], symmetry=None, depth=None)
    check_recovers(options["recovers"])
    start = "" if options["start"] is None else schedule_of(options["start"], "start")
    is_default = options["timeouts"] == "auto"
    if is_default:
        options["timeouts"] = 0
    budgets = Budgets(**{budget.name: options[budget.name] for budget in fields(Budgets)})
    if is_default and not properties["eventually"]:  # Giving up on a call that is merely slow would be a cheap win.
        budgets = with_default_timeouts(budgets, config, start)
    # A search would start again when a property first reads the messages or the history, but a game cannot.
    features = StateFeatures(sent=True, history=True, recovers=options["recovers"])
    features = features._replace(late_messages=config.network == "set", clients_may_quit=is_default)
    rules = Rules(
        config,
        budgets,
        features._replace(counted=_counted_types(config, model | properties)),
        start=start,
        instant=_names(instant),
        reboot=None if reboot is None else _names(reboot),
        crashes_in_handlers=reboot is None,
        **properties,
    )
    stepper = Stepper(rules)
    _check_moves(stepper)
    limit = model.get("states", MAX_POSITIONS)
    if not isinstance(limit, int | float) or not limit >= 0:
        raise Mistake(f"states={limit!r} is invalid. Pass a non-negative number.")
    return Puzzle(Game(stepper, limit), title, goal or _default_goal(stepper), story)


def _counted_types(config: SearchConfig, model: Mapping[str, Any]) -> frozenset[str]:
    """Return the types of message whose copies the properties count in a brief search.

    Counting every type would make the positions endless, so that no loop could close and no position be known as lost.
    """
    if not any(model[kind] for kind in PROPERTIES):
        return frozenset()
    brief = {"clients": config.clients, "states": STATES_TO_FIND_COUNTS, "symmetry": None, "seconds": None}
    try:
        with handler_timeout():
            return frozenset(explore(config.classes, **{**model, **brief}).evidence.counted)
    except Ds101Error:
        return frozenset()  # The game reports the error if the player reaches it.


def _names(values: Any) -> frozenset[str]:
    """Return the names of some classes or strings. A single one need not be in a list."""
    if isinstance(values, str) or not isinstance(values, Iterable):
        values = [values]
    return frozenset(getattr(value, "__name__", str(value)) for value in values)


def _check_moves(stepper: Stepper) -> None:
    """Raise `Mistake` if `instant` or `reboot` would have no effect."""
    rules = stepper.rules
    known: Mapping[str, Iterable[str]] = {"message type": stepper.space.types, "node": stepper.space.nodes}
    for category, names in (("message type", rules.instant), ("node", rules.reboot or ())):
        for name in sorted(set(names) - set(known[category])):
            raise unknown_name(category, name, known[category])
    if rules.instant and rules.config.network == "set":
        raise Mistake("instant= requires a network that delivers each message once. Pass network='multiset' or 'fifo'.")
    if rules.reboot and not rules.budgets.allows("crashes", "restarts"):
        raise Mistake("reboot= requires a budget for crashes and restarts. Pass crashes=1, for example.")


def _default_goal(stepper: Stepper) -> str:
    properties = [*stepper.invariants, *stepper.predicates(stepper.rules.eventually)]
    targets = properties or stepper.goals
    if not targets:
        return "Step through the protocol. You win if a handler fails."
    choice = "this" if len(targets) == 1 else "one of these"
    statements = " ".join(predicate.sentence for predicate in targets)
    return f"Make {choice} {'false' if properties else 'true'}: {statements}"
