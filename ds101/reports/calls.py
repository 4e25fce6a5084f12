"""The calls that a report suggests: Python for a notebook, or a shell command for `ds101 check`.

>>> Calls("lab02", ("Server",)).check(fresh=True)
"check('lab02', Server, fresh=True)"
>>> Calls("lab02", ("Server",), "ds101 check lab02").check(only="bounded state")
'ds101 check lab02 --only "bounded state"'
"""

import re
from dataclasses import dataclass

from ds101.labs.replays.text import LAST, shell_word

PLAIN_WORD = re.compile(r"\w[\w.-]*")  # No shell needs quotes around such an argument.
MAX_COMMAND_LENGTH = 8_000  # cmd accepts at most 8,191 characters.


@dataclass(frozen=True)
class Calls:
    """The ways to check some parts of a lab again.

    Attributes:
        lab: The lab's short name.
        parts: The names of the parts.
        command: The shell command that checks the solution, or an empty string outside `ds101 check`.
    """

    lab: str
    parts: tuple[str, ...]
    command: str = ""

    def check(self, **options: str | int) -> str:
        """Return the call or the command with these options of `check`."""
        if self.command:
            return f"{self.command} {self.options(**options)}".rstrip()
        arguments = (repr(self.lab), *self.parts, self.options(**options))
        return f"check({', '.join(filter(None, arguments))})"

    def options(self, **options: str | int) -> str:
        """Return only the flags or the keyword arguments for these options of `check`."""
        if self.command:
            return " ".join(_flag(name, value) for name, value in options.items())
        return ", ".join(f"{name}={value!r}" for name, value in options.items())

    def replay(self, line: str) -> str:
        """Return the call or the command that replays a line."""
        call = self.check(replay=shell_word(line) if self.command else line)
        return call if not self.command or len(call) <= MAX_COMMAND_LENGTH else self.check(replay=LAST)


def _flag(name: str, value: str | int) -> str:
    if isinstance(value, bool):
        return f"--{name}"
    return f"--{name} {value}" if PLAIN_WORD.fullmatch(str(value)) else f'--{name} "{value}"'
