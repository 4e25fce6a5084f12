r"""Text for any terminal: commands that can be pasted, and ASCII fallbacks for symbols that an encoding lacks.

Output is UTF-8 by default, but `PYTHONIOENCODING` or `PYTHONUTF8=0` can select another encoding, such as cp1252.

>>> "✓ p0 → n1, é".encode("cp1252", FALLBACK)
b'OK p0 -> n1, \xe9'
"""

import codecs
import io
import os
import re
import sys
from collections.abc import Iterable

FALLBACK = "ds101.fallback"
_REPLACEMENTS = {
    "✓": "OK", "✗": "X", "→": "->", "←": "<-", "⇸": "-/>", "…": "...", "–": "-", "—": "--", "“": '"', "”": '"',
    **dict(zip("├┤╞╡│─╌═▷▶›↻×⋮●○·⊘", "|||||-.=>>>@x:*o./", strict=True)),
}  # fmt: skip


def _fallback(error: UnicodeError) -> tuple[str, int]:
    if not isinstance(error, UnicodeEncodeError):
        raise error
    characters = error.object[error.start : error.end]
    return "".join(_REPLACEMENTS.get(character) or ascii(character)[1:-1] for character in characters), error.end


codecs.register_error(FALLBACK, _fallback)


def use_fallbacks(*, in_unicode: bool = True) -> None:
    """Make stdout and stderr replace the characters that they cannot encode.

    Args:
        in_unicode: Whether to change a stream that has a Unicode encoding too, which can fail only for lone surrogates.
    """
    for stream in sys.stdout, sys.stderr:
        if not isinstance(stream, io.TextIOWrapper) or stream.closed:
            continue
        would_fail = stream.errors in ("strict", "surrogateescape") and not stream.encoding.lower().startswith("utf")
        if in_unicode or would_fail:
            stream.reconfigure(errors=FALLBACK)


def printable(text: str) -> str:
    """Replace the characters that stdout cannot encode, even if it has been replaced by another stream."""
    encoding = getattr(sys.stdout, "encoding", None) or "utf-8"
    return text.encode(encoding, FALLBACK).decode(encoding)


def shell_command(words: Iterable[str]) -> str:
    """Join the words of a command so that it can be pasted into this system's shells, including cmd.exe.

    >>> shell_command(["ds101", "check", "lab01", "my lab.py"])
    'ds101 check lab01 "my lab.py"'
    """
    return " ".join(map(_quote_for_windows if os.name == "nt" else _quote_for_posix, words))


def _quote_for_windows(word: str) -> str:
    if re.fullmatch(r"[\w./:-]+", word):
        return word
    # Double quotes work in cmd.exe, PowerShell and Git Bash. A backslash is special only before one of them.
    return '"' + re.sub(r'(\\*)("|\Z)', lambda match: match[1] * 2 + (match[2] and '\\"'), word) + '"'


def _quote_for_posix(word: str) -> str:
    if re.fullmatch(r"[\w./:,=+@%-]+", word):
        return word
    if re.search(r'[$`"\\!]', word):  # These are special even between double quotes.
        return "'" + word.replace("'", "'\\''") + "'"
    return f'"{word}"'
