"""Generated changes to the solutions of lab11 that introduce no bug, each with the reason."""

ORDER = "The write still completes before the handler's messages are sent."
ANY_VALUE = "That value is never read."
ONE_WAY = "News spreads fast enough without replies, and an extra reply is within the message limit."
NUMBERS = "The tags are different, but they are still unique."
BOTH = "The other half of the merge keeps an addition that both sides have."
HEARD = "A node appears in the version vector only after it has added an item."

EQUIVALENT = {
    "reference": {
        "Rumor.hear: `False` for `True`": ANY_VALUE,
        "Rumor.keep: `self.storage['state'] = state` one step later": ORDER,
    },
    "alternative 1": {
        "Rumor.go: `False` for `True`": ONE_WAY,
        "Rumor.talk: `item in theirs` for `item not in theirs`": ONE_WAY,
        "Rumor.talk: without `if gossip.state['asks'] and lacking: ...`": ONE_WAY,
        "Rumor.talk: `gossip.state['asks']` for `gossip.state['asks'] and lacking`": ONE_WAY,
        "Rumor.talk: without `self.send(peer, Gossip({'news': lacking, 'asks': False}))`": ONE_WAY,
        "Tally.note: `self.storage[f'{self.id} {len(self.storage)}'] = count.amount` one step later": ORDER,
        "Basket.start: without `self.has, self.seen = (dict(self.has), dict(self.seen))`": (
            "The dicts are copied whenever they change."
        ),
        "Basket.keep: `self.storage['basket'] = (has, seen)` one step later": ORDER,
        "Basket.put: `1` for `0`": NUMBERS,
        "Basket.put: `2` for `1`": NUMBERS,
        "Basket.merge: `is_new(name, seen)` for `name in has or is_new(name, seen)`": BOTH,
        "Basket.merge: `is_new(name, self.seen)` for `name in self.has or is_new(name, self.seen)`": BOTH,
        "Basket.merge: `1` for `0`": HEARD,
        "Basket.merge: `1` for `0` (2)": HEARD,
    },
    "alternative 2": {
        "Events.note: `False` for `True`": "The two sequences always have the same length.",
        "Events.learn: `gossip.state.keys() < self.events.keys()` for `gossip.state.keys() <= self.events.keys()`": (
            "It only stores the same events again."
        ),
    },
}
