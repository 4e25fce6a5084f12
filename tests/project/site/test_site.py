"""The website builds without warnings, its links work, and its animations, search and error page work."""

import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from paths import ROOT
from playwright.sync_api import expect
from site_pages import unfold

pytestmark = pytest.mark.extended

LATEX = re.compile(r"\$\$|\$[^\s$](?:[^$\n]*[^\s$])?\$(?!\d)|\\[(\[]|\\[a-z]+\{")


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


def test_no_page_shows_latex_source(site):
    sources, formulas = {}, 0
    for page in site.rglob("*.html"):
        html = re.sub(r"<(script|style|pre|code)\b.*?</\1>", "", page.read_text(encoding="utf-8"), flags=re.S)
        formulas += html.count("<math ")
        if found := LATEX.findall(re.sub(r"<[^>]+>", "", html)):
            sources[page.name] = found
    assert sources == {}
    assert formulas > 0


def test_every_kind_of_page_has_preview_tags_and_a_copyright_holder(site):
    for name in ("index.html", "playground.html", "course/00-start-here.html"):
        html = (site / name).read_text(encoding="utf-8")
        assert re.search(r'property="og:title" content="\w', html), name
        assert re.search(r"Copyright (©|&#169;) \d+ The ds101 maintainers", html), name


@pytest.mark.browser
def test_an_animation_plays_without_python(page, site_url):
    page.emulate_media(reduced_motion="reduce")  # Otherwise it could start by itself.
    page.goto(f"{site_url}course/06-replication-and-consistency.html")
    unfold(page)
    player = page.locator(".ds101-player:visible").first
    player.locator("button[title=Play]").wait_for()
    start = player.evaluate("(player) => player.view.time")
    player.locator("button[title=Play]").click()
    page.wait_for_function("([player, start]) => player.view.time !== start", arg=[player.element_handle(), start])


@pytest.mark.browser
def test_the_search_can_quote_a_page_without_sidebars(page, site_url):
    errors = []
    page.on("pageerror", lambda error: errors.append(error))
    page.goto(f"{site_url}search.html?q=playground")
    page.locator("#search-results li:has(a[href^='playground.html']) .context").first.wait_for()
    assert errors == []


@pytest.mark.browser
def test_the_search_page_can_be_used_on_a_phone(page, site_url):
    page.set_viewport_size({"width": 390, "height": 664})
    page.goto(site_url)
    page.get_by_role("banner").get_by_role("link", name="Search").click()
    field = page.get_by_role("searchbox", name="Search terms")
    expect(field).to_be_in_viewport(ratio=1)
    field.fill("quorum")
    field.press("Enter")
    expect(page.locator("#search-results li").first).to_be_in_viewport()
    expect(field).to_have_value("quorum")
    field.fill("zzzqqq")
    field.press("Enter")
    expect(page.locator(".search-summary")).to_contain_text("that all words are spelled correctly.")


@pytest.mark.browser
def test_the_error_page_finds_the_front_page_from_any_address(page, site, site_url):
    address = f"{site_url}course/no/such-page.html"
    page.route(address, lambda route: route.fulfill(status=404, path=site / "404.html"))
    page.goto(address)
    expect(page.get_by_role("link", name="front page")).to_have_attribute("href", site_url)
