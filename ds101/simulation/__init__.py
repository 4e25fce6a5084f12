"""A deterministic simulation that runs nodes in virtual time and derives every random choice from one seed.

To learn how it works, read the first five files in order.

- simulation.py         `Simulation`, which inherits most of its methods from `ds101.world`
- event_queue.py        pending actions, ordered by virtual time
- engine.py             the engine that executes the user's commands
- simulated_network.py  message delivery and network faults
- simulated_node.py     a single node: receiving, storing, sending, crashing and restarting
- simulated_clock.py    a node's clock, on which no timer fires early
- envelope.py           a message in flight
- node_network.py       the network interface that a node uses
- message_decoder.py    the decoding of messages, and its caches
- stale_messages.py     redelivery of old messages
- message_timing.py     late, repeated and old messages that are timed by what the nodes do
- instrumented_node.py  a node that reports to the crash probe and the debugger, and records changes
- crash_probe.py        the hook for crashing a node between two storage writes or sends
- storm_limits.py       the limits that stop a run without end
- event_buffer.py       the recorded events
- stdout_prefix.py      node names in front of printed output
- start_time.py         the clocks' first readings, which replace those that a module took at import
- shared_memory.py      the detection of changes to variables that the nodes share
- other_interpreter.py  calls a function under another hash seed
- simulated_inputs.py   the system clock and the global random generator, as a handler sees them
- replayable_engine.py  the engine with a lock and a journal, for the live view
- journal.py            the faults and calls of a run, from which it can be replayed
- journal_script.py     the journal as a Python script
- rewind.py             returning to an earlier state by replaying the journal
- live_source.py        the connection to the live view
"""

from ds101.simulation.simulation import Simulation

__all__ = ["Simulation"]
