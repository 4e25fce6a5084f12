"""The verdict on a protocol that can resend without end, so that a plain search can never visit all of its states.

Three searches contribute, and each is trusted in only one direction:

```text
search                       its runs                     it can show
bounded (resending.py)       some of the real runs        a violation or a goal, even at the end of a long run
saturated (saturation.py)    all real runs, and others    that there is no violation
plain                        the shortest real runs       a violation or a goal that needs many copies
```

Unless the first two settle the question, the plain search continues with its full limits. A shortcut therefore never
hides a violation that the plain search would have found.
"""

from dataclasses import replace
from typing import NamedTuple

from ds101.errors import Mistake
from ds101.explorer.driver import LIVENESS, SearchDriver
from ds101.explorer.result import Exploration
from ds101.explorer.spaces import resending
from ds101.text import join_names
from ds101.verdict import Verdict


class BoundedResult(NamedTuple):
    """The outcome of the bounded search."""

    result: Exploration
    has_passed: bool  # Whether it covered all of its states without finding a violation.
    repeated_types: frozenset[str]


def search_endless_states(plain: SearchDriver) -> Exploration:
    """Return the result for a driver whose search has stopped because the nodes can resend without end."""
    bounded = _search_with_bound(plain)
    if bounded.result.violation is not None:
        return _shortened(bounded.result, plain)
    if bounded.has_passed and (saturated := _search_with_saturation(plain, bounded.repeated_types)) is not None:
        if saturated.violation is not None:
            return _shortened(saturated, plain)
        return _with_goals(saturated, bounded.result, plain)

    result = plain.resume(checks_liveness=True)
    if result.violation is not None:
        return result
    if bounded.has_passed:
        return replace(result, why=f"a bound on resending could hide a violation, and without one, {result.why}")
    # The bounded search can tell better what else keeps growing, but it had only a share of any time limit.
    return bounded.result if plain.limits.seconds is None else result


def _shortened(broken: Exploration, plain: SearchDriver) -> Exploration:
    """Return the result with the shortest counterexample to safety, if the plain search can reach one."""
    assert broken.violation is not None
    if broken.violation.kind in LIVENESS:
        return broken
    result = plain.resume(checks_liveness=False)
    return broken if result.violation is None else result


def _search_with_bound(plain: SearchDriver) -> BoundedResult:
    """Return the result for the largest affordable bound."""
    best = None
    states = plain.limits.states
    for bound in resending.BOUNDS:
        driver = plain.with_bound(bound, states)
        assert isinstance(driver.space, resending.BoundedSpace)
        result = driver.run()
        has_passed = driver.is_complete and result.violation is None
        if best is None or has_passed or result.violation is not None:
            best = BoundedResult(result, has_passed, driver.space.repeated_types())
        states = resending.STATES_BEFORE_BOUND
        if not has_passed or 2 * result.states > states:
            break
    assert best is not None
    return best


def _search_with_saturation(plain: SearchDriver, repeated_types: frozenset[str]) -> Exploration | None:
    """Return a result that covers every run or that has a real violation, or None if there is neither."""
    # Each space invents fewer runs than the one before, but usually has far more states. An invented run can also make
    # a space endless, so all of them get a brief search before any gets the full limit.
    spaces = [(resending.BOUNDS[0], repeated_types), *((bound, frozenset[str]()) for bound in resending.BOUNDS)]
    attempts = [(bound, loose_types, True) for bound, loose_types in spaces]
    for bound, loose_types, is_brief in attempts:
        states = resending.STATES_BEFORE_BOUND if is_brief else plain.limits.states
        driver = plain.with_bound(bound, states, saturates=True, loose_types=loose_types)
        try:
            suspect = driver.find_suspect()
        except Mistake:
            continue  # The user's code does not have to cope with a state that no real run reaches.
        if suspect is not None:
            if (violation := plain.confirm(suspect)) is not None:
                return plain.result(violation)
        elif driver.is_complete:
            return driver.result(None)
        elif not is_brief:
            break
        elif states < plain.limits.states:
            attempts.append((bound, loose_types, False))
    return None


def _with_goals(saturated: Exploration, bounded: Exploration, plain: SearchDriver) -> Exploration:
    """Return the result of a search that has ruled out a violation. Only a real run can be the witness of a goal."""
    if saturated.verdict is not Verdict.HOLDS:
        return replace(saturated, reached=bounded.reached, missed=bounded.missed)
    # The bounded search describes real runs, so it is the one to report unless it has missed part of the protocol.
    if bounded.verdict is Verdict.HOLDS and bounded.evidence.used_handlers == saturated.evidence.used_handlers:
        return replace(bounded, seconds=saturated.seconds)
    reached = {**bounded.reached, **plain.find_goals(bounded.missed)}
    missed = tuple(name for name in bounded.missed if name not in reached)
    result = replace(saturated, reached=reached, missed=missed, seconds=plain.limits.elapsed)
    if not missed:
        return result
    reason = f"no run within the bound on resending reaches {join_names(missed, 'or')}"
    return replace(result, verdict=Verdict.INCONCLUSIVE, exhausted=False, why=reason)
