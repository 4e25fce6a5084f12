"""A sample of each kind of widget, from which the build learns its current scripts, markup and data format."""

import linecache
from functools import cache
from typing import Any

# The debugger records only the user's code, so the samples are made as if in a notebook's cell.
# Changing a sample, or the line numbers of SampleStore, reruns the notebooks that show that widget.
CELL = """
from ds101 import Message, Node, Simulation, Trace, on
from ds101.debugger import Debugger, Lead, record
from ds101.draw.picture import Picture
from ds101.event import Event
from ds101.practice import practice
from ds101.puzzles import LEVELS, play_level
from ds101.widgets import Quiz, cut, knob, predict
from ds101.widgets.quiz import Question

class SampleWrite(Message):
    value: int

class SampleStore(Node):
    def start(self):
        self.value = 0

    @on(SampleWrite)
    def write(self, message, client):
        self.value = message.value
        self.storage["values"] = {"latest": message.value}
        self.send(client, message)

def write(world):
    return world.client("ada").call("n1", SampleWrite(1))

def run():
    with Simulation(SampleStore, n=2, seed=1, watch=True) as world:
        write(world)
        world.partition(["n1"], ["n2"])
        world.crash("n2")
        return world.trace

def html(widget):
    return widget._repr_mimebundle_()["text/html"]

recording = record(run)
log = {"role": "leader", "term": 1, "committed": 1, "entries": [(1, "x")], "step": 1}
events = [*recording.trace.events, Event("n1.20", "log", 20, "n1", 20, body=log)]
events += [Event(f"n1.{at}", kind, at, "n1", at, type="Tick") for at, kind in enumerate(["set", "set", "fire"], 21)]
with Simulation(SampleStore, n=2, seed=1) as world:
    pages = {
        "player": Trace(events).play().html(),
        "live view": Trace(events).play().html("live"),
        "debugger": Debugger(recording, [Lead("A", recording.steps[-1], "A reason")]).html(),
        "prediction": html(predict("A sample?", 1, 2)),
        "quiz": html(Quiz((Question("A sample?", ("1", "2"), "1", "A reason"),))),
        "knob": html(knob("x", [1], lambda x: {"y": x})) + html(knob("x", [1], lambda x: Picture("", ()))),
        "cut": html(cut({"store": world}, {"write": write}, {"ada": "n1"}, "value").move("n2").ask("write")),
        "puzzle": html((puzzle := play_level(LEVELS[0])).play(puzzle.moves[0])),
        "practice": html(practice(chapter=2)),
    }

from ds101.reports.card import html_layout, model

status = model.Status.FAILS
lines = (model.CodeLine(1, "return 'x'", is_marked=True), model.CodeLine(2, "x", was_skipped=True))
pairs, sections = (("x", "x"),), (model.Section("x", "x", "x"),)
properties = (model.PropertyRow("x", status, "x", "x", "x"),)
evidence = model.Evidence(("x",), "x", model.Excerpt("x", "x", lines, "x", "x"), state=pairs, printed=pairs)
card = model.Card(
    "x", status, "x", "x", "x", detail="x", hint="x", notes=("x",), steps=(model.StepRow("x", status, True),),
    lists_steps=True, evidence=evidence, properties=properties, score=(1, 1), sections=sections,
)
footer = model.Footer("x", properties, "x", sections)
pages["card"] = html_layout.card_html(card, reveal=True) + html_layout.footer_html(footer)

from ds101.labs.lab00.services import Museum
from ds101.panel.panel import Panel

pages["service"] = Panel(Museum, [SampleStore]).html("live", "x")
"""
# These widgets share one script, so only their markup tells them apart.
MARKERS = {"prediction": "data-legend", "quiz": "data-why=", "knob": "&quot;range&quot;", "cut": "ds101-cut&quot;"}


@cache
def samples() -> dict[str, str]:
    """Return the HTML of each kind of widget."""
    file = "<widget samples>"
    linecache.cache[file] = (len(CELL), None, CELL.splitlines(keepends=True), file)
    namespace: dict[str, Any] = {"__name__": "__main__"}
    exec(compile(CELL, file, "exec", dont_inherit=True), namespace)
    return dict(namespace["pages"])
