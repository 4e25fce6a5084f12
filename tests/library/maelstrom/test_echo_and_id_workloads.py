from itertools import combinations, islice, product

import pytest
from hypothesis import given
from hypothesis import strategies as st
from maelstrom_histories import findings, operation, verdict, workload

from ds101.maelstrom.body import Body

# These IDs are all different, although Python considers some of them equal. Each list has the spellings of one ID.
IDS = [
    [1],
    [1.0],
    [True],
    ["1"],
    [None],
    [[1]],
    [[True]],
    [[["a", 1]]],
    [{"a": 1}],
    [{"a": 1, "b": 2}, {"b": 2, "a": 1}],
]


def echo(sent, returned, outcome="ok"):
    return operation(Body("echo", echo=sent), outcome, echo=returned)


def generate(value, outcome="ok", node="n0"):
    return operation(Body("generate"), outcome, node, id=value)


def test_echo_verdicts_agree_with_a_table_for_every_short_history():
    cases = [
        (echo("a", "a"), "holds"),
        (echo("b", "a"), "broken"),
        (echo("a", ["a"]), "broken"),
        (operation(Body("echo", echo="a")), "broken"),
        (echo("a", None, "info"), "inconclusive"),
        (echo("a", None, "fail"), "inconclusive"),
    ]
    for chosen in product(cases, repeat=3):
        expected = min((name for _, name in chosen), key=["broken", "inconclusive", "holds"].index)
        assert verdict(findings("echo", [call for call, _ in chosen])) == expected


def test_a_wrong_echo_is_shown_beside_the_payload():
    history = [echo("a", "a"), echo("b", "a")]
    found = findings("echo", history)["echo"]
    assert (found.result.headline, found.operations) == ('n0 echoed "a" instead of "b".', history[1:])


@pytest.mark.parametrize(("fault", "expected"), [("crash", "holds"), ("pause", "holds"), ("partition", "inconclusive")])
def test_only_a_fault_that_stops_a_node_excuses_a_missing_echo(fault, expected):
    history = [echo("a", "a"), echo("b", None, "info")]
    assert verdict(findings("echo", history, nemesis=frozenset({fault}))) == expected
    assert findings("echo", history[1:], nemesis=frozenset({fault}))["echo"].result.headline == "No request was echoed."


def test_every_payload_is_different():
    echoes = workload("echo")
    assert len({request["echo"] for client in ("c1", "c2") for request in islice(echoes.requests(client), 20)}) == 40


def test_id_verdicts_agree_with_comparing_every_pair():
    verdicts = set()
    spellings = [(number, spelling) for number, same in enumerate(IDS) for spelling in same]

    @given(st.lists(st.tuples(st.sampled_from(spellings), st.sampled_from(["ok", "ok", "info"])), max_size=6))
    def compare(calls):
        pairs = list(combinations([number for (number, _), outcome in calls if outcome == "ok"], 2))
        expected = "broken" if any(first == second for first, second in pairs) else "holds" if pairs else "inconclusive"
        history = [generate(spelling, outcome) for (_, spelling), outcome in calls]
        assert verdict(findings("unique-ids", history, node_count=1)) == expected
        verdicts.add(expected)

    compare()
    assert verdicts == {"holds", "broken", "inconclusive"}


def test_the_ids_of_only_one_of_several_nodes_are_inconclusive():
    history = [generate(1), generate(2)]
    assert verdict(findings("unique-ids", [*history, generate(3, "info", node="n1")])) == "inconclusive"
    assert verdict(findings("unique-ids", [*history, generate(3, node="n1")])) == "holds"


def test_a_repeated_id_is_shown_with_both_requests():
    history = [generate({"a": 1, "b": 2}), generate(2), generate({"b": 2, "a": 1}, node="n1")]
    found = findings("unique-ids", history)["unique IDs"]
    assert found.result.headline == (
        'The ID {"a": 1, "b": 2} was returned by both n0 and n1. In all, 1 of 3 replies repeated an earlier ID.'
    )
    assert found.operations == [history[0], history[2]]


def test_an_id_that_is_too_deep_to_compare_is_inconclusive():
    deep = []
    for _ in range(5000):
        deep = [deep]
    assert "nested too deeply" in findings("unique-ids", [generate(deep)])["unique IDs"].result.headline
