"""Functions that operate JupyterLab in a browser."""

import re
from collections.abc import Callable
from pathlib import Path

import nbformat
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell, new_notebook
from playwright.sync_api import Page, Response
from survivors import LONG_TIMEOUT, wait_until

OPEN_TAB = """async (path) => {
  const tab = await jupyterapp.commands.execute("docmanager:open", { path });
  await tab.context.ready;
  await tab.sessionContext.ready;
}"""


def write_notebook(file: Path, *cells: NotebookNode | str) -> None:
    """Write a notebook in which each string is a code cell."""
    nodes = [new_code_cell(cell) if isinstance(cell, str) else cell for cell in cells]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=nodes, metadata={"kernelspec": kernel}), file)


def open_file(page: Page, address: str, file: Path, route: str = "lab/tree") -> None:
    """Open a notebook. A page that tests share opens it in a new tab, and any other page loads JupyterLab."""
    root = next(folder for folder in file.parents if (folder / "start.py").exists())
    path = file.relative_to(root).as_posix()
    if page.evaluate("'jupyterapp' in window"):
        page.evaluate(OPEN_TAB, path)
    else:
        page.goto(re.sub(r"/lab[^?]*", f"/{route}/{path}", address))


def choose(page: Page, menu: str, command: str) -> None:
    page.get_by_role("menubar").get_by_text(menu, exact=True).click()
    page.locator(f'.lm-Menu-item[data-command="{command}"]').click()


def open_path(page: Page, path: str) -> None:
    choose(page, "File", "filebrowser:open-path")
    page.locator(".jp-Dialog input").fill(path)
    page.locator(".jp-Dialog .jp-mod-accept").click()


def restart_kernel(page: Page) -> None:
    choose(page, "Kernel", "kernelmenu:restart")
    page.locator(".jp-Dialog .jp-mod-accept").click()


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
