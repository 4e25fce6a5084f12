"""Finding the user's own files that some cells need, so that a student can submit them with the notebook.

The code is read and not run. `sys.modules` would miss an import in a function that only another process calls.
"""

import ast
import os
import sys
import tokenize
import warnings
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from ds101.introspection.cell_syntax import RUN_FILE, parse_source
from ds101.introspection.user_code import is_user_code


def needed_files(sources: Iterable[str], folder: Path) -> list[str]:
    """Return the sorted paths of the files that some cells import, run or read, directly or through other files.

    Args:
        sources: The code of each cell. Invalid code is skipped, and so is a name that the code has to compute.
        folder: The notebook's folder, to which the paths are relative.
    """
    finder = _Finder(folder)
    with suppress(OSError):  # The working directory may have been deleted.
        for source in sources:
            finder.read(source, Path(), in_notebook=True)
    return sorted(file.as_posix() for file in finder.files)


def files_of_session() -> list[str]:
    """Return the files that are needed by the cells that this kernel has run, or by the running script."""
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython else None
    if shell is not None:
        return needed_files(shell.history_manager.input_hist_raw, Path())
    script = getattr(sys.modules["__main__"], "__file__", None)
    return needed_files([_source_of(Path(script))], Path(script).parent) if script else []


class _Finder:
    """The files that have been found so far. All paths are relative to the notebook's folder."""

    def __init__(self, folder: Path) -> None:
        self.files: set[Path] = set()
        self._folder = folder
        self._import_path = [Path()]

    def read(self, source: str, package: Path, *, in_notebook: bool = False) -> None:
        """Add the files that some code needs. Its relative imports begin in the folder `package`."""
        for node in _nodes_of(source, in_notebook):
            match node:
                case ast.Import(aliases):
                    for alias in aliases:
                        self._add_module(alias.name, self._import_path)
                case ast.ImportFrom(module, aliases, level):
                    roots = [package / ("../" * (level - 1))] if level else self._import_path
                    for alias in aliases:  # Each name may be a submodule.
                        self._add_module(f"{module}.{alias.name}" if module else alias.name, roots)
                case ast.Assign([ast.Name("__all__")], ast.List(names) | ast.Tuple(names)):
                    for name in names:  # `import *` loads the submodules that a package lists here.
                        if isinstance(name, ast.Constant) and package != Path():
                            self._add_module(str(name.value), [package])
                case ast.Call():
                    self._read_call(node)

    def _read_call(self, call: ast.Call) -> None:
        match call.func, call.args:
            case ast.Attribute(ast.Attribute(ast.Name("sys"), "path")), [*_, ast.Constant(str(folder))]:
                self._import_path.append(Path(folder))
            case ast.Attribute(ast.Call(_, [ast.Constant(str(name))]), "read_text" | "read_bytes"), _:
                self._add_file(Path(name))
            case ast.Name(function) | ast.Attribute(_, function), [ast.Constant(str(name)), *_]:
                if function in ("import_module", "__import__"):
                    self._add_module(name, self._import_path)
                elif function == RUN_FILE or (function == "open" and _only_reads(call)):
                    self._add_file(Path(name))

    def _add_module(self, name: str, roots: list[Path]) -> None:
        """Add a module and the packages that contain it."""
        parts = name.split(".")
        if parts[0] == "ds101":  # A course folder may hold a copy of the library.
            return
        for root in tuple(roots):
            for length in range(1, len(parts) + 1):
                path = root.joinpath(*parts[:length])
                self._add_file(path / "__init__.py")
                self._add_file(Path(f"{path}.py"))

    def _add_file(self, path: Path) -> None:
        file = os.path.abspath(self._folder / path)
        if not (os.path.isfile(file) and is_user_code(file)):
            return
        with suppress(ValueError):  # On Windows, the file may be on another drive.
            path = Path(os.path.relpath(file, self._folder))
        if path not in self.files:
            self.files.add(path)
            if path.suffix == ".py":
                self.read(_source_of(Path(file)), path.parent)


def _only_reads(call: ast.Call) -> bool:
    modes = [*call.args[1:2], *(keyword.value for keyword in call.keywords if keyword.arg == "mode")]
    return all(isinstance(mode, ast.Constant) and "r" in str(mode.value) for mode in modes)


def _nodes_of(source: str, in_notebook: bool) -> Iterator[ast.AST]:
    try:
        with warnings.catch_warnings(action="ignore"):  # The user sees any warning when the code runs.
            statements, _ = parse_source(source, "<cell>", in_notebook=in_notebook)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return
    for statement in statements:
        yield from ast.walk(statement)


def _source_of(file: Path) -> str:
    try:
        with tokenize.open(file) as stream:
            return stream.read()
    except OSError, SyntaxError, ValueError:
        return ""
