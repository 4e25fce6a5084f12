"""What the handout of lab03 states."""

from functools import partial
from math import isclose

from autograder.mutants import listed
from ds101.event_pairs import messages
from ds101.labs.lab03.analysis.checks import _gaps
from ds101.labs.lab03.analysis.timeline import Timeline, news_of
from ds101.trials.faults.fault_timeline import longest_delay
from ds101.world.faults import Link, Partition, StaleLink, TimedLink
from handouts import Claim

TASKS = {
    "FixedDetector": ("completeness", "accuracy"),
    "AdaptiveDetector": ("eventual accuracy", "bounded detection time"),
    "Prober": ("probe completeness", "indirect probes", "message complexity"),
    "Swim": ("dissemination", "refutation", "convergence", "probing with news"),
}
HEARTBEATS, PROBES = ("FixedDetector", "AdaptiveDetector"), ("Prober", "Swim")


def on_timeline(condition):
    return lambda run: condition(run.analysis(Timeline))


def has_fault(condition):
    return on_timeline(lambda line: any(condition(fault) for fault, _ in line.links.values()))


def has_event(kind):
    return lambda run: any(event.kind == kind for event in run.trace)


def has_period(seconds):
    return lambda run: run.settings["PERIOD"] == seconds


def has_timeout(rounds):
    return lambda run: isclose(run.settings["TIMEOUT"], rounds * run.settings["PERIOD"])


def asks_helpers(count):
    return lambda run: run.settings["HELPERS"] == count < len(run.classes) - 2 and any(run.sent("PingRequest"))


def all_revise_all_verdicts(line):
    return all([verdict for _, verdict in line.verdicts[pair][:3]] == [False, True, False] for pair in line.pairs)


def all_probe_indirectly(line):
    """Return whether every node has answered a helper, and has been one."""
    answers = [send for send in line.sends if send.type == "Ack" and send.body["origin"] != send.dst]
    return {send.src for send in answers} == {send.dst for send in answers} == set(line.nodes)


def has_slow_healthy_link(line):
    slow = (end for send, end in messages(line.run.trace) if 0.09 < (end.at - send.at) / line.period <= 0.1)
    return any(line.run.faults.undisturbed(0, end.at) for end in slow)


def long_silences_before_watched_one(line, *, rounds, is_watched):
    """Count the silences of over `rounds` that precede one in which the node runs for that long."""
    most, counts = 0, dict.fromkeys(line.pairs, 0)
    for gap in _gaps(line):
        if gap.end - gap.begin > (limit := rounds * line.period):
            is_running = line.is_up(gap.node, gap.begin, gap.begin + limit)
            most = max(most, counts[gap.node, gap.peer] * is_running)
            counts[gap.node, gap.peer] += is_running or not is_watched
    return most


def outgrows(rounds, *, is_watched):
    """Return whether a timeout that is limited to this many rounds would be too short, and be seen to expire."""

    def is_reached(line):
        count = long_silences_before_watched_one(line, rounds=rounds, is_watched=is_watched)
        return line.run.settings["TIMEOUT"] / line.period + count > rounds

    return on_timeline(is_reached)


def restarts_after_false_suspicion(line):
    return any(gap.mistakes and gap.end == line.restarted.get(gap.node) for gap in _gaps(line))


def is_suspected_in_later_incarnation_after_restart(line):
    received = (event for event in line.run.trace if event.kind == "deliver" and news_of(event))
    after_restart = (event for event in received if event.at > line.restarted.get(event.node, line.end))
    return any(number and suspected for number, suspected in (news_of(event)[event.node] for event in after_restart))


def is_copying(fault):
    return isinstance(fault, StaleLink | TimedLink)


def has_lasting_outage(line):
    lasting = [
        node for node in line.nodes if any(span.end - span.begin > 20 * line.period for span in line.outages(node))
    ]
    return line.run.settings["HELPERS"] == 1 and len(lasting) == 6


def has_simultaneous_restarts(run):
    times = [event.at for event in run.trace if event.kind == "restart"]
    return len(set(times)) < len(times)


def of_twelve(condition):
    return on_timeline(lambda line: len(line.nodes) == 12 and condition(line))


NODES, LINKS = "2 to 12 nodes", "A faulty link may lose, delay or reorder messages, in one or both directions"
PERIOD, TIMEOUT = "PERIOD is 0.05 to 2 seconds", "TIMEOUT is 3 to 8 times PERIOD"
HELPERS, DOWN = "The checks vary it from 1 to 3", "A node is down while it is crashed or paused"
CAP, COST = "however large k becomes", "at most 3 messages per round, or 3 + 4 × HELPERS during faults"
LARGEST = {"PERIOD": 2.0, "TIMEOUT": 16.0, "HELPERS": 3}

SITUATIONS = [
    (NODES, "2 nodes", (*HEARTBEATS, "Swim"), lambda run: len(run.classes) == 2),
    (NODES, "12 nodes that revise every verdict", TASKS, of_twelve(all_revise_all_verdicts)),
    (NODES, "12 nodes with the largest settings", TASKS, of_twelve(lambda line: line.run.settings == LARGEST)),
    (NODES, "12 helpers and targets", PROBES, of_twelve(all_probe_indirectly)),
    ("it may stay down forever", "11 of 12 stay down", TASKS, of_twelve(lambda line: len(line.run.down) == 11)),
    *((PERIOD, f"a period of {seconds} s", TASKS, has_period(seconds)) for seconds in (0.05, 2)),
    *((TIMEOUT, f"a timeout of {rounds} rounds", HEARTBEATS, has_timeout(rounds)) for rounds in (3, 8)),
    *((HELPERS, f"{count} of more possible helpers", PROBES, asks_helpers(count)) for count in (1, 3)),
    *((DOWN, f"a {kind}", TASKS, has_event(kind)) for kind in ("restart", "resume")),
    (LINKS, "a link that is cut", TASKS, has_fault(lambda fault: isinstance(fault, Partition) and not fault.one_way)),
    (LINKS, "a one-way cut", TASKS, has_fault(lambda fault: isinstance(fault, Partition) and fault.one_way)),
    (LINKS, "lost messages", TASKS, has_fault(lambda fault: isinstance(fault, Link) and fault.loss)),
    (LINKS, "delayed messages", TASKS, has_fault(longest_delay)),
    (LINKS, "reordered messages", TASKS, has_fault(lambda fault: isinstance(fault, Link) and fault.reorder)),
    ("a copy of an old message may arrive again", "old copies", TASKS, has_fault(is_copying)),
    (
        "A healthy link delivers every message within a tenth of a round",
        "healthy links that take almost that long",
        TASKS,
        on_timeline(has_slow_healthy_link),
    ),
    (CAP, "a limit of 150 rounds is too low", ["AdaptiveDetector"], outgrows(150, is_watched=False)),
    (CAP, "a limit of 30 counted rounds is too low", ["AdaptiveDetector"], outgrows(30, is_watched=True)),
    (
        "Every timeout begins at TIMEOUT after a start or restart",
        "a restart after a false suspicion",
        ["AdaptiveDetector"],
        on_timeline(restarts_after_false_suspicion),
    ),
    (
        "every suspicion about yourself that you have received since your latest start",
        "a restarted node hears a suspicion of a later incarnation",
        ["Swim"],
        on_timeline(is_suspected_in_later_incarnation_after_restart),
    ),
    (
        COST,
        "12 nodes run for 20 rounds before the first fault",
        PROBES,
        of_twelve(lambda line: line.run.faults.undisturbed(0, 20 * line.period)),
    ),
    (DOWN, "two nodes restart at the same instant", TASKS, has_simultaneous_restarts),
]

bug = partial(listed, "lab03", alone=True)
DOUBLE, GROW = "self.timeouts[peer] *= 2", "self.allowed[peer] *= self.GROWTH"
BUGS = {
    "FixedDetector: 12 nodes that revise every verdict": bug(
        "ten watched peers",
        {"self.suspect(timer.peer)": "timer.peer in self.peers[10:] or self.suspect(timer.peer)"},
        "completeness",
    ),
    "FixedDetector: 12 nodes with the largest settings": bug(
        "at most 15 seconds", {"return self.TIMEOUT": "return min(15, self.TIMEOUT)"}, "accuracy"
    ),
    "AdaptiveDetector: 12 nodes that revise every verdict": bug(
        "ten growing timeouts", {DOUBLE: f"if peer in self.peers[:10]: {DOUBLE}"}, "eventual accuracy"
    ),
    "AdaptiveDetector: a limit of 150 rounds is too low": bug(
        "at most five minutes", {DOUBLE: "self.timeouts[peer] = min(2 * self.timeouts[peer], 300)"}, "eventual accuracy"
    ),
    "AdaptiveDetector: a limit of 30 counted rounds is too low": bug(
        "at most 30 missed rounds",
        {GROW: "self.allowed[peer] = min(30, 2 * self.allowed[peer])"},
        "eventual accuracy",
        design="alternative_2",
    ),
    "Prober: 12 helpers and targets": bug(
        "help with ten targets",
        {"self.send(request.target, ": "request.target in self.peers[10:] or self.send(request.target, "},
        "indirect probes",
    ),
    "Prober: 11 of 12 stay down": bug(
        "eight suspects",
        {"self.suspect(target)": "sum(map(self.is_suspected, self.peers)) > 7 or self.suspect(target)"},
        "probe completeness",
    ),
    "Swim: 12 nodes that revise every verdict": bug(
        "ten failed probes", {"if not answered:": "if not answered and target in self.peers[:10]:"}, "probing with news"
    ),
    "Swim: 3 of more possible helpers": bug(
        "three means all",
        {"self.table = dict": "self.HELPERS *= 1 if self.HELPERS < 3 else 4\n        self.table = dict"},
        "probing with news",
    ),
}

CELLS = [(quote, f"{task}: {name}", TASKS[task], test) for quote, name, tasks, test in SITUATIONS for task in tasks]
CLAIMS = [Claim(*cell, bug=BUGS.get(cell[1])) for cell in CELLS]
# Two nodes have no helpers, so they cannot exercise the other properties of Prober.
CLAIMS.append(Claim(NODES, "Prober: 2 nodes", ["probe completeness"], lambda run: len(run.classes) == 2))
CLAIMS.append(
    Claim(
        COST,
        "half of 12 nodes are down for 20 rounds, with one helper",
        ["message complexity", "probing with news"],
        of_twelve(has_lasting_outage),
    )
)

UNTESTED = dict.fromkeys(
    ("up to two rounds late", "Over any 20 rounds, send each peer at most two messages per round"),
    "This limits the solution, and applies to every trial.",
)
