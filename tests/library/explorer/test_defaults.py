"""With default settings, `explore` finds bugs that need a lost call, a repeated message or a late one."""

import pytest

from ds101 import Call, Message, Node, Timer, Verdict, explore, on, replay
from ds101.explorer.schedule import ImpossibleStep
from ds101.labs.checks_version import VERSIONS
from ds101.labs.specification import find_lab
from ds101.labs.stages.model_check import ModelCheckStage, NarrowModelCheckStage, explored_stages
from ds101.model.mode import NARROW_LAB_MODE
from ds101.puzzles import puzzle


class Put(Message):
    value: int


class Get(Message):
    pass


class Got(Message):
    value: int


class Done(Message):
    pass


class Retry(Timer):
    pass


# Lost calls


class TornBank(Node):
    @on(Put)
    def transfer(self, put, client):
        self.storage["checking"] = -put.value
        self.storage["savings"] = put.value
        self.audit(put, client)

    @on(Get)
    def audit(self, _, client):
        self.send(client, Got(sum(self.storage.values())))


class Bank(Node):
    @on(Put)
    def transfer(self, put, client):
        self.storage["accounts"] = (-put.value, put.value)
        self.audit(put, client)

    @on(Get)
    def audit(self, _, client):
        self.send(client, Got(sum(self.storage.get("accounts", ()))))


CALLS = [Call("n1", Put(10)), Call("n1", Get())]


def is_conserved(view):
    return all(total.body.value == 0 for total in view.sent(Got))


def transfer_and_audit():
    yield CALLS[0]
    yield CALLS[1]


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
@pytest.mark.parametrize("calls", [CALLS, transfer_and_audit], ids=["list", "generator"])
def test_a_client_calls_again_after_a_crash_within_a_handler(network, calls):
    model = {"clients": {"ada": calls}, "network": network}
    violation = explore(TornBank, 1, crashes=1, invariants=is_conserved, **model).violation
    assert "@1" in violation.schedule
    assert not is_conserved(replay(TornBank, violation.schedule, 1, **model).view)
    assert explore(Bank, 1, crashes=1, invariants=is_conserved, **model)


def test_an_explicit_budget_for_timeouts_is_kept():
    assert explore(TornBank, 1, clients={"ada": CALLS}, network="fifo", crashes=1, timeouts=0, invariants=is_conserved)


def all_gave_up(view):
    return sum(operation.outcome == "info" for operation in view.history) == 2


@pytest.mark.parametrize(
    ("model", "can_time_out"),
    [
        ({}, True),
        ({"network": "fifo", "crashes": 1}, True),
        ({"network": "multiset", "drops": 1}, True),
        ({"network": "fifo", "partitions": 1}, True),
        ({"network": "fifo", "start": "ada.invoke n1.crash n1.restart"}, True),
        ({"network": "fifo", "start": "n2.crash"}, True),
        ({"network": "fifo", "start": "cut:n1|n2"}, True),
        ({"network": "fifo", "start": "n1.crash n1.restart"}, False),
        ({"network": "fifo"}, False),
        ({"network": "multiset", "duplicates": 1}, False),
    ],
    ids=str,
)
def test_all_clients_can_time_out_if_a_call_can_be_lost(model, can_time_out):
    assert bool(explore(Bank, 2, clients={"ada": CALLS, "bob": CALLS}, goals=all_gave_up, **model)) == can_time_out


def test_default_timeouts_add_no_states_for_last_calls_and_are_no_declared_fault():
    model = {"clients": {"ada": CALLS[:1], "bob": CALLS[1:]}, "invariants": is_conserved}
    assert explore(Bank, 1, **model).states == explore(Bank, 1, timeouts=0, **model).states
    unused = explore(Bank, 1, clients={"ada": CALLS}, network="fifo", partitions=None, invariants=is_conserved)
    assert "no partition occurred" in unused.why


def test_a_generator_that_ignores_timeouts_stops_at_one():
    def careless():
        total = yield CALLS[0]
        yield Call("n1", Put(total.value))

    assert explore(Bank, 1, clients={"ada": careless}, invariants=is_conserved)
    with pytest.raises(AttributeError):
        explore(Bank, 1, clients={"ada": careless}, invariants=is_conserved, timeouts=1)


def test_a_misspelled_name_in_the_handling_of_a_timeout_is_reported():
    def misspelling():
        if (yield CALLS[0]) is None:
            yield CALS[0]  # noqa: F821

    with pytest.raises(NameError):
        explore(Bank, 1, clients={"ada": misspelling}, invariants=is_conserved)


def test_a_generator_that_retries_forever_has_a_limit_that_the_evidence_names():
    def stubborn():
        while (yield CALLS[0]) is None:
            pass

    result = explore(Bank, 1, clients={"ada": stubborn}, invariants=is_conserved)
    assert result.verdict is Verdict.HOLDS
    assert result.evidence.limiting_budgets == {"timeouts": 2}


def test_a_liveness_check_continues_after_a_lost_call():
    model = {"clients": {"ada": CALLS}, "network": "fifo", "crashes": 1, "recovers": True}
    assert "ada.timeout" in explore(TornBank, 1, eventually_always=is_conserved, **model).violation.schedule
    assert explore(Bank, 1, eventually_always=is_conserved, **model)


@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_a_liveness_check_does_not_give_up_on_a_call_that_is_answered(network):
    def all_succeed(view):
        return [operation.outcome for operation in view.history] == ["ok", "ok"]

    model = {"clients": {"ada": CALLS}, "network": network, "partitions": 1, "eventually": all_succeed}
    assert explore(Bank, 2, **model)
    assert not explore(Bank, 2, timeouts=1, **model)


# Repeated messages


class Sink(Node):
    @on(Put)
    def take(self, put, sender):
        self.last = put.value

    @on(Done)
    def ignore(self, done, sender):
        pass


class Shop(Node):
    def start(self):
        self.paid = set()

    @on(Put)
    def pay(self, order, client):
        if client not in self.paid:
            self.send("bank", order)
        self.remember(client)
        self.send(client, Done())

    def remember(self, client):
        self.paid.add(client)


class ForgetfulShop(Shop):
    def remember(self, client):
        pass


ORDER = {"ada": [Call("shop", Put(1))]}


def charges(view):
    return view.sent(Put)[1:]  # The first one is the client's order.


@pytest.mark.parametrize(
    "charges_once",
    [
        lambda view: len(charges(view)) <= 1,
        lambda view: sum(charge.body.value for charge in charges(view)) <= 1,
        lambda view: sum(sent.dst == "bank" for sent in view.sent()) <= 1,
        lambda view: len(charges(view)) != 3,
        lambda view: len(charges(view)) <= 100,
    ],
)
def test_a_repeated_charge_is_a_counterexample_that_replays(charges_once):
    nodes = {"shop": ForgetfulShop, "bank": Sink}
    violation = explore(nodes, clients=ORDER, invariants=charges_once).violation
    assert not charges_once(replay(nodes, violation.schedule, clients=ORDER).view)
    assert "collect them in a set" in violation.hint
    assert explore(nodes | {"shop": Shop}, clients=ORDER, invariants=charges_once)


def test_a_limit_that_is_not_in_the_code_of_the_property_is_exceeded_too():
    class Limiting(Sink):
        def start(self):
            self.limit = 40

    def is_within_limit(view):
        return len(charges(view)) <= view.state("bank")["limit"]

    result = explore({"shop": ForgetfulShop, "bank": Limiting}, clients=ORDER, invariants=is_within_limit)
    assert len(charges(result.violation.view)) == 41
    assert result.evidence.counted == ("Put",)


def test_a_puzzle_is_won_by_a_repeated_charge():
    model = {"clients": ORDER, "invariants": lambda view: len(charges(view)) <= 1}
    game = puzzle({"shop": ForgetfulShop, "bank": Sink}, **model)
    assert not game.play("ada.invoke").play("ada>shop.Put").is_won
    assert game.play(game.hint()).is_won


def test_a_property_that_only_iterates_holds_although_the_copies_never_end():
    def are_small(view):
        return all(charge.body.value == 1 for charge in view.sent(Put)) and len(set(view.sent(Put))) <= 2

    assert explore({"shop": ForgetfulShop, "bank": Sink}, clients=ORDER, invariants=are_small)


def test_a_count_that_never_ends_is_inconclusive():
    def answers_each_charge(view):
        return len(view.sent(Done)) == len(charges(view))

    result = explore({"shop": ForgetfulShop, "bank": Sink}, clients=ORDER, invariants=answers_each_charge, states=500)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "counts every copy" in result.why


class Repeater(Node):
    def start(self):
        self.set_timer(Retry(), 1)

    @on(Retry)
    def repeat(self, timer):
        self.send("sink", Done())
        self.set_timer(timer, 1)


def test_goals_and_liveness_properties_see_copies_too():
    def has_repeated(view):
        return len(view.sent(Done)) >= 3

    nodes = {"n1": Repeater, "sink": Sink}
    assert explore(nodes, goals=has_repeated)
    assert explore(nodes, network="fifo", eventually=has_repeated, states=500).verdict is not Verdict.BROKEN


def test_copies_are_counted_under_symmetry():
    nodes = {"n1": Repeater, "n2": Repeater, "sink": Sink}
    result = explore(nodes, symmetry=["n1", "n2"], invariants=lambda view: len(view.sent(Done)) <= 2)
    assert len(result.violation.view.sent(Done)) == 3


# Late messages


class Candidate(Node):
    def start(self):
        self.leads = False
        if "has asked" not in self.storage:
            self.storage["has asked"] = True
            self.send("voter", Get())

    @on(Done)
    def win(self, *_):
        self.leads = True


class Voter(Node):
    @on(Get)
    def consider(self, _, candidate):
        if self.storage.setdefault("vote", candidate) == candidate:
            self.send(candidate, Done())


class ForgetfulVoter(Node):
    vote = None

    @on(Get)
    def consider(self, _, candidate):
        if self.vote in (None, candidate):
            self.vote = candidate
            self.send(candidate, Done())


ELECTION = {"a": Candidate, "b": Candidate, "voter": ForgetfulVoter}


def has_one_leader(view):
    return not (view.state("a").get("leads") and view.state("b").get("leads"))


@pytest.mark.parametrize("start", [None, "a>voter.Get voter.crash"])
def test_a_request_that_outlasts_a_crash_reveals_a_forgotten_vote(start):
    model = {"crashes": 0 if start else 1, "start": start, "invariants": has_one_leader}
    violation = explore(ELECTION, **model).violation
    assert "late:b>voter.Get" in violation.schedule
    replayed = replay(ELECTION, violation.schedule)
    assert not has_one_leader(replayed.view)
    assert not any(event.kind == "drop" for event in replayed.trace)
    assert explore(ELECTION | {"voter": Voter}, **model)


def test_a_puzzle_offers_the_steps_of_the_counterexample():
    model = {"crashes": 1, "invariants": has_one_leader}
    schedule = explore(ELECTION, **model).violation.schedule
    game = puzzle(ELECTION, start=" ".join(schedule.split()[:-1]), **model)
    assert {"late:a>voter.Get", schedule.split()[-1]} <= set(game.moves)


def test_a_property_can_read_an_attribute_that_only_a_late_message_creates():
    class Surprised(Node):
        def start(self):
            self.storage["starts"] = self.storage.get("starts", 0) + 1

        @on(Get)
        def notice(self, *_):
            if self.storage["starts"] > 1:
                self.is_surprised = True

    nodes = {"a": Candidate, "voter": Surprised}
    result = explore(nodes, crashes=1, invariants=lambda view: not view.state("voter").get("is_surprised"))
    assert result.violation.schedule.endswith("late:a>voter.Get")


def test_a_message_that_is_sent_to_a_crashed_node_is_lost():
    with pytest.raises(ImpossibleStep):
        replay({"n1": Repeater, "sink": Sink}, "sink.crash n1!Retry sink.restart late:n1>sink.Done")


def test_late_messages_do_not_change_the_numbers_of_other_messages():
    class Numbering(Node):
        sent = 0

        def start(self):
            self.set_timer(Retry(), 1)

        @on(Retry)
        def send_next(self, timer):
            self.sent += 1
            self.send("sink", Put(self.sent))
            self.set_timer(timer, 1)

    def delivered(steps):
        trace = replay({"n1": Numbering, "sink": Sink}, f"n1!Retry sink.crash sink.restart n1!Retry {steps}").trace
        return [event.body["value"] for event in trace if event.kind == "deliver"]

    assert delivered("n1>sink.Put") == [2]
    assert delivered("n1!Retry n1>sink.Put:1 late:n1>sink.Put n1>sink.Put:2") == [2, 1, 3]


def test_the_narrow_model_has_none_of_these_behaviors():
    with NARROW_LAB_MODE.applied():
        assert explore(TornBank, 1, clients={"ada": CALLS}, network="fifo", crashes=1, invariants=is_conserved)
        assert explore({"n1": Repeater, "sink": Sink}, invariants=lambda view: len(view.sent(Done)) <= 1)
        assert explore(ELECTION, crashes=1, invariants=has_one_leader)


def test_only_the_stages_of_the_course_use_the_narrow_model():
    def verdict(stage_class):
        with stage_class("search", dict).mode.applied():
            return explore(ELECTION, crashes=1, invariants=has_one_leader).verdict

    assert verdict(ModelCheckStage) is Verdict.BROKEN
    assert verdict(NarrowModelCheckStage) is Verdict.HOLDS
    stages = [stage for lab in VERSIONS for prop in find_lab(lab).properties for stage in explored_stages(prop)]
    assert {type(stage) for stage in stages} == {NarrowModelCheckStage}
