"""A deterministic simulation that runs nodes in virtual time and derives every random choice from one seed.

- simulation.py         `Simulation`, which inherits most of its methods from `ds101.world`
- engine.py             the engine behind those methods
- event_queue.py        pending actions, ordered by virtual time
- simulated_node.py     a single node
- simulated_network.py  message delivery and network faults
- stale_messages.py     redelivery of old messages
- crash_probe.py        the hook for crashing a node between two storage writes or sends
- envelope.py           a message in flight, and the network interface that a node uses
- event_buffer.py       the recorded events
- stdout_prefix.py      node names in front of printed output
- determinism.py        a check that a run depends only on its seed
- journal.py            the faults and calls of a run, from which it can be replayed
- journal_script.py     the journal as a Python script
- rewind.py             returning to an earlier state by replaying the journal
- live_source.py        the connection to the live view
"""

from ds101.simulation.simulation import Simulation

__all__ = ["Simulation"]
