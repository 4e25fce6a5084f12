"""One run of a service's processes, and the summary of its last seconds.

One background thread starts the processes, injects the user's faults and follows the trace. The service thus keeps
working while the notebook runs other cells, and a node that is slow to start cannot block the kernel.
"""

import itertools
import threading
from collections import defaultdict, deque
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ds101.cluster.controller import ClusterController
from ds101.cluster.node_process import NodeProcess
from ds101.cluster.private_process import PrivateNodeProcess
from ds101.cluster.sampled_process import SampledNodeProcess
from ds101.errors import Ds101Error, Timeout
from ds101.history import Operation
from ds101.labs.services.service import MAX_CHIPS, Service
from ds101.labs.stages.harness.extra_messages import extended_types, with_given_type
from ds101.labs.stages.harness.harness_nodes import adapt_nodes
from ds101.model.node import Node
from ds101.output.capture import Tail, diverted_to
from ds101.panel.backlog import Backlog
from ds101.panel.traffic import Traffic
from ds101.text import plain
from ds101.units import Seconds
from ds101.world.faults import Partition

MAX_MEGABYTES = 200.0  # This bounds the storage files, each of which may be twice as large as its node's data.
WINDOW = 20.0  # The seconds that the page shows.
TICK = 0.2  # The seconds between two summaries.
TRACE_LIMIT = 5_000  # The events are summarized at each tick, so few are kept.
MAX_SILENCE = 3.0  # The seconds after which a node that ignores commands is reported.
SLOWDOWN = "If that keeps growing, the service will slow down until requests time out."


class _Tally(list[Operation]):
    """A history that only counts its operations, which is enough to number them in the trace."""

    _length = 0

    def append(self, _: Operation, /) -> None:
        self._length += 1

    def __len__(self) -> int:
        return self._length


class PrivateCluster(ClusterController):
    """A cluster whose nodes refuse plain sockets, which keeps out other users and unrecorded requests.

    It may run for months, so it remembers neither the calls nor the names of the clients.
    """

    def __init__(self, classes: Mapping[str, type[Node]], seed: int, first_port: int, trace_limit: int) -> None:
        super().__init__(classes, seed, first_port, trace_limit)
        self.operations = _Tally()
        numbers = itertools.count(1)
        self.next_call = lambda client: f"{client}.{next(numbers)}"

    @property
    def process_class(self) -> type[NodeProcess]:
        return PrivateNodeProcess if self.watched == () else SampledNodeProcess


class Deployment:
    """A student's parts, which run as real processes until they are stopped or reach a limit.

    Attributes:
        summary: What the page shows. It is empty until the processes have started.
        ended: The reason why the processes have ended, or "" while they run.

    Raises:
        Mistake: If the parts cannot be sent to another process.
    """

    def __init__(self, service: Service, parts: Sequence[type[Node]], backlog: Backlog) -> None:
        self._service = service
        self._advice = service.growth_advice(parts[-1]) if parts else ""
        self._backlog = backlog
        nodes = adapt_nodes(tuple(parts), __name__, (), service.nodes(parts))  # The checks allow the same messages.
        self._cluster = PrivateCluster(nodes, seed=0, first_port=0, trace_limit=TRACE_LIMIT)
        self._cluster.watched = service.watched
        self._given_types = extended_types(nodes, self._cluster.types)
        self._stopped = threading.Event()
        self.traffic = Traffic(service, self._cluster, self._stopped, backlog)
        self.summary: dict[str, Any] = {}
        self.ended = ""
        self._first_reason = ""
        self._output = Tail()
        self._actions: deque[tuple[str, str]] = deque()
        self._cut_off: set[str] = set()
        self._links: dict[tuple[str, str], float] = {}  # The recent traffic between each pair of nodes.
        self._periods: dict[str, deque[tuple[Seconds, str, bool]]] = defaultdict(lambda: deque(maxlen=100))
        self._batches = 0
        self._messages = 0
        self.in_background(self._run)

    def in_background(self, function: Callable[..., object], *arguments: object) -> None:
        """Call a function in a new thread, whose output and errors go to the page instead of to some cell."""

        def run() -> None:
            with diverted_to(self._print):
                try:
                    function(*arguments)
                except Exception as error:
                    self.traffic.report(error)
                    self.stop("The processes have stopped because of this error.")

        threading.Thread(target=run, daemon=True).start()

    def _print(self, text: str) -> None:
        self._output.write(text)
        self._backlog.add(text.removesuffix("\n"))

    def stop(self, reason: str) -> None:
        """End the processes and the clients."""
        self._first_reason = self._first_reason or reason  # Closing makes other threads fail, and they call this too.
        self._stopped.set()
        self._cluster.close()
        self.ended = self._first_reason

    def act(self, action: str, node: str) -> None:
        """Queue the action of one of a node's buttons."""
        if node in self._cluster.nodes and node not in self._service.reliable:
            self._actions.append((action, node))

    def _run(self) -> None:
        try:
            self._cluster.start()
            self.in_background(self._notice_stuck_nodes)
            for client in self._service.clients:
                self.in_background(self.traffic.run_client, client)
            while not self._stopped.wait(TICK):
                self._notice_failures()
                while self._actions:
                    try:
                        self._perform(*self._actions.popleft())
                    except Ds101Error as error:  # For example, `start` fails only after a restart.
                        self.traffic.report(error)
                with self.traffic.lock:
                    self._follow_trace()
                    if self._service.promise:
                        self._service.check()
                    self.summary = self._summarize()
                if reason := self._reason_to_stop():
                    self.stop(f"The processes have stopped, because {reason}")
        finally:
            self._cluster.close_nowait()  # `stop` cannot reach a process that was still being started.

    def _reason_to_stop(self) -> str:
        cluster = self._cluster
        if sum(cluster.reports.stored_bytes.values()) > MAX_MEGABYTES * 1e6:
            return f"their storage files had reached {MAX_MEGABYTES:g} MB. {self._advice}".rstrip()
        for node in self._service.reliable:
            if cluster.condition(node) == "crashed" and not self._stopped.is_set():
                self._notice_failures()
                return f"{node} has crashed, which the lab's system model rules out."
        return ""

    def slowdown(self) -> str:
        """Name a handler that has recently been costly again and again, if there is one."""
        for (handler, cost), times in list(self._cluster.reports.costly.items()):  # Another thread adds to it.
            if len(times) == times.maxlen and times[0] > self._cluster.now() - WINDOW:
                return f"The handler for {handler} {cost} at a time. {SLOWDOWN} {self._advice}".rstrip()
        return ""

    def _pid(self, node: str) -> int:
        return self._cluster.members.by_id[node].process.pid

    def _perform(self, action: str, node: str) -> None:
        """Perform an action, unless it no longer applies, as after a double click."""
        cluster = self._cluster
        announce = self.traffic.announce
        match action, cluster.condition(node):
            case "crash", "running" | "paused":
                cluster.kill(node)
                announce(f"You killed {node} (PID {self._pid(node)}).")
            case "restart", "crashed":
                has_stored = cluster.reports.stored_bytes[node] > 0  # The new process may write as it starts.
                memory = "only its self.storage" if has_stored else "nothing, because it had stored nothing on disk"
                cluster.revive(node)
                announce(f"You restarted {node} as PID {self._pid(node)}. It remembers {memory}.")
            case "pause", "running":
                cluster.pause(node)
                announce(f"You paused {node} (PID {self._pid(node)}).")
            case "resume", "paused":
                announce(f"You resumed {node}.")
                cluster.resume(node)
            case "cut", _ if node not in self._cut_off:
                self._partition(self._cut_off | {node})
                healed = "" if self._cut_off else " All nodes are there now, so it has healed."
                announce(f"You moved {node} to the other side of a partition.{healed}")
            case "join", _ if node in self._cut_off:
                self._partition(self._cut_off - {node})
                announce(f"You reconnected {node}.")

    def _partition(self, cut_off: set[str]) -> None:
        cluster = self._cluster
        earlier = list(cluster.faults)
        rest = set(cluster.nodes).difference(cut_off, self._service.on_both_sides)
        if cut_off and rest:
            cluster.add_fault(Partition((tuple(cut_off), tuple(rest))))
        cluster.end(earlier)  # Healing first would let messages slip through.
        self._cut_off = cut_off if rest else set()

    def _notice_failures(self) -> None:
        if error := self._cluster.pending_errors.next():
            self.traffic.report(error)
        exits = self._cluster.reports.unexpected_exits
        while exits:
            node = exits.pop(0)
            self.traffic.announce(f"{node} (PID {self._pid(node)}) was killed from outside.")

    def _notice_stuck_nodes(self) -> None:
        cluster = self._cluster
        while not self._stopped.wait(MAX_SILENCE):
            for member in cluster.live_members():
                periods = list(self._periods[member.id])
                try:
                    if member.accepts_commands:
                        cluster.thread.run(cluster.members.ask(member, "flush", timeout=MAX_SILENCE))
                except Ds101Error as error:  # The user may also have paused or killed the node meanwhile.
                    if isinstance(error, Timeout) and periods == list(self._periods[member.id]):
                        self.traffic.announce(f"{member.id} is not responding. Does its code loop forever or sleep?")

    def _follow_trace(self) -> None:
        nodes = self._cluster.nodes
        events, self._batches = self._cluster.since(self._batches)
        # A link's weight fades within a second of its last message.
        self._links = {link: weight / 2 for link, weight in self._links.items() if weight > 0.2}
        for event in sorted(events, key=lambda event: event.at):
            self._service.observe(with_given_type(event, self._given_types))
            if self._service.shows_work(event):
                self.traffic.marks.append((event.at, event.node, "served", False))
            if event.ignored_message:
                self.traffic.report_ignored(event.node, *event.ignored_message)
            if event.kind == "deliver":
                self._messages += 1
                if event.src in nodes and event.dst in nodes and event.src != event.dst:
                    self._links[min(event.src, event.dst), max(event.src, event.dst)] = 2.0

    def _summarize(self) -> dict[str, Any]:
        service = self._service
        traffic = self.traffic
        now = self._cluster.now()
        has_evidence = traffic.server or not service.clients
        return {
            "now": now,
            "nodes": [self._row(node, now) for node in self._cluster.nodes],
            "targets": traffic.addresses,
            "links": [(*link, weight) for link, weight in self._links.items()],
            "marks": [mark for mark in traffic.marks if mark[0] > now - WINDOW],
            "news": list(traffic.news),
            "server": traffic.server,
            "outage": traffic.outage,
            "messages": self._messages,
            "promise": service.promise if has_evidence else "",
            "violation": [plain(line) for line in service.violation],
            "diagram": service.diagram.svg if service.diagram else "",
            "textDiagram": repr(service.diagram) if service.diagram else "",
            "notice": f"{service.notice or traffic.notice}\n{self.slowdown()}".strip(),
            "reply": traffic.reply,
            "printed": [plain(line) for line in self._output.lines[-3:]],
            "limits": f"The processes stop if their storage reaches {MAX_MEGABYTES:g} MB.",
        }

    def _row(self, node: str, now: Seconds) -> dict[str, Any]:
        condition = self._cluster.condition(node)
        role = self._service.role(node)
        state = "leader" if role.leads and condition == "running" else condition
        is_cut_off = node in self._cut_off
        periods = self._periods[node]
        if not periods or periods[-1][1:] != (state, is_cut_off):
            periods.append((now, state, is_cut_off))
        return {
            "name": node,
            "pid": self._pid(node),
            "port": self._cluster.address_of(node)[1],
            "state": state,
            "role": role.text,
            "isCutOff": is_cut_off,
            "isReliable": node in self._service.reliable,
            "periods": list(periods),
            "chips": self._service.chips(node)[:MAX_CHIPS],
        }
