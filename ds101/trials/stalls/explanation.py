"""Combine the facts about a stall into an explanation of limited length."""

from collections.abc import Callable, Iterable
from math import ceil

from ds101.checks.stall_report import ListedLine, StallReport
from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import function_at, text_at, window
from ds101.trace import Trace
from ds101.trials.stalls.code_listing import Highlight, highlights, obstacles_in
from ds101.trials.stalls.final_state import state_rows
from ds101.trials.stalls.observation import observe
from ds101.trials.stalls.period import period_of
from ds101.trials.stalls.traffic import idle_timers, losses, repetitions

ROW_WIDTH = 69  # What a card in a terminal leaves for text.
MAX_FACTS_OF_A_KIND = 2
REPETITIONS_SHARE = 0.14
STATE_SHARE = 0.18
MAX_FUNCTION_LINES = 22
FACT_MARGIN = " " * 30  # A fact is indented, and may be followed by a link to its line.
SILENCE = "No message or timer repeats."


def explain_stall(trace: Trace, repeat: Callable[[], object], evidence: object, rows: int) -> StallReport | None:
    """Explain why a simulated run makes no progress.

    Args:
        trace: The whole run.
        repeat: Performs the same run again.
        evidence: The check's evidence. If it is a `Span`, the events after it are ignored.
        rows: The number of rows that the explanation may take in a terminal.

    Returns:
        The explanation, or None if the nodes behaved differently when the run was repeated.
    """
    period = period_of(trace, evidence)
    observation = observe(period, repeat)
    if observation is None:
        return None
    lost = losses(period)[:MAX_FACTS_OF_A_KIND]
    timers = idle_timers(period)[:MAX_FACTS_OF_A_KIND]
    obstacles = obstacles_in(period, observation, lost)

    repeated = repetitions(period) or [SILENCE]
    repeated = repeated[: _how_many_fit(repeated, rows * REPETITIONS_SHARE)]
    facts = (period.heading(), *repeated, *(fact.text for fact in (*lost, *timers)))
    relevant = [name for obstacle in obstacles[:1] for name in obstacle.names]
    state = list(state_rows(observation.states, relevant))
    state = state[: _how_many_fit(map(" = ".join, state), rows * STATE_SHARE)]
    remaining = rows - _rows_of([*facts, *map(" = ".join, state)])
    code = _listing(highlights(period, observation, obstacles, lost, timers), remaining)
    report = StallReport(facts, code, tuple(state), period.end)
    return report._replace(condition=obstacles[0].line, node=next(iter(obstacles[0].tests))) if obstacles else report


def _listing(candidates: Iterable[Highlight], rows: int) -> tuple[ListedLine, ...]:
    """List the whole function of each highlight that fits, in the order of their importance."""
    facts: dict[Line, str] = {}
    functions: dict[Line, set[Line]] = {}
    for line, fact in candidates:
        if not text_at(line) or (not fact and any(line in lines for lines in functions.values())):
            continue
        first = min(function_at(line), default=line)
        listed = functions.get(first, set())
        added = set(window(line, MAX_FUNCTION_LINES)) - listed
        new_fact = "" if facts.get(line) else fact
        indentation = len(text_at(first)) - len(text_at(first).lstrip())
        needed = _rows_of([*(text_at(other)[indentation:] for other in added), new_fact and FACT_MARGIN + new_fact])
        if needed <= rows or not functions:
            rows -= needed
            functions[first] = listed | added
            facts[line] = facts.get(line) or fact
    ranked = ((rank, line) for rank, function in enumerate(functions.values()) for line in sorted(function))
    return tuple(ListedLine(*line, text_at(line), facts.get(line, ""), rank) for rank, line in ranked)


def _how_many_fit(strings: Iterable[str], rows: float) -> int:
    count = 0
    for text in strings:
        rows -= _rows_of([text])
        if rows < 0 and count:
            break
        count += 1
    return count


def _rows_of(strings: Iterable[str]) -> int:
    return sum(ceil(len(text) / ROW_WIDTH) for text in strings)
