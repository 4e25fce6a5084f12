"""How `TrialGenerator` builds random trials, and repeats them with faults at the points that a run reveals.

- planning.py           the construction of one random trial
- head_start.py         workloads that take the counters of one client and one server to two digits
- resume_order.py       letting half of the paused nodes resume with their timers first
- crash_search.py       systematic crash points
- outage_search.py      long outages that begin in the middle of an exchange
- timing_search.py      late, repeated and old messages that are timed by what the nodes do
- repetition.py         the changes that the searches make to a trial that they repeat
- system_validation.py  the checks for a `System`
"""
