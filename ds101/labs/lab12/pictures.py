"""Figures for lab12: a node that forgets its vote in a crash, and the leaders of a run over time."""

from dataclasses import replace

from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.timeline import Bar, timeline
from ds101.labs.lab12.analysis import reigns
from ds101.labs.lab12.given import LOGS, Heartbeat, RequestVote, Vote
from ds101.trace import Trace
from ds101.trials import TraceBuilder

SHOWN_FIELDS = ("term", "granted")  # The logs play no part in this story.


def forgotten_vote() -> Picture:
    """Draw two runs in which n3 votes and then restarts: one with two leaders in a term, and one with a single one."""
    bad = "Bad run: n3 forgets its vote"
    good = "Good run: n3 reads its vote from storage"
    return stack_diagrams({bad: _run(remembers=False), good: _run(remembers=True)})


def leader_timeline(trace: Trace) -> Picture:
    """Draw a bar for each leader of a run, from its first heartbeat to its last, and shade any network partition."""
    bars = [Bar(reign.leader, reign.since, reign.until, f"leader in term {reign.term}") for reign in reigns(trace)]
    times = [event.at for event in trace if event.kind in ("partition", "heal")]
    spans = {"network partition": (times[0], times[-1])} if bars and len(times) > 1 else {}
    return timeline(bars, title="Which node acted as leader, and when", in_page=True, to_scale=True, spans=spans)


def _run(*, remembers: bool) -> Trace:
    run = TraceBuilder(("n1", "n3", "n2"))  # With the voter in the middle, no arrow crosses a lane.
    _request_vote(run, "n1", Vote(3, True))
    run.event("log", "n1", detail="leader in term 3")
    run.message("n1", "n3", Heartbeat(3))
    run.event("crash", "n3", detail="SIGKILL")
    run.event("restart", "n3")
    _request_vote(run, "n2", Vote(3, not remembers))
    run.event("log", "n2", detail="not elected" if remembers else "also leader in term 3")
    if not remembers:
        run.message("n2", "n3", Heartbeat(3))
    run.events = [
        replace(event, body={name: value for name, value in event.body.items() if name in SHOWN_FIELDS})
        for event in run.events
    ]
    return run.trace()


def _request_vote(run: TraceBuilder, candidate: str, reply: Vote) -> None:
    log = LOGS[candidate]
    run.message(candidate, "n3", RequestVote(3, log.index, log.term))
    run.message("n3", candidate, reply)
