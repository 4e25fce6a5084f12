"""A pytest plugin with the fixtures for all tests that drive Chromium."""

import os
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from paths import ROOT
from requirements import chromium_path, require

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

TIMEOUT_MS = 180_000  # Python starts slowly in a browser on a busy machine. Only a failing test waits this long.


def pytest_runtest_setup(item: pytest.Item) -> None:
    if "browser" in getattr(item, "fixturenames", ()) and not item.get_closest_marker("browser"):
        pytest.fail("This test uses a browser, so it needs the `browser` marker.", pytrace=False)


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    """Yield a browser for one test file.

    It cannot serve the whole session: Playwright keeps an event loop running in this thread, so `asyncio.run` would
    fail in later tests.
    """
    require("chromium")
    from playwright.sync_api import expect, sync_playwright

    expect.set_options(timeout=TIMEOUT_MS)
    with sync_playwright() as playwright:
        if firefox := os.environ.get("DS101_FIREFOX"):  # See test_firefox.py.
            browser = playwright.firefox.launch(channel="moz-firefox", executable_path=firefox)
        else:
            browser = playwright.chromium.launch(executable_path=chromium_path())
        with browser:
            yield browser


def open_page(browser: Browser, stack: ExitStack, **options: Any) -> Page:
    """Open a blank page with its own storage, which stays open until the stack is closed."""
    context = stack.enter_context(browser.new_context(**options))
    context.set_default_timeout(TIMEOUT_MS)
    return context.new_page()


def import_modules(page: Page, *paths: str) -> None:
    """Make the exports of some of the repository's JavaScript modules global variables of a page."""
    origin = "http://repository.test/"  # A browser imports no modules from files, so Playwright answers these requests.
    page.route(f"{origin}**", lambda route: route.fulfill(path=ROOT / route.request.url.removeprefix(origin)))
    for path in paths:
        page.evaluate("async (url) => { Object.assign(window, await import(url)) }", origin + path)


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """Yield a blank page with its own storage."""
    with ExitStack() as stack:
        yield open_page(browser, stack)


@pytest.fixture
def offline_page(browser: Browser, tmp_path: Path) -> Iterator[Callable[..., Page]]:
    """Yield a function that opens HTML in an offline page, and exposes `functions` to the page by name.

    With `fake_clock=True`, the test can control the page's timers through `page.clock`.
    """

    def open_html(
        html: str,
        functions: Mapping[str, Callable[..., Any]] | None = None,
        *,
        fake_clock: bool = False,
        **options: Any,
    ) -> Page:
        path = tmp_path / "page.html"
        path.write_text(html, encoding="utf-8")
        page = open_page(browser, stack, offline=True, **options)
        for name, function in (functions or {}).items():
            page.expose_function(name, function)
        if fake_clock:
            # This must precede the page's scripts, because the fake `clearTimeout` cannot cancel a real timer.
            page.clock.install()
        page.goto(path.as_uri())
        return page

    with ExitStack() as stack:
        yield open_html
