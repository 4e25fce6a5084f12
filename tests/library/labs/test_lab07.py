"""Lab 7: the file server, and the checks on handwritten runs."""

from pathlib import Path
from typing import Any

import pytest
from paths import SAMPLES
from solution_files import parts_in

from autograder.mutants import parts_of, reference, reference_source
from ds101 import Cluster, Simulation
from ds101.history import History, Operation
from ds101.labs import judge
from ds101.labs.lab07 import COUNT, PAGES, Task, Wait, deploy, half_a_file
from ds101.labs.lab07.analysis import stable_since
from ds101.labs.lab07.given import Append, Contents, Done, Finished, Read, Rename, Renamed
from ds101.labs.lab07.harness import RoundRobinCoordinator, SequentialWorker
from ds101.labs.lab07.properties import (
    atomic_output,
    parallel_speedup,
    phase_ordering,
    straggler_tolerance,
    task_completion,
)
from ds101.labs.specification import Property
from ds101.model.type_discovery import discover_types
from ds101.trials import Run, TraceBuilder, Trial
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule, begin_and_end
from ds101.verdict import Verdict

NODES = deploy(RoundRobinCoordinator, [SequentialWorker, SequentialWorker], splits=[[("page", "the cat")]])
MAP, REDUCE, OTHER = Task("map", 0), Task("reduce", 0), Task("reduce", 1)


# Files


@pytest.mark.cluster
def test_real_processes_write_real_files_with_the_sequential_result(tmp_path: Path) -> None:
    _, worker, coordinator = reference("lab07")
    with Cluster(deploy(coordinator, 2 * [worker], folder=str(tmp_path))) as world:
        world.call("n1", Wait(), timeout=60)
        everything = world.call("files", Read(["out-0", "out-1"], REDUCE), timeout=60).pairs
    assert dict(everything) == COUNT.run(PAGES)
    assert len(everything) == sum(
        len((tmp_path / f"out-{part}.txt").read_text(encoding="utf-8").splitlines()) for part in (0, 1)
    )


@pytest.mark.parametrize("in_folder", [False, True])
def test_files_can_have_any_name_and_content_and_are_renamed_atomically(tmp_path: Path, in_folder: bool) -> None:
    folder = tmp_path / "files"
    folder.mkdir()
    unusual_pair = ("../up", "a\nb\u2028ü 🦉")
    with Simulation(
        deploy(RoundRobinCoordinator, [SequentialWorker], folder=str(folder) if in_folder else "")
    ) as world:
        world.send("files", Append("../draft", *unusual_pair))
        assert world.call("files", Rename({"../draft": "..", "nothing": "new"}, MAP)) == Renamed(MAP)
        assert world.call("files", Read(["../draft", "..", "new", "never"], MAP)) == Contents([unusual_pair], MAP)
    assert [path.name for path in tmp_path.iterdir()] == ["files"]
    assert any(folder.iterdir()) == in_folder


@pytest.mark.extended
@pytest.mark.cluster
def test_no_property_is_broken_if_writes_are_too_long_for_the_trace() -> None:
    temporary_name = 'f"{file} by {self.id}, attempt {attempt}"'
    assert temporary_name in reference_source("lab07")
    source = reference_source("lab07").replace(temporary_name, f"{temporary_name}.ljust(2_100)")
    report = judge("lab07", *parts_of("lab07", source, "long names")[1:], worlds=frozenset({"processes"}))
    assert not report.broken, report.text()


# The checks on handwritten runs


def headline_of(prop: Property, *events: tuple[Any, ...], seconds: float = 1.0) -> str:
    """Return the headline for a run of messages (sender, receiver, message) and crashes (node,), 10 ms apart."""
    builder = TraceBuilder(list(NODES), delay=0.001)
    for number, (node, *message) in enumerate(events, start=1):
        if message:
            builder.message(node, *message, number / 100)
        else:
            builder.event("crash", node)
            builder.event("restart", node)
    run = builder.trace()
    for event in run:
        if "kind" in event.body.get("task", ()):  # A nested message is encoded together with its type.
            event.body["task"] = {"type": "Task", "body": event.body["task"]}
    run = run.with_events(run.events)  # The changes above are to copies of the events.
    ada = Operation("ada", "n1", Wait(), 0.0, 1.0, "ok", Finished())
    result = prop.check(Run(run, History([ada]), {}, None, discover_types(*NODES.values()), seconds, NODES))
    assert (result.verdict is Verdict.HOLDS) == (not result.headline)
    return str(result.headline)


def files(task: Task, *pairs: tuple[str, str], names: tuple[str, ...]) -> list[tuple[Any, ...]]:
    """Return the messages of a worker that writes each pair to its own file and then reports the task as done."""
    written = [("n2", "files", Append(f"draft {name}", *pair)) for name, pair in zip(names, pairs, strict=False)]
    renamed = ("n2", "files", Rename({f"draft {name}": name for name in names}, task))
    return [*written, renamed, ("n2", "n1", Done(task))]


def one_file(*pairs: tuple[str, str]) -> list[tuple[Any, ...]]:
    """Return the messages of a map task that writes these pairs to its first file, and does not create the second."""
    written = [("n2", "files", Append("draft", *pair)) for pair in pairs]
    return [*written, ("n2", "files", Rename({"draft": "map-0-0"}, MAP)), ("n2", "n1", Done(MAP))]


MAPPED = files(MAP, ("the", "1"), ("cat", "1"), names=("map-0-0", "map-0-1"))
REDUCED = files(REDUCE, ("the", "1"), names=("out-0",))
REPORTS = [("n2", "n1", Done(task)) for task in (MAP, REDUCE, OTHER)]


@pytest.mark.parametrize(
    ("prop", "events", "headline"),
    [
        (atomic_output, [*MAPPED, *REDUCED, *MAPPED], ""),
        (
            atomic_output,
            [*MAPPED, ("n3", "files", Append("map-0-1", "dog", "1"))],
            "map-0-1 appeared with 1 pair. Then n3 changed its contents, and it now has 2 pairs.",
        ),
        (
            atomic_output,
            [*MAPPED, ("n3", *MAPPED[0][1:])],
            "n2 and n3 both wrote to the temporary file 'draft map-0-0'. "
            "If they do so at the same time, their pairs are mixed.",
        ),
        (
            task_completion,
            [*MAPPED, *files(MAP, ("cat", "1"), ("the", "1"), names=("map-0-0", "map-0-1"))],
            "n2 reported map task 0 as done. The key 'cat' is in two different partitions: in map-0-1 and in map-0-0.",
        ),
        (atomic_output, [*one_file(("the", "1"), ("cat", "1")), *one_file(("cat", "1"), ("the", "1"))], ""),
        (task_completion, one_file(("the", "1"), ("cat", "1")), ""),
        (phase_ordering, [*MAPPED[:-1], ("n1", "n3", REDUCE)], ""),
        (atomic_output, [], "No worker wrote an output file."),
        (task_completion, [*MAPPED, *REDUCED], ""),
        (task_completion, MAPPED[:2] + MAPPED[3:], "n2 reported map task 0 as done. The file map-0-0 does not exist."),
        (
            task_completion,
            MAPPED[1:],
            "n2 reported map task 0 as done. The output for the key 'the' is [], but it should be ['1'].",
        ),
        (
            phase_ordering,
            [("n1", "n2", REDUCE), *REPORTS],
            "The coordinator assigned a reduce task before it had received Done for map task 0.",
        ),
        (
            phase_ordering,
            [*REPORTS[:2], ("n1", "ada.1", Finished())],
            "The coordinator sent Finished before it had received Done for reduce task 1.",
        ),
        (phase_ordering, [*REPORTS, ("n1", "n3", REDUCE), ("n1", "ada.1", Finished())], ""),
        (parallel_speedup, REPORTS, ""),
        (
            parallel_speedup,
            [*REPORTS[:2], *2 * [("n1", "n2", MAP)], *58 * REPORTS[:1], REPORTS[2]],
            "Four workers needed 0.63 s. They should have needed less than half of one worker's 0.60 s.\n"
            "n2 was sent 2 tasks: map 0, map 0\nn3 was sent 0 tasks",
        ),
        (straggler_tolerance, REPORTS, ""),
        (straggler_tolerance, REPORTS[:2], "No worker ever finished reduce task 1."),
    ],
)
def test_file_and_task_violations_are_detected_and_described(prop: Any, events: list[Any], headline: str) -> None:
    assert headline_of(prop, *events) == headline


def test_a_client_must_be_notified_by_the_deadline_unless_the_coordinator_crashes() -> None:
    events = [("ada.1", "n1", Wait()), *REPORTS]
    expected = (
        "The client ada sent Wait at 0.01 s, but the coordinator had not sent Finished by the deadline at 5.01 s."
    )
    assert headline_of(straggler_tolerance, *events, seconds=6) == expected
    assert not headline_of(straggler_tolerance, *events, seconds=5)
    assert not headline_of(straggler_tolerance, *events, ("n1",), seconds=6)
    assert not headline_of(straggler_tolerance, *events, ("n1", "ada.1", Finished()), seconds=6)


def test_a_missed_deadline_names_the_running_worker_that_the_coordinator_has_forgotten() -> None:
    _, worker, coordinator = parts_in(SAMPLES / "bugs/lab07_forgets_a_worker.py", "lab07")
    # n2's report arrives just after its task has passed to n3.
    late_report = begin_and_end(0.0, 0.1, "one link", "n2", "n1", ("delay", 0.495), ("one_way", True))
    faults = FaultSchedule((*late_report, FaultEvent(0.506, "crash", ("n2",), 2)), 1.0)
    trial = Trial(None, seconds=10.0, faults=faults, latency=(0.001, 0.001), settings={"doomed": ["n2"]})
    run = trial.run(deploy(coordinator, 2 * [worker], splits=PAGES[:2], parts=3))
    headline = straggler_tolerance.check(run).headline
    assert "only to crashed workers, and none to n3." in headline
    assert "The faults ended at 0.51 s, and the time limit is 7.00 s." in headline


def test_the_deadline_waits_for_a_message_that_left_at_the_instant_when_its_delay_ended() -> None:
    builder = TraceBuilder(list(NODES), delay=3.0)
    builder.event("crash", "n3", 0.5)
    builder.message("n1", "n2", MAP, 1.0)
    builder.event("restart", "n3", 1.0)
    run = Run(builder.trace(), History([]), {}, None, discover_types(*NODES.values()), 5.0, NODES)
    assert stable_since(run) == 4.0


RETRIES = 60 * [("n1", "n2", MAP)]  # They span more than the task timeout.


def test_an_idle_worker_must_report_a_retried_task_again_unless_it_crashes() -> None:
    assert not headline_of(task_completion, *RETRIES, *MAPPED, seconds=30)
    assert "never sent Done" in headline_of(task_completion, *MAPPED, *RETRIES, seconds=30)
    assert not headline_of(task_completion, *MAPPED, *RETRIES, ("n2",), seconds=30)


def test_a_worker_may_drop_a_duplicate_or_a_task_that_arrives_while_it_is_busy() -> None:
    assert not headline_of(task_completion, *MAPPED, *RETRIES[:2], seconds=30)
    assert not headline_of(task_completion, *MAPPED, ("n1", "n2", REDUCE), *RETRIES, *REDUCED, seconds=30)


def test_repeating_an_old_report_does_not_excuse_a_worker() -> None:
    events = [*MAPPED, ("n1", "n2", REDUCE), *REDUCED, *RETRIES, REDUCED[-1]]
    assert "never sent Done" in headline_of(task_completion, *events, seconds=30)


def test_the_task_timeout_is_also_set_under_the_name_that_stored_notebooks_read() -> None:
    coordinator = deploy(RoundRobinCoordinator, [SequentialWorker], patience=2.0)["n1"]
    assert (vars(coordinator)["TASK_TIMEOUT"], vars(coordinator)["PATIENCE"]) == (2.0, 2.0)


def test_the_diagram_shows_a_partial_result_and_a_complete_one() -> None:
    bad, good = "\n".join(half_a_file().text).split("Good run")
    assert ("war" in bad, "war" in good) == (False, True)
