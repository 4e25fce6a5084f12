"""`operate`, and the output through which a notebook shows its panel.

The cell starts nothing. The processes start when a page first asks about them, which it does only while it is in view.
They end soon after no page has the output any more, but not when the user scrolls away or switches to a terminal.
nbval, nbgrader and `ds101 check` have no page, so the cell costs them nothing, and its output never changes.
"""

import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache
from importlib import import_module
from importlib.machinery import SourceFileLoader
from typing import Any

from ds101.checking.old_code import watch_edits
from ds101.errors import Mistake
from ds101.host import IN_BROWSER, unavailable_in_browser
from ds101.labs.services.service import Service
from ds101.live.link import connect
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.output.console import shell_command
from ds101.panel.panel import Panel, services_of

LEASE = 60.0  # The seconds for which a page receives summaries after its latest request.
PUSH_INTERVAL = 0.25  # In seconds.
ROLL_CALL_AFTER = 25.0  # The seconds of silence after which pages are asked to answer. One in view speaks sooner.
ABANDONED_AFTER = 40.0  # The seconds of silence after which the processes end.
EDITED = "{} has been edited, but this panel has its earlier code. Run the edited cell, and then this one."
OWN_CLASS = "To run a class of your own, leave out the lab, as in operate(Chat, n=3)."
CHAPTER_SERVICES = {"07": "ds101.examples.departure_board"}  # The module that declares each chapter's services.

outputs: dict[str, PanelOutput] = {}  # The newest output for each service and class, in the order of the calls.
_cell_is_running = threading.Event()


def operate(
    lab: str | type[Node] | Mapping[str, type[Node]],
    *parts: type[Node],
    n: int | None = None,
    requests: Sequence[Message] = (),
    watch: bool | str | Sequence[str] = True,
    port: int = 0,
) -> PanelOutput:
    """Run your classes as real processes that you can use, kill, pause and cut off.

    In a lab, write `operate("lab13", Store)`. For a system of your own, write
    `operate(Chat, n=3, requests=[Say("hello")], watch="lines")`. Make this call the last line of a cell. The processes
    start when the cell's output comes into view. If the call is in a Python file, start them with `ds101 run FILE`.

    Args:
        lab: A lab's name, such as "lab13", or "07" for the store of that chapter. For a system of your own, pass a
            node class, or a mapping from node names to classes.
        *parts: The classes that the lab's notebook passes, or subclasses of them.
        n: The number of nodes of your own class.
        requests: The example messages that the form offers. By default, it offers every type that has a handler.
        watch: The attribute or attributes that each row shows. By default, it shows those without a leading underscore.
        port: The port for HTTP requests. By default, a free one is chosen.

    Returns:
        The panel, which a notebook displays.

    Raises:
        Mistake: If the lab has no service for these classes, or if another argument is not valid.
    """
    if IN_BROWSER:
        raise unavailable_in_browser("operate", "real processes and sockets")
    if type(port) is not int or not 0 <= port <= 65_535:
        raise Mistake(f"port={port!r} is not valid. Use an integer from 1 to 65535, or omit it.")
    if isinstance(lab, str | int):
        if n is not None or requests or watch is not True:
            raise Mistake(f"A lab's service takes no n, requests or watch. {OWN_CLASS}")
        service = _service_for(lab, parts)
        key = f"{service.title}/{parts[-1].__name__}"
    else:
        from ds101.panel.own_service import own_service  # The website does not have this module.

        if parts:
            raise Mistake('Give one class and a count, as in operate(Chat, n=3), or classes by name: {"n1": Server}.')
        service = own_service(lab, n, requests or (), watch)
        # An output keeps its rows and its form, so it cannot show the panel of a call with other arguments.
        key = repr((service.title, list(service().nodes(())), service.examples, service.watched))
    edited_name = watch_edits(parts or service().nodes(()).values())
    panel = Panel(service, parts, port, lambda: EDITED.format(name) if (name := edited_name()) else "")
    for earlier in outputs.values():
        if earlier.panel.service is service or (not parts and earlier.panel.service.title == service.title):
            earlier.panel.close("The processes have stopped, because another cell has started the same service.")
    outputs.pop(key, None)
    outputs[key] = PanelOutput(key, panel)
    _advise_script(sys._getframe(1).f_globals)
    return outputs[key]


def _advise_script(caller: Mapping[str, Any]) -> None:
    """Explain why `python chat.py` starts nothing. A cell and a file that ds101 runs have no such loader."""
    if caller.get("__name__") == "__main__" and isinstance(caller.get("__loader__"), SourceFileLoader):
        print(f"To start the processes, use: {shell_command(['ds101', 'run', sys.argv[0]])}", file=sys.stderr)


def _service_for(lab: str, parts: Sequence[type[Node]]) -> type[Service]:
    module = CHAPTER_SERVICES.get(str(lab))
    try:
        services: Mapping[str, type[Service]] = import_module(module).SERVICES if module else services_of(lab)
    except Mistake as mistake:
        raise Mistake(f"{mistake} {OWN_CLASS}") from None
    if parts and all(isinstance(part, type) and issubclass(part, Node) for part in parts):
        matches = [services[base.__name__] for base in parts[-1].__mro__ if base.__name__ in services]
        if len(set(services.values())) == 1:  # The class may then have any name, as lab00's broken copies do.
            matches += services.values()
        if matches and len(parts) == len(matches[0].needs) + 1:
            return matches[0]
    calls = [f'operate("{lab}", {", ".join([*service.needs, name])})' for name, service in services.items()]
    raise Mistake(f"{lab} has no service for these arguments. Use {' or '.join(calls)}. {OWN_CLASS}")


class PanelOutput:
    """The result of `operate`."""

    def __init__(self, key: str, panel: Panel) -> None:
        self.key = key
        self.panel = panel
        shell = _watched_shell()
        self.cell_id = getattr(shell, "parent_header", {}).get("metadata", {}).get("cellId")

    def __repr__(self) -> str:
        return f"Run this cell in JupyterLab to start your {self.panel.name} on real processes."

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        bundle = {"text/plain": repr(self)}
        with suppress(ImportError):  # The widgets are optional.
            bundle["text/html"] = self.panel.html(_Feed(self.key).link.ident, repr(self))
        return bundle


@cache
def _watched_shell() -> Any:
    """Return IPython's shell, if there is one, after arranging that a rerun ends its cell's processes."""
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython else None
    if shell is not None:
        shell.events.register("pre_run_cell", _close_panels_of_cell)
        shell.events.register("pre_execute", _cell_is_running.set)
        shell.events.register("post_execute", _cell_is_running.clear)
        _cell_is_running.set()
    return shell


def _close_panels_of_cell(info: Any) -> None:
    # The cell may have been edited, so that it fails or no longer calls `operate`.
    for output in outputs.values():
        if output.cell_id and output.cell_id == getattr(info, "cell_id", None):
            output.panel.close("The processes have stopped, because their cell was run again.")


class _Feed:
    """A link that sends summaries to a notebook for a while after each request, and closes an abandoned panel.

    If the page polled, the kernel's busy indicator would flicker, and the picture would freeze while a cell runs.
    """

    def __init__(self, key: str) -> None:
        self._key = key  # The page may pick an earlier run's link, so every link leads to the newest panel.
        self._until = 0.0
        self._lock = threading.Lock()
        self._is_pushing = False
        self.link = connect(self._handle, key)

    def _handle(self, request: Mapping[str, Any]) -> dict[str, Any] | None:
        if "hidden" in request:
            self._until = 0.0
            return None
        panel = outputs[self._key].panel
        if "present" in request:
            panel.page_requests += 1
            return None
        summary = panel.handle(request)
        with self._lock:
            self._until = time.monotonic() + LEASE
            if not self._is_pushing:
                self._is_pushing = True
                threading.Thread(target=self._push, daemon=True).start()
        return summary

    def _push(self) -> None:
        silence = 0.0  # This counts intervals, because the time for which a laptop has slept must not count.
        page_requests = 0
        was_running = True
        while True:
            time.sleep(PUSH_INTERVAL)
            panel = outputs[self._key].panel
            silence += PUSH_INTERVAL
            # A page's answer may be waiting behind a running cell.
            if panel.page_requests != page_requests or _cell_is_running.is_set():
                page_requests = panel.page_requests
                silence = 0.0
            if silence > ABANDONED_AFTER:
                panel.close("The processes have stopped, because no page was showing them.")
            elif silence > ROLL_CALL_AFTER:
                self.link.send({"rollCall": True})
            with self._lock:
                if self._until and _cell_is_running.is_set():  # The page cannot renew its lease either.
                    self._until = time.monotonic() + LEASE
                if time.monotonic() < self._until or not panel.is_open:
                    summary = panel.summary()
                    if was_running or not summary["ended"]:
                        self.link.send(summary)
                    was_running = not summary["ended"]
                if not panel.is_open:
                    self._is_pushing = False
                    return
