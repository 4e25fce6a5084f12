"""A Sphinx extension that computes what the front page shows, and lets a page choose its template.

A page chooses a file in `templates/` with `template: NAME.html` in its front matter.
"""

from __future__ import annotations

from inspect import getsource
from pathlib import Path
from typing import Any

import front_election

from ds101.course_map import course_map

ROOT = Path(__file__).parents[2]
RECORDING_MS = 600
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
    return {"parallel_read_safe": True, "parallel_write_safe": True}


def _choose_template(app: Any, page: str, template: str, context: dict[str, Any], doctree: Any) -> str | None:
    if page == app.config.root_doc:
        context.update(
            election={"source": getsource(front_election), "recording": front_election.record([], RECORDING_MS)},
            example=app.builder.highlighter.highlight_block(EXAMPLE, "python"),
            counterexample=_counterexample(),
            units=list(course_map(ROOT).values()),
        )
    chosen: str | None = (context.get("meta") or {}).get("template")
    return chosen


def _counterexample() -> str:
    """Run the example, and return the diagram of the violation that it finds."""
    namespace: dict[str, Any] = {"__name__": "__main__"}
    exec(compile(EXAMPLE_SETUP + EXAMPLE, "example", "exec", dont_inherit=True), namespace)
    return str(namespace["result"].violation.trace.svg(in_page=True))
