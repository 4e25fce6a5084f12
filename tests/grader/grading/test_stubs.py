"""What a released cell has in place of its solution regions."""

from nbformat.v4 import new_code_cell, new_notebook

from autograder.grading.assignments.stubs import ClearSolutionsWithStub

HELPER = "### BEGIN SOLUTION WITHOUT STUB\nSECRET = 1\n### END SOLUTION\n"
FUNCTION = "def answer():\n    ### BEGIN SOLUTION\n    return SECRET\n    ### END SOLUTION"


def released(source: str) -> str:
    cell = new_code_cell(source, metadata={"nbgrader": {"solution": True}})
    notebook, _ = ClearSolutionsWithStub().preprocess(new_notebook(cells=[cell]), {})
    return notebook.cells[0].source


def test_a_region_without_a_stub_disappears_and_the_next_region_keeps_its_stub():
    assert released(HELPER + FUNCTION) == "def answer():\n    # YOUR CODE HERE\n    raise NotImplementedError()"


def test_a_cell_whose_only_region_has_no_stub_keeps_its_other_lines():
    assert released(HELPER + "visible = 2") == "visible = 2"
