"""Read the notebooks that earlier releases have saved. Nothing that this release writes needs this module.

They lack the metadata of `ds101.result_metadata` and `ds101.build_metadata`, so their results and generated
text are recognized by their wording. The patterns describe files that already exist, and must not follow changes to
the current wording.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ds101.build_metadata import PredictionResult
from ds101.labs.specification import find_lab

# Up to release 0.18, a report has its points only in its text.
REPORT_HEADER = re.compile(r"^(lab\d\d): \d+ of \d+ points", re.M)
PROPERTY_LINE = re.compile(r"^  \S (.+?)  \((?:(\d+)/\d+|to do)\)$", re.M)
# Up to release 1.2, a chapter's check makes one of these calls, or prints the verdict itself.
CHECK_CALL = re.compile(
    r"^[^#\n]*\b(check_(?:batching|consistent_store|convergence|gateway|passenger_list|recovery|reliable_broadcast"
    r"|ring|ring_server|seller|store|value_rule)\()",
    re.M,
)
OWN_VERDICT = re.compile(r"""^[^#\n]*\b(?:print\(|return ).*["'](?:✓ )?Solved\b""", re.M)
# Most checks in the chapters of early releases print no verdict, so their exercises could never count as solved.
GIVES_VERDICT = re.compile(r"Solved|check\w*\(|explore\(")
# Up to release 1.5, an exercise has its verdict only in its text.
CARD_LABEL = re.compile(r"^(Solved|Not yet)$", re.M)
SOLVED = re.compile(r"\bSolved\b|^Exploration\(holds", re.M)
# Up to release 1.5, a prediction and its result are only text. The longer wording is from release 1.3 or earlier.
PREDICTION = "Predict: "
RESULT = re.compile(r"(?:^Result|You made no prediction\. Actual result): (.*)\.\n?", re.M)
QUANTITY = re.compile(r"(-?\d[\d,]*(?:\.\d+)?)(?:[ %]\D*)?")  # A number, which may have a unit.
# Up to release 1.5, generated text is unmarked. Release 1.0 speaks of the recommended order instead of the full course.
LAB_TITLE = re.compile(r"# (lab\d\d) · ")
FOOTER = re.compile(
    r"## Next\n\n.*(\*\*full course\*\*|The next notebook in the recommended order is|reached the end of the course\.)",
    re.S,
)
OPTIONAL_NOTICE = re.compile(r"Optional( unless it has a due date)?\. (?=Estimated time: )")
AFTERNOON_NOTE = re.compile(r"\n\n> On the \*\*afternoon path\*\*, read .*")
GUIDANCE = (
    AFTERNOON_NOTE,
    re.compile(r"(?<=Optional) unless it has a due date(?=\. )"),
    re.compile(r"Estimated time: [\d.]+ \w+(?=\. Prerequisites: )"),
    re.compile(r" Look up terms in the \[glossary\]\(glossary\.md\)\."),
    re.compile(r"\n\nTo run this notebook and use its buttons, start .* and press Shift\+Enter in each cell\."),
    re.compile(r"\n\n\*\*Still stuck\?\*\* Print your variables, .* says what to try after that\."),
)


def stored_exercise(source: str, *, follows_marker: bool) -> str:
    """Return a text that identifies the exercise that a cell checks without a card, or "" if it checks none."""
    if call := CHECK_CALL.search(source):
        return call[1]
    gives_verdict = OWN_VERDICT.search(source) or (follows_marker and GIVES_VERDICT.search(source))
    return source if gives_verdict else ""


def says_solved(check: Mapping[str, Any], *, has_card: bool) -> bool:
    """Return whether the text of a check's output says that its exercise is solved."""
    text = "\n".join(plain_outputs(check))
    if has_card:  # Only the label counts, because the rest of a card quotes the student's code and what it printed.
        return CARD_LABEL.findall(text)[:1] == ["Solved"]
    return bool(SOLVED.search(text))


def printed_points(cell: Mapping[str, Any], lab: str) -> dict[str, int]:
    """Return the points in the text of a cell's report, by the property's title."""
    earned = {}
    for output in plain_outputs(cell):
        if lab in REPORT_HEADER.findall(output):
            # Depending on its release, a report shows a property's title or its display name.
            titles = {prop.display_name: prop.title for prop in find_lab(lab).properties}
            for label, points in PROPERTY_LINE.findall(output):
                earned[titles.get(label, label)] = int(points or 0)
    return earned


def printed_prediction(asked: Mapping[str, Any], compared: Mapping[str, Any]) -> PredictionResult | None:
    """Return the prediction that one cell shows with the result that another has printed, if both are there."""
    from ds101.widgets.predict import Prediction  # The home page must not wait for the widgets.

    shown = next((text for text in plain_outputs(asked) if text.startswith(PREDICTION)), None)
    line = RESULT.search("\n".join(plain_outputs(compared)))
    if shown is None or line is None:
        return None
    question, *choices = shown.removeprefix(PREDICTION).split("  ( ) ")
    result = line[1]
    quantity = QUANTITY.fullmatch(result)
    nearest = Prediction(question, tuple(choices)).choice_for(
        float(quantity[1].replace(",", "")) if quantity else result
    )
    correct = next((choice for choice in choices if choice.removesuffix(".") == result), nearest)
    return PredictionResult(question, choices, correct, result, line[0])


def without_results(printed: str) -> str:
    """Remove the results of predictions from what a cell has printed."""
    return RESULT.sub("", printed)


def titled_lab(cell: Mapping[str, Any]) -> str:
    """Return the short name of the lab whose title a cell has, or ""."""
    title = LAB_TITLE.match("".join(cell["source"]))
    return title[1] if title else ""


def looks_like_footer(text: str) -> bool:
    """Return whether this is the text of a generated "Next" cell."""
    return bool(FOOTER.match(text))


def optional_notice(text: str) -> str:
    """Return the sentence of a header that calls its notebook optional, or ""."""
    notice = OPTIONAL_NOTICE.search(text)
    return notice[0] if notice else ""


def afternoon_note(text: str) -> str:
    """Return the paragraph of a header that is about the afternoon path, or ""."""
    note = AFTERNOON_NOTE.search(text)
    return note[0] if note else ""


def without_stored_guidance(text: str) -> str:
    """Remove the generated advice and estimates from a cell's text."""
    for pattern in GUIDANCE:
        text = pattern.sub("", text)
    return text


def plain_outputs(cell: Mapping[str, Any]) -> Iterator[str]:
    """Yield the plain text of each saved output of a cell."""
    for output in cell.get("outputs", ()):
        yield "".join(output.get("data", {}).get("text/plain", output.get("text", "")))
