"""The website builds without warnings, its links work, and its widgets work without a kernel."""

import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from paths import ROOT
from playwright.sync_api import Page

pytestmark = pytest.mark.extended


class Links(HTMLParser):
    """The links and anchors of an HTML page."""

    def __init__(self, page: Path) -> None:
        super().__init__()
        self.links, self.anchors = set[str](), set[str]()
        self.feed(page.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attributes: list[tuple[str, str | None]]) -> None:
        for name, value in attributes:
            if name in ("id", "name") and value:
                self.anchors.add(value)
            if (tag, name) in (("a", "href"), ("img", "src"), ("script", "src"), ("link", "href")) and value:
                self.links.add(value)


def test_there_are_no_broken_links(site):
    pages = {page: Links(page) for page in site.rglob("*.html")}
    assert len(pages) > 25
    broken = []
    for page, parsed in pages.items():
        for link in sorted(parsed.links):
            parts = urlsplit(link)
            if parts.scheme or parts.netloc:
                continue
            target = (page.parent / unquote(parts.path)).resolve() if parts.path else page
            anchor = unquote(parts.fragment)
            if not target.exists() or (anchor and target in pages and anchor not in pages[target].anchors):
                broken.append(f"{page.relative_to(site)}: {link}")
    assert broken == []


def test_each_module_in_the_api_overview_has_a_page_with_rendered_docstrings(site):
    modules = re.findall(r"^\| `([\w.]+)` \|", (ROOT / "docs/api.md").read_text(encoding="utf-8"), re.M)
    pages = {page.stem: page.read_text(encoding="utf-8") for page in site.glob("docs/api/*.html")}
    assert set(pages) == set(modules)
    for module, html in pages.items():
        assert ">Parameters<" in html, module
        assert "Args:" not in html, module


@pytest.fixture
def chapter(page: Page, site_url: str) -> Page:
    page.goto(f"{site_url}course/07-the-cap-theorem.html")
    return page


@pytest.mark.browser
def test_an_animation_plays_and_an_answer_stays_hidden_until_the_user_predicts(chapter):
    play = chapter.locator(".ds101-player button[title=Play]")
    play.click()
    chapter.wait_for_function("document.querySelector('.ds101-player').view.time > 0.2")
    answer = chapter.get_by_text("Actual result: nothing.")
    assert not answer.is_visible()
    chapter.get_by_label("nothing", exact=True).first.check()
    answer.wait_for()
    assert answer.text_content().strip() == "You predicted: nothing. Actual result: nothing."
