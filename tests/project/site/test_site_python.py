"""The Python client runs cells in a real browser, and isolates the code and its outputs from the page."""

import json
import socket
from collections.abc import Iterator
from contextlib import ExitStack

import pytest
from browser_fixtures import open_page
from playwright.sync_api import Browser, Page, expect
from survivors import LONG_TIMEOUT, eventually

pytestmark = pytest.mark.browser

SETUP = """async (url) => {
  document.body.innerHTML = '<div id="progress"></div><div id="output"></div>';
  const { Python } = await import(url + "_static/python/client.js");
  window.python = new Python({ status: document.querySelector("#progress") });
  window.run = (source) => python.run(source, { output: document.querySelector("#output") });
}"""
# The worker never gets its files, and the page's 15 seconds of waiting for it pass at once.
SLOW_START = """() => {
  MessagePort.prototype.postMessage = () => {};
  const original = setTimeout;
  window.setTimeout = (callback, delay) => original(callback, delay === 15_000 ? 0 : delay);
}"""
# Each of these expressions must throw or be rejected in the worker. URL is a listener that the test owns.
FORBIDDEN = (
    "document.title",
    "parent.location",
    "localStorage.length",
    "indexedDB.open('drafts')",
    "caches.keys()",
    "navigator.storage.getDirectory()",
    "new RTCPeerConnection()",
    "WorkerGlobalScope.prototype.fetch.call(self, URL, { mode: 'no-cors' })",
    "{ const request = new XMLHttpRequest(); request.open('GET', URL, false); request.send() }",
    "importScripts(URL)",
    "import(URL)",
    "new FontFace('font', `url(${URL})`).load()",
    "new Promise((onopen, onerror) => Object.assign(new WebSocket(URL.replace('http', 'ws')), { onopen, onerror }))",
    "new Promise((onopen, onerror) => Object.assign(new EventSource(URL), { onopen, onerror }))",
    "new Promise((onmessage, onerror) => Object.assign(new Worker(self.URL.createObjectURL(new Blob("
    "[`importScripts('${URL}'); postMessage(1)`]))), { onmessage, onerror(e) { e.preventDefault(); onerror() } }))",
)
HOSTILE_HTML = """<meta http-equiv="refresh" content="0;url=URL"><link rel="preconnect" href="URL">
<link rel="stylesheet" href="URL"><style>@import "URL"; p { background: url(URL) }</style>
<script>document.body.dataset.ran = parent.ran = 1</script><script src="URL"></script>
<img src="URL" onerror="document.body.dataset.ran = 1"><iframe src="URL"></iframe><video src="URL"></video>
<object data="URL"></object><form action="URL"><button>submit</button></form><a href="URL">link</a>
<svg height="30"><a href="URL"><text y="20">picture</text></a><image href="URL"/></svg>
<div class="ds101-widget" data-form="<meta http-equiv=refresh content='0;url=URL'><a href='URL'>widget</a>"></div>
<p>end</p>"""
HOSTILE_SVG = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><image href="URL"/></svg>'
LIVE = """
from ds101 import Node, Simulation
class Idle(Node):
    pass
world = Simulation(Idle, n=2)
world.live()
"""
DEBUGGER = """
from ds101 import Node, replay
from ds101.host import notebook_display
class Named(Node):
    def start(self):
        self.name = self.id
notebook_display()(replay(Named, "", 2).debug())
"""


def prepare(page: Page, site_url: str) -> Page:
    page.goto(f"{site_url}docs/browser.html")
    page.evaluate(SETUP, site_url)
    return page


def run(page: Page, source: str) -> dict[str, object]:
    return page.evaluate("(source) => run(source)", source)


@pytest.fixture(scope="module")
def client(browser: Browser, site_url: str) -> Iterator[Page]:
    """Yield a page with a client. The tests share it, because starting Python is slow."""
    with ExitStack() as stack:
        yield prepare(open_page(browser, stack), site_url)


@pytest.fixture
def listener() -> Iterator[str]:
    """Yield the URL of a local port, and fail if anything has connected to it by the end of the test."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield f"http://127.0.0.1:{server.getsockname()[1]}/"
        server.setblocking(False)
        with pytest.raises(BlockingIOError):
            server.accept()[0].close()


def test_cells_share_a_namespace_until_it_is_reset(client):
    assert run(client, "x = 20\nprint('<b>text</b>')\nx + 1")["ok"]
    assert client.locator("#output pre").all_text_contents() == ["<b>text</b>\n", "21"]
    assert client.evaluate("python.evaluate('[x]')") == [20]
    client.evaluate("python.reset()")
    assert run(client, "x")["error"] == "NameError: name 'x' is not defined"
    assert "NameError" in client.locator("#output .error").text_content()
    assert client.locator("#progress").text_content() == ""


def test_the_model_checker_is_imported_without_compiling_and_keeps_its_source(client):
    source = """import inspect, sys
compiled = []
sys.addaudithook(lambda event, arguments, log=compiled: event == "compile" and log.append(str(arguments[1])))
from ds101 import explore
assert "def explore(" in inspect.getsource(explore)"""
    assert run(client, source)["error"] == ""
    assert [name for name in client.evaluate("python.evaluate('compiled')") if name.endswith(".py")] == []


def test_code_cannot_reach_the_page_its_storage_or_the_network(client, listener):
    attempts = ["Promise.resolve('This control must succeed.')", *FORBIDDEN]
    script = f"""{{ const URL = {json.dumps(listener)};
        Promise.allSettled({json.dumps(attempts)}.map(async (code) => eval(code))).then((results) => {{
            self.outcomes = JSON.stringify(results.map((result) => result.status));
        }}) }}"""
    assert run(client, f"import js\njs.outcomes = ''\njs.eval({script!r})")["ok"]
    outcomes = eventually(lambda: client.evaluate("python.evaluate('js.outcomes')"), LONG_TIMEOUT)
    assert outcomes, "some attempts neither succeeded nor failed"
    succeeded = [code for code, status in zip(attempts, json.loads(outcomes), strict=True) if status == "fulfilled"]
    assert succeeded == attempts[:1]
    assert client.evaluate("python.evaluate('js.origin')") == "null"


def test_html_outputs_cannot_run_scripts_navigate_or_load_anything(client, listener):
    bundles = [{"text/html": HOSTILE_HTML}, {"image/svg+xml": HOSTILE_SVG}]
    assert run(client, f"display(*{bundles!r}, raw=True)".replace("URL", listener))["ok"]
    frame = client.frame_locator(".ds101-frame")
    for text in ("submit", "link", "picture", "widget", "end"):
        frame.get_by_text(text, exact=True).click()
    client.locator("#output > img").evaluate("(image) => image.decode()")
    state = frame.locator("body").evaluate("(body) => [location.href, origin, body.dataset.ran]")
    assert state == ["about:srcdoc", "null", None]
    assert client.evaluate("window.ran") is None


def test_a_frame_fits_its_contents_and_follows_the_theme(client):
    run(client, """display({"text/html": '<div style="height: 700px">tall</div>'}, raw=True)""")
    client.wait_for_function("Math.abs(document.querySelector('.ds101-frame').clientHeight - 700) < 5")
    client.evaluate("document.body.dataset.theme = 'dark'")
    client.frame_locator(".ds101-frame").locator("body[data-jp-theme-light=false]").wait_for()


def test_a_click_in_a_live_view_reaches_python(client):
    assert run(client, LIVE)["ok"]
    frame = client.frame_locator(".ds101-frame")
    frame.get_by_role("button", name="n1, running").click()
    frame.get_by_role("menuitem", name="Crash").click()
    frame.get_by_role("button", name="n1, crashed").wait_for()
    assert "crash" in client.evaluate("python.evaluate('[event.kind for event in world.trace]')")


def test_a_debugger_that_library_code_displays_can_be_stepped_through(client):
    assert run(client, DEBUGGER)["ok"]
    frame = client.frame_locator(".ds101-frame")
    expect(frame.locator("mark")).to_contain_text("self.name = self.id")
    frame.get_by_role("button", name="Step back").click()
    expect(frame.locator(".step-title")).to_contain_text("n1 starts")


def test_the_watchdog_names_the_line_of_an_endless_handler(client):
    """The worker's interrupt buffer is a plain object, which would silently fail if CPython read it with `Atomics`."""
    source = LIVE.replace("    pass", "    def start(self):\n        while True: pass")
    assert not run(client, source)["ok"]
    assert "while True" in client.locator("#output").text_content()


def test_stop_terminates_an_endless_loop_and_the_next_run_needs_no_download(page, site_url):
    client = prepare(page, site_url)  # The shared page may still list the workers of earlier tests.
    run(client, "x = 1")
    client.evaluate("() => { window.pending = run('while True: print(\"again\")') }")
    client.locator("#output").get_by_text("again").wait_for()
    (worker,) = client.workers
    with worker.expect_event("close"):
        client.evaluate("python.stop()")
    assert client.evaluate("pending") == {"ok": False, "stopped": True, "failed": False, "error": ""}
    assert len(client.locator("#output").text_content()) < 101_000
    downloads = []
    client.on("request", lambda request: request.url.startswith("http") and downloads.append(request.url))
    assert run(client, "x")["error"].startswith("NameError")
    assert downloads == []


def test_a_crash_of_the_interpreter_is_retried_once_and_reported(client):
    client.evaluate("window.attempts = 0")
    assert client.evaluate("python.withRetry(() => (attempts++, run('import os; os.abort()')))")["failed"]
    assert client.evaluate("attempts") == 2
    assert "the page restarted it" in client.get_by_role("status").text_content()
    assert "Python crashed" in client.get_by_role("alert").text_content()


@pytest.mark.parametrize("fault", [{"status": 503}, {"body": "a truncated file"}], ids=["unavailable", "damaged"])
def test_a_failed_download_is_explained_and_can_be_retried(page, site_url, fault):
    prepare(page, site_url).route("**/packages.zip.*", lambda route: route.fulfill(**fault))
    assert run(page, "1")["failed"]
    expect(page.get_by_role("alert")).to_contain_text("Python could not be downloaded")
    page.unroute_all()
    page.evaluate(SLOW_START)
    page.evaluate("() => { window.pending = run('1') }")
    page.get_by_text("Starting Python is taking unusually long").wait_for()
    assert page.get_by_role("progressbar", name="Loading Python").is_visible()
    assert page.evaluate("python.stop(), pending")["stopped"]
