"""The score of an ordinary test that ends with a value."""

import doctest
import unittest
from decimal import Decimal
from fractions import Fraction

import numpy as np
import pytest
from nbformat import v4

from autograder.jobs import CellTest, Question
from autograder.judge.cell_tests import grade_test
from ds101.verdict import Verdict

pytestmark = pytest.mark.grading
SCORES = {  # for a test that was written for 2 points, and is now worth 10
    0: [False, np.False_, 0, -0.0, np.float64(0), np.int64(0), np.array(0.0), np.array([False]), Fraction(0)],
    5: [1, np.float32(1), np.array([1], dtype=np.int8), Fraction(2, 2), Decimal("1.0")],
    10: [True, np.True_, 2, np.float64(2), [True, True], np.array([True, True]), (True, "why"), {"a": True}],
    None: [3, -1, float("nan"), np.float64("nan"), [True, False], np.array([True, False]), (False, "why")],
}
SCORES[0] += [Verdict.BROKEN, doctest.TestResults(1, 2), pytest.ExitCode.TESTS_FAILED]
SCORES[10] += [Verdict.HOLDS, [Verdict.HOLDS] * 2, doctest.TestResults(0, 2), pytest.ExitCode.OK]
SCORES[None] += [Verdict.INCONCLUSIVE, [Verdict.HOLDS, Verdict.BROKEN], (Verdict.INCONCLUSIVE, "why")]
SCORES[None] += [doctest.TestResults(0, 0), doctest.TestResults(0, 2, skipped=2), unittest.TestResult()]
SCORES[None] += [pytest.ExitCode.NO_TESTS_COLLECTED, pytest.ExitCode.INTERRUPTED, pytest.ExitCode.USAGE_ERROR]
SCORES[None] += ["False", "FAIL", "True", "1", b"", (0, 2), [], [4], {}, [True, "wrong for 4"], ["True"], object()]
SCORES[None] += [np.array([0.0, 1.0]), np.array([], dtype=bool), np.arange(5000) != 2500]
SHOWN = {  # A test's code, the value that ends it, and its score
    "assert f(1)\n'All tests passed.'": ("All tests passed.", 10),
    "assert len(xs) == 2\nxs": ([3, 4], 10),
    "%time xs = f(1)\nnp.testing.assert_equal(xs.size, 2)\nxs.copy()[:2]": (np.array([3, 4]), 10),
    "pytest.raises(ValueError, f, -1)": (object(), 10),
    "assert len(xs) == 2\nxs.copy()": ([True, False], None),
    "assert result is not None\nresult": (Verdict.BROKEN, 0),
    "assert f(1)\n'pass' if f(2) else 'fail'": ("fail", None),
    "assert f(1)\ngrade(f)": ("fail", None),
    "assert str(f(1))\nstr(f(2) == 3)": ("False", None),
    "def grade():\n    assert grade\ngrade()": ("fail", None),
    "os.system('pytest')": (0, None),
    "subprocess.run(['pytest', 'a b']).returncode": (1, None),
    "int(pytest.main())": (1, None),
    "doctest.testmod().failed": (0, None),
    "len(result.failures)": (0, None),
    "2 - result.failed": (0, 0),
}


def points_for(value, source=""):
    output = v4.new_output("execute_result", {"text/plain": repr(value)})
    return grade_test(Question("t", "", (), 10, 0, 1), CellTest("t", source, full_score=2), [output]).points


@pytest.mark.parametrize(("value", "points"), [(value, points) for points in SCORES for value in SCORES[points]])
def test_a_value_earns_its_share_of_the_points_or_is_held(value, points):
    assert points_for(value) == points


@pytest.mark.parametrize("source", SHOWN)
def test_the_code_decides_whether_a_value_is_only_shown(source):
    value, points = SHOWN[source]
    assert points_for(value, source) == points
