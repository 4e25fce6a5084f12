"""Figures for lab13: the scenario of Figure 8 in the Raft paper, with a ticket sale as the entry at risk."""

from collections.abc import Sequence
from typing import NamedTuple

from ds101.draw.picture import Picture
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, document, rectangle, text

BAD = "Bad run: n1 commits an entry from term 2 because a majority stores it"
GOOD = "Good run: n1 waits until a majority stores an entry from its own term"
NODES = ("n1", "n2", "n3", "n4", "n5")
SEATS = {"2": "C12", "3": "D7", "4": "E1"}  # The seat that is sold by the entry of each term.
COLORS = {"2": "d-t0", "3": "d-t3", "4": "d-t2"}
WIDTH, HEIGHT, LEFT, TOP, COLUMN, ROW, BOX = 860, 340, 52, 84, 200, 36, 60  # In pixels.


class Stage(NamedTuple):
    """One column of the figure. Each log is a string with one digit per entry, which is the entry's term."""

    heading: str
    logs: tuple[str, ...]
    roles: dict[str, str]
    caption: tuple[str, ...]
    is_violation: bool = False


BEGINNING = (
    Stage("1. Term 2", ("2", "2", "", "", ""), {"n1": "leader"}, ("n1 replicates the sale of C12", "to n2 only.")),
    Stage(
        "2. Term 3",
        ("2", "2", "", "", "3"),
        {"n1": "down", "n5": "leader"},
        ("n3 and n4 elect n5, which", "appends a different entry."),
    ),
)
BAD_ENDING = (
    Stage(
        "3. Term 4",
        ("2", "2", "2", "", "3"),
        {"n1": "leader", "n5": "down"},
        ("Three nodes store C12.", "n1 sends the Reply, and", "the ticket is printed."),
    ),
    Stage(
        "4. Term 5",
        ("2", "3", "3", "3", "3"),
        {"n1": "down", "n5": "leader"},
        ("n5 is elected and overwrites", "the confirmed sale of C12."),
        is_violation=True,
    ),
)
GOOD_ENDING = (
    BAD_ENDING[0]._replace(
        caption=("Three nodes store C12, but", "the entry is from term 2.", "n1 does not reply yet.")
    ),
    Stage(
        "4. Still term 4",
        ("24", "24", "24", "", "3"),
        {"n1": "leader", "n5": "down"},
        ("An entry from term 4 is on", "a majority, so n5 cannot win.", "Now n1 confirms C12."),
    ),
)


def lost_sale() -> Picture:
    """Draw the logs of five nodes in a run that loses a confirmed sale, and in one that follows the commit rule."""
    bad = _run(BAD, BEGINNING + BAD_ENDING)
    good = _run(GOOD, BEGINNING + GOOD_ENDING)
    return Picture(bad.svg + good.svg, bad.text + good.text)


def _run(title: str, stages: Sequence[Stage]) -> Picture:
    canvas = SvgCanvas()
    canvas.add("ground", rectangle(0.5, 0.5, WIDTH - 1, HEIGHT - 1, "d-card", 8))
    canvas.add("labels", text(16, 28, title, "d-title"))
    for row, node in enumerate(NODES):
        canvas.add("labels", text(28, TOP + ROW * row + 20, node, "d-name"))
    for column, stage in enumerate(stages):
        _paint(canvas, stage, LEFT + COLUMN * column)
    lines = [_describe(stage) for stage in stages]
    return Picture(document(canvas, WIDTH, HEIGHT, title, " ".join(lines), stylesheet(True)), (title, *lines))


def _paint(canvas: SvgCanvas, stage: Stage, left: int) -> None:
    middle = left + 95
    canvas.add("bands", rectangle(left, 46, COLUMN - 10, HEIGHT - 58, "d-wall" if stage.is_violation else "d-band", 6))
    canvas.add("labels", text(middle, 68, stage.heading, "d-name"))
    for row, (node, log) in enumerate(zip(NODES, stage.logs, strict=True)):
        y = TOP + ROW * row
        if not log:
            canvas.add("bars", rectangle(left + 8, y, BOX, 31, "d-hollow", 3))
        for index, term in enumerate(log):
            x, style = left + 8 + (BOX + 3) * index, f"d-call {COLORS[term]}"
            canvas.add("bars", rectangle(x, y, BOX, 31, f"d-end {COLORS[term]}", 3))
            canvas.add("labels", text(x + BOX / 2, y + 13, SEATS[term], style))
            canvas.add("labels", text(x + BOX / 2, y + 26, f"term {term}", style))
        if role := stage.roles.get(node):
            x = left + 13 + (BOX + 3) * len(log)
            canvas.add("labels", text(x, y + 20, role, "d-mark" if role == "leader" else "d-log"))
    for number, caption in enumerate(stage.caption):
        y = TOP + ROW * len(NODES) + 18 + 15 * number
        canvas.add("labels", text(left + 8, y, caption, "d-bad" if stage.is_violation else ""))


def _describe(stage: Stage) -> str:
    logs = (", ".join(f"{SEATS[term]} (term {term})" for term in log) or "empty" for log in stage.logs)
    listed = "; ".join(f"{node}: {log}" for node, log in zip(NODES, logs, strict=True))
    return f"{stage.heading}. {' '.join(stage.caption)} Logs: {listed}."
