"""Held-out bugs in the reference solution of lab04."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab04",
        "silent without a backend: the client gets no reply if no backend is healthy",
        {"if not healthy:\n            self.reply(request_id, Failed())\n": "if not healthy:\n"},
        "exactly one reply",
    ),
    listed(
        "lab04",
        "attempt not advanced: every retry repeats the number of the failed attempt",
        {"Retry(request_id, attempt + 1)": "Retry(request_id, attempt)"},
        "retry budget",
    ),
    listed(
        "lab04",
        "cheap retries: a retry costs one token",
        {"self.tokens -= self.RETRY_COST": "self.tokens -= 1"},
        "recovery from a retry storm",
    ),
    listed(
        "lab04",
        "no timer for an attempt: a lost Forward never expires",
        {"        self.set_timer(Expire(request_id, attempt), after=self.TIMEOUT)\n": ""},
        "exactly one reply",
    ),
]
