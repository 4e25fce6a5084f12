"""The progress of `ds101 grade`, with an estimate of the remaining time."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from rich.console import Console
from rich.markup import escape
from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeElapsedColumn

from autograder.grading.run import Tally
from ds101.text import counted

LOG_INTERVAL = 30.0  # seconds between progress lines when the output is not a terminal


def time_left(seconds: float, graded: int, waiting: int, workers: int) -> str:
    """Estimate the remaining time from the time so far, or return an empty string if it is too early to tell.

    Workers start together, so their submissions also finish at about the same time. The estimate therefore waits for
    the whole first round.

    Args:
        seconds: The time since the run began.
        graded: The number of submissions that this run has executed. Skipped submissions take no time.
        waiting: The number of submissions that are not finished.
        workers: The number of submissions that run at the same time.

    >>> time_left(300, graded=6, waiting=294, workers=6)
    'about 4 hours 5 minutes left'
    """
    if graded < workers or not waiting:
        return ""
    hours, minutes = divmod(round(seconds / graded * waiting / 60), 60)
    amounts = [counted(count, unit) for count, unit in ((hours, "hour"), (minutes, "minute")) if count]
    return f"about {' '.join(amounts)} left" if amounts else "less than a minute left"


@contextmanager
def showing_progress(lab: str, count: int, workers: int) -> Iterator[Callable[[Tally], None]]:
    """Show a progress bar in a terminal, or else print a line now and then. Yield the function that updates it."""
    console = Console(stderr=True)
    columns = (
        TextColumn("{task.description}"),
        BarColumn(),
        MofNCompleteColumn(),
        TimeElapsedColumn(),
        TextColumn("{task.fields[estimate]}"),
    )
    began = last_logged = time.monotonic()
    with Progress(*columns, console=console, transient=True, disable=not console.is_terminal) as progress:
        task = progress.add_task(escape(lab), total=count, estimate="")

        def update(tally: Tally) -> None:
            nonlocal last_logged
            now = time.monotonic()
            done = tally.graded + tally.refused + len(tally.already_graded)
            estimate = time_left(now - began, tally.graded, count - done, workers)
            progress.update(task, completed=done, estimate=estimate)
            if not console.is_terminal and (done == count or now > last_logged + LOG_INTERVAL):
                suffix = f", {estimate}" if estimate else ""
                console.print(f"{lab}: {done} of {count}{suffix}", highlight=False, markup=False)
                last_logged = now

        yield update
