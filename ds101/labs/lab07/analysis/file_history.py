"""The contents of the file server at each event of a run."""

from __future__ import annotations

import reprlib
from collections.abc import Iterator, Mapping
from itertools import takewhile

from ds101.event import NOT_KEPT, Event
from ds101.labs.lab07.given import FILES, Task
from ds101.labs.lab07.harness.file_server import FileServer, Memory
from ds101.trials import Run

_abbreviation = reprlib.Repr()
_abbreviation.maxstring = 80


def job_of(run: Run) -> FileServer:
    """Return a detached node from which the job's settings, tasks and file names can be read."""
    node = object.__new__(run.classes[FILES])
    assert isinstance(node, FileServer)
    return node


def all_tasks(job: FileServer) -> list[Task]:
    """Return the tasks of both phases."""
    return [*job.tasks("map"), *job.tasks("reduce")]


def task_of(event: Event) -> Task:
    """Return the task that an event's message is or contains."""
    fields = event.body if event.type == "Task" else event.body["task"]["body"]
    return Task(fields["kind"], fields["number"])  # A student's subclass of `Task` may have more fields.


def hides_a_write(event: Event) -> bool:
    """Return whether this is a write whose fields are unknown. Real processes do not record long messages."""
    return event.type in ("Append", "Rename") and NOT_KEPT in event.body


def file_history(run: Run) -> Iterator[tuple[Event, Memory]]:
    """Yield each event with the files that workers had written by then, for as long as their contents are known."""
    files = Memory()
    for event in takewhile(lambda event: not hides_a_write(event), run.trace):
        if event.kind == "deliver" and event.node == FILES and event.type == "Append":
            files.append(**event.body)
        elif event.kind == "deliver" and event.node == FILES and event.type == "Rename":
            for old, new in event.body["names"].items():
                files.rename(old, new)
        yield event, files


def difference(actual: Mapping[str, list[str]], expected: Mapping[str, list[str]]) -> str:
    """Describe the first key whose values differ, or return an empty string."""
    for key in [*expected, *actual]:
        if actual.get(key) != expected.get(key):
            has, should_have = (_abbreviation.repr(values.get(key, [])) for values in (actual, expected))
            return f"The output for the key {key!r} is {has}, but it should be {should_have}."
    return ""
