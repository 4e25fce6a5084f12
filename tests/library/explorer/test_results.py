"""The results of a search: their summaries, limits, shortest counterexamples, schedules and traces."""

import io
import subprocess
import sys
from typing import Any

import pytest
from gallery import commit, election, paxos
from paths import SUPPORT
from rich.console import Console

from ds101 import Call, Message, Mistake, Node, Timer, Verdict, explore, on
from ds101.explorer import View, replay
from ds101.explorer.limits import Limits, Progress
from ds101.explorer.trace_builder import STEP
from ds101.processes.progress import redirect_progress


class Add(Message):
    amount: int


class Tick(Timer):
    pass


class Adder(Node):
    def start(self):
        self.sum = 0

    @on(Add)
    def add(self, add, client):
        self.sum += add.amount
        self.log(f"the sum is {self.sum}")
        print("added")
        self.send(client, Add(self.sum))


class Counter(Node):
    """A node that counts forever."""

    STEP = 1

    def start(self):
        self.count = 0
        self.set_timer(Tick(), after=1)

    @on(Tick)
    def tick(self, _):
        self.count += self.STEP
        self.set_timer(Tick(), after=1)


def below(limit: int) -> Any:
    def stays_below(view: View) -> bool:
        """No counter reaches the limit."""
        return all(view.state(node)["count"] < limit for node in view.nodes)

    return stays_below


def counts_to(limit: int) -> Any:
    return lambda view: any(view.state(node)["count"] >= limit for node in view.nodes)


# Summaries


def test_every_result_has_a_one_line_repr():
    both = {"a leader": election.a_leader_is_elected, "the moon": lambda view: False}
    results = [
        explore(Counter, timers=3),
        explore(Counter, depth=3),
        explore(Counter, states=100),
        explore(Counter, invariants=below(3)),
        explore(Counter, goals={"five": counts_to(5)}),
        explore(election.Election, 3, timers=1, goals=both),
        explore(Counter, timers=3, prunes=counts_to(2)),
    ]
    assert [repr(result) for result in results] == [
        "Exploration(holds: all 4 states, 3 steps deep; runs were limited to timers=3; every handler ran)",
        "Exploration(inconclusive: 4 states, 3 steps deep; the depth limit of 3 was reached)",
        "Exploration(inconclusive: 100 states, 99 steps deep; the limit of 100 states was reached. "
        "The attribute Counter.count keeps growing. Give it a maximum, or limit the runs with timers= or prunes=)",
        'Exploration(broken: the invariant "stays below" does not hold, after 4 events; 4 states)',
        "Exploration(holds: five reached; 6 states, 5 steps deep; every handler ran)",
        "Exploration(broken: the moon can't be reached; all 25 states, 4 steps deep; "  # 1 + 3 * 8
        "runs were limited to timers=1; every handler ran)",
        "Exploration(holds: all 3 states, 2 steps deep, 1 of them pruned; every handler ran)",
    ]


# Limits


def test_a_search_that_reaches_its_state_limit_is_inconclusive_and_reports_its_progress():
    result = explore(Counter, 3, states=2_000, invariants=below(1_000))
    assert result.verdict is Verdict.INCONCLUSIVE
    assert not result.exhausted
    assert 2_000 <= result.states < 3_000
    assert result.depth == 21  # Three counters can add up to at most 21 in 2,024 ways.
    with pytest.raises(ValueError, match="neither true nor false"):
        bool(result.verdict)


def test_states_found_just_before_the_state_limit_are_still_checked():
    """The violation is among the last states found, one step deeper than the states that were expanded."""
    result = explore(Counter, 2, states=56, invariants=below(10))
    assert result.verdict is Verdict.BROKEN
    assert result.violation is not None
    assert result.violation.steps == 10


def test_reaching_the_depth_limit_is_inconclusive_unless_there_are_no_deeper_states():
    assert explore(Counter, timers=3, depth=2).why == "the depth limit of 2 was reached"
    assert explore(Counter, timers=3, depth=3).exhausted
    assert explore(Counter, depth=5, invariants=below(6)).verdict is Verdict.INCONCLUSIVE
    assert explore(Counter, depth=5, invariants=below(5)).verdict is Verdict.BROKEN


def test_a_search_with_a_zero_time_limit_stops_immediately():
    result = explore(Counter, 3, seconds=0)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.why == "the time limit of 0 s was reached"


@pytest.mark.extended
@pytest.mark.slow
def test_memory_is_bounded():
    """Each state holds more data than the last, so the search must stop at its memory limit."""

    class Hoards(Counter):
        @on(Tick)
        def tick(self, _):
            self.count += 1
            self.hoard = bytes(self.count * 100_000)
            self.set_timer(Tick(), after=1)

    result = explore(Hoards, 2, memory=60_000_000)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.why.startswith("the memory limit of 60 MB was reached. The attribute Hoards.")


UNDER_ULIMIT = """
import resource, sys, psutil
sys.path.insert(0, sys.argv[1])
from ds101 import explore
from gallery import election

allowed = psutil.Process().memory_info().vms + 100_000_000
resource.setrlimit(resource.RLIMIT_AS, (allowed, allowed))
print(explore(election.Election, 3, timers=6, crashes=3, states=100_000_000).why)
"""


@pytest.mark.extended
@pytest.mark.subprocess
@pytest.mark.needs("posix")
def test_a_search_under_ulimit_returns_a_result_instead_of_crashing():
    command = [sys.executable, "-c", UNDER_ULIMIT, str(SUPPORT)]
    process = subprocess.run(command, capture_output=True, text=True, check=True)
    assert process.stdout.startswith("the memory limit set by ulimit -v was nearly reached")


def test_invalid_options_are_rejected():
    for options in ({"states": -1}, {"depth": "deep"}, {"crashes": -1}, {"timers": 1.5}, {"network": "carrier pigeon"}):
        with pytest.raises(Mistake):
            explore(Counter, **options)  # type: ignore[arg-type]


# Shortest counterexamples after random walks


@pytest.mark.extended
@pytest.mark.slow
def test_the_search_shortens_a_counterexample_from_a_walk():
    """The space is large enough for walks to run. The search then finds the shortest run within their depth."""
    result = explore(paxos.WithoutPromiseCheck, 3, invariants=paxos.at_most_one_value_is_chosen, timers=3)
    assert result.violation is not None
    assert result.violation.shortest
    assert result.violation.steps == 14


def test_a_counterexample_from_a_walk_is_reported_even_if_the_search_reaches_its_limit():
    result = explore(paxos.WithoutPromiseCheck, 3, invariants=paxos.at_most_one_value_is_chosen, timers=3, states=5_500)
    violation = result.violation
    assert result.verdict is Verdict.BROKEN
    assert violation is not None
    assert not violation.shortest
    assert f"after at most {len(violation.trace.step_numbers)} events" in repr(result)
    replayed = replay(paxos.WithoutPromiseCheck, violation.schedule, 3)
    assert not paxos.at_most_one_value_is_chosen(replayed.view)
    steps = violation.schedule.split()
    for left_out in range(len(steps)):
        shorter = " ".join(steps[:left_out] + steps[left_out + 1 :])
        with pytest.raises((Mistake, AssertionError)):  # The schedule is now impossible, or it violates nothing.
            assert not paxos.at_most_one_value_is_chosen(replay(paxos.WithoutPromiseCheck, shorter, 3).view)


@pytest.mark.slow
def test_a_counterexample_from_a_walk_can_be_replayed_under_symmetry():
    class Unstable(Counter):
        def start(self):
            super().start()
            self.heard = frozenset()

        @on(Tick)
        def tick(self, _):
            self.count += 1
            self.broadcast(Add(self.count))
            self.set_timer(Tick(), after=1)

        @on(Add)
        def add(self, add, sender):
            self.heard |= {(sender, add.amount)}

    def no_node_receives_eight(view: View) -> bool:
        return not any((node, 8) in view.state(other)["heard"] for node in view.nodes for other in view.nodes)

    result = explore(Unstable, 3, invariants=no_node_receives_eight, symmetry=True, states=6_000)
    assert result.violation is not None
    assert result.violation.steps == 9  # After shrinking, one node counts to eight and another receives the count.
    assert not no_node_receives_eight(replay(Unstable, result.violation.schedule, 3).view)


def test_the_search_shortens_a_crash_from_a_walk():
    class Crashes(Counter):
        @on(Tick)
        def tick(self, _):
            super().tick(_)
            assert self.count < 40, "too much"

    result = explore(Crashes, 3)
    assert result.violation is not None
    assert (result.violation.kind, result.violation.steps, result.violation.shortest) == ("died", 40, True)


# Goals, staged searches and prunes


def test_an_unreachable_goal_makes_the_verdict_broken():
    result = explore(election.Election, 3, timers=0, goals=election.a_leader_is_elected)
    assert (result.verdict, result.missed) == (Verdict.BROKEN, ("a_leader_is_elected",))
    assert explore(Counter, states=50, goals={"far": counts_to(1_000)}).verdict is Verdict.INCONCLUSIVE


def test_a_search_with_only_goals_stops_when_all_are_reached():
    result = explore(Counter, 2, goals={"two": counts_to(2), "three": counts_to(3)})
    assert result.verdict is Verdict.HOLDS
    assert not result.exhausted
    assert {name: witness.steps for name, witness in result.reached.items()} == {"two": 2, "three": 3}
    assert result.reached["three"].schedule == "n1!Tick n1!Tick n1!Tick"


def test_a_search_can_continue_from_a_state_that_another_reached():
    options: dict[str, Any] = {"n": 3, "invariants": election.one_leader_per_term}
    leader = explore(election.ForgetsItsVote, goals=election.a_leader_is_elected, timers=1, **options)
    elected = leader.reached["a_leader_is_elected"]
    result = explore(election.ForgetsItsVote, start=elected, crashes=1, timers=1, **options)
    assert result.violation is not None
    assert result.violation.schedule.startswith(elected.schedule)
    assert result.violation.schedule == (
        "n1!ElectionTimeout n1>n2.RequestVote n2>n1.Vote "
        "n2.crash n2.restart n2!ElectionTimeout n2>n3.RequestVote n3>n2.Vote"
    )
    assert explore(election.ForgetsItsVote, start=elected, timers=1, **options).verdict is Verdict.HOLDS
    with_crash = result.violation.schedule.split(" n2!")[0]
    resumed = explore(election.ForgetsItsVote, start=with_crash, timers=1, **options)  # The crash needs no budget now.
    assert resumed.violation is not None
    assert resumed.violation.schedule == result.violation.schedule


def test_a_prune_ends_only_its_own_branch():
    pruned = explore(Counter, 2, timers=6, prunes=lambda view: view.state("n1")["count"] == 2)
    assert pruned.exhausted
    assert (pruned.states, pruned.pruned) == (7 + 6 + 5, 5)  # The terms are for n1's count at 0, 1 and 2.


# Schedules


def test_an_exception_in_an_invariant_becomes_a_helpful_error():
    with pytest.raises(Mistake, match=r"votes raised KeyError: 'voted'\. It is called in every state") as mistake:
        explore(Counter, invariants={"votes": lambda view: {}["voted"]})
    assert isinstance(mistake.value.__cause__, KeyError)


def test_the_error_for_an_impossible_step_lists_the_possible_ones():
    expected = r"Step 2 of the schedule, n1>n2\.Vote, is not possible at that point\. The possible steps are: "
    with pytest.raises(Mistake, match=expected):
        replay(election.Election, "n1!ElectionTimeout n1>n2.Vote", 3)


def test_a_schedule_distinguishes_messages_of_the_same_type():
    class Sender(Node):
        def start(self):
            self.got: tuple[int, ...] = ()
            for peer in self.peers:
                for amount in (3, 1, 2):
                    self.send(peer, Add(amount))

        @on(Add)
        def add(self, add, _):
            self.got = (*self.got, add.amount)

    result = explore(Sender, 2, network="multiset", goals={"it": lambda view: view.state("n2")["got"] == (2, 3, 1)})
    assert result.reached["it"].schedule == "n1>n2.Add:2 n1>n2.Add:2 n1>n2.Add"


def test_a_schedule_records_random_choices():
    nodes = {"coordinator": commit.Coordinator, "p1": commit.Participant}
    result = explore(nodes, goals={"it": lambda view: view.state("p1")["state"] == "aborted"})
    assert result.reached["it"].schedule == "p1!Asked=1"


# Traces


def test_the_trace_of_a_violation_has_the_same_form_as_any_other():
    result = explore(election.ForgetsItsVote, 3, invariants=election.one_vote_per_term, timers=2, crashes=1)
    assert result.violation is not None
    trace = result.violation.trace
    assert trace.nodes == ("n1", "n2", "n3")
    events_by_id = {event.id: event for event in trace}
    for event in trace:
        if event.kind == "deliver":
            sent = events_by_id[str(event.cause)]
            assert (sent.kind, sent.type, dict(sent.body)) == ("send", event.type, dict(event.body))
            assert sent.clock < event.clock
        if event.kind in ("send", "set"):
            assert events_by_id[str(event.cause)].node == event.node
    assert [event.kind for event in trace.filter(nodes=["n2"]) if event.kind in ("crash", "restart")] == [
        "crash",
        "restart",
    ]
    assert "Vote(term=1)" in trace.text()
    assert trace.svg().startswith("<svg")
    bundle = result._repr_mimebundle_()
    assert bundle["text/plain"] == repr(result)
    assert "<svg" in bundle["text/html"]


def test_a_client_that_has_made_no_calls_is_not_in_the_trace():
    clients = {"ada": [Call("n1", Add(0))], "bob": [Call("n1", Add(1))]}
    result = explore(Adder, clients=clients, invariants=lambda view: not view.state("n1")["sum"])
    assert result.violation is not None
    assert result.violation.trace.nodes == ("n1", "bob")


def test_every_step_records_the_attributes_that_it_changed():
    result = explore(election.ForgetsItsVote, 3, invariants=election.one_vote_per_term, timers=2, crashes=1)
    assert result.violation is not None
    trace = result.violation.trace
    votes = [event.body["voted_for"] for event in trace if event.kind == "change" and event.node == "n2"]
    assert votes == [["–", "None"], ["None", "'n1'"], ["'n1'", "None"], ["None", "'n3'"]]
    times = [event.at for event in trace if event.kind in ("fire", "deliver", "crash", "restart")]
    assert [round(at / STEP) for at in times] == [1, 2, 3, 4, 5, 6]


def test_anonymous_predicates_get_distinct_names():
    result = explore(Counter, goals=[counts_to(1), counts_to(2)])
    assert sorted(result.reached) == ["<lambda>", "<lambda> (2)"]


def test_the_trace_records_the_actions_of_clients_and_handlers(capsys: pytest.CaptureFixture[str]):
    clients = {"ada": [Call("n1", Add(1))]}
    result = explore(Adder, clients=clients, network="fifo", goals={"it": lambda view: view.history[:1] != () and (
        view.history[0].outcome == "ok")})  # fmt: skip
    kinds = [event.kind for event in result.reached["it"].trace]
    assert kinds == ["start", "change", "invoke", "send", "deliver", "log", "print", "send", "change", "deliver", "ok"]
    assert capsys.readouterr().out == ""  # A handler's output appears only in the trace.


# Progress


def test_only_a_long_search_shows_a_progress_line():
    console = Console(force_terminal=True, width=100, file=open("/dev/null", "w", encoding="utf-8"), record=True)
    with Progress(console) as progress:
        progress.report(1_000, 3, elapsed=0.5)
        assert console.export_text() == ""
        progress.report(250_000, 12, elapsed=2.5)
        assert progress.text == "searched 250,000 states, 12 steps deep, 100,000 states/s"
    console.file.close()


@pytest.mark.subprocess
def test_no_progress_is_shown_without_a_terminal():
    script = (
        "from ds101.explorer.limits import Progress\n"
        "with Progress() as progress:\n"
        "    progress.report(250_000, 12, elapsed=2.5)\n"
        "    progress.report(250_000, 12, elapsed=9.0)\n"
    )
    process = subprocess.run([sys.executable, "-c", script], capture_output=True, check=True)
    assert (process.stdout, process.stderr) == (b"", b"")


def test_progress_can_be_redirected_to_a_callback():
    lines = []
    console = Console(force_terminal=True, width=100, file=io.StringIO())
    with redirect_progress(lines.append), Progress(console) as progress:
        progress.report(250_000, 12, elapsed=2.5)
    assert lines == ["searched 250,000 states, 12 steps deep, 100,000 states/s"]
    assert console.file.getvalue() == ""


def test_limits_report_which_one_was_reached():
    assert Limits(10, None, None, memory=0)._memory_problem({}) == "the memory limit of 0 MB was reached"


# Reproducibility

SCRIPT = """
import sys
sys.path.insert(0, sys.argv[1])
from ds101 import Call, explore
from gallery import election, lock, register

def show(result):
    print(result.transitions, result.handler_runs, *map(repr, [result, result.violation, *result.reached.values()]))

show(explore(election.ForgetsItsVote, 3, timers=2, crashes=1, network="multiset",
             invariants=election.one_leader_per_term))
show(explore(election.Election, 3, timers=2, symmetry=True, network="fifo", goals=election.a_leader_is_elected))
show(explore({"lock": lock.Lock, "store": lock.Store}, clients={"ada": lock.holder, "bob": lock.holder},
             invariants=lock.no_late_write))
show(explore(register.ReadsTooFew, 3, invariants=register.no_stale_read, network="multiset", drops=1, partitions=1,
             clients={"ada": [Call("n1", register.Put(1))], "bob": [Call("n3", register.Get())]}))
"""


@pytest.mark.extended
@pytest.mark.subprocess
def test_a_search_gives_the_same_result_under_every_hash_seed():
    outputs = set()
    for seed in ("0", "77"):
        command = [sys.executable, "-c", SCRIPT, str(SUPPORT)]
        process = subprocess.run(command, env={"PYTHONHASHSEED": seed}, capture_output=True, check=True)
        outputs.add(process.stdout)
    assert len(outputs) == 1
    assert outputs.pop().count(b"\n") == 4


class Divider(Node):
    @on(Add)
    def add(self, add, client):
        self.sum = 1 // (add.amount - 3)


@pytest.mark.parametrize(
    ("node", "properties", "symbol", "explanation"),
    [
        (Adder, {"invariants": lambda view: view.state("n1")["sum"] < 3}, "?", "no property was checked"),
        (Adder, {"eventually": lambda view: view.state("n1")["sum"] > 3}, "?", "no property was checked"),
        (Divider, {"invariants": lambda view: True}, "✗", "ZeroDivisionError"),
    ],
)
def test_a_replayed_counterexample_does_not_look_like_a_passed_check(node, properties, symbol, explanation):
    options = {"clients": {"ada": [Call("n1", Add(3))]}, "network": "multiset"}
    replayed = replay(node, explore(node, **options, **properties).violation.schedule, **options)
    page = replayed._repr_mimebundle_()["text/html"]
    assert str(replayed).startswith(symbol)
    assert explanation in str(replayed)
    assert f"<p>{symbol} " in page
    assert "<svg" in page
