"""Schedules, which describe a run in one line of text so that it can be stored, shared and replayed exactly.

An example is `n1!ElectionTimeout n1>n3.RequestVote n3>n1.Vote n3.crash n3.restart`. The tokens are:

- `n1>n3.RequestVote`: a message arrives. If several match, a suffix such as `:2` picks one, in order of their contents.
- `late:n1>n3.Vote`: a message arrives that was sent before its receiver crashed. These are numbered separately.
- `n1!ElectionTimeout`: a timer fires.
- `n3.crash`, `n3.restart`: a node crashes or restarts.
- `@2` after a step: the node crashes during that step, after two of its storage writes and sends.
- `=1,0` after a step: the indexes of the options that `self.random` chose during that step.
- `c1.invoke`, `c1.timeout`: a client makes its next call, or its pending call times out.
- `lose:n1>n3.Vote`, `twice:n1>n3.Vote`: a message is lost, or it arrives and a copy stays in flight.
- `cut:n1|n2,n3`, `heal`: a partition begins or ends.
- `loop:`: the remaining steps can repeat forever.

A node's start appears only if it differs from the default, as in `n1.start=1`.
"""

import re
from collections.abc import Iterator, Sequence

from ds101.errors import Mistake
from ds101.explorer.message_table import Envelope
from ds101.explorer.spaces.late_messages import NONE_LATE, Late, late_after, late_along
from ds101.explorer.spaces.space import Space, State
from ds101.explorer.spaces.steps import Step
from ds101.explorer.spaces.transitions import Local
from ds101.trace import base_name
from ds101.world.effects import TimerKey

PathStep = tuple[State, Step, State]  # The state before, the step, and the state after.
LOOP = Step("loop", -1)
STEP = re.compile(
    r"(?:heal|loop:|cut:\w+(?:,\w+)*(?:\|\w+(?:,\w+)*)+|\w+\.(?:start|restart|crash|invoke|timeout)"
    r"|(?:\w+!|(?:lose:|twice:|late:)?\w+>\w+\.)(?P<type>\w+)(?::\d+)?)(?:=\d+(?:,\d+)*)?(?:@\d+)?"
)


class MalformedSchedule(Mistake):
    """A schedule has a token that describes no step, usually because it was not copied in full."""


class ImpossibleStep(Mistake):
    """A schedule is well formed, but these nodes cannot follow it.

    Attributes:
        step: The token of the first step that is not possible.
        before: The schedule up to that step.
    """

    def __init__(self, message: str, step: str = "", before: str = "") -> None:
        super().__init__(message)
        self.step = step
        self.before = before


def format_schedule(space: Space, run: Sequence[PathStep], late: Late = NONE_LATE) -> str:
    """Return the schedule that describes a run, at whose beginning these messages are late."""
    steps = zip(run, late_along(space, run, late), strict=False)
    return " ".join(filter(None, (token(space, before, step, late_now) for (before, step, _), late_now in steps)))


def final_state(space: Space, run: Sequence[PathStep]) -> State:
    """Return the state after a run, which is the blank state if the run is empty."""
    if not run:
        return space.blank()
    _, _, after = run[-1]
    return after


def has_crash(schedule: str) -> bool:
    """Return whether a node may crash in a schedule, either between two steps or during one."""
    return ".crash" in schedule or "@" in schedule


def follow_schedule(space: Space, schedule: str) -> list[PathStep]:
    """Return the run that a schedule describes, in a space without budgets. Raise `Mistake` at an impossible step."""
    tokens = schedule.split()
    run = list(_start_steps(space, tokens))
    state = final_state(space, run)
    late = late_along(space, run)[-1]
    while tokens:
        wanted = tokens.pop(0)
        if wanted == "loop:":
            run.append((state, LOOP, state))
            continue
        options = space.moves(state, space.unpack(state))
        move = next(((step, after) for step, after in options if token(space, state, step, late) == wanted), None)
        if move is None:
            message = _impossible_step_message(space, state, late, wanted, schedule, len(tokens))
            if _is_damaged(space, [wanted, *tokens]):
                raise MalformedSchedule(f"The schedule is truncated or malformed. Copy the entire line. {message}")
            raise ImpossibleStep(message, wanted, " ".join(schedule.split()[: -len(tokens) - 1]))
        run.append((state, *move))
        late = late_after(space, late, run[-1])
        _, state = move
    return run


def _is_damaged(space: Space, tokens: Sequence[str]) -> bool:
    """Return whether one of the tokens is malformed, or the last one ends in the middle of a type's name."""
    steps = [step for step in map(STEP.fullmatch, tokens) if step]
    if len(steps) < len(tokens):
        return True
    name = steps[-1]["type"]
    return bool(name) and name not in space.types and any(known.startswith(name) for known in space.types)


def _start_steps(space: Space, tokens: list[str]) -> Iterator[PathStep]:
    state = space.blank()
    for position in range(len(space.nodes)):
        starts = [option for option in space.moves(state, space.unpack(state)) if option[0][:2] == ("start", position)]
        if not starts:  # The node's `start` reads the clock, for example.
            name = space.names[position]
            raise ImpossibleStep(f"The model checker cannot start {name}.", f"{name}.start")
        named = [start for start in starts if tokens and token(space, state, start[0]) == tokens[0]]
        step, after = (named or starts)[0]
        if step.error:
            continue  # The node stays unstarted, and its failure is the last step of the schedule.
        if named:
            tokens.pop(0)
        yield state, step, after
        state = after


def is_default_start(step: Step) -> bool:
    """Return whether a start is the default one: it takes every first option, and neither crashes nor raises."""
    return not any(step.choices) and step.point is None and not step.error


def _impossible_step_message(space: Space, state: State, late: Late, wanted: str, schedule: str, remaining: int) -> str:
    number = len(schedule.split()) - remaining
    possible = sorted({token(space, state, step, late) for step, _ in space.moves(state, space.unpack(state))})
    return (
        f"Step {number} of the schedule, {wanted}, is not possible at that point. The possible steps are: "
        f"{'  '.join(possible[:8])}{' ...' if len(possible) > 8 else ''}. "
        "The nodes may have changed since the schedule was recorded."
    )


def token(space: Space, state: State, step: Step, late: Late = NONE_LATE) -> str:
    """Return the token for a step, or an empty string for a default start."""
    name = space.names[step.position] if step.position >= 0 else ""
    text = {
        "start": "" if is_default_start(step) else f"{name}.start",
        "restart": f"{name}.restart",
        "crash": f"{name}.crash",
        "invoke": f"{name}.invoke",
        "give up": f"{name}.timeout",
        "heal": "heal",
        "loop": "loop:",
    }.get(step.kind)
    if step.kind == "partition":
        text = "cut:" + _sides(space, step)
    elif text is None and isinstance(step.event, TimerKey):
        text = f"{name}!{_timer(space, state, step)}"
    elif text is None:
        prefix = {"lose": "lose:", "duplicate": "twice:"}.get(step.kind, "")
        text = prefix + _format_message(space, state, step, late)
    choices = "=" + ",".join(map(str, step.choices)) if step.choices and text else ""
    return text + choices + (f"@{step.point}" if step.point is not None else "")


def _format_message(space: Space, state: State, step: Step, late: Late) -> str:
    envelopes = space.messages.envelopes
    assert isinstance(step.event, int)
    envelope = envelopes[step.event]
    is_late = step.event in late
    candidates = sorted(
        envelopes[other]
        for other in space.in_flight(state, step.position)
        if (other in late) == is_late and _has_same_token(envelopes[other], envelope)
    )
    number = f":{candidates.index(envelope) + 1}" if len(candidates) > 1 else ""
    prefix = "late:" if is_late else ""
    return f"{prefix}{base_name(envelope.src)}>{base_name(envelope.dst)}.{envelope.type}{number}"


def _has_same_token(envelope: Envelope, other: Envelope) -> bool:
    return envelope.type == other.type and base_name(envelope.src) == base_name(other.src)


def _timer(space: Space, state: State, step: Step) -> str:
    local: Local = space.tables[step.position].locals[space.unpack(state)[step.position]]
    name = step.event
    assert isinstance(name, TimerKey)
    candidates = sorted(timer.name for timer in local.timers if timer.name.type == name.type)
    return name.type + (f":{candidates.index(name) + 1}" if len(candidates) > 1 else "")


def _sides(space: Space, step: Step) -> str:
    return "|".join(",".join(side) for side in space.sides(int(step.event)))  # type: ignore[arg-type]
