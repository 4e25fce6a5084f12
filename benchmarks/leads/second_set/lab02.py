"""Held-out bugs in the reference solution of lab02."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab02",
        "charges not loaded: a restart restores the answers but not the totals",
        {'self.charges = dict(saved["charges"])': "self.charges = {}"},
        "answered is kept",
    ),
    listed(
        "lab02",
        "one timer left running: the GiveUpDue of a finished operation cancels the next one",
        {"for timer in (RetryDue, GiveUpDue, Deadline):": "for timer in (RetryDue, Deadline):"},
        "by its deadline",
    ),
    listed(
        "lab02",
        "refusal reported as Failed: the client assumes that the crashed incarnation did nothing",
        {"else:\n            self.tell(Unknown())": "else:\n            self.tell(Failed())"},
        "failed is final, without storage",
    ),
]
