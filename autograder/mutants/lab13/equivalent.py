"""Generated changes to the solutions of lab13 that introduce no bug, each with the reason."""

SAME_HANDLER = "Both statements run before the handler returns and its messages leave."
EXTRA_ELECTION = "This can cause an extra election, which the lab permits."
TERMS_INCREASE = "Terms have different values, but they still increase."
NOT_LEADER = "A node that does not lead in a term receives no votes or replies that count in that term."
EXTRA_STEP = "The leader backs up one more entry or needs one more message."
NEXT_HEARTBEAT = "The entry is sent with the next heartbeat."
SNAPSHOT_TIMING = "Snapshots are taken earlier or later."
SNAPSHOT_IS_COMMITTED = "A snapshot contains only committed entries, whichever node sends it."
IDEMPOTENT = "An idempotent step is repeated."
ASSIGNED_LATER = "The attribute is assigned again before it is used."
LEADS_AGAIN = "The leader initializes its replication state again, which is safe."
WAS_CANDIDATE = "A node receives votes only in a term in which it was a candidate."
NO_EFFECT = "The behavior is the same."
NO_OP_CONTENT = "The content of the no-op request does not matter."
LATER_REJECTION = "A reply with a higher term is a rejection, which only makes the old leader back up."
CLIENT_RETRIES = "A client that receives no reply retries after its timeout."

EQUIVALENT = {  # By solution.
    "reference": {
        "Follower.start: `1` for `0`": TERMS_INCREASE,
        "Follower.consider: without `self.await_leader()`": EXTRA_ELECTION,
        "Follower.take_over: without `break`": IDEMPOTENT,
        "Follower.see: without `self.role = 'follower'`": NOT_LEADER,
        "Follower.follow: without `self.role = 'follower'`": NOT_LEADER,
        "Follower.keep_vote: `self.storage['vote'] = (term, voted_for)` one step later": SAME_HANDLER,
        "Follower.keep_log: `self.storage['log'] = entries` one step later": SAME_HANDLER,
        "Leader.stand_for_election: `2` for `1`": TERMS_INCREASE,
        "Leader.hear: `2` for `1` (2)": EXTRA_STEP,
        "Leader.hear: `reply.index - 1` for `reply.index + 1`": EXTRA_STEP,
        "Leader.hear: `2` for `1` (3)": EXTRA_STEP,
        "Leader.add: without `self.replicate(HeartbeatDue())`": NEXT_HEARTBEAT,
        "CompactStore.commit: `self.applied - self.entries.start >= self.MOST_ENTRIES` for `self.applied - "
        "self.entries.start > self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "CompactStore.commit: `self.applied + self.entries.start` "
        "for `self.applied - self.entries.start`": SNAPSHOT_TIMING,
        "CompactStore.append: `covered >= 0` for `covered > 0`": NO_EFFECT,
        "CompactStore.install: without `if current: ...`": EXTRA_ELECTION,
        "CompactStore.install: without `self.follow()`": EXTRA_ELECTION,
        "CompactStore.install: `index > self.committed` for `current "
        "and index > self.committed`": SNAPSHOT_IS_COMMITTED,
        "CompactStore.install: `index >= self.committed` for `index > self.committed`": IDEMPOTENT,
    },
    "alternative 1": {
        "RaftNode.start: `1` for `0` (2)": ASSIGNED_LATER,
        "RaftNode.start: `1` for `0` (3)": ASSIGNED_LATER,
        "RaftNode.start: without `self.match_index: dict[str, int] = {}`": ASSIGNED_LATER,
        "RaftNode.start: without `self.prev_index: dict[str, int] = {}`": ASSIGNED_LATER,
        "RaftNode.start: without `self.table: dict[str, str] = {}`": ASSIGNED_LATER,
        "RaftNode.start: without `self.sessions: dict[str, list[Any]] = {}`": ASSIGNED_LATER,
        "RaftNode.term: `1` for `0`": TERMS_INCREASE,
        "RaftNode.term_of: `2` for `1`": "No entry has a negative term.",
        "RaftNode.adopt_term: `self.storage['term'] = term` one step later": SAME_HANDLER,
        "RaftNode.campaign: `2` for `1`": TERMS_INCREASE,
        "RaftNode.campaign: `self.storage['vote'] = (self.term, self.id)` one step later": SAME_HANDLER,
        "RaftNode.handle_vote_request: `self.storage['vote'] = (request.term, candidate)` one step later": SAME_HANDLER,
        "RaftNode.handle_vote_request: without `self.reset_timer()`": EXTRA_ELECTION,
        "RaftNode.tally: `self.adopt_term(vote.term) and vote.granted and (voter not in self.voters)` for "
        "`self.adopt_term(vote.term) and vote.granted and (voter not in self.voters) and (...`": LEADS_AGAIN,
        "RaftNode.handle_append: `message.prev_log_index > "
        "self.base` for `message.prev_log_index >= self.base`": SNAPSHOT_IS_COMMITTED,
        "RaftNode.handle_append: `AppendReply(self.term, type(False)(), self.end)` for `AppendReply(self.term, "
        "False, self.end)`": NO_EFFECT,
        "RaftNode.handle_append: `index >= self.base` for `index > self.base`": SNAPSHOT_IS_COMMITTED,
        "RaftNode.handle_append_reply: `2` for `1`": EXTRA_STEP,
        "RaftNode.handle_append_reply: `2` for `1` (2)": EXTRA_STEP,
        "RaftNode.handle_append_reply: without `break`": IDEMPOTENT,
        "RaftNode.handle_request: without `self.replicate(HeartbeatDue())`": NEXT_HEARTBEAT,
        "RaftNode.apply_up_to: `self.COMPACTS or self.last_applied - self.base >= self.MOST_ENTRIES` for "
        "`self.COMPACTS and self.last_applied - self.base >= self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "RaftNode.apply_up_to: `self.last_applied - self.base >= self.MOST_ENTRIES` for `self.COMPACTS and "
        "self.last_applied - self.base >= self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "RaftNode.apply_up_to: `self.COMPACTS` for `self.COMPACTS and self.last_applied - self.base >= "
        "self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "RaftNode.apply_up_to: `self.last_applied - self.base > self.MOST_ENTRIES` for `self.last_applied - "
        "self.base >= self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "RaftNode.apply_up_to: `self.last_applied + self.base` for `self.last_applied - self.base`": SNAPSHOT_TIMING,
        "RaftNode.compact: `self.base - 1` for `self.base + 1`": NO_EFFECT,
        "RaftNode.install_snapshot: without `self.reset_timer()`": EXTRA_ELECTION,
        "RaftNode.install_snapshot: `end >= self.commit_index` for `end > self.commit_index`": IDEMPOTENT,
    },
    "alternative 2": {
        "Follower.vote: `self.durable.vote == candidate` for "
        "`is_current and self.durable.vote == candidate`": "The node only repeats its vote.",
        "Follower.vote: without `if granted: ...`": EXTRA_ELECTION,
        "Follower.vote: without `self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)`": EXTRA_ELECTION,
        "Leader.campaign: `2` for `1`": TERMS_INCREASE,
        "Leader.count: `self.adopt_term(vote.term) and vote.granted and (not self.is_leader)` for "
        "`self.adopt_term(vote.term) and vote.granted and self.voters and (not self.is_lea...`": WAS_CANDIDATE,
        "Leader.count: `self.adopt_term(vote.term) and vote.granted and self.voters` for "
        "`self.adopt_term(vote.term) and vote.granted and self.voters and (not self.is_lea...`": LEADS_AGAIN,
        "Leader.count: `Request(type(self.id)(), self.durable.term, '')` for `Request(self.id, self.durable.term, "
        "'')`": NO_OP_CONTENT,
        "Leader.count: `Request(self.id, type(self.durable.term)(), '')` for `Request(self.id, self.durable.term, "
        "'')`": NO_OP_CONTENT,
        "Leader.count: `Request(self.id, self.durable.term, type('')())` for `Request(self.id, self.durable.term, "
        "'')`": NO_OP_CONTENT,
        "Store.adopt_term: `not self.is_leader` for `was_leader and (not self.is_leader)`": CLIENT_RETRIES,
        "Store.adopt_term: without `for address in self.waiting.values(): ...`": CLIENT_RETRIES,
        "Store.adopt_term: without `self.send(address, NotLeader())`": CLIENT_RETRIES,
        "CompactStore.advance: `len(self.log_.entries) >= 2 * self.MOST_ENTRIES` for `len(self.log_.entries) > 2 *"
        " self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "CompactStore.advance: `3` for `2`": SNAPSHOT_TIMING,
        "CompactStore.handle_append: without "
        "`self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)`": EXTRA_ELECTION,
        "CompactStore.install_snapshot: without "
        "`self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)`": EXTRA_ELECTION,
        "CompactStore.install_snapshot: `message.last_included_index >= self.committed` for "
        "`message.last_included_index > self.committed`": IDEMPOTENT,
    },
    "alternative 3": {
        "Leader.track: without `self.observe(reply.term)`": LATER_REJECTION,
        "Follower.start: `1` for `0`": TERMS_INCREASE,
        "Follower.start: `True` for `False` (2)": "The first election begins one timeout later.",
        "Follower.save_ballot: `self.storage['ballot'] = (term, choice)` one step later": SAME_HANDLER,
        "Follower.save_journal: `self.storage['journal'] = journal` one step later": SAME_HANDLER,
        "Follower.observe: without `self.supporters = set()`": NOT_LEADER,
        "Follower.accepts_leader: without `self.supporters = set()`": NOT_LEADER,
        "Follower.reject: `AppendReply(self.term, type(False)(), self.journal.last_index)` for "
        "`AppendReply(self.term, False, self.journal.last_index)`": NO_EFFECT,
        "Follower.answer_candidate: without `self.skips_tick = True`": EXTRA_ELECTION,
        "Follower.answer_candidate: `self.choice == candidate` for "
        "`is_eligible and self.choice == candidate`": "The node only repeats its vote.",
        "Follower.answer_leader: `previous <= self.journal.start` for "
        "`previous < self.journal.start`": SNAPSHOT_IS_COMMITTED,
        "Follower.answer_leader: `index >= self.journal.start` for `index > self.journal.start`": SNAPSHOT_IS_COMMITTED,
        "Leader.tick: `2` for `1`": TERMS_INCREASE,
        "Leader.tally: `vote.granted and vote.term == self.term` for "
        "`self.supporters and vote.granted and (vote.term == self.term)`": LEADS_AGAIN,
        "Leader.take_office: without `self.supporters = set()`": LEADS_AGAIN,
        "Leader.take_office: `Cursor(type(self.journal.last_index)(), 0)` for "
        "`Cursor(self.journal.last_index, 0)`": "A new leader sends its whole log or its snapshot at first.",
        "Leader.take_office: `Cursor(self.journal.last_index, type(0)())` for "
        "`Cursor(self.journal.last_index, 0)`": NO_EFFECT,
        "Leader.track: `2` for `1`": EXTRA_STEP,
        "Leader.submit: without `self.update_all()`": NEXT_HEARTBEAT,
        "CompactStore.advance: `self.commit_index - self.journal.start >= self.MOST_ENTRIES` for "
        "`self.commit_index - self.journal.start > self.MOST_ENTRIES`": SNAPSHOT_TIMING,
        "CompactStore.advance: `self.commit_index + self.journal.start` for "
        "`self.commit_index - self.journal.start`": SNAPSHOT_TIMING,
        "CompactStore.install: without `self.reject(leader)`": "A follower may ignore a snapshot from an earlier term.",
        "CompactStore.install: `index >= self.commit_index` for `index > self.commit_index`": IDEMPOTENT,
    },
}
