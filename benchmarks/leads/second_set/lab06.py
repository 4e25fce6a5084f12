"""Held-out bugs in the reference solution of lab06."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab06",
        "first token only: the store never raises the token that it has stored",
        {
            'self.storage["token"] = request.token': (
                'if "token" not in self.storage:\n            self.storage["token"] = request.token'
            ),
        },
        "no write from the past",
    ),
    listed(
        "lab06",
        "short recovery period: a restarted service waits for one renewal interval",
        {
            "asked_at.\n        self.set_timer(LeaseOver(), after=self.LEASE)": (
                "asked_at.\n        self.set_timer(LeaseOver(), after=self.RENEWAL)"
            ),
        },
        "one holder at a time",
    ),
    listed(
        "lab06",
        "tokens compared: a renewal with the same token does not extend the lease",
        {"if until > self.until:": "if granted.token > self.token:"},
        "a holder serves",
    ),
]
