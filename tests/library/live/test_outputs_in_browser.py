"""Interactive outputs let the user save the notebook, and show times without an exponent."""

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from ds101 import Node, Simulation
from ds101.debugger import Debugger, Recording
from ds101.trace import Trace
from ds101.widgets import predict

pytestmark = pytest.mark.browser
# Like JupyterLab, this page handles every key that is not pressed inside a marked element.
NOTEBOOK = """<meta charset="utf-8"><script>
var shortcuts = [], lastPressed;
addEventListener("keydown", (event) => { if (event.isTrusted) lastPressed = event }, true);
document.addEventListener("keydown", (event) => {
  if (event.target.closest("[data-lm-suppress-shortcuts]")) return;
  shortcuts.push([event.keyCode, event.ctrlKey, event.metaKey]);
  event.preventDefault();
});
</script>"""


class Idle(Node):
    pass


def crash_after(seconds: float) -> Trace:
    with Simulation(Idle, n=1, seed=1) as world:
        world.wait(seconds)
        world.crash("n1")
    return world.trace


OUTPUTS: dict[str, Callable[[], str]] = {
    "widget": lambda: predict("Which?", 1, 2)._repr_mimebundle_()["text/html"],
    "player": lambda: crash_after(1).play().html(),
    "live view": lambda: crash_after(1).play().html("live"),
    "debugger": lambda: Debugger(Recording(crash_after(1), (), {})).html(),
}


@pytest.mark.parametrize("output", OUTPUTS)
def test_saving_is_the_only_shortcut_that_reaches_the_notebook(offline_page: Callable[..., Page], output: str) -> None:
    page = offline_page(NOTEBOOK + OUTPUTS[output]())
    page.locator("input").first.focus()
    for key in ("s", "x", "Control+z", "Control+s", "Meta+s"):
        page.keyboard.press(key)
    assert page.evaluate("shortcuts") == [[ord("S"), True, False], [ord("S"), False, True]]
    assert page.evaluate("lastPressed.defaultPrevented")  # The browser does not offer to save the page.


def test_a_time_has_no_exponent(offline_page: Callable[..., Page]) -> None:
    times = {1e-10: "0.000", 0.0325: "32.50", 9.9999: "10000", 15.03: "15030", 3600: "3600000"}
    page = offline_page(NOTEBOOK + "".join(crash_after(seconds).play().html() for seconds in times))
    for index, shown in enumerate(times.values()):
        frame = page.locator(".frame").nth(index)
        frame.press("End")
        expect(frame).to_contain_text(f" {shown} ms: n1 crashes")
