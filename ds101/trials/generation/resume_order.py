"""The order in which a paused node handles its backlog."""

from dataclasses import replace
from random import Random

from ds101.trials.fault_actions import Resume
from ds101.trials.fault_event import FaultEvent
from ds101.trials.trial import Trial

TIMERS_FIRST_CHANCE = 0.5


def with_resume_order(trial: Trial) -> Trial:
    """Let about half of a trial's paused nodes resume with their timers first.

    Changing the finished trial covers every pause, however it was planned. Doing so again changes nothing.
    """
    steps = tuple(_in_random_order(step, trial) for step in trial.faults.steps)
    if steps == trial.faults.steps:
        return trial
    return replace(trial, faults=replace(trial.faults, steps=steps))


def _in_random_order(step: FaultEvent, trial: Trial) -> FaultEvent:
    # A generator repeats a trial with a crash at a site that its run has passed, so the copy needs the same choices.
    if isinstance(step.action, Resume) and Random(f"{trial.seed}/resume/{step.fault}").random() < TIMERS_FIRST_CHANCE:
        return replace(step, verb="resume timers first")
    return step
