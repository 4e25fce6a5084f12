"""The checks of the kafka workload, on written histories and against brute-force oracles."""

from dataclasses import replace
from itertools import combinations, product

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import MAX_STALE_READS
from ds101.maelstrom.workloads.kafka import Kafka
from ds101.maelstrom.workloads.kafka_checks import MAX_EMPTY_POLLS
from ds101.maelstrom.workloads.kafka_commits import required_commits
from ds101.verdict import Verdict

SAFETY = {"unique offsets", "no duplicates", "no phantom messages", "monotonic offsets", "no skipped messages"}
OFFSETS = (0, 1, 2, 7, 10**18)


def operation(request, reply, client="c1", node="n0"):
    outcome = "info" if reply is None else "fail" if reply.is_definite_error else "ok"
    return Operation(client, node, request, 0.0, 0.0, outcome, reply)


def send(message, offset, client="c1", key="k"):
    replies = {"fail": Body("error", code=11), "info": None}
    return operation(Body("send", key=key, msg=message), replies.get(offset, Body("send_ok", offset=offset)), client)


def poll(start, *pairs, node="n0", key="k"):
    reply = Body("poll_ok", msgs={key: [list(pair) for pair in pairs]})
    return operation(Body("poll", offsets={key: start}), reply, "c9", node)


def commit(offset, key="k"):
    return operation(Body("commit_offsets", offsets={key: offset}), Body("commit_offsets_ok"))


def listing(offset, key="k"):
    reply = Body("list_committed_offsets_ok", offsets={key: offset})
    return operation(Body("list_committed_offsets", keys=[key]), reply)


def empty_polls(node, count=MAX_EMPTY_POLLS):
    return [poll(0, node=node) for _ in range(count)]


def check(main, final=(), **options):
    """Run the operations one after another, and return the findings by name."""
    for time, each in enumerate([*main, *final]):
        each.began, each.ended = time, time + 0.5
    workload = Kafka(Settings("kafka", (), node_count=2, **options))
    return {finding.name: finding for finding in workload.check(History(main), History(final))}


def with_verdict(verdict, findings):
    return {name for name, finding in findings.items() if finding.result.verdict is verdict}


@pytest.mark.parametrize(
    ("name", "history", "evidence", "headline"),
    [
        ("unique offsets", [send(1, 4), send(2, 4, "c2")], [0, 1], 'Offset 4 of key "k" has both message 1 and'),
        ("no duplicates", [send(1, 4), poll(5, (5, 1))], [0, 1], "has both offset 4 and offset 5"),
        ("no phantom messages", [send(1, 4), poll(5, (5, 2))], [1], "no client sent it"),
        ("no phantom messages", [send(1, "info"), poll(0, (0, True))], [1], "Message true of key"),
        ("no phantom messages", [send(1, "info"), poll(0, (0, [{}]))], [1], "Message [{}] of key"),
        ("no phantom messages", [send(1, "info", key="other"), poll(0, (0, 1))], [1], "no client sent it"),
        ("no phantom messages", [send(1, "fail"), poll(0, (0, 1))], [0, 1], "definitely failed"),
        ("no phantom messages", [poll(0, (0, 1)), send(1, 0)], [0, 1], "before it was sent"),
        ("monotonic offsets", [send(1, 0), send(2, 1), poll(0, (1, 2), (0, 1))], [2], "offset 0 after offset 1"),
        ("monotonic offsets", [send(1, 0), poll(1, (0, 1))], [1], "from offset 1 returned offset 0"),
        ("monotonic offsets", [send(1, 5), send(2, 3)], [0, 1], "got offset 5 and then offset 3"),
        ("monotonic offsets", [send(1, 5), send(2, "info"), poll(0, (3, 2))], [0, 1, 2], "and then offset 3"),
        ("no skipped messages", [send(1, 0), send(2, 9), poll(0, (9, 2))], [0, 2], "but not offset 0"),
        ("no skipped messages", [send(1, 3), send(2, 9), poll(0, (3, 1)), poll(3, (9, 2))], [0, 3], "not offset 3"),
        ("no skipped messages", [send(1, 0), send(2, 1), send(3, 2), poll(0, (0, 1), (2, 3))], [1, 3], "not offset 1"),
        ("committed offsets", [send(1, 0), send(2, 1), commit(0), listing(2)], [1, 3], "committed offset 1 or a"),
        ("committed offsets", [send(1, 0), listing(1), commit(0)], [0, 1], "committed offset 0 or a"),
    ],
)
def test_each_anomaly_breaks_one_property_with_the_shortest_evidence(name, history, evidence, headline):
    findings = check(history)
    assert with_verdict(Verdict.BROKEN, findings) == {name}
    assert findings[name].operations == [history[index] for index in evidence]
    assert len(findings[name].result.steps) == len(evidence)
    assert headline in findings[name].result.headline
    assert "Hint:" in findings[name].result.text()


def test_everything_that_maelstrom_allows_holds():
    huge = 10**18
    main = [
        send(1, "info"),  # It takes effect after the client's next send.
        send(2, 1000),
        send(3, 5, "c2"),  # Different clients' sends need not be in order.
        poll(0, (1000, 2)),  # Another poll returns the first message.
        commit(1000),
        listing(1001),
        listing(0),
        operation(Body("poll", offsets={"k": 0}), Body("poll_ok", msgs={"k": None})),
        operation(Body("poll", offsets={"k": 0}), Body("poll_ok", msgs=None)),
        operation(Body("list_committed_offsets", keys=["k"]), Body("list_committed_offsets_ok", offsets=None)),
    ]
    findings = check(main, [*empty_polls("n0"), poll(0, (5, 3), (1000, 2), (huge, 1), node="n1")])
    assert with_verdict(Verdict.HOLDS, findings) == {name for name in findings if not findings[name].is_extra}


def test_a_lost_message_is_shown_with_the_poll_that_covered_its_offset():
    covering = poll(0, (0, 1), (1, 3))
    final = [covering, *[poll(2) for _ in range(MAX_EMPTY_POLLS)], *empty_polls("n1")]
    finding = check([send(1, 0), send(2, 1), send(3, 1, "c2")], final)["no lost messages"]
    assert finding.operations[-1] is covering
    assert "returned message 3 at offset 1" in finding.result.steps[-1]


def commit_at(node, offset, outcome="ok"):
    return replace(commit(offset), node=node, outcome=outcome)


@pytest.mark.parametrize(
    ("commits", "lowest_allowed"),
    [
        ([("n0", 3), ("n0", 5)], 5),
        ([("n0", 5), ("n0", 3)], 3),
        ([("n0", 3), ("n1", 5)], 3),
        ([("n0", 2, "info"), ("n0", 5)], 2),
        ([("n0", 2, "fail"), ("n0", 5)], 2),
        ([("n0", 3), ("n0", 5, "info")], 3),
    ],
)
def test_every_node_must_list_a_commit_that_may_have_been_the_last(commits, lowest_allowed):
    def verdict(listed, times):
        final = [listing(9), *[replace(listing(listed), node="n1") for _ in range(times)]]
        finding = check([commit_at(*arguments) for arguments in commits], final)["no lost commits"]
        assert finding.is_extra
        return finding.result.verdict

    assert verdict(lowest_allowed, 1) is Verdict.HOLDS
    assert verdict(lowest_allowed - 1, MAX_STALE_READS - 1) is Verdict.INCONCLUSIVE
    assert verdict(lowest_allowed - 1, MAX_STALE_READS) is Verdict.BROKEN


def test_either_of_two_concurrent_commits_may_be_the_last():
    first, second = replace(commit(3), began=0, ended=2), replace(commit(5), began=1, ended=3)
    assert required_commits(History([first, second]))["k"].offset == 3


def test_nothing_holds_without_evidence():
    assert not with_verdict(Verdict.HOLDS, check([send(1, "info")]))
    assert with_verdict(Verdict.HOLDS, check([send(1, 0), poll(0)])) == {"well-formed replies"}


@pytest.mark.parametrize("offsets", [{}, None])
def test_committed_offsets_hold_only_once_an_offset_was_listed(offsets):
    empty = operation(Body("list_committed_offsets", keys=["k"]), Body("list_committed_offsets_ok", offsets=offsets))
    main = [send(1, 0), poll(0, (0, 1)), commit(0), empty]
    assert check(main)["committed offsets"].result.verdict is Verdict.INCONCLUSIVE
    assert check(main, [listing(0)])["committed offsets"].result.verdict is Verdict.HOLDS


@pytest.mark.parametrize("messages", [[], {"k": "ab"}, {"k": [[0]]}, {"k": [[True, 1]]}, {"k": [[float("nan"), 1]]}])
def test_a_malformed_poll_is_explained(messages):
    findings = check([operation(Body("poll", offsets={"k": 0}), Body("poll_ok", msgs=messages))])
    assert "malformed reply to poll: msgs" in findings["well-formed replies"].result.headline


def of_type(kind, history):
    return [each for each in history if each.request.type == kind]


def log_explains(log, history):
    """Return whether correct servers with this log, a list of (key, offset, send), could have given these replies."""
    if len({(key, offset) for key, offset, _ in log}) < len(log):
        return False
    for (key, offset, first), (other_key, other_offset, second) in combinations(log, 2):
        if (key, first.client, first.outcome) == (other_key, second.client, "ok") and offset > other_offset:
            return False
    replies = [(each, *item) for each in of_type("poll", history) for item in each.reply["msgs"].items()]
    for each, key, pairs in replies:
        start = each.request["offsets"][key]
        rest = sorted([at, sent.request["msg"]] for name, at, sent in log if name == key and at >= start)
        while start == 0 and pairs and rest and rest[0] != pairs[0]:
            if not any(name == key and rest[0] in others for _, name, others in replies):
                return False
            del rest[0]
        if rest[: len(pairs)] != pairs:
            return False
        if any(
            name == key and [at, sent.request["msg"]] in pairs and sent.began > each.ended for name, at, sent in log
        ):
            return False
    return True


def some_log_explains(history):
    """Try every way in which the sends could have taken effect."""
    sends = of_type("send", history)
    choices = [
        [each.reply["offset"]] if each.outcome == "ok" else [None] if each.outcome == "fail" else [None, *OFFSETS]
        for each in sends
    ]
    logs = (
        [(each.request["key"], offset, each) for offset, each in zip(offsets, sends, strict=True) if offset is not None]
        for offsets in product(*choices)
    )
    return any(log_explains(log, history) for log in logs)


@st.composite
def nearly_correct_histories(draw):
    """Run correct logs in which any value may be replaced, so that most anomalies occur alone."""

    def mostly(value, others):
        return draw(st.sampled_from(others)) if draw(st.integers(0, 9)) == 5 else value

    history, logs, counts = [], {"k": [], "j": []}, {"k": 0, "j": 0}
    for kind in draw(st.lists(st.sampled_from(["send", "poll"]), min_size=4, max_size=8)):
        key = mostly("k", ["j"])
        if kind == "send" and sum(counts.values()) < 4:
            counts[key] += 1
            offset = mostly(OFFSETS[counts[key]], OFFSETS)
            logs[key].append((offset, counts[key]))
            client = draw(st.sampled_from(["c1", "c2"]))
            history.append(send(counts[key], mostly(mostly(offset, ["info"]), ["info", "fail"]), client, key))
        else:
            start = draw(st.sampled_from(OFFSETS[:4]))
            pairs = [pair for pair in sorted(logs[key]) if pair[0] >= mostly(start, OFFSETS)]
            changed = [(mostly(offset, OFFSETS), mostly(message, [1, 2, 3])) for offset, message in pairs]
            history.append(poll(start, *mostly(changed, [changed[::-1], changed[:1], changed[1:]]), key=key))
    return history


@pytest.mark.extended
@pytest.mark.slow
def test_a_safety_property_is_broken_exactly_if_no_log_explains_the_history(count):
    outcomes = set()

    @settings(max_examples=count(250, 20_000))
    @given(nearly_correct_histories())
    def compare(history):
        violated = with_verdict(Verdict.BROKEN, check(history)) & SAFETY
        assert some_log_explains(history) == (not violated)
        outcomes.add(bool(violated))

    compare()
    assert outcomes == {True, False}


def test_committed_offsets_are_broken_exactly_if_resuming_would_skip_an_uncommitted_message():
    outcomes = set()
    for present, before, after, listed in product(combinations(range(4), 2), *[[None, 0, 1, 3]] * 2, range(-1, 5)):
        sends = [send(message, offset) for message, offset in enumerate(present)]
        commits = [commit(3, "j") if offset is None else commit(offset) for offset in (before, after)]
        verdict = check([*sends, commits[0], listing(listed), commits[1]])["committed offsets"].result.verdict
        processed = set() if before is None else set(range(before + 1))
        skips = any(offset in present and offset not in processed for offset in range(listed))
        assert verdict is (Verdict.BROKEN if skips else Verdict.HOLDS)
        outcomes.add(verdict)
    assert len(outcomes) == 2


def test_a_message_is_lost_exactly_if_every_node_keeps_answering_without_it():
    endings = {
        "returns it": lambda node: [*empty_polls(node, 2), poll(0, (4, 1), node=node)],
        "lacks it": empty_polls,
        "is stale": lambda node: empty_polls(node, MAX_EMPTY_POLLS - 1),
        "is down": lambda node: [operation(Body("poll", offsets={"k": 0}), None, node=node)],
    }
    for first, second, polled, committed, crashes in product(endings, endings, *[[False, True]] * 3):
        main = [send(1, 4), *[poll(0, (4, 1))] * polled, *[commit(4)] * committed]
        final = [*endings[first]("n0"), *endings[second]("n1")]
        result = check(main, final, nemesis=frozenset(["crash"] * crashes))["no lost messages"].result
        if "returns it" in (first, second) or (polled and committed and not crashes):
            assert result.verdict is Verdict.HOLDS
        else:
            assert result.verdict is (Verdict.BROKEN if first == second == "lacks it" else Verdict.INCONCLUSIVE)
