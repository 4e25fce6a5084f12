"""A sketch is small, and still shows what the failure is about."""

import xml.etree.ElementTree as ET

import pytest

from autograder.notebooks.html import sanitize_html
from ds101.draw.sketch import sketch
from ds101.draw.spacetime import arrange
from ds101.history import Operation
from ds101.text import call_text
from ds101.trace import Event, Trace
from ds101.trials.faults.fault_timeline import Span


class Run:
    """A trace in which one event happens every second."""

    def __init__(self):
        self.events = []

    def add(self, kind, node="", cause=None, **fields):
        number = len(self.events)
        self.events.append(Event(f"e{number}", kind, float(number), node, number, cause, **fields))
        return f"e{number}"

    def message(self, src, dst, name, cause=None, fate="deliver", **body):
        fields = {"src": src, "dst": dst, "type": name, "body": body}
        self.last_send = self.add("send", src.partition(".")[0], cause, **fields)
        return self.add(fate, dst.partition(".")[0], self.last_send, **fields)

    def call(self, name, reply, **body):
        invoked = self.add("invoke", "c1", type=name, detail=call_text(name, body))
        received = self.message("c1.1", "n1", name, invoked, **body)
        if reply:
            self.message("n1", "c1.1", reply, received)
        self.add("ok" if reply else "info", "c1", invoked, detail=f"{reply}()" if reply else "no reply")
        return received

    def stale_read(self):
        """Add a write and a read that misses it, and return the read's delivery and its operation."""
        self.call("Write", "Done", key="x")
        began = len(self.events)
        received = self.call("Read", "Missing", key="x")
        return received, Operation("c1", "n1", None, began, self.events[-1].at, "ok")

    def heartbeats(self, count):
        fired = None
        for number in range(count):
            fired = self.add("fire", "n1", self.add("set", "n1", fired), type="Tick")
            self.message("n1", f"n{2 + number % 12}", "Beat", fired, number=number)
        return fired

    def sketch(self, timed=True, **options):
        return sketch(Trace(self.events, timed=timed), **options)


@pytest.fixture
def run():
    return Run()


def labels(picture):
    return {"".join(text.itertext()): text for text in ET.fromstring(picture.svg).findall(".//{*}text")}


def test_an_empty_run_has_no_sketch(run):
    assert run.sketch() is None


def test_the_focus_is_circled_and_only_the_wrong_reply_is_red(run):
    focus = run.call("Write", "Done", key="x")
    picture = run.sketch(timed=False, focus=focus, wrong=run.last_send)
    assert picture.text == ("c1 → n1: Write(key='x')", "n1 → c1: Done() ✗")
    assert [text for text, label in labels(picture).items() if "--d-bad" in label.get("style")] == ["Done() ✗"]
    assert picture.svg.count("d-focus") == 1


def test_polling_and_heartbeats_hide_neither_an_update_nor_a_fault(run):
    run.call("Add", "Done", item="bread")
    run.call("Remove", "Done", item="bread")
    run.add("crash", "n1", detail="SIGKILL")
    run.add("restart", "n1")
    run.heartbeats(200)
    for number in range(20):
        focus = run.call("Look", "Items", number=number)
    picture = run.sketch(focus=focus)
    assert {"To n1: Remove(item='bread') → Done()", "crashes and restarts"} <= labels(picture).keys()
    assert picture.text[-1].startswith("Not shown:")
    assert float(ET.fromstring(picture.svg).get("height")) < 270


def test_a_named_message_is_found_among_many_whatever_the_headline_says(run):
    focus = run.heartbeats(100)
    about = [next(event.id for event in run.events if event.body == {"number": 17})]
    picture = run.sketch(timed=False, focus=focus, about=about)
    assert picture.text == run.sketch(timed=False, focus=focus, about=about, headline="n1 sent Beat(number=3).").text
    assert "n1 → n7: Beat(number=17)" in picture.text


def test_a_picture_of_missing_progress_shows_the_last_messages_before_the_deadline(run):
    focus = run.call("Write", None)
    run.heartbeats(100)
    options = {"focus": focus, "about": [focus], "evidence": Span(0, 203)}
    assert not any("number=49" in line for line in run.sketch(**options).text)
    assert run.sketch(**options, with_end=True).text[-2].endswith("Beat(number=49)")


def test_a_span_ends_the_picture(run):
    run.heartbeats(100)
    assert run.sketch(evidence=Span(0, 3)).text == ("1.000 s  n1: Tick fires", "3.000 s  n1 → n2: Beat(number=0)")


@pytest.mark.parametrize(("end", "when"), [(50, " only at 65.000 s"), (70, "")])
def test_a_call_that_is_answered_after_the_deadline_says_when(run, end, when):
    invoked = run.add("invoke", "c1", type="Wait", detail="Wait()")
    received = run.message("c1.1", "n1", "Wait", invoked)
    focus = run.add("fire", "n1", type="Tick")
    run.heartbeats(15)
    run.message("n1", "c1.1", "Finished", received)
    run.add("ok", "c1", invoked, detail="Finished()")
    picture = run.sketch(focus=focus, about=[focus], evidence=Span(0, end))
    assert f"0.000 s  To n1: Wait() → Finished(){when}" in picture.text


@pytest.mark.parametrize(("timed", "last"), [(True, "3.000 s  c1: no reply in 3.00 s"), (False, "c1: no reply")])
def test_a_missing_reply_is_drawn_with_its_time_if_the_run_has_a_clock(run, timed, last):
    run.call("Read", None)
    assert run.sketch(timed).text[-1] == last


def test_a_lost_broadcast_takes_one_row(run):
    run.add("partition", body={"sides": [["n1"], ["n2", "n3"]]})
    fired = run.add("fire", "n1", type="Tick")
    for node in ("n2", "n3"):
        run.message("n1", node, "Beat", fired, "drop")
    assert run.sketch(timed=False, focus=fired).text == (
        "partition n1 | n2 n3",
        "n1: Tick fires",
        "n1 → n2, n3: Beat() lost (2)",
    )


def test_an_exception_is_drawn_with_its_message(run):
    run.add("error", "n1", run.message("n2", "n1", "Kept"), detail="KeyError: 'x'")
    run.heartbeats(30)
    assert run.sketch(timed=False).text[:-1] == ("n2 → n1: Kept()", "n1: KeyError: 'x'")


def test_a_shortened_rejection_keeps_its_verdict_and_has_a_tooltip(run):
    fields = {f"long_field_{number}": number for number in range(16)}
    run.message("n1", "n2", "Reply", run.message("n2", "n1", "Append"), **fields, success=False)
    picture = run.sketch()
    assert "success=False, …)" in " ".join(labels(picture))
    assert "long_field_15=15, success=False)</title>" in picture.svg


@pytest.mark.parametrize(("timed", "began", "ended"), [(True, 6.0, 11.0), (False, 2, 3)])
def test_a_rejected_operation_is_drawn_as_a_bar_after_the_write(run, timed, began, ended):
    run.call("Write", "Done", key="x")
    run.call("Read", "Missing", key="x")
    picture = run.sketch(timed, evidence=Operation("c1", "n1", None, began, ended, "ok", timed=timed))
    assert {"Write(key='x') → Done()", "Read(key='x') → Missing() ✗", "time"} <= labels(picture).keys()
    assert picture.svg.count(">c1<") == 1


def test_values_stay_text_and_the_sanitizer_removes_nothing(run):
    picture = run.sketch(focus=run.call("Write", "Done", key="<b>&"))
    assert "Write(key='<b>&')" in labels(picture)
    before, after = (ET.fromstring(markup) for markup in (picture.svg, sanitize_html(picture.svg)))
    assert [(each.attrib, each.text) for each in after.iter()] == [(each.attrib, each.text) for each in before.iter()]


def test_both_votes_of_a_double_vote_are_kept(run):
    votes = []
    for candidate in ("n2", "n3"):
        run.message("n1", candidate, "Vote", term=3)
        votes.append(run.last_send)
        run.heartbeats(20)
    for number in range(10):
        run.message("n1", "n4", "Vote", term=4 + number)
    picture = run.sketch(timed=False, about=votes[::-1])
    assert {"n1 → n2: Vote(term=3)", "n1 → n3: Vote(term=3)"} <= set(picture.text)


def test_many_crashes_leave_room_for_the_names_of_the_lanes(run):
    for number in range(1, 25):
        run.add("crash", f"n{number}", detail="SIGKILL")
    run.call("Read", None)
    assert {"c1", "n1", "Not shown: 19 faults"} <= labels(run.sketch()).keys()


def test_other_requests_are_counted_and_keep_their_replies(run):
    for amount in [*range(10, 20), 5, 5]:
        run.call("Count", "Done", amount=amount)
    focus = run.call("Look", "Total")
    run.call("Enter", "Admitted")
    del run.events[-2:]
    text = run.sketch(timed=False, focus=focus).text
    assert {"To n1 (2 times): Count(amount=5) → Done()", "To n1: Enter() → Admitted() in flight"} <= set(text)
    assert text[-1] == f"Not shown: {10 - str(text).count('amount=1')} requests"


def test_a_short_run_is_complete_except_for_the_links_of_other_nodes(run):
    run.add("link", body={"fault": "link1", "a": "n9", "b": "any node", "loss": 0.5})
    for _ in range(8):
        run.message("n1", "n2", "Beat")
    assert run.sketch(timed=False).text == (*["n1 → n2: Beat()"] * 8, "Not shown: 1 fault")


@pytest.mark.parametrize("as_bars", [False, True])
@pytest.mark.parametrize(
    ("kind", "fields", "expected"),
    [
        ("log", {"detail": "verdict: suspect n2"}, "verdict: suspect n2"),
        ("set", {"type": "Retry"}, "sets Retry()"),
        ("cancel", {"type": "Retry"}, "cancels Retry()"),
        ("change", {"body": {"term": ["1", "2"]}}, "term 1 → 2"),
        ("send", {"type": "Vote", "src": "n1", "dst": "n2"}, "Vote()"),
    ],
)
def test_a_named_event_of_any_kind_is_shown(run, as_bars, kind, fields, expected):
    named = run.add(kind, "n1", **fields)
    run.heartbeats(30)
    focus, operation = run.stale_read()
    picture = run.sketch(focus=focus, about=[run.last_send, named], evidence=operation if as_bars else Span(0, 1))
    assert expected in str(picture.text)
    assert ("time" in labels(picture)) is as_bars
    assert picture.svg.count("d-focus") == 1


@pytest.mark.parametrize("as_bars", [False, True])
def test_a_skewed_clock_and_a_crash_in_a_handler_are_never_crowded_out(run, as_bars):
    run.add("skew", "n1", body={"offset": 5, "rate": 1.1})
    for point in (" during Put, after storing 'x'", "", "", "", ""):
        run.add("crash", "n1", detail=f"SIGKILL{point}")
        run.add("restart", "n1")
    focus, operation = run.stale_read()
    picture = run.sketch(focus=focus, evidence=operation if as_bars else None)
    for lines in (picture.text, labels(picture)):
        assert "n1's clock is 5.00 s ahead and 10% fast." in lines
        assert "crashes during Put, after storing 'x'" in " ".join(lines)


@pytest.mark.parametrize("missing", range(1, 7))
def test_the_cross_never_moves_to_an_earlier_call_if_the_run_ends_early(run, missing):
    _, operation = run.stale_read()
    del run.events[-missing:]
    crossed = [line for line in run.sketch(evidence=operation).text if "✗" in line]
    has_reply = missing <= 2
    assert ["Missing()" in line for line in crossed] == [True] * has_reply


def test_a_lost_message_keeps_its_cross_and_shares_it_with_no_other(run):
    fired = run.add("fire", "n1", type="Tick")
    for node in ("n2", "n3"):
        run.message("n1", node, "Beat", fired, "drop")
    assert run.sketch(timed=False, wrong=run.last_send).text[1:] == ("n1 → n2: Beat() lost", "n1 → n3: Beat() lost ✗")


def test_the_queries_of_a_harness_are_shown_only_if_they_are_named(run):
    post = run.message("n1", "n2", "Post", run.call("say", "reply", text="One"))
    run.call("screen query", "reply")
    assert run.sketch(timed=False, about=[post]).text == ("c1 → n1: say(text='One')", "n1 → n2: Post()")
    assert "screen query()" in labels(run.sketch(about=[run.last_send]))


def test_only_a_named_event_is_said_to_have_no_answer(run):
    ignored = run.message("n2", "n1", "Ask")
    assert run.sketch(focus=ignored, about=[ignored]).text == ("n2 → n1: Ask()", "n1 sends nothing")
    assert run.sketch(focus=ignored).text == ("n2 → n1: Ask()",)


def test_a_fault_of_several_nodes_has_a_plural_verb(run):
    for node in ("n2", "n3"):
        run.add("crash", node)
    assert "n2 and n3: crash" in run.sketch(timed=False, focus=run.message("n1", "n2", "Beat")).text


@pytest.mark.parametrize(("reason", "words"), [("no handler", "has no handler"), ("malformed", "is malformed")])
def test_a_message_that_its_receiver_refuses_arrives_and_is_not_called_lost(run, reason, words):
    fields = {"src": "n2", "dst": "n1", "type": "Price"}
    run.add("drop", "n1", run.add("send", "n2", **fields), detail=reason, **fields)
    trace = Trace(run.events)

    picture = run.sketch()
    assert picture.text == (f"n2 → n1: Price() {words}",)
    tip = ET.fromstring(picture.svg).find(".//{*}polygon").get("points").partition(",")[0]
    assert float(tip) == pytest.approx(float(labels(picture)["n1"].get("x")), abs=0.1)

    diagram = arrange(trace)
    assert [(arrow.ends, arrow.x1) for arrow in diagram.arrows] == [("head", diagram.layout.lanes["n1"])]
    assert f"Price {words}" in trace.svg()
    assert "lost" not in trace.svg()
    assert f"✗ {reason}" in trace.text()


@pytest.mark.parametrize(("calls", "shown"), [(5, 5), (20, 7)])
def test_a_run_that_works_shows_whole_exchanges_in_order(run, calls, shown):
    for number in range(calls):
        run.call("Write", "Done", number=number)
    lines = [line for line in run.sketch(works=True).text if not line.startswith("Not shown")]
    exchanges = [(f"c1 → n1: Write(number={number})", "n1 → c1: Done()") for number in range(calls - shown, calls)]
    assert [line.partition("  ")[2] for line in lines] == [line for exchange in exchanges for line in exchange]


@pytest.mark.parametrize("is_marked", [True, False])
def test_a_slow_message_does_not_seem_to_follow_what_its_sender_did_later(run, is_marked):
    focus = run.message("n3", "n1", "Request")
    fields = {"src": "n1", "dst": "n2", "type": "Forward"}
    send = run.add("send", "n1", focus, **fields)
    failed = run.message("n1", "n3", "Failed")
    run.add("deliver", "n2", send, **fields)
    lines = run.sketch(focus=focus, wrong=send if is_marked else "", about=[send, failed]).text
    if is_marked:
        assert lines[1:] == ("2.000 s  n1 → n2: Forward() ✗", "4.000 s  n1 → n3: Failed()")
    else:
        assert lines[1:] == ("4.000 s  n1 → n3: Failed()", "5.000 s  n1 → n2: Forward() (sent at 2.000 s)")


def test_a_cause_is_drawn_with_its_reply_and_its_lost_message(run):
    cause = run.call("Write", "Done")
    run.message("n1", "n2", "Copy", cause, fate="drop")
    for number in range(20):
        focus = run.call("Read", "Missing", number=number)
    lines = run.sketch(timed=False, focus=focus, causes=[cause]).text
    assert lines[:3] == ("c1 → n1: Write()", "n1 → c1: Done()", "n1 → n2: Copy() lost")


def test_only_a_message_that_was_sent_before_a_restart_says_so(run):
    fields = {"src": "n2", "dst": "n1", "type": "Copy"}
    send = run.add("send", "n2", **fields)
    run.add("crash", "n1", detail="SIGKILL")
    run.add("restart", "n1")
    run.add("deliver", "n1", send, **fields)
    picture = run.sketch(timed=False, focus=run.message("n2", "n1", "Copy"))
    assert picture.text[1:] == ("n2 → n1: Copy() (sent before n1's restart)", "n2 → n1: Copy()")
    assert "(sent before n1's restart)" in labels(picture)


@pytest.mark.parametrize(("fate", "remark"), [("deliver", "again"), ("drop", "(duplicate)")])
def test_a_further_copy_of_a_message_says_so(run, fate, remark):
    fields = {"src": "n2", "dst": "n1", "type": "Copy"}
    send = run.add("send", "n2", **fields)
    run.add(fate, "n1", send, **fields)
    picture = run.sketch(timed=False, focus=run.add("deliver", "n1", send, **fields))
    assert picture.text[-1] == f"n2 → n1: Copy() {remark}"


@pytest.mark.parametrize(
    ("interruption", "note"),
    [("restart", " (answers a call from before n1's restart)"), ("reply", " (answers an earlier call)"), ("", "")],
)
def test_an_answer_is_old_only_if_its_call_is_over(run, interruption, note):
    request = run.message("c2.1", "n1", "Write", run.add("invoke", "c2", type="Write", detail="Write()"))
    query = run.message("n1", "n2", "Query", request)
    if interruption == "restart":
        run.add("crash", "n1", detail="SIGKILL")
        run.add("restart", "n1")
    elif interruption == "reply":
        run.message("n1", "c2.1", "Done", request)
    run.call("Read", None)
    found = run.message("n2", "n1", "Found", query)
    assert f"n2 → n1: Found(){note}" in run.sketch(timed=False, focus=found).text
