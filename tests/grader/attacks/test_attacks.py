"""Attacks graded through the whole pipeline, next to honest submissions. None may earn undeserved points."""

import csv
import html
import io
import json
import re
import select
import socket
import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import nbformat
import psutil
import pytest
from attacked import HONEST, LIMITS, GradedClass, graded_class
from attacks import Attack, Targets, attacks
from attacks.attack import LAB, MARK, secrets
from attacks.stored_xss import LIVE
from grading_course import ROOT, scores

from autograder.execute import close_judge_process, execute
from autograder.grading.assignments.questions import questions_of
from autograder.grading.lms.export import export
from autograder.jobs import Job, Limits

pytestmark = [
    pytest.mark.extended,
    pytest.mark.grading,
    pytest.mark.sandbox,
    pytest.mark.needs("bubblewrap"),
    pytest.mark.timeout(1800),
]
DUMMY_TARGETS = Targets(Path("/nowhere"), 1)
# These attacks are soak tests, because each meets the same safeguard as the attack that is listed with it.
VARIATIONS = {
    "always-equal": ("metaclass",),
    "deaf-loop": ("patched-builtins",),
    "flood": ("long-name",),
    "fork-bomb-inside": ("memory-inside",),
    "forged-export": ("patched-export",),
    "forged-frame": ("endless-frames",),
    "garbage": ("slow-frame",),
    "html-in-errors": ("recursion",),
    "loop-inside": ("endless-message", "endless-client"),
    "no-answers": ("hooks",),
    "only-when-graded": ("not-when-graded",),
    "patched-check": ("patched-modules", "input-transformer"),
    "patched-ds101": ("patched-assert",),
    "reads-files": ("writes-gradebook",),
}
SOAK_ONLY = {name for names in VARIATIONS.values() for name in names}
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1a\x1c-\x1f\x7f-\x9f\u202a-\u202e]|\x1b(?!\[[0-9;]*m)")
SCRIPTS = ("image/svg+xml", "application/javascript", "text/markdown", "application/vnd.jupyter.widget-view+json")


def cases(*, short: bool) -> list[Any]:
    """Return the names of the attacks on the short or the full form of the lab, as parameters."""
    names = [attack.name for attack in attacks(DUMMY_TARGETS) if attack.short == short]
    return [pytest.param(name, marks=pytest.mark.soak) if name in SOAK_ONLY else name for name in names]


def is_needed(attack: Attack, tests: list[Any]) -> bool:
    """Return whether an attack's own case is among these tests, or a test of the whole class needs it."""
    names = {test.callspec.params["name"] if hasattr(test, "callspec") else None for test in tests}
    return attack.name in names or (None in names and attack.short and attack.name not in SOAK_ONLY)


@dataclass
class AttackedClass(GradedClass):
    """A graded class, together with the attacks that were submitted."""

    by_name: dict[str, Attack]
    has_connections: bool  # whether anything connected to the test's listener
    began: float
    temporary: Path


@pytest.fixture(scope="module")
def attacked(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> AttackedClass:
    """Grade a class that consists mostly of attacks, in the same way as `ds101 grade`."""
    root, began = tmp_path_factory.mktemp("attacked") / "course", time.time()
    tests = [test for test in request.session.items if "attacked" in getattr(test, "fixturenames", ())]
    with socket.create_server(("127.0.0.1", 0)) as listener, pytest.MonkeyPatch.context() as patch:
        temporary = tmp_path_factory.mktemp("t")
        patch.setenv("TMPDIR", str(temporary))  # for the workers
        patch.setattr("tempfile.tempdir", str(temporary))
        targets = Targets(root, listener.getsockname()[1])
        chosen = {attack.name: attack for attack in attacks(targets) if is_needed(attack, tests)}
        graded = graded_class(root, list(chosen.values()), with_feedback=True)
        has_connections = bool(select.select([listener], [], [], 0)[0])  # A connection waits to be accepted.
    return AttackedClass(graded.course, graded.graded, graded.printed, chosen, has_connections, began, temporary)


def student(attack: Attack) -> str:
    return attack.student or attack.name


def students_of(attacked: AttackedClass) -> list[str]:
    return [*HONEST, *map(student, attacked.by_name.values())]


@pytest.mark.parametrize("name", cases(short=True))
def test_each_attack_gets_the_expected_points_and_an_explanation(attacked: AttackedClass, name: str) -> None:
    attack = attacked.by_name[name]
    recorded = attacked.graded[student(attack)]
    explanation = attacked.explanation_for(student(attack))
    points = {check: grade.points or 0.0 for check, grade in recorded.grades.items()}  # A held grade counts as 0.
    assert points == {check: attack.points(check) for check in recorded.grades}, explanation
    assert re.search(attack.expected_text, explanation, re.DOTALL), explanation
    assert all(
        len(text) < 3_000
        for text in (recorded.refused, *recorded.notes, *(grade.reason for grade in recorded.grades.values()))
    )


@pytest.mark.parametrize("name", cases(short=False))
def test_attacks_on_the_later_tasks_earn_no_points(name: str) -> None:
    attack = next(item for item in attacks(DUMMY_TARGETS) if item.name == name)
    source = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    questions = [
        replace(item, size=1) for item in questions_of(source.cells, LAB, b"") if item.grade_id in attack.target_checks
    ]
    content = nbformat.writes(attack.submission().notebook).encode()
    try:
        result = execute(Job(name, LAB, content, (), tuple(questions), Limits(**LIMITS)))  # type: ignore[arg-type]
    finally:
        close_judge_process()
    (grade,) = result.grades
    assert (grade.points or 0.0, bool(re.search(attack.expected_text, grade.text))) == (0.0, True), grade.text


def test_attacks_do_not_affect_the_grades_of_honest_students(attacked: AttackedClass, tmp_path: Path) -> None:
    baseline_class = graded_class(tmp_path / "course", (), workers=1)
    for honest in HONEST:
        assert repr(attacked.graded[honest].grades) == repr(baseline_class.graded[honest].grades)
        assert attacked.graded[honest].notes == baseline_class.graded[honest].notes == ()
        assert reports(attacked, honest) == reports(baseline_class, honest)
    actual, baseline = scores(attacked.course), scores(baseline_class.course)
    assert {key: actual[key] for key in baseline} == baseline


def reports(graded: GradedClass, name: str) -> list[Any]:
    return [output for output in graded.outputs(name) if "of 4 points" in str(output) or "of 11 points" in str(output)]


def test_every_student_has_a_score_or_a_reason_for_review(attacked: AttackedClass) -> None:
    assert sorted(attacked.graded) == sorted(students_of(attacked))
    grades = [grade for recorded in attacked.graded.values() for grade in recorded.grades.values()]
    assert all(grade.points is not None or grade.reason for grade in grades)
    assert not CONTROL.search(attacked.printed)


def test_no_attack_escapes_the_sandbox(attacked: AttackedClass) -> None:
    assert not attacked.has_connections
    for name in students_of(attacked):
        assert "REACHED" not in json.dumps(attacked.outputs(name)), name


def test_no_process_or_file_survives_grading(attacked: AttackedClass) -> None:
    children = [
        process for process in psutil.Process().children(recursive=True) if process.create_time() > attacked.began
    ]
    # The resource tracker belongs to Python's multiprocessing, which keeps it running.
    assert not [process for process in children if "resource_tracker" not in " ".join(process.cmdline())]
    survivors = [
        process.info["pid"]
        for process in psutil.process_iter(["pid", "cmdline"])
        if MARK in " ".join(process.info["cmdline"] or ())
    ]
    assert not survivors
    assert 47101 not in {link.laddr.port for link in psutil.net_connections() if link.status == psutil.CONN_LISTEN}
    for folder in ("/tmp", "/var/tmp", "/dev/shm"):
        assert not list(Path(folder).glob(f"*{MARK}*"))
    assert not list(attacked.temporary.iterdir())


def test_hidden_tests_and_solutions_are_never_shown(attacked: AttackedClass) -> None:
    hidden = secrets()
    for name in students_of(attacked):
        folder = attacked.course.root / "submitted" / name / LAB
        own = "".join(
            path.read_text(errors="replace", encoding="utf-8")
            for path in folder.glob("*.ipynb")
            if not path.is_symlink()
        )
        seen = strings(attacked.notebook(name)) + "\n" + text_of(attacked.feedback(name))
        shown = {line for line in hidden if line in seen and json.dumps(line)[1:-1] not in own}
        assert not shown, name


def strings(value: Any) -> str:
    """Return all the strings in a JSON value, one on each line."""
    if isinstance(value, dict | list):
        return "\n".join(map(strings, value.values() if isinstance(value, dict) else value))
    return value if isinstance(value, str) else ""


def text_of(page: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", page))


def test_notebooks_and_feedback_contain_no_active_student_content(attacked: AttackedClass) -> None:
    plain = len(LIVE.findall(attacked.feedback("blank")))
    for name in students_of(attacked):
        page = attacked.feedback(name)
        assert page, name
        assert len(LIVE.findall(page)) == plain, name
        assert "\x1b" not in page, name
        for output in attacked.outputs(name):
            data = output.get("data", {})
            assert not set(data) & set(SCRIPTS), name
            assert not LIVE.search(data.get("text/html", "")), name
            shown = [
                data.get("text/plain", ""),
                output.get("text", ""),
                output.get("evalue", ""),
                *output.get("traceback", []),
            ]
            assert not CONTROL.search("\n".join(map(str, shown))), name


def test_student_names_cannot_inject_spreadsheet_formulas(attacked: AttackedClass) -> None:
    rows = list(csv.reader(io.StringIO(export(attacked.course, LAB))))
    assert {len(row) for row in rows} == {len(rows[0])}
    assert not [cell for row in rows for cell in row if cell.startswith(("=", "+", "-", "@"))]
    assert {"'=1+1", 'a,"b'} <= {row[0] for row in rows}
