"""The settings of a trial, and the nodes that are built from them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

from ds101.labs.lab12.given import ElectionTimeout, HeartbeatDue, RequestVote, Vote
from ds101.labs.lab13.given import AppendEntries, AppendReply, InstallSnapshot, Request
from ds101.labs.lab13.harness.former_commands import with_expiry
from ds101.labs.lab13.harness.peers import Contender, Rival, Supporter
from ds101.labs.lab13.harness.snapshot_relay import SnapshotRelay
from ds101.labs.specification import Parts
from ds101.labs.stages.student_nodes import configured, measurable, with_settings, with_stub_handlers
from ds101.model.node import Node
from ds101.trials.trial import Classes, Nodes, Settings
from ds101.units import Seconds

EVENTS = (ElectionTimeout, HeartbeatDue, RequestVote, Vote, AppendEntries, AppendReply, InstallSnapshot, Request)
NO_COMPACTION = 1000  # No log reaches this value of MOST_ENTRIES.
PEERS: dict[str, tuple[type[Node], Settings]] = {
    "rival": (Rival, {}),
    "contender": (Contender, {}),
    "supporter": (Supporter, {}),
    "relay": (SnapshotRelay, {}),
    "behind": (Supporter, {"MATCHING": 1, "LAST_INDEX": 1}),
    "conflicting": (Supporter, {"MATCHING": 1, "LAST_INDEX": 12}),
    "late": (Supporter, {"MATCHING": 0, "STALE_REPLIES": True}),
    "silent": (Supporter, {"SILENT": True}),
}


class Timing(NamedTuple):
    """The range of election timeouts and the heartbeat interval."""

    min_timeout: Seconds
    max_timeout: Seconds
    heartbeat: Seconds

    @classmethod
    def of(cls, settings: Settings) -> Timing:
        """Return the timing in a trial's settings."""
        low, high = settings["ELECTION_TIMEOUT"]
        return cls(low, high, settings["HEARTBEAT_INTERVAL"])

    def settings(self, most_entries: int = NO_COMPACTION, **options: Any) -> Settings:
        """Return the settings of a trial with this timing.

        Args:
            most_entries: The value of MOST_ENTRIES.
            **options: `roles` lists the role of each node: a key of `STUDENT_ROLES` for a node that runs the
                student's code, or a key of `PEERS`. By default, all nodes are the student's. `scripted` means that a
                client plays the earlier leaders, `measured` that the nodes report their size, and `real` that the
                trial runs on real processes. Old replay lines also have `inspected`, for `ExpireElectionTimer`.
        """
        timeouts = self.min_timeout, self.max_timeout
        return {
            "ELECTION_TIMEOUT": timeouts,
            "HEARTBEAT_INTERVAL": self.heartbeat,
            "MOST_ENTRIES": most_entries,
            **options,
        }


FASTEST, FAST, SLOW = Timing(0.02, 0.04, 0.005), Timing(0.06, 0.12, 0.02), Timing(0.4, 0.9, 0.1)
STUDENT_ROLES: dict[str, dict[str, Any]] = {
    "student": {},
    "patient": {"ELECTION_TIMEOUT": (4 * FAST.min_timeout, 4 * FAST.max_timeout)},
    "passive": {"ELECTION_TIMEOUT": (1000.0, 2000.0)},  # This node never starts an election.
}


def nodes_of(part: str) -> Callable[[Parts], Nodes]:
    """Return the function that builds a stage's nodes from one of the student's classes."""

    def build(parts: Parts, settings: Settings) -> Classes:
        constants = {name: value for name, value in settings.items() if name.isupper()}

        def node(role: str) -> type[Node]:
            if role in PEERS:
                return with_settings(PEERS[role][0], **constants, **PEERS[role][1])
            cls = with_settings(parts[part], **constants | STUDENT_ROLES[role])
            cls = with_stub_handlers(cls, EVENTS) if part in ("Follower", "Leader") else cls
            cls = with_expiry(cls) if settings.get("inspected") else cls
            return measurable(cls) if settings.get("measured") else cls

        if "roles" not in settings:
            return node("student")
        classes = {role: node(role) for role in dict.fromkeys(settings["roles"])}
        return {f"n{number}": classes[role] for number, role in enumerate(settings["roles"], start=1)}

    return configured(build)


def peers_in(settings: Settings) -> set[str]:
    """Return the names of the nodes that do not run the student's code."""
    return {f"n{number}" for number, role in enumerate(settings.get("roles", ()), start=1) if role in PEERS}
