"""Evaluating invariants, goals and prunes, and detecting those that cannot be trusted.

- view.py                 the read-only state that an invariant receives
- client_history.py       reconstruction of the client history from a state
- predicates.py           memoized invariants, goals and prunes
- counting_predicates.py  detection of predicates that depend on how often a message was sent
- name_audit.py           detection of names in invariants that match nothing
"""
