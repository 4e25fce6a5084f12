"""The report that a student reads after a check.

- results.py        the verdicts and the points of a check
- step_credit.py    what each task is worth, and the partial credit for the steps that work
- step_history.py   how far each ladder got in the previous check
- report.py         `Report`, which presents those results
- content.py        what a report says
- prerequisites.py  the note that tells a student to fix an earlier part first
- calls.py          the calls and commands that a report suggests
- card/             the card, which shows one problem
- text_layout.py    the whole report and the ladders as text
- html_layout.py    the whole report as HTML, and the report on a feedback page
- excerpts.py       cutting a few lines out of the student's code
- code_line.py      `CodeLine`, a line of such an excerpt
- standing.py       the lines below a report, with the lab's points and the next task
- symbols.py        the symbols beside properties and steps
- display.py        the order in which a running check shows its card and its points
- screens.py        the outputs of a notebook's cell, and the terminal
- interrupts.py     showing an interrupted check as one line
"""
