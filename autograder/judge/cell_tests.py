"""Scoring ordinary nbgrader test cells from their outputs, by the rules of nbgrader's `determine_grade`.

The rules are repeated here because a report must say which one applied, and because nbgrader gives full points for
every value that it cannot read as a score, even `False`, and none for a passing run of unittest.

Unlike a check, such a test shares an interpreter with the student's code.
"""

import re
from collections.abc import Iterator, Sequence
from html import escape

from nbformat import NotebookNode

from autograder.jobs import (
    TEST_SUFFIX,
    CellTest,
    Question,
    QuestionGrade,
    Verdict,
    needs_manual_review,
    without_verdicts,
)
from autograder.judge.cell_code import CellCode, examine
from autograder.judge.cell_results import (
    FAILED_RUN,
    INCONCLUSIVE,
    PASSED,
    RUNNER_VALUE,
    UNITTEST_SUMMARY,
    Outcome,
    printed_outcomes,
    read_value,
)
from autograder.judge.untrusted_text import printable, strip_control
from autograder.sandbox.notebook_runner import CellRun

MAX_SHOWN = 6_000  # characters of a cell's output in its report
COLOR = re.compile(r"\x1b\[[0-9;]*m")
# IPython's tracebacks have lines such as "----> 3 f(x)", and those of exception groups have lines such as "  | f(x)".
# pytest starts the failing line with ">".
NUMBERED_LINE = re.compile(r"(-*>? *\d+ | +\| |> )?(.*)", re.DOTALL)
FRAME = re.compile(r"(?:Cell In|File )")
FUNCTION_FRAME = re.compile(r"(Cell In.*, line \d+), in (?:[^(]*\.)?(\w+)\(.*")
HIDDEN_FRAME = re.compile(r"\s*File [^\n]*\bhidden/")
CAUGHT_ERROR = re.compile(r"^E? *(?:\w+\.)*(\w+[Ee]rror|Inconclusive|NothingChecked)(?:: (.*))?$", re.MULTILINE)
STREAMS = ("stdout", "stderr")
MAGIC = "get_ipython()."  # A traceback shows a magic command as the call that it was translated to.
STUB_ERRORS = ("NotImplementedError", "NotYet")
WROTE_TO_STDERR = "wrote to standard error, which counts as a failure"
INCONCLUSIVE_ERRORS = ("Inconclusive", "NothingChecked")  # `assert` raises these for an inconclusive result.
PRINTED_TEXT_WITHHELD = "(The printed text is not shown, because this test uses hidden files.)"
HOW_GRADED = "This is an ordinary nbgrader test, which was graded by running the cell in the notebook."


def grade_test(
    question: Question,
    test: CellTest,
    outputs: Sequence[NotebookNode],
    run: CellRun | None = None,
    *,
    alone: bool = True,
    has_hidden_data: bool = False,
) -> QuestionGrade:
    """Grade a test cell that has run.

    Args:
        question: The graded cell.
        test: The cell's code and nbgrader's settings for it.
        outputs: The cell's outputs.
        run: What happened in the cell that its outputs may not show, if that is known.
        alone: True if nothing else was being graded. Otherwise, a timeout may be due to load and costs no points.
        has_hidden_data: True if the outputs may contain data from hidden files, which the report must leave out.
    """
    run = run or CellRun()
    if run.timed_out and not alone:
        return without_verdicts(question, None, f"The test {run.error}. This needs manual review.")
    if run.exception == KeyboardInterrupt.__name__ and run.truncated and not run.timed_out:
        return needs_manual_review(question, "The test was interrupted because the code printed too much.")
    outcome = outcome_of(test, outputs, run)
    points, phrase = _points(outcome, question.points, test.full_score or question.points)
    if points is None:
        return needs_manual_review(question, f"The test {phrase}, so it needs manual review.")
    passed = points == question.points and outcome.passed is not False  # It can be worth 0 points.
    verdict: Verdict = "holds" if passed else "broken"
    summary = f"{points:g} of {question.points:g} points: the test {phrase}."
    shown = _transcript(test, list(_without_data(outputs)) if has_hidden_data else outputs)
    html = f"<p><b>{escape(summary)}</b></p>{shown and f'<pre>{escape(shown)}</pre>'}<p>{HOW_GRADED}</p>"
    errors = {run.exception, *(output.get("ename") for output in outputs), *dict(caught_errors(test, outputs))}
    raised = any(errors - {"AssertionError", "KeyboardInterrupt", *STUB_ERRORS})
    return QuestionGrade(
        question.grade_id, points, question.points, ((question.grade_id + TEST_SUFFIX, verdict),),
        "\n\n".join(filter(None, (summary, shown, HOW_GRADED))), f'<div class="ds101-report">{html}</div>',
        "" if passed else f"The test {phrase}.", question.seed, question.size, raised=raised,
    )  # fmt: skip


def outcome_of(test: CellTest, outputs: Sequence[NotebookNode], run: CellRun) -> Outcome:
    """Return what a test found, according to its first error, warning or value, and to any test runner's summary."""
    code, decisive = examine(test.source), _decisive_output(test, outputs)
    if decisive is not None and decisive.output_type == "execute_result":
        value = read_value(decisive.data, code)
        summary = _summary(outputs, code)
        if value is None:
            return summary or PASSED
        # A cell can run several suites and end with the result of the last, so a printed failure outweighs a pass.
        # A plain True or a score is the test's own conclusion, which may be that the run had to fail.
        text = decisive.data.get("text/plain", "")
        is_outweighed = RUNNER_VALUE.match(text) or (value.passed and "True" not in text)
        return summary if summary and is_outweighed else value
    exception = run.exception or ("" if decisive is None else decisive.get("ename", ""))
    if exception in INCONCLUSIVE_ERRORS:
        return INCONCLUSIVE
    if exception == SystemExit.__name__ and code.uses_runner:  # This happens whether or not the test cases pass.
        return Outcome("was ended by SystemExit, as with a unittest.main() that lacks argv=[''] or exit=False")
    if run.error or exception:
        return Outcome(run.error or f"raised {printable(exception[:60])}", False)
    if decisive is not None:
        return Outcome(WROTE_TO_STDERR, False)
    if run.truncated:
        return Outcome("printed too much for its result to be read")
    return _summary(outputs, code) or PASSED


def caught_errors(test: CellTest, outputs: Sequence[NotebookNode]) -> list[tuple[str, str]]:
    """Return the name and the message of each exception that a test runner caught and printed."""
    return CAUGHT_ERROR.findall(_printed(outputs)) if examine(test.source).uses_runner else []


def _decisive_output(test: CellTest, outputs: Sequence[NotebookNode]) -> NotebookNode | None:
    # unittest reports even a passing run on standard error, along with any warnings of its test cases.
    stderr_counts = not UNITTEST_SUMMARY.search(_printed(outputs))
    for output in _counted(test, outputs):
        if output.output_type in ("error", "execute_result") or (stderr_counts and output.get("name") == "stderr"):
            return output
    return None


def _summary(outputs: Sequence[NotebookNode], code: CellCode) -> Outcome | None:
    """Return the worst outcome that a test runner printed, unless the cell goes on to judge that outcome itself."""
    outcomes = list(printed_outcomes(_printed(outputs)))
    if code.ends_with_assertion or not outcomes:
        return None
    if FAILED_RUN not in outcomes:
        return next((outcome for outcome in outcomes if not outcome.passed), PASSED)
    # An assertion may have required the failure, as when the student's test cases must catch a bug.
    return FAILED_RUN._replace(passed=None) if code.asserts or not code.uses_runner else FAILED_RUN


def _printed(outputs: Sequence[NotebookNode]) -> str:
    """Return a cell's printed text. The streams are kept apart, because either can arrive in the middle of a line."""
    streams = ("".join(output.text for output in outputs if output.get("name") == name) for name in STREAMS)
    return COLOR.sub("", "\n".join(streams)).replace("\r\n", "\n")


def _points(outcome: Outcome, maximum: float, full_score: float) -> tuple[float | None, str]:
    """Return the points, or None if they are unclear, and a phrase. A score of `full_score` earns the maximum."""
    if outcome.score is None:
        return {True: maximum, False: 0.0, None: None}[outcome.passed], outcome.phrase
    if not 0 <= outcome.score <= full_score:
        return None, f"{outcome.phrase}, which is not a score between 0 and {full_score:g}"
    score = abs(outcome.score)  # It may be -0.0.
    if full_score == maximum:
        return score, f"returned {score:g} as its score"
    return maximum * (score / full_score), f"returned {score:g} out of {full_score:g} as its score"


def _counted(test: CellTest, outputs: Sequence[NotebookNode]) -> Iterator[NotebookNode]:
    """Yield the outputs that nbgrader's `IgnorePattern` and `LimitOutput` preprocessors would keep."""
    lines = 0
    for output in outputs:
        if output.output_type == "stream":
            if output.name == "stderr" and test.ignored_stderr and re.search(test.ignored_stderr, output.text):
                continue
            if 0 <= test.max_lines <= lines:
                continue
            lines += output.text.count("\n") + 1
        yield output


def _transcript(test: CellTest, outputs: Sequence[NotebookNode]) -> str:
    """Return a cell's printed text and traceback, without the lines of hidden tests and hidden files."""
    strings = (output.get("text") or "\n".join(_public_frames(output)) for output in outputs)
    lines = COLOR.sub("", "\n".join(text.rstrip("\n") for text in strings if text)).splitlines()
    shown = strip_control("\n".join(_redact(line, test.hidden_lines) for line in lines)).strip("\n")
    return shown if len(shown) <= MAX_SHOWN else f"{shown[: MAX_SHOWN // 2]}\n…\n{shown[-MAX_SHOWN // 2 :]}"


def _without_data(outputs: Sequence[NotebookNode]) -> Iterator[NotebookNode]:
    """Yield the tracebacks. Of their messages, keep only that of an assertion, which is meant for the student."""
    if any(output.output_type == "stream" for output in outputs):
        yield NotebookNode(text=PRINTED_TEXT_WITHHELD)
    for output in outputs:
        if output.get("ename") == AssertionError.__name__:
            yield output
        elif output.output_type == "error":
            frames = [frame for frame in output.traceback if FRAME.match(COLOR.sub("", frame))]
            yield NotebookNode(traceback=[*frames, printable(output.ename[:60])])


def _public_frames(output: NotebookNode) -> list[str]:
    return [frame for frame in output.get("traceback", []) if not HIDDEN_FRAME.match(COLOR.sub("", frame))]


def _redact(line: str, hidden: frozenset[str]) -> str:
    if (frame := FUNCTION_FRAME.fullmatch(line)) and any(f"def {frame[2]}(" in code for code in hidden):
        return frame[1]  # The rest of a frame's heading is the function's signature.
    match = NUMBERED_LINE.fullmatch(line)
    assert match is not None
    forms = {match[2].strip(), line.strip(), f">>> {line.strip()}"}  # doctest quotes an example without its prompt.
    is_hidden = not hidden.isdisjoint(forms) or (bool(hidden) and MAGIC in line)
    return f"{match[1] or ''}(hidden test)" if is_hidden else line
