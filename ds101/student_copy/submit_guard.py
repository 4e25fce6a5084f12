"""Keep nbgrader from submitting a notebook that lacks the latest code of the student's Python file."""

from pathlib import Path
from typing import Any

from ds101.checking.editing.linked_file import warning_in_folder


def guarded(submit: Any) -> type:
    """Return a subclass of nbgrader's `ExchangeSubmit`, which the library cannot import itself."""

    def init_src(self: Any) -> None:
        submit.init_src(self)
        # The workbench's copies are in the lab's folder if JupyterLab was started there. A kill leaves `.part` files.
        self.coursedir.ignore = [*self.coursedir.ignore, "notebook-versions", ".*.part"]
        folder = Path(self.src_path)
        # A mere warning would not appear in JupyterLab's list of assignments.
        if warning := warning_in_folder(folder.name.partition("-")[0], folder):
            way_out = "To submit the notebook as it is, move the Python file to another folder."
            self.fail(f"Nothing was submitted. {warning} {way_out}")

    return type("GuardedSubmit", (submit,), {"init_src": init_src})
