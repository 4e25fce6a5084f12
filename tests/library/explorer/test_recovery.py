"""With `recovers=True`, partitions heal and crashed nodes restart. Without it, a report says which fault never ends."""

import pickle

import pytest

from ds101 import Message, Mistake, Node, Timer, Verdict, explore, on, puzzle
from ds101.explorer import random_walk, replay
from ds101.explorer.spaces import resending
from ds101.model.mode import LAB_MODE

both_kinds = pytest.mark.parametrize("kind", ["eventually", pytest.param("eventually_always", marks=pytest.mark.soak)])


@pytest.fixture(autouse=True)
def early_bound(monkeypatch):
    monkeypatch.setattr(resending, "STATES_BEFORE_BOUND", 200)
    monkeypatch.setattr(random_walk, "MAX_WALKS", 3)
    monkeypatch.setattr(resending, "BOUNDS", (2,))


class Job(Message):
    pass


class Retry(Timer):
    pass


class Resumes(Node):
    def start(self):
        self.set_timer(Retry(), 1)

    @on(Retry)
    def resend(self, timer):
        self.send("worker", Job())
        self.set_timer(timer, 1)


class SendsOnce(Resumes):
    def resend(self, timer):
        self.send("worker", Job())


class ForgetsToResume(Resumes):
    def start(self):
        if "started" in self.storage:
            self.resume()
        else:
            self.storage["started"] = True
            super().start()

    def resume(self):
        pass


class FailsToResume(ForgetsToResume):
    def resume(self):
        raise ValueError("The disk is full.")


class DrawsToResume(ForgetsToResume):
    def resume(self):
        self.token = self.random.getrandbits(64)
        self.set_timer(Retry(), 1)


class Worker(Node):
    @on(Job)
    def work(self, job, sender):
        self.storage["done"] = True


def done(view):
    return "done" in view.storage("worker")


def model(outbox, kind="eventually", **options):
    nodes = {"outbox": outbox, "worker": Worker}
    return {"nodes": nodes, "network": "fifo", "recovers": True, "states": 1_000, kind: done} | options


@both_kinds
@pytest.mark.parametrize(
    ("wrong", "faults"),
    [
        (SendsOnce, {"partitions": 1}),
        (SendsOnce, {"partitions": 1, "crashes": 1, "network": "multiset"}),
        (SendsOnce, {"start": "cut:outbox|worker"}),
        (ForgetsToResume, {"crashes": 1, "restarts": 1}),
        (ForgetsToResume, {"crashes": 2}),
        (ForgetsToResume, {"start": "outbox.crash worker.crash"}),
    ],
)
def test_only_recovery_tells_the_right_sender_from_a_wrong_one(wrong, faults, kind):
    assert not explore(**model(Resumes, kind, recovers=False, **faults))
    assert explore(**model(Resumes, kind, **faults))
    violation = explore(**model(wrong, kind, **faults)).violation
    assert violation.kind == kind
    assert len(violation.view.up) == 2
    assert violation.lasting_faults == ""


@both_kinds
@pytest.mark.parametrize(("crashes", "restarts"), [(1, 0), (2, 1), (None, 1)])
def test_a_run_still_counts_when_its_restarts_are_used_up(crashes, restarts, kind):
    violation = explore(**model(Resumes, kind, crashes=crashes, restarts=restarts)).violation
    assert violation.schedule.count(".restart") == restarts
    assert violation.lasting_faults.endswith(f"assumes recovery, remove the limit restarts={restarts}.")


@pytest.mark.parametrize("budget", ["crashes", "partitions"])
def test_unlimited_faults_can_recur_forever(budget):
    violation = explore(**model(Resumes, **{budget: None})).violation
    assert violation.lasting_faults.startswith(f"New {budget} keep occurring.")
    assert violation.lasting_faults.endswith(f"such as {budget}=2.")


@both_kinds
def test_a_search_without_a_fair_run_is_inconclusive(kind):
    unexplored = model(DrawsToResume, kind, start="outbox.crash")
    assert explore(**unexplored).verdict is Verdict.INCONCLUSIVE
    with LAB_MODE.applied():  # A lab tries no sample of the draw.
        assert explore(**unexplored).verdict is Verdict.INCONCLUSIVE
    result = explore(**model(FailsToResume, kind, start="outbox.crash", prunes=lambda view: True))
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "could not continue a run in which outbox" in result.why


def test_a_restart_that_fails_is_a_violation():
    assert explore(**model(FailsToResume, crashes=1)).violation.kind == "died"


def test_neither_a_prune_nor_a_limit_turns_a_missing_recovery_into_a_pass():
    assert not explore(**model(ForgetsToResume, crashes=1, prunes=lambda view: len(view.up) < 2))
    assert explore(**model(ForgetsToResume, crashes=1, states=1)).verdict is Verdict.INCONCLUSIVE


def test_recovery_does_not_affect_a_search_for_safety():
    options = model(SendsOnce, eventually=(), invariants=lambda view: True, crashes=1, partitions=1)
    assert explore(**options) == explore(**options | {"recovers": False})


@pytest.mark.parametrize(
    ("faults", "fact", "remedy"),
    [
        ({"partitions": 1}, "the partition never heals", ""),
        ({"crashes": 1}, "outbox stays down forever", ""),
        ({"crashes": 1, "restarts": 0}, "outbox stays down forever", " and remove the limit restarts=0"),
        (
            {"start": "outbox.crash worker.crash cut:outbox|worker"},
            "outbox and worker stay down forever, and the partition never heals",
            "",
        ),
    ],
)
def test_a_counterexample_names_the_fault_that_never_ends_and_the_remedy(faults, fact, remedy):
    result = explore(**model(Resumes, recovers=False, **faults))
    for report in (repr(result), str(result.violation), result._repr_mimebundle_()["text/html"]):
        expected = f"In this run, {fact}. If your system model assumes recovery, pass recovers=True{remedy}"
        assert expected in " ".join(report.split())


def test_a_saved_counterexample_replays_without_the_option():
    options = model(SendsOnce, partitions=1)
    violation = pickle.loads(pickle.dumps(explore(**options).violation))
    assert violation.schedule.endswith("heal")
    assert not done(replay(options["nodes"], violation.schedule, network="fifo").view)


@pytest.mark.parametrize("moves", ["outbox.crash", "cut:outbox|worker outbox!Retry outbox!Retry"])
@pytest.mark.parametrize("recovers", [False, True])
def test_a_permanent_fault_wins_a_puzzle_only_without_recovery(moves, recovers):
    game = puzzle(**model(Resumes, crashes=1, partitions=1, recovers=recovers))
    assert game.play(moves).is_won is not recovers


def test_a_restart_that_does_not_resume_wins_a_puzzle():
    assert puzzle(**model(ForgetsToResume, crashes=1)).play("outbox.crash outbox.restart").is_won


@pytest.mark.parametrize("function", [explore, puzzle])
@pytest.mark.parametrize("value", [2, "no", ["outbox"], None])
def test_recovers_must_be_a_bool(function, value):
    with pytest.raises(Mistake, match=r"recovers=.* is invalid\. Pass True or False"):
        function(**model(Resumes, recovers=value))
