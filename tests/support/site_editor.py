"""Typing into the website's code editor."""

from playwright.sync_api import Locator


def replace_code(editor: Locator, code: str) -> None:
    """Replace the editor's contents as a user would.

    `Locator.fill` changes only the page's selection. CodeMirror learns of that later, and can undo it in the meantime.
    """
    editor.press("ControlOrMeta+a")
    editor.page.keyboard.insert_text(code)
