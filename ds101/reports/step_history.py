"""Remember how far each ladder got, so that a card can say what an edit has changed. No score depends on this."""

import hashlib
import os
import sys
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

import msgspec

from ds101.introspection.user_code import is_user_code
from ds101.labs.saved_files import FOLDER, IGNORE_SAVED, read_saved_file, write_saved_file
from ds101.labs.specification import Lab

if TYPE_CHECKING:
    from ds101.labs.ladders.climb import Climb


class Progress(msgspec.Struct, frozen=True):
    """What the latest edit did to a ladder.

    Attributes:
        reached: The number of steps before the first one that does not work. A later step may work only by chance.
        before: That number before the edit, or None if no earlier version was checked.
        digest: Identifies the code and its failure.
    """

    reached: int
    before: int | None
    digest: str

    @property
    def is_setback(self) -> bool:
        """Whether the next step used to work."""
        return self.reached < (self.before or 0)


def record_progress(lab: Lab, climb: "Climb", source: Path | None = None) -> Progress | None:
    """Compare a climb with the previous one of the same notebook or file, and save it. File errors are never raised.

    Returns:
        The progress, or None if checks must not depend on earlier ones.
    """
    if os.environ.get(IGNORE_SAVED):
        return None
    part = climb.parts.get(climb.ladder.part)
    source = source or _source_of(part)
    titles = [step.title for step in climb.ladder.steps]  # An upgrade can insert a step.
    key = _digest(source.name, getattr(part, "__name__", ""), climb.ladder.part, *titles)
    path = source.parent / FOLDER / f"steps-{lab.name}-{key}.json"
    progress = _compared(climb, _read(path, len(titles)))
    write_saved_file(path, msgspec.json.encode(progress))
    return progress


def _compared(climb: "Climb", previous: Progress | None) -> Progress:
    before = previous.reached if previous else None
    if climb.is_complete:
        return Progress(climb.working, before, "")
    if climb.is_untouched:  # Starting over is not a bug.
        return Progress(0, 0, "")
    from ds101.debugger.source_lines import function_at, text_at
    from ds101.reports.excerpts import definitions  # A check that passes never needs it.

    code = [text_at(line) for start in definitions(climb.parts).values() for line in function_at(start)]
    digest = _digest(climb.results[climb.next_index].headline, *code)
    if previous and previous.reached == climb.next_index and (previous.digest == digest or previous.is_setback):
        return previous
    return Progress(climb.next_index, before, digest)


def _source_of(part: object) -> Path:
    """Return the file that defines a part, or else the notebook, whose folder is the kernel's working directory."""
    module = sys.modules.get(getattr(part, "__module__", ""))
    file = getattr(module, "__file__", None)
    if isinstance(file, str) and is_user_code(file):
        return Path(file)
    return Path(Path(os.environ.get("JPY_SESSION_NAME", "notebook")).name)


def _digest(*strings: str) -> str:
    return hashlib.sha256(ascii(strings).encode()).hexdigest()[:16]


def _read(path: Path, steps: int) -> Progress | None:
    with suppress(ValueError, msgspec.DecodeError):
        progress = msgspec.json.decode(read_saved_file(path), type=Progress)
        if all(0 <= count <= steps for count in (progress.reached, progress.before or 0)):
            return progress
    return None
