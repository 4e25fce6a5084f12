"""Functions that operate JupyterLab in a browser."""

from collections.abc import Callable
from pathlib import Path

import nbformat
from nbformat import NotebookNode
from playwright.sync_api import Page, Response
from survivors import LONG_TIMEOUT, wait_until


def choose(page: Page, menu: str, command: str) -> None:
    page.get_by_role("menubar").get_by_text(menu, exact=True).click()
    page.locator(f'.lm-Menu-item[data-command="{command}"]').click()


def response_to(method: str, end: str) -> Callable[[Response], bool]:
    """Return a predicate that matches the response to a request with this method and URL suffix."""
    return lambda response: response.request.method == method and response.url.partition("?")[0].endswith(end)


def saved(page: Page, notebook: Path, condition: Callable[[list[NotebookNode]], bool]) -> list[NotebookNode]:
    """Save the notebook from the browser repeatedly until its code cells meet a condition, and return them."""
    code: list[NotebookNode] = []

    def save() -> bool:
        # The file is written in place, so it is complete only once the PUT returns. JupyterLab also ignores
        # further save commands until it has created the checkpoint.
        with (
            page.expect_response(response_to("POST", "/checkpoints")),
            page.expect_response(response_to("PUT", notebook.name)),
        ):
            choose(page, "File", "docmanager:save")
        cells = nbformat.read(notebook, as_version=4).cells
        code[:] = [cell for cell in cells if cell.cell_type == "code" and cell.source]
        return condition(code)

    wait_until(save, LONG_TIMEOUT)
    return code


def all_have_run(cells: list[NotebookNode]) -> bool:
    """Return whether every cell has run. Fail on an unexpected error, which would stop the later cells from running."""
    for cell in cells:
        errors = [output.evalue for output in cell.outputs if output.output_type == "error"]
        assert not errors or "raises-exception" in cell.metadata.get("tags", ()), errors
    return all(cell.execution_count for cell in cells)
