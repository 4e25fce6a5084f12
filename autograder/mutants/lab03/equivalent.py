"""Generated changes to the solutions of lab03 that introduce no bug, each with the reason."""

FIRST_PROBE = "At most the first probe is not concluded, which is within the deadline."

EQUIVALENT = {
    "reference": {
        "AdaptiveDetector.hear: `3` for `2`": "A tripled timeout is still at most three times the silence.",
        "Prober.start: `1` for `0`": "The first probe number does not matter.",
        "Prober.start: `True` for `False`": "The value is not read before the first probe resets it.",
        "Swim.merge_news: `2` for `1`": "Any higher incarnation number refutes a suspicion.",
    },
    "alternative 1": {
        "FixedDetector.tick: `self.now() - self.heard[peer] >= self.limits[peer]` for `self.now() - "
        "self.heard[peer] > self.limits[peer]`": ("A silence that equals the timeout justifies a suspicion."),
        "AdaptiveDetector.hear: `3` for `2`": "The timeout is still at most three times the longest silence.",
        "Prober.start: without `self.waiting: dict[int, str] = {}`": (
            "The first probe assigns the attribute before anything reads it."
        ),
        "Prober.begin: `41` for `40`": "The size of a random probe number does not matter.",
        "Swim.merge_news: `2` for `1`": "Any higher incarnation number refutes a suspicion.",
        "Swim.merge_news: `(number, suspected) >= (self.numbers[node], self.is_suspected(node))` for "
        "`(number, suspected) > (self.numbers[node], self.is_suspected(node))`": (
            "Merging an equal entry changes nothing."
        ),
    },
    "alternative 2": {
        "FixedDetector.tick: `self.missed[peer] > self.allowed[peer] - 1e-09` for "
        "`self.missed[peer] >= self.allowed[peer] - 1e-09`": "The two sides are never equal.",
        "Prober.tick: `1` for `0` (2)": FIRST_PROBE,
        "Prober.tick: `self.stamp > 0` for `self.stamp >= 0`": FIRST_PROBE,
        "FixedDetector.start: `1` for `0`": (
            "The first round ends one period after the start, so the count is then exact."
        ),
        "FixedDetector.tick: `self.allowed[peer] + 1e-09` for `self.allowed[peer] - 1e-09`": (
            "The suspicion comes at most one round later, which is within the deadline."
        ),
        "Prober.start: `2` for `1`": "Any negative number means that there has been no probe.",
        "Prober.start: `True` for `False`": "The value is not read before the first probe sets it.",
        "Prober.tick: `1001` for `1000`": "The probe numbers still increase.",
    },
}
