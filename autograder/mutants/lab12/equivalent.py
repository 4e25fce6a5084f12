"""Generated changes to the solutions of lab12 that introduce no bug, each with the reason."""

ORDER = "Both statements run before the handler sends anything."
NO_VOTES = "A node gets votes only in a term in which it was a candidate, and only one node gets a majority."
OPTIONAL_REPLY = "A stale leader also learns the higher term from that term's candidates and leader."
IGNORED_REPLY = "A reply with a higher term has no effect, just as if the network had lost it."
EXTRA_HEARTBEAT = "A late vote only makes the leader send an extra heartbeat."
REPEATED_VOTE = "The reply carries the current term, in which the candidate does have this vote."

EQUIVALENT = {
    "reference": {
        "Voter.keep: `self.storage['vote'] = (term, voted_for)` one step later": ORDER,
        "Voter.step_down: without `self.cancel_timer(HeartbeatDue())`": "Only a leader acts on that timer.",
        "Voter.step_down: without `self.role = 'follower'`": NO_VOTES,
        "Raft.follow: without `self.role = 'follower'`": NO_VOTES,
        "Raft.follow: without `self.send(leader, HeartbeatReply(self.term))`": OPTIONAL_REPLY,
        "Candidate.count: without `self.see(vote.term)`": IGNORED_REPLY,
        "Raft.hear: without `self.see(reply.term)`": IGNORED_REPLY,
    },
    "alternative 1": {
        "ElectionNode.start: `1` for `0`": "No node is ever in term 1, because the first term is 2.",
        "ElectionNode.advance: `self.storage['term'] = term` one step later": ORDER,
        "ElectionNode.campaign: without `self.reset_timer()`": "Adopting the next term has already reset the timer.",
        "ElectionNode.is_behind: `last_term <= self.last_log_term` for `last_term < self.last_log_term`": (
            "The case of equal terms has already been handled."
        ),
        "ElectionNode.tally: `vote.granted and voter not in voters` for "
        "`vote.granted and voters and (voter not in voters)`": NO_VOTES,
        "ElectionNode.tally: `len(voters) >= all_nodes // 2 + 1 and vote.term == self.term` for "
        "`len(voters) >= all_nodes // 2 + 1 and vote.term == self.term and (not self.is_le...`": EXTRA_HEARTBEAT,
        "ElectionNode.on_heartbeat: without `self.supporters.clear()`": NO_VOTES,
        "ElectionNode.tally: without `self.advance(vote.term)`": IGNORED_REPLY,
        "ElectionNode.on_reply: without `self.advance(reply.term)`": IGNORED_REPLY,
    },
    "alternative 2": {
        "Elector.write: `self.storage['ballot'] = ballot` one step later": ORDER,
        "Raft.follow: without `self.supporters = set()`": NO_VOTES,
        "Raft.follow: without `self.send(leader, HeartbeatReply(self.ballot.term))`": OPTIONAL_REPLY,
        "Elector.vote: `self.ballot.candidate == candidate` for `is_current and self.ballot.candidate == candidate`": (
            REPEATED_VOTE
        ),
        "Candidate.count: `not self.observe_term(vote.term) or not vote.granted` for "
        "`not self.observe_term(vote.term) or not vote.granted or (not self.supporters)`": NO_VOTES,
        "Candidate.count: `len(self.supporters) > others` for "
        "`len(self.supporters) > others and (not self.is_leader)`": (EXTRA_HEARTBEAT),
        "Raft.on_reply: without `self.observe_term(reply.term)`": IGNORED_REPLY,
    },
    "alternative 3": {
        "Voter.start: `True` for `False` (2)": "The first election still begins within twice the maximum timeout.",
        "Voter.save_ballot: `self.storage['ballot'] = (term, choice)` one step later": ORDER,
        "Voter.observe: without `self.supporters = set()`": NO_VOTES,
        "Voter.answer_candidate: `self.choice == candidate` for "
        "`is_eligible and self.choice == candidate`": REPEATED_VOTE,
        "Candidate.tally: `vote.granted and vote.term == self.term` for "
        "`self.supporters and vote.granted and (vote.term == self.term)`": NO_VOTES,
        "Candidate.tally: without `self.supporters = set()`": EXTRA_HEARTBEAT,
        "Raft.answer_leader: without `self.supporters = set()`": NO_VOTES,
        "Raft.answer_leader: without `self.send(leader, HeartbeatReply(self.term))`": OPTIONAL_REPLY,
        "Candidate.tally: without `self.observe(vote.term)`": IGNORED_REPLY,
        "Raft.track: without `self.observe(reply.term)`": IGNORED_REPLY,
    },
}
