"""The checks on a program's command, which explain why it cannot start before any process is created."""

import os
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from ds101.errors import Mistake
from ds101.output.console import shell_command

Command = str | os.PathLike[str] | Sequence[str | os.PathLike[str]]


def resolve_command(command: Command) -> tuple[str, ...]:
    """Return a command as a tuple that begins with an absolute path.

    A name without a folder is looked up in the working directory and on PATH. PATH comes first if there are arguments.

    Raises:
        Mistake: If the program does not exist or cannot be executed.
    """
    parts = [command] if isinstance(command, str | os.PathLike) else command
    if not (isinstance(parts, Sequence) and parts and all(isinstance(part, str | os.PathLike) for part in parts)):
        raise Mistake(f'{command!r} is not a command. Give a path, or a list such as ["python3", "node.py"].')
    name, *arguments = (os.fspath(part) for part in parts)
    if "\0" in "".join([name, *arguments]):
        raise Mistake(f"The command {command!r} contains a null character. Remove it.")
    name = os.path.expanduser(name)
    installed = shutil.which(name) if arguments or not os.path.isfile(name) else None
    path = Path(installed or name).absolute()  # A virtual environment's Python must be started through its link.
    if not os.path.exists(path):
        advice = "Check the path, and build the program first."
        if " " in name:
            advice = "To pass arguments, give them separately from the program."
        raise Mistake(f"The program {name} does not exist. {advice}")
    if path.is_dir():
        raise Mistake(f"{path} is a folder. Give the path of the program itself.")
    if sys.platform == "win32":  # Windows ignores the #! line.
        return (*([sys.executable] if path.suffix == ".py" else []), str(path), *arguments)
    if not os.access(path, os.X_OK):
        raise Mistake(f"{path} is not executable. Run: {shell_command(['chmod', '+x', str(path)])}")
    if os.access(path, os.R_OK):
        _check_interpreter(path)
    return (str(path), *arguments)


def _check_interpreter(path: Path) -> None:
    with path.open("rb") as file:
        start = file.read(512)
    line = start.partition(b"\n")[0]
    if not line.startswith(b"#!"):
        if b"\0" not in start:
            raise Mistake(f"{path} does not name its interpreter. Add a first line such as #!/usr/bin/env python3")
        return
    if line.endswith(b"\r"):
        raise Mistake(f"{path} has Windows line endings (CRLF), which break its #! line. Save it with LF line endings.")
    words = os.fsdecode(line[2:]).split() or [""]
    uses_env = Path(words[0]).name == "env" and len(words) == 2 and not words[1].startswith("-")
    interpreters = words if uses_env else words[:1]
    for interpreter in interpreters:
        if shutil.which(interpreter) is None:
            raise Mistake(
                f"{path} needs the interpreter {interpreter!r}, which was not found. Install it, or fix the #! line."
            )
