"""Generated changes to the solutions of lab09 that introduce no bug, each with the reason."""

NEXT_TICK = "The next tick sends the same message, well within the deadline."

EQUIVALENT = {
    "reference": {
        "Replica.start: `1` for `0`": "Both servers start counting from the same number.",
        "Replica.serve: without `if len(self.queue) == 1: ...`": NEXT_TICK,
        "Replica.serve: `len(self.queue) != 1` for `len(self.queue) == 1`": NEXT_TICK,
        "Replica.serve: `2` for `1`": NEXT_TICK,
        "Replica.serve: without `self.tick()`": NEXT_TICK,
        "RecoveringReplica.resume: without `self.tick()`": NEXT_TICK,
    },
    "alternative 1": {
        "Store.execute: without `if request.op == 'get': ...`": "A get then acts like an append of the empty string.",
        "Replica.tick: `self.view.primary == self.id and self.view.backup` for "
        "`self.view.primary == self.id and self.view.backup and (self.confirmed < self.ver...`": (
            "The backup ignores a version that it already has."
        ),
        "Store.execute: without `return Reply(request.client, request.seq, current)`": (
            "A get then acts like an append of the empty string."
        ),
        "Replica.view_changed: `2` for `1`": "Version numbers only have to increase.",
        "Replica.respond: `2` for `1`": "Version numbers only have to increase.",
        "Replica.respond: without `self.tick()`": NEXT_TICK,
        "Replica.tick: `self.view.backup and self.confirmed < self.version` for `self.view.primary == self.id"
        " and self.view.backup and (self.confirmed < self.ver...`": (
            "A backup ignores the copy of its own state that it sends to itself."
        ),
        "Replica.tick: `self.confirmed <= self.version` for `self.confirmed < self.version`": (
            "The backup ignores a version that it already has."
        ),
        "Replica.install: `version >= self.version` for `version > self.version`": (
            "Installing the same version again changes nothing."
        ),
        "Replica.release: without `self.confirmed = ack.index`": "The backup ignores a version that it already has.",
        "Replica.release: `version < ack.index` for `version <= ack.index`": (
            "The client's next retry releases the reply, well within the deadline."
        ),
    },
    "alternative 2": {
        "Replica.extend: without `if batch.requests: ...`": NEXT_TICK,
        "Store.release: `entry.key == request.key` for `entry.key == request.key and entry.op != 'get'`": (
            "A get appends the empty string."
        ),
        "Replica.tick: `self.view.backup == self.id` for `self.view.backup == self.id and self.view.primary`": (
            "A view that has a backup always has a primary."
        ),
        "Replica.supply: without `self.copied = pull.length`": (
            "The backup's next pull releases the reply, well within the deadline."
        ),
        "Replica.supply: without `self.release(pull.length)`": (
            "The client's next retry releases the reply, well within the deadline."
        ),
        "Replica.extend: without `self.tick()`": NEXT_TICK,
    },
}
