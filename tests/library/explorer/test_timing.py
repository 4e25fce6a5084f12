"""A node's timers are ordered exactly as far as their durations require."""

import random
from collections.abc import Iterator

from ds101.explorer.handlers.timer_order import TimerRequest, Timers, after_handler, due, without
from ds101.world.effects import TimerKey

A, B, C = (TimerKey(name, b"{}") for name in "ABC")


def names(timers: Timers) -> str:
    return "".join(sorted(name.type for name in due(timers)))


def test_the_timer_that_must_expire_first_fires_first_regardless_of_when_it_was_set():
    assert names(after_handler((), [TimerRequest(A, 1, 2), TimerRequest(B, 2, 3)])) == "A"
    assert names(after_handler((), [TimerRequest(B, 3, 4), TimerRequest(A, 1, 2)])) == "A"


def test_timers_with_overlapping_durations_can_fire_in_either_order():
    assert names(after_handler((), [TimerRequest(A, 1, 3), TimerRequest(B, 2, 4)])) == "AB"


def test_timers_with_equal_durations_fire_in_the_order_they_were_set():
    assert names(after_handler((), [TimerRequest(A, 1, 1), TimerRequest(B, 1, 1)])) == "A"
    later = after_handler(after_handler((), [TimerRequest(A, 1, 1)]), [TimerRequest(B, 1, 1)])
    assert names(later) == "A"


def test_a_timer_set_later_may_fire_first_only_if_it_can_be_shorter():
    before = after_handler((), [TimerRequest(A, 5, 10)])
    assert names(after_handler(before, [TimerRequest(B, 1, 2)])) == "AB"  # A may have been pending for any time.
    assert names(after_handler(before, [TimerRequest(B, 10, 20)])) == "A"


def test_resetting_or_canceling_a_timer_lets_others_fire_first():
    both = after_handler((), [TimerRequest(A, 1, 2), TimerRequest(B, 2, 3)])
    assert names(after_handler(both, [TimerRequest(A, 3, 4)])) == "B"
    assert names(after_handler(both, [TimerRequest(A, None, 0)])) == "B"
    assert names(without(both, A)) == "B"
    assert after_handler(both, [TimerRequest(C, 1, 1), TimerRequest(C, None, 0)]) == both


def test_every_sequence_that_a_real_clock_can_produce_is_allowed():
    """In random programs with an exact clock, the timer that fires next is always one that `due` allows."""
    for seed in range(300):
        for allowed, fired in run_on_a_clock(random.Random(seed)):
            assert fired in allowed


def run_on_a_clock(rng: random.Random) -> Iterator[tuple[list[TimerKey], TimerKey]]:
    """Simulate a node that sets random timers after each event. Yield the allowed timers and the one that fires."""
    now, deadlines, timers = 0.0, {}, ()
    for _ in range(25):
        requests = []
        for name in rng.sample([A, B, C], rng.randint(0, 2)):
            low = rng.choice([1.0, 2.0, 3.0])
            high = low + rng.choice([0.0, 0.5, 2.0])
            requests.append(TimerRequest(name, low, high))
            deadlines.pop(name, None)
            deadlines[name] = now + rng.uniform(low, high)
        timers = after_handler(timers, requests)
        if not deadlines:
            continue
        first = min(deadlines, key=deadlines.__getitem__)
        if rng.random() < 0.5:  # A message arrives before the timer fires.
            now = rng.uniform(now, deadlines[first])
            continue
        yield due(timers), first
        now = deadlines.pop(first)
        timers = without(timers, first)
