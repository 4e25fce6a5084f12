"""`Panel`, which answers a page's requests in the same way for a notebook and for `ds101 run`."""

import json
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict
from html import escape
from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any

from ds101.errors import Ds101Error, Mistake
from ds101.labs.own_labs import is_replaced
from ds101.labs.services.service import Answer, Service
from ds101.labs.specification import find_lab
from ds101.live.player import COLORS, script_loader
from ds101.model.node import Node
from ds101.panel.backlog import Backlog
from ds101.web_bundles import read_bundle

if TYPE_CHECKING:
    from ds101.panel.deployment import Deployment
    from ds101.panel.gateway import Gateway

NOT_RUNNING = "The processes are not running."


def declares_services(lab: str) -> bool:
    """Return whether a lab has services of its own. An instructor's lab passes its classes to `operate` instead."""
    name = find_lab(lab).name
    package = f"ds101.labs.{name}"
    return not is_replaced(name) and bool(find_spec(package) and find_spec(f"{package}.services"))


def services_of(lab: str) -> Mapping[str, type[Service]]:
    """Return the services of a lab by the names of their parts, or raise `Mistake` if it has none."""
    name = find_lab(lab).name
    if not declares_services(lab):
        raise Mistake(f"{name} has no service to run. Use the experiments in its notebook instead.")
    services: Mapping[str, type[Service]] = import_module(f"ds101.labs.{name}.services").SERVICES
    return services


class Panel:
    """A service's page and its current deployment. Nothing runs until a page sends its first request.

    Args:
        service: The declaration of the service.
        parts: The student's classes, in the order that `Service.nodes` expects. An own service has none.
        port: The port for HTTP requests, or 0 for any free port.
        edit_warning: Returns a warning if the classes have been edited, and otherwise "".
    """

    def __init__(
        self, service: type[Service], parts: Sequence[type[Node]], port: int = 0, edit_warning: Callable[[], str] = str
    ) -> None:
        self.service = service
        self.name = parts[-1].__name__ if parts else service.title
        self.backlog = Backlog()  # It outlasts a deployment, so that a restart loses no lines.
        self._parts = parts
        self.port = port
        self.edit_warning = edit_warning
        self._lock = threading.RLock()  # Guards starting and stopping.
        self._deployment: Deployment | None = None
        self._gateway: Gateway | None = None
        self._was_used = False
        self._error = ""
        self._form_requests = 0
        self.page_requests = 0  # This grows for as long as some page shows the panel.

    @property
    def is_open(self) -> bool:
        """Whether the port is open, through which a page can start processes even if none are running."""
        return self._gateway is not None

    def _start(self) -> None:
        """Start new processes with empty storage, unless some are running."""
        # A cell that no page displays does not need these modules.
        from ds101.panel.deployment import Deployment
        from ds101.panel.gateway import Gateway

        if self._deployment and not self._deployment.ended:
            return
        self._was_used = True
        try:
            self._gateway = self._gateway or Gateway(self.port, self)
            self._deployment = Deployment(self.service(), self._parts, self.backlog)
        except Ds101Error as error:
            self._deployment = None
            self._error = str(error)

    def close(self, reason: str) -> None:
        """End the processes, and close the port."""
        with self._lock:
            if self._deployment:
                self._deployment.stop(reason)
            if self._gateway:
                self._gateway.close()
            self._gateway = None

    def answer(self, node: str, key: str, value: str | None) -> Answer:
        """Send the user's request, and return its result."""
        deployment = self._deployment
        if deployment is None or deployment.ended or not deployment.summary:
            return Answer("down", f"{NOT_RUNNING} The panel says why.")
        answer = deployment.traffic.ask(node, key, value)
        if answer.status == "timeout" and (slowdown := deployment.slowdown()):  # An HTTP client never sees the page.
            return answer._replace(body=f"{answer.text}\n{slowdown}\n")
        return answer

    def announce(self, text: str) -> None:
        """Add a line to the news."""
        if deployment := self._deployment:
            deployment.traffic.announce(text)

    def _ask_for_page(self, deployment: "Deployment", number: int, node: str, key: str, value: str | None) -> None:
        """Send the form's request with a number, and show its result unless the form has sent another one since."""

        def show(text: str) -> None:
            with self._lock:
                if number == self._form_requests:
                    deployment.traffic.reply = text

        try:
            answer = self.answer(node, key, value)
        except Mistake as mistake:
            answer = Answer("error", str(mistake))
        show(answer.text)
        if answer.late_text:
            answer.late_text.add_done_callback(lambda text: show(text.result()))

    def handle(self, request: Mapping[str, Any]) -> dict[str, Any]:
        """Begin the action in a page's request, if there is one, and return what the page shows."""
        with self._lock:
            self.page_requests += 1
            if "start" in request or not self._was_used:
                self._start()
            if deployment := self._deployment:
                match request:
                    case {"stop": _}:
                        deployment.stop("You have stopped the processes.")
                    case {"act": [str(action), str(node)]}:
                        deployment.act(action, node)
                    case {"ask": [str(node), str(key), str() | None as value]}:
                        self._form_requests += 1
                        deployment.traffic.reply = "…"
                        deployment.in_background(self._ask_for_page, deployment, self._form_requests, node, key, value)
        return self.summary() | {"answers": request.get("id")}

    def summary(self) -> dict[str, Any]:
        """Return what the page shows."""
        summary: dict[str, Any] = {"ended": NOT_RUNNING, "error": self._error, "warning": self.edit_warning()}
        if deployment := self._deployment:
            summary |= {"ended": deployment.ended, "error": deployment.traffic.error, **deployment.summary}
        if gateway := self._gateway:
            summary |= {"url": gateway.url, "curl": gateway.curl}
        return summary

    def html(self, link: str, fallback: str) -> str:
        """Return the panel's element and its script. They never contain the secret, because notebooks save them."""
        service = self.service
        options: dict[str, object] = {
            "title": service.title,
            "part": self.name,
            "caption": service.caption,
            "refusal": service.refusal,
            "hasClients": bool(service.clients),
            "failsOver": service.fails_over,
            "form": service.form and asdict(service.form),
        }
        if service.is_own:
            options["examples"] = service.examples
        script = script_loader(f"{read_bundle('panel.js')}bundle.startPanels({json.dumps(COLORS)})")
        return (
            f'<div class="ds101-service" data-live="{link}" data-options="{escape(json.dumps(options))}" '
            f'data-lm-suppress-shortcuts="true">{escape(fallback)}</div><script>{script}</script>'
        )

    def page(self) -> str:
        """Return a page of its own, which talks to the gateway."""
        return (
            '<!doctype html><html lang="en" style="scrollbar-gutter:stable">'
            f"<title>{escape(self.service.title)}</title>"
            '<meta name="color-scheme" content="light dark"><link rel="icon" href="data:,">'
            f'<body style="max-width:1100px;margin:24px auto">{self.html("http", "Connecting…")}'
        )
