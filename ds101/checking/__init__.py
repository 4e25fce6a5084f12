"""Running a lab's checks on a solution, or a chapter's check on the answer to an exercise.

- api.py                    `check` and `judge`
- exercise.py               `check_exercise`, which shows the labs' card for a chapter's exercise
- warm_up.py                `check_warm_up`, which shows it for the ungraded exercise of lab02
- check_command.py          `ds101 check`, which checks a notebook or a Python file
- collected_work.py         recognizes a collected submission, which is checked only in a sandbox
- watch_command.py          `ds101 check --watch`, which starts a new check after each save
- loading/                  running a student's file to obtain the solution
- editing/                  writing a lab in a Python file, whose code is copied to the notebook
- damaged_files.py          the cause of a damaged notebook or Python file, and its newest intact copy
- checker.py                one check: the saved counterexamples, and then the normal trials
- seed_search.py            testing a task that has passed with more seeds, in another process
- old_code.py               the warning that a cell has failed or changed since it defined the solution
- cell_definitions.py       the names that a cell defines
- score.py                  the number that `check` returns
- points.py                 the points of a check cell, derived from its properties
- saved_counterexamples.py  the files in which `check` keeps its counterexamples
- export_solution.py        handing the solution to the judge instead, in a notebook that is being graded
- validation.py             explaining a result to nbgrader's Validate button
"""
