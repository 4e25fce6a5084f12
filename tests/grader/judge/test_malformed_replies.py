"""Whatever a sandbox sends, the judge raises one of its own errors. It never crashes, hangs or runs out of memory."""

import socket
import threading
import time
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import fields
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest
from paths import SUPPORT

from autograder.inside.frames import Frames
from autograder.inside.protocol import (
    Attributes,
    Done,
    EventType,
    PartDescription,
    Parts,
    Raised,
    RandomRequest,
    Ready,
    Returned,
    State,
    pack,
)
from autograder.jobs import Limits, Question, QuestionGrade
from autograder.judge.connection import Connection, student_time
from autograder.judge.connection_cache import close_connections, connect_for_calls
from autograder.judge.errors import ProtocolError, to_local_error
from autograder.judge.remote_functions import SandboxRunner
from autograder.judge.scoring import judge_in_pool
from autograder.judge.solution import Solution, make_stubs
from autograder.judge.time_limit import OutOfTime, time_limit
from autograder.judge.untrusted_text import printable, trust_sources, trusted_location
from autograder.judge.values import Opaque, decode_plain
from autograder.judge_process import JudgeProcess
from ds101 import Message, Node, Simulation
from ds101.canonical.binary import to_bytes
from ds101.errors import Ds101Error
from ds101.explorer import explore, replay
from ds101.introspection.code_transfer import dump
from ds101.labs.functions.isolated_call import OpaqueObject
from ds101.labs.functions.isolated_call import Raised as RaisedOutcome
from ds101.labs.lab12 import Vote
from ds101.model.frozen import freeze
from ds101.world.effects import Logged, OutgoingMessage, Saved, TimerKey, TimerRequest

VOTER = PartDescription("node", "Voter", {"RequestVote": "consider", "ElectionTimeout": "campaign"}, {})


@pytest.fixture
def fake_sandbox(tmp_path: Path) -> Iterator[Callable[..., dict[str, str]]]:
    """Provide a factory for fake sandboxes, which describe their parts and then give every request the same reply."""
    listeners = []

    def create(reply: bytes, described: PartDescription = VOTER, byte_delay: float = 0.0) -> dict[str, str]:
        path = str(tmp_path / f"d{len(listeners)}")
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(path)
        listener.listen()
        listeners.append(listener)

        def serve(connection: socket.socket) -> None:
            frames = Frames(connection)
            with connection, suppress(EOFError, OSError):
                frames.next()
                connection.sendall(pack(Ready()) * 2)
                while request := frames.next():
                    if b"Describe" in request:
                        connection.sendall(pack(Parts({described.name: described})))
                    elif byte_delay:
                        for offset in range(len(reply)):
                            connection.sendall(reply[offset : offset + 1])
                            time.sleep(byte_delay)
                    else:
                        connection.sendall(reply)

        def accept() -> None:
            while True:
                try:
                    connection = listener.accept()[0]
                except OSError:
                    return
                threading.Thread(target=serve, args=(connection,), daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        return dict.fromkeys(("solo", "n1", "n2", "n3"), path)

    yield create
    close_connections()
    for listener in listeners:
        listener.shutdown(socket.SHUT_RDWR)
        listener.close()


def done(
    *effects: Any, options: Any = (), attributes: Any = None, raised: Any = None, nondeterminism: str = ""
) -> bytes:
    attributes = attributes or Attributes(to_bytes({}), {})  # Without them, every answer would fail for that reason.
    return pack(Done(list(effects), list(options), attributes, raised, nondeterminism))


VOTE = b'{"term":1,"granted":true}'
STEPS = {
    "sends to an unknown node": done(OutgoingMessage("n9; rm", "Vote", VOTE)),
    "sends a timer as a message": done(OutgoingMessage("n2", "ElectionTimeout", b"{}")),
    "sends an unknown type": done(OutgoingMessage("n2", "Vote\x1b[2J", b'{"term":1,"granted":true}')),
    "sends mistyped fields": done(OutgoingMessage("n2", "Vote", b'{"term":"1","granted":[]}')),
    "sends invalid JSON": done(OutgoingMessage("n2", "Vote", b"{" * 100_000)),
    "sends deep JSON": done(OutgoingMessage("n2", "Vote", b'{"term":' + b"[" * 100_000)),
    "sends a huge number": done(OutgoingMessage("n2", "Vote", b'{"term":1' + b"0" * 6_000 + b',"granted":true}')),
    "sets a message as a timer": done(TimerRequest(TimerKey("Vote", b'{"term":1,"granted":true}'), 1.0, 2.0)),
    "sets a timer to NaN": done(TimerRequest(TimerKey("ElectionTimeout", b"{}"), float("nan"), float("nan"))),
    "sets a timer in the past": done(TimerRequest(TimerKey("ElectionTimeout", b"{}"), -1.0, -1.0)),
    "sets a timer with a reversed range": done(TimerRequest(TimerKey("ElectionTimeout", b"{}"), 2.0, 1.0)),
    "sets a timer to infinity": done(TimerRequest(TimerKey("ElectionTimeout", b"{}"), 1.0, float("inf"))),
    "deletes a missing key": done(Saved("vote", None, "")),
    "stores too much data": done(Saved("vote", bytes(5 << 20), "")),
    "stores too many keys": done(*(Saved(str(number), b"", "") for number in range(10_001))),
    "has too many effects": done(*[Logged("x")] * 10_001),
    "draws forever": pack(RandomRequest([], 8)),
    "uses random words that it never got": pack(RandomRequest([], 8, 1 << 40)),
    "draws too many bits": pack(RandomRequest([], 1 << 40)),
    "draws a negative number of bits": pack(RandomRequest([], -1)),
    "raises an error without a class": done(raised=Raised((), "", "", None)),
    "raises an error without a name": done(raised=Raised(("", "\x00"), "\x1b]0;x\x07", "\x00", ("", -1, ""))),
    "replies with the wrong type": pack(Returned(b"", b"")),
    "replies with garbage": b"\x00\x00\x00\x05\xc1\xff\x00ab",
    "announces a frame of 4 GiB": b"\xff\xff\xff\xff",
}  # fmt: skip


def test_a_node_that_answers_properly_survives(fake_sandbox: Any) -> None:
    """As a control for the tests below, check that the fake sandbox is accepted when its reply is valid."""
    answer = done(TimerRequest(TimerKey("ElectionTimeout", b"{}"), 1.0, 2.0), Saved("vote", b"", ""))
    voter = make_stubs("lab12", fake_sandbox(answer), ("Voter",))["Voter"]
    with Simulation(voter, n=2, seed=1) as world:
        world.wait(0.1)
    assert len(world.trace.filter(kinds=["set"])) == 2
    assert explore(voter, 2, timers=1, states=100)


@pytest.mark.parametrize(
    "what", [pytest.param(what, marks=pytest.mark.slow) if what == "draws forever" else what for what in STEPS]
)
def test_an_invalid_reply_crashes_the_simulated_node(fake_sandbox: Any, what: str) -> None:
    voter = make_stubs("lab12", fake_sandbox(STEPS[what]), ("Voter",))["Voter"]
    with pytest.raises(Ds101Error) as raised, Simulation(voter, n=2, seed=1) as world:
        world.wait(0.1)
    assert printable(str(raised.value)) == str(raised.value)


EXPLORED_STEPS = {
    **{what: answer for what, answer in STEPS.items() if not what.startswith("draws")},
    "has undecodable attributes": done(attributes=Attributes(b"\xc1", {})),
    "chooses among zero options": done(options=[0]),
    "chooses among too many options": done(options=[1 << 60]),
    "chooses among a negative number of options": done(options=[-5]),
    "has reserved attributes": done(
        attributes=Attributes(to_bytes({"_endpoints": 5, "id": 1, "_part": 1, "_types": 7}), {})
    ),
    "has attributes without names": done(attributes=Attributes(to_bytes([1, 2]), {})),
    "has a huge state": done(attributes=Attributes(to_bytes({"a": "x" * (5 << 20)}), {})),
    "reports nondeterminism": done(nondeterminism="\x1b[2J<script>"),
}  # fmt: skip


@pytest.mark.parametrize("what", EXPLORED_STEPS)
def test_the_explorer_reports_an_invalid_reply_as_a_crash(fake_sandbox: Any, what: str) -> None:
    voter = make_stubs("lab12", fake_sandbox(EXPLORED_STEPS[what]), ("Voter",))["Voter"]
    result = explore(voter, 2, timers=1, states=100)
    if what == "has reserved attributes":
        assert not {"_endpoints", "id", "_part", "_types"} & set(replay(voter, "", 2).view.state("n1"))
    elif what == "reports nondeterminism":
        assert result.why == printable("\x1b[2J<script>")
    else:
        assert result.violation.kind == "died"


LONG = "A" * 1_000_000
DESCRIBED = {
    "reserved names": PartDescription(
        "node", "Voter", {"RequestVote": "send", "Vote": "__init__", "Heartbeat": "_part"}, {}
    ),
    "invalid names": PartDescription("node", "Voter", {"RequestVote": "a b\x00", "Vote": "", "Heartbeat": "class"}, {}),
    "shadowing events": PartDescription("node", "Voter", {"Vote": "x"}, {"Vote": EventType("Timer", ("term",))}),
    "invalid events": PartDescription(
        "node", "Voter", {"": "x", "class": "y", "__class__": "z"},
        {name: EventType("Message", ("class", "self", "__init__", "a", "a", "")) for name in ("", "class", "A")},
    ),
    "long names": PartDescription("node", "Voter", {LONG: LONG}, {LONG: EventType("Timer", ())}),
    "many events": PartDescription("node", "Voter", {}, {f"A{n}": EventType("Message", ()) for n in range(1_000)}),
    "many fields": PartDescription(
        "node", "Voter", {}, {"A": EventType("Message", tuple(f"a{n}" for n in range(1_000)))}
    ),
    "an event with an unknown base": PartDescription("node", "Voter", {}, {"A": EventType("Node", ())}),
    "something else": PartDescription("other", "Voter", {}, {}),
    "a function": PartDescription("function", "Voter", {}, {}),
    "a class": PartDescription("class", "Voter", {}, {}),
}  # fmt: skip


REJECTED = {
    "many events": "more than 100 message and timer types",
    "many fields": "more than 100 fields",
    "an event with an unknown base": "invalid description",
    "something else": "Voter is not a class",
    "a function": "Voter is not a class",
}
# These descriptions are repaired rather than rejected. The values are the handlers that remain.
SANITIZED = {
    "reserved names": {"handler_0", "handler_1", "handler_2"},
    "invalid names": {"handler_0", "handler_1", "handler_2"},
    "shadowing events": {"x"},
    "invalid events": set(),
    "long names": set(),
}


@pytest.mark.parametrize("what", REJECTED)
def test_an_invalid_description_of_a_part_is_rejected(fake_sandbox: Any, what: str) -> None:
    with pytest.raises(ProtocolError, match=REJECTED[what]):
        make_stubs("lab12", fake_sandbox(done(), DESCRIBED[what]), ("Voter",))


@pytest.mark.parametrize("what", SANITIZED)
def test_unsafe_names_in_a_description_do_not_reach_the_stub(fake_sandbox: Any, what: str) -> None:
    voter = make_stubs("lab12", fake_sandbox(done(), DESCRIBED[what]), ("Voter",))["Voter"]
    assert set(voter.__ds101_handlers__.values()) == SANITIZED[what]
    own_types = {
        kind.__name__: (issubclass(kind, Message), [field.name for field in fields(kind)])
        for kind in voter._types
        if not kind.__module__.startswith("ds101.labs")
    }
    expected = {"shadowing events": {"Vote": (False, ["term"])}, "invalid events": {"A": (True, ["self", "a"])}}
    assert own_types == expected.get(what, {})
    assert [field.name for field in fields(Vote)] == ["term", "granted"]


def test_a_part_that_is_described_as_a_plain_class_cannot_run_as_a_node(fake_sandbox: Any) -> None:
    voter = make_stubs("lab12", fake_sandbox(done(), DESCRIBED["a class"]), ("Voter",))["Voter"]
    assert not issubclass(voter, Node)


@pytest.mark.slow
def test_a_reply_that_arrives_one_byte_at_a_time_times_out(fake_sandbox: Any) -> None:
    endpoints = fake_sandbox(done(), byte_delay=0.2)
    with pytest.raises(Ds101Error):
        Connection(endpoints["n1"], "calls").ask(State(), Done, 1.0)


def test_a_partial_reply_does_not_block_the_judge(fake_sandbox: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("autograder.judge.remote_functions.HANDLER_TIMEOUT", 0.2)
    process = SandboxRunner(fake_sandbox(b"\x00")["solo"], "encode").spawn(len, ((),), "server")
    assert process.wait(1000.0) == -9


def test_a_connection_that_was_closed_in_the_middle_of_a_frame_is_reopened(fake_sandbox: Any) -> None:
    endpoint = fake_sandbox(b"\x00\x00\x00\x01\xc1\x00")["solo"]  # an invalid frame, followed by the start of another
    connections = [connect_for_calls(endpoint) for _ in range(3) if _reconnects_after_bad_reply(endpoint)]
    assert len(set(map(id, connections))) == 3


def _reconnects_after_bad_reply(endpoint: str) -> bool:
    with suppress(ProtocolError):
        connect_for_calls(endpoint).ask(State(), Done, 60.0)
    return connect_for_calls(endpoint).socket.fileno() >= 0


def _encoded(tree: Any) -> bytes:
    return msgspec.msgpack.encode(tree)


def _billion_laughs(levels: int) -> Any:
    tree: Any = ("l", *["x"] * 10)
    for number in range(levels):
        tree = ("l", tree, *[("=", levels - number)] * 9)
    return tree


def _deep(levels: int) -> Any:
    tree: Any = 1
    for _ in range(levels):
        tree = ("l", tree)
    return tree


VALUES = [
    ("l", ("=", 7)), ("=", 0), ("=", -1), ("=", "x"), ("z", ("l",)), ("d", 1), ("d", ("l",), 1), ("i", "x" * 5_000),
    ("i", "9" * 5_000), ("f", b"\x00"), ("b",), (), ("o",), ("o", 1, 2, 3, 4, 5), _billion_laughs(30), _deep(500),
    ("o", "copyreg:__newobj__", ("t", ("c", "ds101.labs.functions.isolated_call:TimedOut")),
     ("d", "after", "x"), None, None),
    ("o", "copyreg:__newobj__", ("t", ("c", "ds101.labs.functions.isolated_call:Died")),
     ("d", "exit_code", "x"), None, None),
    ("o", "copyreg:__newobj__", ("t", ("c", "ds101.labs.functions.isolated_call:Raised")),
     ("d", "kinds", 1), None, None),
    ("o", "copyreg:__newobj__", ("t", ("c", "ds101.labs.lab12:Vote")), ("d", "term", "x"), None, None),
]  # fmt: skip


@pytest.mark.parametrize("tree", VALUES, ids=range(len(VALUES)))
def test_a_malformed_value_is_rejected(tree: Any) -> None:
    with pytest.raises(ProtocolError, match="the sandboxed process sent a value"):
        decode_plain(_encoded(tree), {"Vote": Vote})


def test_an_object_of_a_class_that_is_not_a_message_is_never_constructed() -> None:
    assert decode_plain(_encoded(VALUES[-1]), {"Vote": dict}) == OpaqueObject("Vote")


def test_a_cyclic_reference_is_not_followed() -> None:
    assert decode_plain(_encoded(("l", 1, ("=", 0)))) == [1, OpaqueObject("…")]


class Unknown:
    """A class that the judge does not know."""

    def __init__(self) -> None:
        self.kept = [1]


def test_references_after_an_unknown_object_are_resolved() -> None:
    row = [2]
    _, first, second = decode_plain(to_bytes([Unknown(), row, row]))
    assert first is second == [2]


@pytest.mark.parametrize(
    "before",
    [OrderedDict(a=[1]), defaultdict(list, a=[1]), {Path: 1, ("a", Unknown()): 2}, {Unknown()}, freeze([[1]], "no")],
    ids=lambda value: type(value).__name__,
)
def test_references_after_any_kind_of_container_are_resolved(before: Any) -> None:
    row = [2]
    _, first, second = decode_plain(to_bytes([before, row, row]))
    assert first is second == [2]


def test_an_unknown_object_is_shown_by_its_class_name() -> None:
    assert decode_plain(to_bytes([deque(["n1"]), Counter("n1"), Path("n1")])) == [
        OpaqueObject("deque"),
        OpaqueObject("Counter"),
        OpaqueObject("PosixPath"),
    ]


def test_only_the_students_own_source_lines_are_shown(tmp_path: Path) -> None:
    secret = tmp_path / "solution.py"
    secret.write_text("the_solution()\n", encoding="utf-8")
    trust_sources({"/tmp/cell.py": ("cell [3]", "mine()\n")})
    assert trusted_location(("cell [3]", 1, "f\x1b")) == ("cell [3]", 1, "f�")
    for location in ((str(secret), 1, "f"), ("cell [3]", -1, "f"), ("cell [3]", 1 << 60, "f"), ("", 1, "f")):
        assert trusted_location(location) is None
        assert to_local_error(Raised(("E",), "", "", location)).__ds101_places__ == []
        tree = ("o", "copyreg:__newobj__", ("t", ("c", "ds101.labs.functions.isolated_call:Raised")),
                ("d", "kinds", ("t", "E"), "message", "", "place", ("t", *location), "module", ""),
                None, None)  # fmt: skip
        decoded = decode_plain(_encoded(tree))
        assert isinstance(decoded, RaisedOutcome)
        assert decoded.place is None


def test_opaque_values_show_no_control_characters() -> None:
    assert repr(Opaque(b"", printable("a\x1b[2J\u202eb"))) == "a�[2J�b"


@pytest.mark.slow
def test_a_time_limit_also_interrupts_code_that_swallows_the_exception() -> None:
    def swallow_and_continue() -> None:
        try:
            time.sleep(5)
        except BaseException:
            time.sleep(5)

    with pytest.raises(OutOfTime), time_limit(0.05):
        swallow_and_continue()
    time.sleep(0.1)  # No alarm may fire after the block has ended.


@pytest.mark.realtime
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_a_part_that_uses_up_the_time_limit_scores_zero(monkeypatch: pytest.MonkeyPatch) -> None:
    def encode(message: str) -> bytes:
        import time

        time.sleep(1.5)
        return len(message.encode()).to_bytes(4, "big") + message.encode()

    encode.__module__ = "__main__"
    question = Question("check-encode", "lab01", ("encode",), 4.0, 7, 2)
    solution = Solution(dump({"encode": encode}), {})
    monkeypatch.setenv("PYTHONPATH", str(SUPPORT), prepend=":")
    with JudgeProcess() as process:
        grade: QuestionGrade = process.run(
            "single_question:judge_question",
            question,
            solution,
            Limits(judging=4.0),
            "bubblewrap",
            True,
            timeout=100,
        )
    assert grade.points == 0.0
    assert "Your code used" in grade.reason


def test_a_timeout_costs_points_only_if_nothing_else_was_being_graded(monkeypatch: pytest.MonkeyPatch) -> None:
    def slow(*_: Any) -> None:
        student_time.seconds += 1000
        raise OutOfTime

    monkeypatch.setattr("autograder.judge.scoring.make_stubs", slow)
    pool: Any = SimpleNamespace(endpoints=lambda _: {})
    question = Question("check-encode", "lab01", ("encode",), 4.0, 7, 2)
    grades = [judge_in_pool(pool, question, Solution(b"", {}), 10.0, alone) for alone in (True, False)]
    assert [grade.points for grade in grades] == [0.0, None]
