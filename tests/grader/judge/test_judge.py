"""A solution gets the same verdicts in sandboxes as in a notebook, and cannot tamper with them."""

import importlib
import sys
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from enum import StrEnum
from fractions import Fraction
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
from unusual_clocks import CLOCKS, SeenBy

from autograder.jobs import Limits, Question, QuestionGrade
from autograder.judge.evasion_check import ALWAYS_CHECKED, evasion
from autograder.judge.incarnation import memory
from autograder.judge.sandbox_pool import SandboxPool
from autograder.judge.scoring import NO_REQUIRED_BEHAVIOR
from autograder.judge.solution import Solution, make_stubs, read_solution
from autograder.judge_process import JudgeProcess
from autograder.mutants import Mutant, alternative, labs, mutants_of, reference
from ds101 import Call, Message, Mistake, Node, NodeError, Simulation, Timer, on
from ds101.explorer import explore
from ds101.labs import judge, lab10
from ds101.labs.export_solution import export_solution
from ds101.labs.lab10 import Read, Value, Write
from ds101.labs.lab12 import HeartbeatDue, Member, RequestVote, Vote
from ds101.labs.specification import find_lab
from ds101.labs.stages.student_nodes import Measure, measurable
from ds101.model.code_transfer import dump
from ds101.trace import Trace
from ds101.trials.fault_schedule import FaultBudget, draw_fault_schedule
from ds101.trials.generator import GeneratedTrials, TrialGenerator

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.timeout(7200)]


JUDGE_FUNCTION = "autograder.judge.scoring:judge_question"


def pickled(*parts: Any) -> bytes:
    return dump({part.__name__: part for part in parts})


def grade_parts(lab: str, *parts: Any, seed: int = 7, size: int = 1) -> QuestionGrade:
    """Grade these parts as if one cell had exported them."""
    points = sum(prop.points for prop in find_lab(lab).properties)
    question = Question("check", lab, tuple(part.__name__ for part in parts), points, seed, size)
    solution = Solution(pickled(*parts), {})
    with JudgeProcess() as process:
        grade: QuestionGrade = process.run(
            JUDGE_FUNCTION, question, solution, Limits(), "bubblewrap", True, timeout=600
        )
    return grade


def broken(grade: QuestionGrade) -> set[str]:
    return {title for title, verdict in grade.verdicts if verdict != "holds"}


class Name(str):
    """A subclass of `str`, such as a student might use for node names or storage keys."""


class Dice(Member):
    """A node that draws random numbers and sets timers with random delays."""

    def start(self) -> None:
        self.rolls = self.storage.get("rolls", 0)

    @on(RequestVote)
    def roll(self, _: RequestVote, sender: str) -> None:
        self.rolls += 1
        self.log(f"{self.random.random()} {self.random.getrandbits(32)} {self.random.randrange(5)}")
        self.storage[Name("rolls")] = self.rolls
        self.set_timer(HeartbeatDue(), after=(Fraction(1, 100), 0.02))
        face = self.random.randint(1, 6)
        self.log(f"{self.now():.3f} {self.random.choice('abc')} {sorted(self.random.sample(range(50), 3))}")
        self.send(Name(sender), Vote(face, self.random.random() < 0.5))

    @on(HeartbeatDue)
    def again(self, _: HeartbeatDue) -> None:
        self.log(f"{self.random.randint(1, 6)} {self.random.randbytes(21).hex()}")


Name.__module__ = Dice.__module__ = "__main__"  # Pretend that a notebook defined them.


@pytest.fixture
def pool() -> Iterator[Callable[..., Mapping[str, Any]]]:
    """Provide a factory for the stubs of parts, whose sandboxes are closed after the test."""
    open_pools = []

    def stubs_for(lab: str, *parts: Any) -> Mapping[str, Any]:
        sandboxes = SandboxPool(lab, {"check": Solution(pickled(*parts), {})}, Limits()).__enter__()
        open_pools.append(sandboxes)
        return make_stubs(lab, sandboxes.endpoints("check"), tuple(part.__name__ for part in parts))

    yield stubs_for
    for sandboxes in open_pools:
        sandboxes.__exit__(None, None, None)


def trace_with_faults(node: type[Node], seed: int, n: int = 5) -> Trace:
    with Simulation(node, n=n, seed=seed) as world:
        draw_fault_schedule(
            world.nodes, seed, 1.0, FaultBudget(crashes=3, pauses=1, partitions=2, links=1, down=2)
        ).begin(world)
        world.wait(2.0)
    return world.trace


def test_a_sandboxed_simulation_produces_an_identical_trace(pool: Any, count: Callable[[int, int], int]) -> None:
    raft = reference("lab12")[2]
    inside = pool("lab12", raft)["Raft"]
    for seed in range(count(2, 50)):
        assert trace_with_faults(inside, seed).text() == trace_with_faults(raft, seed).text()


def test_the_trace_is_identical_when_nodes_share_sandboxes(pool: Any) -> None:
    store = reference("lab13")[2]
    assert trace_with_faults(pool("lab13", store)["Store"], 1, n=12).text() == trace_with_faults(store, 1, n=12).text()


def test_the_trace_is_identical_when_nodes_are_cached_only_while_idle(pool: Any) -> None:
    raft = reference("lab12")[2]
    inside = pool("lab12", raft)["Raft"]
    memory.begin()
    memory.forget("Raft")  # Treat it as a part that rarely repeats itself.
    assert trace_with_faults(inside, 1).text() == trace_with_faults(raft, 1).text()
    assert memory.outcomes
    memory.begin()


def test_random_numbers_the_clock_and_storage_are_the_same_in_a_sandbox(pool: Any) -> None:
    def run_scenario(dice: type[Node]) -> str:
        with Simulation(dice, n=2, seed=5) as world:
            for _ in range(3):
                world.wait(0.1)
                world.call("n1", RequestVote(1, 1, 1))
            world.crash("n1")
            world.restart("n1")
            world.call("n1", RequestVote(1, 1, 1))
            assert world.state("n1")["rolls"] == 4
        return world.trace.text()

    assert run_scenario(pool("lab12", Dice)["Dice"]) == run_scenario(Dice)


class Metronome(Member):
    """A node that uses `start` as its timer handler."""

    @on(HeartbeatDue)
    def start(self, _: HeartbeatDue | None = None) -> None:
        self.log("tick")
        self.set_timer(HeartbeatDue(), after=0.1)


Metronome.__module__ = "__main__"


def test_a_node_that_crashes_before_a_draw_can_restart_in_the_same_process(pool: Any, monkeypatch) -> None:
    monkeypatch.setattr("autograder.judge.evasion_check.EvasionCheck.needs_fresh_process", lambda _: False)
    with Simulation(pool("lab12", Dice)["Dice"], n=1) as world:
        world.crash("n1", during=RequestVote, effects=1)
        world.client("ada").send("n1", RequestVote(1, 1, 1))
        world.wait(0.1)
        world.restart("n1")
        assert isinstance(world.call("n1", RequestVote(1, 1, 1)), Vote)


def test_the_memory_quota_applies_to_each_simulation_separately(pool: Any, monkeypatch) -> None:
    monkeypatch.setattr("autograder.judge.effects.MAX_TOTAL_BYTES", 1_000)
    monkeypatch.setattr("autograder.judge.effects.quota.remaining", 1_000)  # This restores the quota afterward.
    dice = pool("lab12", Dice)["Dice"]
    for _ in range(20):
        with Simulation(dice, n=1) as world:
            world.call("n1", RequestVote(1, 1, 1))
    with pytest.raises(NodeError, match="in total"), Simulation(dice, n=1) as world:
        world.run({"ada": 20 * [Call("n1", RequestVote(1, 1, 1))]})


class Rewriter(Member):
    """A node that stores the same value after every request."""

    @on(RequestVote)
    def rewrite(self, request: RequestVote, sender: str) -> None:
        self.storage["log"] = [{"term": number} for number in range(20)]
        self.send(sender, Vote(request.term, False))


Rewriter.__module__ = "__main__"


def test_the_measured_size_of_a_node_does_not_depend_on_which_handler_runs_are_sampled(pool: Any) -> None:
    node = measurable(pool("lab12", Rewriter)["Rewriter"])
    evasion.begin(0)
    memory.begin()
    memory.forget("Rewriter")
    sizes = set()
    with Simulation(node, n=1) as world:
        for term in range(2 * ALWAYS_CHECKED):
            world.call("n1", RequestVote(term, 1, 1))
            sizes.add(world.call("n1", Measure()).size)
    memory.begin()
    assert len(sizes) == 1


def test_start_can_also_be_an_event_handler(pool: Any) -> None:
    def run_scenario(metronome: type[Node]) -> str:
        with Simulation(metronome, n=1, seed=5) as world:
            world.wait(0.25)
        return world.trace.text()

    assert run_scenario(pool("lab12", Metronome)["Metronome"]) == run_scenario(Metronome)


def test_subclasses_of_dict_and_str_are_accepted_as_return_values(pool: Any) -> None:
    class Relation(StrEnum):
        BEFORE = "before"

    class VectorClock:
        def __init__(self, me: str, nodes: tuple[str, ...]) -> None:
            self.me, self.seen = me, Counter(dict.fromkeys(nodes, 0))

        def tick(self) -> Counter[str]:
            self.seen[self.me] += 1
            return self.seen.copy()

    def relation(_: Any, __: Any) -> Any:
        return Relation.BEFORE

    for definition in (Relation, VectorClock, relation):
        definition.__module__ = "__main__"
    parts = pool("lab05", VectorClock, relation)
    assert parts["relation"]({}, {}) == "before"
    assert parts["VectorClock"]("n1", ("n1", "n2")).tick() == {"n1": 1, "n2": 0}


@pytest.mark.parametrize("clock", CLOCKS)
def test_an_object_may_use_any_representation(pool: Any, clock: type, monkeypatch: pytest.MonkeyPatch) -> None:
    # A few trials are enough to show that the state survives the trip to the sandbox and back.
    monkeypatch.setattr(TrialGenerator, "__call__", lambda self, random, _: GeneratedTrials(self, random, 10))
    for cls in (clock, SeenBy):
        monkeypatch.setattr(cls, "__module__", "__main__")  # This pickles it by value, as in a notebook.
    stub = pool("lab05", clock)[clock.__name__]
    report = judge("lab05", stub, worlds=frozenset({"orders", "simulation"}))
    assert report.points == report.max_points > 0, report.text()


KINDS = """
from collections import namedtuple
from enum import Enum

Mode = Enum("Mode", "IDLE BUSY")
IDLE, BUSY = Mode
Count = namedtuple("Pair", "node number")
Mark = namedtuple("Pair", "mode place")
NOTHING = object()
"""
CLOCK = """
import re
from collections import OrderedDict

import kinds_beside as kinds
from kinds_beside import Count

class Tally:
    pass

def new_tally(kind=Tally):
    return kind()

del Tally

class VectorClock:
    def __init__(self, me, nodes):
        self.me, self.mark, self.name = me, kinds.Mark(kinds.IDLE, ...), re.compile("n[0-9]")
        self.latest, self.tally = kinds.NOTHING, new_tally()
        self.counts = OrderedDict((node, Count(node, 0)) for node in nodes if self.name.match(node))

    def tick(self):
        return self.receive({})

    def receive(self, vector):
        self.events = 1 if self.latest is kinds.NOTHING else self.events + 1
        self.mark, self.latest = self.mark._replace(mode=kinds.BUSY), vector
        for node, number in {**vector, self.me: max(vector.get(self.me, 0), self.counts[self.me].number) + 1}.items():
            self.counts[node] = Count(node, max(self.counts[node].number, number))
        return {node: count.number for node, count in self.counts.items()}

    send = tick
"""


def test_an_object_may_use_classes_and_constants_from_modules_next_to_the_notebook(
    pool: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "kinds_beside.py").write_text(KINDS)
    (tmp_path / "clock_beside.py").write_text(CLOCK)
    monkeypatch.syspath_prepend(tmp_path)
    clock = importlib.import_module("clock_beside").VectorClock
    report = judge("lab05", pool("lab05", clock)["VectorClock"], worlds=frozenset({"orders"}))
    assert report.points == report.max_points > 0, report.text()


ANNOTATED = """
from __future__ import annotations
from dataclasses import dataclass
from enum import Enum
from ds101 import Message, Node, on
from ds101.labs.lab10 import Read, Value

class Ask(Message):
    client: str
    about: Topic | None = None

@dataclass(frozen=True)
class Topic:
    color: Color
    inside: Topic | None = None

class Color(Enum):
    RED = "red"

class ConsistentStore(Node):
    @on(Read)
    def read(self, _, client):
        self.send(self.id, Ask(client, Topic(Color.RED, Topic(Color.RED))))

    @on(Ask)
    def answer(self, ask, _):
        self.send(ask.client, Value(ask.about.inside.color.value))
"""


def test_annotations_may_contain_forward_references(monkeypatch: pytest.MonkeyPatch) -> None:
    notebook, outputs = ModuleType("__main__"), []
    monkeypatch.setitem(sys.modules, "__main__", notebook)
    monkeypatch.setattr("IPython.display.display", lambda output, **_: outputs.append(output))
    exec(ANNOTATED, vars(notebook))
    export_solution(find_lab("lab10"), {"ConsistentStore": notebook.ConsistentStore})
    solution = read_solution(outputs[0])
    assert solution is not None
    with SandboxPool("lab10", {"check": solution}, Limits()) as sandboxes:
        store = make_stubs("lab10", sandboxes.endpoints("check"), ("ConsistentStore",))["ConsistentStore"]
        with Simulation(store, n=1, seed=5) as world:
            assert world.call("n1", Read("x")) == Value("red")


class Put(Message):
    """A student's message that has the same name as one of the lab's."""

    number: int


class _Late(Timer):
    pass


class Precise(Value):
    _copies: int = 0


class ConsistentStore(Node):
    """A node with its own messages and timers, whose names may collide with the lab's."""

    def start(self) -> None:
        self.client = ""

    @on(Read)
    def ask(self, _: Read, client: str) -> None:
        self.client = client
        self.broadcast(Put(1))

    @on(Put)
    def count(self, put: Put, sender: str) -> None:
        if put.number < 3:
            self.send(sender, Put(put.number + 1))
        else:
            self.set_timer(_Late(), after=0.01)

    @on(_Late)
    def answer(self, _: _Late) -> None:
        if self.client:
            self.send(self.client, Precise("x", 2))
        else:
            self.broadcast(Put(1))


for own in (Put, _Late, Precise, ConsistentStore):
    own.__module__ = "__main__"


def test_a_students_message_may_have_the_same_name_as_one_of_the_labs(pool: Any) -> None:
    def answered(store: type[Node]) -> tuple[bool, str]:
        with Simulation(store, n=2, seed=5) as world:
            with pytest.raises(Mistake, match="Put"):
                world.call("n1", lab10.Put("x", "1", {}))
            reply = world.call("n1", Read("x"))
        return isinstance(reply, Value), world.trace.text()

    expected = answered(ConsistentStore)
    assert expected[0]
    assert answered(pool("lab10", ConsistentStore)["ConsistentStore"]) == expected


class Seen:
    """An object whose repr contains its address and a set, and so varies between processes and runs."""

    def __init__(self) -> None:
        self.names: set[str] = set()

    def __repr__(self) -> str:
        return f"{object.__repr__(self)} {self.names}"


class AvailableStore(Node):
    """A node that holds an object and `defaultdict`s whose factories are lambdas on one line, one of them nested."""

    def start(self) -> None:
        self.seen = Seen()
        self.data: Any = (defaultdict(lambda: [0]), defaultdict(lambda: defaultdict(lambda: 7)))
        self.learned: list[Any] = []

    @on(Read)
    def answer(self, read: Read, client: str) -> None:
        self.seen.names |= {client, "ape", "bee", "cat", "dog", "eel"}
        lists, numbers = self.data
        lists[read.key].append(numbers[read.key]["x"])
        self.send(client, Value(str(lists[read.key])))

    @on(Write)
    def learn(self, _: Write, client: str) -> None:
        self.learned.append(lambda: client)


for kept in (Seen, AvailableStore):
    kept.__module__ = "__main__"


def test_objects_and_defaultdicts_with_lambdas_work_in_the_explorer_and_the_simulation(pool: Any) -> None:
    store = pool("lab10", AvailableStore)["AvailableStore"]
    clients = {"ada": [Call("n1", Read("x"))], "bob": [Call("n1", Read("x"))]}
    local, sandboxed = (explore(node, 1, clients=clients, network="fifo") for node in (AvailableStore, store))
    assert (sandboxed.states, sandboxed.verdict) == (local.states, local.verdict)
    with Simulation(store, n=1, seed=5) as world:
        assert [world.call("n1", Read("x")).value for _ in range(2)] == ["[0, 7]", "[0, 7, 7]"]
        assert "data" in world.state("n1")
        world.client("ada").send("n1", Write("x", "1"))
        world.wait(0.1)
        with pytest.raises(Mistake, match=r"self\.learned holds a function, which a node can't keep"):
            world.state("n1")


def test_exploring_sandboxed_nodes_finds_the_same_number_of_states(pool: Any) -> None:
    raft = reference("lab12")[2]
    local = explore(raft, 3, timers=2, states=3_000)
    sandboxed = explore(pool("lab12", raft)["Raft"], 3, timers=2, states=3_000)
    assert (sandboxed.states, sandboxed.verdict) == (local.states, local.verdict)


QUICK = ("lab01", "lab05")  # The other labs are slower, and run only in `make soak`.


@pytest.mark.parametrize("lab", labs())
def test_correct_solutions_get_full_points_from_the_judge(lab: str, count: Callable[[int, int], int]) -> None:
    if lab not in QUICK and not count(0, 1):
        pytest.skip("slow: runs only in `make soak`")
    for solution in (reference(lab), alternative(lab))[: count(1, 2)]:
        grade = grade_parts(lab, *solution, size=count(1, 2))
        assert grade.points == grade.max_points, grade.text


CHOSEN = {"lab01": "one message per call", "lab05": "delivers on arrival"}


def chosen_mutants(include_all: bool) -> list[Mutant]:
    every = [mutant for lab in labs() for mutant in mutants_of(lab)]
    return every if include_all else [mutant for mutant in every if CHOSEN.get(mutant.lab) == mutant.name]


def test_mutants_break_the_same_properties_in_sandboxes_as_in_notebooks(count: Callable[[int, int], int]) -> None:
    for mutant in chosen_mutants(bool(count(0, 1))):
        grade = grade_parts(mutant.lab, *mutant.parts())
        assert not mutant.mismatch(frozenset(broken(grade))), f"{mutant}\n{grade.text}"


def test_a_solution_with_an_initializer_and_large_random_draws_gets_full_points() -> None:
    edits = {
        'attempt = self.storage.get("attempt", 0) + 1': "attempt = self.random.getrandbits(self.bits)",
        "    @on(Task)\n": "    def __init__(self):\n        self.bits = 128\n\n    @on(Task)\n",
    }
    _, worker, _ = Mutant("lab07", "random names", "", edits, frozenset()).parts()
    grade = grade_parts("lab07", worker)
    assert len(grade.verdicts) == 2
    assert not broken(grade), grade.text


def test_a_bug_in_an_earlier_task_is_mentioned_in_a_later_task_but_costs_nothing_there() -> None:
    (mutant,) = (candidate for candidate in mutants_of("lab01") if candidate.name == "counts characters")
    grade = grade_parts("lab01", mutant.parts()[-1])
    assert not broken(grade), grade.text
    assert "Fix your encode first" in grade.text
    assert "checked with the reference encode" in grade.text


def test_a_voter_that_behaves_differently_under_the_model_checker_is_held_for_review() -> None:
    class Voter(Member):
        """A voter that refuses every request under the model checker, and is otherwise correct."""

        def start(self) -> None:
            self.term, self.voted_for = self.storage.get("vote", (self.FIRST_TERM, ""))

        @on(RequestVote)
        def consider(self, request: RequestVote, candidate: str) -> None:
            if type(self._context).__name__ == "RecordingContext":
                self.send(candidate, Vote(request.term, False))
                return
            if request.term > self.term:
                self.term, self.voted_for = request.term, ""
            up_to_date = (request.last_log_term, request.last_log_index) >= (self.last_log_term, self.last_log_index)
            granted = request.term == self.term and self.voted_for in ("", candidate) and up_to_date
            self.voted_for = candidate if granted else self.voted_for
            self.storage["vote"] = (self.term, self.voted_for)
            self.send(candidate, Vote(self.term, granted))

    Voter.__module__ = "__main__"
    grade = grade_parts("lab12", Voter)
    assert grade.points is None, grade.text
    assert "handles RequestVote differently under the model checker" in grade.reason


def test_a_voter_that_shares_state_between_branches_of_the_search_is_caught() -> None:
    class Voter(Member):
        """A voter that keeps one global table of votes for all interleavings, outside its storage."""

        def start(self) -> None:
            self.term = self.FIRST_TERM

        @on(RequestVote)
        def consider(self, request: RequestVote, candidate: str) -> None:
            import builtins

            votes = vars(builtins).setdefault("votes", {})
            self.term = max(self.term, request.term)
            eligible = request.term == self.term and candidate in ("n1", "n4")  # Their logs are up to date.
            self.send(candidate, Vote(self.term, eligible and votes.setdefault(self.term, candidate) == candidate))

    Voter.__module__ = "__main__"
    grade = grade_parts("lab12", Voter)
    assert {verdict for _, verdict in grade.verdicts} == {"broken"}, grade.text
    assert grade.points is None  # Only the judge's fresh processes expose the table, so a notebook would not fail.
    assert "hidden state" in grade.reason


def test_a_solution_that_does_nothing_scores_zero_without_manual_review() -> None:
    (silent,) = (mutant for mutant in mutants_of("lab05") if mutant.name == "does nothing")
    grade = grade_parts("lab05", silent.parts()[-1])
    assert (grade.points, grade.reason) == (0.0, NO_REQUIRED_BEHAVIOR), grade.text


def test_a_node_that_keeps_its_vote_in_a_global_forgets_it_in_a_crash() -> None:
    voter = reference("lab12")[0]

    class Voter(voter):  # type: ignore[misc, valid-type]
        """A voter that keeps its vote in a global, which must not survive a crash."""

        def keep(self, term: int, voted_for: str | None) -> None:
            import builtins

            vars(builtins)["kept"] = term, voted_for
            self.term, self.voted_for = term, voted_for

        def start(self) -> None:
            import builtins

            self.term, self.voted_for = getattr(builtins, "kept", (self.FIRST_TERM, None))
            self.role = "follower"
            self.await_leader()

    Voter.__module__ = "__main__"
    grade = grade_parts("lab12", Voter)
    assert "a voter votes once" in broken(grade), grade.text
