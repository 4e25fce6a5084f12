"""The lab framework: isolated calls, shrinking, replays, reports, and loading a solution from a file."""

import json
import random
import re
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any

import pytest
from cards import unwrapped
from short_checks import final_result

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.errors import Mistake, NotYet
from ds101.labs import Lab, Property, check, judge
from ds101.labs.functions.cases import judge_by_cases
from ds101.labs.functions.formatting import format_outcome
from ds101.labs.functions.isolated_call import (
    Died,
    IsolatedWorker,
    OpaqueObject,
    Raised,
    Returned,
    TimedOut,
    machine_meets_deadline,
)
from ds101.labs.lab01 import LAB
from ds101.labs.specification import Effort, Parts, find_lab, property_of
from ds101.reports.report import Report
from ds101.verdict import Verdict

LONG_TIMEOUT = 30.0  # A timeout in seconds that no test here comes close to.


def sleep_forever() -> None:
    while True:
        time.sleep(1)


def exit_with(code: int) -> None:
    import os

    os._exit(code)


def fail_with(text: str) -> None:
    raise ValueError(text)


@pytest.mark.parametrize("arguments", [{"seeds": 0}, {"seeds": 2.5}, {"seed": "one", "seeds": 2}])
def test_check_rejects_invalid_seed_arguments(arguments: dict[str, Any]) -> None:
    name, value = next(iter(arguments.items()))
    with pytest.raises(Mistake, match=re.escape(f"{name}={value!r} must be an integer")):
        check("lab01", len, **arguments)


def test_a_range_of_seeds_generates_the_same_values_as_each_seed_alone() -> None:
    def values_for(seed: int, seeds: int = 1) -> list[float]:
        return [generator.random() for generator in Effort(seed, seeds=seeds).generators("a stage")]

    assert values_for(3, seeds=3) == [*values_for(3), *values_for(4), *values_for(5)]


@pytest.mark.cluster
def test_an_infinite_loop_times_out_and_its_process_is_killed() -> None:
    with IsolatedWorker(sleep_forever) as worker:
        assert worker.ask(timeout=0.1) == TimedOut(0.1)
        assert worker.process is None


@pytest.mark.cluster
def test_a_server_crash_is_reported_with_the_clients_symptom_and_the_exception() -> None:
    def serve(listener: socket.socket, timeout: float = 1.0) -> None:
        listener.accept()
        raise KeyError("oops")

    text = judge("lab01", serve, only="echo").text()
    assert "Client 1 sent 'hi', and got back nothing" in text
    assert "Your server crashed with KeyError: 'oops'." in text


@pytest.mark.cluster
def test_a_solution_that_exits_is_reported_with_its_exit_code() -> None:
    with IsolatedWorker(exit_with) as worker:
        assert worker.ask(3, timeout=LONG_TIMEOUT) == Died(3)


@pytest.mark.cluster
def test_the_call_after_a_timeout_gets_a_new_process() -> None:
    with IsolatedWorker(time.sleep) as worker:
        assert worker.ask(LONG_TIMEOUT, timeout=0.1) == TimedOut(0.1)
        assert worker.ask(0, timeout=LONG_TIMEOUT) == Returned(None)


@pytest.mark.cluster
def test_an_exception_is_reported_with_the_students_line() -> None:
    with IsolatedWorker(fail_with) as worker:
        outcome = worker.ask("no", timeout=LONG_TIMEOUT)
    assert isinstance(outcome, Raised)
    assert outcome.is_a(ValueError)
    text = format_outcome(outcome)
    assert text.startswith("raised ValueError: no  [test_framework.py, line ")
    assert text.endswith("in fail_with:  raise ValueError(text)]")


def memory_views() -> list[memoryview]:
    return [memoryview(b"hi")]


@pytest.mark.cluster
def test_an_object_that_is_not_plain_data_is_returned_as_its_class_name() -> None:
    with IsolatedWorker(memory_views) as worker:
        assert worker.ask(timeout=LONG_TIMEOUT) == Returned([OpaqueObject("memoryview")])


@pytest.mark.cluster
@pytest.mark.parametrize(("returned", "kind"), [(bytearray(b"hi"), "bytearray"), ("hi", "str"), (None, "NoneType")])
def test_the_report_names_the_type_when_encode_does_not_return_bytes(returned: object, kind: str) -> None:
    def encode(message: str) -> object:
        return returned

    assert f"encode('hi') returned an object of type {kind} instead of bytes." in judge("lab01", encode).text()


@pytest.mark.cluster
def test_the_html_report_aligns_the_actual_frame_with_the_expected_frame() -> None:
    def encode(message: str) -> bytes:
        return len(message).to_bytes(4, "big") + message.encode()

    cells = re.findall(r"<td[^>]*><code[^>]*>(.*?)</code></td>", judge("lab01", encode)._repr_html_())
    assert cells[1:] == ["should&nbsp;return", "00 00 00 02 c3 b6", "returned", "00 00 00 01 c3 b6"]


@pytest.mark.cluster
def test_a_solutions_output_is_shown_only_in_verbose_mode(capsys: pytest.CaptureFixture[str]) -> None:
    for verbose, shown in ((False, ""), (True, "solution | seen\n")):
        with IsolatedWorker(print, verbose=verbose) as worker:
            worker.ask("seen", timeout=LONG_TIMEOUT)
            assert worker.process
            worker.process.kill()
            from ds101.processes import output

            output.flush()
        assert capsys.readouterr().out == shown


@pytest.mark.cluster
def test_the_machine_meets_a_generous_deadline_but_not_a_deadline_of_zero() -> None:
    assert machine_meets_deadline(LONG_TIMEOUT)
    assert not machine_meets_deadline(0.0)


@dataclass(frozen=True)
class Numbers:
    """A test case for the example property below."""

    values: tuple[int, ...]


@contextmanager
def in_process(part: Any, verbose: bool) -> Iterator[Any]:
    yield part


def lists(source: random.Random, size: int) -> Iterator[Numbers]:
    for _ in range(20 * size):
        yield Numbers(tuple(source.randrange(100) for _ in range(10)))


def without_one_value(case: Numbers) -> Iterator[Numbers]:
    for index in range(len(case.values)):
        yield Numbers(case.values[:index] + case.values[index + 1 :])


def is_the_largest(largest: Any, case: Numbers) -> CheckResult:
    """The largest number is found."""
    actual = largest(case.values)
    return holds() if actual == max(case.values, default=None) else broken(f"{case.values} gave {actual}")


@pytest.fixture
def example_property() -> Property:
    return Property(
        "lab99", "largest", "The largest number is found.", 2, "Which is it?", ("largest",), is_the_largest,
        {"trial": in_process, "cases": lists, "simpler": without_one_value, "case": Numbers},
    )  # fmt: skip


def result_of(prop: Property, parts: Parts, effort: Effort) -> CheckResult:
    return final_result(judge_by_cases(parts, [prop], effort).judge(prop))


def first(values: tuple[int, ...]) -> int | None:
    return values[0] if values else None


def test_a_failing_case_is_shrunk_to_a_minimal_one(example_property: Property) -> None:
    finding = result_of(example_property, {"largest": first}, Effort())
    assert finding.verdict is Verdict.BROKEN
    assert len(json.loads(finding.replay.removeprefix("largest "))["values"]) == 2


def test_a_replay_line_reproduces_the_result(example_property: Property) -> None:
    finding = result_of(example_property, {"largest": first}, Effort())
    replayed = result_of(example_property, {"largest": first}, Effort(replay=finding.replay))
    assert replace(replayed, looked=finding.looked) == finding


def test_different_seeds_generate_different_cases(example_property: Property) -> None:
    runs = [result_of(example_property, {"largest": first}, Effort(seed=seed)).replay for seed in (1, 2)]
    assert runs[0] != runs[1]


def test_a_property_without_test_cases_is_inconclusive(example_property: Property) -> None:
    example_property.data["cases"] = lambda source, size: iter(())  # type: ignore[index]
    finding = result_of(example_property, {"largest": max}, Effort())
    assert finding.verdict is Verdict.INCONCLUSIVE


def test_an_os_error_is_not_blamed_on_the_solution(example_property: Property) -> None:
    def no_sockets_left(values: Any) -> int:
        raise OSError("too many open files")

    finding = result_of(example_property, {"largest": no_sockets_left}, Effort())
    assert finding.verdict is Verdict.INCONCLUSIVE
    assert "too many open files" in finding.headline


def test_a_truncated_replay_line_is_rejected(example_property: Property) -> None:
    with pytest.raises(Mistake, match="Copy the entire line from the report"):
        result_of(example_property, {"largest": max}, Effort(replay='largest {"values": [1'))


def test_a_property_without_a_statement_is_rejected() -> None:
    with pytest.raises(Mistake, match="needs a docstring that states the property"):

        @property_of("lab98", points=1, title="mute", hint="")
        def mute(view: object) -> None: ...


def test_a_property_with_a_misspelled_option_is_rejected() -> None:
    with pytest.raises(Mistake, match="lab98, soon: property_of has no option lvie"):
        property_of("lab98", points=1, title="soon", hint="", lvie=True)  # type: ignore[call-arg]


def report_of(**findings: CheckResult) -> Report:
    properties = tuple(
        Property("lab99", title, f"Statement of {title}.", 2, f"Hint for {title}?", ("part",), is_the_largest)
        for title in findings
    )
    return Report(Lab("lab99", "", ("part",), judge_by_cases), properties, dict(findings))


def test_a_report_explains_only_the_first_broken_property_in_full() -> None:
    text = report_of(
        one=holds(),
        two=broken("It went wrong.", ["first this", "then that"], replay="two {}"),
        three=broken("This failed too."),
    ).text()
    assert text == (
        "lab99: 2 of 6 points\n"
        "  ✓ one  (2/2)\n"
        "  ✗ two  (0/2)\n"
        "  ✗ three  (0/2)\n"
        "      This failed too.\n"
        "\n"
        "✗ Violated: Statement of two.\n"
        "\n"
        "  It went wrong.\n"
        "\n"
        "  1  first this\n"
        "  2  then that\n"
        "\n"
        "  Replay:  check('lab99', part, replay='two {}')\n"
        "  Hint:  Hint for two?"
    )


def test_a_partial_report_shows_the_first_failure_and_the_progress() -> None:
    partial_report = report_of(
        one=holds(), two=inconclusive("Not yet."), three=broken("It went wrong.", ["first this"])
    )
    early = replace(partial_report, progress_message="real processes, 1 run so far").text()
    assert "  ? two  (0/2)\n      Not yet.\n  ✗ three  (0/2)\n      It went wrong.\n" in early
    assert "Statement of" not in early  # Nothing is explained in full until the first failure has been chosen.
    assert "first this" not in early
    text = replace(partial_report, first="three", progress_message="real processes, 1 run so far").text()
    assert "  1  first this\n" in text
    assert text.endswith("\n  real processes, 1 run so far ...")


def test_a_results_own_hint_overrides_the_propertys_hint() -> None:
    assert "Hint:  Fix it." in report_of(one=replace(broken("It crashed."), hint="Fix it.")).text()


def test_a_shared_note_appears_once_before_the_explanation() -> None:
    noted = [replace(result, note="Fix <that> first.") for result in (holds(), broken("It went wrong."))]
    report = report_of(one=noted[0], two=noted[1])
    assert "  ✗ two  (0/2)\n\n  Fix <that> first.\n\n✗ Violated: Statement of two.\n" in report.text()
    assert report.text().count("Fix") == 1
    assert report._repr_html_().count("Fix &lt;that&gt; first.") == 1


def test_an_inconclusive_property_earns_no_points_and_shows_the_reason() -> None:
    report = report_of(one=inconclusive("The machine was busy."))
    assert report.points == 0
    assert report.broken == frozenset()
    assert "? one  (0/2)" in report.text()
    assert "The machine was busy." in report.text()


def test_text_from_a_solution_is_escaped_in_the_html_report() -> None:
    html = report_of(one=broken("<script>alert(1)</script>", ["<b>"], replay="one <i>"))._repr_html_()
    assert "<script" not in html
    assert "<b>," not in html
    assert "&lt;script&gt;" in html


@pytest.mark.cluster
def test_an_unwritten_part_is_reported_only_once() -> None:
    def encode(message: str) -> bytes:
        raise NotYet

    text = judge("lab01", encode).text()
    assert text.count("Next: write encode.") == 1
    assert text.count("(to do)") == 2
    assert len(text.splitlines()) == 5


@pytest.mark.cluster
def test_check_returns_the_points_and_prints_the_report(capsys: pytest.CaptureFixture[str]) -> None:
    def encode(message: str) -> bytes:
        return len(message.encode()).to_bytes(4, "big") + message.encode()

    assert check("lab01", encode) == 3
    output = unwrapped(capsys.readouterr().out)
    assert "should have raised FrameTooLarge" in output
    assert "✗ message size limit" in output


def test_an_unknown_part_is_named_in_the_error() -> None:
    def encod(message: str) -> bytes:
        return b""

    with pytest.raises(Mistake, match=r"lab01 has no part named encod\. It checks encode, Decoder, exchange and serve"):
        judge("lab01", encod)


def test_the_error_for_a_lab_without_checks_lists_the_labs_that_have_them() -> None:
    with pytest.raises(Mistake, match=r"no checks for 'lab77'\. The labs with checks are lab00, lab01"):
        judge("lab77", print)


def test_the_error_for_an_unknown_property_lists_the_display_names() -> None:
    with pytest.raises(Mistake, match=r"has no property 'speed'. Its properties are 'frame format', "):
        judge("lab01", stub_encode, only="speed")


def stub_encode(message: str) -> bytes:
    return b""


stub_encode.__name__ = "encode"


def test_a_lab_can_be_found_by_its_full_name() -> None:
    assert find_lab("lab01-framing") is LAB


def test_every_property_has_a_statement_a_hint_and_points() -> None:
    for prop in LAB.properties:
        assert prop.sentence.endswith(".")
        assert prop.hint.endswith("?")
        assert prop.points > 0
    assert len({prop.title for prop in LAB.properties}) == len(LAB.properties)
