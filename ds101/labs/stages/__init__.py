"""Check a lab whose parts are nodes: by model checking, in simulation with injected faults, and on real processes.

A stage combines one of these runtimes with the nodes and scenarios to run. Each property lists its stages in `stages`:

>>> from random import Random
>>> from ds101 import Call, Message, Node, on
>>> from ds101.checks.result import broken, holds
>>> from ds101.labs import property_of
>>> from ds101.trials import Trial
>>> class Take(Message): pass
>>> class Ticket(Message):
...     number: int
>>> QUEUE = {"ada": [Call("n1", Take())], "bob": [Call("n1", Take())]}
>>> def office(parts):
...     return parts["Office"]
>>> def trials(random, size):
...     for _ in range(10 * size):
...         yield Trial(1, random.randrange(2**31), workload=tuple((name, tuple(QUEUE[name])) for name in QUEUE))
>>> EXPLORED = ModelCheckStage("model checking", nodes=office, n=1, clients=QUEUE, options={"crashes": 1})
>>> SIMULATED = SimulationStage("simulation", nodes=office, trials=trials)
>>> REAL = ProcessStage("real", nodes=office, trials=trials, display_name="one real process")
>>> @property_of("lab90", points=4, title="uniqueness", hint="Who counts?", stages=(EXPLORED, SIMULATED, REAL))
... def unique_tickets(run):
...     "No two clients get the same number."
...     numbers = [ticket.body.number for ticket in run.sent(Ticket)]
...     return holds() if len(set(numbers)) == len(numbers) else broken(f"Both clients got {numbers[0]}.")

The property can now check a run of a student's node:

>>> class Office(Node):
...     @on(Take)
...     def take(self, _, client):
...         self.send(client, Ticket(1))
>>> print(unique_tickets.check(SIMULATED.run(Office, next(trials(Random(1), 1)))).headline)
Both clients got 1.

A check receives the `Run` of a trial, or the model checker's `View` of a state. Both have `sent` and `history`. It
returns a `CheckResult`, which is inconclusive if the run did not exercise the property.

- evaluator.py        `judge_in_stages`, which runs the stages of each property in order
- stage_workers.py    processes that run a check's later stages in the meantime
- base.py             what every stage can do, and the base class of those that run trials
- aim.py              `Aim`, the situation that a stage's trials are scripted to produce
- fault_series.py     faults that follow each other for a whole period
- load.py             the stage in which many clients keep retrying at once
- student_nodes.py    subclasses of a student's node with settings or stub handlers
- explanations/       turning a failing run into the counterexample that a report shows
- limits/             when a trial has had too much traffic, or has waited long enough
- analysis/           helpers with which the labs' properties read a run
- harness/            the boundary between a student's nodes and the course's
- model_check.py      `ModelCheckStage`, which explores every interleaving, and its failure
- simulation.py       `SimulationStage`, which runs trials in the simulation, and its failure
- processes.py        `ProcessStage`, which runs trials on real processes, and its failure
- builder.py          `StageBuilder`, which creates the stages that run the same nodes
- parallel.py         running several trials on real processes at the same time
- trial_runner.py     running each trial once and checking all properties against it
- crash_results.py    the rules that every lab has, and the result for a run that an error has ended
- attribution.py      deciding whether the solution, the harness or the machine caused an error
- jitter.py           measuring the machine's scheduling delays during a run
- stage_result.py     the result of one stage for one property, and the base class of failures
- investigation.py    recording a failing run, and finding the steps to look at first
- comparison_runs.py  the runs with which a failing run is compared
- replay.py           repeating a run from its replay line
"""

from ds101.labs.required_evidence import RequiredEvidence
from ds101.labs.stages.aim import Aim
from ds101.labs.stages.evaluator import judge_in_stages
from ds101.labs.stages.harness.harness_nodes import ProtocolViolationError
from ds101.labs.stages.model_check import ModelCheckStage
from ds101.labs.stages.processes import ProcessStage
from ds101.labs.stages.simulation import SimulationStage

__all__ = [
    "Aim",
    "ModelCheckStage",
    "ProcessStage",
    "ProtocolViolationError",
    "RequiredEvidence",
    "SimulationStage",
    "judge_in_stages",
]
