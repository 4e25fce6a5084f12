"""A person's points belong to the answer or the check that they judged, and count whenever that work does."""

import json
import os
import socket
import subprocess
import sys
import tarfile
from contextlib import suppress
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import pytest
from grading_answers import QUESTION, answer, stored
from grading_course import LAB, make_course, run, scores
from nbgrader.api import Gradebook
from paths import ROOT
from survivors import LONG_TIMEOUT, wait_until

from autograder.grading.gradebook.judgments import Judgment
from autograder.grading.lms.export import export

pytestmark = pytest.mark.grading

CHECK = "check-encode"


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return make_course(tmp_path)


def resubmit(course, text, code="", student="ada"):
    """Submit and grade work whose checks all score 0. Its files do not depend on the course's location."""
    (answer(course, student, text) / "do.txt").write_text(f"calls\n{student}\nother{code}", encoding="utf-8")
    run(course)


@pytest.mark.parametrize("column", ["manual_score", "extra_credit"])
def test_an_entry_from_formgrader_is_held_while_other_work_counts(course, column):
    resubmit(course, "")
    with Gradebook(course.db_url) as book:
        setattr(book.find_grade(CHECK, LAB, LAB, "ada"), column, 1)
        book.db.commit()
    before = export(course)
    resubmit(course, "", " code")
    run(course, force=True, yes=True)
    assert scores(course)["ada", CHECK][2]
    resubmit(course, "")
    assert export(course) == before


@pytest.mark.parametrize(
    ("judgment", "automatic", "maximum", "expected"),
    [
        (Judgment(None, 4), None, 4, None),
        (Judgment(None, 4), 3, 4, 3),
        (Judgment(None, 4, points=1), None, 4, 1),
        (Judgment(0, 4, points=1, extra_credit=2), 0, 4, 3),
        (Judgment(0, 4, points=1), 2, 4, None),
        (Judgment(0, 4, points=1), 0, 5, None),
        (Judgment(0, 4, points=1, is_in_doubt=True), 0, 4, None),
        (Judgment(0, 4, is_in_doubt=True), 0, 4, None),
        (Judgment(0, 4, is_in_doubt=True), 4, 4, 4),
        (Judgment(None, 4, points=0, is_in_doubt=True), 0, 0, 0),
    ],
)
def test_a_judgment_counts_only_beside_the_score_and_the_maximum_that_it_saw(judgment, automatic, maximum, expected):
    assert judgment.score(automatic, maximum) == expected


def test_a_course_of_release_2_0_keeps_its_grades_and_revives_no_withdrawn_decision(course):
    """In that course, Ada was graded, and Bob and Cyd resubmitted after their check and answer had been graded."""
    with tarfile.open(ROOT / "tests/samples/judged-by-2.0.0.tar.xz") as archive:
        archive.extractall(course.root)
    assert export(course) == (course.root / "export.csv").read_text(encoding="utf-8")
    resubmit(course, "One", " code")
    assert stored(course, "ada") == (1, "Seen.", False)
    resubmit(course, "One")
    assert scores(course)["ada", CHECK] == (0, 2, False)
    resubmit(course, "One", student="bob")
    assert scores(course)["bob", CHECK] == (0, None, True)
    resubmit(course, "Two", " code", student="cyd")
    assert stored(course, "cyd") == (1, "Seen.", True)


@pytest.fixture
def formgrader(course):
    """Return a function that sends a request to the API of a real formgrader."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]

    def request(path, body=None):
        data, method = (json.dumps(body).encode(), "PUT") if body else (None, "GET")
        url = f"http://127.0.0.1:{port}/formgrader/api/{path}"
        with urlopen(Request(url, data, {"Authorization": "token secret"}, method=method)) as response:
            return json.load(response)

    def is_up():
        with suppress(OSError):
            return request("status")

    options = [f"--port={port}", "--ip=127.0.0.1", "--allow-root", "--IdentityProvider.token=secret"]
    variables = os.environ | {"JUPYTER_RUNTIME_DIR": str(course.root / "runtime")}
    with subprocess.Popen([sys.executable, "-m", "jupyter_server", *options], cwd=course.root, env=variables) as server:
        try:
            wait_until(is_up, LONG_TIMEOUT)
            yield request
        finally:
            server.kill()


@pytest.mark.extended
def test_an_outdated_formgrader_tab_saves_nothing_on_other_work_and_brings_nothing_back(course, formgrader):
    def open_tab():
        with Gradebook(course.db_url) as book:
            notebook = book.find_submission_notebook(LAB, LAB, "ada").id
        rows = {kind: formgrader(f"{kind}s?submission_id={notebook}") for kind in ("grade", "comment")}
        return {(kind, row["name"]): row for kind in rows for row in rows[kind]}

    def saves(tab, name, *, gets_reply=True, **typed):
        kind = "comment" if "manual_comment" in typed else "grade"
        row = tab[kind, name]
        try:
            reply = formgrader(f"{kind}/{row['id']}", row | typed)
        except HTTPError as error:
            error.close()
            if error.code != 409:
                raise
            return False
        row |= reply if gets_reply else {}
        return True

    resubmit(course, "One")
    tab = open_tab()
    resubmit(course, "One", " code")
    assert not saves(tab, CHECK, manual_score="1")
    assert not saves(tab, CHECK, extra_credit="1")
    assert scores(course)["ada", CHECK] == (0, None, False)
    # The answer is unchanged, and a tab's own saves do not make it outdated.
    assert saves(tab, QUESTION, manual_score="1", gets_reply=False)
    assert saves(tab, QUESTION, manual_score="2")
    assert saves(tab, QUESTION, manual_comment="Old")

    other_tab = open_tab()
    assert saves(other_tab, QUESTION, manual_score="0")
    assert saves(other_tab, QUESTION, manual_comment="New")
    assert not saves(tab, QUESTION, manual_score="2")  # Resolve sends the points that the tab shows.
    assert not saves(tab, QUESTION, manual_comment="Old, and more")
    assert saves(tab, QUESTION, manual_score="2", extra_credit="0.5")
    assert (tab["grade", QUESTION]["manual_score"], tab["grade", QUESTION]["extra_credit"]) == (0, 0.5)
    assert stored(course, "ada") == (0, "New", False)

    tab = open_tab()
    resubmit(course, "Two", " code")
    assert not saves(tab, QUESTION, manual_comment="About the old answer")
    assert not saves(tab, QUESTION, extra_credit="1")
    assert stored(course, "ada") == (0, "New", True)
    assert saves(open_tab(), QUESTION, manual_score="1")
    assert stored(course, "ada") == (1, "New", False)
