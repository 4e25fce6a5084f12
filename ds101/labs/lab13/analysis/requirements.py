"""The rules that the modules of this package check, as a report states them."""

from dataclasses import replace

from ds101.checks.result import Requirement
from ds101.labs.lab13.harness import NO_COMPACTION
from ds101.labs.ruled_out import RuledOut
from ds101.trials.trial import Settings

# Terms and elections
CURRENT_TERM = Requirement(
    "A node adopts a higher term from a leader or a candidate, and sends its current term in its own messages.",
    "Does every handler check the term of its message first, and does a leader or a candidate then step down? Is each "
    "new term stored before the node sends it?",
)
ONE_VOTE = Requirement(
    "A node votes for at most one candidate per term, counting a vote for itself.",
    "Are the term and the vote stored in one write, or else the term first, and restored after a crash? Does a "
    "candidate move to a new term and record its vote for itself?",
)
GRANTS_VOTE = Requirement(
    "In each term, a node votes for the first candidate whose log is at least as up to date as its own.",
    "Do you compare the last terms before the lengths, and accept an equal log? When the node adopts a higher term, "
    "what happens to its earlier vote?",
)
REFUSES_STALE_CANDIDATE = Requirement(
    "A node does not vote for a candidate from an earlier term.",
    "Do you compare the request's term with the node's own before you grant a vote? Do the term and the vote survive "
    "any crash, because you store them in one write, or else the term first?",
)
ELECTION_RESTRICTION = Requirement(
    "A node never votes for a candidate whose log is less up to date than its own.",
    "When you compare the last entries of two logs, do you compare the term or the index first? Does the node still "
    "have all of its entries, even after a crash?",
)
DESCRIBES_OWN_LOG = Requirement(
    "A vote request gives the index and the term of the last entry that the candidate has stored.",
    "Which values do you pass to RequestVote, and in which order? Could a crash or a delayed message have removed "
    "entries that the node had stored?",
)
LEADS_WITH_MAJORITY = Requirement(
    "A node acts as the leader of a term only after a majority has voted for it in that term.",
    "Does your count include refusals, duplicates or votes from another term? Can a node send AppendEntries after its "
    "term or its role has changed?",
)
ONE_LEADER = Requirement(
    "There is at most one leader per term.",
    "Did a node vote for both, perhaps across a crash, or did one of them miscount its votes? Can a node that is not "
    "the leader send AppendEntries?",
)
WAITS_FOR_TIMEOUT = Requirement(
    "After hearing from the current leader, a node waits at least the minimum timeout before it campaigns.",
    "Does every AppendEntries of the current term reset the election timer, even one that fails the consistency "
    "check? Does the delay come from self.ELECTION_TIMEOUT?",
)

# The follower's log
ACKNOWLEDGES = Requirement(
    "A node replies to each AppendEntries or InstallSnapshot from the current leader right away.",
    "Does every path through the handler send an AppendReply, even for a heartbeat, a duplicate or a failed "
    "consistency check?",
)
REJECTS_STALE_LEADER = Requirement(
    "A node accepts entries only from the leader of its current term.",
    "Do you compare the message's term with the node's own before you accept it? Does the node adopt every higher "
    "term, and still know it after a crash?",
)
CHECKS_CONSISTENCY = Requirement(
    "A follower accepts entries only if its log has the preceding entry, with the same index and term.",
    "Does your consistency check compare the term at prev_log_index, even if there are no entries? Did an earlier "
    "message leave entries in the log that it should have deleted?",
)
ACCEPTS_ENTRIES = Requirement(
    "A follower accepts the current leader's entries if its log has the preceding entry.",
    "Does your consistency check look at the right index, including index 0? When an earlier message conflicted with "
    "the log, did you replace the conflicting entries?",
)
KEEPS_ENTRIES = Requirement(
    "A node keeps the entries that it has stored, unless a leader sends entries that conflict with them.",
    "Does a delayed message, which merely leaves out later entries, shorten your log? Is every accepted entry in "
    "storage before you acknowledge it, and loaded after a crash?",
)
REPORTS_MATCH = Requirement(
    "A successful AppendReply gives the index at which the leader's message ends.",
    "Up to which index does this message prove that the two logs match? Can your log be longer than that?",
)
ACCEPTS_SNAPSHOT = Requirement(
    "A follower acknowledges each snapshot of the current leader, up to its last included index.",
    "What does your node reply to a snapshot that it has no need to install? Which index does that reply carry?",
)
CONTINUES_SNAPSHOT = Requirement(
    "Once a node has acknowledged a snapshot, its log ends with the snapshot's last entry or with a later one that "
    "follows from it.",
    "Is the snapshot stored? Does the node keep later entries only if its own entry at the snapshot's last index had "
    "the same term? If no entries remain, does it use the snapshot's index and term as the end of its log?",
)

# The leader's log and the commit index
LOG_MATCHING = Requirement(
    "Two entries with the same index and term have the same request and the same predecessor.",
    "Do prev_log_index and prev_log_term describe the entry just before the ones that you send? Can a leader change "
    "or lose an entry after it has sent it?",
)
LEADER_COMPLETENESS = Requirement(
    "A leader has every committed entry, at the same index and with the same term.",
    "Does the message describe the leader's log correctly? If so, was the entry committed too early, or did a node "
    "that stored it lose it or vote for a less up-to-date log?",
)
SENDS_OWN_LOG = Requirement(
    "The indexes and terms that a node sends agree with the entries that it has stored.",
    "Is each term in this message the term of that log entry, or the node's current term? Could a crash have undone a "
    "change to the log, or could the node have changed its log on its own?",
)
COMMITS_ON_MAJORITY = Requirement(
    "A leader commits an entry only when a majority of all nodes is known to store it.",
    "Which acknowledgments did the leader count, are they all from its current term, and how many make a majority? As "
    "a follower, did it advance its commit index past the entries that it had matched?",
)
COMMITS_OWN_TERM = Requirement(
    "A leader commits by counting copies only for an entry from its own term.",
    "From which term is the entry at the new commit index? As a follower, did the node advance its commit index past "
    "the entries that it had matched?",
)

# Clients
REDIRECTS = Requirement(
    "A node that is not the leader answers a request with NotLeader.",
    "What does a follower or a candidate send when it receives a Request? Does a leader step down as soon as it "
    "adopts a higher term?",
)
NO_FORWARDING = RuledOut(
    "This lab rules out forwarding and queuing requests: a node that is not the leader replies NotLeader.",
    "Reply NotLeader in the handler that receives the request. The client then tries another node.",
)
REPLIES_AFTER_COMMIT = Requirement(
    "A node sends a Reply only after that request has been committed, even for a read.",
    "Which event triggers the Reply? If another leader overwrites the entry, can its client receive the result of a "
    "different request?",
)
# A bug can break this rule too, and a run does not show which it was. The wording therefore fits both.
READS_THROUGH_LOG = RuledOut(
    "This lab rules out answering a read before its own log entry is committed, even where a read index or a lease "
    "would make that safe.",
    "Does each read go into the log, like a write? When you apply an entry, do you reply only to the request with its "
    "client and number? Another leader may have put a different request at the same index.",
)
CORRECT_RESULT = Requirement(
    "A Reply has the result of applying each committed request once, in log order.",
    "What happens if a request is in the log twice, perhaps after a later one from the same client? Does every node "
    "apply each committed entry, and save its result for a retry?",
)
LINEARIZABLE = Requirement(
    "Each request takes effect once, at a single instant between its first transmission and its first Reply.",
    "Does each log entry hold the client's request unchanged? Can a node answer from its own state without committing "
    "the request first?",
)

# Progress
CATCHES_UP = Requirement(
    "Without faults, every follower that replies soon has all of the leader's entries.",
    "When a follower rejects entries, what does the leader send next, and does that always get closer to a match? Can "
    "a delayed reply undo that progress?",
    is_progress=True,
)
REPLICATES_REQUESTS = Requirement(
    "A leader appends each request that it receives to its log, and sends it to its followers.",
    "Does every request become an entry, even a read or a retry? Which entries does the next AppendEntries carry?",
)
ANNOUNCES_COMMIT = Requirement(
    "Once a majority stores an entry from the leader's term, the leader announces that it is committed.",
    "When does the leader recompute its commit index, and does it count its own copy? Which value does it send as "
    "leader_commit?",
    is_progress=True,
)
LEADER_REPLIES = Requirement(
    "A leader whose followers acknowledge its entries replies to every request, even a retry.",
    "Does the leader reply to the sender of the latest attempt, even if the request is a duplicate? If the request is "
    "in an entry from an earlier term, what will commit it?",
    is_progress=True,
)
MAJORITY_REPLIES = Requirement(
    "Starting 20 maximum election timeouts after the last fault, a running majority answers every request.",
    "Is there a leader, and if so, which entry is it unable to commit? Once a request is applied, does its latest "
    "attempt get a Reply, even if it is a retry?",
    is_progress=True,
)
CONNECTED_MAJORITY_REPLIES = Requirement(
    "A running, connected majority answers every request within a minute, even if it cannot reach the other nodes.",
    "Do these nodes elect a leader, and does it keep its role for long enough to repair a long log? Which entry is it "
    "unable to commit? Does a retry get a Reply too?",
    is_progress=True,
)

# In task 4, the code of the earlier tasks usually works, and these rules break because of snapshots.
SNAPSHOT_HINTS = {
    ACCEPTS_ENTRIES: "What does your consistency check do if the node's snapshot already covers the preceding entry? "
    "Does the node install each snapshot that it needs, but none that is older than its own state?",
    CHECKS_CONSISTENCY: "When you skip the entries that a snapshot covers, do you still check the rest against the "
    "log? Which entries may remain after a snapshot is installed?",
    KEEPS_ENTRIES: "Does the node install a snapshot that it needs, and leave its log alone if the snapshot is older "
    "than its own state? What is in storage if it crashes between two assignments?",
    REPORTS_MATCH: "Up to which index does this message prove that the two logs match? Is that index still right "
    "after you skip the entries that a snapshot covers?",
    SENDS_OWN_LOG: "Does a snapshot record the index and the term of the last entry that it covers? What does the "
    "leader send if it has discarded the preceding entry?",
    CORRECT_RESULT: "Does a snapshot contain the values and the deduplication table as of exactly its last index? Are "
    "they restored after an installation and after a crash, even one between two assignments to "
    "storage?",
    CATCHES_UP: "What does the leader send if it has discarded the entries that a follower lacks? Does the follower "
    "install that snapshot, and where does the leader continue afterward?",
    MAJORITY_REPLIES: "Do these nodes elect a leader? If so, how does a node that fell far behind get the entries that "
    "the leader has discarded? After a node restores a snapshot, does it continue applying entries "
    "from the right index?",
}
SNAPSHOT_HINTS[CONNECTED_MAJORITY_REPLIES] = SNAPSHOT_HINTS[MAJORITY_REPLIES]


def for_task(rule: Requirement, settings: Settings) -> Requirement:
    """Return a rule with the hint that fits the task of a run with these settings."""
    if settings["MOST_ENTRIES"] < NO_COMPACTION and rule in SNAPSHOT_HINTS:
        return replace(rule, hint=SNAPSHOT_HINTS[rule])
    return rule
