"""Require an explicit encoding wherever a text file is opened. The default depends on the system.

Ruff's rule PLW1514 reports a method such as `read_text` only if it can infer that the object is a path, which it cannot
for most paths. This check goes by the method's name instead. Its arguments are the files to check, and by default it
checks those that Ruff does.
"""

import ast
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

# The position of the `encoding` parameter in each method that always reads or writes text.
TEXT_METHODS = {"read_text": 0, "write_text": 1}
MODE = re.compile(r"[rwxabt+]{1,3}")
EXEMPTION = "# no encoding"  # A comment that begins with this marks a method that only has the same name.


def lacks_encoding(call: ast.Call) -> bool:
    """Return whether a call appears to open a path as text with the default encoding."""
    keywords = {keyword.arg: keyword.value for keyword in call.keywords}
    if not isinstance(call.func, ast.Attribute) or "encoding" in keywords or None in keywords:
        return False
    if call.func.attr in TEXT_METHODS:
        return len(call.args) <= TEXT_METHODS[call.func.attr]
    if call.func.attr != "open" or len(call.args) > 1:
        return False
    mode = call.args[0] if call.args else keywords.get("mode", ast.Constant("r"))
    # Any other first argument is a name or an address, as in `archive.open(name)`.
    return isinstance(mode, ast.Constant) and bool(MODE.fullmatch(str(mode.value))) and "b" not in str(mode.value)


def calls_without_encoding(source: str) -> Iterator[ast.Call]:
    """Yield the calls in a module that need an encoding."""
    if not re.search(r"\.(read_text|write_text|open)\(", source):  # Parsing every file would take much longer.
        return
    lines = source.split("\n")
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call) and lacks_encoding(node) and EXEMPTION not in lines[node.lineno - 1]:
            yield node


def files_of_ruff() -> list[str]:
    """Return the Python files that Ruff checks."""
    command = [sys.executable, "-m", "ruff", "check", "--show-files"]
    names = subprocess.run(command, capture_output=True, encoding="utf-8", check=True).stdout.splitlines()
    return [name for name in names if name.endswith(".py")]


def main(names: list[str]) -> int:
    """Report each call that needs an encoding, and return the exit status."""
    problems = [
        f'{name}:{call.lineno}: Add encoding="utf-8" to this call, because Windows has another default.'
        for name in names or files_of_ruff()
        for call in calls_without_encoding(Path(name).read_text(encoding="utf-8"))
    ]
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
