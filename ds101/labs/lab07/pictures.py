"""Figures for lab07: a worker that crashes while writing its output, and the data flow of the worked example."""

from collections.abc import Mapping
from dataclasses import replace
from itertools import product
from typing import Any

from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, document, line, path, rectangle, text
from ds101.labs.lab07.given import Append, Contents, Read, Rename, Task
from ds101.trace import Trace
from ds101.trials import TraceBuilder

RESULT = [("peace", "2377"), ("war", "5120")]
BAD = "Bad run: n2 writes directly to the output file"
GOOD = "Good run: workers write temporary files and rename them when they are complete"

# The files of the worked example, by phase, as (name, contents).
SPLITS = (("split-0", "the cat the dog"), ("split-1", "the dog"))
INTERMEDIATE = (
    ("map-0-0", "(cat, 1) (dog, 1)"),
    ("map-0-1", "(the, 1) (the, 1)"),
    ("map-1-0", "(dog, 1)"),
    ("map-1-1", "(the, 1)"),
)
OUTPUTS = (("out-0", "(cat, 1) (dog, 2)"), ("out-1", "(the, 3)"))
WIDTH, HEIGHT, FILE_WIDTH, TASK_WIDTH = 860, 320, 120, 84  # In pixels.


def half_a_file() -> Picture:
    """Draw two runs in which a worker crashes while writing: one without an atomic rename and one with it."""
    return stack_diagrams({BAD: _run(renames=False), GOOD: _run(renames=True)})


def data_flow() -> Picture:
    """Draw the files and tasks of the worked example, a word count with two splits and two partitions."""
    title, canvas = "A word count with two input splits and two partitions", SvgCanvas()
    canvas.add("ground", rectangle(0.5, 0.5, WIDTH - 1, HEIGHT - 1, "d-card", 8))
    canvas.add("labels", text(16, 28, title, "d-title"))
    for x, heading in ((80, "input splits"), (380, "intermediate files"), (515, "shuffle"), (780, "output files")):
        canvas.add("labels", text(x, 62, heading, "d-name"))
    for number, y in enumerate((130, 250)):
        _file(canvas, 80, y, *SPLITS[number])
        _arrow(canvas, (140, y), (178, y), "d-t7")
        _task(canvas, 220, y, f"map {number}")
        _task(canvas, 632, y, f"reduce {number}")
        _arrow(canvas, (674, y), (720, y), f"d-t{3 * number}")
        _file(canvas, 780, y, *OUTPUTS[number])
    for row, (split, partition) in enumerate(product(range(2), repeat=2)):
        y = 100 + 60 * row
        color = f"d-t{3 * partition}"
        _arrow(canvas, (262, 130 + 120 * split), (320, y), color)
        _file(canvas, 380, y, *INTERMEDIATE[row])
        _arrow(canvas, (440, y), (590, 122 + 120 * partition + 16 * split), color)
    steps = (
        "Map task N reads split-N and writes one file for each partition P, map-N-P.",
        "Reduce task P reads map-0-P and map-1-P, and writes out-P.",
        *(f"{name} contains {contents}." for name, contents in (*SPLITS, *INTERMEDIATE, *OUTPUTS)),
    )
    return Picture(document(canvas, WIDTH, HEIGHT, title, " ".join(steps), stylesheet(True)), (title, *steps))


def _file(canvas: SvgCanvas, x: int, y: int, name: str, contents: str) -> None:
    canvas.add("bars", rectangle(x - FILE_WIDTH / 2, y - 22, FILE_WIDTH, 44, "d-ring", 2))
    canvas.add("labels", text(x, y - 4, name, "d-name") + text(x, y + 13, contents, "d-wide"))


def _task(canvas: SvgCanvas, x: int, y: int, name: str) -> None:
    canvas.add("bars", rectangle(x - TASK_WIDTH / 2, y - 18, TASK_WIDTH, 36, "d-node", 18))
    canvas.add("labels", text(x, y + 4, name, "d-name"))


def _arrow(canvas: SvgCanvas, tail: tuple[int, int], head: tuple[int, int], color: str) -> None:
    x, y = head
    shaft = line(*tail, x - 16, y, f"d-arrow {color}") + line(x - 16, y, x - 6, y, f"d-arrow {color}")
    canvas.add("arrows", shaft + path(f"M{x} {y}l-8 -4v8z", f"d-tip {color}"))


def _run(*, renames: bool) -> Trace:
    run = TraceBuilder(("n2", "files", "n3") if renames else ("n2", "files"))
    task = Task("reduce", 0)
    run.message("n2", "files", Append("tmp-a" if renames else "out-0", *RESULT[0]))
    run.event("crash", "n2", detail="power failure")
    if renames:
        for pair in RESULT:
            run.message("n3", "files", Append("tmp-b", *pair))
        run.message("n3", "files", Rename({"tmp-b": "out-0"}, task))
    run.message("reader", "files", Read(["out-0"], task))
    run.message("files", "reader", Contents(RESULT if renames else RESULT[:1], task))
    run.events = [replace(event, body=_abbreviated(event.body)) for event in run.events]
    return run.trace()


def _abbreviated(body: Mapping[str, Any]) -> dict[str, Any]:
    """Keep only the file names and the keys of a message, so that its label fits on the arrow."""
    if "pairs" in body:
        return {"keys": [key for key, _ in body["pairs"]]}
    return {name: value for name, value in body.items() if name not in ("task", "value")}
