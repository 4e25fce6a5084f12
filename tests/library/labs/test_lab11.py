"""The checks of lab 11 on handwritten runs, and the lab's diagram."""

from random import Random

import pytest

from autograder.mutants import mutant_named, reference
from ds101 import Call, on
from ds101.labs.lab11 import (
    LAB,
    Add,
    Count,
    Done,
    Gossip,
    Look,
    Peer,
    Remove,
    Round,
    Seen,
    Tell,
    Total,
    counted_twice,
    spread,
)
from ds101.labs.lab11.analysis import expectations, format_items, overdue_request
from ds101.labs.lab11.ladder import TALLY_LADDER
from ds101.labs.lab11.properties import (
    add_wins,
    counter_convergence,
    dissemination,
    message_complexity,
    observed_remove,
)
from ds101.labs.lab11.scenarios import AUDITOR
from ds101.labs.ladders.climb import climb
from ds101.trials import Trial
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.verdict import Verdict

Rumor, Tally, Basket = reference("lab11")


def run_of(part, *calls, fault=()):
    """Run these calls on two nodes. `fault` is the verb and the arguments of a fault that lasts for two seconds."""
    faults = FaultSchedule(tuple(begin_and_end(0.0, 2.0, *fault)) if fault else (), 2.0)
    audit = {AUDITOR: [Call("n1", Look()), Call("n2", Look())]}
    trial = Trial(2, workload={"ada": calls}, faults=faults, settings={"PERIOD": Peer.PERIOD}, settle=3.0, audit=audit)
    return trial.run(part, watch=False)


@pytest.mark.parametrize(("per_round", "verdict"), [(2, Verdict.HOLDS), (3, Verdict.BROKEN)])
def test_a_node_may_send_two_messages_per_round_but_not_three(per_round, verdict):
    class Chatty(Rumor):
        @on(Round)
        def gossip(self, timer):
            for _ in range(per_round):
                self.broadcast(Gossip(self.state))
            self.set_timer(timer, after=self.PERIOD)

    assert message_complexity.check(run_of(Chatty)).verdict is verdict


def test_a_calm_period_does_not_make_up_for_the_messages_during_a_partition():
    class Anxious(Rumor):
        def gossip(self, timer):
            for _ in range(3 if self.now() < 3.0 else 0):
                self.broadcast(Gossip({}))
            self.set_timer(timer, after=self.PERIOD)

    assert message_complexity.check(run_of(Anxious, fault=PARTITION)).headline.splitlines() == [
        "In the 30 rounds that began at 0.00 s, n1 sent 87 messages, but its limit was 60.",
        "87 × `Gossip`, sent by the timer `Round`",
    ]


def test_a_node_may_reply_to_all_the_gossip_that_waited_during_its_pause():
    class PushPull(Rumor):
        def listen(self, gossip, peer):
            if gossip.state is not None:
                self.send(peer, Gossip(None))

    faults = FaultSchedule(tuple(begin_and_end(0.0, 20.0, "pause", "n1")), 20.0)
    trial = Trial(2, faults=faults, settings={"PERIOD": Peer.PERIOD}, settle=3.0)
    assert message_complexity.check(trial.run(PushPull, watch=False)).verdict is Verdict.HOLDS


def test_push_pull_passes_even_if_one_node_must_reply_three_times_as_often_as_expected():
    class Popular(Rumor):
        def gossip(self, timer):
            self.send(min(self.peers), Gossip({}))
            self.set_timer(timer, after=self.PERIOD)

        def listen(self, gossip, peer):
            if gossip.state is not None:
                self.send(peer, Gossip(None))

    trial = Trial(4, settings={"PERIOD": Peer.PERIOD}, seconds=6.0)
    assert message_complexity.check(trial.run(Popular, watch=False)).verdict is Verdict.HOLDS


def test_the_hint_for_a_node_that_waits_for_a_peer_after_a_restart_names_that_cause():
    class Waiting(Tally):
        def start(self):
            super().start()
            self.is_waiting = bool(self.state)

        def show(self, look, client):
            if not self.is_waiting:
                super().show(look, client)

    result = climb(LAB, TALLY_LADDER, {"Tally": Waiting}).results[-1]
    assert result.headline == "After its restart, n1 sent no reply to the Look."


def test_an_addition_that_has_not_spread_is_shown_with_a_node_that_has_it_and_the_long_partition():
    class Quiet(Basket):
        def gossip(self, timer):
            pass

    faults = FaultSchedule(tuple(begin_and_end(0.0, 5.0, *PARTITION)), 5.0)
    audit = {AUDITOR: [Call("n1", Look()), Call("n2", Look())]}
    trial = Trial(2, workload={"ada": [ADD]}, faults=faults, settings={"PERIOD": Peer.PERIOD}, settle=3.0, audit=audit)
    result = add_wins.check(trial.run(Quiet, watch=False))
    assert result.headline.endswith(" n1 still lists the item.\nA partition lasted 50 rounds.")


class Deferring(Tally):
    """A counter that acknowledges a count only when the next gossip arrives."""

    client = None

    def count(self, count, client):
        self.client = client

    def listen(self, gossip, peer):
        if self.client:
            self.send(self.client, Done())
        self.client = None


def test_a_reply_is_due_during_a_partition():
    result = counter_convergence.check(run_of(Deferring, Call("n1", Count(0), 3.0), fault=PARTITION))
    assert result.headline == "n1 received Count at 0.00 s, and had not replied two rounds later."


@pytest.mark.parametrize(("outage", "is_overdue"), [("pause", True), ("crash", False)])
def test_a_pause_postpones_a_reply_and_only_a_crash_excuses_it(outage, is_overdue):
    faults = (*begin_and_end(0.0, 3.0, *PARTITION), *begin_and_end(0.1, 1.0, outage, "n1", number=2))
    workload = {"ada": [Call("n1", Count(0), 0.5)]}
    trial = Trial(2, workload=workload, faults=FaultSchedule(faults, 3.0), settings={"PERIOD": Peer.PERIOD}, settle=1.0)
    assert (overdue_request(trial.run(Deferring, watch=False)) is not None) is is_overdue


def test_a_total_includes_the_counts_that_its_own_node_has_acknowledged():
    class Lagging(Tally):
        def show(self, look, client):
            self.send(client, Total(5 if self.now() > 2.0 else 0))

    result = counter_convergence.check(run_of(Lagging, Call("n1", Count(5)), Call("n1", Look()), fault=PARTITION))
    assert result.headline == "n1 reports 0, but the acknowledged counts add up to 5."


def test_news_that_does_not_spread_breaks_dissemination():
    assert dissemination.check(run_of(Rumor, Call("n1", Tell("fire")))).verdict is Verdict.HOLDS
    result = dissemination.check(run_of(Silent, Call("n1", Tell("fire"))))
    assert result.headline == "40 rounds after n1 received 'fire', 1 of 2 nodes did not list it: n2."


@pytest.mark.parametrize("crash", ["crash before", "crash after"])
def test_an_unacknowledged_count_may_or_may_not_take_effect(crash):
    run = run_of(Tally, Call("n1", Count(100)), Call("n2", Count(-7), 0.1), fault=(crash, "n2", "Count"))
    assert run.history[-1].reply.amount == (100 if crash == "crash before" else 93)
    assert counter_convergence.check(run).verdict is Verdict.HOLDS


def test_a_basket_that_never_acknowledges_a_removal_earns_no_points_for_removals():
    class Taciturn(Basket):
        @on(Remove)
        def remove(self, remove, client):
            self.learn({tag: None for tag, item in self.state.items() if item == remove.item})

    # The read at n2 lacks tea because of the partition, so it is not evidence of a removal.
    calls = [Call("n2", Add("milk")), Call("n1", Add("tea")), Call("n2", Look()), Call("n1", Remove("tea"))]
    assert observed_remove.check(run_of(Basket, *calls, fault=PARTITION)).verdict is Verdict.HOLDS
    result = observed_remove.check(run_of(Taciturn, *calls, fault=PARTITION))
    assert (result.verdict, result.headline) == (Verdict.BROKEN, UNANSWERED_REMOVAL)


UNANSWERED_REMOVAL = "n1 received Remove at 0.01 s, and had not replied two rounds later."
PARTITION = ("partition", ["n1"], ["n2"])
ADD, REMOVE, READ = Call("n1", Add("tea")), Call("n2", Remove("tea"), after=1.0), Call("n2", Look(), after=0.5)


@pytest.mark.parametrize(
    ("calls", "fault", "is_required", "is_allowed"),
    [
        pytest.param([ADD], (), True, True, id="no removal"),
        pytest.param([ADD, REMOVE], PARTITION, True, True, id="concurrent removal"),
        pytest.param([ADD, REMOVE], (), False, True, id="the removal may have observed the addition"),
        pytest.param([ADD, READ, REMOVE], (), False, False, id="a read revealed the addition"),
        pytest.param([ADD, Call("n1", Remove("tea"))], PARTITION, False, False, id="removal at the same node"),
        pytest.param([ADD, Call("n2", Remove("tea"), after=3.5)], (), False, False, id="the addition had spread"),
    ],
)
def test_the_model_constrains_a_read_only_where_the_trace_decides_it(calls, fault, is_required, is_allowed):
    *_, last = expectations(run_of(Basket, *calls, fault=fault))
    assert ("tea" in last.required, "tea" in last.allowed) == (is_required, is_allowed)


@pytest.mark.slow
def test_one_trial_exposes_a_limit_on_tombstones():
    mutant = mutant_named("lab11", "bounded tombstones")
    (prop,) = map(LAB.property, mutant.breaks)
    (stage,) = (stage for stage in prop.data["stages"] if stage.name == "Basket, long history")
    (trial,) = stage.trials(Random(1), 1)
    for parts, verdict in ((mutant.parts(), Verdict.BROKEN), ((Rumor, Tally, Basket), Verdict.HOLDS)):
        run = stage.run(stage.nodes(LAB.parts_among(parts)), trial)
        assert (run.error, prop.check(run).verdict) == (None, verdict)


def test_a_long_list_of_items_is_abbreviated_but_keeps_the_important_ones():
    assert format_items("cab", important="c") == "'a', 'b', 'c'"
    text = format_items("abcdefghijklmnop", important="p")
    assert text.startswith("'p', 'a', 'b', ")
    assert text.endswith("'k' and 4 more")


def test_the_diagram_shows_double_counting_only_in_the_bad_run() -> None:
    picture = counted_twice()
    bad, good = "\n".join(picture.text).split("Sending the state")
    assert ("Total(amount=200)" in bad, "Total(amount=100)" in good) == (True, True)


class Silent(Peer):
    """A node that records the news but never gossips."""

    knows = False

    @on(Tell)
    def hear(self, tell: Tell, client: str) -> None:
        self.knows = True
        self.send(client, Done())

    @on(Look)
    def show(self, look: Look, client: str) -> None:
        self.send(client, Seen(["fire"] if self.knows else []))


def test_the_experiment_ends_even_if_the_news_never_spreads() -> None:
    rounds, informed = spread(Silent, (4,)).text
    assert (rounds.split()[-1], informed.split()[-1]) == ("30", "1")


def looks_in(result):
    return [subject.node for subject in result.about if isinstance(getattr(subject, "request", None), Look)]


def test_a_lost_addition_is_shown_with_the_read_that_made_its_removal_futile():
    class Hiding(Basket):
        @on(Look)
        def show(self, look, client):
            items = {item for item in self.state.values() if item is not None and self.id == "n1"}
            self.send(client, Seen(sorted(items)))

    calls = [ADD, Call("n2", Look(), after=1.0), Call("n2", Remove("tea"), after=0.0)]
    result = add_wins.check(run_of(Hiding, *calls))
    assert "n2 did not list the item just before its Remove" in result.headline
    assert looks_in(result) == ["n1", "n2"]


def test_a_removed_item_is_shown_with_the_read_that_revealed_it():
    class Keeping(Basket):
        @on(Remove)
        def remove(self, remove, client):
            self.send(client, Done())

    result = observed_remove.check(run_of(Keeping, ADD, READ, Call("n2", Remove("tea"))))
    assert looks_in(result) == ["n1", "n2"]
