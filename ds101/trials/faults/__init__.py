"""Mid-handler and permanent crashes, and how to read the faults of a run from its trace.

- lasting_crashes.py  keeping a dead node down, and the audit away from it
- crash_sites.py      recording the crash sites of a run, and crashing at one of them
- fault_timeline.py   `FaultTimeline`, which reads from a trace when each fault was active
"""
