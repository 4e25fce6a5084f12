"""`ds101 judge` reports "holds" only for what it checked, and exits with 1 only for a broken history."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from history_writers import FORMATS, Event, done, events
from typer.main import get_command
from typer.testing import CliRunner, Result

from ds101.checks.files import history_file, history_formats
from ds101.cli import app

Judge = Callable[..., Result]
WRITE = "0 :invoke :write 1\n0 :ok :write 1\n"
READ = "0 :invoke :read nil\n0 :ok :read %s\n"
TXN = "{:process 0, :type :ok, :value [[:w :x 1]]}\n"
LEVELS = ["read-committed", "snapshot-isolation", "serializable", "strict-serializable"]


@pytest.fixture(scope="module", autouse=True)
def cached_command() -> Iterator[None]:
    """Build the tree of commands once, instead of for each of several hundred invocations."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("typer.testing._get_command", cache(get_command))
        yield


@pytest.fixture
def judge(tmp_path: Path) -> Judge:
    def run(history: str | bytes | list[Event], *options: Any) -> Result:
        text = FORMATS["edn lines"](history) if isinstance(history, list) else history
        (tmp_path / "history").write_bytes(text.encode() if isinstance(text, str) else text)
        arguments = ["judge", str(tmp_path / "history"), *map(str, options)]
        return CliRunner().invoke(app, arguments, catch_exceptions=False)

    return run


def assert_refused(result: Result, message: str) -> None:
    assert (result.exit_code, result.stdout) == (3, "")
    assert message in result.stderr
    assert result.stderr.count("\n") == 1
    assert len(result.stderr) <= 301


@pytest.mark.parametrize("process", ["0", "client-1", 1.5, [1, 2]])
def test_a_process_that_is_not_an_integer_is_still_a_client(judge: Judge, process: Any) -> None:
    assert judge(FORMATS["json lines"](done("read", 7, process))).exit_code == 1


def test_processes_of_different_types_are_different_clients(judge: Judge) -> None:
    rows = [(process, kind, "write", 1) for kind in ("invoke", "ok") for process in (1, "1", 1.0, True, "p1")]
    lines = judge(events(*rows), "--show").stdout.partition("A valid order:\n")[2].splitlines()
    assert len({line.split("  ")[2] for line in lines}) == 5


@pytest.mark.parametrize(
    "history",
    [
        done("write", 1, outcome="fail") + done("read", None, outcome="fail"),
        done("write", 1, outcome="info"),
        events((0, "invoke", "write", 1)),
        events(("nemesis", "info", "kill", None)),
        "[]",
    ],
)
def test_a_history_in_which_nothing_succeeded_is_inconclusive(judge: Judge, history: Any) -> None:
    result = judge(history)
    assert result.exit_code == 2
    assert "Nothing was checked" in result.stdout


def test_nil_reads_alone_hold_only_if_the_register_could_be_empty(judge: Judge) -> None:
    assert [judge(READ % "nil", *options).exit_code for options in ([], ["--initial", 0])] == [0, 1]


@pytest.mark.parametrize("name", FORMATS)
def test_a_read_of_nil_is_valid_only_before_a_write_completes(judge: Judge, name: str) -> None:
    lost = FORMATS[name](done("write", 1) + done("read", None))
    for options in ([], ["--check-nil-reads"], ["--model", "map"]):
        assert judge(lost, *options).exit_code == 1
    valid = judge(FORMATS[name](done("read", None) + done("write", 1) + done("read", 1)))
    assert valid.exit_code == 0
    assert "Not checked" not in valid.stdout


def test_failed_cas_operations_with_keys_do_not_pass_unchecked(judge: Judge) -> None:
    history = done("write", [0, 1]) + done("cas", [0, [1, 2]], outcome="fail")
    assert judge(history, "--check-failed-cas").exit_code == 2
    assert judge(history, "--check-failed-cas", "--keyed").exit_code == 1
    pairs = done("write", [0, 1]) + done("cas", [[0, 2], [1, 2]], outcome="fail")
    assert judge(pairs, "--check-failed-cas").exit_code == 0


@pytest.mark.parametrize("name", ["edn lines", "json array", "text"])
def test_a_failed_cas_is_a_mismatch_only_on_request_and_without_an_error(judge: Judge, name: str) -> None:
    history = done("write", 1) + done("cas", [1, 2], outcome="fail")
    assert judge(FORMATS[name](history)).exit_code == 0
    assert judge(FORMATS[name](history), "--check-failed-cas").exit_code == 1
    history[-1]["error"] = "no-leader"
    assert judge(FORMATS[name](history), "--check-failed-cas").exit_code == 0


def test_pairs_without_the_keyed_option_get_a_hint(judge: Judge) -> None:
    history = done("write", [0, 1]) + done("write", [1, 5]) + done("read", [0, 1])
    assert "--keyed" in judge(history).stdout
    assert judge(history, "--keyed").exit_code == 0
    assert_refused(judge(done("add", [0, 1]), "--model", "counter"), "--keyed")
    assert "--keyed" not in judge(done("cas", [1, 2])).stdout


def test_a_witness_is_shown_even_if_no_operation_on_one_key_completed(judge: Judge) -> None:
    result = judge(done("write", [0, 1]) + done("write", [1, 1], outcome="info"), "--keyed", "--show")
    assert result.exit_code == 0
    assert "A valid order for 0" in result.stdout


def test_log_messages_between_events_are_counted(judge: Judge) -> None:
    log = FORMATS["log"](done("write", 1)) + "INFO  jepsen.core - Worker 0 done\n"
    result = judge(log + "INFO  jepsen.util - :nemesis\t:info\t:start\tCut off {n1\n")
    assert result.exit_code == 0
    assert "Skipped 1 log line without an event" in result.stdout


def test_fields_that_only_our_export_defines_do_not_change_a_foreign_history(judge: Judge) -> None:
    failed = done("write", 1, outcome="fail")
    failed[1]["reply"] = "error 503"
    assert judge(failed + done("read", 1)).exit_code == 1


@pytest.mark.parametrize(
    ("written", "read"),
    [("1", "1.0"), ("1", "true"), ("1", '"1"'), (":a", '"a"'), (":a", "a"), ("[0]", "[false]"), ("{:a 1}", '{"a" 1}'),
     ("#{1 true}", "#{1}"), ("{:a 1}", "#{[:a 1]}"), ("{1 2, true 2}", "{1 2}"), ('#uuid "a"', '"a"')],
)  # fmt: skip
def test_values_of_different_types_differ_in_files_and_in_the_initial_option(
    judge: Judge, written: str, read: str
) -> None:
    write = WRITE.replace("1", written)
    assert (judge(write + READ % written).exit_code, judge(write + READ % read).exit_code) == (0, 1)
    assert judge(READ % written, "--initial", written).exit_code == 0
    assert judge(READ % read, "--initial", written).exit_code == 1


def test_the_initial_value_may_be_written_in_either_notation_or_as_a_bare_word(judge: Judge) -> None:
    for value, spellings in ({"a": [None]}, ['{"a": [null]}', "{:a [nil]}"]), ("a", [":a", "a", '"a"']):
        for spelling in spellings:
            assert judge(json.dumps(done("read", value)), "--initial", spelling).exit_code == 0
    assert judge(READ % ":a", "--initial", "a").exit_code == 0
    for spelling in "0", '"0"':
        assert judge(done("read", "0"), "--model", "kv", "--initial", spelling).exit_code == 0


BAD_INPUT: list[tuple[Any, list[Any], str]] = [
    (WRITE + "0 :okay :read 7", [], "Line 3: Expected an event"),
    (WRITE + "zero ok read 7", [], "Line 3: Expected an event"),
    (FORMATS["log"](done("write", 1)) + "INFO  jepsen.util - 0 :okay :read 7", [], "Line 3: Expected an event"),
    (WRITE + READ % "1 2", [], "Line 4: Unexpected '2'"),
    (done("write", 1, outcome="done"), [], "Line 2: :type must be"),
    (done("write", 1) + events((1, "info", "write", 2)), [], "without an :invoke"),
    (events((0, "invoke", "write", 1), (0, "ok", "read", 1)), [], "The completion has :f 'read'"),
    (events((0, "invoke", "write", 1), (0, "ok", "write", 2)), [], "The completion has :value 2"),
    (done("write", 1) + done("read", 7, process=None), [], "Line 3: Some events have a :process"),
    (done("write", 1) + done("frob", 1, outcome="fail"), [], "Line 3: --model register has no operation 'frob'"),
    (done("cas", 1), [], "must be a pair"),
    (done("write", 1), ["--keyed"], "must be a pair"),
    (done("write", 1) + done("append", "a"), [], "Cannot append 'a' to 1"),
    (done("add", True), ["--model", "counter"], "must be a number"),
    (done("add", 10**400) + done("add", 0.5), ["--model", "counter"], "Cannot add"),
    (done("txn", [["x" * 100_000]]), ["--model", "txn"], "A transaction's step must be"),
    (WRITE, ["--model", "txn"], "This is not a transaction"),
    ('{"type": "ok", "type": "fail"}', [], "same key twice"),
    ("{:type :ok, :type :fail}", [], "same key twice"),
    (b"\x1f\x8b\x08\x00\xff", [], "not UTF-8"),
    (b"fressian\x00\x01", [], "binary file"),
    ('{"value": ' + "[" * 900 + "]" * 900 + "}", [], "more than 100 levels"),
    ('{"value": ' + "[" * 100_000, [], "more than 100 levels"),
    (READ % ("[" * 900), [], "Line 2: A value is nested more than 100 levels"),
    (READ % ("9" * 5_000), [], "more than 1,000 digits"),
    ('{"value": ' + "9" * 5_000 + "}", [], "more than 1,000 digits"),
    ('{"value": 1e999}', [], "too large"),
    (WRITE, ["--initial", "[1"], "--initial: Invalid EDN"),
    (done("add", 1), ["--model", "counter", "--initial", "true"], "--initial must be a number"),
    (WRITE, ["--steps", -1], "--steps must be at least 1"),
    (WRITE, ["--strict"], "--strict does not apply"),
    (WRITE, ["--session"], "--session does not apply"),
    (WRITE, ["--isolation", "serializable"], "--isolation does not apply"),
    (WRITE, ["--model", "lock", "--initial", 0], "--initial does not apply"),
    (TXN, ["--model", "txn", "--keyed"], "--keyed does not apply"),
    (TXN, ["--model", "txn", "--check-failed-cas"], "--check-failed-cas does not apply"),
    (TXN, ["--model", "txn", "--svg", "x.svg"], "--svg does not apply"),
    (TXN, ["--model", "txn", "--isolation", "causal"], "There is no isolation level 'causal'"),
    (TXN, ["--model", "txn", "--strict", "--isolation", "serializable"], "contradicts"),
]


@pytest.mark.parametrize(("history", "options", "message"), BAD_INPUT, ids=[row[2] for row in BAD_INPUT])
def test_bad_input_gets_exit_code_3_and_one_short_line(judge: Judge, history: Any, options: Any, message: str) -> None:
    assert_refused(judge(history, *options), message)


@pytest.mark.parametrize("name", ["edn vector", "json array", "json lines"])
def test_the_nesting_limit_is_the_same_in_every_format(judge: Judge, name: str) -> None:
    value = json.loads("[" * 99 + "1" + "]" * 99)
    assert judge(FORMATS[name](done("write", value) + done("read", value))).exit_code == 0
    assert_refused(judge(FORMATS[name](done("write", [value]))), "more than 100 levels")


def test_a_file_beyond_the_size_limit_is_refused(judge: Judge, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(history_formats, "MAX_BYTES", len(WRITE))
    assert judge(WRITE).exit_code == 0
    assert_refused(judge(WRITE + " "), "which is the limit")


def test_huge_values_are_shortened_in_every_output(judge: Judge, tmp_path: Path) -> None:
    huge = "x" * 100_000
    history = [event | {"key": huge} for event in done("write", huge, huge) + done("read", [huge], huge)]
    result = judge(history, "--html", tmp_path / "page", "--svg", tmp_path / "picture")
    assert result.exit_code == 1
    assert max(len(result.output), *((tmp_path / name).stat().st_size for name in ("page", "picture"))) < 20_000


@pytest.mark.parametrize("option", ["--html", "--svg"])
def test_an_output_file_that_cannot_be_written_is_refused(judge: Judge, tmp_path: Path, option: str) -> None:
    for path in tmp_path / "no" / "x", tmp_path, tmp_path / "history":
        assert_refused(judge(WRITE, option, path), "Cannot write")
        assert (tmp_path / "history").read_text(encoding="utf-8") == WRITE
    assert_refused(judge(WRITE, option, tmp_path / ("x" * 300)), "Cannot write")


def test_an_internal_error_is_inconclusive(judge: Judge, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(history_file, "linearizable", lambda *_: 1 / 0)
    result = judge(WRITE)
    assert (result.exit_code, result.stderr.count("\n")) == (2, 1)
    assert "ZeroDivisionError" in result.stderr


def python(*arguments: Any, **options: Any) -> subprocess.CompletedProcess[bytes]:
    environment = os.environ | {"PYTHONIOENCODING": "cp1252"}
    options.setdefault("stdout", subprocess.PIPE)
    return subprocess.run([sys.executable, *arguments], env=environment, stderr=subprocess.PIPE, check=False, **options)


@pytest.mark.subprocess
def test_output_in_code_page_1252_uses_replacements(tmp_path: Path) -> None:
    (tmp_path / "history").write_text(WRITE + READ % '"猫"', encoding="utf-8")
    result = python("-m", "ds101", "judge", tmp_path / "history")
    assert (result.returncode, result.stderr) == (1, b"")
    assert b"read() -> '\\u732b'" in result.stdout
    other_command = "from ds101 import cli; cli.app.command('mark')(lambda: print('\\u2713')); cli.main()"
    assert python("-c", other_command, "mark").stdout.strip() == b"OK"
    node_output = "from ds101.processes import output; output.put('n1', '\\u2713'); output.flush()"
    assert python("-c", node_output).stdout.strip().endswith(b"OK")


@pytest.mark.subprocess
def test_a_reader_that_closes_the_pipe_does_not_change_the_exit_code(tmp_path: Path) -> None:
    (tmp_path / "history").write_text(WRITE, encoding="utf-8")
    reading, writing = os.pipe()
    os.close(reading)
    result = python("-m", "ds101", "judge", tmp_path / "history", stdout=writing)
    os.close(writing)
    assert (result.returncode, result.stderr) == (0, b"")


def transactions(*rows: str) -> str:
    """Build a serial history from rows such as "0 [[:r :x 1]]"."""
    pairs = (row.split(" ", 1) for row in rows)
    return "".join(f"{process} :{kind} :txn {steps}\n" for process, steps in pairs for kind in ("invoke", "ok"))


@pytest.mark.parametrize(
    "history",
    [
        TXN,
        "[{:type :ok, :value [[:append 1 1]]} {:type :ok, :f nil, :time -1, :value [[:r 1 [1]]]}]",
        '[{"process": 0, "type": "ok", "f": "write", "value": [["write", "x", 1]]}]',
        "{:process 0, :type :info, :value [[:w :x 1]]} {:process 1, :type :ok, :value [[:r :x 1]]}",
        "{:type :invoke, :value [[:w :x 1]]} {:type :info} {:type :ok, :value [[:r :x 1]]}",
    ],
)
def test_transactions_are_accepted_in_the_forms_that_elle_accepts(judge: Judge, history: str) -> None:
    assert judge(history, "--model", "txn").exit_code == 0


def test_strictness_is_inconclusive_if_it_depends_on_missing_invocations(judge: Judge) -> None:
    read = "{:process %d, :type :ok, :value [[:r :x %s]]}"
    codes = [
        judge(TXN + read % row, "--model", "txn", "--strict").exit_code for row in [(1, 1), (1, "nil"), (0, "nil")]
    ]
    assert codes == [0, 2, 1]


@pytest.mark.parametrize(
    ("history", "codes"),
    [
        (transactions("0 [[:w :x 1]]", "1 [[:r :x 1]]"), [0, 0, 0, 0]),
        (transactions("0 [[:w :x 1]]", "1 [[:r :x nil]]"), [0, 0, 0, 1]),
        (transactions("0 [[:r :y nil] [:w :x 1]]", "1 [[:r :x nil] [:w :y 1]]"), [0, 0, 1, 1]),
        (transactions("0 [[:r :x nil] [:w :x 1]]", "1 [[:r :x nil] [:w :x 2]]"), [0, 1, 1, 1]),
        (transactions("0 [[:w :x 1]]", "1 [[:r :x true]]"), [1, 1, 1, 1]),
    ],
    ids=["serial", "stale read", "write skew", "lost update", "wrong type"],
)
def test_each_isolation_level_can_be_chosen_and_shows_its_witness(judge: Judge, history: str, codes: list[int]) -> None:
    results = [judge(history, "--model", "txn", "--isolation", level, "--show") for level in LEVELS]
    assert [result.exit_code for result in results] == codes
    assert all("w x 1" in result.stdout for result in results if result.exit_code == 0)


def test_session_guarantees_and_the_initial_value_apply_to_transactions(judge: Judge) -> None:
    stale = transactions("0 [[:append :k 1]]", "0 [[:r :k []]]")
    assert [judge(stale, "--model", "txn", *more).exit_code for more in ([], ["--session"])] == [0, 1]
    zero = transactions("0 [[:r :x 0] [:w :x 1]]")
    assert [judge(zero, "--model", "txn", "--initial", value).exit_code for value in ("0", "false", "nil")] == [0, 1, 1]
