"""The course map covers every chapter and lab, connects them, and rejects mistakes with a clear message."""

import re

import pytest
from converted_sources import converted
from paths import ROOT

from ds101.course_map import course_map
from ds101.errors import NotebookError
from ds101.notebooks import sources

UNITS = course_map(ROOT)
TABLE = '[{}]\ntitle = "A"\ntopic = "B"\nminutes = 30\nprerequisites = []\nobjectives = ["C"]\n'
FIRST = TABLE.format("00-first")


@pytest.fixture(scope="module")
def notebooks():
    return {source.short: converted(source.text) for source in sources(ROOT)}


def test_the_map_lists_every_notebook_with_its_objectives():
    assert {unit.name for unit in UNITS.values()} == {source.name for source in sources(ROOT)}
    assert [unit.name for unit in UNITS.values() if not 2 <= len(unit.objectives) <= 6] == []


def test_no_lab_requires_a_lab_with_a_higher_number():
    labs = [unit for unit in UNITS.values() if unit.is_lab]
    assert [(lab.short, other) for lab in labs for other in lab.prerequisites if other > lab.short] == []


def test_every_lab_is_linked_from_the_chapters_that_prepare_for_it(notebooks):
    for lab in (unit for unit in UNITS.values() if unit.is_lab):
        chapters = [short for short in lab.prerequisites if not UNITS[short].is_lab]
        assert chapters, lab.name
        assert all(f"(../{lab.path})" in notebooks[chapter].cells[-1].source for chapter in chapters), lab.name


def test_the_next_links_lead_through_the_whole_course(notebooks):
    visited = [ROOT / UNITS["00"].path]
    while link := re.search(
        r"recommended order is \[.*?\]\((.*?)\)", notebooks[visited[-1].name.split("-")[0]].cells[-1].source
    ):
        visited.append((visited[-1].parent / link[1]).resolve())
    assert visited == [ROOT / unit.path for unit in UNITS.values()]


def test_every_header_has_the_title_and_calls_the_time_an_estimate(notebooks):
    for short, unit in UNITS.items():
        assert notebooks[short].cells[0].source.startswith(f"# {short} · {unit.title}\n")
        assert f"Estimated time: {unit.duration}." in notebooks[short].cells[0].source


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("[00-first", "is not valid UTF-8 TOML"),
        (TABLE.format("first"), "must be a table named after a notebook"),
        (FIRST + TABLE.format("00-second"), "00-second and 00-first have the same number"),
        (FIRST.replace("[]", '["01"]'), "00-first requires '01', which must be listed before it"),
        (FIRST + "hours = 2", "has the unknown key 'hours'"),
        (FIRST.replace("30", '"30"'), r"Expected `int`, got `str` - at `\$.minutes`"),
        (FIRST.replace('topic = "B"', ""), "missing required field `topic`"),
    ],
)
def test_a_mistake_in_the_map_is_named(tmp_path, text, message):
    (tmp_path / "course").mkdir()
    (tmp_path / "course/map.toml").write_text(text, encoding="utf-8-sig", newline="\r\n")
    with pytest.raises(NotebookError, match=message):
        course_map(tmp_path)
