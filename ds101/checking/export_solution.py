"""Export a solution from a notebook that is being graded.

During grading, `check` tests nothing itself. It pickles the solution into the cell's output for the judge, which reads
only the outputs of graded cells and unpickles them only inside a sandbox.
"""

import base64
import json
import linecache
import os
import pickle
import zlib
from types import FunctionType
from typing import TYPE_CHECKING, Any

import cloudpickle

from ds101.errors import Mistake
from ds101.introspection.bytecode import names_used_by
from ds101.introspection.code_transfer import code_in, dump, local_modules, walk
from ds101.introspection.pickler import is_pickled_by_value
from ds101.introspection.source_location import cell_of, definition_of
from ds101.introspection.user_code import is_user_code
from ds101.model.node import Node
from ds101.model.type_discovery import discover_types
from ds101.text import distinguish

if TYPE_CHECKING:  # A sandbox imports this module to unpickle a solution, and it does not need the specification.
    from ds101.labs.specification import Lab, Parts

MIME = "application/vnd.ds101.solution+json"
GRADING = "DS101_GRADING"  # This environment variable is set in a kernel that runs a submission.
MAX_SOURCES = 200  # The number of cells.
MAX_LINE_LENGTH = 500  # The number of characters.
MAX_OUTPUT = 1_000_000  # In bytes, slightly below the grader's limit on the output of a cell.


def is_graded() -> bool:
    """Return whether this kernel is running a submission for the grader."""
    return bool(os.environ.get(GRADING))


def export_solution(lab: "Lab", parts: "Parts") -> None:
    """Write the parts of a solution to the cell's output.

    Raises:
        Mistake: If the solution cannot be pickled or is too large.
    """
    from IPython.display import display

    names = ", ".join(parts)
    message = f"{lab.name}: {names} {'was' if len(parts) == 1 else 'were'} exported for grading."
    display({MIME: serialize_solution(parts), "text/plain": message}, raw=True)  # type: ignore[no-untyped-call]


def serialize_solution(parts: "Parts") -> dict[str, Any]:
    """Return the pickled parts and their source code, in the JSON form that the judge reads.

    Raises:
        Mistake: If the solution cannot be pickled or is too large. The message names the object responsible.
    """
    # Message annotations must be resolved now, because the judge has no notebook in which to look up their names.
    types = discover_types(*(part for part in parts.values() if isinstance(part, type) and issubclass(part, Node)))
    # Other solutions cannot reach a type that they never name, so an abandoned class must not affect their export.
    classes = list(filter(is_pickled_by_value, types.values())) if _looks_up_subclasses(parts) else []
    modules = local_modules([*parts.values(), *classes])
    pickled = _compress(dump(dict(parts), modules, has_labs=True, classes=classes))
    sheet = {"parts": base64.b64encode(pickled).decode(), "sources": _sources(parts)}
    if (size := len(json.dumps(sheet))) > MAX_OUTPUT:
        actual, limit = distinguish(size / 1e6, MAX_OUTPUT / 1e6, spec=(".1f", "g"))
        raise Mistake(
            f"This solution is too large to be graded: its size is {actual} MB, and the limit is "
            f"{limit} MB.{_size_advice(parts)}"
        )
    return sheet


def _looks_up_subclasses(parts: "Parts") -> bool:
    return any("__subclasses__" in names_used_by(code) for code in code_in(list(parts.values())))


class _Compressed:
    """A compressed pickle that unpickles as the original object."""

    def __init__(self, data: bytes) -> None:
        self.data = zlib.compress(data)

    def __reduce__(self) -> tuple[Any, ...]:
        return _load_compressed, (self.data,)


def _compress(data: bytes) -> bytes:
    return pickle.dumps(_Compressed(data))


def _load_compressed(data: bytes) -> Any:
    return cloudpickle.loads(zlib.decompress(data))


def _size_advice(parts: "Parts") -> str:
    """Return advice on making a solution smaller, which names its largest constant if it has any."""
    constants = {
        use.name: len(_compress(dump(use.value)))
        for use in walk(list(parts.values()))
        if use.name and not isinstance(use.value, type | FunctionType)
    }
    if not constants:
        return " Compute large constants inside the functions that use them."
    largest = max(constants, key=constants.__getitem__)
    return f" Its largest constant is {largest}. Compute that value inside the function that uses it."


def _sources(parts: "Parts") -> dict[str, tuple[str, str]]:
    """Map the file name of each cell that the parts use to the cell's name and source code, for error messages."""
    files: dict[str, Any] = {}
    for code in code_in(list(parts.values())):
        files.setdefault(code.co_filename)
    for use in walk(list(parts.values())):  # A class without methods has no code.
        if isinstance(use.value, type) and (location := definition_of(use.value)):
            files.setdefault(location[0])
    user_files = [file for file in files if is_user_code(file)][:MAX_SOURCES]
    return {file: (cell_of(file), "".join(map(_shortened, linecache.getlines(file)))) for file in user_files}


def _shortened(line: str) -> str:
    return line if len(line) <= MAX_LINE_LENGTH else f"{line[:MAX_LINE_LENGTH]}\n"
