"""A server and a page that the tests of one file share, because loading JupyterLab takes longer than most tests."""

import shutil
from pathlib import Path
from tempfile import mkdtemp

from jupyterlab_session import open_file, write_notebook
from nbformat import NotebookNode
from playwright.sync_api import Error, Page
from workbench_session import OpenLab

RESET = """async () => {
  await jupyterapp.serviceManager.sessions.shutdownAll();
  for (const tab of [...jupyterapp.shell.widgets("main")].filter(({ context }) => context)) {
    await tab.context.save().catch(() => {}); // This waits for earlier saves, which would fail with a dialog.
    tab.dispose();
  }
  await jupyterapp.commands.execute("apputils:dismiss-notification");
  jupyterapp.shell.expandLeft();
  localStorage.clear();
}"""


class SharedJupyterLab:
    """Each test has its own copy of the course in `folder`. The home page sees only the server's root."""

    def __init__(self, page: Page, root: Path, process_group: int, address: str) -> None:
        self.page, self.root, self.process_group, self.address = page, root, process_group, address
        self.is_reusable = True
        page.on("dialog", lambda dialog: dialog.accept())

    def begin_test(self) -> None:
        # Restoring the files in place would not do, because a click saves, and that save may arrive after its test.
        self.folder = Path(mkdtemp(dir=self.root))
        for name in ("course", "labs", "my-chapters"):
            shutil.copytree(self.root / name, self.folder / name)
        self.file = self.folder / "course/test.ipynb"
        self.page.set_viewport_size({"width": 1366, "height": 768})

    def end_test(self) -> None:
        for other in set(self.page.context.pages) - {self.page}:
            other.close()
        try:
            self.page.evaluate(RESET)
        except Error:  # The server occasionally answers a kernel's shutdown with an error.
            self.is_reusable = False

    def open_lab(self, name: str) -> OpenLab:
        return OpenLab(self.page, self.address, self.folder, name)

    def open_notebook(self, *cells: NotebookNode | str) -> Page:
        """Write these cells to `file`, and open it."""
        write_notebook(self.file, *cells)
        self.show(self.page)
        return self.page

    def show(self, page: Page) -> None:
        open_file(page, self.address, self.file)
        page.get_by_text("| Idle").wait_for()
