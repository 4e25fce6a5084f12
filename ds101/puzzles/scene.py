"""The parts of a game as plain data, which the script in web/ draws.

A widget sends the parts of one position at a time. The website's build stores those of every position of a level.
Nodes are identified by their index, and messages by their id in the model checker's table.
"""

import dataclasses
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from ds101.explorer.schedule import PathStep
from ds101.explorer.spaces.space import State
from ds101.explorer.spaces.steps import Step
from ds101.explorer.spaces.transitions import START
from ds101.explorer.stepper import Move, Position, Stepper
from ds101.model.stable_text import stable_repr
from ds101.puzzles import wording
from ds101.puzzles.glyphs import PALETTE, Glyph, glyphs_of, short_text
from ds101.puzzles.hints import Hints, Values
from ds101.puzzles.listing import Listing
from ds101.text import truncate

Data = dict[str, Any]
MAX_VALUE_LENGTH = 5_000
HANDLER_STEPS = ("start", "restart", "fire", "deliver", "duplicate")
UNFIT_HINT = (KeyError, TypeError, ValueError, AttributeError)  # What a hint raises for the values of a fix.


class Scene:
    """The data for the board of one game.

    Args:
        stepper: The rules of the game.
        files: The files or cells whose code is shown.
        hints: How to draw the game.
    """

    def __init__(self, stepper: Stepper, files: Sequence[str], hints: Hints) -> None:
        self.stepper = stepper
        self._space = stepper.space
        self._hints = hints
        self._listing = Listing(files)
        self._steps: dict[tuple[object, ...], Data] = {}

    def setting(self) -> Data:
        """Return what is the same in every position."""
        stepper = self.stepper
        rules = stepper.rules
        properties = [("Still true", invariant.sentence) for invariant in stepper.invariants]
        properties += [("Must become true", goal.sentence) for goal in stepper.predicates(rules.eventually)]
        return {
            "nodes": [
                {"name": name, "at": self._hints.at.get(name), "isObserver": name in rules.observers}
                for name in self._space.names
            ],
            "isOrdered": self._space.in_order,
            "code": self._listing.lines,
            "rules": wording.rule_sentences(rules),
            "note": wording.instant_rule(rules),
            "crashRule": wording.crash_rule(rules),
            "properties": properties or [("Not yet true", goal.sentence) for goal in stepper.goals],
            "coach": dict(self._hints.coach),
            "opening": [self.step(taken) for taken in stepper.opening],
        }

    def network(self, state: State) -> Data:
        """Return the remaining budgets and the sides of the active partition."""
        partition = self._space.environments.environments[self._space.unpack(state)[-1]].partition
        sides = self._space.sides(partition) if partition >= 0 else ()
        return {"budget": wording.budgets_left(self.stepper, state), "sides": sides}

    def node(self, state: State, index: int) -> Data:
        """Return the role and the values of a node or client."""
        space = self._space
        if index >= len(space.nodes):
            return {"role": "client", "values": []}
        name = space.names[index]
        local = space.tables[index].locals[space.unpack(state)[index]]
        attributes = {key: value for key, value in space.codec.decode(local.attributes).items() if key[:1] != "_"}
        stored = {key: space.codec.decode(tree) for key, tree in local.storage}
        rows = [self._value(key, value, is_stored=False) for key, value in attributes.items()]
        rows += [self._value(key, value, is_stored=True) for key, value in stored.items()]
        tint = [glyph.color for row in rows if row["name"] == self._hints.tint for glyph in row["glyphs"]]
        node: Data = {
            "role": "crashed" if local.condition == "down" else self._role(name, stored | attributes),
            "color": self._hints.colors.get(name) or "".join(tint[-1:]),
            "values": rows,
        }
        if self._hints.progress and name in self.stepper.rules.observers:
            with suppress(*UNFIT_HINT):
                node["meters"] = self._hints.progress(attributes)
        return node

    def inbox(self, position: Position, index: int) -> list[tuple[int, int, bool]]:
        """Return each message that waits for a node, its number of copies, and whether delivering it is pointless."""
        space = self._space
        state = position.state
        inboxes = space.inbox_ids(space.unpack(state))
        waiting = space.inbox_contents(index, inboxes[index]) if inboxes else space.in_flight(state, index)
        if space.in_order:  # Even a message without an effect blocks those behind it.
            return [(message, 1, False) for message in waiting]
        return [
            (message, copies, not position.unmet and self.stepper.is_ignored(state, Step("deliver", index, message)))
            for message, copies in Counter(waiting).items()
        ]

    def message(self, number: int) -> Data:
        """Return the ends and the label of a message."""
        space = self._space
        envelope = space.messages.envelopes[number]
        message = space.message(envelope)
        fields = [field.name for field in dataclasses.fields(message)]
        wanted = [name for name in self._hints.label.get(envelope.type, ()) if name in fields]
        glyphs: list[Glyph] = []
        for name in wanted or fields[:2]:
            if name not in self._hints.draw:
                glyphs.append(Glyph("field", short_text(name)))
            drawn = self._glyphs(name, getattr(message, name))
            glyphs += [glyph for glyph in drawn if glyph.shape != "free"] or drawn
        type_color = PALETTE[sorted(space.types).index(envelope.type) % 4]  # Amber is for timers, and red for faults.
        colors = [self._hints.colors.get(envelope.type), *(glyph.color for glyph in glyphs), type_color]
        return {
            "from": space.messages.sender(number),
            "to": space.messages.receivers[number],
            "type": envelope.type,
            "text": truncate(stable_repr(message), MAX_VALUE_LENGTH).removesuffix("()"),
            "glyphs": glyphs,
            "color": next(filter(None, colors)),
        }

    def move(self, move: Move) -> Data:
        """Return the name of a move and the words for its button."""
        state, step, _ = move.run[0]
        return {
            "name": self.stepper.name(move),
            "label": wording.describe(self.stepper, move),
            "action": wording.action_of(self.stepper.rules, step),
            "subject": wording.subject_of(self._space, state, step),
            "node": step.position,
            "message": _message_of(step),
            "isFault": step.point is not None or step.kind in ("lose", "duplicate"),
        }

    def step(self, taken: PathStep) -> Data:
        """Return what a step does: the message that it consumes, those that it sends, and the code that it runs."""
        state, step, _ = taken
        local = self._space.unpack(state)[step.position]
        key = (local, step.kind, step.position, step.event, step.choices, step.point)
        if key not in self._steps:
            self._steps[key] = {
                "kind": step.kind,
                "node": step.position,
                "title": wording.subject_of(self._space, state, step) or wording.action_of(self.stepper.rules, step),
                "message": _message_of(step),
                "sends": [],
                "functions": [],
                "lines": [],
                **self._effects(state, step, local),
            }
        return self._steps[key]

    def _effects(self, state: State, step: Step, local: int) -> Data:
        space = self._space
        if step.kind == "invoke":
            request = space.messages.number_of(wording.request_of(space, state, step))
            return {"sends": [] if request is None else [request]}
        if step.kind not in HANDLER_STEPS:
            return {}
        table = space.tables[step.position]
        event = START if step.event is None else step.event
        outcomes = table.outcomes_of(local, event)
        sends = [
            outcome.sends for outcome in outcomes if outcome.choices == step.choices and outcome.point == step.point
        ]
        return {"sends": sends[0] if sends else [], **self._listing.executed(table, local, event, step.choices)}

    def _value(self, name: str, value: Any, is_stored: bool) -> Data:
        text = truncate(stable_repr(value), MAX_VALUE_LENGTH)
        return {"name": name, "isStored": is_stored, "text": text, "glyphs": self._glyphs(name, value)}

    def _glyphs(self, name: str, value: Any) -> list[Glyph]:
        return glyphs_of(value, self._hints.draw.get(name, ""), self._hints.colors)

    def _role(self, name: str, values: Values) -> str:
        with suppress(*UNFIT_HINT):
            if self._hints.role and (role := self._hints.role(name, values)):
                return role
        if isinstance(values.get("role"), str):
            return short_text(values["role"])
        class_name = self.stepper.rules.config.classes[name].__name__.lower()
        return "" if class_name == name else class_name


def _message_of(step: Step) -> int | None:
    return step.event if isinstance(step.event, int) and step.position >= 0 else None
