"""The default rule for timeouts: a client whose call may have been lost can give up, and make its next call.

Without that, the first lost call would end a client's part in a run, and hide whatever its later calls could reveal.
A timeout of a client's last call reveals nothing, so the rule leaves it out.
"""

from dataclasses import replace

from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import Budgets

MIN_TIMEOUTS_PER_GENERATOR = 2


def with_default_timeouts(budgets: Budgets, config: SearchConfig, start: str) -> Budgets:
    """Return the budgets with the timeouts that a model needs, given the schedule from which its search starts."""
    faults = (budgets.crashes, budgets.drops, budgets.partitions)
    if not config.clients:
        return replace(budgets, timeouts=0)
    if config.network != "set" and faults == (0, 0, 0) and not config.may_lose_call_after(start):
        return replace(budgets, timeouts=0)

    # One fault can lose the calls of several clients, so the number of faults is no bound.
    lists = [calls for calls in config.clients.values() if isinstance(calls, list | tuple)]
    followed_calls = sum(len(calls[:-1]) for calls in lists)
    generators = len(config.clients) - len(lists)
    if not generators:
        return replace(budgets, timeouts=None if followed_calls else 0)
    # A generator may retry forever. The evidence names this budget if it cuts a run short.
    per_generator = max(MIN_TIMEOUTS_PER_GENERATOR, sum(filter(None, faults)))
    return replace(budgets, timeouts=followed_calls + generators * per_generator)
