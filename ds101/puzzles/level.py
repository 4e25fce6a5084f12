"""The definition of a level, and the loading of a level's file with the original protocol or with a fix.

A level is a Python file in levels/. The player sees and edits only the protocol, which lies between the two comments
`FIRST_LINE` and `LAST_LINE`. The code before them has the imports, and the code after them defines `LEVEL`.
"""

import itertools
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from types import ModuleType
from typing import Any, NamedTuple

from ds101.browser.cells import Cell
from ds101.explorer.invariants.predicates import PredicateFunction, named_predicates
from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.space import StateFeatures
from ds101.explorer.stepper import Rules
from ds101.model.known_names import unknown_name
from ds101.model.node import Node
from ds101.puzzles.variant import Variant

# The levels in the order in which the website presents them.
LEVELS = (
    "double_charge",
    "last_id",
    "stale_cache",
    "quorum_read",
    "forgotten_vote",
    "no_fencing",
    "paxos",
    "figure8",
    "kafka_101",
    "kafka_279",
)
FIRST_LINE = "# The player sees the code from here on.\n"
LAST_LINE = "# The player sees the code up to here.\n"
_module_numbers = itertools.count(1)


@dataclass(frozen=True, kw_only=True)
class Level:
    """A wrong protocol's story, the rules of its game, and the requirements for a fix.

    In the strings that a player reads, backticks mark code and pairs of asterisks mark a new term.

    Attributes:
        title: The name of the level, which must not give the solution away.
        story: A few sentences that explain the protocol.
        goal: What the player must achieve, in the imperative.
        lesson: A few sentences that name the concept after a win.
        chapter: The name of the chapter's file, without its extension.
        source: For a published bug, its citation and what the level simplifies. It appears after a win.
        task: The instruction for the fix. A level without one has no fixing phase.
        par: The fewest moves that win.
        nodes: The class of each node, by name and in the order of the board. `clients`, `invariants`, `network`,
            `budgets` and `start` also have the same meaning as in `explore`.
        instant: The names of the message types that are delivered as soon as they are sent.
        observers: The nodes that record what the others do. They receive every message at once, and their code is
            hidden, so that a fix cannot satisfy an invariant by changing the attributes that it reads.
        reboot: The nodes that the player may reboot.
        reads_sent: Whether a property calls `view.sent`, which makes each search larger.
        possible: The things that a fix must still allow, each of which must be true at some point of some run.
        finishes: What a fix must achieve in every run without reboots, once the network delivers all messages.
            If it returns a broken result, the headline completes the sentence "No message was lost, but ...".
        survives_loss: Whether it must achieve that even if one message is lost.
        attack_limit: The maximum number of positions in each of the two main searches that attack a fix.
        attack_budgets: The budgets of the search of every interleaving, if it can afford more than the player had.
        variants: The other situations in which a fix is attacked.
        unchecked: What the attack leaves out, which completes the sentence "It did not check ...".
    """

    title: str
    story: str
    goal: str
    lesson: str
    chapter: str
    source: str = ""
    task: str = ""
    par: int
    nodes: Mapping[str, type[Node]]
    clients: Mapping[str, Any] = field(default_factory=dict)
    invariants: Sequence[PredicateFunction]
    network: str = "multiset"
    budgets: Budgets = field(default_factory=Budgets)
    start: str = ""
    instant: Sequence[str] = ()
    observers: Sequence[str] = ()
    reboot: Sequence[str] = ()
    reads_sent: bool = False
    possible: Sequence[PredicateFunction] = ()
    finishes: PredicateFunction | None = None
    survives_loss: bool = False
    attack_limit: int = 10_000
    attack_budgets: Budgets | None = None
    variants: Sequence[Variant] = ()
    unchecked: str = "any other nodes, requests or faults"

    def rules(self) -> Rules:
        """Return the rules by which the player plays."""
        return Rules(
            SearchConfig(dict(self.nodes), dict(self.clients), self.network),
            self.budgets,
            StateFeatures(sent=self.reads_sent, late_messages=False),  # A crash empties the node's inbox.
            invariants=named_predicates(self.invariants, "invariants"),
            goals=named_predicates(self.possible, "possible"),
            start=self.start,
            instant=frozenset(self.instant),
            observers=frozenset(self.observers),
            reboot=frozenset(self.reboot),
            crashes_in_handlers=False,
        )


class LoadedLevel(NamedTuple):
    """A level whose nodes run `code`. Tracebacks and `linecache` know that code by the name `file`."""

    name: str
    level: Level
    code: str
    file: str


def load(name: str, fix: str | None = None) -> LoadedLevel:
    """Run a level's file in a new module.

    Args:
        name: One of `LEVELS`.
        fix: The code that replaces the level's protocol. Any exception that it raises propagates.

    Raises:
        Mistake: If there is no such level.
    """
    if name not in LEVELS:
        raise unknown_name("level", name, LEVELS)
    text = (Path(__file__).with_name("levels") / f"{name}.py").read_text(encoding="utf-8")
    imports, rest = text.split(FIRST_LINE)
    original, definition = rest.split(LAST_LINE)
    code = original.strip() + "\n" if fix is None else fix

    # The annotations of messages are resolved through their module, so it has to be registered.
    module = ModuleType(f"puzzle_{next(_module_numbers)}")
    sys.modules[module.__name__] = module
    protocol = Cell(code, "protocol")
    # The name of a cell in angle brackets keeps it out of the tracebacks that the player sees.
    for cell in (Cell(imports, "<imports>"), protocol, Cell(definition, "<level>")):
        cell.execute(vars(module))
    return LoadedLevel(name, module.LEVEL, code, protocol.filename)
