"""Probes that detect nondeterministic handlers.

The model checker runs a handler once and reuses the result, which is sound only if the same local state and event
always have the same effects. The probes test that assumption by repeating runs under different conditions. They add no
states or transitions, so you can understand the search without reading them.

- determinism.py        the checks that all nodes of a search share, and their error messages
- repeats.py            repeating the runs of one node's handlers, and comparing their effects
- outside_inputs.py     probing of runs that use a clock, an unseeded generator or a changing global
- reading_flow.py       following such a reading through the source code to the conditions that it decides
- shared_variables.py   the places outside a node in which its code can keep a value
- substitutes.py        replacements for clocks and generators, which record and force readings
"""
