"""Reducing a failing trial to the smallest one with the same failure. Start with shrinker.py.

- reductions.py         the smaller variants of a trial, and `ShrinkRules`, which says which of them are legal
- script_reductions.py  the smaller variants of a script
- shrink_budget.py      the limits on the time and memory that shrinking takes
- shrinker.py           `shrink_trial`, which finds a smaller trial with the same failure
- ordering.py           `shortest_ordering`, which reduces a failure to a minimal interleaving
- truncation.py         `truncate_at_violation`, which ends a run at the event that violates a property
- decisive_steps.py     the steps that the report of a failure must show
"""
