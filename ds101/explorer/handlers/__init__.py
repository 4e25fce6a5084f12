"""Running a single handler in isolation, with each outcome of its draws, clock and timers.

- handler_runner.py     running one handler on a node that is rebuilt from a local state
- hash_perturbation.py  a `hash()` whose results differ, as they would in another process
- recording_context.py  the context that records the effects of a handler
- timer_order.py        the order in which a node's timers can fire
- scripted_random.py    random draws as branches of the search
- sampled_numbers.py    the node's clock, and draws with too many outcomes to try
"""
