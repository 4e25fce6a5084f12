"""The places in the code that explain an event: the writes of the state that it used, and the crashes before it."""

import ast
import re
from collections.abc import Collection, Mapping, Sequence
from math import inf
from typing import NamedTuple

from ds101.debugger import Step
from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import enclosing_statements, function_at, names_in, text_at
from ds101.debugger.writes import assigned_at, inputs_of, modified_at, read_at
from ds101.event import base_name
from ds101.introspection.source_location import link_to
from ds101.text import join_names, truncate

SHORT_VALUE = 24  # characters
MAX_LOST = 3  # A longer list of attributes would explain nothing.
CONDITION = re.compile(r"\s*(el)?if ")
OUTPUT = re.compile(r"\s*(print|self\.log|logg\w+\.\w+)\(")


class Place(NamedTuple):
    """A line in one execution of a handler.

    Attributes:
        step: The execution.
        line: The line around which the excerpt is cut.
        fact: What that line did, such as "raised the error". A line without a fact is not highlighted.
        remark: A sentence with any other fact about the execution.
    """

    step: Step
    line: Line
    fact: str = ""
    remark: str = ""


def origins_of(steps: Sequence[Step], place: Place, lines: Sequence[Line]) -> tuple[Place, ...]:
    """Return the restart that lost the state which some lines of an event used, or else that state's last write."""
    # An initial value is rarely what went wrong.
    own = [step for step in steps if step.event.node == place.step.event.node and step.event.kind != "start"]
    earlier = [step for step in own if step.number <= place.step.number]
    inputs = inputs_of(line for line in lines if not OUTPUT.match(text_at(line)))
    used = [name for name in names_in([place.line, *lines]) if name in inputs]
    if lost := _loss_in_restart(earlier, used, place):
        return lost
    written = _changed_among(earlier, used)
    # An event that changed the state may have gone wrong by itself. With several values, any one may be the wrong one.
    return last_write(earlier, written) if place.fact and len(written) == 1 and not changed_by(place.step) else ()


def last_write(steps: Sequence[Step], names: Sequence[str]) -> tuple[Place, ...]:
    """Return the line that last wrote one of these attributes. It has that fact only if no other one was written."""
    writes = {name: write for name in names if (write := _write_of(steps, name))}
    if not writes:
        return ()
    latest = max(writes.values(), key=_position_of)
    return _marked(writes) if set(map(_position_of, writes.values())) == {_position_of(latest)} else (_bare(latest),)


def interrupted_write(steps: Sequence[Step]) -> tuple[Place, ...]:
    """Return the write to storage after which a node crashed in the middle of a handler, before the last event.

    The crash is named only if it prevented another write, if the restarted node could affect the last event, and if
    no crash at another line fits too.
    """
    crashes = [Place(step, step.killed_at) for step in steps if step.killed_at]
    torn = [crash for crash in crashes if _writes_after(crash.line) and _is_felt(steps, crash.step)]
    if len({crash.line for crash in torn}) != 1:
        return tuple((torn or crashes)[-1:])
    step, line, *_ = torn[-1]
    skipped = _writes_after(line)[0]
    first = link_to(*line) or f"lines {line.number}"
    second = link_to(*skipped) or skipped.number
    nodes = join_names(sorted({crash.step.event.node for crash in torn}))
    remark = f"{nodes} crashed {_trigger_of(step)}, between the writes in {first} and {second}."
    return Place(step, line, "last wrote `storage` before the crash", remark), Place(step, skipped)


def changed_by(step: Step) -> set[str]:
    """Return the attributes that an execution changed, counting the storage as one."""
    return {*step.attributes, "storage"} if step.storage else set(step.attributes)


def key_line(step: Step, names: Collection[str] = ()) -> Line:
    """Return the last line that wrote one of some attributes, by default the changed ones, or else the last line."""
    if not names and CONDITION.match(text_at(last_line(step))):
        return last_line(step)  # This condition was false, and ended the handler.
    writes = [line for line in step.lines if modified_at(line).intersection(names or step.attributes)]
    mentions = [line for line in step.lines if set(names).intersection(names_in([line]))]
    return (writes or mentions or [last_line(step)])[-1]


def last_line(step: Step) -> Line:
    """Return the last line that ran in the handler itself, apart from debugging output."""
    handler = function_at(step.lines[0])
    lines = [line for line in step.lines if line in handler and not OUTPUT.match(text_at(line))]
    return (lines or step.lines)[-1]


def _loss_in_restart(steps: Sequence[Step], used: Sequence[str], event: Place) -> tuple[Place, ...]:
    """Return the last writes of the attributes that the latest restart changed, followed by that restart.

    Nothing shows which of several such attributes mattered, so either all of them are named or none is.
    """
    restart = next((step for step in reversed(steps) if step.event.kind == "restart"), None)
    if restart is None:
        return ()
    lost = [name for name in used if name in restart.attributes]
    if not lost:
        return ()
    before = [step for step in steps if step.number < restart.number]
    since = steps[len(before) + 1 : -1]
    names = [name for name in _sources_of(used, since) if name in restart.attributes]
    # If the event saw no value from the restart itself, the loss may be harmless.
    if _changed_among(since, lost) == lost or len(names) > MAX_LOST:
        return (Place(restart, key_line(restart, lost)),)
    writes = {name: write for name in names if (write := _write_of(before, name))}
    resets = {name: write for name in names if (write := _write_of([restart], name))}
    places = [*_marked(writes, " before the crash"), *_marked(resets)]
    lines = [place.line for place in (*places, event) if place.fact]
    # A line has room for only one fact, and a write through an alias has no line.
    if len(names) > 1 and (len(set(lines)) < len(lines) or not all(place.fact for place in places)):
        places = [_bare(place) for place in places]
    changes = join_names(_change_in(restart, name) for name in names)
    return *places[:-1], places[-1]._replace(remark=f"The restart of {restart.event.node} changed {changes}.")


def _sources_of(used: Sequence[str], steps: Sequence[Step]) -> list[str]:
    """Return the attributes whose values before some executions could affect the used ones after them."""
    sources = list(used)
    for step in reversed(steps):
        if changed_by(step).intersection(sources):
            assigned = {name for line in step.lines for name in assigned_at(line)}
            read = {name for line in step.lines for name in read_at(line)}
            sources = [name for name in sources if name not in assigned - read] + inputs_of(step.lines)
    return list(dict.fromkeys(sources))


def _change_in(restart: Step, name: str) -> str:
    old, new = (truncate(value or "(not set)", SHORT_VALUE) for value in restart.attributes[name])
    return f"`{name}` from `{old}` to `{new}`" if old != new else f"`{name}`"  # Long values may begin alike.


def _write_of(steps: Sequence[Step], name: str) -> Place | None:
    """Return the place that last wrote an attribute. It has a fact only if its line is known."""
    for step in reversed(steps):
        changed = changed_by(step)
        for line in reversed(step.latest_lines):
            if name in assigned_at(line) | (modified_at(line) & changed):
                return Place(step, line, f"last wrote `{name}`")
        if name in changed:  # The change went through an alias, so its line is unknown.
            return Place(step, key_line(step, [name]))
    return None


def _marked(writes: Mapping[str, Place], occasion: str = "") -> tuple[Place, ...]:
    """Return one place for each of these writes, with a fact that names every attribute that it wrote."""
    places = {}
    for write in writes.values():
        position = _position_of(write)
        names = [f"`{name}`" for name, other in writes.items() if other.fact and _position_of(other) == position]
        fact = f"last wrote {join_names(names)}{occasion}, {_trigger_of(write.step)}" if names else ""
        places[position] = write._replace(fact=fact)
    return tuple(places.values())


def _position_of(place: Place) -> tuple[int, int]:
    lines = place.step.latest_lines
    return place.step.number, lines.index(place.line) if place.line in lines else -1


def _bare(place: Place) -> Place:
    return Place(place.step, place.line)


def _writes_after(line: Line) -> list[Line]:
    """Return the writes to storage that could have followed a line in the same call of its function."""
    later = [other for other in function_at(line) if other > line and "storage" in modified_at(other)]
    branches = [statement for statement in enclosing_statements(line) if isinstance(statement, ast.If)]
    for branch in branches:
        last = branch.body[-1]
        if line.number <= (end := last.end_lineno or last.lineno):
            # The `else` cannot run too, and nothing runs after a `return`.
            resumes_after = inf if isinstance(last, ast.Return) else branch.end_lineno or end
            later = [other for other in later if not end < other.number <= resumes_after]
    return later


def _is_felt(steps: Sequence[Step], crashed: Step) -> bool:
    """Return whether a node ran again after a crash, and then took the last step or sent messages that led to it."""
    nodes = {steps[-1].event.node}
    for step in reversed(steps):
        if step.number > crashed.number and step.event.node in nodes:
            if step.event.node == crashed.event.node:
                return True
            if step.event.kind == "deliver":
                nodes.add(base_name(step.event.src))
    return False


def _changed_among(steps: Sequence[Step], names: Sequence[str]) -> list[str]:
    return [name for name in names if any(name in changed_by(step) for step in steps)]


def _trigger_of(step: Step) -> str:
    return f"on `{step.event.type}`" if step.trigger else f"at the {step.event.kind}"
