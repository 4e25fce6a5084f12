"""Randomized testing of protocols: run many trials, shrink one that fails, and store it as a single line.

A *trial* specifies a reproducible run: its seed, nodes, clients and faults. Its *fault schedule* is a timed list of
faults, usually generated from a seed. A *counterexample* is a run that violates a property, shrunk to the smallest one
that the search could find.

- trial.py          `Trial`, which specifies the nodes, workload and faults
- workload.py       the kinds of call in a workload, including one that retries at each node in turn
- run.py            `Run`, the result of a trial
- system.py         `System`, which declares the nodes, operations and faults from which trials are generated
- generator.py      `TrialGenerator` and `FullTrials`, which generate trials for a simulation and for real processes
- adversary/        `Adversary`, which generates trials that react to a replicated store
- scripts/          the recorded steps of an adversary's trial
- shrinking/        reducing a failing trial to the smallest one with the same failure
- generation/       how a generator builds random trials, and searches for crash points and timings
- scales.py         logarithmic scales, boundary values and values that repeat
- fault_types.py    the types of fault that a system can permit
- faults/           mid-handler and permanent crashes, and when each fault was active
- fault_event.py    `FaultEvent`, a single step of a fault schedule, and the table of actions
- fault_actions.py  the types of action that a fault event can have, and what each one does
- fault_schedule.py `FaultSchedule`, which injects faults at given times
- stalls/           the explanation of a run that makes no progress
- handmade_trace.py `TraceBuilder`, for writing traces by hand
- evaluation.py     the calling convention for checks
- invariants.py     checking invariants after every event of a trial
- simulation_view.py  the `View` that they receive
- handler_errors.py errors in handlers, which break a trial
- evidence.py       `Evidence`, which says what some trials exercised
- arguments.py      the checks for numbers, lists and functions
- trial_validation.py  the checks for clients, and for the names in fault events
- search.py         `first_failure`, which runs trials until one fails, and `reproduce_in_simulation`
- counterexample.py `Counterexample`, which explains, saves and replays a failing trial
- hash_order.py     replays of nodes that depend on the order of a set
- order_probe.py    the detection of such nodes in a search
- portable_function.py pickling the check that a result holds
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.trials.adversary.availability import available as available
    from ds101.trials.adversary.generator import Adversary as Adversary
    from ds101.trials.adversary.service import Service as Service
    from ds101.trials.counterexample import Counterexample as Counterexample
    from ds101.trials.evidence import Evidence as Evidence
    from ds101.trials.faults.fault_timeline import FaultTimeline as FaultTimeline
    from ds101.trials.generator import FullTrials as FullTrials
    from ds101.trials.generator import TrialGenerator as TrialGenerator
    from ds101.trials.handmade_trace import TraceBuilder as TraceBuilder
    from ds101.trials.search import Found as Found
    from ds101.trials.search import first_failure as first_failure
    from ds101.trials.search import reproduce_in_simulation as reproduce_in_simulation
    from ds101.trials.shrinking.ordering import Ordering as Ordering
    from ds101.trials.shrinking.ordering import shortest_ordering as shortest_ordering
    from ds101.trials.shrinking.reductions import ShrinkRules as ShrinkRules
    from ds101.trials.shrinking.shrinker import shrink_trial as shrink_trial
    from ds101.trials.shrinking.truncation import truncate_at_violation as truncate_at_violation
    from ds101.trials.system import System as System
    from ds101.trials.system import Turn as Turn
    from ds101.trials.trial import Run as Run
    from ds101.trials.trial import Trial as Trial

# The imports are lazy because a lab without nodes needs neither the simulator nor the model checker.
__getattr__, __dir__ = lazy_imports(__name__)
