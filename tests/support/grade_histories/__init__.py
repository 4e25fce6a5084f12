"""Generate histories of the grader's commands, and compare the grades with a model of the instructor's manual.

A history is a line of steps, such as `course canvas best; upload ada good a 10; collect; grade; export`.
A step for another lab begins with its name, as in `late_days 3; in clocks due 11; in clocks upload ada good a 13`.

| Module | Job |
|---|---|
| `model`, `judgments`, `cells`, `term` | The manual's rules. They import nothing from the grader. |
| `steps`, `*_steps`, `world` | The steps, each of which changes both the real course and the model |
| `properties` | What must be true of the grader's outputs |
| `driver`, `formgrader` | The real commands and handlers |
| `assignment`, `lms_files` | The lab, and the downloads from the LMS |
| `shortcuts`, `interruptions` | Patches that make the commands fast, and faults that stop them halfway |
| `generator`, `shrinker` | Random histories, and the reduction of one that fails |
"""
