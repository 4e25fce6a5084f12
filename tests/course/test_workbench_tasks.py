"""The workbench finds the tasks and the untouched answers of every lab and chapter from the notebook alone."""

import hashlib
import json
import re
import subprocess

import pytest
from paths import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.subprocess, pytest.mark.needs("posix", "npm")]


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    subprocess.run(["sh", ".ci/javascript", "--install"], cwd=ROOT, check=True)
    esbuild = max(ROOT.glob(".venv/biome-*/node_modules/.bin/esbuild"))
    script = tmp_path_factory.mktemp("workbench") / "tasks.cjs"
    source = ROOT / "tests/course/workbench_tasks.mjs"
    subprocess.run([esbuild, source, "--bundle", "--platform=node", f"--outfile={script}"], check=True)
    return lambda **request: json.loads(subprocess.check_output(["node", script], input=json.dumps(request).encode()))


def notebooks(pattern):
    files = [json.loads(path.read_bytes()) for path in sorted(ROOT.glob(pattern))]
    assert files
    for file in files:
        for cell in file["cells"]:
            cell.update(source="".join(cell["source"]), outputs=[])
    return files


def test_the_hashes_agree_with_hashlib_around_every_block_boundary(ask):
    strings = [character * length for character in "aé→😀" for length in (*range(130), 5000)]
    assert ask(strings=strings) == [
        [hashlib.new(name, text.encode()).hexdigest() for name in ("md5", "sha256")] for text in strings
    ]


@pytest.mark.parametrize("pattern", ["labs/*/*.ipynb", "tests/project/compatibility/*-1.1.*/lab*.ipynb"])
def test_every_task_is_found_with_its_hints(ask, pattern):
    labs = notebooks(pattern)
    for lab, tasks in zip(labs, ask(notebooks=labs), strict=True):
        text = "\n".join(cell["source"] for cell in lab["cells"])
        assert tasks
        assert [task["title"] for task in tasks if task["hints"]] == re.findall(r"^## (Task .*)", text, re.MULTILINE)


@pytest.mark.parametrize("edit", ["", "\n# An edit"])
def test_an_answer_is_untouched_until_it_is_edited(ask, edit):
    labs = notebooks("labs/*/*.ipynb")
    for lab in labs:
        for cell in lab["cells"]:
            cell["source"] += edit
    assert {unedited for tasks in ask(notebooks=labs) for task in tasks for unedited in task["unedited"]} == {not edit}


@pytest.mark.parametrize(("old", "new"), [("", ""), ("# your turn", "#"), ("\nclass ", "\nclas ")])
def test_every_exercise_is_found_even_without_its_marker_or_with_a_syntax_error(ask, old, new):
    chapters = notebooks("course/0*.ipynb") + notebooks("course/1[0-5]*.ipynb")
    counts = []
    for chapter in chapters:
        answers = [cell for cell in chapter["cells"] if cell["cell_type"] == "code" and "# your turn" in cell["source"]]
        counts.append(len(answers))
        for cell in answers:
            cell["source"] = f"\n{cell['source']}".replace(old, new) if old else cell["source"]
    for count, exercises in zip(counts, ask(notebooks=chapters), strict=True):
        assert [exercise["unedited"] for exercise in exercises] == [[not old]] * count


def test_the_exercise_on_real_servers_is_left_to_the_reader(ask):
    assert ask(notebooks=notebooks("course/16*.ipynb")) == [[]]
