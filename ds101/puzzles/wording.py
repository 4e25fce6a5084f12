"""The words for a game's moves, rules and budgets. In them, backticks mark code."""

from collections.abc import Collection

from ds101.explorer.message_table import Envelope
from ds101.explorer.spaces.space import Space, State
from ds101.explorer.spaces.steps import Step
from ds101.explorer.stepper import Move, Rules, Stepper
from ds101.model.stable_text import stable_repr
from ds101.text import counted, join_names, truncate
from ds101.trace import base_name
from ds101.world.effects import TimerKey

MAX_MESSAGE_LENGTH = 200
ACTIONS = {
    "fire": "Fire",
    "deliver": "Deliver",
    "answer": "Deliver",
    "lose": "Lose",
    "duplicate": "Duplicate",
    "start": "Start",
    "restart": "Restart",
    "crash": "Crash",
    "invoke": "Send",
    "give up": "Time out",
    "partition": "Partition",
    "heal": "Heal the partition",
}
NETWORKS = {
    "set": "A message stays in flight after you deliver it, so you can deliver it again.",
    "multiset": "You can deliver the messages in any order.",
    "fifo": "The messages from one node to another arrive in the order in which they were sent.",
}
BUDGETS = {
    "timers": "timer",
    "crashes": "reboot",
    "restarts": "restart",
    "timeouts": "timeout",
    "partitions": "partition",
    "drops": "lost message",
    "duplicates": "duplicate",
}


def action_of(rules: Rules, step: Step) -> str:
    return "Reboot" if step.kind == "crash" and rules.reboot is not None else ACTIONS[step.kind]


def describe(stepper: Stepper, move: Move) -> str:
    """Describe a move in one phrase, such as "Deliver Vote from n1 to n2"."""
    state, step, _ = move.run[0]
    space = stepper.space
    subject = subject_of(space, state, step)
    words = [action_of(stepper.rules, step), subject]
    if step.position >= 0:
        name = space.names[step.position]
        if step.kind == "invoke":
            words.append(f"from {name} to {request_of(space, state, step).dst}")
        elif isinstance(step.event, int):
            words.append(f"from {base_name(space.messages.envelopes[step.event].src)} to {name}")
        else:
            words.append(f"at {name}" if subject else name)
    phrase = " ".join(filter(None, words))
    if step.choices:
        phrase += f", with random choice {'-'.join(str(choice + 1) for choice in step.choices)}"
    if step.point is not None:
        phrase += f", and crash after {counted(step.point, 'effect')}"
    return phrase


def subject_of(space: Space, state: State, step: Step) -> str:
    """Return the message, timer or partition that a step concerns, or an empty string."""
    if step.kind == "partition":
        assert isinstance(step.event, int)
        return " | ".join(", ".join(side) for side in space.sides(step.event))
    if step.kind == "invoke":
        return message_text(space, request_of(space, state, step))
    if isinstance(step.event, TimerKey):
        return message_text(space, Envelope("", "", step.event.type, step.event.body))
    if isinstance(step.event, int) and step.position >= 0:
        return message_text(space, space.messages.envelopes[step.event])
    return ""


def request_of(space: Space, state: State, step: Step) -> Envelope:
    """Return the request that a client sends in a step."""
    return space.clients[step.position - len(space.nodes)].request(space.unpack(state)[step.position])


def message_text(space: Space, envelope: Envelope) -> str:
    return truncate(stable_repr(space.message(envelope)), MAX_MESSAGE_LENGTH).removesuffix("()")


def instant_rule(rules: Rules) -> str:
    return f"{_code_names(rules.instant)} messages arrive at once." if rules.instant else ""


def crash_rule(rules: Rules) -> str:
    if not rules.budgets.allows("crashes"):
        return ""
    return (
        f"A {'crash' if rules.reboot is None else 'reboot'} erases a node's attributes and timers, and drops the "
        "messages that are on their way to it. When its `start` runs again, only `self.storage` has survived."
    )


def rule_sentences(rules: Rules) -> list[str]:
    """Explain how to play by these rules."""
    sentences = [
        "You are the network. Select a message to deliver it, or a timer to fire it. Select a node to see its values.",
        f"{NETWORKS[rules.config.network]} To lose a message, never deliver it.",
        instant_rule(rules),
        "Nodes can be arbitrarily slow, so you may fire a timer early or late.",
    ]
    if rules.budgets.timers:
        sentences.append("All nodes share one budget of timers. Once it is used up, no timer can fire.")
    sentences.append(crash_rule(rules))
    if rules.reboot and rules.reboot != rules.config.classes.keys() - rules.observers:
        sentences.append(f"You can reboot only {_code_names(rules.reboot)}.")
    if rules.observers:
        sentences.append(f"The slots below the goal show what {_code_names(rules.observers)} has recorded.")
    sentences.append("Par is the fewest moves that win. Undo is free.")
    sentences.append("Tab visits the nodes, the arrow keys visit their moves, and Enter plays. U undoes, and H hints.")
    return list(filter(None, sentences))


def _code_names(names: Collection[str]) -> str:
    return join_names(f"`{name}`" for name in sorted(names))


def budgets_left(stepper: Stepper, state: State) -> str:
    """Describe the remaining budgets, such as "1 reboot and 2 timers left"."""
    rules = stepper.rules
    space = stepper.space
    left = dict(space.environments.environments[space.unpack(state)[-1]].budget.left)
    nouns = BUDGETS if rules.reboot is not None else BUDGETS | {"crashes": "crash"}
    if not any(local.timers for table in space.tables for local in table.locals):
        nouns = {name: noun for name, noun in nouns.items() if name != "timers"}  # That budget is only for a fix.
    amounts = [counted(left.get(name, 0), noun) for name, noun in nouns.items() if getattr(rules.budgets, name)]
    return f"{join_names(amounts)} left" if amounts else ""
