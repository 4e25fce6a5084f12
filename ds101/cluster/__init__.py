"""The runtime that runs nodes as real processes, which communicate over TCP.

This file imports nothing, because a node's process needs node_process.py but none of the caller's side.

The caller's side:

- cluster.py            `Cluster`, which inherits its methods from `ds101.world`
- controller.py         the engine that implements those methods
- state.py              the nodes, clients, faults and trace of one cluster
- main_thread_waits.py  blocking waits on the user's thread
- loop.py               the background I/O thread that all clusters share
- launch.py             the startup sequence of nodes
- members.py            the nodes and their control connections
- answer_timeout.py     command timeouts that allow for a busy machine
- reports.py            handlers for the nodes' reports and exits
- clients.py            the clients' side of the network
- trace_collector.py    merges the records of all processes into a trace
- live_source.py        connects a cluster to the live view

The process of one node:

- node_process.py       runs the node's handlers, one at a time
- watched_process.py    also records the changes to the node's attributes
- private_process.py    refuses plain sockets, and reports its storage size and whether it may still reply
- sampled_process.py    a private process that also reports the attributes that a panel shows
- commands.py           the commands that the controller sends to a node
- inbound.py            incoming connections
- timers.py             timers, measured on the node's own clock
- skewed_time.py        makes `time.time()` and the like follow that clock
- journal.py            durable storage

Both sides:

- outbound.py           outgoing connections, where network faults are applied
- arrivals.py           incoming messages that a fault delays or holds
- frames.py             the wire format of messages
- control.py            the control connection between the controller and a node
- recorder.py           records events for the trace
"""
