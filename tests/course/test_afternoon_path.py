"""The stops of the afternoon path stand alone and lead to each other, in the repository and in a bundle."""

import builtins
import copy
import html
import json
import os
import posixpath
import re
import shutil
import symtable
from dataclasses import replace
from itertools import takewhile

import nbformat
import pytest
from converted_sources import converted
from paths import ROOT
from reading_time import estimated_minutes

from autograder.builder.afternoon import is_note, with_notes
from autograder.builder.convert import as_text, convert
from autograder.grading.assignments.bundle_navigation import with_navigation
from autograder.grading.assignments.edited_sources import edited_sources
from autograder.grading.assignments.selection import Selection
from ds101.course_map import FILE, Stop, afternoon_path, course_map
from ds101.sections import NOTE_TAG, bounds, headings, required_code
from ds101.student_copy import start
from ds101.student_copy.home_page import home_page
from ds101.student_copy.paths import AFTERNOON, WEEKEND, choose_path
from ds101.student_copy.progress import progress

UNITS = course_map(ROOT)
PATH = afternoon_path(UNITS)
CHAPTERS = [unit for unit in UNITS.values() if not unit.is_lab]
MAP = (ROOT / FILE).read_text(encoding="utf-8")
EARLIER_MAP = re.sub(r"\nafternoon = .*", "", MAP)
LINK = re.compile(r"\]\((.*?)\)")
REST_OF_01 = f"{UNITS['01'].path}#System-models"


def notebook_of(unit):
    return converted(ROOT / "course/source" / f"{unit.name}.md")


def global_names(table):
    """Return the global names that a scope or any scope within it reads."""
    names = {symbol.get_name() for symbol in table.get_symbols() if symbol.is_global() and symbol.is_referenced()}
    return names.union(*map(global_names, table.get_children()))


def undefined_names(cells):
    """Return the names that a cell uses although neither it nor an earlier one defines them."""
    defined, missing = {*dir(builtins), "display"}, set()
    for cell in cells:
        table = symtable.symtable(re.sub(r"(?m)^[%!].*", "", cell.source), "cell", "exec")
        defined |= {symbol.get_name() for symbol in table.get_symbols() if symbol.is_assigned() or symbol.is_imported()}
        missing |= global_names(table) - defined
    return {name for name in missing if not name.startswith("__")}  # The compiler adds names of its own.


def released(root, selection):
    files = {unit.path: as_text(notebook_of(unit)).encode() for unit, _ in PATH if not selection.withholds(unit.path)}
    files |= {name: (ROOT / name).read_bytes() for name in (FILE, "course/README.md")}
    return {name: content.decode() for name, content in with_navigation(root, files, selection).items()}


def write_map(root, text):
    (root / "course").mkdir(exist_ok=True)
    (root / FILE).write_text(text, encoding="utf-8")


@pytest.fixture
def student(tmp_path, monkeypatch):
    """Return the course folder of a student on the afternoon path, who has no notebooks yet."""
    write_map(tmp_path, MAP)
    choose_path(tmp_path, "course", AFTERNOON)
    monkeypatch.chdir(tmp_path)
    return tmp_path


def save(folder, unit, stops, *, is_solved=True):
    """Save a notebook without the notes, which a kept copy may lack, and with the code of these stops run."""
    cells = [cell for cell in json.loads((ROOT / unit.path).read_bytes())["cells"] if not is_note(cell)]
    for cell in cells:
        cell |= {"execution_count": None, "outputs": []}
    for stop in stops:
        for cell in required_code(cells, unit, stop):
            cell |= {"execution_count": 1, "outputs": [{"text": "Solved" if is_solved else "Not yet"}]}
    (folder / unit.path).parent.mkdir(parents=True, exist_ok=True)
    (folder / unit.path).write_text(json.dumps({"cells": cells, "metadata": {}}), encoding="utf-8")


def finish_the_afternoon(folder):
    for unit in CHAPTERS:
        save(folder, unit, unit.afternoon)


def assert_button(folder, label, address):
    button = re.search(r'<a href="([^"]*)" style=.*', home_page(folder, "course"))
    assert button[1] == address
    assert f"Continue with {label}" in html.unescape(button[0])


def test_a_name_from_a_skipped_cell_is_noticed():
    cells = [nbformat.v4.new_code_cell(text) for text in ("import a", "class B(a.A):\n def f(self): return C", "d(B)")]
    assert undefined_names(cells) == {"C", "d"}


@pytest.mark.parametrize(("unit", "stop"), PATH, ids=[unit.short for unit, _ in PATH])
def test_a_stop_has_code_and_defines_every_name_that_it_uses(unit, stop):
    cells = notebook_of(unit).cells
    assert {stop.start, stop.before} - {""} <= {heading.title for heading in headings(cells)}
    assert required_code(cells, unit, stop), "a student completes a stop by running its code"
    assert undefined_names(cell for each in unit.afternoon for cell in required_code(cells, unit, each)) == set()


@pytest.mark.parametrize("unit", CHAPTERS, ids=lambda unit: unit.short)
def test_no_required_cell_uses_a_name_from_an_optional_section(unit):
    cells = notebook_of(unit).cells
    assert set(unit.optional_sections) <= {heading.title for heading in headings(cells)}
    code = [cell for cell in cells if cell.cell_type == "code"]
    assert undefined_names(required_code(cells, unit)) <= undefined_names(code)


def test_each_note_leads_to_the_next_stop_and_the_last_to_the_first_lab():
    *notes, last = (cell.source for unit in CHAPTERS for cell in notebook_of(unit).cells if is_note(cell))
    for note, (unit, stop) in zip(notes, PATH[1:], strict=True):
        assert f"]({unit.name}.ipynb{stop.fragment})" in note
    assert "afternoon path is complete" in last
    assert LINK.findall(last) == [f"../{UNITS['lab00'].path}"]


def test_the_stated_times_are_the_estimates_and_add_up_to_at_most_three_hours():
    stated = [stop.minutes for _, stop in PATH]
    estimates = [estimated_minutes(notebook_of(unit).cells, stop, ROOT / "course") for unit, stop in PATH]
    assert stated == pytest.approx(estimates, abs=1)
    assert max(sum(stated), sum(estimates)) <= 180
    assert all(sum(stop.minutes for stop in unit.afternoon) <= unit.minutes for unit in CHAPTERS)


def test_the_path_skips_amdahls_law_and_the_summary_that_refers_to_it():
    cells = notebook_of(UNITS["02"]).cells
    ranges = [bounds(cells, stop) for stop in UNITS["02"].afternoon]
    skipped = [each.title for each in headings(cells) if not any(a <= each.position < b for a, b in ranges)]
    assert {"Your turn: improve the desk", "A rush order", "Summary", "Benefits and challenges"} <= set(skipped)
    assert not {"Adding printers", "Adding desks", "When desks break down"} & set(skipped)


@pytest.mark.in_make_test("all labs")
@pytest.mark.parametrize(
    ("withheld", "label", "address"),
    [
        ([], "Break it, line by line (lab00)", UNITS["lab00"].path),
        (["lab00"], "the rest of Chapter 01", REST_OF_01),
        ([unit.short for unit in UNITS.values() if unit.is_lab], "the rest of Chapter 01", REST_OF_01),
    ],
    ids=["all labs", "without lab00", "without labs"],
)
def test_the_last_note_the_button_and_the_command_agree(student, capsys, withheld, label, address):
    pages = released(ROOT, Selection(withheld_labs=frozenset(UNITS[short].name for short in withheld)))
    write_map(student, pages[FILE])
    for short in {"lab00", "lab01"} - set(withheld):
        save(student, UNITS[short], [])
    finish_the_afternoon(student)
    (note,) = filter(is_note, nbformat.reads(pages[UNITS["11"].path], as_version=4).cells)
    assert [posixpath.normpath(f"course/{link}") for link in LINK.findall(note.source)] == [address]
    assert_button(student, label, address)
    start.show_progress()
    printed = capsys.readouterr().out
    assert ("Next: the rest of Chapter 01" if withheld else "Next: lab00") in printed
    assert f"open {address.partition('#')[0]}." in printed


@pytest.mark.in_make_test(AFTERNOON)
@pytest.mark.parametrize("path", [AFTERNOON, WEEKEND])
def test_the_button_leads_through_the_sections_that_the_afternoon_left_out(student, path):
    finish_the_afternoon(student)
    choose_path(student, "course", path)
    assert_button(student, "the rest of Chapter 01", REST_OF_01)
    save(student, UNITS["01"], [Stop(1, before="Timing a lookup")])
    assert_button(student, "the rest of Chapter 01", f"{UNITS['01'].path}#How-nodes-can-fail")
    save(student, UNITS["01"], [Stop(1)])
    assert_button(student, "the rest of Chapter 02", f"{UNITS['02'].path}#Your-turn%3A-improve-the-desk")


def test_after_the_afternoon_the_button_follows_the_notebook_that_was_saved_last(student, capsys):
    finish_the_afternoon(student)
    for earlier in student.glob("course/*.ipynb"):
        os.utime(earlier, (1, 1))
    save(student, UNITS["08"], [Stop(1, before="Summary")], is_solved=False)
    assert "Continue with Chapter 08" in home_page(student, "course")
    start.show_progress()
    assert "Next: Chapter 08" in capsys.readouterr().out
    save(student, UNITS["08"], [Stop(1)])
    assert_button(student, "Chapter 09", UNITS["09"].path)


@pytest.mark.parametrize(
    ("before", "is_solved", "short", "fragment"),
    [
        ("Adding desks", True, "02", "#cell-id={desks}"),
        ("A real speedup", True, "02", "#When-desks-break-down"),
        ("", False, "05", ""),  # The unsolved exercise is not on the path.
        ("", True, "05", ""),
    ],
)
def test_work_in_chapter_02_from_before_it_had_two_stops_counts(student, before, is_solved, short, fragment):
    save(student, UNITS["05"], [])
    save(student, UNITS["02"], [Stop(1, before=before)], is_solved=is_solved)
    cells = notebook_of(UNITS["02"]).cells
    plot = next(index for index, cell in enumerate(cells) if "books_per_second = " in cell.source)
    fragment = fragment.format(desks=cells[plot + 1].id)
    assert_button(student, f"Chapter {short}", UNITS[short].path + fragment)


def test_chapter_07_says_what_to_do_about_an_unsolved_exercise_just_above_its_panel():
    cells = notebook_of(UNITS["07"]).cells
    panel = next(index for index, cell in enumerate(cells) if 'operate("07"' in cell.source)
    assert "does not say Solved" in cells[panel - 1].source


@pytest.mark.parametrize(
    ("chapter", "phrase"),
    [
        ("01", "**split brain**"),
        ("05", "race condition"),
        ("05", "check_exercise("),
        ("05", "*model checker*"),
        ("07", "must win a majority"),
        ("07", "votes.count(node) >= 3"),
        ("07", "simply take over?"),
        ("07", '"two of three"'),
        ("07", "CP or AP"),
        ("07", "quiz("),
    ],
)
def test_a_stop_explains_an_essential_idea_before_it_ends(chapter, phrase):
    cells = takewhile(lambda cell: not is_note(cell), notebook_of(UNITS[chapter]).cells[1:])
    assert UNITS[chapter].afternoon
    assert any(phrase in cell.source for cell in cells)


@pytest.mark.parametrize(
    ("chapter", "first", "end", "is_done"),
    [
        ("07", "pass", "## Doing without a leader", True),
        ("11", "## Making the decision", "## Your turn: survive a partition", True),
        ("11", "pass", "## One process against four", False),
    ],
)
def test_a_stop_in_a_notebook_of_release_1_3_keeps_its_progress(tmp_path, chapter, first, end, is_done):
    write_map(tmp_path, MAP)
    file = tmp_path / UNITS[chapter].path
    outline = json.loads((ROOT / "tests/samples/chapter_outlines_1.3.0.json").read_bytes())[file.name]
    cells = [{"cell_type": "markdown" if text.startswith("#") else "code", "source": text} for text in outline]
    for cell in cells[outline.index(first) : outline.index(end)]:
        cell |= {"execution_count": 1, "outputs": [{"text": "Solved"}]}
    file.write_text(json.dumps({"cells": cells}), encoding="utf-8")
    (stop,) = progress(tmp_path, "course")[0].stops
    assert stop.is_done == is_done
    assert stop.stop.fragment == {"07": "", "11": "#Making-the-decision"}[chapter]


@pytest.mark.parametrize(
    ("chapter", "before", "after"),
    [
        ("01", [], ["## The election on a slow network", "pass", "## System models"]),
        ("02", ["### Your turn: improve the desk", "pass", "## Adding desks", "pass"], ["## A rush order", "pass"]),
        ("05", ["## Your turn: close the gap", "pass"], ["## One at a time", "pass"]),
    ],
)
def test_a_stop_in_a_notebook_of_release_1_5_ends_at_that_notebooks_note(tmp_path, chapter, before, after):
    def cells(outline, **run):
        return [{"cell_type": "markdown" if text[0] == "#" else "code", "source": text, **run} for text in outline]

    write_map(tmp_path, MAP)
    note = {"cell_type": "markdown", "source": "The stop ends here.", "metadata": {"tags": [NOTE_TAG]}}
    notebook = {"cells": [*cells(["# Title", "pass", *before], execution_count=1), note, *cells(after)]}
    (tmp_path / UNITS[chapter].path).write_text(json.dumps(notebook), encoding="utf-8")
    stop = progress(tmp_path, "course")[0].stops[0]
    assert stop.is_done
    assert stop.stop.before == after[0].removeprefix("## ")


@pytest.mark.parametrize(
    ("chapter", "former_end"), [("02", "In real systems"), ("05", "Your turn: close the gap")], ids=["02", "05"]
)
def test_a_stop_in_a_notebook_of_release_2_0_ends_at_that_notebooks_note(student, chapter, former_end):
    unit = UNITS[chapter]
    former = replace(unit, afternoon=(*unit.afternoon[:-1], Stop(1, unit.afternoon[-1].start, former_end)))
    cells = with_notes(copy.deepcopy(notebook_of(unit).cells), former, UNITS | {chapter: former})
    for stop in former.afternoon:
        for cell in required_code(cells, former, stop):
            cell.execution_count = 1
    (student / unit.path).write_text(json.dumps({"cells": cells, "metadata": {}}), encoding="utf-8")
    stops = progress(student, "course")[0].stops
    assert all(stop.is_done for stop in stops)
    assert stops[-1].stop.before == former_end


def test_the_last_stop_ends_with_a_puzzle():
    unit, stop = PATH[-1]
    assert "play_level(" in required_code(notebook_of(unit).cells, unit, stop)[-1].source


def test_a_note_comes_before_the_break_that_introduces_the_skipped_sections():
    cells = notebook_of(UNITS["07"]).cells
    index = next(index for index, cell in enumerate(cells) if is_note(cell))
    assert cells[index + 1].source.startswith("> **This is a good place for a break.**")


@pytest.mark.parametrize(("withheld", "is_offered"), [("03", True), ("07", False)])
def test_a_bundle_offers_the_path_only_if_it_has_every_stop(tmp_path, withheld, is_offered):
    pages = released(ROOT, Selection(frozenset([UNITS[withheld].name])))
    write_map(tmp_path, pages.pop(FILE))
    stops = [stop for _, stop in afternoon_path(course_map(tmp_path))]
    assert stops == [stop for _, stop in PATH if is_offered]
    for name, page in pages.items():
        assert ("afternoon path" in page) == is_offered, name
        assert "weekend path" not in page
        if name.endswith(".ipynb"):
            nbformat.validate(nbformat.reads(page, as_version=4))


def test_an_instructors_map_from_an_earlier_release_gets_no_afternoon_path(tmp_path):
    write_map(tmp_path, EARLIER_MAP)
    pages = released(tmp_path, Selection())
    assert [name for name, page in pages.items() if "afternoon path" in page and name != FILE] == []


def test_a_missing_heading_is_reported_and_the_stop_ends_with_its_chapter(tmp_path, capsys):
    write_map(tmp_path, MAP.replace(UNITS["07"].afternoon[-1].before, "Renamed"))
    chapter = nbformat.reads(released(tmp_path, Selection())[UNITS["07"].path], as_version=4)
    assert is_note(chapter.cells[-2])
    assert 'names the heading "Renamed"' in capsys.readouterr().err


def test_an_instructors_chapter_that_an_earlier_release_built_still_matches_its_source(tmp_path):
    unit, tree, root = UNITS["07"], tmp_path / "merged", tmp_path / "own"
    for folder in (root, tree):
        (folder / "course/source").mkdir(parents=True)
        source = folder / "course/source" / f"{unit.name}.md"
        shutil.copy(ROOT / "course/source" / source.name, source)
    (tree / "solutions").mkdir()
    shutil.copy(ROOT / "course/references.bib", tree / "course")
    write_map(tree, EARLIER_MAP.replace(unit.objectives[0], "Reach an earlier objective."))
    (tree / unit.path).write_text(as_text(convert(source)), encoding="utf-8")
    write_map(tree, MAP)
    assert list(edited_sources(tree, root, Selection())) == []
    source.write_bytes(source.read_bytes() + b"\nA new sentence.\n")
    assert len(list(edited_sources(tree, root, Selection()))) == 1
