"""Deciding when a simulated trial has had too much traffic, or has waited long enough.

- stalls.py          when the adversary may stop waiting for a solution that makes no progress
- event_limits.py    the limits on a simulation's events, which tell a run that is merely long from a storm
- steady_traffic.py  whether the messages of a long run have a steady rate
"""
