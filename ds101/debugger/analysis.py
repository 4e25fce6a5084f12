"""Choose the steps of a failing run to look at first, by comparing it with other runs of the same code."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import chain, islice
from math import inf

from ds101.checks.wrong_reply import rejected_reply
from ds101.debugger.conditions import compared_names
from ds101.debugger.facts import Profiler, StepProfile
from ds101.debugger.lead import Lead
from ds101.debugger.ranking import Spectrum, Suspect
from ds101.debugger.recording import Recording, Step
from ds101.debugger.symptoms import Candidate, before_stall, before_wrong_reply
from ds101.output.capture import capturing
from ds101.text import counted
from ds101.trace import Trace
from ds101.world.type_labels import Labels
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, handler_timeout

ComparisonRun = Callable[[], tuple[Trace, bool]]  # Performs a run, and returns its trace and whether it failed.
RunSources = Sequence[Iterator[ComparisonRun]]

LABELS = "ABC"
SECONDS = 3.5  # The CPU time for recording and comparing runs, which leaves time to display the result within 5 s.
ENOUGH_PASSING_RUNS = 30
RAISED = "This handler raised the exception."
REJECTED = "This handler sent the message that ended the run."
WRONG_REPLY = "This handler sent the reply that the check rejected."
LATEST = "This is one of the last events. No passing run was found to compare this run with."
LAST = "This is the last event that your code handled before the failure."
EARLIER = "This is an earlier event. Comparing runs found no evidence that your code mishandled it."


def find_leads(
    recording: Recording,
    similar: RunSources,
    others: RunSources,
    deadline: float,
    until: float = inf,
    labels: Labels | None = None,
    evidence: object = None,
    stuck_names: Sequence[str] = (),
) -> tuple[Lead, ...]:
    """Return up to three steps to look at first, the most suspicious one first.

    Args:
        recording: The failing run.
        similar: Sources of runs that resemble it, such as the same trial with other seeds.
        others: Sources of further runs, which are used only while few runs have passed.
        deadline: The value of `time.process_time` at which to stop comparing runs.
        until: The time of the violation, if the run continues after it. A later step cannot be its cause.
        labels: The words that the reasons use for a lab's internal messages and timers.
        evidence: The check's evidence. If it identifies a wrong reply, the step that sent it is always a lead.
        stuck_names: The text by which a request that never got a reply, or its data, can be recognized.
    """
    steps = {step.event.id: step for step in recording.steps if step.lines and step.event.at <= until}
    profiler = Profiler(compared_names(recording.sources), deadline, labels or {})
    # The deadline is checked only between steps, so a handler that is stuck gets as little time as possible.
    with capturing(), handler_timeout(MIN_HANDLER_TIMEOUT):
        spectrum = _compare(recording, steps, similar, others, profiler)
    own_steps = list(steps.values())
    reply = rejected_reply(recording.trace, evidence)
    sender = steps.get(reply.cause or "") if reply is not None else None
    if sender is None:
        symptoms = list(before_stall(own_steps, recording.trace, stuck_names))
    else:
        symptoms = [*_best_suspect(steps, spectrum), *before_wrong_reply(own_steps, recording.trace, sender)]
    candidates = _distinct(chain(_causes_of_error(recording), symptoms, _ranked(steps, spectrum)))
    chosen = list(islice(candidates, len(LABELS)))
    if sender is not None:
        chosen = _with_sender(chosen, sender)
    return tuple(Lead(label, step, reason) for label, (step, reason) in zip(LABELS, chosen, strict=False))


def _distinct(candidates: Iterable[Candidate]) -> Iterator[Candidate]:
    """Skip each step that runs the same lines as an earlier candidate, because it adds little."""
    kinds = set()
    for step, reason in candidates:
        kind = (step.event.type, frozenset(step.lines))
        if kind not in kinds:
            kinds.add(kind)
            yield step, reason


def _with_sender(chosen: list[Candidate], sender: Step) -> list[Candidate]:
    """Include the step that sent a wrong reply. It does not move up, because it often only reveals an earlier bug."""
    if all(step is not sender for step, _ in chosen):
        return [*chosen[: len(LABELS) - 1], (sender, WRONG_REPLY)]
    return [(step, f"{WRONG_REPLY} {reason}" if step is sender else reason) for step, reason in chosen]


def _best_suspect(steps: Mapping[str, Step], spectrum: Spectrum | None) -> Iterator[Candidate]:
    """Yield the most suspicious step, if comparing runs has found evidence against it."""
    for step, reason in islice(_ranked(steps, spectrum), 1):
        if reason not in (LATEST, LAST, EARLIER):
            yield step, reason


def _ranked(steps: Mapping[str, Step], spectrum: Spectrum | None) -> Iterator[Candidate]:
    """Yield the suspects and then the latest steps. A step without evidence gets a label that claims none."""
    latest = list(steps.values())[::-1]
    if spectrum is None or not spectrum.passing_runs:
        yield from ((step, LATEST) for step in latest)
        return

    def position_of(step: Step) -> str:
        return LAST if step is latest[0] else EARLIER

    for suspect in spectrum.suspects():
        step = steps[suspect.event]
        yield step, _reason(suspect, spectrum) if spectrum.distinguishes(suspect.fact) else position_of(step)
    yield from ((step, position_of(step)) for step in latest)


def _causes_of_error(recording: Recording) -> Iterator[Candidate]:
    """Yield the step that raised an exception, or whose message a harness node rejected."""
    failed = {event.cause for event in recording.trace if event.kind == "error"}
    rejected = {event.cause for event in recording.trace if event.id in failed and event.kind == "deliver"}
    own_steps = [step for step in recording.steps if step.lines]
    yield from [(step, RAISED) for step in own_steps if step.event.id in failed][:1] or [
        (step, REJECTED) for step in own_steps if any(send.event.id in rejected for send in step.sends)
    ][:1]


def _compare(
    recording: Recording, candidates: Collection[str], similar: RunSources, others: RunSources, profiler: Profiler
) -> Spectrum | None:
    """Count the facts of the candidate steps in other runs. Return None if the failing run cannot be repeated."""
    recorded = {step.event.id for step in recording.steps if step.lines}
    steps: dict[str, StepProfile] = {}
    with suppress(Exception), profiler.observing():
        steps = {} if profiler.is_out_of_time else profiler.steps_of(recording.repeat())
    if profiler.is_out_of_time or steps.keys() != recorded:  # The nodes may also be nondeterministic.
        return None
    spectrum = Spectrum({event: steps[event] for event in candidates})
    for profiles, failed in _profiles(profiler, similar):
        spectrum.add(profiles, failed=failed)
    if spectrum.passing_runs < ENOUGH_PASSING_RUNS:
        for profiles, failed in _profiles(profiler, others):
            spectrum.add(profiles, failed=failed)
            if spectrum.passing_runs >= ENOUGH_PASSING_RUNS:
                break
    return spectrum


def _profiles(profiler: Profiler, sources: RunSources) -> Iterator[tuple[list[StepProfile], bool]]:
    """Yield the steps and the outcome of each run, until the time is up.

    The next run comes from the source that has produced the fewest events, so that long runs do not crowd out others.
    """
    events = dict.fromkeys(sources, 0)
    while events and not profiler.is_out_of_time:
        source = min(events, key=events.__getitem__)
        try:
            run = next(source)
            with profiler.observing():
                trace, failed = run()
        except Exception:  # The source is exhausted, its nodes cannot start, or a check cannot handle their run.
            del events[source]
            continue
        if not profiler.is_out_of_time:
            events[source] += len(trace)
            yield list(profiler.steps_of(trace).values()), failed


def _reason(suspect: Suspect, spectrum: Spectrum) -> str:
    outcome, condition = suspect.fact.outcome, suspect.fact.condition
    effect = outcome if isinstance(outcome, str) else "the node ran exactly these lines"
    fact = f"{condition}, and {effect}" if condition else effect
    return (
        f"Here, {fact}. This happened in {suspect.failing} of {counted(spectrum.failing_runs, 'failing run')} "
        f"and in {suspect.passing} of {counted(spectrum.passing_runs, 'passing run')}."
    )
