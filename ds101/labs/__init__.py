"""The labs' specifications, and the framework that checks a solution against them.

>>> def encode(message: str) -> bytes:
...     return message.encode()
>>> check("lab01", encode, only="message size limit")  # doctest: +ELLIPSIS
lab01: 0 of 1 points
  ✗ message size limit  (0/1)
...
0

- specification.py      `Lab`, `Property` and `property_of`: statements with checks, points and hints
- points.py             the points of a check cell, derived from its properties
- course_points.py      a course's overrides of those points, which a student bundle has in points.json
- checks_version.py     the version of each lab's checks, which is recorded in notebooks and grades
- cases.py              checking with generated test cases, and shrinking the first one that fails
- isolated_call.py      running student code in a separate process, with timeouts
- checking.py           `check` and `judge`
- checker.py            one check: the saved counterexamples, and then the normal trials
- saved_counterexamples.py  the files in which `check` keeps its counterexamples
- replay_line.py        `ReplayLine`, which parses and prints the replay line of a stage
- former_stages.py      the stages of earlier releases, whose replay lines still work
- replay_text.py        reading a replay line as it was printed, and encoding it for a shell
- replay_outcome.py     the three outcomes of a replay
- any_design.py         the context in which a lab runs a solution, which may have any design
- borrowed_code.py      detecting a solution that uses or copies library code that solves a task
- code_shapes.py        comparing functions regardless of their names and comments
- export_solution.py    exporting the solution from a notebook that is being graded
- missing_packages.py   keeping a failed import from aborting its cell during grading
- graded_kernel.py      the kernel that runs a submission during grading
- ruled_out.py          `RuledOut`, a rule against a technique, which a report names as the cause of a failure
- results.py            the verdicts and the points of a check
- report.py             the report that a student reads
- report_content.py     what that report says
- report_text.py        its layout in a terminal
- report_html.py        its layout in a notebook and on a feedback page
- report_calls.py       the calls and commands that it suggests
- report_display.py     displaying that report while it grows
- check_interrupts.py   showing an interrupted check as one line
- prerequisites.py      the note that tells a student to fix an earlier part first
- formatting.py         formatting bytes, values and call outcomes for reports
- name_clashes.py       renaming a student's message type that has the name of one of the harness's
- numbered_requests.py  requests that a client retries until it gets a reply
- file_check.py         `ds101 check`, which checks a notebook or a Python file
- submission.py         running that file's statements to load its parts
- source_cells.py       reading and parsing that file
- statement_timeout.py  the time limit for each of its statements
- own_labs.py           the folders of an instructor's own labs
- mistakes/             recognizing beginners' mistakes, such as a missing `@on`
- stages/               checking nodes by model checking, in simulation and on real processes
- labNN/                one package per lab, with its specification and the code that students are given
"""

from typing import TYPE_CHECKING

from ds101.errors import NotYet
from ds101.labs import own_labs
from ds101.lazy import lazy_imports
from ds101.model.course_packages import register_course_package

if TYPE_CHECKING:
    from ds101.labs.checking import check, judge
    from ds101.labs.specification import Lab, Property, property_of

__all__ = ["Lab", "NotYet", "Property", "check", "judge", "property_of"]
__getattr__, __dir__ = lazy_imports(
    __name__,
    {
        "Lab": "specification",
        "Property": "specification",
        "check": "checking",
        "judge": "checking",
        "property_of": "specification",
    },
)

register_course_package(__name__)
own_labs.use_course(own_labs.initial_course())
