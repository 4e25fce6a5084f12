"""`ds101 judge` reads Jepsen's histories, and our histories can be exported in that format."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest
from edn_values import read_edn
from histories import MODELS, histories, op
from hypothesis import HealthCheck, given, settings
from typer.testing import CliRunner

from ds101 import Message, Verdict
from ds101.checks import Lock, Named, Queue, Register, jepsen, linearizable
from ds101.checks.fields import hashable
from ds101.checks.files import edn
from ds101.checks.files.input_limits import InputError
from ds101.cli import app
from ds101.errors import Mistake
from ds101.history import Operation

KEY_VALUE = """\
{:process 0, :type :invoke, :f :put, :key "0", :value "x"}
{:process 1, :type :invoke, :f :append, :key "0", :value "y"}
{:process 0, :type :ok, :f :put, :key "0", :value "x"}
{:process 1, :type :ok, :f :append, :key "0", :value "y"}
{:process 2, :type :invoke, :f :get, :key "0", :value nil}
{:process 2, :type :ok, :f :get, :key "0", :value "%s"}
"""
ETCD = """\
INFO  jepsen.util - 0\t:invoke\t:write\t1
INFO  jepsen.util - 0\t:ok\t:write\t1
INFO  jepsen.util - 1\t:invoke\t:cas\t[2 3]
INFO  jepsen.util - 1\t:%s\t:cas\t[2 3]
INFO  jepsen.util - 2\t:invoke\t:write\t4
INFO  jepsen.util - 2\t:info\t:write\t:timed-out
INFO  jepsen.util - 0\t:invoke\t:read\tnil
INFO  jepsen.util - 0\t:fail\t:read\t:timed-out
INFO  jepsen.util - 7\t:invoke\t:read\tnil
INFO  jepsen.util - 7\t:ok\t:read\t4
"""


def run(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(app, ["judge", *arguments])
    assert result.exception is None or isinstance(result.exception, SystemExit)
    return result.exit_code, result.output


def test_an_edn_history_is_checked_from_the_command_line(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    file.write_text(KEY_VALUE % "xy", encoding="utf-8")
    assert run(str(file), "--model", "kv") == (
        0,
        "✓ Every operation appears to take effect atomically between its invocation and its reply.\n\n"
        "  3 operations, 6 steps\n",
    )
    file.write_text(KEY_VALUE % "yx", encoding="utf-8")
    status, output = run(str(file), "--model", "kv", "--svg", str(tmp_path / "timeline.svg"))
    assert status == 1
    assert "p2's get() → 'yx' (4–5 s) cannot be placed" in output
    assert "<svg" in (tmp_path / "timeline.svg").read_text(encoding="utf-8")
    assert run(str(file), "--model", "kv", "--html", str(tmp_path / "report.html"))[0] == 1
    page = (tmp_path / "report.html").read_text(encoding="utf-8")
    assert "<title>history.edn</title>" in page
    assert "cannot be placed" in page
    assert "<svg" in page


def test_a_log_of_etcds_tests_is_checked(tmp_path: Path) -> None:
    file = tmp_path / "etcd.log"
    file.write_text(ETCD % "fail", encoding="utf-8")
    assert run(str(file))[0] == 0
    file.write_text(ETCD % "ok", encoding="utf-8")
    assert run(str(file))[0] == 1
    assert [o.outcome for o in jepsen.parse(ETCD % "fail")] == ["ok", "fail", "info", "fail", "ok"]


def test_a_search_that_exceeds_its_budget_exits_with_2(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    file.write_text(KEY_VALUE % "xy", encoding="utf-8")
    status, output = run(str(file), "--model", "kv", "--steps", "1")
    assert status == 2
    assert "no verdict within 1 step" in output


def test_keyed_values_and_tagged_events_in_a_vector_are_parsed() -> None:
    history = jepsen.parse(
        "[#jepsen.history.Op{:process 0, :type :invoke, :f :cas, :value [3 [1 2]], :time 5000000, :index 0}\n"
        "{:process :nemesis, :type :info, :f :start, :value nil} ; it breaks things\n"
        "#jepsen.history.Op{:process 0, :type :ok, :f :cas, :value [3 [1 2]], :time 7000000, :index 1}]",
        keyed=True,
    )
    assert list(history) == [Operation("p0", "any", Named("cas", 3, (1, 2)), 0.005, 0.007, "ok", True)]


def test_file_order_decides_between_events_with_equal_times() -> None:
    text = "".join(
        f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}, :time 0}}\n"
        for process, kind, f, value in [
            (0, "invoke", "write", 1), (0, "ok", "write", 1), (0, "invoke", "write", 2), (0, "ok", "write", 2),
            (1, "invoke", "read", "nil"), (1, "ok", "read", 1),
        ]
    )  # fmt: skip
    assert linearizable(jepsen.parse(text), Register()).verdict is Verdict.BROKEN


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("hello", "This is not a history"),
        ("{:process 0}", "Expected an event with :process, :type and :f"),
        ("{:process 0, :type :invoke, :f :read}\n{:process 0, :type :invoke, :f :read}", "Line 2: Process 0 invokes"),
        ("{:process 0, :type :ok, :f :read}", "without an :invoke"),
        ("{:process 0", "a '}' is missing"),
        ("{:process }", "the map key :process has no value"),
        ('{:process "a', "Line 1: Invalid EDN: a string is not closed"),
        ("]", "unexpected ']'"),
    ],
)
def test_a_malformed_history_raises_an_error_that_says_why(text: str, message: str) -> None:
    with pytest.raises(Mistake, match=message):
        jepsen.parse(text)


def test_a_bad_file_or_bad_arguments_exit_with_3(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    file.write_text("", encoding="utf-8")
    for arguments, message in [
        ([str(tmp_path / "none.edn")], "Cannot read"),
        ([str(tmp_path)], "Cannot read"),
        ([str(file)], "is empty"),
        (["x", "--model", "clock"], "There is no model 'clock'"),
        (["x", "--color", "red"], "No such option"),
        ([], "Missing argument"),
    ]:
        status, output = run(*arguments)
        assert status == 3, arguments
        assert message in output
    file.write_text("{:process 0, :type :invoke, :f :frob}", encoding="utf-8")
    assert run(str(file))[0] == 3
    file.write_text(READ % 0, encoding="utf-8")
    assert run(str(file), "--initial", "0", "--model", "queue")[0] == 3
    file.write_text("[{:process :nemesis, :type :info, :f :kill, :value nil}]", encoding="utf-8")
    assert run(str(file))[0] == 2, "there is nothing to check"
    assert run("--help")[0] == 0


READ = "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value %s}\n"


def test_a_register_can_have_any_initial_value(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    for value, other in ("0", "1"), ('"x"', '"y"'), ("[1 2]", "[1 3]"):
        file.write_text(READ % value, encoding="utf-8")
        assert run(str(file))[0] == 1
        assert run(str(file), "--initial", value)[0] == 0
        assert run(str(file), "--initial", other)[0] == 1


def test_a_nil_read_is_checked_unless_nil_stands_for_an_unrecorded_result() -> None:
    log = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read nil\n"
    history = jepsen.parse(log)
    assert linearizable(history, Register()).verdict is Verdict.BROKEN
    assert linearizable(jepsen.parse(log, check_nil_reads=False), Register()).verdict is Verdict.HOLDS
    exported = jepsen.parse(jepsen.as_edn(history, Register()), check_nil_reads=False)
    assert linearizable(exported, Register()).verdict is Verdict.BROKEN


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_common_text_encodings_are_accepted(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "history.edn"
    file.write_text((KEY_VALUE % "xy").replace("\n", "\r\n"), encoding=encoding)
    assert run(str(file), "--model", "kv")[0] == 0


def test_a_history_may_be_json() -> None:
    events = [
        {"process": 0, "type": "invoke", "f": "write", "value": 1, "time": 0},
        {"process": "nemesis", "type": "info", "f": "kill", "value": None, "time": 5},
        {"process": 0, "type": "ok", "f": "write", "value": 1, "time": 1_000_000_000},
    ]
    expected = [Operation("p0", "any", Named("write", None, (1,)), 0.0, 1.0, "ok", 1)]
    assert list(jepsen.parse("\n".join(map(json.dumps, events)))) == expected
    assert list(jepsen.parse(json.dumps(events, indent=2))) == expected
    with pytest.raises(Mistake, match="Line 2: Invalid JSON"):
        jepsen.parse(json.dumps(events[0]) + '\n{"process": 0')


def test_the_show_option_prints_a_valid_order(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    file.write_text(KEY_VALUE % "xy", encoding="utf-8")
    status, output = run(str(file), "--model", "kv", "--show")
    assert status == 0
    order = output.partition("A valid order for 0:\n")[2].splitlines()
    assert [line.split()[:3] for line in order] == [
        ["1", "p0", "put('x')"],
        ["2", "p1", "append('y')"],
        ["3", "p2", "get()"],
    ]


def test_an_unusual_recording_gets_a_note(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    file.write_text(
        "{:process 0, :type :invoke, :f :write, :value 3}\n{:process 0, :type :fail, :f :write, :value 3}\n" + READ % 3,
        encoding="utf-8",
    )
    status, output = run(str(file))
    assert status == 1
    assert "p0 read 3, which only a failed write has written" in output
    file.write_text((READ % "[7 1]").replace("nil", "[7 nil]"), encoding="utf-8")
    status, output = run(str(file))
    assert status == 1
    assert "--keyed" in output
    assert "--keyed" not in run(str(file), "--keyed")[1]


def test_the_steps_of_an_abridged_report_keep_their_original_numbers(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    writes = "".join(
        f"{{:process 0, :type :{kind}, :f :write, :value {n}}}\n" for n in range(1, 31) for kind in ("invoke", "ok")
    )
    file.write_text(writes + READ % 7, encoding="utf-8")
    lines = [line.split() for line in run(str(file))[1].splitlines()]
    numbers = [line[0] for line in lines if line[-5:-1] == ["s", "the", "value", "is"] or line[-1:] == ["more"]]
    assert numbers == ["…", "7", "8", "…", "26", "27", "28", "29", "30"]
    assert ["✗", "p0", "read()", "→", "7"] in [line[:5] for line in lines]


def test_all_edn_forms_are_parsed() -> None:
    text = r"""#{[1 2] {:a 1}} {[1 2] 3} #:user{:name "\u00e9\n"} ##Inf #_ (1 2) \a"""
    assert read_edn(text) == [
        frozenset({(1, 2), hashable({edn.Keyword("a"): 1})}),
        {(1, 2): 3},
        {"name": "é\n"},
        float("inf"),
        "a",
    ]
    with pytest.raises(InputError, match="more than 100 levels deep"):
        read_edn("[" * 100_000)


class Get(Message):
    key: str


class Got(Message):
    value: int


class Put(Message):
    key: str
    value: int


class Done(Message):
    pass


def test_an_exported_history_uses_the_models_operation_names() -> None:
    history = [
        Operation("ada", "n1", Put("x", 1), 0.1, 0.2, "ok", Done()),
        Operation("ada", "n1", Put("x", 2), 0.3, 0.5, "info"),
        Operation("bob", "n1", Get("x"), 0.4, 0.6, "ok", Got(1)),
        Operation("ada", "n1", Get("x"), 0.7),
    ]
    assert jepsen.as_edn(history, Register(read=Get, write=Put)).splitlines() == [
        '{:process 0, :client "ada", :type :invoke, :f :write, :key "x", :value 1, :time 100000000, :index 0}',
        '{:process 0, :client "ada", :type :ok, :f :write, :key "x", :value 1, :time 200000000, :index 1}',
        '{:process 0, :client "ada", :type :invoke, :f :write, :key "x", :value 2, :time 300000000, :index 2}',
        '{:process 1, :client "bob", :type :invoke, :f :read, :key "x", :value nil, :time 400000000, :index 3}',
        '{:process 0, :client "ada", :type :info, :f :write, :key "x", :value 2, :time 500000000, :index 4}',
        '{:process 1, :client "bob", :type :ok, :f :read, :key "x", :value 1, :time 600000000, :index 5}',
        '{:process 1, :client "ada", :type :invoke, :f :read, :key "x", :value nil, :time 700000000, :index 6}',
    ]


@pytest.mark.in_make_test("register")
@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("name", sorted(set(MODELS) - {"map"}))
def test_exporting_and_importing_a_history_preserves_its_verdict(
    name: str, count: Callable[[int, int], int], tmp_path: Path
) -> None:
    model = MODELS[name][0]
    file = tmp_path / "history.edn"

    @settings(
        max_examples=count(30, 2_000), deadline=None, database=None,
        suppress_health_check=list(HealthCheck),
    )  # fmt: skip
    @given(histories(name))
    def round_trip(history: list[Operation]) -> None:
        jepsen.write(history, file, model)
        again = jepsen.read(file)
        assert linearizable(again, model).verdict is linearizable(history, model).verdict

    round_trip()


def test_a_process_number_is_retired_after_an_unknown_outcome() -> None:
    lost = op("acquire()", at=(0, 1), outcome="info")
    text = jepsen.as_edn([lost, op("release()", False, at=(2, 3))], Lock())
    assert [event["process"] for event in read_edn(text)] == [0, 0, 1, 1]
    assert read_edn(text)[3]["type"] == "fail"
    assert jepsen.parse(text)[1].reply is False


def test_a_reply_is_exported_before_the_same_clients_simultaneous_next_request() -> None:
    history = [op("acquire()", True, at=(0, 1)), op("release()", True, at=(1, 2))]
    events = read_edn(jepsen.as_edn(history, Lock()))
    assert [(event["process"], event["type"]) for event in events] == [
        (0, "invoke"), (0, "ok"), (0, "invoke"), (0, "ok"),
    ]  # fmt: skip


def test_edn_values_survive_a_round_trip() -> None:
    value = {"a": [1, -2.5, None, True, 'quote " slash \\ line\n'], "b": frozenset({1, 2}), edn.Keyword("k"): []}
    assert read_edn(edn.write(value)) == [value]
    assert read_edn(r"\a \newline \u0041 #_ignored 42N 1.5M sym (1 2) #{1} ; comment") == [
        "a", "\n", "A", 42, 1.5, "sym", [1, 2], frozenset({1}),
    ]  # fmt: skip
    with pytest.raises(Mistake, match="cannot be written as EDN"):
        edn.write(Queue())
