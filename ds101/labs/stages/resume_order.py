"""The order in which a paused node handles its backlog, which depends on the edition of the checks."""

from __future__ import annotations

from dataclasses import replace
from random import Random

from ds101.labs.editions import TIMERS_FIRST_SINCE, includes
from ds101.trials import Trial
from ds101.trials.fault_actions import RESUME_TIMERS_FIRST
from ds101.trials.fault_event import FaultEvent

TIMERS_FIRST_CHANCE = 0.5


def trial_in_edition(trial: Trial, edition: str) -> Trial:
    """Turn about half of a trial's pauses into `PAUSE_TIMERS_FIRST`, if the edition has that fault.

    Changing the finished trials covers every pause, however a lab has planned it, and takes no further runs.
    """
    if not includes(edition, since=TIMERS_FIRST_SINCE):
        return trial
    steps = tuple(_in_random_order(step, trial) for step in trial.faults.steps)
    if steps == trial.faults.steps:
        return trial
    return replace(trial, faults=replace(trial.faults, steps=steps))


def belongs_to_edition(trial: Trial, edition: str) -> bool:
    """Return whether a saved trial may count in an edition, although a later edition could have changed it."""
    resumes_timers_first = any(step.verb == RESUME_TIMERS_FIRST for step in trial.faults.steps)
    return includes(edition, since=TIMERS_FIRST_SINCE) or not resumes_timers_first


def _in_random_order(step: FaultEvent, trial: Trial) -> FaultEvent:
    # A generator repeats a trial with a crash at a site that its run has passed, so the copy needs the same choices.
    if step.verb == "resume" and Random(f"{trial.seed}/resume/{step.fault}").random() < TIMERS_FIRST_CHANCE:
        return replace(step, verb=RESUME_TIMERS_FIRST)
    return step
