"""Turning a failing run into the short counterexample that a report shows.

- long_waits.py       the part of a stall that a report shows, also if it reached a limit on traffic
- explain_failure.py  shrinking a failing run, and adding its steps, diagram and replay line
- malformed_sends.py  reporting a failure at the malformed message that preceded it
- pinned_steps.py     the steps that a report never leaves out
"""
