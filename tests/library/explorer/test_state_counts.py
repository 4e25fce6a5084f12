"""State counts, compared with published figures and with an independent search."""

from collections.abc import Iterator

import pytest
from gallery import election, published
from naive_search import Naive

from ds101 import Call, Mistake, Verdict, explore
from ds101.explorer import replay

Abstract = tuple[tuple[str, ...], str, frozenset[int], frozenset[object]]


def commit_nodes(count: int) -> dict[str, type]:
    return {"tm": published.TransactionManager} | {f"rm{i}": published.ResourceManager for i in range(1, count + 1)}


@pytest.mark.parametrize(("managers", "states"), [(3, 288), (5, 8_832)])
def test_two_phase_commit_has_the_published_number_of_states(managers: int, states: int):
    """The counts are 288 and 8,832, as in Stateright's 2pc example and TLC's run of Gray and Lamport's TwoPhase.

    The models correspond state by state, although theirs is one global machine and ours consists of nodes. Timers add
    nothing to the state: a resource manager's `Decides` is set while it is working, the transaction manager's `GivesUp`
    while it is undecided, and `Commits` exactly when all have prepared. Their single Commit message corresponds to our
    broadcast, which is sent in one step. Both networks are sets from which a delivery removes nothing.
    """
    result = explore(commit_nodes(managers), invariants=published.consistent)
    assert (result.verdict, result.exhausted, result.states) == (Verdict.HOLDS, True, states)


@pytest.mark.parametrize(("managers", "states"), [(3, 80), (5, 314)])
def test_with_symmetry_two_phase_commit_has_as_many_states_as_there_are_orbits(managers: int, states: int):
    """The counts are 80 and 314, whereas Stateright reports 665 for five resource managers.

    Our canonical form is exact, with one state per orbit. Stateright's representative sorts the resource managers by
    their own state and does not break ties, although the transaction manager's state and the messages may still differ.
    It therefore keeps several representatives of the same orbit, as the next test confirms.
    """
    names = [f"rm{i}" for i in range(1, managers + 1)]
    result = explore(commit_nodes(managers), invariants=published.consistent, symmetry=names)
    assert (result.verdict, result.exhausted, result.states) == (Verdict.HOLDS, True, states)


def successors(state: Abstract) -> Iterator[Abstract]:
    """Yield the successors in TwoPhase, whose state is (resource managers, transaction manager, prepared, messages)."""
    rms, tm, prepared, sent = state
    if tm == "init":
        yield rms, "aborted", prepared, sent | {"abort"}
        if len(prepared) == len(rms):
            yield rms, "committed", prepared, sent | {"commit"}
    for i, rm in enumerate(rms):
        if tm == "init" and i in sent:
            yield rms, tm, prepared | {i}, sent
        if rm == "0 working":
            yield with_state(rms, i, "1 prepared"), tm, prepared, sent | {i}
        if rm == "0 working" or "abort" in sent:
            yield with_state(rms, i, "3 aborted"), tm, prepared, sent
        if "commit" in sent:
            yield with_state(rms, i, "2 committed"), tm, prepared, sent


def with_state(rms: tuple[str, ...], index: int, value: str) -> tuple[str, ...]:
    return (*rms[:index], value, *rms[index + 1 :])


def sorted_by_state(state: Abstract) -> Abstract:
    """Return Stateright's representative, which sorts the resource managers by state and does not break ties."""
    rms, tm, prepared, sent = state
    order = sorted(range(len(rms)), key=rms.__getitem__)
    new_index = {old: new for new, old in enumerate(order)}
    moved = frozenset(new_index[item] if isinstance(item, int) else item for item in sent)
    return tuple(rms[old] for old in order), tm, frozenset(new_index[item] for item in prepared), moved


def test_the_published_count_with_symmetry_results_from_unbroken_ties():
    """A depth-first search with Stateright's representative gives their 665 states on the same model."""
    initial: Abstract = (("0 working",) * 5, "init", frozenset(), frozenset())
    seen, stack = {sorted_by_state(initial)}, [initial]
    while stack:
        for state in successors(stack.pop()):
            if sorted_by_state(state) not in seen:
                seen.add(sorted_by_state(state))
                stack.append(state)
    assert len(seen) == 665


@pytest.mark.slow
def test_single_decree_paxos_has_the_published_number_of_states():
    """The count is 16,668 for two clients and three servers on a multiset network, as in Stateright.

    The clients are nodes here, because Stateright's clients never wait: they put when they start, and get as soon as
    the reply arrives. Both checkers skip deliveries that change nothing. Their state includes the history, and ours
    includes the value that each client read; in this protocol, the two carry the same information.
    """
    servers = {f"n{i}": published.Server for i in (1, 2, 3)}
    nodes = servers | {"c3": published.Client, "c4": published.OtherClient}
    result = explore(nodes, invariants=published.one_value_is_decided, network="multiset")
    assert (result.verdict, result.exhausted, result.states) == (Verdict.HOLDS, True, 16_668)


@pytest.mark.slow
def test_clients_that_can_wait_add_states_to_paxos():
    """The count is 22,041, because a client can wait before each call, and waiting is a separate state.

    This is necessary. An operation that begins later is ordered after more operations, so a search whose clients never
    waited would miss violations.
    """
    calls = {
        "c3": [Call("n1", published.Put("A")), Call("n2", published.Get())],
        "c4": [Call("n2", published.Put("B")), Call("n3", published.Get())],
    }
    result = explore(published.Server, 3, clients=calls, network="multiset")
    assert (result.exhausted, result.states) == (True, 22_041)


@pytest.mark.slow
@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_symmetry_gives_the_same_result_with_up_to_six_times_fewer_states(network: str):
    plain, reduced = (
        explore(
            election.Election, 3, network=network, timers=2, symmetry=symmetry, goals=election.a_leader_is_elected,
            invariants=(election.one_leader_per_term, election.one_vote_per_term),
        )
        for symmetry in ((), True)
    )  # fmt: skip
    assert plain.verdict is reduced.verdict is Verdict.HOLDS
    assert plain.depth == reduced.depth
    assert plain.states / 6 <= reduced.states < plain.states / 4
    assert plain.reached["a_leader_is_elected"].steps == reduced.reached["a_leader_is_elected"].steps


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_a_violation_found_under_symmetry_has_consistent_node_names(network: str):
    class AlwaysVotes(election.Election):
        def enter(self, term: int, vote_for: str) -> None:
            self.term, self.voted_for = term, None

        @election.on(election.RequestVote)
        def consider(self, request: election.RequestVote, candidate: str) -> None:
            self.send(candidate, election.Vote(request.term))

    plain, reduced = (
        explore(AlwaysVotes, 3, network=network, timers=2, symmetry=symmetry, invariants=election.one_vote_per_term)
        for symmetry in ((), True)
    )
    assert plain.violation is not None
    assert reduced.violation is not None
    assert reduced.violation.steps == plain.violation.steps
    replayed = replay(AlwaysVotes, reduced.violation.schedule, 3, network=network)
    assert replayed.trace.events == reduced.violation.trace.events
    assert not election.one_vote_per_term(replayed.view)


def test_a_handler_that_compares_names_is_not_symmetric():
    class Bully(election.Election):
        @election.on(election.RequestVote)
        def consider(self, request: election.RequestVote, candidate: str) -> None:
            if candidate > self.id:
                self.send(candidate, election.Vote(request.term))

    with pytest.raises(Mistake, match=r"Bully\.consider treats n1 and n2 differently"):
        explore(Bully, 3, timers=1, symmetry=True)


def test_an_invariant_that_names_a_node_is_not_symmetric():
    def n1_does_not_lead(view):
        return view.state("n1")["role"] != "leader"

    with pytest.raises(Mistake, match=r"n1_does_not_lead treats n1 and n\d differently"):
        explore(election.Election, 3, timers=1, symmetry=True, invariants=n1_does_not_lead)


class ManyCrashPoints(election.Election):
    """An election that writes twice and sends several messages in one handler, which gives many crash points."""

    def enter(self, term: int, vote_for: str) -> None:
        self.storage["seen"] = term
        super().enter(term, vote_for)


# Each network and each combination of budgets occurs once or twice.
@pytest.mark.in_ci("3-0-2-set", "2-1-2-fifo", "2-2-1-multiset", "3-1-1-set")
@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
@pytest.mark.parametrize(("n", "crashes", "timers"), [(3, 0, 2), (2, 1, 2), (2, 2, 1), (3, 1, 1)])
def test_a_naive_search_finds_the_same_number_of_states(network: str, n: int, crashes: int, timers: int):
    """The naive search copies and compares whole states, without transition tables, bit masks or ids."""
    result = explore(ManyCrashPoints, n, network=network, crashes=crashes, timers=timers)
    assert result.exhausted
    naive = Naive(ManyCrashPoints, n, network, skips_no_ops=True)
    assert result.states == naive.count(crashes=crashes, timers=timers)
