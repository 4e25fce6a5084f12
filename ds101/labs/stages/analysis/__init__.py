"""Helpers with which the labs' properties read a run.

- state_size.py     measuring a node's state, and naming the part that grows
- message_cost.py   describing the messages that exceed a limit
- handler_runs.py   a trace as the handlers that ran, each with the messages that it sent
- partitions.py     describing the length of a partition
- violations.py     `Violations`, in which a reference model collects the rules that a run breaks
- trace_filters.py  reducing a failing run to the events that a student needs to see
"""
