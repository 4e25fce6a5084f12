"""A test that ends with a check's result or runs a test runner tells a correct solution from a wrong one."""

import shutil

import pytest
from nbgrader_assignments import cell, write
from paths import ROOT

from autograder.execute import execute
from autograder.grading.assignments.source import open_source
from autograder.grading.course import open_course
from autograder.grading.submissions.prepare import prepare

pytestmark = [pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
SETUP = """\
import doctest, io, pathlib, sys, unittest, warnings
import pytest
from ds101 import Call, Message, Node, Simulation, on
from ds101.checks import Register, linearizable
from ds101.verdict import Verdict
class Put(Message):
    value: int
class Done(Message): pass
class Get(Message): pass
class Got(Message):
    value: int
class Store(Node):
    @on(Put)
    def put(self, put, client): self.send(client, Done())
    @on(Get)
    def get(self, get, client): self.send(client, Got(majority(4)))
def run():
    with Simulation(Store, n=1, seed=1) as world:
        return world, world.run({"ada": [Call("n1", Put(3)), Call("n1", Get())]})
MODEL = Register(read=Get, write=Put, initial=0)
def spec():
    '''
    >>> majority(4)
    3
    '''
class Majority(unittest.TestCase):
    def test_even(self): self.assertEqual(majority(4), 3)
def suite(): return unittest.defaultTestLoader.loadTestsFromTestCase(Majority)
pathlib.Path("test_it.py").write_text("import __main__\\ndef test_even(): assert __main__.majority(4) == 3")
"""
MAIN = 'unittest.main(argv=[""], exit=False)'
RUN_CASE = "unittest.TextTestRunner().run(unittest.FunctionTestCase({}))"
# Each test's code, and the scores of a right and of a buggy solution. None stands for a hold.
TESTS = {
    "verdict": ("Verdict.of(majority(4) == 3)", 1, 0),
    "linearizable": ("linearizable(run()[1], MODEL)", 1, 0),
    "several-checks": ("[linearizable(run()[1], MODEL) for _ in range(3)]", 1, None),
    "check-and-verdict": ("linearizable(run()[1], MODEL), Verdict.INCONCLUSIVE", None, None),
    "inconclusive": ("linearizable([], MODEL)", None, None),
    "asserted-inconclusive": ("assert linearizable([], MODEL)", None, None),
    "doctest": ("doctest.testmod()", 1, 0),
    "silent-doctest": ("doctest.run_docstring_examples(spec, globals())", 1, 0),
    "no-doctests": ("doctest.testmod(io)", None, None),
    "unittest": (MAIN, 1, 0),
    "silent-unittest": (f"if __name__ == '__main__':\n    {MAIN}", 1, 0),
    "unittest-and-message": (f"{MAIN}\n'Done.'", 1, 0),
    "unittest-and-verdict": (f"{MAIN}\nVerdict.HOLDS", 1, 0),
    "unittest-and-assertion": (f"assert {MAIN}.result.wasSuccessful()", 1, 0),
    "unittest-and-score": (f"1 - len({MAIN}.result.failures) / 2", 1, 0.5),
    "runner": ("unittest.TextTestRunner(verbosity=2).run(suite())", 1, 0),
    "quiet-runner": ("unittest.TextTestRunner(stream=io.StringIO()).run(suite())", 1, 0),
    "required-failure": (f"assert not {RUN_CASE.format('abs')}.wasSuccessful()", 1, 1),
    "warning-in-unittest": (RUN_CASE.format("lambda: warnings.warn('old')"), 1, 1),
    "skipped-unittest": (RUN_CASE.format("lambda: Majority().skipTest('no')"), None, None),
    "no-unittests": ('unittest.main(io, argv=[""], exit=False)', None, None),
    "exiting-unittest": ('unittest.main(argv=[""])', None, None),
    "unittest-without-argv": ("unittest.main(exit=False)", None, None),
    "pytest": ("pytest.main(['-q', 'test_it.py'])", 1, 0),
    "silent-pytest": ("pytest.main(['test_it.py']);", 1, 0),
    "no-pytests": ("pytest.main(['test_it.py', '-k', 'odd']);", None, None),
    "string": ("'pass' if majority(4) == 3 else 'fail'", None, None),
    "message": ("assert majority(4) == 3\n'All tests passed.'", 1, 0),
    "picture": ("assert majority(4) == 3\nrun()[0].trace", 1, 0),
    "shown-value": ("sizes = [majority(4)] * 2\nassert sizes[0] == 3\nsizes", 1, 0),
}
SKELETON = "def majority(n):\n    ### BEGIN SOLUTION\n    return n // 2 + 1\n    ### END SOLUTION"
RIGHT, WRONG = "def majority(n):\n    return n // 2 + 1", "def majority(n):\n    return n // 2"


def grades_for(root, answer, names=tuple(TESTS)):
    shutil.copy(ROOT / "nbgrader_config.py", root)
    cells = [cell("answer", SKELETON, solution=True), cell("setup", SETUP, locked=True)]
    write(
        root / "solutions/quiz/quiz.ipynb", cells + [cell(name, TESTS[name][0], grade=True, points=1) for name in names]
    )
    with open_source(open_course(root), "quiz") as source:
        task, *others = source.released.cells
        write(root / "submitted/ada/quiz/quiz.ipynb", [cell("answer", answer or task.source, solution=True), *others])
        prepared = prepare(source, "ada")
    return {grade.grade_id: grade for grade in prepared.grades(execute(prepared.job))}


@pytest.fixture(scope="module")
def grades(tmp_path_factory):
    return [grades_for(tmp_path_factory.mktemp("results"), answer) for answer in (RIGHT, WRONG)]


@pytest.mark.parametrize("name", TESTS)
def test_a_correct_solution_never_gets_zero_and_a_buggy_one_never_passes(grades, name):
    right, wrong = (by_name[name] for by_name in grades)
    assert (right.points, wrong.points) == TESTS[name][1:], (right.text, wrong.text)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        (f"def majority(n):\n    import no_such_package\n{RIGHT.splitlines()[1]}", "needs a module"),
        (f"import no_such_package\n{RIGHT}", "stopped with ModuleNotFoundError"),
        (RIGHT.replace("majority", "quorum"), "may have been renamed"),
    ],
)
def test_an_error_that_a_runner_catches_is_held_like_any_other(tmp_path, answer, reason):
    for grade in grades_for(tmp_path, answer, ["doctest", "unittest", "pytest"]).values():
        assert (grade.points, reason in grade.reason) == (None, True), grade.text


@pytest.mark.slow
def test_a_students_own_failing_example_does_not_make_a_zero_final(tmp_path):
    answer = RIGHT.replace(":\n", ':\n    """\n    >>> majority(1)\n    7\n    """\n')
    (grade,) = grades_for(tmp_path, answer, ["doctest"]).values()
    assert grade.points is None
    assert "test cases that the student wrote" in grade.reason


@pytest.mark.slow
def test_an_unanswered_task_gets_a_final_zero_from_a_runner(tmp_path):
    assert [grade.points for grade in grades_for(tmp_path, "", ["doctest", "unittest", "pytest"]).values()] == [0] * 3
