"""The changes that the searches make to a trial when they repeat it with a further fault."""

from dataclasses import replace
from itertools import count
from math import inf
from random import Random

from ds101.history import Call
from ds101.trials.fault_schedule import FaultSchedule
from ds101.trials.generation.planning import calls_of
from ds101.trials.scales import log_uniform
from ds101.trials.system import System, Turn
from ds101.trials.trial import Trial
from ds101.units import Seconds

SAME_NODE_CHANCE = 0.7  # An operation of the further client goes to the affected node instead of a random server.


def until(system: System, trial: Trial, at: Seconds) -> Trial:
    """Remove the generated operations and faults that begin after this time."""
    workload = []
    for name, calls in trial.workload:
        if name not in system.fixed_workload:
            calls = tuple(call for call in calls if getattr(call, "at", 0.0) <= at)
        workload.append((name, calls))
    trial = trial.with_workload(tuple(workload))

    fixed = {(step.at, step.verb) for step in system.fixed_faults}
    begun = {step.fault for step in trial.faults.steps if step.at <= at or (step.at, step.verb) in fixed}
    steps = tuple(step for step in trial.faults.steps if step.fault in begun)
    end = max([at, *(step.at for step in steps)])
    return replace(trial, faults=FaultSchedule(steps, end), seconds=end)


def spare_faults(system: System, trial: Trial) -> float:
    """Return how many faults a repetition may add. Only a list of crashable nodes permits more than `max_faults`."""
    if system.crashable is not None:
        return inf
    fixed = {step.fault for step in system.fixed_faults}
    return system.max_faults + len(fixed) - len(trial.faults.faults)


def has_room_for_client(system: System, trial: Trial) -> bool:
    """Return whether the system permits a further generated client in this trial."""
    generated_clients = len(trial.workload) - len(system.fixed_workload)
    return bool(system.operations) and generated_clients < system.max_clients


def with_later_use(random: Random, system: System, trial: Trial, node: str, at: Seconds) -> Trial:
    """Add a client that uses the node from this time on, so that any damage becomes visible."""
    servers = system.servers or system.names
    if not has_room_for_client(system, trial):
        return trial
    used = {name for name, _ in trial.workload}
    client_number = next(number for number in count(100) if f"c{number}" not in used)
    client = f"c{client_number}"
    calls: list[Call] = []
    for number in range(random.randint(1, 5)):
        at = round(at + system.unit * log_uniform(random, 0.05, 5), 6)
        stays_at_node = node in servers and random.random() < SAME_NODE_CHANCE
        server = node if stays_at_node else random.choice(servers)
        turn = Turn(client, server, 100 * client_number + number, tuple(calls))
        calls += calls_of(random.choice(system.operations), turn, system, at)
    return trial.with_workload((*trial.workload, (client, tuple(calls))))
