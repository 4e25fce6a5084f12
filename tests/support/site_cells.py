"""Editing and running a chapter's cells on the website.

These functions use the keyboard, because Chromium can send a click to an output frame that has only just scrolled away.
"""

from playwright.sync_api import Locator, expect
from site_editor import replace_code


def button(cell: Locator, name: str) -> Locator:
    return cell.locator(".ds101-toolbar").get_by_role("button", name=name)


def card(cell: Locator) -> Locator:
    return cell.frame_locator(".lab-panel .ds101-frame").locator(".ds101-card")


def choose(radio: Locator) -> None:
    expect(radio).to_be_visible()
    radio.press("Space")
    expect(radio).to_be_checked()


def edit(cell: Locator, code: str) -> None:
    cell.locator(".ds101-plumbing").evaluate_all("(folds) => folds.forEach((fold) => { fold.open = true; })")
    button(cell, "Edit").press("Enter")
    replace_code(cell.get_by_role("textbox"), code)


def run(cell: Locator) -> str:
    """Run a cell, and return its status line."""
    expect(button(cell, "Run")).to_be_visible()
    button(cell, "Run").press("Enter")
    button(cell, "Stop").wait_for(state="hidden")
    return cell.locator(".ds101-cell-status").inner_text()
