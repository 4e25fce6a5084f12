"""The README's example runs, and its pictures can be regenerated."""

import re
import subprocess
import sys

import pytest
from paths import ROOT


@pytest.mark.cluster
def test_the_example_runs_as_a_script_and_prints_the_documented_output(tmp_path):
    (example,) = re.findall(r"```python\n(.*?)```", (ROOT / "README.md").read_text(encoding="utf-8"), re.S)
    script = tmp_path / "example.py"
    script.write_text(example, encoding="utf-8")
    run = subprocess.run([sys.executable, script], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert run.stderr == ""
    greeting, error = run.stdout.strip().split("\n")
    assert greeting == re.search(r"# (Greeting.*)", example)[1]
    assert "n1" in error


@pytest.mark.cluster
def test_the_pictures_can_be_regenerated(tmp_path):
    script = ROOT / "course/source/pictures.py"
    subprocess.run([sys.executable, script, tmp_path], check=True, capture_output=True)
    drawn = {path.name for path in tmp_path.iterdir()}
    shown = set(re.findall(r"course/images/([\w-]+\.svg)", (ROOT / "README.md").read_text(encoding="utf-8")))
    assert shown <= drawn
    assert "Moved" in (tmp_path / "the-reply-that-never-came.svg").read_text(encoding="utf-8")
    # The chapters' own diagrams begin with the chapter's number, and have other sources.
    committed = {path.name for path in (ROOT / "course/images").glob("[!0-9]*.svg")}
    assert committed == drawn, "`make pictures` must generate exactly the committed pictures."
