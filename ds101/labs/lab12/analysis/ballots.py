"""Checks that need only the set of sent messages, and so apply both to a run and to a state of the model checker."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.explorer import View
from ds101.labs.lab12.analysis.rules import Rule
from ds101.labs.lab12.given import LOGS, Entry, Heartbeat, RequestVote, Vote
from ds101.text import counted
from ds101.trials import Run

NO_VOTE = "No node granted a vote."
NO_LEADER = "No node sent a heartbeat."

ONE_VOTE = Requirement(
    "A node votes for at most one candidate per term, counting a vote for itself.",
    "Where does the node record and check its vote, including one for itself, and what may clear it? Are the term and "
    "the vote stored together before the vote is sent?",
)
ELECTION_RESTRICTION = Requirement(
    "A node never votes for a candidate whose log is less up to date than its own.",
    "When you compare two logs, does the last term or the last index come first? When does the other matter?",
)
DESCRIBES_OWN_LOG = Requirement(
    "A vote request gives the index and the term of the last entry in the candidate's log.",
    "In which order does RequestVote take its fields, and which attribute do you pass for each?",
)


class Ballot(NamedTuple):
    """A granted vote. A vote request counts as the candidate's vote for itself."""

    voter: str
    candidate: str
    term: int


def ballots(run: Run | View) -> Iterator[Ballot]:
    """Yield the candidates' votes for themselves, and then all other granted votes."""
    yield from (Ballot(request.src, request.src, request.body.term) for request in run.sent(RequestVote))
    yield from (Ballot(vote.src, vote.dst, vote.body.term) for vote in run.sent(Vote, granted=True))


def check_single_votes(run: Run | View) -> CheckResult:
    """Check that no node votes for two candidates in one term."""
    votes: dict[tuple[str, int], str] = {}
    for voter, candidate, term in ballots(run):
        if (other := votes.setdefault((voter, term), candidate)) != candidate:
            names = " and for ".join(f"itself ({name})" if name == voter else name for name in (other, candidate))
            return broken(f"{voter} voted for {names} in term {term}.", rule=ONE_VOTE)
    return holds() if votes else inconclusive(NO_VOTE)


def check_voters_logs(run: Run | View) -> CheckResult:
    """Check that no node votes for a candidate whose request describes a less up-to-date log than its own."""
    claimed, result = _claimed_logs(run), inconclusive(NO_VOTE)
    for vote in run.sent(Vote, granted=True):
        voter, candidate, term, result = vote.src, vote.dst, vote.body.term, holds()
        if (log := claimed.get((candidate, term), LOGS[candidate])) < LOGS[voter]:
            return broken(
                f"{voter} voted for {candidate} in term {term}, although {candidate}'s log is less up to date. "
                f"It ends at {_format_log(log)}, but {voter}'s log ends at {_format_log(LOGS[voter])}.",
                rule=ELECTION_RESTRICTION,
            )
    return result


def check_claimed_logs(run: Run | View) -> CheckResult:
    """Check that every vote request describes its sender's log correctly."""
    for (candidate, _), claimed in _claimed_logs(run).items():
        if claimed != LOGS[candidate]:
            return broken(
                f"{candidate} claimed in a vote request that its log ends at {_format_log(claimed)}, but it ends at "
                f"{_format_log(LOGS[candidate])}.",
                rule=DESCRIBES_OWN_LOG,
            )
    return holds()


def check_sent_majorities(view: View) -> CheckResult:
    """Check that a majority of votes has been sent to each leader. A state does not show which of them arrived."""
    votes, leaders = list(ballots(view)), leaders_in(view)
    for term, leader in leaders:
        voters = {leader, *(vote.voter for vote in votes if (vote.candidate, vote.term) == (leader, term))}
        if 2 * len(voters) <= len(view.nodes):
            return broken(describe_minority(leader, term, voters, len(view.nodes)), rule=Rule.LEADS_WITH_MAJORITY.value)
    return holds() if leaders else inconclusive(NO_LEADER)


def leaders_in(view: View) -> list[tuple[int, str]]:
    """Return the distinct terms and senders of the heartbeats in a state, in order."""
    return sorted({(heartbeat.body.term, heartbeat.src) for heartbeat in view.sent(Heartbeat)})


def describe_minority(leader: str, term: int, voters: Iterable[str], n: int) -> str:
    """Describe a leader that has too few votes."""
    names = [*sorted(set(voters) - {leader}), "itself"]
    votes = counted(len(names), "vote")
    return f"{leader} sent heartbeats in term {term} with only {votes} out of {n} (from {' and '.join(names)})."


def _claimed_logs(run: Run | View) -> dict[tuple[str, int], Entry]:
    requests = run.sent(RequestVote)
    return {(sent.src, sent.body.term): Entry(sent.body.last_log_term, sent.body.last_log_index) for sent in requests}


def _format_log(last: Entry) -> str:
    return f"term {last.term}, index {last.index}"
