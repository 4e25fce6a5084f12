"""The search for a fair run in which a liveness property never comes true.

- fairness.py        the rule that says which runs are fair
- fair_runs.py       the search for fair runs that violate a liveness property
- lasting_faults.py  the faults that never end in such a run
"""
