"""The checks of lab 04 on handwritten runs, and the lab's pictures."""

from random import Random

import pytest

from autograder.mutants import listed, mutant_named, reference
from autograder.mutants.lab04 import CORRECT, HASH, PAY, PING, SET_EXPIRE, SINGLE_TIMER
from ds101.labs.lab04 import Failed, Response, dead_backend, latencies, throughput
from ds101.labs.lab04.analysis import Monitor, RuleGroup, monitor_of
from ds101.labs.lab04.harness import behind
from ds101.labs.lab04.properties import backoff, balance, health_checks, one_reply, retry_budget, round_robin
from ds101.labs.lab04.scenarios import KEY_COUNT, lasting_outages, stream
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.trials import Trial
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.verdict import Verdict

Balancer, LeastLoaded, Retrying, Sticky = reference("lab04")
SETTINGS = {"PERIOD": 0.1, "TIMEOUT": 0.2, "service": (0.01, 0.01)}
RETRIES = {"MAX_ATTEMPTS": 3, "BACKOFF": 0.1, "MAX_BACKOFF": 1.0, "RETRY_COST": 10, "MAX_TOKENS": 30}


def run_of(part, requests=20, crash=False, **changes):
    """Send ten requests per second to a balancer. If `crash` is true, n2 is down from 0.5 s to 1.5 s."""
    faults = FaultSchedule(tuple(begin_and_end(0.5, 1.5, "crash", "n2")) if crash else (), 1.5)
    trial = Trial(None, workload=stream(["home"] * requests, 10, 0.05), faults=faults, settings=SETTINGS | changes)
    return trial.run(lambda settings: behind(part, settings), watch=False)


def buggy(name):
    return mutant_named("lab04", name).parts()[0]


def test_a_backend_that_is_down_is_skipped_and_used_again_after_its_restart():
    run = run_of(Balancer, crash=True)
    times = [choice.at for choice in Monitor(run).choices if choice.backend == "n2"]
    assert not [at for at in times if 1.0 < at < 1.5]
    assert max(times) > 1.5
    assert {prop.check(run).verdict for prop in (one_reply, health_checks, round_robin)} == {Verdict.HOLDS}


def test_the_margin_for_real_processes_extends_the_deadlines():
    assert not Monitor(run_of(buggy("late eviction"), crash=True, margin=0.5)).violations


def test_a_run_without_a_response_proves_nothing():
    assert one_reply.check(run_of(Balancer, service=(5.0,), requests=2)).verdict is Verdict.INCONCLUSIVE


def test_the_monitor_counts_the_retries_that_the_budget_pays_for():
    run = run_of(Retrying, requests=3, service=(5.0,), **RETRIES)
    monitor = Monitor(run, retries=True)
    assert not monitor.violations
    assert sum(map(len, monitor.backoffs.values())) == 3
    assert (len(list(run.sent(Failed))), len(list(run.sent(Response)))) == (3, 0)


@pytest.mark.parametrize("name", ["quick failover", "parked retry"])
def test_the_rule_for_backoffs_also_holds_while_backends_are_dead(name):
    def verdicts(part):
        trials = lasting_outages(Random(1), 1)
        runs = [trial.run(lambda settings: behind(part, settings), watch=False) for trial in trials]
        return {backoff.check(run).verdict for run in runs}

    assert verdicts(Retrying) == {Verdict.HOLDS}
    assert Verdict.BROKEN in verdicts(buggy(name))


@pytest.mark.slow
def test_the_pictures_name_what_they_compare():
    assert "With health checks" in repr(dead_backend())
    assert "LeastLoaded" in repr(throughput([Balancer, LeastLoaded], rates=(20,)))
    assert "p99, Balancer" in repr(latencies([Balancer], rate=20))


def with_single_timer(edits=None):
    """Return the parts of a solution that has one timer for all attempts, after these edits."""
    return listed("lab04", "single timer: with edits", SINGLE_TIMER | (edits or {})).parts()


def test_a_balancer_may_time_out_its_attempts_with_a_timer_of_its_own():
    balancer, _, retrying, _ = with_single_timer()
    assert not Monitor(run_of(balancer, service=(0.01, 5.0))).violations
    monitor = Monitor(run_of(retrying, requests=3, service=(5.0,), **RETRIES), retries=True)
    assert not monitor.violations
    assert sum(map(len, monitor.backoffs.values())) == 3


@pytest.mark.parametrize(("factor", "is_broken"), [(0.9, True), (1.7, False), (1.8, True)])
def test_a_timer_of_its_own_may_be_late_by_one_round_of_health_checks(factor, is_broken):
    balancer, *_ = with_single_timer({"self.turn = 0": f"self.turn = 0\n        self.TIMEOUT *= {factor}"})
    assert (RuleGroup.REPLY in monitor_of(run_of(balancer, service=(5.0,))).violations) == is_broken


@pytest.mark.slow
@pytest.mark.parametrize("variant", CORRECT, ids=lambda variant: variant.name)
def test_a_harmless_variant_may_retry_while_results_are_late_and_a_backend_is_down(variant):
    _, _, retrying, _ = variant.parts()
    run = run_of(retrying, crash=True, service=(0.01, 0.23), **RETRIES)
    assert retry_budget.check(run).verdict is Verdict.HOLDS


@pytest.mark.slow
@pytest.mark.parametrize("variant", CORRECT, ids=lambda variant: variant.name)
def test_a_harmless_variant_may_run_out_of_tokens_while_its_only_backend_is_down(variant):
    _, _, retrying, _ = variant.parts()
    settings = SETTINGS | RETRIES | {"TIMEOUT": 0.8, "service": (5.0,), "BACKOFF": 0.05, "MAX_TOKENS": 10}
    outage = FaultSchedule(tuple(begin_and_end(0.5, 1.5, "crash", "n2")), 1.5)
    trial = Trial(None, workload=stream(["home"] * 30, 100, 0.05), faults=outage, settings=settings)
    run = trial.run(lambda settings: behind(retrying, settings), watch=False)
    assert len(list(run.sent(Failed))) == 30
    assert backoff.check(run).verdict is not Verdict.BROKEN


def test_the_budget_applies_to_a_balancer_with_a_timer_of_its_own():
    _, _, retrying, _ = with_single_timer({PAY: ""})
    assert Monitor(run_of(retrying, service=(5.0,), **RETRIES), retries=True).violations


def test_a_real_timer_of_its_own_may_be_late():
    balancer, *_ = with_single_timer({"Sweep(), after=self.TIMEOUT": "Sweep(), after=2 * self.TIMEOUT"})
    assert not Monitor(run_of(balancer, service=(0.3,), margin=0.5)).violations


def test_a_report_about_frequent_pings_says_what_sent_them():
    balancer, *_ = listed("lab04", "three pings", {PING: f"for _ in range(3): {PING}"}).parts()
    assert "10 × `Ping`, sent by the timer `Probe`" in health_checks.check(run_of(balancer)).headline


def balance_with(first_share, keys=KEY_COUNT):
    """Check a run in which n2 gets this many of the keys, and the seven other backends divide the rest evenly."""
    choice = f"return 'n2' if int(key) < {first_share} else self.peers[1 + int(key) % 7]"
    *_, sticky = listed("lab04", f"share of {first_share}", {HASH: choice}).parts()
    workload = stream([str(key) for key in range(keys)], rate=2000, begin=0.05)
    trial = Trial(None, workload=workload, settings=SETTINGS | {"service": (0.0001,) * 8})
    return balance.check(trial.run(lambda settings: behind(sticky, settings), watch=False))


@pytest.mark.slow
@pytest.mark.parametrize(("share", "verdict"), [(8, Verdict.HOLDS), (90, Verdict.HOLDS), (91, Verdict.BROKEN)])
def test_a_share_of_the_keys_may_be_out_of_bounds_only_as_far_as_chance_explains(share, verdict):
    assert balance_with(share).verdict is verdict


@pytest.mark.slow
def test_a_report_about_an_unfair_share_lists_all_shares():
    assert "n1 sent 7 to n2, 42 to n3," in balance_with(7).headline


def test_a_selection_of_the_keys_says_nothing_about_the_shares():
    assert balance_with(20, keys=20).verdict is Verdict.INCONCLUSIVE


AGAIN_TIMER = "from ds101 import Timer\nclass Again(Timer):\n    id: int\n    attempt: int\n    key: str\n"
REPEATS_FORWARD = {
    "class Balancer(Frontend):": f"{AGAIN_TIMER}class Balancer(Frontend):",
    SET_EXPIRE: f"""{SET_EXPIRE}\
        self.set_timer(Again(request_id, attempt, key), after=self.TIMEOUT / 2)

    @on(Again)
    def repeat(self, timer):
        if backend := self.outstanding.get((timer.id, timer.attempt)):
            self.send(backend, Forward(timer.id, timer.attempt, timer.key))
""",
}


@pytest.mark.slow
def test_the_steps_accept_the_single_copy_of_a_forward_that_the_graded_checks_accept():
    lab = find_lab("lab04")
    parts = lab.parts_among(listed(lab.name, "repeats each Forward", REPEATS_FORWARD).parts())
    assert not Monitor(run_of(parts["Retrying"], requests=3, service=(5.0,), **RETRIES), retries=True).violations
    assert climb(lab, next(ladder for ladder in lab.ladders if ladder.part == "Retrying"), parts).is_complete


COMMON_BUGS = {
    "attempt zero": {"self.forward(request.id, 1)": "self.forward(request.id, 0)"},
    "pings only the living": {
        "self.broadcast(Ping())": """for peer in self.peers:
            if self.now() - self.last_pong.get(peer, 0) < 3 * self.PERIOD:
                self.send(peer, Ping())"""
    },
    "removes while looping": {
        " and self.last_pong[peer] > cutoff": "",
        "self.broadcast(Ping())": """self.broadcast(Ping())
        for peer in (alive := list(self.last_pong)):
            if self.now() - self.last_pong[peer] > 3 * self.PERIOD:
                alive.remove(peer)
                del self.last_pong[peer]""",
    },
    "counts late results": {
        "self.turn = 0": "self.turn, self.late = 0, []",
        "Response(result.value))": "Response(result.value))\n        else:\n            self.late.append(backend)",
        "key=busy.count": "key=lambda peer: busy.count(peer) - self.late.count(peer)",
    },
    "built-in hash": {"backend: stable_hash(": "backend: hash("},
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("part", "bug", "step", "headline"),
    [
        ("Balancer", "attempt zero", "Forward a request", "with attempt=0"),
        ("Balancer", "pings only the living", "Use a backend again", "no Ping to n3"),
        ("Balancer", "removes while looping", "Notice when many", "which was dead"),
        ("LeastLoaded", "counts late results", "Lower the load only once", "although the outstanding attempts were"),
        ("Sticky", "built-in hash", "Keep the keys in place", "moved from"),
    ],
)
def test_the_first_failing_step_names_a_common_bug(part, bug, step, headline):
    lab = find_lab("lab04")
    parts = lab.parts_among(listed(lab.name, bug, COMMON_BUGS[bug]).parts())
    result = climb(lab, next(ladder for ladder in lab.ladders if ladder.part == part), parts)
    assert result.ladder.steps[result.next_index].title.startswith(step)
    assert headline in result.results[result.next_index].headline
