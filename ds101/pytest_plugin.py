"""A pytest plugin that shows the whole report when a test fails on a result, as in `assert explore(...)`.

pytest shortens the `repr` of a value in an assertion to about one line, which has no room for the steps or the replay
line. A result that can explain a failure has a method `__ds101_failure__`, which returns its report or an empty string.
pytest loads this module through an entry point, so it imports nothing else from ds101.
"""

import re
from collections.abc import Generator, Iterator
from contextlib import suppress
from typing import Any

import pytest

TEMPORARY_PREFIX = "@py_assert"  # pytest keeps the value of each part of an assertion in a variable with such a name.


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any]:
    """Add a section to the report of a failed assertion for each ds101 result in it."""
    report = (yield).get_result()
    if call.excinfo is None or not call.excinfo.errisinstance(AssertionError):
        return
    # Shrinking can take seconds, and pytest shows an expected failure only with --xfail-tb. Unlike the xfail marker,
    # `wasxfail` accounts for conditions, `raises` and --runxfail.
    if hasattr(report, "wasxfail") and not item.config.getoption("xfail_tb", default=False):
        return
    # pytest indents a message, so the words are compared without the spaces between them.
    message = "".join(str(call.excinfo.value).split())
    with suppress(Exception):  # An error in a hook would end the whole session, and hide the original failure.
        for explanation in dict.fromkeys(_explanations(call.excinfo)):
            if "".join(explanation.split()) not in message:
                report.longrepr.addsection("ds101 report", explanation)


def _explanations(error: pytest.ExceptionInfo[BaseException]) -> Iterator[str]:
    entry = error.traceback[-1]
    names = set(re.findall(r"\w+", str(entry.statement)))
    variables = entry.frame.f_globals | dict(entry.frame.f_locals)
    involved = [value for name, value in variables.items() if name in names or name.startswith(TEMPORARY_PREFIX)]
    # A report can take seconds, so a result with several names is asked only once.
    for value in {id(value): value for value in involved}.values():
        if hasattr(type(value), "__ds101_failure__") and (text := value.__ds101_failure__()):
            yield text
