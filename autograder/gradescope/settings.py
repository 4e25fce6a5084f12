"""The settings that an autograder archive passes to the grader in Gradescope's container."""

from dataclasses import dataclass
from enum import StrEnum

from autograder.jobs import Limits

SETTINGS = "settings.json"
MAX_MINUTES = 40  # the longest timeout that Gradescope offers


class Visibility(StrEnum):
    """Gradescope's names for the moment at which students can see a result."""

    AFTER_PUBLISHED = "after_published"
    AFTER_DUE_DATE = "after_due_date"
    VISIBLE = "visible"
    HIDDEN = "hidden"


@dataclass(frozen=True)
class Settings:
    """The choices that were made when the archive was built.

    Attributes:
        lab: The full name of the lab.
        seeds: The seed of each graded cell. The secret itself would also reveal the seeds of every other lab.
        limits: The course's resource limits.
        minutes: The assignment's autograder timeout on Gradescope.
        visibility: When students can see scores and counterexamples.
    """

    lab: str
    seeds: dict[str, int]
    limits: Limits
    minutes: int
    visibility: Visibility
