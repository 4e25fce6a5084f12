"""Every page of the site is small, loads without errors and fits a laptop. The tests share one visit to each page."""

import re
from contextlib import ExitStack
from dataclasses import dataclass, field

import pytest
from browser_fixtures import open_page

pytestmark = [pytest.mark.browser, pytest.mark.timeout(1200)]  # The first test also builds the site.

LOADED_BYTES = "performance.getEntries().reduce((sum, entry) => sum + (entry.decodedBodySize ?? 0), 0)"
CLIPPED_CODE = """() => {
  for (const details of document.querySelectorAll("details")) details.open = true;
  return [...document.querySelectorAll(".highlight pre")]
    .filter((pre) => pre.scrollWidth > pre.clientWidth + 1 || pre.getBoundingClientRect().right > innerWidth)
    .map((pre) => pre.textContent.slice(0, 80));
}"""


@dataclass
class Visits:
    """What the browser observed. The dictionaries have an entry for each page."""

    requests: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    sizes: dict[str, int] = field(default_factory=dict)
    clipped: dict[str, list[str]] = field(default_factory=dict)


@pytest.fixture(scope="module")
def visits(site, site_url, browser):
    visits = Visits()
    with ExitStack() as stack:
        page = open_page(browser, stack, viewport={"width": 1366, "height": 768})
        page.context.on("request", lambda request: visits.requests.append(request.url))
        page.context.on("response", lambda response: response.status < 400 or visits.problems.append(response.url))
        page.context.on("weberror", lambda error: visits.problems.append(f"{error.page.url}: {error.error}"))
        page.context.route(re.compile(r"^https?://(?!127\.0\.0\.1:)"), lambda route: route.abort())
        for name in sorted(path.relative_to(site).as_posix() for path in site.rglob("*.html")):
            # Modules may fetch more after the load event, but waiting for that takes half a second per page.
            has_modules = b'type="module"' in (site / name).read_bytes()
            page.goto(site_url + name, wait_until="networkidle" if has_modules else "load")
            visits.sizes[name] = page.evaluate(LOADED_BYTES)
            visits.clipped[name] = page.evaluate(CLIPPED_CODE)
    assert len(visits.sizes) > 50
    return visits


def test_every_page_loads_under_1_mb(visits, site):
    for name, size in visits.sizes.items():
        print(f"{size:9,} bytes  {name}")
        assert (site / name).stat().st_size <= size < 1_000_000, name


def test_every_page_loads_without_errors_python_or_other_hosts(visits, site_url):
    own = (site_url, "data:", "blob:")
    assert [url for url in visits.requests if not url.startswith(own) or url.endswith(".bin")] == []
    assert visits.problems == []


def test_no_page_clips_code_on_a_laptop(visits, site):
    assert sum(b'class="highlight' in (site / name).read_bytes() for name in visits.clipped) > 30
    assert {name: listings for name, listings in visits.clipped.items() if listings} == {}
