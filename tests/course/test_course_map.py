"""The course map covers every chapter and lab, connects them, and rejects mistakes with a clear message."""

import re
from dataclasses import replace

import pytest
from converted_sources import converted
from paths import ROOT

from autograder.builder import sources
from autograder.builder.navigation import footer, with_course_table
from ds101.course_map import course_map, range_of_hours, total_hours, weekend_path
from ds101.errors import NotebookError

UNITS = course_map(ROOT)
WEEKEND = weekend_path(UNITS)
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


@pytest.mark.parametrize(("path", "units"), [("full course", list(UNITS.values())), ("weekend path", WEEKEND)])
def test_the_next_links_lead_through_each_path(notebooks, path, units):
    pattern = rf"\*\*{path}\*\*[^\n\[]* continues? with \[.*?\]\((.*?)\)"
    visited = [ROOT / UNITS["00"].path]
    while link := re.search(pattern, notebooks[visited[-1].name.split("-")[0]].cells[-1].source):
        visited.append((visited[-1].parent / link[1]).resolve())
    assert visited == [ROOT / unit.path for unit in units]


@pytest.mark.parametrize(("minutes", "hours"), [(10, "1 to 2"), (720, "12 to 16"), (850, "14 to 19")])
def test_a_range_of_hours_adds_a_third_for_a_slow_pace(minutes, hours):
    assert range_of_hours([replace(UNITS["00"], minutes=minutes)]) == hours


def test_the_weekend_path_needs_only_its_own_earlier_chapters():
    marked = [unit for unit in UNITS.values() if unit.weekend]
    assert marked == WEEKEND != []
    for position, unit in enumerate(marked):
        assert not unit.is_lab
        assert set(unit.prerequisites) <= {earlier.short for earlier in marked[:position]}, unit.name


def test_a_footer_links_once_where_the_paths_agree_and_says_where_the_weekend_ends():
    assert footer(UNITS["01"], UNITS).count("](") == 1
    assert [unit for unit in UNITS.values() if "weekend path ends here" in footer(unit, UNITS)] == WEEKEND[-1:]
    assert "(08-consensus.ipynb)" in footer(WEEKEND[-1], UNITS)


def test_the_readmes_and_the_first_chapter_offer_all_paths_with_their_hours(notebooks):
    pages = [(ROOT / name).read_text(encoding="utf-8") for name in ("README.md", "course/README.md")]
    for page in (*pages, "\n".join(cell.source for cell in notebooks["00"].cells)):
        assert f"**The weekend path** (about {range_of_hours(WEEKEND)} hours)" in page
        assert page.index("**The afternoon path** (three to four hours)") < page.index("**The weekend path**")
        assert "chapters 00 to 07 and 09 to 11." in page
        assert f"**The full course** (about {total_hours(UNITS.values())} hours)" in page


@pytest.mark.parametrize("unmarked", [UNITS.keys(), {"03"}], ids=["no path", "a missing prerequisite"])
def test_a_map_without_a_complete_weekend_path_does_not_offer_one(unmarked):
    units = UNITS | {short: replace(UNITS[short], weekend=False) for short in unmarked}
    readme = with_course_table((ROOT / "course/README.md").read_text(encoding="utf-8"), units)
    assert "weekend" not in "".join([readme, *(footer(unit, units) for unit in units.values())])
    assert "(04-when-calls-fail.ipynb)" in footer(units["03"], units)


def test_nothing_requires_an_optional_lab():
    required = {short for unit in UNITS.values() for short in unit.prerequisites}
    assert [short for short in required if UNITS[short].optional] == []


def test_the_index_of_the_labs_has_the_order_of_the_map():
    index = (ROOT / "labs/README.md").read_text(encoding="utf-8")
    links = re.findall(r"^\| \[\w+\]\((.*?)\)", index, re.M)
    assert [f"labs/{link}" for link in links] == [unit.path for unit in UNITS.values() if unit.is_lab]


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
        (FIRST + 'afternoon = [{ minutes = 5, until = "A" }]', "unknown field `until`"),
        (TABLE.format("lab01-a") + "afternoon = [{ minutes = 5 }]", "only a chapter can have"),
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
