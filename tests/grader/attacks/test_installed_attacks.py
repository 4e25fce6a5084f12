"""The other tests in this folder, run against each kind of installation instead of the checkout."""

from pathlib import Path

import pytest
from installed import KINDS, create_environment

pytestmark = [pytest.mark.soak, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
TEST_TOOLS = ("hypothesis", "locket", "pytest", "pytest-timeout", "pytest-xdist")
RUN_PYTEST = """
import sys, pytest
from autograder.installation import IS_INSTALLED

assert IS_INSTALLED
sys.exit(pytest.main(sys.argv[1:]))
"""


@pytest.mark.sample(1)
@pytest.mark.parametrize("kind", KINDS)
def test_no_attack_succeeds_against_the_installed_packages(kind, wheels, tmp_path):
    environment = create_environment(kind, tmp_path, TEST_TOOLS)
    environment.pip_install(*wheels)
    # The stand-in for Gradescope's container borrows its packages from Python's prefix, where --user puts none.
    selection = ("-k", "not gradescope") if kind == "user" else ()
    options = ("--quiet", "-p", "no:cacheprovider", "--soak", "--ignore", __file__, *selection)
    environment.run("python", "-c", RUN_PYTEST, *options, Path(__file__).parent)
