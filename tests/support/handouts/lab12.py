"""What the handout of lab12 states."""

from collections import Counter
from functools import partial
from itertools import product

from autograder.mutants import lab12 as edit
from autograder.mutants.lab12 import COMPLEXITY, COUNTING, MONOTONICITY, ONE_VOTE, STABILITY, TIMEOUT, mutant
from ds101.labs.lab12.analysis import MAX_EQUAL_TIMEOUTS, MESSAGES, RESTART_IN_NEW_TERM, stable_period
from ds101.labs.lab12.given import LOGS, Member
from ds101.labs.lab12.harness import HarnessPeer
from handouts import Claim

# Leader stability also checks a node among test peers, but it reports that it holds only for a whole cluster.
RAFT = (ONE_VOTE, edit.RESTRICTION, MONOTONICITY, edit.QUORUM, edit.ONE_LEADER, TIMEOUT)
PARTS = {"Voter": (edit.GRANTING, edit.LOG_COMPARISON), "Candidate": (COUNTING,), "Raft": RAFT}
CLUSTER = (*RAFT, STABILITY, COMPLEXITY)
ROLES = ("follower", "candidate", "leader")
TIMEOUTS = ((0.03, 0.06), (0.03, 0.09), (3.0, 6.0), (3.0, 9.0))
TIMING = "The minimum election timeout is between 30 ms and 3 s, and the maximum is two to three times as long."
TRAFFIC = "n nodes send at most 2(n − 1) messages per heartbeat interval"
LARGE_TERM = 2**16
KNOWS_LEADER = {
    edit.LOAD: f"{edit.LOAD}\n        self.leader = None",
    edit.FOLLOW: f"            self.leader = leader\n{edit.FOLLOW}",
}
SHORTEST = "self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT[0])"
BUGS = {
    "five nodes recover: Clocks may show different times": mutant(
        "compares clocks: a follower ignores a heartbeat whose timestamp is old",
        {
            "class Voter(": "class Stamped(Heartbeat):\n    at: float\n\n\nclass Voter(",
            "self.broadcast(Heartbeat(self.term))": "self.broadcast(Stamped(self.term, self.now()))",
            "if heartbeat.term == self.term:": "if heartbeat.term == self.term and "
            'self.now() - getattr(heartbeat, "at", self.now()) < 20 * self.ELECTION_TIMEOUT[1]:',
        },
        STABILITY,
    ),
    "5 nodes without [], timeouts (3.0, 9.0)": mutant(
        "caps the interval: the more peers a leader has, the lower its cap on the heartbeat interval",
        {"after=self.HEARTBEAT_INTERVAL)": "after=min(self.HEARTBEAT_INTERVAL, 3.4 / len(self.peers)))"},
        COMPLEXITY,
    ),
    "Candidate of 5 in a large term": mutant(
        "short terms: a candidate compares only 16 bits of a vote's term",
        {edit.COUNT: "vote.term % 2**16 == self.term and vote.granted"},
        COUNTING,
    ),
    "many timeouts after Heartbeat": mutant(
        "fixed timeout after a heartbeat: all followers start their elections together",
        {edit.FOLLOW: edit.FOLLOW.replace("self.await_leader()", SHORTEST)},
        TIMEOUT,
    ),
    "many timeouts after RequestVote": mutant(
        "fixed timeout after a vote: all voters start their elections together",
        {f"{edit.STORE_GRANT}            self.await_leader()": f"{edit.STORE_GRANT}            {SHORTEST}"},
        TIMEOUT,
    ),
    "a follower gets a stale RequestVote": mutant(
        "grants stale requests after a heartbeat: only a node without a leader checks the term",
        KNOWS_LEADER | {"request.term == self.term and ": "bool(request.term == self.term or self.leader) and "},
        STABILITY,
    ),
    "a follower gets a newer Heartbeat": mutant(
        "skips the former leader: the next election does not ask it for its vote",
        KNOWS_LEADER
        | {
            edit.REQUEST: "        for peer in sorted(set(self.peers) - {self.leader}):\n"
            "            self.send(peer, RequestVote(self.term, self.last_log_index, self.last_log_term))\n"
            "        self.leader = None\n"
        },
        STABILITY,
    ),
}


def claim(quote, situation, properties, is_reached, *arguments):
    return Claim(quote, situation, properties, partial(is_reached, *arguments), bug=BUGS.get(situation))


def student_events(run):
    """Return the events of the student's nodes, each with the role and the term that its node had before."""
    states = {
        name: ("follower", Member.FIRST_TERM) for name in run.classes if not issubclass(run.classes[name], HarnessPeer)
    }
    events = []
    for event in (event for event in run.trace if event.node in states):
        role, term = states[event.node]
        events.append((event, role, term))
        if event.kind == "restart":
            states[event.node] = "follower", term
        elif event.kind == "send" and event.type in ("RequestVote", "Heartbeat"):
            states[event.node] = "leader" if event.type == "Heartbeat" else "candidate", event.body["term"]
        elif (
            event.kind == "deliver"
            and event.type in MESSAGES
            and event.body["term"] + (event.type == "Heartbeat") > term
        ):
            states[event.node] = "follower", event.body["term"]
    return events


def receives(role, message_type, sign, run):
    return any(
        (event.kind, event.type, its_role) == ("deliver", message_type, role) and sign * (event.body["term"] - term) > 0
        for event, its_role, term in run.analysis(student_events)
    )


def suffers(role, fault, run):
    return any((event.kind, its_role) == (fault, role) for event, its_role, _ in run.analysis(student_events))


def crashes_in_new_term(message_type, run):
    events = run.analysis(student_events)
    higher = {event.id for event, _, term in events if event.type == message_type and event.body["term"] > term}
    return any(event.kind == "crash" and event.cause in higher for event, _, _ in events)


def compares_logs(signs, run):
    logs = [
        (LOGS[event.src], LOGS[event.node])
        for event, _, _ in run.analysis(student_events)
        if event.type == "RequestVote" and event.kind == "deliver"
    ]
    return any(signs == (_sign(theirs.term - own.term), _sign(theirs.index - own.index)) for theirs, own in logs)


def _sign(number):
    return (number > 0) - (number < 0)


def succeeds(part, run, min_term=0):
    """Return whether the student's node granted a vote and, unless it is only a voter, also won an election."""
    sends = [event for event, _, term in run.analysis(student_events) if event.kind == "send" and term >= min_term]
    has_won = any(send.type == "Heartbeat" for send in sends)
    return any(send.body.get("granted") for send in sends) and (part == "Voter" or has_won)


def has_large_term(part, n, run):
    return len(run.classes) == n and succeeds(part, run, LARGE_TERM)


def has_timeouts(part, timeouts, run):
    return tuple(run.settings["ELECTION_TIMEOUT"]) == timeouts and succeeds(part, run)


def keeps_timing_out(reason, run):
    """Count the elections whose previous reset of the timer was caused by this type of message or timer."""
    handlers, resets, counts = {}, {}, Counter()
    for event, _, _ in run.analysis(student_events):
        handlers[event.id] = event.type
        if event.type == "ElectionTimeout" and event.kind == "set":
            resets[event.node] = handlers.get(event.cause)
        elif event.type == "ElectionTimeout" and event.kind == "fire":
            counts[event.node] += resets[event.node] == reason
    return max(counts.values(), default=0) >= MAX_EQUAL_TIMEOUTS


def is_stable(n, down, timeouts, run):
    """Return whether a leader was stable after faults, with the longest delays and heartbeat interval."""
    shortest, longest = run.settings["ELECTION_TIMEOUT"]
    period = run.analysis(stable_period)
    is_slow = period and period.longest_delay > 0.095 * shortest and period.interval > 0.33 * shortest
    return is_slow and (len(run.classes), run.down) == (n, down) and timeouts in ("any", (shortest, longest))


def campaigns_after_restart(run):
    return "SUBJECT" in run.settings and RESTART_IN_NEW_TERM.is_reached(run)


def has_fault(kind, field, run):
    has_begun = any(event.kind == kind and (not field or event.body.get(field)) for event in run.trace)
    return has_begun and len(run.classes) == 5 and run.analysis(stable_period)


FAULTS = {
    "Any node may pause": ("pause", ""),
    "crash and restart": ("restart", ""),
    "may lose": ("link", "loss"),
    "duplicate, reorder": ("link", "duplicate"),
    "reorder and delay": ("link", "reorder"),
    "delay messages": ("link", "delay"),
    "can arrive many terms later": ("link", "stale"),
    "possibly in one direction only": ("partition", "one_way"),
    "Clocks may show different times": ("skew", ""),
}
CLUSTERS = [(n, set(down), "any") for n, down in ((3, ()), (3, ["n1"]), (4, ()), (4, ["n1"]), (5, ["n1", "n4"]))]
CLUSTERS += [(5, set(), (0.03, 0.06)), (5, set(), (3.0, 9.0))]
CLAIMS = [
    *(claim(quote, f"five nodes recover: {quote}", CLUSTER, has_fault, *fault) for quote, fault in FAULTS.items()),
    *(
        claim(TRAFFIC, f"{n} nodes without {sorted(down)}, timeouts {timeouts}", CLUSTER, is_stable, n, down, timeouts)
        for n, down, timeouts in CLUSTERS
    ),
    *(
        claim(TIMING, f"{part} with timeouts {timeouts}", PARTS[part], has_timeouts, part, timeouts)
        for part, timeouts in product(("Candidate", "Raft"), TIMEOUTS)
    ),
    *(
        claim("Terms can grow large", f"{part} of {n} in a large term", PARTS[part], has_large_term, part, n)
        for part, n in product(PARTS, (3, 4, 5))
    ),
    *(
        claim("can arrive many terms later", f"a {role} gets a {age} {name}", RAFT, receives, role, name, sign)
        for role, name, (age, sign) in product(ROLES, MESSAGES, (("stale", -1), ("newer", 1)))
    ),
    *(
        claim("Any node may pause, or crash", f"a {fault} of {part} as a {role}", PARTS[part], suffers, role, fault)
        for fault in ("crash", "pause")
        for part in PARTS
        for role in (ROLES[:1] if part == "Voter" else ROLES)
    ),
    *(
        claim("in the middle of a handler", f"a crash during a newer {name}", RAFT, crashes_in_new_term, name)
        for name in MESSAGES
    ),
    *(
        claim(
            "at least as up to date", f"{part} compares logs that differ by {signs}", PARTS[part], compares_logs, signs
        )
        for part, signs in product(("Voter", "Raft"), ((1, -1), (0, 1), (0, 0), (0, -1), (-1, 1)))
    ),
    *(
        claim("after a random timeout", f"many timeouts after {reason}", [TIMEOUT], keeps_timing_out, reason)
        for reason in ("ElectionTimeout", "Heartbeat", "RequestVote")
    ),
    claim("even after a crash", "an election follows a restart", RAFT, campaigns_after_restart),
]
UNTESTED = {"Its election timeouts are 1.5 to 3 seconds": "This describes the panel."}
