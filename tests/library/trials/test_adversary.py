"""The adversary finds bugs from outcomes alone, and its trials replay and shrink like any others."""

from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from autograder.mutants import alternative, correct_solutions, mutant_named, parts_of
from ds101 import Call, Cluster, Message, Mistake, Node, Verdict, on
from ds101.checks.result import first_broken
from ds101.labs.lab13.analysis.checks import check_history
from ds101.labs.lab13.given import Reply, Request
from ds101.labs.lab13.harness import nodes_of
from ds101.labs.lab13.scenarios.systems import store
from ds101.model.mode import LAB_MODE
from ds101.trials import Adversary, Counterexample, Service, Trial, available, first_failure, shrink_trial
from ds101.trials.scripts.script import (
    AwaitReplies,
    Connect,
    CrashAt,
    Insist,
    Lose,
    LoseValue,
    Script,
    Send,
    Separate,
    Wait,
)
from ds101.trials.trial import trial_from


@pytest.fixture(autouse=True)
def any_design():
    with LAB_MODE.applied():
        yield


def raft(source):
    return nodes_of("CompactStore")({"CompactStore": parts_of("lab13", source, "adversary")[-1]})


def buggy_raft(name):
    return raft(mutant_named("lab13", name).source())


def trials(count, seed=1):
    return Adversary(lambda random: store(random, compacts=True), count)(Random(seed))


def has_right_outcomes(run):
    return first_broken(check_history(run), available(run))


def events_of(run):
    return [(event.kind, event.at, event.node, event.type, event.body) for event in run.trace if event.kind != "change"]


class Put(Message):
    number: int


class Done(Message):
    pass


class Silent(Node):
    @on(Put)
    def put(self, request, client):
        pass


class Echo(Node):
    @on(Put)
    def put(self, request, client):
        self.send(client, Done())


def service(**changes):
    fields = {"nodes": 3, "unit": 1.0, "write": lambda *_: Put(1), "read": lambda *_: Put(0), "replies": [Done]}
    return lambda random: Service(**fields | changes)


def scripted(*steps):
    return Trial(3, script=Script(("Done",), 1.0, steps))


@pytest.mark.extended
def test_each_trial_replays_exactly_from_its_line_even_without_watching():
    nodes = nodes_of("CompactStore")({"CompactStore": alternative("lab13", 3)[-1]})
    kinds = set()
    for trial in trials(20):
        run = trial.run(nodes)
        decoded = trial_from(trial.line(), nodes)
        assert decoded == trial
        assert events_of(decoded.run(nodes, watch=False)) == events_of(run)
        kinds |= {type(step) for step in trial.script.steps}
    assert CrashAt in kinds
    assert len(kinds) == 11


def test_recording_state_changes_does_not_affect_the_decisions():
    nodes = raft(correct_solutions("lab13")["reference"])
    for watched, unwatched in zip(trials(8), trials(8), strict=True):
        watched.run(nodes)
        unwatched.run(nodes, watch=False)
        assert watched.line() == unwatched.line()


@pytest.mark.extended
@pytest.mark.slow
def test_a_correct_store_passes_every_subsequence_of_a_script(count):
    nodes, random = raft(correct_solutions("lab13")["reference"]), Random(1)
    for trial in trials(count(4, 15)):
        trial.run(buggy_raft("counts only itself"), watch=False)
        kept = trial.script.with_steps(step for step in trial.script.steps if random.random() < 0.7)
        run = replace(trial, script=kept, n=3).run(nodes, watch=False)
        assert run.error is None
        assert has_right_outcomes(run).verdict is not Verdict.BROKEN


# One design has a free-running timer, and the other has leader stickiness.
@pytest.mark.in_ci("alternative 3", "CheckQuorum")
@pytest.mark.slow
@pytest.mark.parametrize("design", ["alternative 3", "pre-vote with a clock", "pre-vote and CheckQuorum"])
def test_the_leader_changes_whatever_the_timers_are_for(design):
    nodes = raft(correct_solutions("lab13")[design])
    for trial in trials(5):
        run = trial.run(nodes, watch=False)
        assert len({event.src for event in run.trace if event.type == "AppendEntries"}) > 1
        assert available(run)


# These bugs need a reboot, a partition and a crash within a handler. A digest in test_seed_stability.py also pins the
# decisions of the tactics.
@pytest.mark.in_ci("vote not restored", "local reads", "installs in two writes")
@pytest.mark.in_make_test("vote not restored", "local reads")
@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "vote not restored",
        "always truncates",
        "commits old entries",
        "local reads",
        "snapshot without sessions",
        "installs in two writes (free-running timer)",
        "counts a sent snapshot (free-running timer)",
    ],
)
def test_each_tactic_finds_its_bug_from_the_outcomes(name):
    nodes = buggy_raft(name)
    runs = (trial.run(nodes, watch=False) for trial in trials(150))
    assert any(run.error or has_right_outcomes(run).verdict is Verdict.BROKEN for run in runs)


@pytest.mark.extended
@pytest.mark.slow
def test_a_failure_shrinks_replays_and_opens_in_the_debugger():
    nodes = buggy_raft("no election restriction")
    found = first_failure(nodes, check_history, trials(50))
    shrunk = Counterexample.of(found.trial, nodes, check_history, safety=True, most_runs=40)
    assert len(shrunk.trial.script.steps) <= 15 < len(found.trial.script.steps)
    assert Counterexample.replay(shrunk.line(), nodes, check_history)
    assert not Counterexample.replay(shrunk.line(), raft(correct_solutions("lab13")["reference"]), check_history)
    assert shrunk.debug().leads


def test_a_store_is_unavailable_only_after_the_whole_deadline_even_when_shrunk():
    found = first_failure(Silent, available, Adversary(service(), 1)(Random(1)))
    assert found.verdict is Verdict.BROKEN
    shrunk = shrink_trial(found.trial, Silent, available, most_runs=60)
    assert [type(step) for step in shrunk.script.steps] == [Send, Insist]
    (audit,) = shrunk.run(Silent).audits
    assert audit.ended - audit.began >= 60


def test_a_store_that_keeps_stalling_is_not_waited_for_again():
    runs = [trial.run(Silent) for trial in Adversary(service(), 5)(Random(1))]
    assert [available(run).verdict for run in runs] == 3 * [Verdict.BROKEN] + 2 * [Verdict.INCONCLUSIVE]


def test_a_minority_never_has_to_reply():
    run = scripted(Send("n1", "ada", 1, Put(1)), Insist(60.0, ("n1",), ("ada",))).run(Silent)
    assert available(run).verdict is Verdict.INCONCLUSIVE


def test_a_client_sends_its_next_request_only_after_a_reply():
    trial = scripted(Connect(("n1",)), Send("n1", "ada", 1, Put(1)), AwaitReplies(1.0), Send("n1", "ada", 2, Put(2)))
    assert len(trial.run(Silent).history) == 1
    assert len(trial.run(Echo).history) == 2


class Relay(Node):
    @on(Put)
    def put(self, request, sender):
        if sender not in self.peers:
            self.broadcast(request)


def relayed(*steps):
    trace = trial_from(scripted(*steps, Wait(1.0)).line(), Relay).run(Relay).trace
    deliveries = [event for event in trace if event.kind == "deliver" and event.src in trace.nodes]
    return sorted((event.body["number"], event.dst) for event in deliveries)


def test_a_third_node_still_reaches_two_nodes_that_are_separated():
    sends = Send("n1", "ada", 1, Put(1)), Send("n3", "bob", 1, Put(3))
    assert relayed(Separate(("n1",), ("n2",)), *sends) == [(1, "n3"), (3, "n1"), (3, "n2")]
    assert relayed(Separate(("n1",), ("n2",)), Connect(("n1",)), *sends) == [(3, "n2")]


def test_only_the_messages_that_contain_a_value_are_lost_until_the_losses_end():
    sends = Send("n1", "ada", 1, Put(7)), Send("n1", "bob", 1, Put(8))
    assert relayed(LoseValue("7"), *sends) == [(8, "n2"), (8, "n3")]
    assert len(relayed(LoseValue("7"), Lose(()), *sends)) == 4


def test_an_exception_in_a_request_handler_breaks_the_trial_and_replays():
    class Failing(Node):
        @on(Put)
        def put(self, request, client):
            raise KeyError(request.number)

    found = first_failure(Failing, available, Adversary(service(), 1)(Random(1)))
    assert "KeyError" in found.answer.headline
    assert Counterexample.replay(found.trial.line(), Failing, available)


class Redirect(Message):
    pass


class Stored(Done):
    pass


class FixedLeader(Node):
    """Only n2 replies, and it shows no sign of being the leader."""

    @on(Put)
    def put(self, request, client):
        self.send(client, Stored() if self.id == "n2" else Redirect())


def test_a_leader_that_sends_nothing_on_its_own_is_found_by_a_request():
    runs = [trial.run(FixedLeader) for trial in Adversary(service(deadline=20), 30)(Random(1))]
    writes = [call for run in runs[5:] for call in run.history if call.request == Put(1)]
    counts = Counter(call.node for call in writes)
    assert counts["n2"] > 1.5 * max(counts["n1"], counts["n3"])  # A third of the majorities lack n2.


def test_a_subclass_of_a_reply_completes_a_request_but_a_redirect_does_not():
    trial = scripted(Send("n1", "ada", 1, Put(1)), Insist(60.0, ("n1", "n2", "n3"), ("ada",)))
    found = first_failure(FixedLeader, available, [trial])
    assert found
    assert (found.evidence.completed, found.evidence.operations) == (1, 3)


def test_the_report_of_a_stall_names_the_responses_and_ends_soon_after_the_last_fault():
    trial = scripted(Send("n1", "ada", 1, Put(1)), Insist(60.0, ("n1", "n3"), ("ada",)))
    result = Counterexample.as_it_is(trial, FixedLeader, available).explain()
    assert "It received only Redirect" in result.headline
    assert result.trace[-1].at <= 2


def test_a_trial_has_no_line_before_it_has_run():
    with pytest.raises(Mistake, match="when it first runs"):
        next(trials(1)).line()


def test_nodes_can_have_names_and_classes_of_their_own():
    nodes = {"a": Echo, "b": Echo, "c": Silent}
    assert first_failure(nodes, available, Adversary(service(nodes=list(nodes)), 3)(Random(1)))


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"nodes": 2}, "at least 3"),
        ({"nodes": ["a", "a", "b"]}, "different names"),
        ({"unit": 0}, "above 0"),
        ({"deadline": -1}, "above 0"),
        ({"deadline": 1}, "at least 20 units"),
        ({"nodes": ["a", "b", "c"]}, "class of each one"),
        ({"write": Request}, "Use a function"),
        ({"read": lambda key: Put(0)}, "client, number, key"),
        ({"replies": Reply}, "Use a list"),
        ({"replies": []}, "Use a list"),
        ({"read": lambda *_: "get", "write": lambda *_: "put"}, "Message"),
    ],
)
def test_an_invalid_service_is_refused(changes, message):
    with pytest.raises(Mistake, match=message):
        first_failure(Echo, available, Adversary(service(**changes), 1)(Random(1)))


def test_a_script_excludes_a_workload():
    with pytest.raises(Mistake, match="cannot also have"):
        replace(scripted(), workload={"ada": [Call("n1", Put(1))]}).run(Echo)


@pytest.mark.cluster
def test_a_script_cannot_run_on_real_processes():
    with pytest.raises(Mistake, match="only in a simulation"):
        scripted().run(Echo, Cluster)
