"""States that differ only in their past stay distinct if an invariant reads that past."""

import pytest
from gallery import register

from ds101 import Call, Message, Node, Timer, Verdict, explore, on
from ds101.checks import CheckResult, Register, linearizable
from ds101.explorer import View


class Ask(Message):
    pass


class Vote(Message):
    pass


class Again(Timer):
    pass


class Candidate(Node):
    """A node that requests a vote at an arbitrary time, and ignores the reply."""

    def start(self):
        self.set_timer(Again(), after=1)

    @on(Again)
    def ask(self, _):
        self.send("voter", Ask())

    @on(Vote)
    def ignore(self, *_):
        """Ignore the vote, so that it leaves no trace in any node's state."""


class Voter(Node):
    """A node that votes once, but forgets its vote in a crash."""

    def start(self):
        self.voted = False

    @on(Ask)
    def vote(self, _, candidate):
        if not self.voted:
            self.voted = True
            self.send(candidate, Vote())


ELECTION = {"a": Candidate, "b": Candidate, "voter": Voter}


def one_vote(view: View) -> bool:
    """The voter votes for one candidate."""
    return len({vote.dst for vote in view.sent(Vote)}) <= 1


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_two_votes_across_a_crash_are_detected_although_no_node_remembers_the_first(network: str):
    assert explore(ELECTION, network=network, invariants=one_vote).verdict is Verdict.HOLDS
    violation = explore(ELECTION, network=network, invariants=one_vote, crashes=1).violation
    assert violation is not None
    assert violation.schedule == "a!Again a>voter.Ask voter.crash voter.restart b!Again b>voter.Ask"


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_past_votes_are_visible_even_after_their_receivers_crash(network: str):
    def both_voted_for_and_both_down(view: View) -> bool:
        return not view.is_up("a") and not view.is_up("b") and {vote.dst for vote in view.sent(Vote)} == {"a", "b"}

    result = explore(ELECTION, network=network, goals=both_voted_for_and_both_down, crashes=3)
    assert result.reached["both_voted_for_and_both_down"].steps == 8


def test_sent_messages_distinguish_states_only_if_an_invariant_reads_them():
    plain, with_sent = (
        explore(ELECTION, network="fifo", crashes=2, restarts=1, invariants=invariants)
        for invariants in ((), lambda view: bool(view.sent(Vote) or True))
    )
    assert plain.exhausted
    assert with_sent.exhausted
    assert plain.states < with_sent.states


class Get(Message):
    pass


class Got(Message):
    value: int


class RandomReplier(Node):
    """A node that replies with 0 or 1 at random, and keeps no record of the reply."""

    @on(Get)
    def answer(self, _, client):
        self.send(client, Got(self.random.choice((0, 1))))


def monotonic_reads(view: View) -> bool:
    """No client receives 0 after it has received 1."""
    values = [operation.reply.value for operation in view.history if operation.outcome == "ok"]
    return values == sorted(values)


@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_an_invariant_sees_replies_that_no_node_remembers(network: str):
    calls = {"ada": [Call("n1", Get()), Call("n1", Get())]}
    violation = explore(RandomReplier, clients=calls, network=network, invariants=monotonic_reads).violation
    assert violation is not None
    assert violation.schedule == "ada.invoke ada>n1.Get=1 n1>ada.Got ada.invoke ada>n1.Get=0 n1>ada.Got"
    assert [operation.reply for operation in violation.view.history] == [Got(1), Got(0)]


def test_histories_differ_in_the_real_time_order_of_their_operations():
    """Ada's and Bob's calls lead to states that differ only in the real-time order of the two calls."""

    class Once(RandomReplier):
        @on(Get)
        def answer(self, _, client):
            self.send(client, Got(0))

    calls = {"ada": [Call("n1", Get())], "bob": [Call("n1", Get())]}

    def order(view: View) -> str:
        completed = [operation for operation in view.history if operation.outcome == "ok"]
        if len(completed) < 2:
            return "not yet"
        first, second = completed
        if first.ended < second.began:
            return f"{first.client} first"
        return "concurrent"

    result = explore(Once, clients=calls, network="fifo", goals={
        "ada": lambda view: order(view) == "ada first",
        "bob": lambda view: order(view) == "bob first",
        "concurrent": lambda view: order(view) == "concurrent",
    })  # fmt: skip
    assert sorted(result.reached) == ["ada", "bob", "concurrent"]


def test_the_times_in_a_history_are_ordered_and_distinct():
    """In every state, operations are sorted by start time, each client's are sequential, and all times differ."""
    calls = {name: [Call("n1", Get()), Call("n1", Get())] for name in ("ada", "bob")}

    def times_are_in_order(view: View) -> bool:
        history = view.history
        assert list(history) == sorted(history, key=lambda operation: operation.began)
        for client in ("ada", "bob"):
            client_times = [
                time
                for operation in history.of(client)
                for time in (operation.began, operation.ended)
                if time is not None
            ]
            assert client_times == sorted(client_times), "a client does one thing at a time"
        all_times = [time for operation in history for time in (operation.began, operation.ended) if time is not None]
        assert len(set(all_times)) == len(all_times), "all times are distinct"
        return True

    result = explore(RandomReplier, clients=calls, network="fifo", invariants=times_are_in_order, timeouts=1)
    assert (result.verdict, result.exhausted) == (Verdict.HOLDS, True)


REGISTER = Register(read=register.Get, write=register.Put, initial=0)


def is_linearizable(view: View) -> CheckResult:
    return linearizable(view.history, REGISTER)


def test_a_history_that_is_not_linearizable_is_found_and_explained():
    calls = {"ada": [Call("n1", register.Put(1))], "bob": [Call("n3", register.Get())]}
    result = explore(register.ReadsTooFew, 3, clients=calls, network="fifo", invariants=is_linearizable)
    violation = result.violation
    assert violation is not None
    assert violation.steps == 8
    assert linearizable(violation.view.history, REGISTER).verdict is Verdict.BROKEN
    assert violation.why
    correct = explore(register.Register, 3, clients=calls, network="fifo", invariants=is_linearizable)
    assert (correct.verdict, correct.exhausted) == (Verdict.HOLDS, True)
