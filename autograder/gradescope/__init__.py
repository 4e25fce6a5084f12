"""Grading on Gradescope. See docs/instructors/gradescope.md.

Where bubblewrap is unavailable, `autograder.sandbox.supervisor` runs student code as an unprivileged user.

- command.py    `ds101 gradescope`
- archive.py    building the autograder archive, without the grading secret or the reference solution
- settings.py   the settings that the archive passes to the grader
- scripts/      the shell scripts that Gradescope runs
- __main__.py   grading the one submission in Gradescope's container
- results.py    converting grades to Gradescope's results.json
"""
