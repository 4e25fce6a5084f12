"""The `ds101` command: its help, its options, and its one-line error messages."""

import subprocess
import sys
from pathlib import Path

import pytest
from paths import ROOT
from typer.testing import CliRunner

import ds101
import ds101.cli
from ds101.errors import Ds101Error


def command(*arguments: str, folder: Path = ROOT) -> subprocess.CompletedProcess[str]:
    script = Path(sys.executable).parent / "ds101"
    return subprocess.run([script, *arguments], cwd=folder, capture_output=True, text=True, check=False)


@pytest.mark.subprocess
def test_the_version_option_prints_the_version():
    assert command("--version").stdout == f"ds101 {ds101.__version__}\n"


@pytest.mark.subprocess
def test_without_arguments_the_help_lists_the_commands_by_audience():
    output = command().stdout
    assert "Rebuild the notebooks whose text sources" in output
    expected = ["For students", "progress", "For library users", "judge", "maelstrom"]
    expected += ["For instructors", "For course maintainers"]
    positions = [output.index(text) for text in expected]
    assert positions == sorted(positions)


@pytest.mark.parametrize(("options", "forced"), [([], False), (["--force"], True)])
def test_a_rebuild_can_be_forced(monkeypatch, options, forced):
    calls = []
    monkeypatch.chdir(ROOT)
    monkeypatch.setattr(
        "autograder.course_folder.editing_commands.build", lambda root, names, force: calls.append(force) or []
    )
    assert CliRunner().invoke(ds101.cli.app, ["notebooks", *options]).exit_code == 0
    assert calls == [forced]


@pytest.mark.subprocess
def test_building_outside_a_clone_gives_a_one_line_error(tmp_path):
    result = command("notebooks", folder=tmp_path)
    assert result.returncode == 1
    assert result.stderr == (
        f"{tmp_path} is not inside a course. Change to your course's folder, or create one with `ds101 init`.\n"
    )


@pytest.mark.subprocess
def test_the_error_for_an_unknown_notebook_lists_the_available_ones():
    result = command("notebooks", "lab99")
    assert result.returncode == 1
    assert result.stderr.startswith("There is no notebook named 'lab99'. Available notebooks: ")
    assert len(result.stderr.splitlines()) == 1


@pytest.mark.parametrize(
    ("raised", "message"),
    [
        (Ds101Error("Do this instead."), "Do this instead."),
        (
            ModuleNotFoundError(name="jupytext"),
            "This command needs jupytext, which is not installed. Run `py",
        ),
    ],
)
def test_an_expected_error_shows_no_traceback(monkeypatch, raised, message):
    def fail() -> None:
        raise raised

    monkeypatch.setattr(ds101.cli, "app", fail)
    with pytest.raises(SystemExit) as stopped:
        ds101.cli.main()
    assert str(stopped.value).startswith(message)


ENCODE = """
def encode(message):
    body = message.encode()
    return len(body).to_bytes(4, "{order}") + body
"""


@pytest.mark.in_ci("little")
@pytest.mark.cluster
@pytest.mark.parametrize(
    ("order", "status", "line"),
    [("big", 0, "✓ frame format  (3/3)"), ("little", 1, "✗ frame format  (0/3)")],
)
def test_a_lab_can_be_checked_from_a_terminal(tmp_path, order, status, line):
    solution = tmp_path / "mine.py"
    solution.write_text(ENCODE.format(order=order), encoding="utf-8")
    result = command("check", "lab01", str(solution), "--only", "frame format", folder=tmp_path)
    assert line in result.stdout
    assert result.returncode == status
