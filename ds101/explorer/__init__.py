"""A bounded model checker that tries every interleaving of events and reports the shortest counterexample.

>>> from ds101 import Message, Node, Timer, on
>>> class Claim(Message): pass
>>> class ElectionTimeout(Timer): pass
>>> class Hasty(Node):
...     "Becomes the leader when its timer fires, unless it has received another node's claim."
...     def start(self):
...         self.leads = False
...         self.set_timer(ElectionTimeout(), after=(0.1, 0.2))
...     @on(ElectionTimeout)
...     def lead(self, _):
...         self.leads = True
...         self.broadcast(Claim())
...     @on(Claim)
...     def follow(self, claim, sender):
...         self.cancel_timer(ElectionTimeout())
>>> def one_leader(view):
...     "At most one node is the leader."
...     return sum(view.state(node)["leads"] for node in view.nodes) <= 1
>>> explore(Hasty, 2, invariants=one_leader)
Exploration(broken: the invariant "one leader" does not hold, after 4 events; 6 states)
>>> _.violation.schedule
'n1!ElectionTimeout n2!ElectionTimeout'

To learn how it works, read space.py, transitions.py, components.py and duplicating_network_space.py in spaces/,
and then search.py.

- api.py                        the entry points, `explore` and `replay`
- driver.py                     the phases of a search, and its verdict
- search_config.py              the nodes, clients and network that a search shares with its replays
- result.py                     the results of a search
- spaces/                       the states of a model and the moves between them, for each kind of network
- evidence.py                   what a search exercised
- invariants/                   evaluating invariants, goals and prunes on a `View` of a state
- search.py, random_walk.py     breadth-first search, and random walks that bound its depth
- liveness/                     the search for fair runs that violate a liveness property
- saturation.py                 queues that stop counting equal messages, to show that a bound on them hides nothing
- endless_search.py             the verdict on a protocol that resends without end
- growth.py                     the attribute or message that kept a search from ending
- limits.py                     resource limits, and the progress line of a long search
- message_table.py              the ID of each distinct message
- lost_calls.py                 the timeouts that clients get by default
- handlers/                     running a single handler in isolation
- probes/                       detection of nondeterministic handlers
- symmetry.py, permutation.py   symmetry reduction
- symmetry_check.py             detection of handlers and predicates that lack the declared symmetry
- stepper.py                    stepping through a model by hand, for puzzles
- schedule.py, trace_builder.py conversion of a path to a one-line schedule and to a trace
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.explorer.api import explore as explore
    from ds101.explorer.api import replay as replay
    from ds101.explorer.evidence import Evidence as Evidence
    from ds101.explorer.invariants.view import Sent as Sent
    from ds101.explorer.invariants.view import View as View
    from ds101.explorer.result import Exploration as Exploration
    from ds101.explorer.result import Violation as Violation
    from ds101.explorer.result import Witness as Witness

__getattr__, __dir__ = lazy_imports(__name__)
