"""Calling a function in a new interpreter, which is the only way to choose the order of a set of strings."""

import os
import pickle
import subprocess
import sys
from collections.abc import Callable
from typing import Any

import cloudpickle

from ds101.errors import NodeError
from ds101.introspection.code_transfer import dump, load, pickle_call, walk
from ds101.processes.launcher import NO_WINDOW, ROOT


def call_with_hash_seed[T](hash_seed: int, function: Callable[..., T], *arguments: Any) -> T:
    """Return the result of a call in a new interpreter with this `PYTHONHASHSEED`. Its output is discarded.

    Raises:
        Mistake: If the function or an argument cannot be sent to another process.
        NodeError: If the call fails.
    """
    # The result must refer to the caller's own classes and functions, because copies of them would not be equal.
    definitions = [reference.value for reference in walk(arguments) if callable(reference.value)]
    # In a notebook, Jupyter's FORCE_COLOR would put escape sequences into the error that is quoted below.
    environment = {**os.environ, "PYTHONHASHSEED": str(hash_seed), "PYTHON_COLORS": "0"}
    process = subprocess.run(
        [sys.executable, "-m", __name__],
        input=pickle_call(function, definitions, *arguments), capture_output=True, cwd=ROOT, check=False,
        env=environment, creationflags=NO_WINDOW,
    )  # fmt: skip
    if process.returncode:
        last_line = process.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        raise NodeError(f"The run failed in another interpreter: {last_line}")
    result: T = load(process.stdout, definitions)
    return result


def main() -> None:
    """Make the pickled call from standard input, and write its pickled result to standard output."""
    path, directory, body = pickle.loads(sys.stdin.buffer.read())
    sys.path[:] = path
    os.chdir(directory)
    output, sys.stdout = sys.stdout.buffer, sys.stderr
    function, (definitions, *arguments) = cloudpickle.loads(body)
    output.write(dump(function(*arguments), sentinels=definitions))


if __name__ == "__main__":
    main()
