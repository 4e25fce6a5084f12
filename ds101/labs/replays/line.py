"""The replay line of a lab that is checked in stages, which names a property, a stage, a runtime and a run.

>>> from ds101.labs.specification import find_lab
>>> prop = find_lab("lab02").property("at most once")
>>> line = ReplayLine.parse(prop, "at most once every order: order c1.invoke c1>n2.Charge")
>>> line.stage, line.runtime.name, line.schedule
('every order', 'MODEL_CHECKER', 'c1.invoke c1>n2.Charge')
>>> print(line)
at most once every order: order c1.invoke c1>n2.Charge
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Any

from ds101.errors import Mistake
from ds101.labs.replays.former_stages import FORMER_STAGES
from ds101.labs.specification import Property

INVALID_LINE = "The replay line is not valid. Copy the entire line from the report."


class Runtime(Enum):
    """Where a run takes place. The values are stored in replay lines, so they must not change."""

    MODEL_CHECKER = "order"
    SIMULATION = "day"
    PROCESSES = "real"


@dataclass(frozen=True)
class ReplayLine:
    """The contents of a replay line. `str` returns the line itself.

    Attributes:
        title: The title of the property.
        stage: The key of the stage.
        runtime: Where to repeat the run. A trial of a stage on real processes can also be simulated.
        encoded_run: A schedule for the model checker. Otherwise a trial, which shrinking may have given a schedule.
        former_key: The key that the line has instead of `stage`, if it names a stage that was replaced.
        former_settings: The fixed settings of that former stage, which the line's trial lacks.
    """

    title: str
    stage: str
    runtime: Runtime
    encoded_run: str = ""
    former_key: str = ""
    former_settings: Mapping[str, Any] = field(default_factory=dict)

    def __str__(self) -> str:
        return f"{self.title} {self.heading} {self.encoded_run}"

    @classmethod
    def parse(cls, prop: Property, text: str) -> ReplayLine:
        """Split a line of this property into its parts, without decoding the run.

        Raises:
            Mistake: If the line does not name one of the property's stages and a runtime.
        """
        rest = f"{text.removeprefix(prop.title).strip()} "
        for line in cls.beginnings(prop):
            if rest.startswith(f"{line.heading} "):
                return replace(line, encoded_run=rest.removeprefix(line.heading).strip())
        raise Mistake(INVALID_LINE)

    @classmethod
    def beginnings(cls, prop: Property) -> Iterator[ReplayLine]:
        """Yield each way in which a line of this property can begin, as a line without a run."""
        for stage in prop.stages:
            built_in = FORMER_STAGES.get(prop.lab, {}).get(stage.name, {})
            for runtime in Runtime:
                yield cls(prop.title, stage.name, runtime)
                for key, settings in {**built_in, **stage.former_stages}.items():
                    yield cls(prop.title, stage.name, runtime, former_key=key, former_settings=settings)

    @property
    def heading(self) -> str:
        """The part of the line between the title and the run."""
        return f"{self.former_key or self.stage}: {self.runtime.value}"

    @property
    def has_trial(self) -> bool:
        """Whether the run begins with an encoded trial."""
        return self.runtime is not Runtime.MODEL_CHECKER

    @property
    def trial(self) -> str:
        """The encoded trial, or an empty string for the model checker."""
        return self.encoded_run.partition(" ")[0] if self.has_trial else ""

    @property
    def schedule(self) -> str:
        """The steps of the run, or an empty string if the trial's seed determines them."""
        return self.encoded_run.removeprefix(self.trial).strip()

    @property
    def is_interleaving(self) -> bool:
        """Whether the run is a sequence of steps without times, as opposed to a trial with a seed."""
        return not self.has_trial or bool(self.schedule)

    def with_run(self, trial: str, schedule: str) -> ReplayLine:
        """Return the line of another run of the same stage. The trial or the schedule may be empty."""
        return replace(self, encoded_run=f"{trial} {schedule}".strip())
