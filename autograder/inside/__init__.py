"""The code inside a sandbox, which runs a student's classes and functions at the judge's request.

Nothing here is trusted, because student code shares its interpreter. `autograder.judge` validates every reply, and a
reply can express only what the student's own code could have done anyway.

- __main__.py          the fork server, which starts a fresh process for each connection
- seccomp.py           the system calls that student code may not make; bpf.py assembles such filters
- protocol.py          the requests and replies; frames.py reads them from a socket
- solution.py          loading and describing a student's parts
- node_runner.py       running a node's handlers, in an incarnation or from a given state
- state_encoder.py     fast snapshots of a running node's state; running_storage.py uses them for stored values
- function_runner.py   calling functions, and methods of objects that are not nodes
- rerun.py             repeating a counterexample with the real classes, as a notebook would
- collected_check.py   `ds101 check` on a collected submission
- hidden_reads.py      reporting which code in a notebook's kernel opens the assignment's hidden files
- request_handler.py   serving the requests on one connection
"""
