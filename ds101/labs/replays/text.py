"""Read a replay line in any of the forms that a report prints, and write it as a shell command.

The text may have been wrapped by a terminal or quoted in an email. It is only matched against patterns, and never
evaluated.

>>> from ds101.labs.specification import find_lab
>>> lab, line = find_lab("lab02"), "at most once every order: order c1.invoke c1>n2.Charge"
>>> read_replay_line(lab, f"Replay:  check('lab02', Server, Client, replay={line!r})") == line
True
>>> read_replay_line(lab, f"ds101 check lab02 --replay {shell_word(line)}") == line
True
"""

import base64
import re
import zlib
from functools import cache
from itertools import islice
from pathlib import Path
from random import Random

import msgspec

from ds101.errors import Mistake
from ds101.labs.replays.line import INVALID_LINE, ReplayLine
from ds101.labs.specification import Lab, Property
from ds101.output.console import shell_command

LAST = "last"  # In place of a replay line, this selects the most recent failure.
WORD_PREFIX = "ds101_"
MAX_LINE_BYTES = 10_000_000
SAMPLE_CASES = 100  # The number of test cases whose wording decides whether a line break replaced a space.
EMAIL_QUOTING = re.compile(r"^[ \t]*(?:>+ +)+", re.MULTILINE)
LINE_BREAK = re.compile(r"[ \t]*\n\s*")
PYTHON_ESCAPE = re.compile(r"""\\\n?(?:[\\'"]|x(?:\n?[\da-f]){2}|u(?:\n?[\da-f]){4}|U(?:\n?[\da-f]){8})""")
STRAIGHT_QUOTES = str.maketrans("‘’“”", "''\"\"")


def read_replay_line(lab: Lab, text: str, *, printed: bool = False) -> str:
    """Return the replay line in a piece of text.

    Args:
        lab: The lab that the line must belong to.
        text: The line itself, the `check` call or the `ds101 check` command, with or without the label "Replay:".
        printed: Whether the text has not passed through Python, so that even a bare line may have Python's escapes.

    Raises:
        Mistake: If the text is truncated or has no replay line of this lab.
    """
    text = EMAIL_QUOTING.sub("", re.sub(r"\r\n?", "\n", text)).replace("\n\xa0", "\n ")
    text = _without_prefix(LINE_BREAK.sub("\n", text).strip(), "Replay:")
    if _property_of(lab, text) is None:
        text = _extract(lab, text)
    elif printed and re.search(r"\\[\\'xU]", text):
        text = _unescape(text)
    prop = _property_of(lab, text)
    if prop is None:
        raise Mistake(f"The replay line names no property of {lab.name}. Copy the entire line from the report.")
    rest = _without_prefix(text, prop.title)
    if prop.stages:
        rest = _unwrap_run(prop, rest)
    elif "cases" in prop.data and "\n" in rest:
        rest = _unwrap_case(prop, rest)
    return f"{prop.title} {rest}"


def shell_word(line: str) -> str:
    """Encode a replay line as a word that needs no quotes, because sh, PowerShell and cmd disagree about quoting."""
    return WORD_PREFIX + base64.urlsafe_b64encode(zlib.compress(line.encode(), 9)).decode().rstrip("=")


def check_command(lab: str, path: Path | None) -> str:
    """Return the command that checks a file, or the lab's notebook if `path` is None."""
    if path is None:
        return f"ds101 check {lab}"
    name = path.as_posix()
    return shell_command(["ds101", "check", lab, f"./{name}" if name.startswith("-") else name])


def _decompress(encoded: str) -> bytes:
    """Decode compressed data in URL-safe Base64, or return nothing if it is truncated or fails its checksum."""
    encoded = encoded[:-1] if len(encoded) % 4 == 1 else encoded  # This character belongs to text after the data.
    stream = zlib.decompressobj()
    try:
        data = stream.decompress(base64.urlsafe_b64decode(f"{encoded}=="), MAX_LINE_BYTES)
    except ValueError, zlib.error:
        return b""
    return data if stream.eof else b""


def _loosely(text: str) -> str:
    """Return a pattern that matches a text wherever it has been wrapped."""
    return r"\s*".join(re.escape(character) for character in text if not character.isspace())


def _without_prefix(text: str, prefix: str) -> str:
    return re.sub(rf"\A{_loosely(prefix)}\s*", "", text)


def _property_of(lab: Lab, text: str) -> Property | None:
    matches = (prop for prop in lab.properties if re.match(rf"{_loosely(prop.title)}(?:\s|\Z)", text))
    return max(matches, key=lambda prop: len(prop.title), default=None)


def _extract(lab: Lab, text: str) -> str:
    """Return the line inside a call, a command or a string literal."""
    named = re.search(r"check\W{0,2}(lab\d\d)", "".join(text.split()))
    if named and named[1] != lab.name:
        raise Mistake(f"This replay line belongs to {named[1]}, not to {lab.name}.")
    if opening := re.search(rf"(?:{_loosely('replay=')}\s*|\A(?=.(?!{_loosely('check(')})))(['\"‘“])", text):
        literal = text[opening.start(1) :]
        literal = literal if opening[1].isascii() else literal.translate(STRAIGHT_QUOTES)
        closed = re.match(r"""(['"])((?:\\\n?.|(?!\1)[^\\])*)\1""", literal)
        if closed is None:
            raise Mistake("The replay line is truncated. Copy the entire line from the report.")
        text = _unescape(closed[2]).strip()
    word = re.match(rf"(?:.*--replay)?{WORD_PREFIX}([\w-]*)", "".join(text.split()))
    if word is None:
        return text
    if line := _decompress(word[1]):
        return line.decode(errors="replace")
    raise Mistake(INVALID_LINE)


def _unescape(text: str) -> str:
    def character(escape: re.Match[str]) -> str:
        return escape[0].replace("\n", "").encode().decode("unicode_escape", "replace")

    return PYTHON_ESCAPE.sub(character, text)


def _unwrap_run(prop: Property, text: str) -> str:
    """Remove the line breaks from a stage's name, its runtime and the encoded run."""
    for line in ReplayLine.beginnings(prop):
        if re.match(_loosely(line.heading), text):
            pieces = re.findall(r"(\s*)(\S+)", _without_prefix(text, line.heading))
            return f"{line.heading} {' '.join(_rejoin(pieces, line.has_trial))}"
    raise Mistake(INVALID_LINE)


def _rejoin(pieces: list[tuple[str, str]], has_trial: bool) -> list[str]:
    """Return the encoded trial and the steps of a schedule, given their pieces and the white space before each one."""
    from ds101.explorer.schedule import STEP  # A lab without stages does not need the model checker.

    words: list[str] = []
    for space, piece in pieces:
        if has_trial and len(words) == 1:
            continues = not _decompress(words[0])
        else:
            continues = "\n" in space and not (STEP.fullmatch(words[-1]) and STEP.fullmatch(piece))
        if continues:
            words[-1] += piece
        else:
            words.append(piece)
    if has_trial and not (words and _decompress(words[0])):
        raise Mistake(INVALID_LINE)
    return words


def _unwrap_case(prop: Property, text: str) -> str:
    """Remove the line breaks from a test case. A break stands for a space if the generated cases have one there."""

    @cache
    def sample() -> str:
        return msgspec.json.encode(list(islice(prop.data["cases"](Random(1), 1), SAMPLE_CASES))).decode()

    def rejoin(around: re.Match[str]) -> str:
        before, after = around.groups()
        return f"{before} " if before + after and f"{before} {after}" in sample() else before

    return re.sub(r'([^\s"]*)\n(?=([^\s"]*))', rejoin, text)
