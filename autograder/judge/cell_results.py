"""Reading the result of an ordinary test from the value that ends its cell, or from a test runner's summary.

nbgrader gives full points for every value that is not a number. Here, a value earns points only if it is known to mean
success, or is known not to be a result at all.

Only the text of a value is read. Its truth value would not help: a failed run of doctest or unittest is true, and
pytest's exit code for success is false.
"""

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from autograder.judge.cell_code import CellCode


class Outcome(NamedTuple):
    """What a test found.

    Attributes:
        phrase: The words that follow "The test".
        score: The number that the test returned, if it is a score.
        passed: Whether the test passed, or None if that is unclear or it has a score.
    """

    phrase: str
    passed: bool | None = None
    score: float | None = None


PASSED = Outcome("passed", True)
FAILED_RUN = Outcome("ran test cases, of which at least one failed", False)
EMPTY_RUN = Outcome("found no test cases to run")
INCOMPLETE_RUN = Outcome("did not run all of its test cases")
INCONCLUSIVE = Outcome("was inconclusive")

# NumPy's scalars and similar numbers are shown as calls, such as np.float64(0.5), array([0.]) or Decimal('1').
WRAPPED_VALUE = re.compile(r"(?:(?:np|numpy)\.\w+|array|tensor|Decimal)\(\[?'?([^,'\[\]]*)'?\]?(?:, dtype=[\w.]+)?\)")
FRACTION = re.compile(r"Fraction\((-?\d{1,100}), ([1-9]\d{0,99})\)")
TRUE = r"(?:np\.)?True_?|Verdict\.HOLDS"
STRING = r"""'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*\""""
UNITTEST_RESULT = r"<[\w.]+TestResult run={} errors={} failures={}>"
# The first pattern that matches the whole text of a value decides. A `CheckResult` starts like `<holds: ...`.
KNOWN_VALUES = {
    TRUE: PASSED,
    rf"\((?:{TRUE}),\s+(?:{STRING})\)": PASSED,  # a result with its message
    r"(?:np\.)?False_?": Outcome("returned False", False),
    r"(?:<|Exploration\()holds\b.*": PASSED,
    r"Verdict\.BROKEN|(?:<|Exploration\()broken\b.*": Outcome("found that a property is broken", False),
    r"Verdict\.INCONCLUSIVE|(?:<|Exploration\()inconclusive\b.*": INCONCLUSIVE,
    r"lab\d+: ([1-9]\d*) of \1 points.*": PASSED,  # the report of `judge`
    r"TestResults\(failed=0, attempted=(?:0|(\d+), skipped=\1)\)": EMPTY_RUN,
    r"TestResults\(failed=0, .*\)": PASSED,
    r"TestResults\(failed=.*\)": FAILED_RUN,
    UNITTEST_RESULT.format(0, 0, 0): EMPTY_RUN,
    UNITTEST_RESULT.format(r"\d+", 0, 0): PASSED,
    UNITTEST_RESULT.format(r"\d+", r"\d+", r"\d+"): FAILED_RUN,
    r"<ExitCode\.OK: 0>": PASSED,
    r"<ExitCode\.TESTS_FAILED: 1>": FAILED_RUN,
    r"<ExitCode\.NO_TESTS_COLLECTED: 5>": EMPTY_RUN,
    r"<ExitCode\..*": INCOMPLETE_RUN,
}
# These values say nothing, but the runner that returned them has printed a summary.
RUNNER_VALUE = re.compile(r"<unittest\.main\.TestProgram\b|CompletedProcess\(")
COLLECTION = re.compile(r"(?:array|tensor)?[(\[{]")
SUCCESS = re.compile(rf"{TRUE}|<holds\b.*?>(?=,\s|[)\]}}]+$)")
FAILURE = re.compile(r"\bFalse_?\b|Verdict\.(?:BROKEN|INCONCLUSIVE)|<(?:broken|inconclusive)\b|failed=[1-9]")
KEY_OR_PUNCTUATION = re.compile(rf"(?:{STRING}|\d+):|array|tensor|[\s,()\[\]{{}}]")
DIAGRAM = re.compile(r"(?:<div[^>]*>)?<svg")  # A report can contain a diagram too, but starts with its text.
PLOT = re.compile(r"[(\[]?<(?:matplotlib\.|seaborn\.|Axes|Figure size )|Text\(")

UNITTEST_SUMMARY = re.compile(r"^Ran (\d+) tests? in [\d.]+s\n\n(OK|FAILED|NO TESTS RAN)(.*)$", re.MULTILINE)
PYTEST_SUMMARY = re.compile(r"^(?:=+ )?(no tests ran|\d+ [a-z]+(?:, \d+ [a-z]+)*) in \d+\.\d\ds\b", re.MULTILINE)
DOCTEST_FAILURE = re.compile(r"^Failed example:$", re.MULTILINE)


def read_value(data: Mapping[str, str], code: CellCode) -> Outcome | None:
    """Return what the value that ends a test means, given its MIME bundle, or None if it is not a result."""
    text = data.get("text/plain", "")
    if not text:
        return Outcome("returned a value that has no text form")
    if wrapped := WRAPPED_VALUE.fullmatch(text):
        text = wrapped[1].strip()
    if (score := _number(text)) is not None:
        if code.ends_with_failure_count:
            return Outcome(f"returned {score:g}, which is an exit status or a number of failures, and not a score")
        return Outcome(f"returned {score:g}", score=score)
    for pattern, outcome in KNOWN_VALUES.items():
        if re.fullmatch(pattern, text, re.DOTALL):
            return outcome
    if COLLECTION.match(text):
        if FAILURE.search(text):
            return Outcome("returned several values, of which at least one is a failure")
        # NumPy abbreviates a long array with "...", which may stand for a False, and therefore remains here.
        if SUCCESS.search(text) and not KEY_OR_PUNCTUATION.sub("", SUCCESS.sub("", text)):
            return PASSED
    if not RUNNER_VALUE.match(text) and (code.only_shows_value or _is_picture(data)):
        return None
    return Outcome("ended with a value that is neither a score nor a known kind of result")


def printed_outcomes(printed: str) -> Iterator[Outcome]:
    """Yield the outcome of each run of unittest or pytest, and of a failed run of doctest, given a cell's text."""
    for count, status, details in UNITTEST_SUMMARY.findall(printed):
        if status == "FAILED":
            yield FAILED_RUN
        elif "skipped" in details:  # The condition for skipping may be that the student wrote nothing.
            yield INCOMPLETE_RUN
        else:
            yield PASSED if int(count) else EMPTY_RUN
    for counts in PYTEST_SUMMARY.findall(printed):
        if re.search(r"\bfailed", counts):
            yield FAILED_RUN
        elif re.search(r"\b(?:error|skipped)", counts):
            yield INCOMPLETE_RUN
        elif re.search(r"\b(?:passed|no tests|deselected|warning)", counts):  # Other programs print such lines too.
            yield PASSED if "passed" in counts else EMPTY_RUN
    if DOCTEST_FAILURE.search(printed):
        yield FAILED_RUN


def _number(text: str) -> float | None:
    if fraction := FRACTION.fullmatch(text):
        return int(fraction[1]) / int(fraction[2])
    try:
        return float(text)
    except ValueError:
        return None


def _is_picture(data: Mapping[str, str]) -> bool:
    is_image = any(mime.startswith("image/") for mime in data) or DIAGRAM.match(data.get("text/html", ""))
    return bool(is_image or PLOT.match(data["text/plain"]))
