"""Choose the conditions and the functions that the explanation of a stall shows."""

import ast
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from math import log10
from typing import NamedTuple

from ds101.debugger.line_tracer import Line
from ds101.event import TRIGGERS, Event
from ds101.text import counted, truncate
from ds101.trials.stalls.branches import condition_at, skipped_effects
from ds101.trials.stalls.observation import Observation, Test
from ds101.trials.stalls.period import Period, name_list, nodes_by_text
from ds101.trials.stalls.traffic import Fact

MAX_CONDITIONS = 5
LEADING_CONDITIONS = 2  # These come before the lines of lost messages and idle timers.
USUAL = 0.75  # A node that acts this rarely may still never get far enough.
MAX_VALUES = 150  # characters


class Obstacle(NamedTuple):
    """A condition that nearly always had one outcome at some nodes, and thereby skipped code that has an effect."""

    line: Line
    was_entered: bool
    tests: dict[str, Test]  # By node.
    exceptions: int  # The number of evaluations with the other outcome, at the first of these nodes.

    @property
    def names(self) -> list[str]:
        """The variables that its values begin with, most of which are attributes."""
        labels = (label for test in self.tests.values() for label in test.values)
        return list(dict.fromkeys(re.split(r"[.\[()]", label.removeprefix("len("))[0] for label in labels))


class Highlight(NamedTuple):
    """A line whose function is worth showing, with the fact to state beside it, which may be empty."""

    line: Line
    fact: str = ""


def obstacles_in(period: Period, observation: Observation, lost: Sequence[Fact]) -> list[Obstacle]:
    """Return the conditions that kept a node from acting, the most suspicious one first.

    Most conditions are innocent. One is suspicious if it keeps suppressing a message that the node no longer sends.
    """
    by_outcome: dict[tuple[Line, bool], dict[str, Test]] = defaultdict(dict)
    for (line, node), outcomes in observation.tests.items():
        for outcome, test in outcomes.items():
            by_outcome[line, outcome][node] = test
    recent = {(send.node, send.type) for send in period.events_of("send")}
    still_sent = {name for _, name in recent}
    ever_sent = {(event.node, event.type) for event in period.events if event.kind == "send"}
    answered = {event.cause for event in period.events if event.kind == "send"}
    lost_messages = {(fact.event.node, fact.event.type) for fact in lost if fact.is_final}

    def score(line: Line, was_entered: bool, node: str, test: Test) -> float:
        effects = skipped_effects(line, was_entered, observation.classes[node])
        if not effects.sends and not effects.changes:
            return 0
        # A capitalized name is taken for a message, since the awaited reply may never have been sent.
        messages = {(node, name) for name in effects.names if effects.sends and name[0].isupper()}
        stopped = messages - recent
        others = by_outcome.get((line, not was_entered), {})
        if node in others:
            if test.count <= USUAL * (test.count + others[node].count):
                return 0
            stopped = messages
        signs = (
            (1, True),
            (1, effects.sends),
            (2, bool(stopped)),
            (1, bool(stopped & ever_sent)),
            (1, any(name not in still_sent for _, name in stopped)),
            (2, bool(messages & lost_messages)),
            (1, test.event.id not in answered),
            (1, len(test.values) > 1),  # A lone flag or role usually just says whose turn it is.
            (4, test.count > 0),
            (1, test.count > 1),
            (
                log10(test.count or 1),
                test.event.kind == "fire" or test.event.src in period.nodes,
            ),  # Clients always retry.
            (1.5, not isinstance(condition_at(line), ast.For)),  # A loop is usually empty because its work is done.
            (1, not any(other.count for other in others.values())),
            (test.event.at / (period.end or 1) / 2, True),
        )
        return sum(weight for weight, applies in signs if applies)

    ranked = []
    for (line, was_entered), tests in by_outcome.items():
        scores = {node: score(line, was_entered, node, test) for node, test in tests.items()}
        if best := max(scores.values(), default=0):
            nodes = sorted(node for node in scores if scores[node] > best - 1)
            opposite = by_outcome.get((line, not was_entered), {}).get(nodes[0])
            nodes = nodes[:1] if opposite else [node for node in nodes if len(observation.tests[line, node]) == 1]
            blocked = {node: tests[node] for node in nodes}
            ranked.append((best, Obstacle(line, was_entered, blocked, opposite.count if opposite else 0)))
    ranked.sort(key=lambda entry: -entry[0])
    return list(islice(_distinct(obstacle for _, obstacle in ranked), MAX_CONDITIONS))


def _distinct(obstacles: Iterable[Obstacle]) -> Iterator[Obstacle]:
    """Skip a condition whose line or whose values have been shown, such as a second test of a node's role."""
    lines: set[Line] = set()
    shown: set[tuple[str, str, str]] = set()
    for obstacle in obstacles:
        values = {(node, *item) for node, test in obstacle.tests.items() for item in test.values.items()}
        if obstacle.line not in lines and not (values and values <= shown):
            lines.add(obstacle.line)
            shown |= values
            yield obstacle


def highlights(
    period: Period,
    observation: Observation,
    obstacles: Sequence[Obstacle],
    lost: Sequence[Fact],
    timers: Sequence[Fact],
) -> Iterator[Highlight]:
    """Yield the lines to show, the most important one first."""
    leading = obstacles[:LEADING_CONDITIONS]
    for obstacle in leading:
        yield from _with_helpers(obstacle)
    for fact in lost:
        if fact.is_final and (line := observation.actions.get((fact.event.cause or "", fact.event.type))):
            yield Highlight(line, f"sent the lost `{fact.event.type}`")
    for obstacle in leading:
        yield from _writers(obstacle)
    for event in (fact.event for fact in timers):
        if event.kind == "fire":
            yield from _functions_run_by([event], observation)
        elif line := observation.actions.get((event.cause or "", event.type)):
            verb = "set" if event.kind == "set" else "canceled"
            yield Highlight(line, f"last {verb} `{event.type}` at {event.node}")
    for obstacle in obstacles[LEADING_CONDITIONS:]:
        yield from _with_helpers(obstacle)
    yield from _functions_run_by(period.events_of(*TRIGGERS)[::-1], observation)
    yield from _functions_run_by([event for event in period.events if event.kind == "restart"], observation)
    for obstacle in obstacles[LEADING_CONDITIONS:]:
        yield from (Highlight(highlight.line) for highlight in _writers(obstacle))
    # The bug may be that an earlier handler did too little.
    yield from _functions_run_by(period.events[::-1], observation)


def _with_helpers(obstacle: Obstacle) -> Iterator[Highlight]:
    yield Highlight(obstacle.line, _outcome(obstacle))
    for test in obstacle.tests.values():
        yield from map(Highlight, test.helpers)


def _outcome(obstacle: Obstacle) -> str:
    """Say how a condition turned out, with its latest values at the first nodes that have the same ones."""
    strings = ((node, ", ".join(map(" = ".join, test.values.items()))) for node, test in obstacle.tests.items())
    values, nodes = next(iter(nodes_by_text(strings).items()))
    test = obstacle.tests[nodes[0]]
    is_loop = isinstance(condition_at(obstacle.line), ast.For)
    outcome = "empty" if is_loop else str(obstacle.was_entered).lower()
    if obstacle.exceptions:
        text = f"{outcome} {test.count:,} of {test.count + obstacle.exceptions:,} times at {nodes[0]}"
    elif test.count > 1:
        count = sum(obstacle.tests[node].count for node in nodes)
        text = f"always {outcome} at {name_list(nodes)} ({counted(count, 'time')})"
    else:
        text = f"{outcome} at {name_list(nodes)} when last tested ({test.event.at:.3f} s)"
    return f"{text}: {truncate(values, MAX_VALUES)}" if values else text


def _writers(obstacle: Obstacle) -> Iterator[Highlight]:
    """Yield the latest writes of the attributes that a condition read, and the calls that led to it."""
    node, test = next(iter(obstacle.tests.items()))
    writes = [(name, test.writes[name]) for name in obstacle.names if name in test.writes]
    latest = max((write.event.at for _, write in writes), default=0.0)
    for name, write in writes:
        event = write.event
        if event.at < latest:
            continue
        line, *callers = write.lines
        yield Highlight(line, f"last wrote `{name}` at {node}, on {event.type or event.kind} ({event.at:.3f} s)")
        yield from (Highlight(caller, f"led to the last write of `{name}` at {node}") for caller in callers[:1])
        yield from map(Highlight, callers[1:])


def _functions_run_by(events: Sequence[Event], observation: Observation) -> Iterator[Highlight]:
    return map(Highlight, dict.fromkeys(line for event in events for line in observation.lines.get(event.id, ())))
