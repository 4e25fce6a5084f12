"""The states of a model and the moves between them, for each kind of network. Start with space.py.

- activity.py                   the record of what a search exercised
- resending.py                  a bound on equal messages in flight, for a protocol that resends without end
- space.py                      the state space, with each state packed into an int
- duplicating_network_space.py  the state space for the "set" network
- deliver_once_space.py         the state space for the "multiset" and "fifo" networks
- components.py, steps.py       the moves of a single node or client
- fault_state.py, budgets.py    the active partition and the remaining fault budgets
- networks.py                   the queues of messages in flight
- clients.py, invocations.py    clients as state machines, and the moves that send their requests
- late_messages.py              the messages in a run that have outlasted a crash of their receiver
- initial_states.py             the runs that start every node
- transitions.py                the outcomes of each event in each local state, including crashes within a handler
"""
