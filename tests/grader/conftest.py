"""Fixtures for all tests of the autograder."""

import sys

import pytest


def restore_import_path():
    """Undo nbgrader's change to `sys.path`, where it puts the folder of every course that is opened first.

    Workers and nodes inherit the path, so they would import a stub of `ds101` from the course of an earlier test.
    """
    before = list(sys.path)
    yield
    sys.path[:] = before


import_path_of_module = pytest.fixture(restore_import_path, scope="module", autouse=True, name="import_path_of_module")
import_path_of_test = pytest.fixture(restore_import_path, autouse=True, name="import_path_of_test")
