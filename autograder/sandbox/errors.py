"""The exceptions for an unavailable sandbox and for a job that does not finish."""

from ds101.errors import Ds101Error

DOCTOR_HINT = "Run `ds101 doctor` on the grading machine, and then grade this submission again."


class NoSandbox(Ds101Error, RuntimeError):
    """This machine cannot build the requested sandbox. The message explains why and how to fix it."""


class JobLost(Ds101Error, RuntimeError):
    """A job did not finish, because it timed out or its process was killed."""
