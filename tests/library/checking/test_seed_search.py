"""After a pass, a process of low priority tries more seeds, and a seed that fails is repeated until it passes."""

import os
import subprocess
import sys
from queue import SimpleQueue

import psutil
import pytest
from rare_bugs import IMPORTS, rare_server, search_processes, solution
from short_checks import limit_trials
from solution_files import parts_in
from survivors import LONG_TIMEOUT, survivors, wait_until

from ds101.checking import seed_search
from ds101.checking.check_command import check_file
from ds101.checking.export_solution import serialize_solution
from ds101.checking.saved_counterexamples import FOLDER, IGNORE_SAVED, SavedCounterexamples
from ds101.checking.seed_search import SeedSearch
from ds101.labs.passed_tasks import PassedTask, collecting_passes, hand_over
from ds101.labs.specification import Effort, find_lab
from ds101.workbench.searches import Searches

pytestmark = [pytest.mark.cluster, pytest.mark.extended, pytest.mark.needs("posix")]
LAB = find_lab("lab02")
SAFETY = LAB.properties[0]
SIMULATION = Effort(worlds=frozenset({"simulation"}))
ENDLESS = "sum(iter(int, 1))"  # The watchdog cannot interrupt a loop in C.


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.delenv(IGNORE_SAVED)
    monkeypatch.delenv("JUPYTERHUB_USER", raising=False)
    monkeypatch.setattr(seed_search, "SEEDS", 2)
    return tmp_path / "solution.py"


def passed_task(file, server, properties=(SAFETY,)):
    file.write_text(IMPORTS + server, encoding="utf-8")
    pickled = serialize_solution(LAB.parts_among(parts_in(file, "lab02")))["parts"]
    return PassedTask(LAB, properties, SIMULATION, pickled, file.parent)


def finished_search(task):
    search = SeedSearch(task)
    search.run(lambda: None)
    return search


def passes(file, server):
    file.write_text(IMPORTS + server, encoding="utf-8")
    return check_file("lab02", file, SAFETY.title, SIMULATION)


def test_a_failed_seed_is_repeated_until_it_passes_even_if_an_edit_moves_the_bug(file, capsys, monkeypatch):
    limit_trials(monkeypatch, 10)
    with collecting_passes() as tasks:
        assert passes(file, rare_server(2))
    assert finished_search(*tasks).summary == "Seed 2 found a bug in Task 1."
    assert SavedCounterexamples(LAB, file.parent).lost_points == {SAFETY.title: 0}
    assert not passes(file, rare_server(2))
    first_card = capsys.readouterr().out
    assert "777" in first_card
    assert "still broken" not in first_card
    assert not passes(file, rare_server(2, trial=1))

    saved = set((file.parent / FOLDER).glob("lab02-*"))
    assert finished_search(passed_task(file, solution("Server"))).summary == "Task 1 passed with all 2 seeds."
    assert set((file.parent / FOLDER).glob("lab02-*")) == saved
    assert passes(file, solution("Server"))
    assert not list((file.parent / FOLDER).glob("lab02-*"))


def test_a_handler_that_times_out_takes_no_pass_away(file):
    search = finished_search(passed_task(file, rare_server(2, action="while True: pass")))
    assert (search.failing_seed, search.unclear, search.passed) == (None, [2], 1)
    assert not (file.parent / FOLDER).exists()


def test_a_search_ends_at_its_limit_on_cpu_time_and_says_what_it_covered(file, monkeypatch):
    monkeypatch.setattr(seed_search, "MAX_CPU_SECONDS", 0.6)
    search = finished_search(passed_task(file, rare_server(2, action=ENDLESS)))
    assert search.summary == "Task 1 passed with 1 of 2 seeds. The search stopped after 0.01 minutes of CPU time."
    assert search_processes() == []


def test_searches_take_turns_at_low_priority_and_stop_during_a_check(file):
    states = SimpleQueue()
    searches = Searches(lambda report: states.put((report["key"], report["state"])))
    endless = passed_task(file, rare_server(2, action=ENDLESS))
    searches.add("first", endless, "default")
    searches.add("second", passed_task(file, rare_server(2)), "default")
    wait_until(lambda: [process.nice() for process in search_processes()] == [19])
    (process,) = search_processes()
    with searches.paused():
        wait_until(lambda: process.status() == psutil.STATUS_STOPPED)
    wait_until(lambda: process.status() != psutil.STATUS_STOPPED)
    searches.add("first", endless, "default")
    assert search_processes() == [process]

    with searches.paused():
        searches.cancel("first")
        assert survivors([process]) == []
    reports = list(iter(lambda: states.get(timeout=LONG_TIMEOUT), ("second", "failed")))
    assert [state for key, state in reports if key == "second"] == ["waiting", "running"]
    assert {state for key, state in reports if key == "first"} == {"waiting", "running"}

    searches.add("second", endless, "automatic")  # The same code has passed with the failed seed.
    assert list(iter(lambda: states.get(timeout=LONG_TIMEOUT), ("second", "finished"))) == [("second", "waiting")]


@pytest.mark.parametrize(("mode", "user"), [("button", None), ("default", "ada")])
def test_a_search_waits_for_its_button_on_a_hub_or_with_the_setting(file, monkeypatch, mode, user):
    if user:
        monkeypatch.setenv("JUPYTERHUB_USER", user)
    states = SimpleQueue()
    searches = Searches(lambda report: states.put(report["state"]))
    searches.add("key", passed_task(file, rare_server(2)), mode)
    assert (states.get_nowait(), states.empty()) == ("offered", True)
    searches.start("key")
    assert list(iter(lambda: states.get(timeout=LONG_TIMEOUT), "failed")) == ["waiting", "running"]


@pytest.mark.parametrize("name", ["lab00", "lab01"])
def test_an_ungraded_task_or_one_without_simulations_gets_no_search(name, tmp_path):
    lab = find_lab(name)
    with collecting_passes() as tasks:
        hand_over(PassedTask(lab, lab.properties, Effort(), "", tmp_path))
    assert tasks == []


@pytest.mark.in_ci("spawn")
@pytest.mark.parametrize("start_method", ["fork", "spawn"])
def test_watch_continues_after_a_pass_and_a_save_ends_the_search(file, start_method):
    log = file.with_suffix(".log")
    file.write_text(IMPORTS + rare_server(2), encoding="utf-8")
    arguments = ["check", "lab02", str(file), "--watch", "--only", SAFETY.title]
    environment = os.environ | {"DS101_START_METHOD": start_method}
    with log.open("wb") as output:
        watcher = subprocess.Popen([sys.executable, "-m", "ds101", *arguments], stdout=output, env=environment)
    try:
        wait_until(lambda: "777" in log.read_text(encoding="utf-8").partition("Seed 2 found a bug")[2], LONG_TIMEOUT)
        file.write_text(IMPORTS + rare_server(3, action=ENDLESS), encoding="utf-8")
        wait_until(lambda: search_processes(watcher.pid), LONG_TIMEOUT)
        processes = search_processes(watcher.pid)
        file.write_text(IMPORTS, encoding="utf-8")
        assert survivors(processes) == []
    finally:
        watcher.kill()
        watcher.wait()
