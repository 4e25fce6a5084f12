"""nbgrader's gradebook, with the students, due dates and scores that it holds.

- database.py             nbgrader's gradebook, and the tables that ds101 adds to it
- cell_archive.py         keeps the manual grades of removed cells
- deadlines.py            due dates and extensions
- sections.py             finds the students to whom a section's deadline applies
- dates_page.py           the page of due dates in the student bundle
- deadline_history.py     notices a lost deadlines.csv, and confirms ambiguous dates
- submission_times.py     reads submission times in the zone of the deadline
- extensions.py           matches extensions to students
- late_penalty.py         late penalties
- nbgrader_penalties.py   applies the late-penalty plugin of an ordinary nbgrader course
- nbgrader_dates.py       shows due dates in formgrader, and reports those that were edited there
- nbgrader_scores.py      stores scores and comments in nbgrader's tables
- score_validation.py     validates the judge's scores
- register.py             updates the gradebook when a lab's cells or points change
- notebook_changes.py     updates the gradebook when a notebook is added, renamed or removed
- identity.py             the students and their identifiers in the LMS
- student_lookup.py       finds students by identifier or name
- groups.py               finds the students who worked together
- grader_records.py       assigns submissions to graders, and logs who graded what
- judgments.py            keeps a person's points with the work that they judged
- remarks.py              the comments that graders imported without points
- reviews.py              reads which parts a grader has decided, and which are waiting
"""
