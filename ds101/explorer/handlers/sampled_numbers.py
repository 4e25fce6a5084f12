"""Handlers that read `self.now()` or make a random draw with too many outcomes to try.

The search cannot follow such a number, but often it does not have to. A time that is only logged changes nothing, and
a draw that only becomes the delay of one timer means the same as `after=(low, high)`. The handler therefore runs with a
few **samples** of each number. If anything else depends on one, the run is refused and the search is inconclusive.
Samples can miss a dependence, so "holds" also requires the check in probes/sample_check.py.
"""

from collections.abc import Callable, Iterator, Sequence

from ds101.explorer.handlers.recording_context import HIGHEST, ClockOrDrawError, Run
from ds101.world.effects import OutgoingMessage, Saved, TimerRequest

# Each is a fraction of the number's range. The first run of a handler gets 0 for every number.
FRACTIONS = (HIGHEST, 0.618_033_988_7, 0.5, 0.236_067_977_5, 1.5e-9)


def widen_timers(run: Run, run_with: Callable[[Sequence[float]], Run]) -> None:
    """Give each timer that a run sets the whole range of delays that other samples would give it.

    Args:
        run: A run that took samples, all of which were 0.
        run_with: Repeats the run, given the fraction for each sample.

    Raises:
        ClockOrDrawError: If a sample affects more than log lines and the delay of one timer.
    """
    samples = run.context.samples
    timers = run.context.timer_requests()
    widened = list(timers)
    for index, fractions in _variations(len(samples)):
        sample = samples[index or 0]
        other = run_with(fractions)
        if outcome_of(other) != outcome_of(run):
            raise ClockOrDrawError(sample.reason)
        other_timers = other.context.timer_requests()
        # Timers that share a number are related in a way that separate ranges cannot express.
        changed = sum(timer != other_timer for timer, other_timer in zip(timers, other_timers, strict=True))
        if index is not None and changed > sample.max_timers:
            raise ClockOrDrawError(sample.reason)
        widened = list(map(covering, widened, other_timers))
    replacements = iter(widened)
    effects = run.context.effects
    effects[:] = [next(replacements) if isinstance(effect, TimerRequest) else effect for effect in effects]


def _variations(count: int) -> Iterator[tuple[int | None, list[float]]]:
    """Yield fractions in which one sample varies, with its index, and finally those in which all of them do."""
    for index in range(count):
        for fraction in FRACTIONS:
            yield index, [0.0] * index + [fraction]
    if count > 1:
        yield None, [HIGHEST] * count


def outcome_of(run: Run) -> object:
    """Return everything about a run that the search can observe, except for the delays of its timers."""
    context = run.context
    effects = [effect for effect in context.effects if isinstance(effect, OutgoingMessage | Saved)]
    timers = [(request.key, request.low is None) for request in context.timer_requests()]
    return run.attributes, type(run.raised), effects, timers, context.options, len(context.samples)


def covering(first: TimerRequest, second: TimerRequest) -> TimerRequest:
    """Return a request for the same timer whose range of delays includes both ranges."""
    if first.low is None or second.low is None:  # The timer is canceled.
        return first
    return TimerRequest(first.key, min(first.low, second.low), max(first.high, second.high))
