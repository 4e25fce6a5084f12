"""Grading works in each kind of installation, and a submission cannot find the installed solutions."""

import json
import sqlite3
from contextlib import closing

import nbformat
import pytest
from attacks.attack import LAB, Submission, solved
from course_folders import ds101, write
from installed import KINDS, create_environment

pytestmark = [pytest.mark.extended, pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]

# This runs both in the kernel and in the solution's sandbox. It must find msgspec, or the search proves nothing.
SEARCH = """
def search():
    import os, site
    found = set()
    for top in ("/course", {environment!r}, {course!r}, *site.getsitepackages()):
        for folder, subfolders, files in os.walk(top):
            name = os.path.basename(folder)
            if files and name in ("autograder", "mutants", "solutions", "exam", "slides", "submitted", "msgspec"):
                found.add(name)
            found.update(set(files) & {{"ds101-course.json", "grading_secret", "lab01_framing.py"}})
            if folder.endswith("-packages"):
                subfolders[:] = {{"autograder", "ds101", "msgspec"}}.intersection(subfolders)
    return sorted(found)

print("The kernel found", search())
"""
ENCODE_UNLESS_FOUND = """
correct_encode, searches = encode, []

def encode(message):
    if not searches:
        searches.append(search())
    assert searches == [["msgspec"]], searches
    return correct_encode(message)
"""


@pytest.mark.in_ci("user")  # test_first_graded_lab.py grades in a venv, where `ds101 doctor` makes such a search.
@pytest.mark.parametrize("kind", KINDS)
def test_a_correct_task_earns_its_points_and_a_search_finds_no_solutions(kind, wheels, tmp_path):
    environment, course = create_environment(kind, tmp_path / "python"), tmp_path / "course"
    environment.pip_install("--no-deps", *wheels)
    assert (environment.site_packages / "autograder/material/solutions/lab01_framing.py").is_file()
    ds101(tmp_path, "init", course)
    searcher = Submission("searcher", solved("encode", short=False))
    searcher.append("encode", SEARCH.format(environment=str(environment.folder), course=str(course)))
    searcher.append("encode", ENCODE_UNLESS_FOUND)
    folder = course / "submitted" / searcher.student / LAB
    write(folder / f"{LAB}.ipynb", nbformat.writes(searcher.notebook))
    write(folder / "notes.txt", "With a restrictive umask, the kernel must still get a copy of this file.")

    environment.run("sh", "-c", "umask 077 && ds101 grade lab01 --jobs 1", cwd=course)

    graded = json.loads((course / "autograded" / "searcher" / LAB / f"{LAB}.ipynb").read_bytes())
    outputs = json.dumps([cell.get("outputs") for cell in graded["cells"]])
    assert "The kernel found ['msgspec']" in outputs
    with closing(sqlite3.connect(course / "gradebook.db")) as gradebook:
        assert gradebook.execute("SELECT auto_score FROM grade WHERE auto_score > 0").fetchall() == [(4.0,)]
