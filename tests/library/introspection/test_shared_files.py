"""No runtime passes a handler that changes the environment, or that reads a file that a handler wrote."""

import contextlib
import itertools
import logging
import os
import shelve
import sqlite3
from pathlib import Path

import pytest
from sharing import Act, actor, assert_holds, objections

from ds101 import Simulation


def query(path, statement):
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        return database.execute(statement).fetchall()


def append(path):
    with open(path, "a", encoding="utf-8") as file:
        file.write("a line\n")


def count_lines(path):
    with contextlib.suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
        return sum(1 for _ in file)


def replace(path):
    append(f"{path}.new")
    os.replace(f"{path}.new", path)


def create_exclusively(path):
    with contextlib.suppress(FileExistsError):
        os.close(os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY))


def use_shelf(path):
    with shelve.open(path) as shelf:
        return shelf.setdefault("leader", "n1")


USES = {
    "open": (append, count_lines),
    "reader first": (count_lines, append),
    "pathlib": (lambda path: path.write_bytes(b"a"), lambda path: path.read_bytes()),
    "replace": (replace, count_lines),
    "exists": (Path.touch, Path.exists),
    "size": (append, os.path.getsize),
    "listing": (append, lambda path: len(os.listdir(path.parent))),
    "glob": (append, lambda path: len(list(path.parent.glob("*")))),
    "exclusive": (create_exclusively, create_exclusively),
    "database": (lambda path: query(path, "create table if not exists t (a)"), lambda it: query(it, "select * from t")),
    "shelf": (use_shelf, use_shelf),
}


@pytest.mark.parametrize(("first", "second"), USES.values(), ids=USES)
def test_a_file_that_handlers_write_and_read_prevents_a_pass(tmp_path, first, second):
    numbers = itertools.count()

    def define():
        path = tmp_path / str(next(numbers)) / "data"
        path.parent.mkdir()
        return actor(lambda node: (first if node.id == "n1" else second)(path))

    for objection in objections(define):
        assert str(tmp_path) in objection
        assert "self.storage" in objection


def test_reading_a_log_that_stays_open_prevents_a_pass(tmp_path):
    path = tmp_path / "log"
    with open(path, "a", encoding="utf-8") as log:
        found = objections(lambda: actor(lambda _: (print(file=log, flush=True), count_lines(path))))
    assert all(str(path) in objection for objection in found)


@pytest.mark.parametrize(
    ("change", "named"),
    [
        (lambda: os.environ.update(LEADER="n1"), "the environment"),
        (lambda: os.unsetenv("LEADER"), "the environment"),
        (lambda: os.chdir("."), "the working directory"),
    ],
)
def test_a_change_to_the_environment_prevents_a_pass(monkeypatch, change, named):
    monkeypatch.setenv("LEADER", "n1")
    for objection in objections(lambda: actor(lambda _: change())):
        assert f"changes {named} (" in objection


def test_reading_a_configuration_and_writing_a_log_hold(tmp_path, monkeypatch):
    monkeypatch.setenv("LIMIT", "3")
    monkeypatch.chdir(tmp_path)
    append("settings")
    query("settings.db", "create table t (a)")
    logger = logging.Logger("nodes")
    logger.addHandler(handler := logging.FileHandler("nodes.log", delay=True))

    def act(node):
        if not os.path.exists("logs"):
            os.makedirs("logs")
        Path("logs", "nodes").mkdir(parents=True, exist_ok=True)
        append(Path("logs", "nodes", node.id).resolve())
        append("debug.log")
        logger.error("a line")
        return (
            os.environ["LIMIT"],
            os.path.exists("settings"),
            count_lines("settings"),
            query("settings.db", "select 1"),
        )

    with contextlib.closing(handler):
        assert_holds(actor(act))


def test_the_script_may_change_a_configuration_at_any_time(tmp_path, monkeypatch):
    path = tmp_path / "settings"
    with Simulation(actor(lambda _: count_lines(path)), n=1) as world:
        append(path)
        assert world.call("n1", Act()).result == "1"
        world.client("ada").start("n1", Act())
        world.later(1, lambda: (append(path), monkeypatch.setenv("LIMIT", "4")))
        world.wait(2)
        assert world.call("n1", Act()).result == "2"
