"""Experiments for chapter 03 on message loss, bandwidth and tail latency."""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from math import ceil
from time import perf_counter

from ds101.draw.picture import Picture
from ds101.draw.plots import format_number, ticks
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, circle, document, line, path, rectangle, text
from ds101.draw.text_format import text_width
from ds101.history import Call, crowd
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation

SLOW_PROBABILITY = 1 / 50
FAST_SECONDS, SLOW_SECONDS = 0.002, 0.5
STALL_MILLISECONDS = 150  # A request that takes longer is drawn as slow.
WIDTH, LEFT, PLOT_WIDTH, PLOT_HEIGHT = 640, 68, 540, 130  # Sizes in pixels.


class Fetch(Message):
    """A request that must pass through `steps` services, the last of which replies to `customer`."""

    steps: int
    customer: str = ""
    padding: str = ""


class Page(Message):
    """The reply to `Fetch`."""


class StepDone(Timer):
    """The timer for the end of a service's work on a request."""

    fetch: Fetch


class Service(Node):
    """A service that is usually fast and occasionally slow. Requests do not wait for each other."""

    @on(Fetch)
    def begin(self, fetch: Fetch, sender: str) -> None:
        seconds = SLOW_SECONDS if self.random.random() < SLOW_PROBABILITY else FAST_SECONDS
        self.set_timer(StepDone(Fetch(fetch.steps - 1, fetch.customer or sender)), after=seconds)

    @on(StepDone)
    def forward(self, done: StepDone) -> None:
        if done.fetch.steps:
            self.send(self.random.choice(self.peers), done.fetch)
        else:
            self.send(done.fetch.customer, Page())


class Receiver(Node):
    """A node that replies immediately, so that only the network takes time."""

    @on(Fetch)
    def acknowledge(self, _: Fetch, sender: str) -> None:
        self.send(sender, Page())


def milliseconds(action: Callable[[], object]) -> float:
    """Call a function, and return how many milliseconds it took."""
    began = perf_counter()
    action()
    return 1000 * (perf_counter() - began)


def percentile(values: Sequence[float], percent: float) -> float:
    """Return the smallest value that is greater than or equal to `percent` percent of the values.

    >>> percentile(range(1, 101), 99), percentile([5, 1, 900], 50)
    (99, 5)
    """
    return sorted(values)[max(0, ceil(len(values) * percent / 100) - 1)]


def _time_axis(canvas: SvgCanvas, bottom: float, longest: float) -> float:
    """Draw a vertical axis in milliseconds, and return its scale in pixels per millisecond."""
    marks = ticks(longest)
    scale = PLOT_HEIGHT / marks[-1]
    for mark in marks:
        y = bottom - scale * mark
        canvas.add("bands", line(LEFT, y, LEFT + PLOT_WIDTH, y, "d-plate"))
        canvas.add("labels", text(LEFT - 8, y + 4, f"{format_number(mark)} ms", "d-time"))
    return scale


def _color(time: float) -> str:
    return "d-tip d-t3" if time > STALL_MILLISECONDS else "d-tip d-t0"


def _picture(canvas: SvgCanvas, height: float, title: str, rows: Sequence[str]) -> Picture:
    canvas.add("ground", rectangle(0.5, 0.5, WIDTH - 1, height - 1, "d-card", 8))
    canvas.add("labels", text(16, 26, title, "d-title"))
    return Picture(document(canvas, WIDTH, height, title, ". ".join(rows), stylesheet(True)), tuple(rows))


def response_plot(times: Sequence[float], title: str) -> Picture:
    """Draw a bar for each response time in milliseconds, in the order of the requests, and color the slow ones."""
    canvas, bottom, step = SvgCanvas(), 68 + PLOT_HEIGHT, PLOT_WIDTH / len(times)
    scale = _time_axis(canvas, bottom, max(times))
    for index, time in enumerate(times):
        x, height = LEFT + index * step, max(2.5, scale * time)
        canvas.add("bars", rectangle(x, bottom - height, 0.75 * step, height, _color(time)))
        if index == 0 or (index + 1) % 20 == 0:
            canvas.add("labels", text(x + 0.375 * step, bottom + 15, str(index + 1), "d-tag"))
    slow = sum(time > STALL_MILLISECONDS for time in times)
    rows = (f"{len(times) - slow} fast replies", f"{slow} slow replies (over {STALL_MILLISECONDS} ms)")
    canvas.add("labels", text(LEFT, 52, f"■ {rows[0]}", "d-tip d-mark d-t0"))
    canvas.add("labels", text(LEFT + 140, 52, f"■ {rows[1]}", "d-tip d-mark d-t3"))
    canvas.add("labels", text(LEFT + PLOT_WIDTH / 2, bottom + 32, "requests, in the order sent", "d-tag"))
    return _picture(canvas, bottom + 44, title, rows)


def percentile_plot(groups: Mapping[str, Sequence[float]], title: str) -> Picture:
    """Draw each group's times in milliseconds from fastest to slowest, and mark p50, p90 and p99."""
    canvas, bottom, rows = SvgCanvas(), 14, []
    longest = max(max(times) for times in groups.values())
    for name, times in groups.items():
        bottom += PLOT_HEIGHT + 58
        scale, step = _time_axis(canvas, bottom, longest), PLOT_WIDTH / len(times)
        canvas.add("labels", text(16, bottom - PLOT_HEIGHT - 16, name, "d-mark"))
        rank = 0
        for time, count in sorted(Counter(map(round, times)).items()):
            height = max(2.5, scale * time)
            canvas.add("bars", rectangle(LEFT + rank * step, bottom - height, count * step, height, _color(time)))
            rank += count
        labels = []
        for percent in (50, 90, 99):
            time = round(percentile(times, percent))
            x, y = LEFT + PLOT_WIDTH * percent / 100, bottom - scale * time
            labels.append(f"p{percent} = {time:.0f} ms")
            canvas.add("marks", path(f"M{x:.1f} {y:.1f}l-10 -14h-6", "d-hand"))
            canvas.add("marks", circle(x, y, 3.5, "d-ring"))
            width = text_width(labels[-1], 11, "bold")
            canvas.add("labels", text(x - 20 - width, y - 10, labels[-1], "d-mark d-halo"))
        for percent in (0, 25, 50, 75, 90, 99):
            canvas.add("labels", text(LEFT + PLOT_WIDTH * percent / 100, bottom + 16, f"{percent}%", "d-tag"))
        rows.append(f"{name}: {', '.join(labels)}")
    canvas.add("labels", text(LEFT + PLOT_WIDTH / 2, bottom + 34, "pages, sorted from fastest to slowest", "d-tag"))
    return _picture(canvas, bottom + 46, title, rows)


def upload_times(*, delay: float, bandwidth: float) -> dict[float, float]:
    """Simulate requests of 1 to 200 kB, and return the response time in milliseconds for each size.

    Args:
        delay: The one-way delay of the link, in seconds.
        bandwidth: The bandwidth of the link, in bytes per second.
    """
    sizes = (1, 10, 25, 50, 100, 150, 200)
    with Simulation(Receiver, n=1, seed=1, latency=0) as world:
        world.link("*", "n1", delay=delay, bandwidth=bandwidth)
        history = world.run({"ada": [Call("n1", Fetch(1, padding="x" * 1000 * size), 60) for size in sizes]})
    return {size: 1000 * wait for size, wait in zip(sizes, history.waits, strict=True)}


def page_times(*, steps: int) -> list[float]:
    """Simulate 500 page loads that each pass through `steps` services, and return their times in milliseconds."""
    with Simulation(Service, n=5, seed=1, latency=0) as world:
        history = world.run(crowd(20, [Call("n1", Fetch(steps), timeout=60)] * 25))
    return [1000 * wait for wait in history.waits]
