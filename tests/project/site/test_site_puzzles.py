"""The puzzles can be played on their own page, where only a fix needs Python, and in their chapters."""

import gzip
import json
import re
from importlib import import_module
from random import Random

import pytest
from paths import ROOT
from playwright.sync_api import FrameLocator, Locator, Page, expect
from puzzle_fixes.double_charge import RIGHT
from puzzle_layout import layout_problems
from site_pages import block_python, hold_python, unfold
from site_puzzles import board_of, expect_moves, moves_to_most_crowded, play, press, win

from ds101.puzzles import LEVELS, play_level
from ds101.puzzles.level import load
from ds101.puzzles.views import view_data

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

CHAPTER = "course/04-when-calls-fail.html"
ORIGINAL = load("double_charge").code
OUTDATED = "fixed earlier, code changed"
NO_STORAGE = "Object.defineProperty(window, 'localStorage', { get() { throw new Error('Storage is disabled.'); } })"


@pytest.fixture
def graph_of(site, monkeypatch):
    """Return a function that reads a level's graph from the cache, which the site's build has filled."""
    monkeypatch.syspath_prepend(ROOT / "docs/site")
    return lambda name: json.loads(gzip.decompress(import_module("puzzle_graphs").packed_graph(name)))


def level_link(page: Page, name: str) -> Locator:
    return page.locator(f"#levels a[href='#{name}']")


def open_level(page: Page, name: str) -> FrameLocator:
    level_link(page, name).press("Enter")
    expect(level_link(page, name)).to_have_attribute("aria-current", "page")
    board = board_of(page)
    board.locator(f"[data-level={name}]").wait_for()
    return board


def editor_of(board: FrameLocator) -> Locator:
    return board.locator(".cm-content")


def attack(board: FrameLocator, code: str) -> None:
    editor_of(board).press("ControlOrMeta+a")
    editor_of(board).page.keyboard.insert_text(code)
    press(board, "Attack my fix")


def follow_lesson_link(page: Page, board: FrameLocator, address: str) -> None:
    with page.context.expect_page() as opened:
        board.get_by_role("link", name="Chapter 04").press("Enter")
    expect(opened.value).to_have_url(address)
    opened.value.close()


def test_the_first_level_is_won_without_python_and_the_win_survives_a_reload(page, site_url):
    block_python(page)
    page.goto(site_url)
    page.get_by_role("link", name="Break a protocol").click()
    board = board_of(page)
    press(board, "Deliver Charge")
    expect_moves(board, 1)
    press(board, "Deliver Paid")
    expect(board.locator(".banner")).to_contain_text("You can no longer win")
    press(board, "Undo")
    expect_moves(board, 1)
    press(board, "Start over")
    win(board)
    expect(level_link(page, "double_charge")).to_contain_text("broken")
    follow_lesson_link(page, board, site_url + CHAPTER)
    press(board, "Fix the code")
    expect(page.get_by_role("alert")).to_contain_text("could not be downloaded")

    page.reload()
    expect_moves(board, 0)
    expect(level_link(page, "double_charge")).to_contain_text("broken")
    win(board)
    press(board, "Next level")
    expect(page).to_have_url(re.compile(f"#{LEVELS[1]}$"))
    page.reload()
    expect(board.locator(".ds101-puzzle")).to_have_attribute("data-level", LEVELS[1])


def test_progress_lasts_for_the_visit_if_storage_is_disabled(page, site_url):
    block_python(page)
    page.add_init_script(NO_STORAGE)
    page.goto(site_url + "puzzles.html#no_such_level")
    win(board_of(page))
    expect(level_link(page, "double_charge")).to_contain_text("broken")


def test_a_fix_is_attacked_can_be_stopped_and_survives_a_reload(page, site_url):
    release_python = hold_python(page)
    page.goto(site_url + "puzzles.html")
    board = board_of(page)
    win(board)
    press(board, "Fix the code")
    release_python()

    expect(editor_of(board)).to_be_focused()
    assert (
        editor_of(board).evaluate("() => getSelection().anchorNode.parentElement.closest('.cm-line').textContent")
        == "class Bank(Node):"
    )
    attack(board, ORIGINAL)
    expect(board.locator(".verdict")).to_contain_text("breaks your fix in 3 moves")
    expect(board.locator(".result")).to_be_in_viewport(ratio=0.99)
    press(board, "Edit the fix")
    endless = "import itertools\nsum(itertools.repeat(0))\n"  # The watchdog cannot interrupt a loop in C.
    attack(board, endless)
    board.get_by_role("button", name="Cancel").wait_for()
    page.get_by_role("button", name="Stop Python").press("Enter")
    expect(board.locator("textarea")).to_have_value(endless)

    fix = ORIGINAL
    for old, new in next(iter(RIGHT.values())):
        fix = fix.replace(old, new)
    editor_of(board).press("ControlOrMeta+a")
    page.keyboard.insert_text(fix)
    expect(board.get_by_text("Shift+Enter attacks your fix")).to_be_visible()
    page.keyboard.press("Shift+Enter")
    expect(level_link(page, "double_charge")).to_contain_text("fixed")
    expect(board.locator(".main")).to_have_text("Next level")
    expect(board.locator(".main")).to_be_in_viewport()
    editor_of(board).press("x")
    expect(board.locator(".result")).to_contain_text("The code has changed")
    expect(level_link(page, "double_charge")).to_have_attribute("data-progress", OUTDATED)
    page.keyboard.press("Backspace")
    expect(board.locator(".result")).to_contain_text("Your fix holds")
    press(board, "Back to the puzzle")
    expect(board.locator(".banner")).to_contain_text("You won in 3 moves")

    page.reload()
    press(board, "Fix the code")
    expect(board.locator("textarea")).to_have_value(fix)
    expect(level_link(page, "double_charge")).to_have_attribute("data-progress", "fixed")
    page.once("dialog", lambda dialog: dialog.accept())
    press(board, "Restore the original")
    expect(board.locator("textarea")).to_have_value(ORIGINAL)
    expect(level_link(page, "double_charge")).to_have_attribute("data-progress", OUTDATED)

    page.evaluate("localStorage.removeItem('ds101-checked-fix-double_charge')")  # Release 1.5.0 saved no fingerprint.
    page.reload()
    expect(level_link(page, "double_charge")).to_have_attribute("data-progress", "fixed")


@pytest.mark.in_ci("figure8-phone", "kafka_279-laptop")  # These are boards of large protocols.
@pytest.mark.sample(3)
@pytest.mark.parametrize(("width", "height"), [(390, 664), (1366, 640)], ids=["phone", "laptop"])
@pytest.mark.parametrize("name", LEVELS)
def test_every_level_stays_on_the_first_screen_and_no_moves_overlap(page, site_url, graph_of, name, width, height):
    page.set_viewport_size({"width": width, "height": height})
    page.emulate_media(reduced_motion="reduce")
    block_python(page)
    page.goto(site_url + "puzzles.html")
    board = open_level(page, name)
    board.locator(".fitted").wait_for()
    for moves in ([], moves_to_most_crowded(graph_of(name))):
        play(board, moves)
        assert layout_problems(board.locator(".stage")) == []
        for part in (".stage", ".banner", ".tools"):
            expect(board.locator(part)).to_be_in_viewport(ratio=0.99)
    assert page.evaluate("document.documentElement.scrollWidth") == width


@pytest.mark.in_ci("kafka_279")  # This is the last level. Other tests win the first one.
@pytest.mark.parametrize("name", LEVELS)
def test_every_level_is_won_through_its_hints_without_python(page, site_url, name):
    block_python(page)
    page.goto(site_url + "puzzles.html")
    board = open_level(page, name)
    win(board)
    expect(board.locator(".verdict")).to_contain_text("which is par")
    expect(level_link(page, name)).to_contain_text("broken")


def test_a_level_that_could_not_be_downloaded_can_be_tried_again(page, site_url):
    page.route("**/_static/puzzles/*", lambda route: route.abort(), times=1)
    page.goto(site_url + "puzzles.html#paxos")
    page.get_by_role("button", name="Try again").click()
    expect_moves(board_of(page), 0)


@pytest.mark.parametrize("name", LEVELS)
def test_a_graph_agrees_with_the_game_in_python(graph_of, name):
    graph = graph_of(name)
    assert graph["positions"][0][0] == load(name).level.par
    random = Random(0)
    game = play_level(name)
    position = 0
    while edges := graph["edges"][position]:
        names = [graph["moves"][graph["transitions"][transition][0]]["name"] for transition in edges[::2]]
        board = json.loads(json.dumps(view_data(game._state)))
        pointless = {message for inbox in board["inboxes"] for message, _, is_pointless in inbox if is_pointless}
        assert sorted(names) == sorted(move["name"] for move in board["moves"] if move["message"] not in pointless)
        assert [graph["nodes"][graph["parts"][part][0]] for part in graph["positions"][position][3:]] == board["nodes"]
        if len(board["history"]) == 20:  # Kafka's followers can fetch forever.
            break
        choice = random.randrange(len(names))
        game.play(names[choice])
        position = edges[2 * choice + 1]
    assert game.is_won == (graph["positions"][position][0] == 0)


def test_a_puzzle_in_a_chapter_keeps_its_first_click_and_links_to_the_chapter(page, site_url):
    page.goto(site_url + CHAPTER)
    assert page.evaluate("[scrollY, document.activeElement.localName]") == [0, "body"]
    unfold(page)
    cell = page.locator("div.cell:has([data-level=double_charge])")
    cell.locator(".move", has_text="Charge").click()
    board = board_of(cell)
    expect_moves(board, 1)
    press(board, "Deliver Paid")
    expect(board.locator(".banner")).to_contain_text("You can no longer win")
    press(board, "Undo")
    win(board, made=1)
    follow_lesson_link(page, board, site_url + CHAPTER)
