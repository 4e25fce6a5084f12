"""A puzzle's board in a real browser, with this process as its kernel."""

import pytest
from playwright.sync_api import expect
from puzzle_fixes import double_charge
from puzzle_layout import layout_problems

from ds101 import Message, Node, on, puzzle
from ds101.puzzles import play_level
from ds101.puzzles.level import load

pytestmark = pytest.mark.browser
MARKUP = "<img src=x>"
KERNEL = """globalThis.ds101 = {claim: () => ({
  on(event, callback) { if (event === "msg:custom") window.receive = callback },
  async send({say}) { receive(await respond(...say)) },
})}"""


class Ping(Message):
    text: str


class Flood(Node):
    def start(self):
        self.last = MARKUP
        for number in range(5 if self.id == "n1" else 0):
            self.send("n2", Ping(f"{number}{MARKUP}"))

    @on(Ping)
    def receive(self, ping, sender):
        self.last = self.storage[MARKUP] = ping.text
        self.send(sender, ping)


@pytest.fixture
def opened(offline_page):
    def open_puzzle(game, **options):
        game = play_level(game) if isinstance(game, str) else game
        html = f'<!doctype html><meta charset="utf-8"><script>{KERNEL}</script>{game._repr_mimebundle_()["text/html"]}'
        return offline_page(html, {"respond": game.respond}, reduced_motion="reduce", **options)

    return open_puzzle


def click(page, name, then):
    page.get_by_role("button", name=name).first.click()
    expect(page.locator("[aria-live]")).to_contain_text(then)


def test_a_move_marks_its_lines_and_its_progress_and_a_lost_position_is_announced(opened):
    page = opened("double_charge")
    expect(page.locator(".coach")).to_contain_text("You are the network.")
    click(page, "Deliver Charge", then="Last move")
    expect(page.locator(".line.ran").first).to_contain_text('self.send("account"')
    expect(page.locator(".meter")).to_contain_text("1 of 2")
    expect(page.locator(".diagram")).to_contain_text("Charge")
    click(page, "Deliver Paid", then="You can no longer win")
    expect(page.locator(".changed")).to_have_text("✓ yes")
    click(page, "Go back to move 1", then="Last move: Deliver Charge")
    page.get_by_role("button", name="Skip").click()
    expect(page.locator(".coach")).to_have_count(0)


def test_a_board_that_version_1_0_saved_shares_no_styles_with_a_new_one(opened):
    page = opened("double_charge")
    page.evaluate("""() => {
        const board = '<div class="ds101-widget"><div class="ds101-puzzle"><div class="board">Old</div></div></div>';
        document.body.insertAdjacentHTML("beforeend", board);
        document.getElementById("ds101-puzzle-style").textContent = ".ds101-puzzle .board { opacity: 0.5 }";
    }""")
    styles = "boards => boards.map(board => getComputedStyle(board)).map(style => [style.display, style.opacity])"
    assert page.locator(".board").evaluate_all(styles) == [["grid", "1"], ["block", "0.5"]]


def test_a_message_without_an_effect_costs_no_move_and_the_values_and_code_are_one_click_away(opened):
    page = opened("paxos")
    click(page, "to a1 would have no effect", then="Accept(ballot=11, value='red') from p1 to a1")
    expect(page.locator(".counts")).to_contain_text("0 moves")
    for opener, text in [("a1, acceptor", "accepted = (0, '')"), ("All the code", "class Promise(Message)")]:
        page.get_by_role("button", name=opener).click()
        expect(page.get_by_role("dialog")).to_contain_text(text)
        page.keyboard.press("Escape")
        expect(page.get_by_role("button", name=opener)).to_be_focused()


def test_a_model_without_hints_folds_its_crowded_links_and_its_faults_and_its_text_stays_text(opened):
    strings = dict.fromkeys(("title", "story", "goal"), MARKUP)
    game = puzzle(Flood, 2, network="multiset", drops=1, crashes=1, states=10, **strings).play("n1.start")
    page = opened(game, viewport={"width": 390, "height": 800})
    expect(page.locator(".chip")).to_have_count(3)
    page.get_by_role("button", name="2 more messages").click()
    click(page, "Deliver Ping(text='4", then="Last move: Deliver Ping(text='4")
    page.get_by_role("button", name="Alternatives to: Deliver Ping(text='0").click()
    click(page, "Lose Ping(text='0", then="Last move: Lose")
    assert layout_problems(page.locator(".stage")) == []
    click(page, "Hint", then="could not rule one out")
    page.get_by_role("button", name="n2, flood").click()
    expect(page.get_by_role("dialog")).to_contain_text(f"4{MARKUP}")
    expect(page.locator("img")).to_have_count(0)


@pytest.mark.in_ci("390")
@pytest.mark.parametrize("width", [390, 1000])
def test_a_nodes_name_is_shown_in_full_in_any_font(opened, width):
    names = ["n2", "bank", "transaction_coordinator_of_the_west"]
    page = opened(puzzle(dict.fromkeys(names, Flood), states=10), viewport={"width": width, "height": 800})
    is_whole = """(name) => {
        const range = document.createRange();
        range.selectNodeContents(name);
        const [text, orb] = [range, name.parentNode].map((part) => part.getBoundingClientRect());
        return getComputedStyle(name).textOverflow !== "ellipsis" && text.left >= orb.left && text.right <= orb.right;
    }"""
    for font in ["serif", "monospace", "DejaVu Sans"]:
        page.add_style_tag(content=f".orb b {{ font-family: {font} }}")
        width += 4  # The board is drawn again when its width changes.
        stage = page.locator(".stage").element_handle()
        page.set_viewport_size({"width": width, "height": 800})
        stage.wait_for_element_state("hidden")
        assert [name.evaluate(is_whole) for name in page.locator(".orb b").all()] == [True] * len(names)


def test_a_level_can_be_won_and_fixed_with_the_keyboard_alone(opened):
    page = opened("double_charge")
    banner = page.locator(".banner")
    page.get_by_role("button", name="shop, paid is False").focus()
    for keys, news in [
        (["ArrowRight", "Enter"], "Last move: Fire Retry"),
        (["u"], "You are the network."),
        (["h"], "Hint: "),
        (["Enter"], "Last move"),
        (["Enter"], "Deliver the retry."),
        (["Enter"], "You won in 3 moves"),
    ]:
        for key in keys:
            page.keyboard.press(key)
        expect(page.locator("[aria-live]")).to_contain_text(news)
    page.keyboard.press("Enter")
    editor = page.get_by_label("Your fix")
    expect(editor).to_be_focused()
    assert editor.evaluate("area => area.value.slice(area.selectionStart)").startswith("class Bank")

    page.keyboard.press("Control+End")
    page.keyboard.type("if True:\npass")
    assert editor.input_value().endswith("if True:\n    pass")
    page.keyboard.press("Shift+Tab")
    assert editor.input_value().endswith("if True:\npass")
    for key in ("Escape", "Tab", "Enter"):
        page.keyboard.press(key)
    expect(banner).to_contain_text("IndentationError")
    assert editor.input_value().endswith("if True:\npass")


def test_the_attack_on_a_wrong_fix_can_be_stepped_through_and_a_right_fix_holds(opened):
    page = opened("double_charge")
    for move, status in [("Fire Retry", "Fire"), ("Deliver Charge", "Deliver"), ("Deliver Charge", "You won")]:
        click(page, move, then=status)
    page.get_by_role("button", name="Fix the code").click()
    click(page, "Attack my fix", then="breaks your fix in 3 moves")
    for made in (1, 2, 3):
        page.get_by_role("button", name="Next move").click()
        expect(page.locator(".counts")).to_have_text(f"{made} of 3 moves")
    expect(page.locator(".banner")).to_contain_text("The customer pays at most once.")

    code = load("double_charge").code
    for old, new in next(iter(double_charge.RIGHT.values())):
        code = code.replace(old, new)
    page.get_by_role("button", name="Edit the fix").click()
    page.get_by_label("Your fix").fill(code)
    click(page, "Attack my fix", then="Your fix holds")
    expect(page.locator(".main")).to_have_count(0)  # A notebook has no next level.
    expect(page.locator(".ds101-puzzle")).to_have_attribute("data-progress", "fixed")

    editor, result = page.get_by_label("Your fix"), page.locator(".result")
    editor.fill(code + "# Changed")
    expect(result).to_contain_text("The code has changed")
    editor.fill(code)
    expect(result).to_contain_text("Your fix holds")
    editor.fill(code + "# Changed")
    click(page, "Back to the puzzle", then="You won")
    expect(page.locator(".ds101-puzzle")).to_have_attribute("data-progress", "broken")
    page.get_by_role("button", name="Fix the code").click()
    expect(editor).to_have_value(code + "# Changed")
    expect(result).to_have_count(0)

    editor.fill(code + "import signal\nsignal.raise_signal(signal.SIGINT)")
    click(page, "Attack my fix", then="The attack was interrupted")
    expect(page.locator(".ds101-puzzle")).to_have_attribute("data-progress", "broken")
