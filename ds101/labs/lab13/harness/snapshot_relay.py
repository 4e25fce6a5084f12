"""A test peer that passes a snapshot from one of the student's nodes to another.

The state in a snapshot has the student's own format, so a script cannot write one. It has to come from a leader.
"""

from __future__ import annotations

from dataclasses import replace

from ds101.labs.lab12.given import RequestVote, Vote
from ds101.labs.lab13.given import AppendEntries, AppendReply, InstallSnapshot
from ds101.labs.lab13.harness.peers import STUDENT, Done, Peer
from ds101.model.messages import Message


class SendSnapshot(Message):
    """A command to send n1 the snapshot that the peer has received, if any, as the leader of this term."""

    term: int

    __ds101_shown_as__ = ("send a snapshot", "term")


class SnapshotRelay(Peer):
    """A follower with an empty log, which rejects entries until it receives a snapshot.

    It acknowledges nothing, as if those replies were lost. Its leader therefore cannot commit an entry of its own, and
    the snapshot covers only entries that the script has committed.
    """

    def start(self) -> None:
        self.snapshot: InstallSnapshot | None = None

    def handle(self, message: Message, sender: str) -> None:
        match message:
            case RequestVote():
                self.send(sender, Vote(message.term, True))
            case AppendEntries() if message.prev_log_index > 0 and self.snapshot is None:
                self.send(sender, AppendReply(message.term, False, 0))
            case InstallSnapshot():
                self.snapshot = message
            case SendSnapshot():
                if self.snapshot is not None:
                    self.send(STUDENT, replace(self.snapshot, term=message.term))
                self.send(sender, Done())
