"""A mistake that was found in a solution's code. It is plain data, so that a sandbox can send it to the judge."""

from enum import StrEnum, auto
from typing import NamedTuple

from ds101.introspection.source_location import SourceLocation, format_location

FINDINGS = "__ds101_findings__"  # The judge sets this attribute on a stub, whose code is in a sandbox.
WARNING = "Warning: "


class Symptom(StrEnum):
    """What a failure must look like for a finding to explain it."""

    NONE = auto()  # The mistake is harmless.
    ANY = auto()  # Some of the student's code never runs, which can cause any failure.
    STALE = auto()  # An old version of a class runs, which may even be the unwritten template.
    CLASH = auto()  # The library rejected the nodes, because two classes have one name.
    UNRECOGNIZED = auto()  # The same, or else a client or a test node was sent the student's copy of its type.
    REJECTED = auto()  # The library rejected an object of the type, which has no handler or is not a message.
    SWALLOWED = auto()  # The same, or else the event reached a stub that ignored it.
    UNSENT = auto()  # One of the triggers was handled without sending a message of the type.
    SKIPPED = auto()  # One of the triggers was handled, so the run may have passed a line that does nothing.
    BRANCH = auto()  # The same for a test that always has one outcome, or else its function raised an exception.
    HIDDEN = auto()  # The value of an attribute was called in place of the method with that name.
    ABSTRACT = auto()  # A method that the student must override raised `NotImplementedError`.
    BLOCKED = auto()  # A run on real processes failed, where a sleep takes real time.


# Without its symptom, such a finding is normal: no node handles every type, for example.
SILENT = (Symptom.REJECTED, Symptom.ABSTRACT)


class Finding(NamedTuple):
    """A mistake in a solution's code.

    Attributes:
        symptom: How the mistake shows in a failure.
        problem: A description of the mistake.
        location: The student's line, if it is known.
        remedy: What the student should do.
        event: The name of the message or timer type, or of the hidden method, that the mistake concerns.
        triggers: The events whose handlers can reach the line, or "start".
        seconds: The length of a sleep, or 0 if it is unknown.
    """

    symptom: Symptom
    problem: str
    location: SourceLocation | None
    remedy: str
    event: str = ""
    triggers: tuple[str, ...] = ()
    seconds: float = 0.0

    def text(self) -> str:
        """Return the mistake, the student's line and the remedy, on one line each."""
        where = [f"  {format_location(self.location)}"] if self.location else []
        return "\n".join((self.problem, *where, self.remedy))
