"""The print shop of chapter 02: printers that report to a desk, and measurements of throughput and availability.

Printing is emulated with timers, so a simulation of sixteen printers needs only one CPU core. Only
`time_orders` measures real time.

>>> round(1000 * book_latency(printers=1)), round(1000 * book_latency(printers=4))
(501, 201)
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from math import inf
from random import Random
from time import perf_counter

from ds101.checks.result import CheckResult, broken, holds
from ds101.draw import Bar, bars, curve, timeline
from ds101.draw.bar_marks import Mark, paint_mark
from ds101.draw.picture import Picture
from ds101.draw.plots import ticks
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, circle, document, line, path, rectangle, text
from ds101.event import Event
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, simulate
from ds101.history import Call, History
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation

PRINT_SECONDS = (0.02, 0.06)
MIN_WRITE_SECONDS = 0.016  # The fixed part of the time that the chapter's desk needs for one write.
BATCHING_TARGET = 120  # In books per second. With sixteen printers, a desk without batching manages about 31.
LAYOUT_SECONDS, PAGES_SECONDS = 0.1, 0.4  # The serial and the parallel part of a rush order.


class Ready(Message):
    """A printer's report that it has finished a book."""


class Next(Message):
    """The desk's permission to print the next book."""


class Printed(Timer):
    """The timer that fires when a book is finished."""


class Printer(Node):
    """A printer that reports each book to its desk, and waits for the reply before it starts another."""

    def start(self) -> None:
        desks = [name for name in self.peers if name.startswith("desk")]
        self.desk = desks[int(self.id.removeprefix("p")) % len(desks)]
        self.books = 0
        self.begin(Next(), self.desk)

    @on(Next)
    def begin(self, _: Next, desk: str) -> None:
        self.set_timer(Printed(), after=PRINT_SECONDS)

    @on(Printed)
    def finish(self, _: Printed) -> None:
        self.books += 1
        self.send(self.desk, Ready())


def print_shop(desk: type[Node], printers: int, desks: int = 1) -> dict[str, type[Node]]:
    """Return the node classes by name for a shop whose printers are divided evenly among its desks."""
    names = ["desk"] if desks == 1 else [f"desk{number}" for number in range(1, desks + 1)]
    return dict.fromkeys(names, desk) | {f"p{number}": Printer for number in range(1, printers + 1)}


def throughput(desk: type[Node], printers: int, desks: int = 1) -> float:
    """Simulate a shop, and return the books per second that it prints in ten seconds after a warm-up."""
    with Simulation(print_shop(desk, printers, desks), seed=1) as world:
        return _books_per_second(world, world.nodes[desks:])


def _books_per_second(world: Simulation, printers: Sequence[str]) -> float:
    totals: list[int] = []
    for seconds in (1, 10):
        world.wait(seconds)
        totals.append(sum(world.state(name)["books"] for name in printers))
    return (totals[1] - totals[0]) / 10


def records_in_batches(desk: type[Node], original: type[Node] | None = None) -> Outcome:
    """Check that a desk is fast with sixteen printers, and that each write releases exactly the printers of its batch.

    Args:
        desk: The reader's desk.
        original: The desk without batching, which the chart shows for comparison.
    """
    create = partial(Simulation, print_shop(desk, 16), seed=1)
    replies = simulate(create, _check_replies, Traffic.ANY)
    if not replies.is_solved:
        return replies
    speed = simulate(create, partial(_check_speed, original), Traffic.ANY)
    chart = Outcome(replace(speed.result, trace=None)) if speed.result.draw else speed  # Only a crash has no chart.
    if not chart.is_solved:
        return chart
    # These runs come last, because a desk without any batching should get the chart.
    alone = partial(Simulation, print_shop(desk, 1), seed=1)
    runs = ((create, _check_batches), (alone, _check_replies))
    return first_unsolved(simulate(shop, check, Traffic.ANY) for shop, check in runs) or chart


def _check_replies(world: Simulation) -> CheckResult:
    waiting: dict[str, Event] = {}
    for seconds in (0.2, 2.8):  # Most mistakes show in the first few writes, and a short run is easier to debug.
        world.wait(seconds)
        waiting.clear()
        for event in world.trace.filter(types=[Ready, Next]):
            if (event.kind, event.type) == ("deliver", "Ready"):
                waiting[event.src] = event
            elif (event.kind, event.type) == ("send", "Next"):
                ready = waiting.pop(event.dst, None)
                if ready is None:
                    return broken(f"The desk sent `Next` to {event.dst}, which was not waiting for it.", about=event)
                if event.at - ready.at < MIN_WRITE_SECONDS:
                    problem = f"The desk sent `Next` to {event.dst} before its book was recorded."
                    return broken(f"{problem} That printer must wait for the next write.", about=[event, ready])
    for printer, ready in waiting.items():
        if ready.at < 2:
            problem = f"{printer} has been waiting for more than a second."
            # The mistake is in the reader's handler for the end of a write, and not in the one that took the report.
            writes = (event for event in world.trace.filter(nodes=["desk"], kinds=["fire"]) if event.at > ready.at)
            about = [*islice(writes, 1), ready]
            return broken(f"{problem} The desk should have recorded its book and sent it `Next`.", about=about)
    return holds()


def _check_batches(world: Simulation) -> CheckResult:
    """Check that a printer waits for at most two writes: the one in progress, and the one that records its book."""
    world.wait(0.2)
    waits: dict[str, list[Event]] = {}  # Each waiting printer's report, and the ends of the writes since then.
    for event in world.trace:
        if (event.kind, event.type) == ("deliver", "Ready"):
            waits[event.src] = [event]
        elif (event.kind, event.type) == ("send", "Next"):
            waits.pop(event.dst, None)
        elif (event.kind, event.type) == ("fire", "Recorded"):
            for printer, (ready, *writes) in waits.items():
                if len(writes) == 2:
                    problem = f"{printer} was in the queue when a write began, but got no `Next` when it ended."
                    return broken(problem, about=[writes[1], ready])
                waits[printer].append(event)
    return holds()


def _check_speed(original: type[Node] | None, world: Simulation) -> CheckResult:
    rate = _books_per_second(world, world.nodes[1:])
    rates = {"original desk": throughput(original, 16)} if original else {}
    chart = bars(rates | {"your desk": rate}, "books/s", title="Throughput with sixteen printers (simulated)")
    headline = f"Sixteen printers make {rate:.0f} books per second."
    if rate < BATCHING_TARGET:
        return broken(f"{headline} The target is {BATCHING_TARGET}.", draw=lambda _: chart)
    return holds(headline, draw=lambda _: chart)


class Work(Message):
    """A request that keeps a server busy for `seconds`."""

    seconds: float = 0.0


class Done(Message):
    """The reply to `Work`."""


class Finished(Timer):
    """The timer that fires when a client's request is complete."""

    client: str


class Server(Node):
    """A server that replies to each request after the time that the request specifies."""

    @on(Work)
    def work(self, work: Work, client: str) -> None:
        self.set_timer(Finished(client), after=work.seconds)

    @on(Finished)
    def reply(self, finished: Finished) -> None:
        self.send(finished.client, Done())


def _rush_order(printers: int) -> History:
    names = [f"p{number}" for number in range(1, printers + 1)]
    with Simulation(dict.fromkeys(names, Server), latency=0.00025) as world:
        world.call("p1", Work(LAYOUT_SECONDS))
        for share in [world.start(name, Work(PAGES_SECONDS / printers)) for name in names]:
            share.result()
    return world.history


def book_latency(printers: int) -> float:
    """Simulate a rush order whose pages are divided among the printers, and return its duration in seconds."""
    return max(operation.ended or 0.0 for operation in _rush_order(printers))


def _card(canvas: SvgCanvas, height: float, title: str, description: str) -> str:
    canvas.add("ground", rectangle(0.5, 0.5, 639, height - 1, "d-card", 8))
    canvas.add("labels", text(16, 26, title, "d-title"))
    return document(canvas, 640, height, title, description, stylesheet(True))


def speedup_curve(speedup: Mapping[float, float]) -> Picture:
    """Draw the speedup of a rush order for each number of printers, below the ceiling that Amdahl's law sets."""
    ceiling = (LAYOUT_SECONDS + PAGES_SECONDS) / LAYOUT_SECONDS
    canvas, most, highest = SvgCanvas(), max(speedup), int(ceiling) + 2

    def place(printers: float, value: float) -> tuple[float, float]:
        return 44 + 500 * printers / most, 300 - 236 * value / highest

    canvas.add("labels", text(16, 50, "speedup", "d-mark"))
    canvas.add("labels", text(294, 334, "printers", "d-tag"))
    for tick in range(highest + 1):
        canvas.add("bands", line(*place(0, tick), *place(most, tick), "d-plate"))
        canvas.add("labels", text(36, place(0, tick)[1] + 4, f"{tick}×", "d-time"))
    canvas.add("arrows", line(*place(0, ceiling), *place(most, ceiling), "d-arrow d-dashed d-t3"))
    limit = f"ceiling of {ceiling:g}×: the layout always takes {LAYOUT_SECONDS:g} s"
    canvas.add("labels", text(404, place(0, ceiling)[1] - 8, limit, "d-call d-t3"))
    ideal = min(most, highest)
    canvas.add("arrows", line(*place(1, 1), *place(ideal, ideal), "d-arrow d-vague d-t7"))
    x, y = place(ideal, ideal)
    canvas.add("labels", text(x + 6, y - 6, "ideal: if all the work could be divided", "d-log"))
    points = {printers: place(printers, speedup[printers]) for printers in sorted(speedup)}
    canvas.add("arrows", path("M" + "L".join(f"{x:.1f} {y:.1f}" for x, y in points.values()), "d-arrow d-t0"))
    for printers, (x, y) in points.items():
        canvas.add("marks", circle(x, y, 4, "d-tip d-t0"))
        canvas.add("labels", text(x + 8, y + 18, f"{speedup[printers]:.1f}×", "d-call d-halo d-t0"))
        canvas.add("labels", text(x, 316, f"{printers:g}", "d-tag"))
    canvas.add("labels", text(554, points[most][1] + 4, "simulated", "d-tip d-mark d-t0"))
    rows = (*curve({"speedup": speedup}, x="printers", y="speedup").text, limit)
    return Picture(_card(canvas, 344, "How many times faster one book is finished", ". ".join(rows)), rows)


def time_orders(
    order: Callable[[int], object], runs: int = 3, summary: Callable[[list[float]], float] = min
) -> dict[int, float]:
    """Return the seconds that an order takes with 1, 2, 4 and 8 workers, and print the progress meanwhile.

    Args:
        order: A function that completes the order with the given number of workers.
        runs: The number of runs for each size.
        summary: A function that combines the durations of one size. Use the mean for a speedup. The minimum can
            exaggerate it, because a short run is more likely than a long one to escape every disturbance.
    """
    durations: dict[int, list[float]] = {workers: [] for workers in (1, 2, 4, 8)}
    print("Progress:", end="", flush=True)
    for run in range(1, runs + 1):
        # The sizes take turns, so that a change in the computer's speed affects all of them alike.
        for workers, seconds in durations.items():
            began = perf_counter()
            order(workers)
            seconds.append(perf_counter() - began)
        if 10 * run // runs > 10 * (run - 1) // runs:  # Another tenth is complete.
            print(f" {run / runs:.0%}", end="", flush=True)
    print()
    return {workers: summary(seconds) for workers, seconds in durations.items()}


def measured_speedup(seconds: Mapping[int, float]) -> Picture:
    """Draw the measured speedup of a rush order, and what Amdahl's law predicts with and without enough cores.

    Args:
        seconds: The duration of the order for each number of workers, which must include 1.
    """
    from ds101.processes.capacity import capacity  # This needs psutil, which a browser does not have.

    cores = max(1.0, capacity().cores)
    computer = "1 core" if cores == 1 else f"{cores:g} cores"
    serial = LAYOUT_SECONDS / (LAYOUT_SECONDS + PAGES_SECONDS)

    def amdahl(limit: float) -> dict[float, float]:
        return {workers: 1 / (serial + (1 - serial) / min(workers, limit)) for workers in seconds}

    series = {"Amdahl's law": amdahl(inf)}
    if cores < max(seconds):
        series[f"Amdahl's law, {computer}"] = amdahl(cores)
    series["measured"] = {workers: seconds[1] / duration for workers, duration in seconds.items()}
    title = f"Speedup on real processes ({computer}; one worker takes {seconds[1]:.2f} s)"
    rows = curve(series, x="workers", y="speedup", title=title).text
    return Picture(_card(_speedup_bars(series), 300, title, ". ".join(rows)), rows)


def _speedup_bars(series: Mapping[str, Mapping[float, float]]) -> SvgCanvas:
    """Draw the series as bars side by side, because their lines would hide each other where the law holds."""
    canvas, bottom = SvgCanvas(), 268
    scale = 180 / max(max(speedups.values()) for speedups in series.values())
    for index, (name, speedups) in enumerate(series.items()):
        color = "d-t3" if name == "measured" else f"d-t{index}"
        canvas.add("labels", text(24, 56 + 18 * index, f"■ {name}", f"d-tip d-mark {color}"))
        for group, (workers, speedup) in enumerate(speedups.items()):
            middle = 20 + 600 * (group + 0.5) / len(speedups)
            x, top = middle + 38 * (index - len(series) / 2), bottom - scale * speedup
            canvas.add("bars", rectangle(x + 2, top, 34, bottom - top, f"d-tip {color}", 2))
            canvas.add("labels", text(x + 19, top - 6, f"{speedup:.1f}×", "d-wide"))
            if index == 0:
                label = "1 worker" if workers == 1 else f"{workers:g} workers"
                canvas.add("labels", text(middle, bottom + 18, label, "d-wide d-mark"))
    return canvas


def book_timeline(printers: int) -> Picture:
    """Draw what each printer does during a rush order, with the serial step in its own color."""
    steps = [
        Bar(step.node, step.began, step.ended, "print pages (parallel)" if index else "lay out the book (serial)")
        for index, step in enumerate(_rush_order(printers))
    ]
    canvas, seconds, bottom = SvgCanvas(), LAYOUT_SECONDS + PAGES_SECONDS / printers, 44 + 38 * printers
    scale = 550 / seconds
    for index, step in enumerate(steps):
        y, color = 58 + 38 * max(0, index - 1), "d-t0" if index else "d-t3"
        x, width = 52 + scale * step.began, scale * ((step.ended or step.began) - step.began)
        canvas.add("bars", rectangle(x, y, width - 1, 14, f"d-tip {color}", 3))
        canvas.add("labels", text(min(x, 490), y - 5, step.label, f"d-tip d-mark {color}"))
        if index:
            canvas.add("labels", text(16, y + 11, step.lane, "d-mark"))
        if index > 1:
            canvas.add("lanes", line(52, y + 7, x, y + 7, "d-plate"))
            canvas.add("labels", text((52 + x) / 2, y + 2, "idle", "d-hint"))
    for tick in ticks(seconds):
        if tick <= seconds + 1e-9:
            canvas.add("lanes", line(52 + scale * tick, bottom - 4, 52 + scale * tick, bottom + 2, "d-lane"))
            canvas.add("labels", text(52 + scale * tick, bottom + 15, f"{tick:g} s", "d-tag"))
    title = f"One book on {printers} printers"
    description = " ".join(
        f"{step.lane}: {step.label}, from {step.began:.2f} s to {step.ended:.2f} s." for step in steps
    )
    return Picture(_card(canvas, bottom + 26, title, description), timeline(steps, title=title, to_scale=True).text)


def lookup_timeline(history: History, title: str, replicas: Sequence[str] = ("n1", "n2", "n3")) -> Picture:
    """Draw a lane of requests for each replica, even an idle one, and shade a lane from its first failure onward."""
    start = min((call.began for call in history), default=0.0)
    looks = {"ok": "ok", "fail": "refused"}
    lookups = [
        Bar(call.node, call.began - start, (call.ended or call.began) - start, "", looks.get(call.outcome, "open"))
        for call in history
    ]
    end = max((bar.ended or 0.0 for bar in lookups), default=0.0) or 1.0
    canvas, scale, bottom = SvgCanvas(), 550 / end, 44 + 48 * len(replicas)
    for row, replica in enumerate(replicas):
        y, requests = 44 + 48 * row, [bar for bar in lookups if bar.lane == replica]
        canvas.add("labels", text(16, y + 31, replica, "d-mark"))
        canvas.add("lanes", line(12, y + 44, 628, y + 44, "d-plate"))
        if not requests:
            canvas.add("labels", text(52, y + 31, "healthy, but never asked", "d-log"))
        if failures := [bar.began for bar in requests if bar.look != "ok"]:
            x = 42 + scale * min(failures)
            canvas.add("bands", rectangle(x, y, 628 - x, 40, "d-wall", 3))
            canvas.add("labels", text(x + 6, y + 14, f"{replica} is down: requests fail", "d-bad"))
        for bar in requests:
            x = 52 + scale * bar.began
            if bar.look == "ok":
                width = scale * ((bar.ended or bar.began) - bar.began)
                canvas.add("bars", rectangle(x, y + 20, width, 14, "d-tip d-t2", 3))
                canvas.add("labels", text(x + width / 2, y + 14, "ok", "d-call d-t2"))
            else:
                paint_mark(canvas, Mark(bar.look), x, 52 + scale * (bar.ended or bar.began), y + 21)
    for tick in ticks(end):
        if tick <= end:
            canvas.add("lanes", line(52 + scale * tick, bottom - 4, 52 + scale * tick, bottom + 2, "d-lane"))
            canvas.add("labels", text(52 + scale * tick, bottom + 15, f"{tick:g} s", "d-tag"))
    rows = timeline(lookups, title=title, to_scale=True).text
    description = " ".join(f"{bar.lane}: {'no reply' if bar.look == 'open' else bar.look}." for bar in lookups)
    return Picture(_card(canvas, bottom + 26, title, description), rows)


def desks_up(uptime: float, days: int, desks: int = 3) -> Counter[int]:
    """Simulate desks that fail independently, and count the days by the number of desks that reply.

    Args:
        uptime: The probability that a given desk is up on a given day.
        days: The number of days to simulate.
        desks: The number of desks.
    """
    random, counts = Random(1), Counter[int]()
    with Simulation(Server, n=desks) as world:
        for _ in range(days):
            down = [node for node in world.nodes if random.random() >= uptime]
            for node in down:
                world.crash(node)
            counts[len(world.run({"ines": [Call(node, Work()) for node in world.nodes]}).waits)] += 1
            for node in down:
                world.restart(node)
    return counts
