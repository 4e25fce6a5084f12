"""The columns and numbers of steps that a check gives as plain strings.

Columns are separated by three or more spaces outside quotes. The steps are numbered in order.

>>> [(row.number, row.who, row.what) for row in rows_of(["n1   Post('a   b')", "… 2 more", "n2   stops"])]
[(1, 'n1', "Post('a   b')"), (None, '', ''), (2, 'n2', 'stops')]
"""

import re
from collections.abc import Sequence
from itertools import count

from ds101.draw.row import PREFORMATTED, SUMMARY, Row

SUMMARY_PREFIXES = ("…", "↻")  # A line that starts with one of these summarizes several steps.
ASIDE_PREFIX = "· "  # A line that starts with this is a remark between steps, and gets no number.
REMARK_PREFIXES = ("(", "←", "✗")  # A column that starts with one of these is not a change of state.
PRENUMBERED = re.compile(r" *(\d[\d,]*|✗)  (?! )| *…  ")  # A step that already has a number, or a symbol in its place.
TIME = re.compile(r"[\d.]+ m?s")
QUOTED = r"""(?<!\w)b?(?:'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*")"""
COLUMN = re.compile(rf"(?:{QUOTED}|[^ ]| {{1,2}}(?! ))+")


def rows_of(steps: Sequence[str]) -> list[Row]:
    """Return the steps as rows. Beside the rows of a run, plain strings get no numbers, which would be misleading."""
    has_rows = any(isinstance(step, Row) for step in steps)
    numbers = count(1)
    rows = []
    for step in steps:
        if isinstance(step, Row):
            rows.append(step)
        elif PRENUMBERED.match(step):
            rows.append(Row(step, kind=PREFORMATTED))
        elif step.startswith((*SUMMARY_PREFIXES, ASIDE_PREFIX)):
            rows.append(Row(step, kind=SUMMARY))
        else:
            rows.append(_parsed(step, None if has_rows else next(numbers)))
    return rows


def _parsed(step: str, number: int | None) -> Row:
    columns = [column.strip() for column in COLUMN.findall(step.strip())] or [""]
    time = columns.pop(0) if len(columns) > 1 and TIME.fullmatch(columns[0]) else ""
    has_actor = len(columns) > 1 and not columns[1].startswith("←")  # An arrow starts a remark, not an action.
    who = columns.pop(0) if has_actor else ""
    what, *rest = columns
    changes = tuple(column for column in rest if not column.startswith(REMARK_PREFIXES))
    remarks = tuple(column for column in rest if column.startswith(REMARK_PREFIXES))
    return Row(step, number=number, time=time, who=who, what=what, changes=changes, remarks=remarks)
