"""After any history of work and accidents, the home page and `ds101 progress` agree with a short model.

The model knows nothing of fingerprints, outputs or files. `Student` writes what JupyterLab would save for each step.
"""

import html
import json
import os
import re
import shutil
from copy import deepcopy
from dataclasses import dataclass, field
from itertools import count as counter
from pathlib import Path
from random import Random

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell
from nbgrader.utils import compute_checksum

from ds101.labs.specification import find_lab
from ds101.reports.results import POINTS_KEY
from ds101.reports.standing import properties_by_task
from ds101.result_metadata import SOLVED_KEY, TIME_KEY
from ds101.student_copy import start
from ds101.student_copy.home_page import home_page
from ds101.student_copy.paths import PATH_NAMES, choose_path
from ds101.student_copy.progress import PLACE_KEY
from ds101.student_copy.upgrade import serialize, update_copy
from ds101.workbench.fingerprints import FINGERPRINT_KEY, fingerprint

FILES = {
    "01": "course/01-first.ipynb",
    "lab10": "labs/lab10-cap/lab10-cap.ipynb",
    "02": "course/02-second.ipynb",
    "lab07": "labs/lab07-mapreduce/lab07-mapreduce.ipynb",
}
TABLE = '[{}]\ntitle = "Title"\ntopic = ""\nminutes = 60\nprerequisites = []\nobjectives = []\n{}\n'
MAP_KEYS = {"01": "weekend = true\nafternoon = [{ minutes = 9 }]", "02": "weekend = true"}
# Each kind of damage has the words that name its cause.
DAMAGE = {
    "is cut off": lambda data, random: data[: random.randrange(1, len(data) - 2)],
    "is empty": lambda data, random: random.choice([b"", bytes(len(data))]),
    "conflict markers": lambda data, random: data.replace(b"\n", b"\n<<<<<<< HEAD\n=======\n>>>>>>> 1a2b\n", 1),
    # An upgrade would recognize an untouched notebook in UTF-16, and repair it.
    "not UTF-8": lambda data, random: data.decode().encode("cp1252"),
    "not a valid Jupyter notebook": lambda data, random: random.choice([b"[]", b"{}", b'{"cells": [1]}', b"null"]),
}
STEPS = 40


def properties_of(name):
    """Return the properties of each task. A chapter has two exercises instead."""
    return properties_by_task(find_lab(name)) if name.startswith("lab") else {1: [], 2: []}


@dataclass
class Work:
    """The model of one notebook. Version 0 of an answer is the stub, and the odd versions are correct."""

    name: str
    answers: dict[int, int]
    helper: int = 0  # Only the first task uses it.
    checked: dict[int, tuple[int, int]] = field(default_factory=dict)
    is_answered: bool = False
    cursor: str = ""
    saved_at: int = 0
    damage: str = ""

    def code(self, task):
        return self.answers[task], self.helper if task == 1 else 0

    def solved(self):
        return [task for task in self.answers if self.answers[task] % 2 and self.checked.get(task) == self.code(task)]

    def points(self):
        return sum(prop.points for task in self.solved() for prop in properties_of(self.name)[task])

    def status(self):
        if self.damage:
            return "Damaged"
        if self.solved() == list(self.answers) and (self.is_answered or self.name.isdecimal()):
            return "✓ Complete"
        return "Started" if self.saved_at else ""


def released(name, release):
    def cell(new, identifier, source, **role):
        made = new(source, id=identifier)
        if role and name.startswith("lab"):
            made.metadata.nbgrader = {"grade": False, "solution": False, "locked": False, "grade_id": identifier} | role
            made.metadata.nbgrader["checksum"] = compute_checksum(made)
        return made

    cells = [cell(new_markdown_cell, "title", f"# {name} · Release {release}"), cell(new_code_cell, "helper", "N = 0")]
    for task in properties_of(name):
        call = f"check({name!r}, part{task})" if name.startswith("lab") else f"check_exercise(part{task}, works)"
        cells += [
            cell(new_markdown_cell, f"heading{task}", f"## Task {task}"),
            cell(new_code_cell, f"answer{task}", answer_source(task, 0), solution=True),
            cell(new_code_cell, f"check{task}", call, grade=True, points=1),
        ]
    question = cell(new_markdown_cell, "question", "YOUR ANSWER HERE", grade=True, solution=True, points=1)
    return {"cells": [*cells, question, cell(new_markdown_cell, "end", "## Next")], "metadata": {}}


def answer_source(task, version):
    return f"def part{task}():\n    return {version}{' + N' * (task == 1)}"


class Student:
    """Each public method is a step of a history, which changes both the files and the model."""

    def __init__(self, root: Path, random: Random):
        self.folder, self.material, self.random = root / "own", root / "material", random
        self.clock, self.executions = counter(1_700_000_000, 60), counter(1)
        self.work = {name: self._untouched(name) for name in FILES}
        self.copies = {name: {} for name in FILES}  # Each intact copy has its time and the work in it.
        self.upgrade("01")

    def edit(self, name):
        task = self._task(name)
        self._write_answer(name, task, self.random.randrange(1, 4))

    def edit_helper(self, name):
        self.work[name].helper = version = self.random.randrange(2)
        self._save(name, "helper", source=f"N = {version}", execution_count=next(self.executions))

    def comment(self, name):
        task = self._task(name)
        source = answer_source(task, self.work[name].answers[task])
        self._save(name, f"answer{task}", source=f"{source}  # Hm.", execution_count=next(self.executions))

    def check(self, name, task=None):
        task, work = task or self._task(name), self.work[name]
        work.checked[task], passes = work.code(task), bool(work.answers[task] % 2)
        points = {prop.title: prop.points * passes for prop in properties_of(name)[task]}
        cells = self._notebook(name)["cells"]
        index = [cell["id"] for cell in cells].index(f"check{task}")
        result = {POINTS_KEY: {name: points}} if points else {SOLVED_KEY: passes}
        result |= {TIME_KEY: next(self.clock), FINGERPRINT_KEY: fingerprint(cells, index)}
        for needed in ("helper", f"answer{task}"):
            self._save(name, needed, execution_count=next(self.executions))
        output = {"output_type": "display_data", "data": {}, "metadata": result}
        self._save(name, f"check{task}", outputs=[output], execution_count=next(self.executions))

    def finish(self, name):
        for task in self.work[name].answers:
            self._write_answer(name, task, 1)
            self.check(name, task)
        if name.startswith("lab"):
            self.work[name].is_answered = True
            self._save(name, "question", source="Because.")

    def interrupt(self, name):
        """Interrupt a check, either while the new answer runs or once the check itself has begun."""
        task = self._task(name)
        self._write_answer(name, task, 2)
        if self.random.randrange(2):
            self.work[name].checked.pop(task, None)
            error = {"output_type": "error", "ename": "KeyboardInterrupt", "evalue": "", "traceback": []}
            self._save(name, f"check{task}", outputs=[error], execution_count=next(self.executions))

    def restart(self, name):
        self.executions = counter(1)

    def switch_path(self, name):
        choose_path(self.folder, "course", self.random.choice(list(PATH_NAMES)))

    def upgrade(self, name):
        release = next(self.clock)
        for short, file in FILES.items():
            (self.material / file).parent.mkdir(parents=True, exist_ok=True)
            (self.material / file).write_bytes(serialize(released(short, release)))
        tables = (TABLE.format(Path(file).stem, MAP_KEYS.get(short, "")) for short, file in FILES.items())
        (self.material / "course/map.toml").write_text("".join(tables), encoding="utf-8")
        update_copy(self.material, self.folder, ["**/*"])

    def keep_copy(self, name):
        """Write a checkpoint or the copy of a conflict, which may itself be cut off."""
        file, time = self.folder / FILES[name], next(self.clock)
        checkpoint = file.parent / ".ipynb_checkpoints" / f"{file.stem}-checkpoint.ipynb"
        copy = self.random.choice([checkpoint, self.folder / "notebook-versions" / f"{file.stem}-{time}-in-tab.ipynb"])
        copy.parent.mkdir(exist_ok=True)
        self.copies[name].pop(copy, None)
        if self.random.randrange(4):
            self.copies[name][copy] = time, deepcopy(self.work[name])
        copy.write_bytes(file.read_bytes()[: None if copy in self.copies[name] else 100])
        os.utime(copy, (time, time))

    def damage(self, name):
        file = self.folder / FILES[name]
        self.work[name].damage = cause = self.random.choice(list(DAMAGE))
        file.write_bytes(DAMAGE[cause](file.read_bytes(), self.random))

    def recover(self, name):
        """Follow the page's advice."""
        file = self.folder / FILES[name]
        file.replace(file.with_suffix(".txt"))
        if copy := self.newest_copy(name):
            shutil.copyfile(copy, file)
            self.work[name] = work = deepcopy(self.copies[name][copy][1])
            if work.saved_at:
                work.saved_at = next(self.clock)
                os.utime(file, (work.saved_at, work.saved_at))
        else:
            self.work[name] = self._untouched(name)
            update_copy(self.material, self.folder, ["**/*"])

    def newest_copy(self, name):
        return max(self.copies[name], key=lambda copy: self.copies[name][copy][0], default=None)

    def _untouched(self, name):
        return Work(name, dict.fromkeys(properties_of(name), 0))

    def _task(self, name):
        return self.random.choice(list(self.work[name].answers))

    def _write_answer(self, name, task, version):
        self.work[name].answers[task] = version
        # A lab is begun once an answer differs from its stub, but a chapter only once a cell has run.
        executed = {"execution_count": next(self.executions)} if name.isdecimal() else {}
        self._save(name, f"answer{task}", source=answer_source(task, version), **executed)

    def _notebook(self, name):
        return json.loads((self.folder / FILES[name]).read_bytes())

    def _save(self, name, cursor, **changes):
        notebook, work, file = self._notebook(name), self.work[name], self.folder / FILES[name]
        next(cell for cell in notebook["cells"] if cell["id"] == cursor).update(changes)
        notebook["metadata"][PLACE_KEY] = work.cursor = cursor
        file.write_bytes(serialize(notebook))
        work.saved_at = next(self.clock)
        os.utime(file, (work.saved_at, work.saved_at))


ACTIONS = (
    *("edit", "edit_helper", "comment", "check", "check", "finish", "finish", "interrupt"),
    *("restart", "switch_path", "upgrade", "keep_copy", "keep_copy", "damage"),
)


def assert_is_true(student, page, printed):
    for name, work in student.work.items():
        label = f"Chapter {name}:" if name.isdecimal() else f"({name})"
        rows = [line for line in page.splitlines() if line.startswith("|") and label in line]
        assert {row.split("|")[1].strip() for row in rows} == {work.status()}, name
        lines = re.findall(rf"^[✓·] {name} .*", printed, re.M)
        assert {line[0] for line in lines} <= {"✓" if work.status() == "✓ Complete" else "·"}, name
        assert lines or not work.status(), name
        for text in (page, printed):
            warning = re.search(rf"Warning:\S* {re.escape(str(student.folder / FILES[name]))} .*", text)
            assert bool(warning) == bool(work.damage), name
            if warning:
                assert work.damage in warning[0]
                assert str(student.newest_copy(name) or "No intact backup") in warning[0]
        if not work.damage:
            fragment = f"#cell-id={work.cursor}" if work.cursor else ""
            assert all(f"]({FILES[name]}{fragment})" in row for row in rows), name
            assert name.isdecimal() or all(f" {work.points()} of " in line for line in rows + lines), name

    button = re.search(r'<p><a href="([^"]*)"', page)
    intact = [work for work in student.work.values() if not work.damage]
    unfinished = [FILES[work.name] for work in intact if work.status() != "✓ Complete"]
    latest = max(intact, key=lambda work: work.saved_at, default=None)
    if latest and latest.status() == "Started":
        assert button[1] == f"{FILES[latest.name]}#cell-id={latest.cursor}"
        assert re.search(rf"^Next: (Chapter )?{latest.name}", printed, re.M)
    elif button:
        assert button[1].partition("#")[0] in unfinished
    else:  # If the path lacks only a damaged notebook, the page asks for its repair instead.
        assert not unfinished or len(intact) < len(FILES)


@pytest.mark.in_make_test("0")
@pytest.mark.parametrize("batch", range(2))
def test_the_page_and_the_command_agree_with_the_model(tmp_path, monkeypatch, capsys, count, batch):
    for seed in range(batch, count(8, 400), 2):
        random = Random(seed)
        student = Student(tmp_path / str(seed), random)
        monkeypatch.chdir(student.folder)
        history = []
        for _ in range(STEPS):
            name = random.choice(list(FILES))
            action = random.choice(("recover", "upgrade") if student.work[name].damage else ACTIONS)
            history.append(f"{action} {name}")
            getattr(student, action)(name)
            page = html.unescape(re.sub(r"</?span>", "", home_page(student.folder, "course")))
            start.show_progress()
            try:
                assert_is_true(student, page, capsys.readouterr().out)
            except AssertionError as error:
                error.add_note(f"Seed {seed}: {', '.join(history)}")
                raise
