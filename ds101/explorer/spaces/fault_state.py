"""The environment, which is the last field of a state: the remaining budgets and the active partition."""

from typing import NamedTuple

from ds101.explorer.spaces.activity import Action, Activity
from ds101.explorer.spaces.budgets import Budgets, Cost, RemainingBudget


class Environment(NamedTuple):
    """The remaining budgets, and the index of the active partition (-1 if there is none)."""

    budget: RemainingBudget
    partition: int


class Environments:
    """All environments seen so far, by id. Environment 0 has full budgets and no partition.

    `payments[environment][cost]` caches the results of `pay`. The id of a cost also identifies the action that it pays
    for, so the first payment is enough to record that the action occurred.
    """

    def __init__(self, budgets: Budgets, shift: int, activity: Activity) -> None:
        self.shift = shift  # The bit offset of the environment field in a state.
        self.environments: list[Environment] = []
        self.payments: list[dict[int, int | None]] = []
        self._ids: dict[Environment, int] = {}
        self._activity = activity
        self._costs: dict[int, tuple[Cost, Action]] = {}
        self._cost_ids: dict[Action, int] = {}
        self.id_of(Environment(budgets.full(), -1))

    def id_of(self, environment: Environment) -> int:
        """Return the id of an environment, assigning one if the environment is new."""
        number = self._ids.get(environment)
        if number is None:
            number = self._ids[environment] = len(self.environments)
            self.environments.append(environment)
            self.payments.append({0: 0})
        return number

    def delta(self, before: int, after: Environment) -> int:
        """Return the amount to add to a state to switch it from one environment to another."""
        return (self.id_of(after) - before) << self.shift

    def cost_id(self, cost: Cost, action: Action) -> int:
        """Return the id of an action's cost. The empty cost has id 0."""
        if not cost:
            self._activity.actions.add(action)
            return 0
        number = self._cost_ids.setdefault(action, len(self._cost_ids) + 1)
        self._costs[number] = cost, action
        return number

    def pay(self, environment: int, cost: int) -> int | None:
        """Return the amount to add to a state to pay a cost, or None if the remaining budget is too small."""
        cache = self.payments[environment]
        if cost not in cache:
            cache[cost] = self._first_payment(environment, *self._costs[cost])
        return cache[cost]

    def _first_payment(self, environment: int, cost: Cost, action: Action) -> int | None:
        before = self.environments[environment]
        budget = before.budget.after(cost)
        if budget is None:
            self._activity.exceeded.update(name for name in cost if before.budget.after((name,)) is None)
            return None
        self._activity.actions.add(action)
        return self.delta(environment, before._replace(budget=budget))
