"""The widgets in a real browser, with and without a stand-in for the kernel."""

from collections.abc import Callable
from itertools import product
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from ds101 import Message, Node, Simulation, on
from ds101.examples.replication import two_stores
from ds101.widgets import cut, knob, predict, quiz
from ds101.widgets.answers import key_of
from ds101.widgets.networks import ROW_HEIGHT

pytestmark = pytest.mark.browser
KERNEL = """globalThis.ds101 = {claim: () => ({
  on(event, callback) { if (event === "msg:custom") window.receive = callback },
  send(message) { window.sent = message },
})}"""
MARKS = "labels => labels.map(label => getComputedStyle(label, '::after')).map(mark => [mark.content, mark.color])"
TWO = """
[[question]]
asks = "Is 1 < 2?"
choices = ["yes & yes", "no"]
right = "yes & yes"
why = "One is less."
[[question]]
asks = "Is 3 < 2?"
choices = ["yes", "no"]
right = "no"
why = "Three is greater."
"""


class Ask(Message):
    pass


class Relay(Node):
    @on(Ask)
    def ask(self, _: Ask, client: str) -> None:
        self.send(client, Ask())


@pytest.fixture
def opened(offline_page: Callable[..., Page]) -> Callable[..., Page]:
    def open_page(*widgets: Any, before: str = "", **options: object) -> Page:
        shown = "".join(widget._repr_mimebundle_()["text/html"] for widget in widgets)
        return offline_page(f'<meta charset="utf-8"><script>{before}</script>{shown}', **options)

    return open_page


def test_a_quiz_grades_itself(opened: Callable[..., Page], tmp_path: Path) -> None:
    (tmp_path / "two.toml").write_text(TWO, encoding="utf-8")
    page = opened(quiz(tmp_path / "two.toml"))
    page.get_by_label("yes & yes").check()
    page.get_by_label("yes", exact=True).check()
    assert page.locator(".grade").text_content() == ""
    page.get_by_role("button", name="Check my answers").click()
    assert page.locator(".grade").text_content() == "1 of 2 correct."
    feedback = page.locator("li [role=status]").all_text_contents()
    assert feedback == ["✓ Correct. One is less.", "✗ Not quite. The answer is “no”. Three is greater."]
    assert page.get_by_role("radiogroup", name="Is 3 < 2?").get_by_role("radio").count() == 2
    marks = page.locator("label[data-mark]").evaluate_all(MARKS)
    assert [text for text, _ in marks] == ['"✓ right"', '"✗ wrong"', '"✓ right"']
    assert marks[0][1] != marks[1][1]
    page.get_by_label("no", exact=True).last.check()
    assert page.locator("label[data-mark]").count() == 1
    page.reload()
    assert page.locator(".grade").text_content() == ""  # These choices have not been submitted.
    page.get_by_role("button", name="Check my answers").click()
    page.reload()
    assert page.locator(".grade").text_content() == "2 of 2 correct."


def test_a_prediction_is_marked_once_it_has_been_compared(opened: Callable[..., Page], monkeypatch: Any) -> None:
    sent: list[dict[str, str]] = []
    monkeypatch.setattr("ds101.live.link._transport", lambda ident, _: SimpleNamespace(ident=ident, send=sent.append))
    guess = predict("Which way?", "up", "down")
    page = opened(guess, before=KERNEL)
    guess.compare("down")
    assert sent == []  # Without a prediction, the card must not reveal the answer.
    guess.choose("up")
    guess.compare("down")
    page.evaluate("message => receive(message)", sent[0])
    marks = page.get_by_role("radiogroup", name="Which way?").locator("label").evaluate_all(MARKS)
    assert [text for text, _ in marks] == ['"✗ wrong"', '"✓ right"']


def test_the_partition_follows_the_mouse_a_tap_and_the_keyboard(opened: Callable[..., Page]) -> None:
    board = cut({"a": Simulation(Relay, n=3), "b": Simulation(Relay, n=3)}, {})
    page = opened(board, before=KERNEL, has_touch=True, viewport={"width": 390, "height": 700})
    line = page.get_by_role("slider", name="Partition")

    def answer() -> str:
        board._on_click(*page.evaluate("sent.say"))
        page.evaluate("form => receive({form})", board._form())
        return str(board)

    line.drag_to(page.locator(".network").first, target_position={"x": 10, "y": ROW_HEIGHT + 10})
    assert answer() == "n1 | n2 n3"
    line.press("ArrowDown")
    assert answer() == "n1 n2 | n3"
    assert page.locator("line.broken").count() == 4
    page.keyboard.press("Home")  # The line has kept the focus.
    assert answer() == "n1 n2 n3"
    page.locator(".network").last.tap(position={"x": 150, "y": 2 * ROW_HEIGHT + 30})
    assert answer() == "n1 n2 | n3"
    line.tap()
    assert answer() == "n1 | n2 n3"
    assert page.locator("[aria-live]").text_content() == "Network: partitioned into n1 | n2 n3"
    assert page.evaluate("document.documentElement.scrollWidth") == 390


def seek(page: Page, milliseconds: int) -> None:
    """Freeze every animation at one moment."""
    page.evaluate(
        "time => window.all.forEach(one => { one.pause(); one.currentTime = time })",
        milliseconds,
    )


def test_a_request_travels_to_the_partition_before_its_outcome_appears(opened: Callable[..., Page]) -> None:
    page = opened(two_stores().move("n3").ask("Cem: read at n3"), reduced_motion="no-preference")
    # The animations may be over, so restart them. They are collected in the same call, before they can end again.
    page.evaluate("document.querySelector('.ds101-cut').outerHTML += ''; window.all = document.getAnimations()")
    message, reply = page.locator(".hop.lost"), page.locator(".reply b").last
    middle = "element => { const { top, height } = element.getBoundingClientRect(); return top + height / 2 }"
    partition = page.get_by_role("slider").evaluate(middle)
    seek(page, 850)
    assert message.evaluate(middle) > partition + 30
    assert reply.evaluate("reply => getComputedStyle(reply).opacity") == "0"
    seek(page, 5000)
    assert partition < message.evaluate(middle) < partition + 25
    assert reply.evaluate("reply => getComputedStyle(reply).opacity") == "1"


def test_with_reduced_motion_a_lost_message_is_shown_where_it_stopped(opened: Callable[..., Page]) -> None:
    page = opened(two_stores().move("n3").ask("Cem: read at n3"), reduced_motion="reduce")
    assert page.locator(".hop").first.evaluate("hop => getComputedStyle(hop).animationName") == "none"
    assert page.locator(".hop:visible").all_text_contents() == ["Forward"]
    assert page.get_by_role("img", name="Forward from n3 to n1 was lost").is_visible()


def test_a_lost_message_never_covers_the_handle_of_the_partition(opened: Callable[..., Page]) -> None:
    boards = [two_stores().move("n3").ask(request) for request in ("Ada: write at n1", "Cem: read at n3")]
    page = opened(*boards, reduced_motion="reduce", viewport={"width": 390, "height": 700})
    boxes = "elements => elements.map(element => element.getBoundingClientRect().toJSON())"
    handles = page.locator("[role=slider] span").evaluate_all(boxes)
    messages = page.locator(".hop.lost").evaluate_all(boxes)
    assert messages
    for message, handle in product(messages, handles):  # Being apart vertically, they are apart at every width.
        assert message["bottom"] <= handle["top"] or handle["bottom"] <= message["top"]


def test_actions_are_delivered_when_the_link_to_the_kernel_loads_late(opened: Callable[..., Page]) -> None:
    page = opened(two_stores())
    page.get_by_role("slider").press("ArrowUp")
    page.get_by_role("button", name="read at n3").press("Enter")
    page.evaluate("""() => {
      window.sent = [];
      globalThis.ds101 = {claim: () => ({on() {}, send: ({say}) => sent.push(say)})};
      dispatchEvent(new Event("ds101-link"));
    }""")
    assert page.evaluate("sent") == [["separate", "n3"], ["ask", "Cem: read at n3"]]
    assert page.get_by_text("Run this cell again").is_hidden()


def test_a_knob_shows_the_row_of_its_setting(opened: Callable[..., Page]) -> None:
    page = opened(knob("timeout", (10, 20, 50), lambda timeout: {"false alarms": 60 - timeout}))
    assert page.locator("tbody tr:visible").all_text_contents() == ["1050"]
    page.get_by_label("timeout").press("ArrowRight")
    assert page.locator("tbody tr:visible").all_text_contents() == ["2040"]


def test_a_click_is_sent_to_the_kernel_or_reports_that_there_is_none(opened: Callable[..., Page]) -> None:
    board = cut({"a": Simulation(Relay, n=2)}, {"ask": lambda world: world.call("n1", Ask())})
    page = opened(predict("Which?", "left", "right"), board, before=KERNEL)
    page.get_by_label("right").check()
    assert page.evaluate("window.sent") == {"say": ["right"]}
    page.get_by_role("button", name="n2").click()
    assert page.evaluate("window.sent") == {"say": ["move", "n2"]}
    page = opened(board)
    page.get_by_role("button", name="n2").click()
    assert page.get_by_text("Run this cell again").is_visible()
    page.get_by_role("slider").press("ArrowUp")
    assert page.get_by_role("slider").get_attribute("aria-valuenow") == "0"


def test_without_scripts_everything_can_be_read(opened: Callable[..., Page]) -> None:
    page = opened(predict("Which?", "left", "right"), java_script_enabled=False)
    assert page.get_by_text("○ left").is_visible()
    assert page.locator("input").count() == 0


def test_a_click_appears_in_another_tab_and_only_a_confirmed_one_is_overruled(opened: Callable[..., Page]) -> None:
    page = opened(predict("Which tab?", "left", "right"), before=KERNEL)
    other = page.context.new_page()
    other.goto(page.url)
    page.get_by_label("right").check()
    expect(other.get_by_label("right")).to_be_checked()
    for kernels_choice, shown in (("left", "right"), ("right", "right"), ("left", "left")):
        page.evaluate("chosen => receive({chosen})", {key_of("Which tab?"): kernels_choice})
        assert page.get_by_label(shown).is_checked()
