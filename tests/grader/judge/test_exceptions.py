"""The judge treats an exception from a sandbox as a notebook does, whatever its name and its text."""

import pytest

from autograder.inside.protocol import Raised
from autograder.judge.errors import to_local_error
from ds101 import on
from ds101.errors import CrashKind, NotYet
from ds101.labs import judge
from ds101.labs.lab06 import Read, Server, Write
from ds101.labs.stages.crash_results import NO_EXCEPTION
from ds101.model.crashes import crash_of

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.needs("bubblewrap")]
OUR_PHRASES = "NotYet: HandlerStuck: ModuleNotFoundError: No module named 'numpy'"


def store_that(action):
    class Store(Server):
        @on(Read, Write)
        def handle(self, request, sender):
            action(request)

    return Store


def raising(name):
    def fail(_):
        raise type(name, (Exception,), {})(OUR_PHRASES)

    return fail


def unwritten(_):
    raise NotYet


def import_missing_package(_):
    import no_such_package  # noqa: F401


@pytest.mark.parametrize(
    ("action", "kind"),
    [
        (raising("NotYet"), CrashKind.EXCEPTION),
        (lambda request: request.nothing, CrashKind.SLIP),
        (unwritten, CrashKind.NOT_YET),
    ],
)
def test_a_sandbox_reports_the_kind_of_an_exception(pool, action, kind):
    stubs = pool("lab06", store_that(action))
    for result in judge("lab06", *stubs.values()).findings.values():
        assert result.to_do is (kind is CrashKind.NOT_YET)
        if not result.to_do:
            assert (result.rule, result.evidence.kind) == (NO_EXCEPTION, kind)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("action", "points"),
    [
        (raising("SandboxLost"), 0),
        (import_missing_package, None),
    ],
)
@pytest.mark.parametrize("lab", ["lab01", "lab06"])
def test_a_grade_is_held_only_if_a_package_is_really_missing(grade_parts, lab, action, points):
    def encode(message):
        action(message)

    grade = grade_parts(lab, encode if lab == "lab01" else store_that(action))
    assert grade.points == points, grade.reason
    assert ("needs no_such_package" in grade.reason) is (points is None)


@pytest.mark.parametrize("kind", [CrashKind.SANDBOX_LOST, CrashKind.LAB_BUG])
def test_a_sandbox_cannot_blame_the_machine_or_the_lab(kind):
    error = to_local_error(Raised(("SandboxLost",), "", "autograder.judge.errors", None, kind))
    assert crash_of("n1", error).kind is CrashKind.EXCEPTION
