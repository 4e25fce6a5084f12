"""The choice of the old messages that a node receives again."""

from collections import Counter
from collections.abc import Sequence
from random import Random

from ds101.trials.scripts.script import Redeliver
from ds101.trials.scripts.script_player import ScriptPlayer

RECENT_COUNTS = (3, 6, 100)  # The messages are drawn from among this many of the latest ones.
COPY_COUNTS = (1, 3, 8)
RECENT_COPIES = 3
MAX_COPIES_PER_TYPE = 12


def replays_of_one_type(player: ScriptPlayer, node: str, random: Random, sent: Counter[str]) -> list[Redeliver]:
    """Choose a few old messages of one type, so that no other message repairs their damage.

    Rare types are preferred, because most messages are heartbeats. `sent` counts the messages of each type.
    """
    by_type = _old_messages(player, node)
    if not by_type:
        return []
    (type_name,) = random.choices(list(by_type), [1 / (1 + sent[name]) for name in by_type])
    recent = by_type[type_name][-random.choice(RECENT_COUNTS) :]
    return random.sample(recent, min(len(recent), random.choice(COPY_COUNTS)))


def replays_since(player: ScriptPlayer, nodes: Sequence[str], random: Random, first_event: int) -> list[Redeliver]:
    """Choose one type of message that these nodes were sent recently, and a few such messages for each node."""
    by_node = [_old_messages(player, node, first_event) for node in nodes]
    type_names = list(dict.fromkeys(name for by_type in by_node for name in by_type))
    if not type_names:
        return []
    type_name = random.choice(type_names)
    received = [by_type[type_name] for by_type in by_node if type_name in by_type]
    return [step for messages in received for step in random.sample(messages, min(len(messages), RECENT_COPIES))]


def replays_of_every_type(player: ScriptPlayer, node: str, random: Random) -> list[Redeliver]:
    """Choose many old messages of each type, in random order."""
    replays = []
    for messages in _old_messages(player, node).values():
        replays += random.sample(messages, min(len(messages), MAX_COPIES_PER_TYPE))
    random.shuffle(replays)
    return replays


def _old_messages(player: ScriptPlayer, node: str, first_event: int = 0) -> dict[str, list[Redeliver]]:
    """Return the step that redelivers each distinct message to a node, by type, oldest first."""
    numbered = {
        message.number: Redeliver(sender, node, type_name, index)
        for sender, by_type in player.old_messages(node).items()
        for type_name, messages in by_type.items()
        for index, message in enumerate(messages)
        if message.number >= first_event
    }
    steps: dict[str, list[Redeliver]] = {}
    for number in sorted(numbered):
        steps.setdefault(numbered[number].type, []).append(numbered[number])
    return steps
