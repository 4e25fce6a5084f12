"""The tables and pages that show grades to instructors and students.

- tables.py               the tables that `ds101 grade` prints
- feedback.py             `ds101 feedback`
- feedback_files.py       writes the files in feedback/
- feedback_page.py        renders a feedback page from feedback.html.j2 and feedback.css
- feedback_grade.py       works out the grade with which that page opens
- feedback_sections.py    divides a graded notebook into that page's sections
- feedback_summary.py     names the tasks on that page
- feedback_comments.py    shows a grader's comment as plain text or as Markdown
- returned_pages.py       remembers which pages were returned, and names those that have changed since
- report.py               `ds101 report`
- lost_points.py          groups a class by failing step, broken property and missed rubric item
- public_solutions.py     finds copies of the reference solution and of the alternative solutions
- similarity.py           finds similar solutions
- written_answers.py      reads the written answers and the checks, with their grades
- answers.py              `ds101 answers`, which writes the grading page
- grading_page.py         writes that page again after grading and after an import
- answer_outputs.py       shows an answer's cells and outputs, on that page and in the feedback
- held_checks.py          shows a check's reason, code, card and proposed points on that page
- check_code.py           selects the cells and modules that a grader needs for a check
- anonymity.py            removes names from that page
- grade_files.py          reads the CSV files that the grading page saves
- grade_merge.py          combines those rows with earlier imports, and holds a grade if graders disagree
- grade_import.py         `ds101 import-grades`
- pages.py                writes the report and the answers page from their templates
"""
