"""Isolation levels for transactions on lists and registers.

- check.py         `check_isolation` and `serializable`
- records.py       the transactions of a history, with their reads and writes
- reads.py         the write that each transaction observed
- graph.py         the dependencies that follow from those reads
- uncommitted.py   the same for read uncommitted, which allows dirty reads
- search.py        the search for a valid order of the transactions
- order.py         its graph algorithms
- replay.py        validating that order by replaying it
- report.py        the counterexamples, with the standard names of their anomalies
"""
