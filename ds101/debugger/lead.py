"""A step that the analysis suggests looking at first."""

from dataclasses import dataclass

from ds101.debugger.recording import Step


@dataclass(frozen=True)
class Lead:
    """A step of a failing run that may be where a node first went wrong.

    Attributes:
        label: The letter by which reports and the debugger refer to the lead: "A", "B" or "C".
        step: The step.
        reason: One or two sentences that say why the step was chosen. They cite a comparison of runs only if it
            distinguishes failing runs from passing runs.
    """

    label: str
    step: Step
    reason: str
