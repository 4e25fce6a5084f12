"""The boundary between a student's nodes and the course's, which must accept any design.

- student_view.py    a run without the names that belong to the harness
- harness_nodes.py   building a stage's nodes so that a student's message cannot crash the course's nodes
- extra_messages.py  how the harness and the properties treat message types that a student defines
- client_replies.py  checking that each client got a reply of the right type
"""
