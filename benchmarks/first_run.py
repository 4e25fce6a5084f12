"""Time the first run on two builds of the website: `python -m benchmarks.first_run SITE PEER [--repeats N]`.

Each measurement lasts from the click to the result, in a new Chromium with an empty cache, at 20 Mbit/s and with a
latency of 20 ms.
"""

import argparse
import shutil
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from statistics import median
from time import perf_counter

from playwright.sync_api import BrowserType, sync_playwright

from benchmarks.comparison import Comparison, show

NETWORK = {"offline": False, "latency": 20, "downloadThroughput": 20e6 / 8, "uploadThroughput": -1}
# Each case has a page, a button, and a part of the status that announces the result.
CASES = {
    "the playground's model check": ("playground.html", "#check", "states"),
    "a chapter's cell": ("course/00-start-here.html", ".cell:has-text('Simulation(') :text-is('Run')", "Finished."),
    "a lab's check": ("labs/lab05-logical-clocks/lab05-logical-clocks.html", ":text-is('Run the check')", "score:"),
}
HAS_RESULT = (
    "text => [...document.querySelectorAll('#status, .ds101-cell-status')].some(e => e.textContent.includes(text))"
)


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        """Do not log requests."""


def time_first_run(chromium: BrowserType, site: Path, path: str, button: str, result: str) -> float:
    """Return the milliseconds from the click to the result."""
    with (
        ThreadingHTTPServer(("127.0.0.1", 0), partial(QuietHandler, directory=site)) as server,
        chromium.launch(executable_path=shutil.which("chromium-headless-shell")) as browser,
    ):
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        page = browser.new_page()
        page.goto(f"http://127.0.0.1:{server.server_port}/{path}")
        page.locator(".ds101-unfold").evaluate_all("buttons => buttons.forEach(button => button.click())")
        devtools = page.context.new_cdp_session(page)
        devtools.send("Network.enable")
        devtools.send("Network.emulateNetworkConditions", NETWORK)
        page.locator(f"{button}:visible").first.click()
        begin = perf_counter()
        page.wait_for_function(HAS_RESULT, arg=result, polling=50, timeout=120_000)
        seconds = perf_counter() - begin
        server.shutdown()
    return seconds * 1e3


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sites", nargs=2, type=Path, metavar="SITE", help="The folder of a built site.")
    parser.add_argument("--repeats", type=int, default=1, help="Number of measurements per case and site.")
    options = parser.parse_args()
    if options.repeats < 1 or not all((site / "playground.html").is_file() for site in options.sites):
        parser.error("Name two folders that `make site` has built, and at least one repeat.")
    comparisons = []
    with sync_playwright() as playwright:
        for name, case in CASES.items():
            times = [time_first_run(playwright.chromium, site, *case) for site in options.sites * options.repeats]
            comparisons.append(Comparison(name, "ms", median(times[::2]), median(times[1::2])))
    show(comparisons)
