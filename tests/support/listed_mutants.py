"""Running a test once for each listed mutant."""

import pytest

from autograder.mutants import mutants_of


def for_each_mutant(labs):
    """Parametrize a test by `mutant`. A whole lab can take hours, and shards cannot divide a single test."""
    mutants = [mutant for lab in labs for mutant in mutants_of(lab)]
    return pytest.mark.parametrize("mutant", mutants, ids=lambda mutant: f"{mutant.lab}-{mutant.name}")
