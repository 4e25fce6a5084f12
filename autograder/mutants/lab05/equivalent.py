"""Generated changes that leave a solution of lab05 correct, each with the reason."""

OTHER_START = "The clock starts at a different value, and it still increases."
OTHER_STEP = "The timestamps increase by a different amount."
SHIFTED = "All counts start higher by the same amount, so every comparison has the same result."
DOUBLED = "Every event counts twice in every vector, so every comparison has the same result."
SAME_LENGTH = "The two lists always have the same length."

EQUIVALENT = {  # By solution.
    "reference": {
        "LamportClock.__init__: `1` for `0`": OTHER_START,
        "LamportClock.tick: `2` for `1`": OTHER_STEP,
        "VectorClock.__init__: `1` for `0`": SHIFTED,
        "VectorClock.tick: `2` for `1`": DOUBLED,
        "CausalBroadcast.start: `1` for `0`": SHIFTED,
        "CausalBroadcast.hear: without `self.waiting = [post for post in self.waiting if not self.is_old(post)]`": (
            "Old posts stay in the queue but are never delivered again. The lab does not limit memory use."
        ),
        "CausalBroadcast.show: `2` for `1`": DOUBLED,
    },
    "alternative 1": {
        "LamportClock.__init__: `11` for `10`": OTHER_START,
        "LamportClock.tick: `11` for `10`": OTHER_STEP,
        "LamportClock.receive: `2` for `1`": OTHER_STEP,
        "VectorClock.__init__: `1` for `0`": SHIFTED,
        "VectorClock.receive: `2` for `1`": DOUBLED,
        "VectorClock.receive: `False` for `True`": SAME_LENGTH,
        "VectorClock.receive: `False` for `True` (2)": SAME_LENGTH,
        "total_order: `(other.time, line.node) >= (line.time, other.node)` for "
        "`(other.time, line.node) > (line.time, other.node)`": "No two events of one node have the same time.",
    },
    "alternative 2": {
        "LamportClock.__init__: `1` for `0`": OTHER_START,
        "LamportClock.__init__: `1` for `0` (2)": OTHER_START,
        "LamportClock.tick: `2` for `1`": OTHER_STEP,
        "VectorClock.__init__: `1` for `0`": "A node's first event counts as 2, and 0 still means that none is known.",
        "VectorClock.tick: `2` for `1`": DOUBLED,
        "VectorClock.receive: `vector[node] >= self.heard[node]` for `vector[node] > self.heard[node]`": (
            "It assigns the value that the entry already has."
        ),
    },
}
