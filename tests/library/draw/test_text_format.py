"""The text view of a trace, the notebook's HTML, and the formatting of labels."""

import re
from html.parser import HTMLParser

import pytest
from draw_samples import (
    SAMPLES,
    Run,
    bank_with_duplicates,
    call_and_reply,
    chatter,
    crash_and_restart,
    heartbeats,
    lost_reply,
    partition_and_heal,
)

from ds101.draw import as_html, as_text
from ds101.draw.text_format import fit, shorter_forms, text_width, wrap
from ds101.text import call_text, duration, plain, truncate
from ds101.trace import Trace


def test_a_run_is_described_in_numbered_lines():
    assert as_text(lost_reply()).split("\n") == [
        "  1  31.2 ms  ada → n1  Move(amount=10)",
        "  2  31.2 ms  n1 → ada  Moved(amount=10, balance=90)   ✗ dropped",
        "  3   131 ms  ada       ✗ Move: Timeout after 0.1 s",
        "  4   132 ms  ada → n1  Move(amount=10)",
        "  5   132 ms  n1 → ada  Moved(amount=10, balance=80)",
    ]


def test_the_text_view_shows_crashes_pauses_and_late_messages():
    lines = as_text(crash_and_restart())
    assert "n2       ✗ crashed: killed" in lines
    assert "n1 → n2  Put(key='x', value=2)   ✗ n2 is down" in lines
    assert "n3       is paused" in lines
    assert "n1 → n3  Put(key='x', value=2)   (sent 300 ms earlier)" in lines
    assert "n2       “recovered x = 1”" in lines
    assert "n3       prints  storing x = 2" in lines


def test_the_text_view_shows_partitions_and_heals():
    lines = as_text(partition_and_heal())
    assert "✗ partition n1 | n2 n3" in lines
    assert "partition healed" in lines
    assert lines.count("✗ partition") == 4  # The partition itself, and the three messages that it stopped.


def test_the_text_view_shows_duplicates_and_undelivered_messages():
    lines = as_text(bank_with_duplicates())
    assert "(duplicate, sent 3.2 ms earlier)" in lines
    assert "Entry(number=3, amount=1000)   (delivery not in trace)" in lines


def test_repeated_lines_are_folded():
    lines = as_text(heartbeats(25)).split("\n")
    assert len(lines) == 20
    assert lines[-1].strip() == "↻ ×25: the 9 lines above, 24 more times (192 messages), until 1.30 s"


def test_the_text_view_is_bounded_and_reports_what_it_omits():
    lines = as_text(chatter(), at_most=9).split("\n")
    assert len(lines) == 9
    assert lines[6].strip() == "… 192 lines in between not shown …"
    assert lines[0].lstrip().startswith("1 ")
    assert "Gossip(version=199" in lines[-1]
    with pytest.raises(ValueError, match="would show nothing"):
        as_text(chatter(), at_most=0)


def test_every_message_of_a_run_has_one_line():
    text = as_text(chatter(), fold=False, at_most=None)
    assert sorted(int(number) for number in re.findall(r"version=(\d+)", text)) == list(range(200))


def test_the_text_view_shows_link_faults_and_clock_skew():
    run = Run("n1", "n2")
    run.event("link", "", body={"fault": "l1", "a": "n1", "b": "n2", "delay": 0.05, "loss": 0.1, "one_way": True})
    run.event("skew", "n1", body={"offset": 5.0, "rate": 1.1})
    run.event("heal", "", body={"fault": "l1"}, detail="link")
    assert [line.split("ms", 1)[1].strip() for line in as_text(run.trace()).split("\n")] == [
        "link n1 → n2: delay 50 ms, loss 0.1",
        "n1  clock changed: +5 s, 1.1 times as fast",
        "link n1 → n2 restored",
    ]


@pytest.mark.parametrize(("fault", "reported"), [("partition", True), ("crashpoint", False), ("drop", False)])
def test_only_a_partition_is_reported_as_healed(fault, reported):
    run = Run("n1", "n2")
    run.event("heal", "", body={"fault": f"{fault}1"}, detail=fault)
    assert ("partition healed" in as_text(run.trace())) == reported


def test_a_call_that_was_never_sent_is_shown():
    run = Run("n1", "ada")
    invocation = run.invoke("ada.1", "Greet")
    run.event("fail", "ada", invocation, type="Greet", detail="unreachable")
    assert "ada  calls Greet" in as_text(run.trace())
    assert "ada  ✗ Greet: unreachable" in as_text(run.trace())


def test_an_empty_trace_is_described_as_empty():
    assert as_text(Trace([])) == "Nothing happened."


# The page


class Tags(HTMLParser):
    """A parser that collects the tags and attributes of a page."""

    def __init__(self) -> None:
        super().__init__()
        self.tags: list[str] = []
        self.attributes: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append(tag)
        self.attributes += [name for name, _ in attrs]


def test_the_page_has_the_diagram_and_the_text_view_but_no_script():
    page = as_html(call_and_reply())
    parser = Tags()
    parser.feed(page)
    assert {"svg", "details", "summary", "pre"} <= set(parser.tags)
    assert "script" not in parser.tags
    assert not [name for name in parser.attributes if name.startswith("on")]
    assert "ada → n1  Greet(name=&#x27;Ada&#x27;)" in page


def test_the_page_escapes_text_from_nodes():
    run = Run("n1", "n2")
    run.message("n1", "n2", "Say", text="</pre></svg><script>alert(1)</script>")
    run.event("log", "n1", detail="<img src=x onerror=alert(1)>")
    parser = Tags()
    parser.feed(as_html(run.trace(), title="<script>"))
    assert not {"script", "img"} & set(parser.tags)


def test_the_text_view_shows_the_same_window_as_the_diagram():
    page = as_html(chatter(), first=3)
    assert page.count("197 messages after this not shown") == 3  # In the diagram, its alt text, and the text view.


def test_a_trace_draws_itself_in_a_notebook():
    bundle = call_and_reply()._repr_mimebundle_()
    assert "<svg" in bundle["text/html"]
    assert bundle["text/plain"].startswith("Trace(")
    assert call_and_reply().text(first=1).startswith("  1  35.2 ms  ada → n1     Greet(name='Ada')")


# Labels


def test_a_message_is_formatted_as_a_constructor_call():
    assert call_text("Vote", {"term": 1, "granted": True, "log": None}) == "Vote(term=1, granted=True, log=None)"
    nested = {"entry": {"type": "Put", "body": {"key": "x"}}, "to": ["n1", "n2", "n3", "n4", "n5"], "at": {"n1": 2}}
    assert call_text("Do", nested) == "Do(entry=Put(key='x'), to=['n1', 'n2', 'n3', 'n4', …], at={'n1': 2})"
    assert len(call_text("Blob", {"data": "x" * 10_000})) < 60
    deep: object = 1
    for _ in range(50):
        deep = [deep]
    assert call_text("Deep", {"value": deep}) == "Deep(value=[[[…]]])"


def test_shorter_forms_end_with_the_bare_type_name():
    forms = shorter_forms("Move", {"source": "alice", "target": "carol", "amount": 1000})
    assert forms[0] == "Move(source='alice', target='carol', amount=1000)"
    assert forms[-2:] == ["Move(…)", "Move"]
    assert [len(form) for form in forms] == sorted({len(form) for form in forms}, reverse=True)
    assert shorter_forms("Done", {}) == ["Done"]


def test_text_is_truncated_and_wrapped_to_fit():
    assert truncate("abcdef", 4) == "abc…"
    assert text_width(fit("a label that is much too long to fit", 80, 11), 11) <= 80
    lines = wrap("one two three four five six seven eight nine ten", 60, 11, 3)
    assert len(lines) == 3
    assert lines[-1].endswith("…")
    assert all(text_width(line, 11) <= 60 for line in lines)
    assert wrap("unbreakable" * 10, 60, 11, 2)[0].endswith("…")


def test_control_and_bidirectional_characters_are_replaced():
    assert plain("a\nb\tc") == "a b c"
    assert plain("\x1b[31mred\x00\u202eright\ud800") == "\ufffd[31mred\ufffd\ufffdright\ufffd"
    assert plain("é 漢字 →") == "é 漢字 →"


def test_durations_use_the_most_readable_unit():
    assert [duration(seconds) for seconds in (0, 0.00034, 0.0999, 0.1, 0.9996, 61.5)] == [
        "0.0 ms",
        "0.3 ms",
        "99.9 ms",
        "100 ms",
        "1.00 s",
        "61.50 s",
    ]


@pytest.mark.parametrize("name", SAMPLES)
def test_every_sample_has_a_bounded_text_view(name: str):
    lines = as_text(SAMPLES[name]()).split("\n")
    assert 3 < len(lines) <= 60
    assert max(len(line) for line in lines) <= 160


@pytest.mark.parametrize("at_most", [1, 2, 10, 60])
def test_a_very_long_run_is_described_by_its_two_ends(at_most, monkeypatch):
    monkeypatch.setattr("ds101.draw.text_view.MAX_FORMATTED", 100)
    trace = chatter(300)
    whole = [line.split(maxsplit=1)[1].split() for line in as_text(trace, at_most=None).splitlines()]
    lines = as_text(trace, at_most=at_most).splitlines()
    assert len(lines) <= at_most
    assert sum("in between not shown" in line for line in lines) == 1
    if at_most >= 10:
        assert [line.split()[1:] for line in (lines[0], lines[-1])] == [whole[0], whole[-1]]
