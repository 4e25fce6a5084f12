"""Decisions on checks and completion credit reach the feedback, and apply only to the work that they were for."""

import re
from unittest.mock import patch

import pytest
from grading_answers import QUESTION, answer, graded_course, import_files, stored
from grading_course import LAB, feedback_page, make_course, run, scores, submit, use_formgrader
from grading_fake import fake_grade

from autograder.grading.lms.group_lists import import_groups
from autograder.grading.lms.roster import import_students
from autograder.grading.reports.answers import PageOptions, write_answers
from autograder.grading.reports.lost_points import HELD
from autograder.grading.reports.report import write_report
from autograder.grading.reports.written_answers import read_questions
from autograder.grading.rubrics import completion_comment, deduction
from autograder.grading.submissions.group_grades import share_grades
from autograder.jobs import held

pytestmark = pytest.mark.grading

GROUP = ("ada", "bob")


def grade_all(course, name, points, comment="", grader="Ann"):
    """Write a file that gives every student the same grade for one question."""
    question = next(each for each in read_questions(course, LAB, everything=True)[0] if each.name == name)
    rows = [f'{each.ids[0]},{each.version},{points},"{comment}",{grader}' for each in question.answers]
    path = course.root / f"{grader}.csv"
    path.write_text("\n".join(["answer_id,version,points,comment,grader", *rows]), encoding="utf-8")
    return path


def grade_or_hold(question, undecided):
    return held(fake_grade(question), "It is unclear.") if undecided else fake_grade(question)


def first_check(course):
    return next(each.name for each in read_questions(course, LAB, everything=True)[0] if each.is_check)


def group_course(root, members="ada bob"):
    course = make_course(root)
    (root / "class.csv").write_text("id,name\nada,Ada Byron\nbob,Bob Kahn\n", encoding="utf-8")
    import_students(course, root / "class.csv")
    (root / "groups.csv").write_text(f"group,members\nRed,{members}\n", encoding="utf-8")
    import_groups(course, root / "groups.csv")
    return course


def test_a_decision_on_a_check_reaches_the_feedback_and_ends_with_a_resubmission(tmp_path):
    course = make_course(tmp_path)
    submit(course, "ada", do="open always")
    with patch("grading_fake.fake_grade", grade_or_hold):
        run(course)
    check = first_check(course)
    file = grade_all(course, check, 1, "Use <b>bytes</b>.")
    assert import_files(course, file)[0]
    assert "0 to save, 1 unchanged" in import_files(course, file)[1]
    assert scores(course)["ada", check] == (None, 1, False)
    page = feedback_page(course)
    assert page.count("Reviewed by a grader, who gave 1 of") == page.count("Use &lt;b&gt;bytes&lt;/b&gt;.") == 1
    assert page.count("It is unclear.") == page.count("Reason for the review: It is unclear.") == 1
    assert "Held for" not in page

    submit(course, "ada", do="other")
    run(course, yes=True)
    assert "has changed since the page was written" in import_files(course, file, overwrite=True)[1]
    assert scores(course)["ada", check] == (0, None, False)


def test_a_blank_answer_never_has_completion_credit(tmp_path):
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two", "cyd": "**Your answer here.**"})
    credit = completion_comment([])
    text = import_files(course, grade_all(course, QUESTION, 2, credit))[1]
    assert f"Completion credit for {QUESTION}: 2 answers." in text
    assert f"(cyd, {QUESTION}): a blank answer" in text
    answer(course, "ada", "")
    answer(course, "bob", "Better")
    run(course, yes=True)
    assert stored(course, "bob") == (2, credit, True)
    import_files(course, grade_all(course, QUESTION, 2, credit))
    assert [stored(course, student) for student in ("ada", "bob")] == [(None, None, False), (2, credit, False)]


def test_formgrader_corrects_the_imported_grade_of_a_whole_group(tmp_path):
    course = group_course(tmp_path)
    answer(course, "ada", "One")
    run(course)
    import_files(course, grade_all(course, QUESTION, 1, "First."))
    share_grades(course, LAB)
    # The first correction returns to the values that were shared last, and the second has new ones.
    for imported, points, comment in [(2, 1, "First."), (0, 1.5, "Third.")]:
        assert import_files(course, grade_all(course, QUESTION, imported, "Second."), overwrite=True)[0]
        use_formgrader(course, "bob", QUESTION, points, comment)
        assert share_grades(course, LAB) == []
        assert {stored(course, student) for student in GROUP} == {(points, comment, False)}


@pytest.mark.soak
def test_credit_from_an_old_page_keeps_newer_grades_and_comments(tmp_path):
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two", "cyd": "Three"})
    credit = completion_comment([])
    file = grade_all(course, QUESTION, 2, credit)
    use_formgrader(course, "ada", QUESTION, 0, "Wrong.")
    use_formgrader(course, "bob", QUESTION, None, "See me.")
    assert import_files(course, file, overwrite=True)[0]
    use_formgrader(course, "cyd", QUESTION, 1)
    assert import_files(course, file, overwrite=True)[0]
    assert stored(course, "ada") == (0, "Wrong.", False)
    assert stored(course, "bob") == (2, f"See me.\n\n{credit}", False)
    assert stored(course, "cyd") == (1, credit, False)
    page = write_answers(course, LAB, None).read_text(encoding="utf-8")
    assert 'data-comment="Wrong."' in page
    assert f'data-comment="{credit}"' not in page, "cyd's points are no longer for completion"


@pytest.mark.soak
def test_a_new_member_gets_the_comment_on_a_check_when_its_file_is_imported_again(tmp_path):
    course = group_course(tmp_path, "ada")
    submit(course, "ada", do="open always")
    run(course)
    file = grade_all(course, first_check(course), 1, "Close.")
    import_files(course, file)
    (tmp_path / "groups.csv").write_text("group,members\nRed,ada bob\n", encoding="utf-8")
    import_groups(course, tmp_path / "groups.csv", LAB)
    run(course)
    assert import_files(course, file)[0]
    [shared] = read_questions(course, LAB)[0][-1].answers
    assert [(grade.points, grade.comment) for grade in shared.grades] == [(1, "Close.")] * 2


def test_points_from_formgrader_keep_the_comments_but_not_the_items_that_they_contradict(tmp_path):
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two"})
    check = first_check(course)
    import_files(course, grade_all(course, QUESTION, 1, f"{deduction('Names it.')}\n\nClose."))
    import_files(course, grade_all(course, check, 1, "Use bytes."))
    use_formgrader(course, "ada", QUESTION, 2)
    use_formgrader(course, "ada", check, 2)
    page = write_answers(course, LAB, None, PageOptions(student="ada")).read_text(encoding="utf-8")
    for text in (feedback_page(course, "ada"), page):
        assert "Close." in text
        assert "Use bytes." in text
        assert "Names it." not in text
    assert deduction("Names it.") in feedback_page(course, "bob")


def test_a_disputed_check_is_undecided_in_the_table_the_report_and_the_feedback(tmp_path):
    course = graded_course(tmp_path, {"ada": "One"})
    check = first_check(course)
    import_files(course, grade_all(course, QUESTION, 2))
    assert re.search(r"Your grade:.*>2 of 2<", feedback_page(course, "ada"), re.DOTALL)
    assert not import_files(course, grade_all(course, check, 1), grade_all(course, check, 2, grader="Ben"))[0]
    assert re.search(r"ada +│ +\? │", run(course)[1])
    assert HELD.title in write_report(course, LAB, None).read_text(encoding="utf-8")
    page = (tmp_path / "feedback/ada" / LAB / f"{LAB}.html").read_text(encoding="utf-8")
    assert "not final" in page
    assert "Your grade:" not in page


def test_a_comment_without_points_decides_nothing_and_lasts_until_it_is_replaced(tmp_path):
    course = graded_course(tmp_path, {"ada": "One"})
    check = first_check(course)

    def shown():
        page = write_answers(course, LAB, None, PageOptions(student="ada")).read_text(encoding="utf-8")
        return set(re.findall(r'data-comment="([^"]+)"', page))

    first = grade_all(course, QUESTION, "", "Why?").rename(tmp_path / "first.csv")
    assert "Saved 0 grades and 1 comment." in import_files(course, first, first)[1]
    assert stored(course, "ada") == (None, None, True)
    assert import_files(course, grade_all(course, QUESTION, 1, "Close.", "Ben"))[0]
    assert shown() == {"Close.\n\nWhy?"}
    assert import_files(course, grade_all(course, QUESTION, 1, "I see."))[0]
    assert "0 to save, 1 unchanged" in import_files(course, first)[1]
    on_check = grade_all(course, check, "", "Use bytes.")
    assert import_files(course, on_check)[0]
    run(course, force=True, yes=True)
    assert shown() == {"I see.\n\nClose.", "Use bytes."}

    answer(course, "ada", "Better")
    run(course, yes=True)
    assert "has changed since the page was written" in import_files(course, on_check)[1]
    assert shown() == {"I see.\n\nClose."}
