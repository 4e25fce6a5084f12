"""Held-out bugs in the reference solution of lab11."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab11",
        "gossip replaces the state: a node adopts its peer's state without merging",
        {"self.learn(gossip.state)": "self.keep(dict(gossip.state))"},
        "news is everywhere soon",
    ),
    listed(
        "lab11",
        "decrements not summed: a node's entry holds only its latest decrement",
        {"down + max(-count.amount, 0)]": "max(-count.amount, 0)]"},
        "every count once",
    ),
    listed(
        "lab11",
        "tag without the node: concurrent additions at two nodes get the same tag",
        {
            'number = sum(name.startswith(f"{self.id}/") for name in self.state)\n'
            '        self.learn({f"{self.id}/{number}": add.item})': ("self.learn({str(len(self.state)): add.item})"),
        },
        "what was added stays",
    ),
    listed(
        "lab11",
        "removal not stored: the tombstones are only in memory",
        {
            "self.learn({name: None for name, item in self.state.items() if item == remove.item})": (
                "self.state = {name: None if item == remove.item else item for name, item in self.state.items()}"
            ),
        },
        "what was removed is gone",
    ),
    listed(
        "lab11",
        "merge starts empty: the entries that a message lacks are dropped",
        {"known = dict(self.state)": "known = {node: self.state[node] for node in state if node in self.state}"},
        "every count once",
    ),
    listed(
        "lab11",
        "decrement added as is: the sum of decrements falls, so the merge discards it",
        {"down + max(-count.amount, 0)]": "down + min(count.amount, 0)]"},
        "every count once",
    ),
]
