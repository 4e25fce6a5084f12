"""The nodes of a trial: either the student's whole protocol, or one of the student's parts among test peers."""

from __future__ import annotations

from ds101.labs.lab12.given import ElectionTimeout, Heartbeat, HeartbeatDue, HeartbeatReply, RequestVote, Vote
from ds101.labs.lab12.harness import scripted_peers as scripted
from ds101.labs.lab12.harness.directed_peers import DirectedPeer
from ds101.labs.specification import Parts
from ds101.labs.stages.student_nodes import with_settings, with_stub_handlers
from ds101.model.node import Node
from ds101.trials.system import node_names
from ds101.trials.trial import Settings

EVENTS = (ElectionTimeout, HeartbeatDue, RequestVote, Vote, Heartbeat, HeartbeatReply)
FAST: Settings = {"ELECTION_TIMEOUT": (0.06, 0.12), "HEARTBEAT_INTERVAL": 0.02}

# Each cast lists the nodes from n1 on. A string is the name of the student's part.
CASTS: dict[str, tuple[str | type[Node], ...]] = {
    "rivals": (scripted.Rival, "Voter", scripted.LateRival, scripted.Rival, scripted.LateRival),
    "Raft and rivals": (scripted.Rival, "Raft", scripted.LateRival, scripted.Rival, scripted.LateRival),
    "equal logs": (scripted.Rival, scripted.Rival, scripted.LateRival, "Voter", scripted.LateRival),
    "three": ("Candidate", scripted.EvenTermSupporter, scripted.StalePeer),
    "four": ("Candidate", scripted.Supporter, scripted.EvenTermSupporter, scripted.HarnessPeer),
    "five": ("Candidate", scripted.EvenTermSupporter, scripted.StalePeer, scripted.HarnessPeer, scripted.Supporter),
    "follower": ("Raft", scripted.Winner, scripted.StalePeer, scripted.RepeatCandidate, scripted.AheadVoter),
    "leader": ("Raft", scripted.Supporter, scripted.AheadFollower),
}


def whole_cluster(parts: Parts, settings: Settings = FAST) -> type[Node]:
    """Return the student's whole protocol with the timing that the settings specify."""
    return with_settings(parts["Raft"], **{name: settings[name] for name in FAST})


def among_peers(parts: Parts, settings: Settings) -> dict[str, type[Node]]:
    """Return one of the student's parts among directed peers, or the scripted cast that the setting `cast` names."""
    if "cast" in settings:
        cast = dict(zip(node_names(5), CASTS[settings["cast"]], strict=False))
        ((subject, part),) = ((name, node) for name, node in cast.items() if isinstance(node, str))
        classes = {name: node for name, node in cast.items() if not isinstance(node, str)}
        peers = {name: with_settings(node, **FAST, SUBJECT=subject) for name, node in classes.items()}
    else:
        subject, part = settings["SUBJECT"], settings["PART"]
        peers = dict.fromkeys(node_names(len(settings["BALLOTS"][0]) + 1), with_settings(DirectedPeer, **settings))
    student = with_settings(parts[part], **{name: settings.get(name, FAST[name]) for name in FAST})
    peers[subject] = student if part == "Raft" else with_stub_handlers(student, EVENTS)
    return dict(sorted(peers.items()))
