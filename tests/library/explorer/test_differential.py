"""`explore` agrees with a naive search on generated protocols, for every network, budget and option."""

import re
from collections.abc import Callable, Iterator
from functools import cache
from itertools import islice, permutations
from random import Random
from typing import Any

import pytest
from generated_protocols import Ask, Note, protocol, resending_protocol
from naive_liveness import FairRuns
from naive_search import DEFAULT_BUDGETS, UNLIMITED, Naive, NaiveView, State, with_budgets

from ds101 import Call, Verdict, explore
from ds101.explorer import Exploration, Witness, api, driver, endless_search, random_walk
from ds101.explorer.spaces import resending

MAX_STATES = 200  # If the naive search finds more, both searches stop at the depth that it has reached.
FAULT = re.compile(r"crash|@|restart|timeout|cut:|lose:|twice:")
Predicate = Callable[[Any], bool]
Facts = tuple[str, ...]


class Case:
    """A generated protocol with options for `explore`, and the states that the naive search finds for them."""

    def __init__(
        self, network: str, budget: str, seed: int, *, live: bool = False, make_protocol=protocol, **faults: int | None
    ) -> None:
        random = self.random = Random(f"{network} {budget} {seed}")
        has_start, is_symmetric = seed % 2 == 0, not live and random.random() < 0.5
        self.budgets = budgets_around(budget, random) | ({"timers": None} if live else {}) | faults
        has_client = self.budgets.get("timeouts", 0) != 0 or random.random() < 0.3
        clients = {"c1": [Call("n1", Ask())] * random.randint(1, 2)} if has_client else {}
        n = 3 if is_symmetric and has_client else 2 if live else random.randint(2, 3)
        # A crash in the middle of a broadcast distinguishes the receivers.
        broadcasts = not is_symmetric or self.budgets.get("crashes", 0) == 0
        self.node_class = make_protocol(random, broadcasts=broadcasts, raises=not live and random.random() < 0.2)
        self.reads_sent, self.reads_history = random.random() < 0.4, has_client and random.random() < 0.7
        self.naive = Naive(self.node_class, n, network, clients, records_sent=self.reads_sent)
        self.members = self.naive.names[has_client:] if is_symmetric else ()
        self.start, self.initial = self.random_start() if has_start else ([], self.naive.initial_states(self.budgets))
        self.prune = has_total(random.randint(2, 3)) if not live and random.random() < 0.25 else never
        self.view = cache(lambda state: NaiveView(self.naive, state))
        self.levels, self.deeper = self.search()
        self.options = {
            "n": n,
            "network": network,
            "clients": clients,
            "symmetry": self.members,
            "start": " ".join(self.start),
            "prunes": self.prune,
            "depth": len(self.levels) - 1 if self.deeper else None,
            **DEFAULT_BUDGETS | self.budgets,
        }

    def random_start(self) -> tuple[list[str], dict[str, State]]:
        """Return a schedule that ignores the budgets, and the state from which the search continues."""
        state, tokens = self.naive.initial_states(UNLIMITED)[""], []
        for _ in range(self.random.randint(1, 6)):
            steps = [step for step in self.naive.steps(state) if step.after not in (None, state)]
            faults = [step for step in steps if FAULT.search(step.token)]
            others = [step for step in steps if step not in faults]
            token, state = self.random.choice(others if others and self.random.random() < 0.6 else steps)
            tokens.append(token)
        return tokens, {" ".join(tokens): with_budgets(state, self.budgets)}

    def is_pruned(self, state: State) -> bool:
        return self.prune(self.view(state))

    def search(self) -> tuple[list[set[State]], set[State]]:
        """Return the first levels of the naive search, and the next level if there is one."""
        levels: list[set[State]] = []
        for level in self.naive.levels(self.initial.values(), self.is_pruned):
            if sum(map(len, levels)) > MAX_STATES:
                return levels, level
            levels.append(level)
        return levels, set()

    def explore(self, **properties: Any) -> Exploration:
        return explore(self.node_class, **self.options, **properties)

    def facts(self, view: Any) -> Facts:
        """Return what a predicate can observe, in a form that does not depend on the members' names."""
        facts = [f"{node} {sorted(view.state(node).items())} {dict(view.storage(node))}" for node in view.nodes]
        if self.reads_sent:
            facts += [f"{sent.src} {sent.dst} {sent.body}" for sent in view.sent()]
        if self.reads_history:
            facts += [f"{index} {call.outcome} {call.reply}" for index, call in enumerate(view.history)]
        return without_names(frozenset(facts), self.members)

    def facts_in(self, *levels: set[State]) -> set[Facts]:
        return {self.facts(self.view(state)) for level in levels for state in level}

    def predicates(self) -> dict[str, Predicate]:
        """Return symmetric predicates that read different parts of a state."""
        predicates = {
            "total": has_total(self.random.randint(1, 5)),
            "crashed": lambda view: not all(map(view.is_up, view.nodes)),
            "stored": lambda view: any(view.storage(node).get("value") == 1 for node in view.nodes),
        }
        if self.reads_sent:
            predicates["chatty"] = lambda view: len({(sent.src, sent.dst, sent.body) for sent in view.sent(Note)}) >= 4
        if self.reads_history:
            predicates["timed out"] = lambda view: any(call.outcome == "info" for call in view.history)
        return predicates

    def distance(self, predicate: Predicate) -> int | None:
        """Return the fewest steps after which a predicate is true, or None."""
        depths = (depth for depth, level in enumerate(self.levels) if any(map(predicate, map(self.view, level))))
        return next(depths, None)

    def distance_to_exception(self) -> int | None:
        for depth, level in enumerate(self.levels[:-1] if self.deeper else self.levels):
            if any(
                step.after is None for state in level if not self.is_pruned(state) for step in self.naive.steps(state)
            ):
                return depth + 1
        return None

    def follow(self, witness: Witness) -> list[State | None]:
        """Follow a witness in the naive search, which fails if a step is impossible or exceeds a budget."""
        prefix = max((start for start in self.initial if f"{witness.schedule} ".startswith(start)), key=len)
        path: list[Any] = [self.initial[prefix]]
        for token in witness.schedule.removeprefix(prefix).replace("loop:", "").split():
            assert not self.is_pruned(path[-1])
            path.append(dict(self.naive.steps(path[-1]))[token])
        assert witness.steps == len(self.start) + len(path) - 1
        if path[-1] is not None:
            assert self.facts(witness.view) == self.facts(self.view(path[-1]))
        return path


def budgets_around(budget: str, random: Random) -> dict[str, int | None]:
    """Return budgets in which this one matters, along with some others."""
    budgets: dict[str, int | None] = {"timers": random.randint(1, 2)}
    if budget == "restarts":
        budgets["crashes"] = random.randint(1, 2)
    if random.random() < 0.4:
        budgets[random.choice(list(DEFAULT_BUDGETS))] = 1
    amounts = (0, 1, 2) if DEFAULT_BUDGETS[budget] is None else (1, 1, 2, None)
    return budgets | {budget: random.choice(amounts)}


@cache
def without_names(facts: frozenset[str], members: tuple[str, ...]) -> Facts:
    """Return the smallest result of renaming the members. Their names differ only in the digit."""
    text = re.sub(r"\bn(\d)", r"{n\1}", "\n".join(facts).replace("{", "(").replace("}", ")"))
    same = {name: name for name in ("n1", "n2", "n3")}
    renamings = (same | dict(zip(members, order, strict=True)) for order in permutations(members))
    return min(tuple(sorted(text.format_map(names).split("\n"))) for names in renamings)


def has_total(total: int) -> Predicate:
    return lambda view: sum(view.state(node).get("value", 0) for node in view.nodes) == total


def never(view: Any) -> bool:
    return False


def check_states_and_goals(case: Case) -> None:
    observed = set()

    def observe(view: Any) -> bool:
        observed.add(case.facts(view))
        return True

    goals = case.predicates()
    result = case.explore(invariants=observe, goals=goals)
    if case.distance_to_exception() is not None:
        check_violation(case, result, never)
        return
    assert result.violation is None
    expected = case.facts_in(*case.levels)
    assert observed == expected
    if not case.deeper:
        assert result.exhausted
    elif not case.facts_in(case.deeper) <= expected:
        assert not result.exhausted

    distances = {name: case.distance(goal) for name, goal in goals.items()}
    assert set(result.missed) == {name for name, distance in distances.items() if distance is None}
    assert (result.verdict is Verdict.BROKEN) == bool(result.missed and result.exhausted)
    for name, witness in result.reached.items():
        assert len(case.follow(witness)) - 1 == distances[name]
        assert goals[name](witness.view)


def check_invariant(case: Case) -> None:
    is_bad = case.random.choice(list(case.predicates().values()))
    check_violation(case, case.explore(invariants=lambda view: not is_bad(view)), is_bad)


def check_violation(case: Case, result: Exploration, is_bad: Predicate) -> None:
    distances = {case.distance(is_bad), case.distance_to_exception()} - {None}
    if not distances:
        assert result.violation is None
        assert result.verdict is not Verdict.BROKEN
        return
    assert result.verdict is Verdict.BROKEN
    assert result.violation is not None
    path = case.follow(result.violation)
    assert len(path) - 1 == min(distances)
    if path[-1] is None:
        assert result.violation.why == result.violation.error
    else:
        assert is_bad(result.violation.view)


# One network has every budget. The others have the faults that change their messages in flight.
@pytest.mark.in_ci("fifo", "crashes-set", "partitions-set", "drops-multiset", "duplicates-multiset")
@pytest.mark.in_make_test("fifo")
@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
@pytest.mark.parametrize("budget", DEFAULT_BUDGETS)
def test_states_goals_and_shortest_violations_match_a_naive_search(network, budget, count, monkeypatch):
    monkeypatch.setattr(random_walk, "MAX_WALKS", 3)
    for seed in range(count(2, 40)):
        case = Case(network, budget, seed)
        print(seed, case.options)
        # These models are too small to need random walks, so some searches start them early.
        monkeypatch.setattr(driver, "STATES_BEFORE_WALKS", case.random.choice((5, 5_000)))
        check_states_and_goals(case)
        check_invariant(case)


LIVENESS_KINDS = ("eventually", "eventually_always")


def check_liveness(case: Case, kind: str, max_copies: int | None = None, **limits: int) -> Exploration:
    is_done = case.random.choice((has_total(1), has_total(2), lambda view: not has_total(0)(view)))
    result = explore(case.node_class, **case.options | {"depth": None}, **limits, **{kind: is_done})
    if max_copies and result.evidence.max_copies is None:
        return result  # The search ended without a bound, so the plain search would never end.
    if max_copies:
        case.naive.delivers_late_replies = True  # Under a bound, they would otherwise block the timers forever.

    def holds(state: State) -> bool:
        return is_done(case.view(state))

    recovers = case.options.get("recovers", False)
    runs = FairRuns(case.naive, case.initial.values(), holds if kind == "eventually" else never, max_copies, recovers)
    distance = runs.distance_to_end(holds)
    if distance is None and not runs.can_loop(holds):
        assert result.violation is None
        if kind == "eventually" and all(map(holds, case.initial.values())):
            assert "already true" in result.why
        return result

    assert result.violation.kind == kind
    path = case.follow(result.violation)
    assert not any(map(holds, path if kind == "eventually" else path[-1:]))
    if distance is None:
        tokens = result.violation.schedule.split("loop:")[1].split()
        assert path[-1] == path[-1 - len(tokens)]
        assert runs.is_fair(zip(path[-1 - len(tokens) :], tokens, strict=False))
    else:
        assert len(path) - 1 == distance
        assert not runs.obligations(path[-1])
    return result


def liveness_cases(network: str) -> Iterator[Case]:
    budgets = [budget for budget in DEFAULT_BUDGETS if budget != "timers"]
    return (Case(network, budgets[seed // 2 % len(budgets)], seed, live=True) for seed in range(10_000))


# Each network and each kind of property occurs once. The next test has the other two pairs.
@pytest.mark.in_ci("multiset-eventually]", "fifo-eventually_always")
@pytest.mark.parametrize("kind", LIVENESS_KINDS)
@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_liveness_verdicts_and_counterexamples_match_a_naive_search(network, kind, count):
    finite = (case for case in liveness_cases(network) if not case.deeper)
    outcomes = set()
    for case in islice(finite, count(12, 100)):
        print(case.options)
        result = check_liveness(case, kind)
        assert result.evidence.max_copies is None
        outcomes.add(result.violation is None)
    assert outcomes == {True, False}


@pytest.mark.in_ci("multiset-eventually_always", "fifo-eventually]")
@pytest.mark.parametrize("kind", LIVENESS_KINDS)
@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_liveness_with_a_bound_on_resending_matches_a_naive_search(network, kind, count, monkeypatch):
    monkeypatch.setattr(resending, "STATES_BEFORE_BOUND", 30)
    monkeypatch.setattr(resending, "BOUNDS", (2,))
    # The naive search has the same bound, so it cannot judge what the other searches find beyond it.
    monkeypatch.setattr(api, "search_endless_states", lambda plain: endless_search._search_with_bound(plain).result)
    bounded = 0
    for seed in range(count(6, 300)):
        case = Case(network, "drops", seed, live=True, make_protocol=resending_protocol)
        print(seed, case.options)
        bounded += check_liveness(case, kind, max_copies=2, states=20_000).evidence.max_copies == 2
    assert bounded


RECOVERY_BUDGETS = [
    {"partitions": 1},
    {"crashes": 1},
    {"crashes": 2, "restarts": 1},
    {"partitions": None},
    {"crashes": None},
    {"crashes": 1, "restarts": 0, "partitions": 1},
    {"crashes": None, "restarts": 1},
    {"crashes": 2, "restarts": 2},
    {"crashes": 1, "partitions": 1},
]


def recovery_cases(network: str, make_protocol=protocol) -> Iterator[Case]:
    for seed in range(10_000):
        faults = DEFAULT_BUDGETS | RECOVERY_BUDGETS[seed % len(RECOVERY_BUDGETS)]
        case = Case(network, "crashes", seed, live=True, make_protocol=make_protocol, **faults)
        case.options["recovers"] = True
        yield case


# The next test has the other network.
@pytest.mark.in_ci("multiset")
@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_liveness_with_recovery_matches_a_naive_search(network, count):
    finite = (case for case in recovery_cases(network) if not case.deeper)
    for case in islice(finite, count(9, 150)):
        print(case.options)
        for kind in LIVENESS_KINDS:
            result = check_liveness(case, kind)
            assert result.violation or result.exhausted


@pytest.mark.in_ci("fifo")
@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_recovery_with_a_bound_on_resending_matches_a_naive_search(network, count, monkeypatch):
    monkeypatch.setattr(resending, "STATES_BEFORE_BOUND", 30)
    monkeypatch.setattr(resending, "BOUNDS", (2,))
    monkeypatch.setattr(api, "search_endless_states", lambda plain: endless_search._search_with_bound(plain).result)
    for case in islice(recovery_cases(network, resending_protocol), count(2, 60)):
        print(case.options)
        for kind in LIVENESS_KINDS:
            check_liveness(case, kind, max_copies=2, states=20_000)
