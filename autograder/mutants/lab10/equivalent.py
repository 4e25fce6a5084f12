"""Generated changes to the solutions of lab10 that introduce no bug, each with the reason."""

COUNTERS = "The counters have other values, but they still increase."
RETRIED = "The retry timer sends the messages, and the operation still meets its deadline."
ORDER = "Both steps happen before the handler returns, which is when its messages leave."
FIRST_REPLY = "The client receives only the first reply, and no later one is a refusal."
SAME = "The new expression has the same value."
STORED_AGAIN = "The replica stores the same value again."
WRITES_BACK = "A read then writes back even if a majority agrees, which is unnecessary but safe."
NOT_REFUSED = "The timer's handler ignores an operation that has finished."
FROM_ONE = "Counters start at 1, so a default of 1 does not change their maximum."
SAME_STATE = "The siblings change exactly when the context does, and an unnecessary storage write is harmless."

EQUIVALENT = {
    "reference": {
        "ConsistentStore.spread: `2` for `1`": COUNTERS,
        "ConsistentStore.end: without `for about in (self.requests, self.found, self.kept, self.results): ...`": (
            FIRST_REPLY
        ),
        "ConsistentStore.end: without `about.pop(op, None)`": FIRST_REPLY,
        "ConsistentStore.newest: `1` for `0`": COUNTERS,
        "ConsistentStore.keep: `tag >= self.newest(key)[0]` for `tag > self.newest(key)[0]`": STORED_AGAIN,
        "AvailableStore.take: `1` for `0`": COUNTERS,
        "AvailableStore.take: `1` for `0` (2)": COUNTERS,
        "AvailableStore.take: `2` for `1`": COUNTERS,
        "AvailableStore.merge: `kept != mine or have.seen != seen` for "
        "`new or kept != mine or have.seen != seen`": SAME_STATE,
        "AvailableStore.merge: `new or have.seen != seen` for `new or kept != mine or have.seen != seen`": SAME_STATE,
        "AvailableStore.merge: `new or kept != mine` for `new or kept != mine or have.seen != seen`": SAME_STATE,
        "AvailableStore.merge: `kept == mine` for `kept != mine`": SAME_STATE,
        "AvailableStore.merge: `have.seen == seen` for `have.seen != seen`": SAME_STATE,
        "joined: `1` for `0`": FROM_ONE,
    },
    "alternative 1": {
        "ConsistentStore.read: `Task(request.key, type(None)())` for `Task(request.key, None)`": SAME,
        "ConsistentStore.send_requests: without `self.set_timer(timer, after=RETRY_INTERVAL)`": (
            "Retransmission is optional, because a node may refuse if messages are lost."
        ),
        "ConsistentStore.second_phase: without "
        "`if task.written is None and all((reply == newest for reply in task.replies.value...`": WRITES_BACK,
        "ConsistentStore.second_phase: `reply != newest` for `reply == newest`": WRITES_BACK,
        "ConsistentStore.second_phase: `self.storage.get('#writes', 0) - 1` for "
        "`self.storage.get('#writes', 0) + 1`": "The tiebreaker is still different for every write of a node.",
        "ConsistentStore.second_phase: `1` for `0` (2)": COUNTERS,
        "ConsistentStore.second_phase: `2` for `1` (2)": COUNTERS,
        "ConsistentStore.second_phase: `self.storage['#writes'] = count` one step later": ORDER,
        "ConsistentStore.second_phase: `2` for `1` (3)": COUNTERS,
        "ConsistentStore.second_phase: without `self.send_requests(Retry(call))`": RETRIED,
        "ConsistentStore.store: `self.local(update.key)[0] <= update.stamp` for "
        "`self.local(update.key)[0] < update.stamp`": STORED_AGAIN,
        "ConsistentStore.count: `task is not None and node not in task.acks` for "
        "`task is not None and task.chosen is not None and (node not in task.acks)`": (
            "No acknowledgment can arrive before phase 2 begins."
        ),
        "ConsistentStore.close: without `del self.tasks[call]`": FIRST_REPLY,
        "ConsistentStore.local: `1` for `0`": COUNTERS,
        "ConsistentStore.local: `1` for `0` (2)": COUNTERS,
        "AvailableStore.start: `PullRound(type(0)())` for `PullRound(0)`": SAME,
        "AvailableStore.start: `1` for `0`": "The round-robin order begins with another peer.",
        "AvailableStore.get: `1` for `0`": FROM_ONE,
        "AvailableStore.put: `1` for `0`": COUNTERS,
        "AvailableStore.put: `2` for `1`": COUNTERS,
        "AvailableStore.pull: `timer.turn - 1` for `timer.turn + 1`": "The round-robin order is reversed.",
        "covers: `older.number <= newer.context.get(older.node, 0)` for "
        "`newer is not older and older.number <= newer.context.get(older.node, 0)`": (
            "A write's context never covers its own dot."
        ),
    },
    "alternative 2": {
        "Register.newer: `(self.number, self.writer) >= (other.number, other.writer)` for "
        "`(self.number, self.writer) > (other.number, other.writer)`": "Registers with equal tags are identical.",
        "ConsistentStore.count: `2` for `1` (3)": COUNTERS,
        "ConsistentStore.end: without `del self.in_progress[call]`": FIRST_REPLY,
        "ConsistentStore.end: without `self.cancel_timer(Expire(call))`": NOT_REFUSED,
        "ConsistentStore.end: `Expire(type(call)())` for `Expire(call)`": NOT_REFUSED,
        "AvailableStore.get: `1` for `0`": FROM_ONE,
        "AvailableStore.put: `2` for `1`": COUNTERS,
        "AvailableStore.put: `self.storage[request.key] = (*writes, Written(self.id, number, request.value, di...` "
        "one step later": ORDER,
    },
}
