"""The changes to nbgrader's own commands and to formgrader, which `configuration.py` installs.

- generation.py           keeps `nbgrader generate_assignment` from losing a released assignment
- formgrader_dates.py     makes formgrader show the due dates before a lab is graded
- formgrader_edits.py     refuses what is entered in a formgrader tab that shows outdated work or grades
- nbgrader_feedback.py    updates the late penalties and group grades before nbgrader generates feedback
- nbgrader_regrades.py    keeps `nbgrader autograde` from replacing grades that older checks computed
- nbgrader_timestamps.py  makes nbgrader read submission times as ds101 does
- preprocessor.py         repairs cells and records the same grades when `nbgrader autograde` is used
- exchange.py             releases labs and feedback, and submits labs, through nbgrader's exchange
"""
