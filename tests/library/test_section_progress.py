"""Progress counts by section: each stop of the afternoon path has its own, and optional sections have none."""

import json
import os
import random

import pytest

from ds101.sections import headings
from ds101.student_copy import start
from ds101.student_copy.home_page import home_page
from ds101.student_copy.paths import AFTERNOON, FULL, WEEKEND, choose_path, read_journey

TABLE = '[{}]\ntitle = "Title"\ntopic = ""\nminutes = 60\nprerequisites = []\nobjectives = []\nweekend = true\n{}\n'
KEYS = {
    "00-first": 'afternoon = [{ before = "Part two", minutes = 20 }]',
    "01-second": 'optional_sections = ["Extra"]',
    "02-third": 'afternoon = [{ start = "Part two", before = "End", minutes = 10 }]',
}


def save(folder, name, *contents):
    """Write a chapter. A string is a text cell, 1 is a code cell that has been run, and 0 is one that has not."""
    cells = [
        {"cell_type": "markdown", "source": content}
        if isinstance(content, str)
        else {"cell_type": "code", "source": "pass", "execution_count": content or None}
        for content in contents
    ]
    path = folder / "course" / f"{name}.ipynb"
    path.write_text(json.dumps({"cells": cells, "metadata": {}}), encoding="utf-8")
    saved_at = 100 + int(name[:2])
    os.utime(path, (saved_at, saved_at))


def done(folder, path):
    return [part.name for part in read_journey(folder, "course").paths[path] if part.is_done]


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "course").mkdir()
    (tmp_path / "course/map.toml").write_text("".join(TABLE.format(*item) for item in KEYS.items()), encoding="utf-8")
    for name in KEYS:
        save(tmp_path, name, 0, "## Part two", 0, "## End", 0)
    return tmp_path


def test_a_new_student_takes_the_afternoon_path_and_then_what_it_skipped(folder, capsys):
    assert "takes about 30 minutes. You are on this path." in home_page(folder, "course")
    save(folder, "00-first", 1, "Text\n\n## Part two", 0)
    assert '<a href="course/02-third.ipynb#Part-two"' in home_page(folder, "course")
    start.show_progress()
    printed = capsys.readouterr().out
    assert 'Completed 1 of 2 stops of the afternoon path.\nNext: Chapter 02, Title, from "Part two"' in printed
    save(folder, "02-third", 0, "## Part two", 1, "## End", 0)
    assert "You have completed the afternoon path." in home_page(folder, "course")
    choose_path(folder, "course", WEEKEND)
    upcoming = read_journey(folder, "course").upcoming
    assert (upcoming.name, upcoming.detail) == ("00", "1 of 2 cells")


def test_after_the_last_stop_a_longer_path_starts_over_even_if_an_earlier_stop_is_open(folder):
    save(folder, "02-third", 0, "## Part two", 1, "## End", 0)
    choose_path(folder, "course", WEEKEND)
    assert read_journey(folder, "course").upcoming.name == "00"


def test_a_student_who_has_begun_stays_on_the_full_course(folder):
    save(folder, "00-first", 1, 0)
    assert read_journey(folder, "course").path == FULL


def test_a_student_who_has_chosen_keeps_their_path(folder):
    choose_path(folder, "course", WEEKEND)
    assert read_journey(folder, "course").path == WEEKEND


def test_a_class_starts_on_the_full_course_but_is_offered_the_afternoon_first(folder):
    (folder / "labs").mkdir()
    (folder / "labs/DATES.md").touch()
    assert read_journey(folder, "course").path == FULL
    assert "## Your path\n\n- The afternoon path" in home_page(folder, "course")


@pytest.mark.parametrize(
    ("contents", "is_done"),
    [
        pytest.param([*[1] * 9, "## Part two", 0], True, id="complete chapter"),
        pytest.param([1, 1, "## Part two", 0], False, id="work before the stop"),
        pytest.param([0, "## Part two\n\n## End", 1], True, id="past a stop without code"),
        pytest.param([1, "## Part two\n\n## End", 0], False, id="before a stop without code"),
        pytest.param([1, "## Other heading", 1], True, id="other headings"),
    ],
)
def test_work_in_a_copy_from_an_earlier_release_counts_toward_a_stop(folder, contents, is_done):
    save(folder, "02-old", *contents)
    assert done(folder, AFTERNOON) == ["02"] * is_done


@pytest.mark.parametrize(
    ("contents", "is_done"),
    [
        pytest.param([1, "## Optional: More", 0, "### Detail", 0, "## End", 1], True, id="prefix"),
        pytest.param([1, "### Extra", 0, "## End", 1], True, id="listed"),
        pytest.param([1, "### Extra", 1, "### End", 0], False, id="required section afterward"),
        pytest.param([*[1] * 8, 0, "## Extra", 1], True, id="complete before it became optional"),
    ],
)
def test_a_chapter_is_complete_without_its_optional_sections(folder, contents, is_done):
    save(folder, "01-second", *contents)
    assert done(folder, WEEKEND) == ["01"] * is_done


def test_headings_are_found_among_any_text_but_not_in_code():
    generator = random.Random(0)
    titles = {"## One": "One", "### Two · three ": "Two · three"}
    others = ["a # b", "#c", "", "```python\n# comment\n```", "~~~\n## d\n~~~", "````\n```\n# e\n```\n````"]
    for _ in range(200):
        blocks = generator.choices([*titles, *others], k=8)
        text = "\n".join(blocks).replace("\n", generator.choice(["\n", "\r\n"]))
        outline = headings([{"cell_type": "markdown", "source": text}])
        assert [heading.title for heading in outline] == [titles[block] for block in blocks if block in titles]
