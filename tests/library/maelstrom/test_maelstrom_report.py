"""The reports show the few messages behind a failure, and treat everything from a program as text."""

import itertools
import shlex
from dataclasses import replace
from html.parser import HTMLParser

import pytest

from ds101.checks.result import broken, holds, inconclusive
from ds101.draw.picture import Picture
from ds101.history import History, Operation
from ds101.maelstrom import Body
from ds101.maelstrom.command import parse_arguments
from ds101.maelstrom.excerpt import MAX_MESSAGES, MAX_NODES, MAX_OPERATIONS, excerpt
from ds101.maelstrom.report import command_line, html_report, text_report
from ds101.maelstrom.run import InjectedFault, Run
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding
from ds101.trace import Event, Trace

HOSTILE = "</pre></text><script>alert(1)</script><img src=x onerror=y>\x1b[2J\x07\u202e\ud800"


class Script:
    """A builder of traces in the form that a cluster of programs records."""

    def __init__(self):
        self.events = []
        self._numbers = itertools.count(1)

    def add(self, kind, at, node="", **fields):
        self.events.append(Event(f"e{next(self._numbers)}", kind, at, node, 0, **fields))
        return self.events[-1].id

    def message(self, at, src, dst, body, *, lost="", cause=None):
        fields = {"src": src, "dst": dst, "type": body.type, "body": body.fields}
        send = self.add("send", at, src.partition(".")[0], cause=cause, **fields)
        return self.add(
            "drop" if lost else "deliver", at + 0.001, dst.partition(".")[0], cause=send, detail=lost, **fields
        )

    def call(self, at, client, node, request, reply):
        address = f"{client}.{next(self._numbers)}"
        invoke = self.add("invoke", at, client)
        delivery = self.message(at, address, node, request, cause=invoke)
        self.message(at + 0.008, node, address, reply, cause=delivery)
        self.add("ok", at + 0.01, client, cause=invoke)
        return Operation(client, node, request, at, at + 0.01, "ok", reply)

    def partition(self, began, ended, *sides):
        self.add("partition", began, body={"fault": f"partition{began}", "sides": sides})
        self.add("heal", ended, body={"fault": f"partition{began}"})

    def excerpt(self, *operations):
        return excerpt(Trace(self.events), operations)[0]


def between_nodes(trace):
    ends = [event for event in trace if event.kind in ("deliver", "drop") and "." not in event.src + event.dst]
    return [(event.kind, event.src, event.dst) for event in ends]


def faults_in(trace):
    kinds = ("partition", "heal", "crash", "restart", "pause", "resume")
    return [(event.kind, event.at) for event in trace if event.kind in kinds]


def run_with(*findings, events=(), cut=0, **fields):
    return Run(Settings("broadcast", ("./node",)), History(), History(), Trace(events, cut=cut), findings, **fields)


def tags_of(page):
    tags = set()
    parser = HTMLParser()
    parser.handle_starttag = lambda tag, _: tags.add(tag)
    parser.feed(page)
    return tags


def test_a_lost_broadcast_among_25_nodes_is_reduced_to_its_route_and_the_partition():
    script, nodes = Script(), [f"n{number}" for number in range(25)]
    script.partition(0.1, 0.2, nodes[:3], nodes[3:])
    script.partition(0.9, 2.0, nodes[:24], nodes[24:])
    for number in range(2_000):  # This gossip has 17 only as an ID, or as a part of another value.
        gossip = Body("gossip", messages=[170, 117, 1.17], origin="n17", msg_id=17)
        script.message(1 + number / 1000, nodes[number % 25], nodes[7 * number % 24], gossip)
    write = script.call(1.0, "c1", "n0", Body("broadcast", message=17), Body("broadcast_ok"))
    gossip = Body("gossip", messages=list(range(30)))
    for number in range(1, 24):
        script.message(1.1 + number / 100, "n0" if number < 5 else "n3", nodes[number], gossip)
    for attempt in range(50):
        script.message(1.5 + attempt / 1000, "n20", "n24", gossip, lost="partition")
    read = script.call(5.0, "c2", "n24", Body("read"), Body("read_ok", messages=[16, 18]))

    trace = script.excerpt(write, read)
    assert trace.nodes == ("n0", "n3", "n20", "n24", "c1", "c2")
    assert between_nodes(trace) == [("deliver", "n0", "n3"), ("deliver", "n3", "n20"), ("drop", "n20", "n24")]
    assert faults_in(trace) == [("partition", 0.9), ("heal", 2.0)]
    assert "messages=[…, 17, …]" in trace.text()
    assert "the reply lacks 17" in trace.text()


def test_a_duplicate_id_is_shown_with_the_crash_of_its_own_node_between_the_replies():
    script = Script()
    first, second = (script.call(at, "c1", "n0", Body("generate"), Body("generate_ok", id=1)) for at in (1, 4))
    for at, node in ((0.1, "n0"), (2, "n0"), (2.1, "n1"), (5, "n0")):
        script.add("crash", at, node)
        script.add("restart", at + 0.5, node)
    assert faults_in(script.excerpt(first, second)) == [("crash", 2), ("restart", 2.5)]


def test_a_single_wrong_read_is_shown_with_the_crash_before_it():
    script = Script()
    script.add("crash", 1, "n0")
    script.add("restart", 2, "n0")
    read = script.call(9, "c1", "n0", Body("read"), Body("read_ok", value=0))
    assert faults_in(script.excerpt(read)) == [("crash", 1), ("restart", 2)]


def test_a_partition_that_was_recorded_late_is_drawn_before_its_first_drop():
    script = Script()
    write = script.call(1, "c1", "n0", Body("txn", txn=[["w", 3, 9]]), Body("txn_ok", txn=[["w", 3, 9]]))
    script.message(1.5, "n0", "n1", Body("merge", state={"3": 9}), lost="partition")
    script.partition(2, 3, ["n0"], ["n1"])
    script.partition(4, 5, ["n0"], ["n1"])
    read = script.call(6, "c2", "n1", Body("txn", txn=[["r", 3, None]]), Body("txn_ok", txn=[["r", 3, 8]]))
    trace = script.excerpt(write, read)
    assert faults_in(trace) == [("partition", pytest.approx(1.5)), ("heal", 3)]
    assert trace.text().index("partition") < trace.text().index("merge") < trace.text().index("r 3 8")


def test_a_stale_read_is_shown_with_its_own_key_and_the_service_that_it_asked():
    script = Script()
    write = script.call(1, "c1", "n0", Body("write", key=3, value=4), Body("write_ok"))
    script.message(1.002, "n0", "n2", Body("replicate", key=5, value=4))
    script.message(1.003, "n0", "lww-kv", Body("write", key="register-3", value=4))
    read = script.call(2, "c2", "n1", Body("read", key=3), Body("read_ok", value=0))
    script.message(2.002, "n1", "lww-kv", Body("read", key="register-3"))
    script.message(2.003, "n2", "n1", Body("heartbeat"))
    script.message(2.004, "lww-kv", "n1", Body("read_ok", value=0, in_reply_to=1))
    links = [(src, dst) for _, src, dst in between_nodes(script.excerpt(write, read))]
    assert links == [("n0", "lww-kv"), ("n1", "lww-kv"), ("lww-kv", "n1")]


def test_a_late_send_is_drawn_after_the_crash_that_preceded_it():
    script = Script()
    write = script.call(1, "c1", "n0", Body("broadcast", message=7), Body("broadcast_ok"))
    delivery = next(event.id for event in script.events if event.kind == "deliver")
    script.add("crash", 2, "n1")
    script.message(3, "n0", "n1", Body("gossip", message=7), lost="n1 is down", cause=delivery)
    text = script.excerpt(write, script.call(4, "c1", "n1", Body("read"), Body("read_ok", messages=[]))).text()
    assert text.index("crashed") < text.index("gossip")


def test_the_diagram_stays_small_if_everything_is_related():
    script, nodes = Script(), [f"n{number}" for number in range(12)]
    writes = [script.call(at, f"c{at}", nodes[at % 2], Body("add", delta=1), Body("add_ok")) for at in range(30)]
    for at, (src, dst) in itertools.product((0.5, 27.5), itertools.permutations(nodes, 2)):
        script.message(at, src, dst, Body("add", delta=1))
    trace = script.excerpt(*writes)
    assert 0 < len(between_nodes(trace)) <= MAX_MESSAGES
    assert len(trace.nodes) <= MAX_NODES + MAX_OPERATIONS


def test_the_page_says_that_an_operation_was_discarded_and_draws_no_other_in_its_place():
    script = Script()
    early = script.call(1, "c1", "n0", Body("generate"), Body("generate_ok", id=1))
    script.events.clear()
    script.call(2, "c1", "n0", Body("generate"), Body("generate_ok", id=2))
    page = html_report(run_with(Finding("unique IDs", broken("Twice."), [early]), events=script.events, cut=6))
    assert "only the most recent events" in page
    assert "svg" not in tags_of(page)


def test_text_from_a_program_never_becomes_markup_or_a_terminal_escape():
    script = Script()
    call = script.call(1, "c1", "n0", Body("echo"), Body(HOSTILE, **{HOSTILE: HOSTILE}))
    result = replace(broken(HOSTILE, [HOSTILE, f"{HOSTILE}\n✓ forged"]), hint=HOSTILE, note=HOSTILE)
    run = run_with(
        Finding("echo", result, [call]),
        events=script.events,
        measurements={HOSTILE: HOSTILE},
        faults=(InjectedFault("crash", HOSTILE, 1.0),),
        stderr={"n0": f"\x1b[31mred\x1b[0m\n{HOSTILE}"},
    )
    run = replace(run, settings=Settings("echo", (HOSTILE,)))
    page, text = html_report(run), text_report(run)
    assert {"svg", "script", "img"} & tags_of(page) == {"svg"}
    assert "<pre>red\n&lt;/pre&gt;" in page
    assert not set("\x1b\x07\u202e\ud800") & set(page + text)
    assert "\n✓ forged" not in text


def test_the_size_of_the_reports_is_bounded_and_the_end_of_each_log_is_kept():
    huge = "x" * 1_000_000
    result = broken(huge, [huge] * 500, draw=lambda _: Picture(huge, (huge,)))
    logs = {f"n{number}": f"{huge}last words of n{number}." for number in range(25)}
    run = run_with(Finding("echo", result), stderr=logs, faults=(InjectedFault("crash", "n0 crashed", 1.0),) * 50_000)
    page = html_report(run)
    assert len(page) < 600_000
    assert all(f"last words of {node}." in page for node in logs)
    assert len(text_report(run)) < 50_000


@pytest.mark.parametrize(
    ("result", "verdict"),
    [
        (holds("3 reads"), "✓ The broadcast test passed."),
        (broken("7 is lost."), "✗ The broadcast test failed the check"),
        (inconclusive("No read succeeded."), "? The broadcast test is inconclusive"),
    ],
)
def test_both_reports_have_the_verdict_the_findings_and_the_measurements(result, verdict):
    run = run_with(Finding("rate", holds()), Finding("no lost elements", result), measurements={"Operations": "1,234"})
    for report in (text_report(run), html_report(run)):
        assert all(part in report for part in (verdict, "no lost elements", result.headline, "Operations", "1,234"))


def test_the_command_in_the_report_gives_the_same_settings():
    settings = Settings(
        "txn-list-append", ("my dir/java", "-jar", "it's.jar"), node_count=3, concurrency=5, latency=0.007, rate=2.5,
        nemesis=frozenset({"crash", "pause"}), consistency_models=("serializable", "read-committed"), availability=1.0,
        key_count=2, seed=0, recovery_time=0.5,
    )  # fmt: skip
    assert parse_arguments(shlex.split(command_line(settings))[2:])[0] == settings
