"""Every page of the site is small, loads without errors and fits a laptop, and no chapter spoils a prediction."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest

pytestmark = [pytest.mark.browser, pytest.mark.timeout(1200)]  # The first test also builds the site.

MAX_BYTES = 1_000_000
# The pages of each of these groups have the same template and the same scripts.
GROUPS = {
    "labs": "labs/*/*.html",
    "docs": "docs/*.html",
    "api": "docs/api/*.html",
    "instructors": "docs/instructors/*.html",
}
CHAPTERS = "course/[0-9]*.html"
LOADED_BYTES = "performance.getEntries().reduce((sum, entry) => sum + (entry.decodedBodySize ?? 0), 0)"
CLIPPED_CODE = """() => {
  for (const details of document.querySelectorAll("details")) details.open = true;
  return [...document.querySelectorAll(".highlight pre")]
    .filter((pre) => pre.scrollWidth > pre.clientWidth + 1 || pre.getBoundingClientRect().right > innerWidth)
    .map((pre) => pre.textContent.slice(0, 80));
}"""
# For each prediction, returns the text and pictures that are visible between it and its explanation, and answers it.
SPOILERS = """() => [...document.querySelectorAll(".tag_question:has([data-question])")].map((question) => {
  const all = [...document.querySelectorAll("article :is(p, pre, img, svg, table, h2, h3, summary, .ds101-widget)")];
  const later = all.filter((one) => question.compareDocumentPosition(one) === Node.DOCUMENT_POSITION_FOLLOWING);
  const end = later.findIndex((one) => one.matches("summary") && one.textContent === "Explanation");
  const visible = () => later.slice(0, end + 1).filter((one) => one.checkVisibility());
  const before = visible().map((one) => one.outerHTML.slice(0, 80));
  question.querySelector("input").click();
  return { question: question.textContent.trim().slice(0, 80), before, after: visible().length };
})"""


@pytest.fixture
def check_page(page, site, site_url):
    """Return a function that loads a page and checks it. Its argument `inspect` sees the page before it is unfolded."""
    requests, problems = [], []
    page.set_viewport_size({"width": 1366, "height": 768})
    page.context.on("request", lambda request: requests.append(request.url))
    page.context.on("response", lambda response: response.status < 400 or problems.append(response.url))
    page.context.on("weberror", lambda error: problems.append(f"{error.page.url}: {error.error}"))
    page.context.route(re.compile(r"^https?://(?!127\.0\.0\.1:)"), lambda route: route.abort())

    def check(path: Path, inspect: Callable[[], None] = lambda: None) -> None:
        name = path.relative_to(site).as_posix()
        page.goto(site_url + name, wait_until="networkidle")  # Modules may fetch more after the load event.
        page.wait_for_function("document.readyState === 'complete'")  # A busy machine's network can be idle earlier.
        size = page.evaluate(LOADED_BYTES)
        print(f"{size:9,} bytes  {name}")
        assert path.stat().st_size <= size < MAX_BYTES, name
        inspect()
        assert page.evaluate(CLIPPED_CODE) == [], name
        own = (site_url, "data:", "blob:")
        assert [url for url in requests if not url.startswith(own) or url.endswith(".bin")] == [], name
        assert problems == [], name

    return check


def test_the_site_has_its_pages_and_listings_and_no_file_exceeds_the_limit_alone(site):
    pages = {path: path.read_bytes() for path in site.rglob("*.html")}
    assert len(pages) > 50
    assert sum(b'class="highlight' in html for html in pages.values()) > 30
    assert [path for path, html in pages.items() if len(html) >= MAX_BYTES] == []


def test_chapters_load_cleanly_and_hide_what_follows_a_prediction_until_it_is_answered(page, site, check_page, count):
    predictions = []

    def answer_predictions():
        predictions.extend(page.evaluate(SPOILERS))
        outputs = "\n".join(page.locator(".cell_output pre").all_text_contents())
        assert "Result: " not in outputs, page.url
        assert outputs.count("You predicted") == outputs.count("✓ You predicted") + outputs.count("✗ You predicted")

    # The largest chapters are closest to the limit on the size.
    chapters = sorted(site.glob(CHAPTERS), key=lambda path: path.stat().st_size, reverse=True)
    for path in chapters[: count(4, len(chapters))]:
        check_page(path, answer_predictions)
    assert len(predictions) > count(10, 40)
    assert [prediction for prediction in predictions if prediction["before"] or not prediction["after"]] == []


def test_the_largest_page_of_each_group_and_every_other_kind_of_page_load_cleanly(site, check_page):
    groups = [list(site.glob(pattern)) for pattern in GROUPS.values()]
    largest = {max(group, key=lambda path: path.stat().st_size) for group in groups}
    others = set(site.rglob("*.html")).difference(site.glob(CHAPTERS), *groups)
    for path in sorted(largest | others):
        check_page(path)


@pytest.mark.soak
@pytest.mark.sample(1)
@pytest.mark.parametrize("group", GROUPS)
def test_every_page_of_a_group_loads_cleanly(site, check_page, group):
    for path in sorted(site.glob(GROUPS[group])):
        check_page(path)
