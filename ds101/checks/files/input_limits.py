"""Size limits for history files, and parse errors that report their position."""

import math

from ds101.errors import Mistake

MAX_BYTES = 64 * 2**20
MAX_DEPTH = 100  # Levels of nesting, counting the event itself.
MAX_DIGITS = 1000
TOO_DEEP = f"A value is nested more than {MAX_DEPTH} levels deep, which is the limit."


class InputError(Exception):
    """A parse error at a character offset in the input.

    The offset is converted to a line number only when the error is reported, because counting lines is slow.
    """

    def __init__(self, message: str, offset: int) -> None:
        super().__init__(message, offset)
        self.message, self.offset = message, offset

    def located(self, text: str) -> Mistake:
        """Return the error to show to the user."""
        return Mistake(f"{position(text, self.offset)}: {self.message}")


def position(text: str, offset: int) -> str:
    """Format an offset as a line number, and add the column number if it is greater than 120."""
    newline = "\n" if "\n" in text else "\r"
    line, column = text.count(newline, 0, offset) + 1, offset - text.rfind(newline, 0, offset)
    return f"Line {line}, column {column}" if column > 120 else f"Line {line}"


def parse_int(digits: str) -> int:
    """Convert an integer literal, and raise `ValueError` if it is too long."""
    if len(digits.lstrip("+-")) > MAX_DIGITS:
        raise ValueError(f"A number has more than {MAX_DIGITS:,} digits, which is the limit.")
    return int(digits)


def parse_float(digits: str) -> float:
    """Convert a floating-point literal, and raise `ValueError` if it overflows: 1e999 would otherwise equal 2e999."""
    number = float(digits)
    if math.isinf(number):
        raise ValueError("A number is too large for a 64-bit float.")
    return number
