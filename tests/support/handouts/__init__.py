"""The limits and rules that each lab's handout states, and how to tell that a run has reached them.

`labNN.py` lists a lab's `CLAIMS` and `UNTESTED` phrases, and `measurement.py` runs the trials.
"""

import importlib
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Any

from autograder.mutants import Mutant, reference_source

NUMBER = r"(?:\d[\d,.]*|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve|a few|a dozen)"
LIMIT = re.compile(
    rf"\b(?i:(?:up to|at most|as many as|no more than|\d+ to) {NUMBER}\b|hundreds of)|[Uu]p to [A-Z_]{{3}}"
)


@dataclass(frozen=True)
class Claim:
    """One cell of a lab's table, which is a situation that the handout allows and the properties that it concerns.

    Attributes:
        quote: The handout's words, without line breaks, backticks or asterisks.
        situation: What a run must contain. It is unique within the lab.
        properties: The titles of the properties. Each must be exercised, and hold, in a run with that situation.
        is_reached: Decides this for a `Run` of the reference solution, or for a case of a lab without nodes.
        bug: A solution that fails only in this situation. It must lose points.
    """

    quote: str
    situation: str
    properties: Sequence[str]
    is_reached: Callable[[Any], object]
    _: KW_ONLY
    bug: Mutant | None = None


def claims_of(lab: str) -> Sequence[Claim]:
    return importlib.import_module(f"handouts.{lab}").CLAIMS


def untested_in(lab: str) -> Mapping[str, str]:
    """Return the quotes that only look like a limit on the trials, each with the reason."""
    return getattr(importlib.import_module(f"handouts.{lab}"), "UNTESTED", {})


def handout_of(lab: str) -> str:
    """Return a lab's Markdown cells as one line of plain text."""
    cells = re.split(r"^# %%", reference_source(lab), flags=re.MULTILINE)
    markdown = [cell.partition("\n")[2] for cell in cells if "[markdown]" in cell.partition("\n")[0]]
    return " ".join(re.sub(r"^#|[`*]", "", "\n".join(markdown), flags=re.MULTILINE).split())


def unlisted_limits(lab: str) -> list[str]:
    """Return the handout's limits that no quote includes, with some of the text around each."""
    text = handout_of(lab)
    quotes = {claim.quote for claim in claims_of(lab)} | untested_in(lab).keys()
    spans = [match.span() for quote in quotes for match in re.finditer(re.escape(quote), text)]
    return [
        text[max(0, limit.start() - 50) : limit.end() + 50]
        for limit in LIMIT.finditer(text)
        if not any(start <= limit.start() and limit.end() <= end for start, end in spans)
    ]
