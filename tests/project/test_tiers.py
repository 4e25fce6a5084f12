"""The suite's own plugins select every test exactly once, and let none be skipped unnoticed."""

import os
import re
import subprocess
import sys
import textwrap
from collections import Counter

import pytest
from paths import ROOT
from requirements import npm_problem
from slow_list import all_rules

pytestmark = pytest.mark.subprocess

PLUGINS = ("tiers", "areas", "requirements", "failure_list", "slowest_first", "full_stack")
ONE_OF_EACH = """
    @pytest.mark.slow
    def test_slow(): pass

    @pytest.mark.cluster
    def test_standard(): pass

    @pytest.mark.realtime
    def test_realtime(): pass

    @pytest.mark.cluster
    @pytest.mark.browser
    def test_extended(): pass

    @pytest.mark.browser
    @pytest.mark.soak
    def test_soak(): pass
"""


@pytest.fixture
def run(tmp_path):
    """Return a function that runs pytest with our plugins on a test file, and returns the completed process."""

    def run_pytest(source, *options, ci="", github=""):
        (tmp_path / "test_sample.py").write_text("import pytest\n" + textwrap.dedent(source), encoding="utf-8")
        plugins = [f"-p{name}" for name in PLUGINS]
        environment = os.environ | {
            "PYTHONPATH": str(ROOT / "tests/support"),
            "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
            "PATH": str(tmp_path),
            "CI": ci,
            "GITHUB_ACTIONS": github,
        }
        command = [sys.executable, "-m", "pytest", "-v", *plugins, *options]
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True)

    return run_pytest


def outcomes(result):
    return dict(re.findall(r"^test_sample.py::test_(\w+) ([A-Z]+)", result.stdout, re.MULTILINE))


@pytest.mark.parametrize(
    ("options", "selected"),
    [
        ((), "slow standard realtime extended"),
        (("--tier=standard",), "standard realtime"),
        (("--tier=standard", "--slow"), "slow standard realtime"),
        (("--tier=standard", "-m", "realtime"), "realtime"),
        (("--tier=extended",), "slow extended"),
        (("--soak", "--shard=1/2"), "slow realtime soak"),
        (("--soak", "--shard=2/2"), "standard extended"),
        (("--tier=extended", "-m", "realtime"), ""),
    ],
)
def test_options_select_tests_and_deselect_the_rest(run, options, selected):
    result = run(ONE_OF_EACH, *options)
    assert outcomes(result) == dict.fromkeys(selected.split(), "PASSED")
    assert result.returncode == 0


def test_the_last_matching_line_of_the_slow_list_puts_each_test_in_one_tier(run, tmp_path):
    (tmp_path / "tests").mkdir()
    lines = "test_sample.py\n!test_sample.py::test_kept\ntest_sample.py::test_kept_out\n"
    (tmp_path / "tests/slow.txt").write_text(lines, encoding="utf-8")
    source = "def test_listed(): pass\ndef test_kept(): pass\ndef test_kept_out(): pass"
    assert set(outcomes(run(source, "--tier=standard"))) == {"kept"}
    assert set(outcomes(run(source, "--tier=extended"))) == {"listed", "kept_out"}
    assert len(outcomes(run(source, "--tier=standard", "--area=project"))) == 3


def test_a_file_of_slow_tests_is_not_even_imported(run, tmp_path):
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/slow.txt").write_text("test_sample.py\n", encoding="utf-8")
    assert run("1 / 0", "--tier=standard").returncode == pytest.ExitCode.NO_TESTS_COLLECTED


def test_every_line_of_the_slow_list_names_existing_tests():
    for path, name, _ in all_rules(ROOT):
        assert path.exists(), "Update tests/slow.txt."
        if name:
            assert f"def {name.partition('[')[0]}" in path.read_text(encoding="utf-8"), "Update tests/slow.txt."


def test_failed_tests_are_added_to_the_list_of_failures(run, tmp_path, monkeypatch):
    failures = tmp_path / "failures"
    monkeypatch.setenv("DS101_FAILURES", str(failures))
    source = """
        import os

        def test_hidden(): assert "DS101_FAILURES" not in os.environ
        def test_bad(): assert False
        def test_setup(missing): pass
    """
    run(source)
    assert failures.read_text(encoding="utf-8") == "FAILED test_sample.py::test_bad\nERROR test_sample.py::test_setup\n"


WITH_REPETITIONS = """
    @pytest.fixture
    def count(): pass

    def test_ordinary(): pass

    def test_repeated(count): pass

    @pytest.mark.soak
    @pytest.mark.parametrize("number", range(50))
    def test_default(number): pass

    @pytest.mark.soak
    @pytest.mark.sample(5)
    @pytest.mark.parametrize("number", range(50))
    def test_marked(number): pass
"""


def test_a_sample_depends_only_on_its_seed_and_leaves_out_what_ci_runs(run):
    def cases(seed):
        output = run(WITH_REPETITIONS, "--soak", "--sample", f"--seed={seed}").stdout
        return re.findall(r"::test_([a-z]+)(\S*) PASSED", output)

    sample = cases(1)
    assert Counter(name for name, _ in sample) == {"repeated": 1, "default": 2, "marked": 5}
    assert sample == cases(1) != cases(2)


REPEATED_FOR_LABS = """
    @pytest.mark.in_make_test("lab01")
    @pytest.mark.in_ci("lab01", "lab02")
    @pytest.mark.parametrize("lab", ["lab01", "lab02", "lab03"])
    def test_lab(lab): pass
"""


@pytest.mark.parametrize(
    ("options", "labs"),
    [
        (("--tier=standard",), ["lab01"]),
        (("--tier=extended",), ["lab02"]),
        (("--soak", "--sample"), ["lab03"]),
        (("--tier=standard", "--lab=lab03"), ["lab03"]),
    ],
)
def test_the_cases_of_a_repeated_test_are_divided_among_the_tiers(run, options, labs):
    assert re.findall(r"::test_lab\[(\w+)\] PASSED", run(REPEATED_FOR_LABS, *options).stdout) == labs


def test_a_marker_that_names_a_missing_case_is_refused(run):
    result = run(REPEATED_FOR_LABS.replace('in_ci("lab01"', 'in_ci("lab99"'))
    assert "`in_ci` names 'lab99', but no case has that in its ID." in result.stderr


@pytest.mark.parametrize(
    ("option", "message"),
    [
        ("--area=exploder", "no area called 'exploder'. Did you mean explorer?"),
        ("--lab=9", "The labs are lab00, lab01"),
        ("--sample", "--sample needs --soak."),
        ("--shard=3/2", "expected K/N with K between 1 and N, such as 2/8, but got '3/2'"),
    ],
)
def test_an_invalid_option_is_refused_with_an_explanation(run, option, message):
    assert message in run("", option).stderr


@pytest.mark.parametrize(("options", "limit"), [((), 300), (("--soak",), 7200)])
def test_only_a_test_that_does_more_in_a_soak_gets_more_time(run, options, limit):
    source = f"""
        pytestmark = pytest.mark.timeout(300)

        @pytest.fixture
        def count(): pass

        def test_ordinary(request):
            assert request.node.get_closest_marker("timeout").args == (300,)

        def test_repeated(request, count):
            assert request.node.get_closest_marker("timeout").args == ({limit},)
    """
    assert outcomes(run(source, "-ppytest_timeout", *options)) == {"ordinary": "PASSED", "repeated": "PASSED"}


def test_a_marker_that_a_search_of_the_file_would_miss_is_refused(run):
    source = """
        @getattr(pytest.mark, "extended")
        def test_hidden(): pass
    """
    assert "write `pytest.mark.extended` in the test's own file" in run(source, "--tier=standard").stderr


@pytest.mark.needs("linux")
@pytest.mark.parametrize(("ci", "missing_program"), [("", "SKIPPED"), ("true", "ERROR")])
def test_only_a_listed_requirement_may_skip_a_test(run, ci, missing_program):
    source = """
        def test_call(): pytest.skip("no reason")

        @pytest.mark.skipif(True, reason="no reason")
        def test_marker(): pass

        @pytest.mark.needs("linux")
        def test_met(): pass

        @pytest.mark.needs("conda-forge")
        def test_optional(): pass

        @pytest.mark.needs("npm")
        def test_program(): pass

        @pytest.mark.sandbox
        def test_sandbox(): pass
    """
    expected = {"call": "FAILED", "marker": "ERROR", "met": "PASSED", "optional": "SKIPPED", "program": missing_program}
    assert outcomes(run(source, ci=ci)) == expected | {"sandbox": missing_program}


@pytest.mark.needs("posix")
@pytest.mark.parametrize(("version", "is_met"), [("v24.11.0", False), ("v26.0.0", True)])
def test_npm_counts_only_with_a_recent_node(tmp_path, monkeypatch, version, is_met):
    for name in ("node", "npm"):
        (tmp_path / name).write_text(f"#!/bin/sh\necho {version}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert (npm_problem() == "") == is_met


@pytest.mark.needs("linux")
def test_the_workflows_may_not_skip_the_tests_that_need_conda(run):
    source = """
        @pytest.mark.needs("conda")
        def test_conda(): pass

        @pytest.mark.needs("conda-forge")
        def test_micromamba(): pass
    """
    assert outcomes(run(source, ci="true", github="true")) == {"conda": "ERROR", "micromamba": "ERROR"}


def test_a_file_may_not_skip_itself(run):
    result = run("pytest.importorskip('no_such_package')")
    assert "Unexpected skip" in result.stdout
    assert result.returncode != 0


def test_a_finalizer_fails_a_test_unless_it_only_found_the_stack_full(run):
    source = """
        class Finalized:
            def __init__(self, frames):
                self.frames = frames

            def __del__(self):
                descend(self.frames)

        def descend(frames):
            return frames and descend(frames - 1)

        def finalize_near_the_limit():
            try:
                frames_left = finalize_near_the_limit() + 1
            except RecursionError:
                return 0
            if frames_left == 8:
                Finalized(20)
            return frames_left

        def test_full_stack():
            finalize_near_the_limit()

        def test_endless_finalizer():
            Finalized(-1)
    """
    output = run(source, "-Werror").stdout
    assert "test_full_stack PASSED" in output
    assert "test_endless_finalizer FAILED" in output
