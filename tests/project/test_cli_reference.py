"""The command-line reference in `docs/cli.md` matches the commands' help."""

import re
import runpy

import pytest
from paths import ROOT
from typer.testing import CliRunner

from ds101.cli import app

pytestmark = pytest.mark.needs("linux")  # The instructor's commands exist only there.

PAGE = (ROOT / "docs/cli.md").read_text(encoding="utf-8")
SECTIONS = dict(re.findall(r"^### ds101 ([\w -]+)\n(.*?)(?=^#|\Z)", PAGE, re.M | re.S))


def help_of(command):
    output = CliRunner().invoke(app, [*command.split(), "--help"], env={"COLUMNS": "300"}).output
    return re.sub(r"\x1b\[[\d;]*m", "", output)


def test_the_reference_is_up_to_date():
    render = runpy.run_path(str(ROOT / "docs/site/cli_reference.py"))["render"]
    assert render() == PAGE, "docs/cli.md is out of date. Run `make cli`."


@pytest.mark.parametrize("command", ["", *SECTIONS])
def test_the_help_has_the_options_of_the_reference_and_shows_no_value_after_a_flag(command):
    text = help_of(command)
    assert "--help" in text
    assert "<bool" not in text
    if command:
        assert set(re.findall(r"--[\w-]+", text)) - {"--help"} == set(re.findall(r"--\w[\w-]*", SECTIONS[command]))


def test_the_help_does_not_keep_the_line_breaks_of_a_docstring():
    assert re.search(r"The exit status is 0 .* it is 130\.", help_of("check"))


def test_a_default_of_zero_is_stated():
    assert re.search(r"`--latency MS`.* Default: 0\.", SECTIONS["maelstrom test"])
