"""A Sphinx extension that computes what the front page and the playground show before Python has loaded.

It also lets a page choose a file in `templates/` with `template: NAME.html` in its front matter, and gives each chapter
and lab its neighbors on the weekend path and in the full course.
"""

from html import escape
from inspect import getsource
from pathlib import Path
from typing import Any

import front_election
from docutils.nodes import make_id
from outline import ROOT, outline

from ds101.browser.playground import model_check
from ds101.checks.render import html_of
from ds101.course_map import (
    Unit,
    afternoon_duration,
    afternoon_path,
    course_map,
    range_of_hours,
    total_hours,
    weekend_path,
)

FIRST_PLAYGROUND_EXAMPLE = Path(__file__).parent / "examples/two_phase_commit.py"
RECORDING_MS = 600
# Every possible first fault is recorded, so that the first click does not have to wait for Python.
FIRST_FAULT_MS = 42  # The first election is over.
FIRST_FAULTS = [
    *([FIRST_FAULT_MS, "crash", f"n{number}"] for number in range(1, 6)),
    [FIRST_FAULT_MS, "partition", ["n1", "n2", "n3"], ["n4", "n5"]],
]
# The page shows this code next to the counterexample that it finds during the build.
EXAMPLE_SETUP = """
from ds101 import Call, Message, Node, explore, on
from ds101.checks import Register, linearizable

class Put(Message): value: int
class Copy(Message): value: int
class Done(Message): pass
class Get(Message): pass
class Got(Message): value: int

def is_linearizable(view):
    return linearizable(view.history, Register(read=Get, write=Put, initial=0))
"""
EXAMPLE = """\
class Store(Node):
    def start(self):
        self.value = 0

    @on(Put)
    def put(self, put, client):
        self.value = put.value
        self.broadcast(Copy(put.value))
        self.send(client, Done())

    @on(Copy)
    def copy(self, copy, node):
        self.value = copy.value

    @on(Get)
    def get(self, get, client):
        self.send(client, Got(self.value))

ada = [Call("n1", Put(1)), Call("n2", Get())]
result = explore(Store, 2, clients={"ada": ada},
                 invariants=is_linearizable)
"""


def setup(app: Any) -> dict[str, bool]:
    """Register the extension. Sphinx calls this function."""
    app.connect("html-page-context", _choose_template)
    app.connect("html-page-context", _link_neighbors)
    return {"parallel_read_safe": True, "parallel_write_safe": True}


def _choose_template(app: Any, page: str, template: str, context: dict[str, Any], doctree: Any) -> str | None:
    if page == app.config.root_doc:
        units = course_map(ROOT)
        context.update(
            election=_election(),
            example=app.builder.highlighter.highlight_block(EXAMPLE, "python"),
            counterexample=_counterexample(),
            outline=outline(),
            afternoon=afternoon_path(units),
            anchor=lambda heading: heading and f"#{make_id(heading)}",
            afternoon_duration=afternoon_duration(units),
            weekend=weekend_path(units),
            weekend_hours=range_of_hours(weekend_path(units)),
            course_hours=total_hours(units.values()),
        )
    elif page == "playground":
        report = model_check(_execute(FIRST_PLAYGROUND_EXAMPLE.read_text(encoding="utf-8")))
        assert report.counterexample is not None, "The playground's first example must have a bug."
        context.update(saved_summary=report.summary, saved_counterexample=html_of(report.counterexample))
    chosen: str | None = (context.get("meta") or {}).get("template")
    return chosen


def _link_neighbors(app: Any, page: str, template: str, context: dict[str, Any], doctree: Any) -> None:
    """Make `next` and `prev` follow the course map instead of the menu, and add the weekend path's links."""
    units = course_map(ROOT)
    full = _neighbors(app, page, list(units.values()))
    weekend = _neighbors(app, page, weekend_path(units))
    context.update(full)
    context["weekend_links"] = {side: link for side, link in weekend.items() if link != full[side]}


def _neighbors(app: Any, page: str, path: list[Unit]) -> dict[str, dict[str, str]]:
    """Return the links to the next and the previous page of a path, in the form that Sphinx gives to a theme."""
    pages = [unit.path.removesuffix(".ipynb") for unit in path]
    if page not in pages:
        return {}
    position = pages.index(page)
    return {
        side: {
            "link": app.builder.get_relative_uri(page, pages[index]),
            "title": escape(f"{path[index].short} · {path[index].title}"),
        }
        for side, index in (("next", position + 1), ("prev", position - 1))
        if 0 <= index < len(path)
    }


def _election() -> dict[str, Any]:
    """Return the election's code, its recording without faults, and a recording for each first fault."""
    return {
        "source": getsource(front_election),
        "recording": front_election.record([], RECORDING_MS),
        "openings": [{"fault": fault, "tape": front_election.record([fault], RECORDING_MS)} for fault in FIRST_FAULTS],
    }


def _counterexample() -> str:
    """Run the example, and return the diagram of the violation that it finds."""
    return str(_execute(EXAMPLE_SETUP + EXAMPLE)["result"].violation.trace.svg(in_page=True))


def _execute(code: str) -> dict[str, Any]:
    """Run code as a script, and return its global variables."""
    namespace: dict[str, Any] = {"__name__": "__main__"}
    exec(compile(code, "example", "exec", dont_inherit=True), namespace)
    return namespace
