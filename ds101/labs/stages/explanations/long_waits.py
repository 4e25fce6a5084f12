"""Report a run in which the adversary waited in vain, without recording the state changes of the whole wait.

Recording them makes a run several times slower, and far slower if the nodes' state keeps growing. The verdict therefore
comes from the whole run without them, and the report shows only the beginning of the wait.

A busy stall, such as that of dueling proposers, can reach a limit on traffic before its deadline. The limit then
decides the verdicts, but the report shows the stall, because sending less would not fix it.
"""

from collections.abc import Callable
from dataclasses import replace
from itertools import islice

from ds101.checks.result import CheckResult
from ds101.checks.stall_report import MAX_STEPS
from ds101.errors import MessageStorm
from ds101.event import TRIGGERS
from ds101.labs.specification import Property
from ds101.labs.stages.limits.stalls import is_stalled
from ds101.labs.stages.trial_runner import check_run
from ds101.trace import Trace
from ds101.trials import Run, Trial
from ds101.verdict import Verdict

WATCHED_STEPS = MAX_STEPS + 200  # After the last fault. A stall's explanation must not reach the end of the run.

Watch = Callable[[Trial], Run]  # Runs a trial, and records its state changes.


def beginning_of_stall(trial: Trial, run: Run, watch: Watch) -> Run | None:
    """Repeat a run until its final wait has repeated itself. Return None unless that wait was a stall.

    The result has the audit of the whole wait, so that a check still reports its true length.
    """
    is_storm = isinstance(run.error, MessageStorm)
    if trial.script is None or not (is_storm or is_stalled(run)) or trial.abbreviated() == trial:
        return None
    calm_from = run.last_fault_at
    steps = (event.at for event in run.trace if event.at > calm_from and event.kind in TRIGGERS)
    until = next(islice(steps, WATCHED_STEPS, None), run.ended_at)
    beginning = watch(trial.abbreviated(at_least=until - calm_from))
    if beginning.error is not None or not beginning.audits or beginning.audits[-1].unanswered is None:
        return None
    audit = beginning.audits[-1]
    responses = (call.reply for call in run.history if call.request == audit.unanswered and call.began >= audit.began)
    if any(map(trial.script.is_reply, responses)):
        return None
    whole_wait = audit._replace(ended=run.ended_at) if is_storm else run.audits[-1]
    return replace(beginning, audits=(*beginning.audits[:-1], whole_wait))


def shown_stall(prop: Property, trial: Trial, run: Run, watch: Watch) -> tuple[CheckResult, Trace] | None:
    """Return the result and the trace to show, if the run ends in a stall that breaks this property."""
    beginning = beginning_of_stall(trial, run, watch) if prop.is_liveness else None
    if beginning is None or (result := check_run(prop, beginning)).verdict is not Verdict.BROKEN:
        return None
    if run.error is not None:
        ending = "The run ended there, because the nodes had exceeded its limit on traffic. That fails every property."
        result = replace(result, headline=f"{result.headline} {ending}")
    return result, beginning.trace
