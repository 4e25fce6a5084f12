"""Workloads and properties that several claims share."""

from collections import Counter

from ds101 import Call, Node
from ds101.checks import linearizable
from ds101.examples.board import Read, Write
from ds101.examples.replication import GATE


def is_linearizable(run):
    return linearizable(run.history, GATE)


def completed(run):
    return [call for call in run.history if call.outcome == "ok"]


def sender_of(node, message):
    """Return a node class that sends one request, for protocols that do not reply to their clients."""

    class Sender(Node):
        def start(self):
            if "sent" not in self.storage:
                self.storage["sent"] = True
                self.send(node, message)

    return Sender


def audit_of(run):
    return run.history.of("auditor")


def answers_the_audit(run):
    return all(call.outcome == "ok" for call in audit_of(run))


def replies_once(run, requests, replies):
    """Return whether each node that never crashed has sent as many of the replies as it received requests."""
    crashed = {event.node for event in run.trace if event.kind == "crash"}
    events = [event for event in run.trace if event.node not in crashed]
    received = Counter(event.node for event in events if event.kind == "deliver" and event.type in requests)
    return received == Counter(event.node for event in events if event.kind == "send" and event.type in replies)


def read_at(*nodes):
    return {"auditor": [Call(node, Read()) for node in nodes]}


def write(turn):
    return Write(f"gate {turn.number}")


def write_at_leader(turn):
    return Call("n1", write(turn))


def read(turn):
    return Read()
