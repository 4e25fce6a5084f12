"""Preparing a page of the website: its download of Python, its storage and its folded parts."""

from collections.abc import Callable

from playwright.sync_api import Page, Route

PYTHON_FILES = "**/_static/python/files/*"


def block_python(page: Page) -> None:
    page.context.route(PYTHON_FILES, lambda route: route.abort())


def hold_python(page: Page) -> Callable[[], None]:
    """Delay the download of Python until the returned function is called."""
    held: list[Route] = []
    released: list[bool] = []
    page.route(PYTHON_FILES, lambda route: route.continue_() if released else held.append(route))

    def release() -> None:
        released.append(True)
        for route in held:
            route.continue_()

    return release


def store(page: Page, site_url: str, entries: dict[str, str]) -> None:
    """Fill the site's local storage, which a page can reach only from the site's own origin."""
    page.goto(site_url + "404.html")
    page.evaluate("(entries) => { Object.assign(localStorage, entries); }", entries)


def unfold(page: Page) -> None:
    """Show the parts of a chapter that follow its unanswered predictions."""
    page.locator(".ds101-unfold").evaluate_all("(buttons) => buttons.forEach((button) => button.click())")
