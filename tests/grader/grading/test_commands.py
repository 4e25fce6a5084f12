"""The instructor's commands have conventional flags, and their former flags still work as hidden aliases."""

import re
from pathlib import Path
from unittest.mock import Mock

import pytest
from grading_course import make_course
from typer.testing import CliRunner

from autograder.grading.grade import Options
from ds101.cli import app

pytestmark = pytest.mark.grading


@pytest.fixture
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(make_course(tmp_path / "course").root)


def ds101(command: str) -> str:
    """Run a command, assert that it succeeds, and return its output without colors."""
    result = CliRunner().invoke(app, command.split(), catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return re.sub(r"\x1b\[[\d;]*m", "", result.output)


@pytest.mark.usefixtures("course")
@pytest.mark.parametrize(
    ("flags", "expected"),
    [
        ("", Options()),
        ("--force --jobs 2 --yes", Options(force=True, workers=2, yes=True)),
        ("-j 2 -y", Options(workers=2, yes=True)),
    ],
)
def test_grade_accepts_long_and_short_flags(flags: str, expected: Options, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("autograder.commands.grade_lab", grade := Mock(return_value=True))
    ds101(f"grade lab01 {flags}")
    assert grade.call_args.args[2] == expected


@pytest.mark.usefixtures("course")
@pytest.mark.parametrize("output", ["--output", "-o"])
def test_export_accepts_long_and_short_flags(output: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("autograder.commands.export_grades", lambda course, lab, system, outcome, **_: system)
    assert "Wrote grades.csv" in ds101(f"export lab01 {output} grades.csv --format canvas")
    assert Path("grades.csv").read_text(encoding="utf-8") == "canvas"


@pytest.mark.usefixtures("course")
@pytest.mark.parametrize("output", ["--output", "-o"])
@pytest.mark.parametrize("command", ["report", "answers"])
def test_report_and_answers_accept_long_and_short_flags(
    command: str, output: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(f"autograder.commands.write_{command}", lambda course, lab, path, *_: path)
    assert ds101(f"{command} lab01 {output} page.html").splitlines()[0] == "Wrote page.html"


@pytest.mark.parametrize(
    ("command", "shown"),
    [
        ("grade", {"--force", "--jobs", "-j"}),
        ("export", {"--output", "-o", "--format"}),
        ("report", {"--output", "-o"}),
        ("answers", {"--output", "-o"}),
    ],
)
def test_help_shows_the_flags(command: str, shown: set[str]) -> None:
    flags = set(re.findall(r"(?<![\w-])--?[a-z]+", ds101(f"{command} --help")))
    assert shown <= flags


def test_help_lists_the_instructors_commands_in_their_own_panel() -> None:
    panel = re.split("╰|└|\\+-", ds101("--help").partition("For instructors")[2])[0]
    commands = re.findall(r"^[│|] ([\w-]+)", panel, re.MULTILINE)
    assert commands == [
        "init",
        "status",
        "students",
        "groups",
        "collect",
        "grade",
        "feedback",
        "report",
        "answers",
        "import-grades",
        "zero-missing",
        "export",
        "release",
        "gradescope",
        "doctor",
        "exam",
        "new-lab",
        "copy",
        "notebooks",
        "slides",
    ]
