"""Tables and pages are read alike in every encoding that editors and spreadsheets use."""

import bs4.dammit
import pytest
from grading_course import LAB, make_course
from paths import ROOT

from autograder.grading.assignments.bundle_navigation import with_navigation
from autograder.grading.assignments.selection import Selection
from autograder.grading.course import CourseError
from autograder.grading.gradebook.deadlines import read_deadlines
from autograder.grading.lms.class_lists import read_class_list
from autograder.grading.parsing.spreadsheet import decode_text, read_text

TABLE = "id,name\r\njose,José Núñez “Pepe”\r\n"
SAVED_AS = [("", "utf-8"), ("\ufeff", "utf-8"), ("\ufeff", "utf-16-le"), ("\ufeff", "utf-16-be"), ("", "cp1252")]


@pytest.mark.parametrize(("mark", "encoding"), SAVED_AS)
def test_only_windows_1252_counts_as_a_guess(mark, encoding):
    assert decode_text((mark + TABLE).encode(encoding)) == (TABLE, encoding == "cp1252")


@pytest.mark.parametrize("ending", [b"", b"\x81"], ids=["valid", "undefined byte"])
@pytest.mark.parametrize("start", [b"", b'<?xml version="1.0" encoding="iso-8859-2"?>'], ids=["plain", "declaration"])
def test_neither_a_declaration_nor_an_installed_detector_changes_a_name(monkeypatch, start, ending):
    monkeypatch.setattr(bs4.dammit, "_chardet_dammit", lambda _: "iso-8859-2")
    text, is_guessed = decode_text(start + "Núñez".encode("cp1252") + ending)
    assert "Núñez" in text
    assert is_guessed


@pytest.mark.parametrize(
    ("name", "encoding"),
    [("Núñez", "cp1252"), ("Łucja", "cp1250"), ("Иванов", "cp1251"), ("Müller", "mac-roman"), ("山田", "cp932")],
)
def test_a_class_list_in_a_code_page_is_read_only_if_no_name_depends_on_it(tmp_path, name, encoding):
    path = tmp_path / "class.csv"
    path.write_bytes(f"{name}\r\nid;last_name;notes\r\nada;King;{name}\r\n".encode(encoding))
    class_list = read_class_list(path)
    assert ([person.name for person in class_list.people], class_list.warnings) == (["King"], [])
    table = f"id;last_name\r\nada;King\r\nbob;{name}\r\n"
    path.write_bytes(table.encode(encoding))
    with pytest.raises(CourseError, match=r"class\.csv, line 3: .+ may be misread\. Save the file as CSV UTF-8"):
        read_class_list(path)
    path.write_bytes(table.encode("utf-8-sig"))
    assert [person.name for person in read_class_list(path).people] == ["King", name]


@pytest.mark.parametrize("content", [b"", b"\xef\xbb\xbf"])
def test_an_empty_file_logs_no_warning(caplog, content):
    assert decode_text(content) == ("", False)
    assert not caplog.records


@pytest.mark.parametrize(
    "content",
    [TABLE.encode("utf-16-le"), TABLE.encode("utf-16-be"), TABLE.encode("utf-16")[:-1]],
    ids=["little-endian", "big-endian", "truncated"],
)
def test_utf16_that_cannot_be_recognized_is_refused_with_the_cause(tmp_path, content):
    (tmp_path / "students.csv").write_bytes(content)
    with pytest.raises(CourseError, match=r"students\.csv is damaged, or is UTF-16 without a byte order mark\. Save"):
        read_text(tmp_path / "students.csv")


@pytest.mark.parametrize(("mark", "encoding"), SAVED_AS)
@pytest.mark.parametrize(
    ("name", "is_partial"),
    [("README.md", False), ("course/README.md", False), ("README.md", True), ("debugging.md", True)],
)
def test_an_instructors_page_that_a_bundle_changes_is_released_in_utf8(name, is_partial, mark, encoding):
    title = "# Systèmes répartis\n"
    selection = Selection(frozenset(["07-the-cap-theorem"])) if is_partial else Selection()
    released = with_navigation(ROOT, {name: (mark + title).encode(encoding)}, selection)
    assert released[name].decode().startswith(title)
    assert released == with_navigation(ROOT, {name: title.encode()}, selection)
    if name == "course/README.md":
        assert "| [00](00-start-here.ipynb) |" in released[name].decode()


def test_the_deadlines_of_an_existing_course_are_still_read_in_a_code_page(tmp_path):
    course = make_course(tmp_path)
    table = "lab,student,due,timezone\nlab01,,2026-10-12,UTC\nlab01,José Núñez,2026-10-19,\n"
    (tmp_path / "deadlines.csv").write_bytes(table.encode("cp1252"))
    assert (LAB, "José Núñez") in read_deadlines(course).rules
