"""Checks for the guarantees that are weaker than sequential consistency.

- sessions.py      the session guarantees and causal consistency
- staleness.py     the staleness of reads, in seconds and in versions
- reads_from.py    the write that each read observed
- causality.py     cycles in the resulting causal order
- explanation.py   a step-by-step explanation of such a cycle
"""
