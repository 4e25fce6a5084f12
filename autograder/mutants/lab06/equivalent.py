"""Generated changes that leave a solution of lab06 correct, each with the reason."""

ORDER = "Both statements run before the handler sends anything."
NUMBERS = "The numbers differ, but they still increase."
FIRST_TOKEN = "No turn has token 0."
NUMBERS_BEGIN = "No request has number 0."
SAME = "The value is the same."
REPEAT = "The two differ only for a second grant of the same request."
INSTANT = "The two differ only at the exact moment of expiry, when either result is allowed."
RETRY = "Every request repeats the decision, and a waiting node retries every RENEWAL seconds."
UNUSED = "The holder does not use this token, because it has no lease."

EQUIVALENT = {
    "reference": {
        "Store.write: `1` for `0`": FIRST_TOKEN,
        "Store.write: `self.storage['text'] = request.text` one step later": ORDER,
        "LockService.next_turn: `1` for `0`": NUMBERS,
        "LockService.next_turn: `2` for `1`": NUMBERS,
        "Holder.start: `1` for `0`": UNUSED,
        "Holder.hold: `until >= self.until` for `until > self.until`": REPEAT,
        "Holder.save: `self.now() <= self.until` for `self.now() < self.until`": INSTANT,
    },
    "alternative 1": {
        "Store.start: `1` for `0`": FIRST_TOKEN,
        "Store.write: `self.storage['latest'] = (self.token, self.text)` one step later": ORDER,
        "LockService.turn: `2` for `1`": NUMBERS,
        "LockService.next_turn: `self.storage['turn'] = (token + 1, queue[1:])` one step later": ORDER,
        "Holder.start: `Granted(type(0)(), self.expired)` for `Granted(0, self.expired)`": SAME,
        "Holder.start: `Granted(0, type(self.expired)())` for `Granted(0, self.expired)`": NUMBERS_BEGIN,
        "Holder.start: `1` for `0`": UNUSED,
        "Holder.ask: `1.0` for `0.0`": NUMBERS,
        "Holder.ask: `2.0` for `1.0`": NUMBERS,
        "Holder.ask: `self.storage['asked'] = number` one step later": ORDER,
        "Holder.adopt: `granted.asked_at >= self.lease.asked_at` for `granted.asked_at > self.lease.asked_at`": REPEAT,
    },
    "alternative 2": {
        "Store.last: `Write(type('')(), 0, '')` for `Write('', 0, '')`": SAME,
        "Store.last: `Write('', type(0)(), '')` for `Write('', 0, '')`": SAME,
        "Store.last: `Write('', 0, type('')())` for `Write('', 0, '')`": SAME,
        "Store.last: `1` for `0`": FIRST_TOKEN,
        "Store.write: `self.storage['last'] = write` one step later": ORDER,
        "LockService.acquire: `self.now() <= self.free_at` for `self.now() < self.free_at`": INSTANT,
        "LockService.release: `release.token == self.storage.get('token')` for "
        "`client == self.holder and release.token == self.storage.get('token')`": "No other node has that token.",
        "LockService.release: without `self.decide(LeaseOver())`": RETRY,
        "LockService.decide: `left < 0` for `left <= 0`": RETRY,
        "LockService.decide: `1` for `0` (3)": NUMBERS,
        "LockService.decide: `2` for `1`": NUMBERS,
        "LockService.decide: without `if self.requests: ...`": RETRY,
        "LockService.decide: without `self.set_timer(timer, after=max(left, self.RENEWAL / 10))`": RETRY,
        "LockService.decide: `11` for `10`": RETRY,
        "Holder.start: `2.0` for `1.0`": "No request has a negative asked_at.",
        "Holder.adopt: `left >= 0` for `left > 0`": INSTANT,
        "Holder.adopt: `granted.asked_at >= self.asked_at` for `granted.asked_at > self.asked_at`": REPEAT,
    },
}
