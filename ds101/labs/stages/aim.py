"""`Aim`, the situation that a stage's trials are scripted to produce, and `Reach`, how many of them did."""

from collections.abc import Callable
from dataclasses import dataclass, replace

from ds101.trials import Run


@dataclass(frozen=True)
class Aim:
    """The situation that the trials of an aimed stage are meant to reach, and how to recognize it in a run.

    A script that suits one design can miss its situation in another, and the properties then hold without having been
    tested. If most of a stage's trials miss it, the report says so. This never costs points.

    Attributes:
        situation: A clause that completes "Only 3 of 25 trials reached their situation: ...".
        is_reached: Returns whether a run reached the situation. It should look only at what every design shows, such
            as the trace, the history and the faults.
    """

    situation: str
    is_reached: Callable[[Run], bool]


@dataclass(frozen=True)
class Reach:
    """How many of a stage's trials reached their situation.

    >>> print(Reach("reelection", "a node became the leader for a second time", reached=3, trials=25))
    Only 3 of 25 trials reached their situation: a node became the leader for a second time (reelection).

    Attributes:
        stage: The stage's display name.
        situation: The situation of the stage's `Aim`.
        reached: The number of trials that reached it.
        trials: The number of trials that ran.
        error: The type of an exception that `is_reached` raised. Its message is left out, because it could contain
            a student's text.
    """

    stage: str
    situation: str
    reached: int = 0
    trials: int = 0
    error: str = ""

    def after(self, run: Run, aim: Aim) -> Reach:
        """Return the counts with one more trial. A run that ended in an error tested nothing, so it never counts."""
        reach = replace(self, trials=self.trials + 1)
        try:
            is_reached = run.error is None and bool(aim.is_reached(run))
        except Exception as error:  # A bug in the lab must not cost the student any points.
            return replace(reach, error=type(error).__name__)
        return replace(reach, reached=self.reached + is_reached)

    @property
    def is_missed(self) -> bool:
        """Whether most of the trials did not reach their situation."""
        return 2 * self.reached < self.trials

    def __str__(self) -> str:
        if self.trials == 1:
            outcome = f"The only trial {'reached' if self.reached else 'did not reach'} its"
        elif self.is_missed and not self.reached:
            outcome = f"None of the {self.trials:,} trials reached their"
        else:
            outcome = f"{'Only ' if self.is_missed else ''}{self.reached} of {self.trials:,} trials reached their"
        error = f" The lab's `is_reached` raised {self.error}." if self.error else ""
        return f"{outcome} situation: {self.situation} ({self.stage}).{error}"
