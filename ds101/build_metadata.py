"""What the build records about a notebook's generated text and predictions, so that no reader depends on wording."""

from collections.abc import Mapping
from typing import Any, NamedTuple, TypedDict

GENERATED_KEY = "ds101_generated"
PREDICTION_KEY = "ds101_prediction"


class Generated(TypedDict, total=False):
    """The value of `GENERATED_KEY` in a cell's metadata.

    Attributes:
        unit: In a header, the short name of its chapter or lab.
        optional: In a header, the sentence that calls the notebook optional.
        afternoon: In a header, the paragraph about the afternoon path.
        guidance: The advice and the estimates, which an upgrade may change although the source has not changed.
        is_footer: Whether this is the "Next" cell.
    """

    unit: str
    optional: str
    afternoon: str
    guidance: list[str]
    is_footer: bool


class PredictionResult(NamedTuple):
    """The fields under `PREDICTION_KEY` in an output's metadata.

    Attributes:
        question: The question.
        choices: The possible answers.
        correct: The choice that came true, if there is one.
        result: The outcome with its unit.
        line: The text in which the cell shows this result.
    """

    question: str
    choices: list[str]
    correct: str | None
    result: str
    line: str


def predictions_in(cell: Mapping[str, Any]) -> list[PredictionResult]:
    """Return the results that a cell has compared with predictions."""
    records = (output.get("metadata", {}).get(PREDICTION_KEY) for output in cell["outputs"])
    return [PredictionResult(**fields) for fields in records if fields]


def generated_in(cell: Mapping[str, Any]) -> Generated:
    """Return a cell's record, which is empty if the build added nothing or an earlier release built the cell."""
    record: Generated = cell.get("metadata", {}).get(GENERATED_KEY, {})
    return record
