"""No runtime passes a handler that changes a library's shared object, or one whose default reads a real clock."""

import argparse
import array
import collections
import configparser
import csv
import decimal
import fractions
import functools
import hashlib
import io
import ipaddress
import json
import logging
import operator
import os
import queue
import re
import sqlite3
import string
import struct
import sys
import threading
import time
import types
import typing
import uuid
import weakref
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest import mock
from zoneinfo import ZoneInfo

import msgspec
import numpy as np
import pydantic
import pytest
from sharing import Act, actor, assert_holds, model_check, objections, search, simulate

from ds101 import Simulation
from ds101.simulation.start_time import EPOCH
from ds101.verdict import Verdict

LIBRARY = """
import functools
SETTINGS = {"limit": 1}
class Graph:
    def __init__(self): self.edges = {"n1": ["n2"]}
    @functools.cached_property
    def nodes(self): return sorted(self.edges)
class Counter:
    __slots__ = ("count",)
    def __init__(self): self.count = 0
"""
library = types.ModuleType("graph_library")
library.__file__ = "/venv/site-packages/graph_library.py"
exec(compile(LIBRARY, library.__file__, "exec"), vars(library))


@pytest.fixture(autouse=True)
def _importable(monkeypatch):
    monkeypatch.setitem(sys.modules, library.__name__, library)


class Settings(pydantic.BaseModel):
    limit: int = 1
    peers: list[str] = []


class Limits(msgspec.Struct):
    size: int = 1


class Buffer(io.StringIO):
    pass


def using(shared, use):
    return actor(lambda _: use(shared))


CHANGES = {
    "queue": (queue.Queue, lambda jobs: jobs.put(1)),
    "event": (threading.Event, lambda ready: ready.set()),
    "semaphore": (lambda: threading.Semaphore(99), lambda permits: permits.acquire(False)),
    "lock": (threading.Lock, lambda lock: lock.release() if lock.locked() else lock.acquire()),
    "user dict": (collections.UserDict, lambda routes: routes.update(n1="up")),
    "chain": (collections.ChainMap, lambda routes: routes.update(n1="up")),
    "nested": (lambda: {"all": collections.UserList([Limits()])}, lambda it: setattr(it["all"][0], "size", 2)),
    "weak set": (weakref.WeakSet, lambda classes: classes.add(Limits)),
    "text": (io.StringIO, lambda text: text.write("a")),
    "subclass": (Buffer, lambda text: text.write("a")),
    "array": (lambda: array.array("i", [0]), lambda numbers: numbers.append(1)),
    "numpy": (lambda: np.zeros(3), lambda numbers: numbers.fill(1)),
    "large": (lambda: np.zeros(100_000), lambda numbers: numbers.put(50_000, 1)),
    "pydantic": (Settings, lambda settings: setattr(settings, "limit", 2)),
    "msgspec": (Limits, lambda limits: setattr(limits, "size", 2)),
    "namespace": (argparse.Namespace, lambda options: setattr(options, "leader", "n1")),
    "slots": (library.Counter, lambda counter: setattr(counter, "count", 1)),
    "method": (lambda: queue.Queue().put, lambda put: put(1)),
    "database": (lambda: sqlite3.connect(":memory:"), lambda database: database.execute("select 1").fetchall()),
    "compiled queue": (queue.SimpleQueue, lambda jobs: jobs.put(1)),
    "digest": (hashlib.sha256, lambda digest: digest.update(b"a")),
}


@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
@pytest.mark.parametrize(("create", "change"), CHANGES.values(), ids=CHANGES)
def test_a_change_to_any_object_prevents_a_pass(create, change):
    created = []

    def define():
        created.append(create())
        return using(created[-1], change)

    for objection in objections(define):
        assert "the nonlocal variable `shared`" in objection
        assert " in self" in objection
    for value in created:
        getattr(value, "close", int)()


def test_a_change_to_a_variable_of_a_library_prevents_a_pass(monkeypatch):
    def define():
        monkeypatch.setattr(library, "SETTINGS", {"limit": 1})
        return actor(lambda _: library.SETTINGS.update(limit=2))

    assert all("`graph_library.SETTINGS`" in objection for objection in objections(define))


def hold(lock):
    with lock:
        return 1


HARMLESS = {
    "logger": (logging.LoggerAdapter(logging.getLogger("nodes")), lambda log: log.info("a line")),
    "pattern": (re.compile(r"n(\d)"), lambda pattern: pattern.match("n1")[1]),
    "lock": (threading.Lock(), hold),
    "reentrant lock": (threading.RLock(), hold),
    "condition": (threading.Condition(), hold),
    "path": (Path("a/b.txt"), lambda path: (path.suffix, path.parts, path / "c")),
    "numbers": ((decimal.Decimal(1), fractions.Fraction(1, 3), 2j, range(3), ...), repr),
    "context": (decimal.Context(prec=3), lambda context: context.divide(1, 3)),
    "header": (struct.Struct("!I"), lambda header: header.pack(1)),
    "json": ((json.JSONEncoder(), json.JSONDecoder()), lambda pair: pair[1].decode(pair[0].encode({"a": 1}))),
    "msgspec": ((msgspec.json.Encoder(), msgspec.json.Decoder(Limits)), lambda it: it[1].decode(it[0].encode({}))),
    "msgpack": (msgspec.msgpack.Encoder(), lambda encoder: encoder.encode(msgspec.UNSET is None)),
    "adapter": (pydantic.TypeAdapter(list[Settings]), lambda adapter: adapter.validate_python([{}])),
    "model": (Settings(), lambda settings: (settings.model_dump(), settings.model_copy())),
    "types": ((list[int], int | None, typing.Literal[1], typing.TypeVar("T"), typing.NewType("Term", int)), len),
    "times": ((UTC, ZoneInfo("UTC"), timedelta(1)), lambda it: datetime.fromtimestamp(0, it[1]) + it[2]),
    "stream": (sys.__stderr__, lambda stream: stream.write("")),
    "mock": (mock.MagicMock(**{"fetch.return_value": 1}), lambda service: service.fetch()),
    "autospec": (mock.create_autospec(hold, return_value=1), lambda function: function(1)),
    "table": (np.arange(9), lambda table: table[3:].sum()),
    "view": (types.MappingProxyType({"a": [1]}), lambda view: view["a"]),
    "configuration": (configparser.ConfigParser({"a": "1"}), lambda parser: parser["DEFAULT"].getint("a")),
    "cached property": (library.Graph(), lambda graph: graph.nodes),
    "network": (ipaddress.ip_network("10.0.0.0/8"), lambda network: (network.broadcast_address, network.is_private)),
    "exception": (ValueError("full"), str),
    "identifier": (uuid.UUID(int=1), str),
    "template": (string.Template("$a"), lambda template: template.substitute(a=1)),
    "getter": (functools.partial(sorted, key=operator.itemgetter(0)), lambda order: order(["b", "a"])),
    "comparison": (functools.cmp_to_key(operator.sub), lambda key: sorted([2, 1], key=key)),
    "environment": (os.environ, lambda environment: environment.get("NO_SUCH_VARIABLE")),
}


@pytest.mark.parametrize(("shared", "use"), HARMLESS.values(), ids=HARMLESS)
def test_an_object_that_is_only_read_or_harmless_holds(shared, use):
    assert_holds(using(shared, use))


def test_a_log_that_stays_open_holds(tmp_path):
    with open(tmp_path / "log", "a", encoding="utf-8") as log:
        writer = csv.writer(log)
        assert_holds(actor(lambda node: (print(node.id, file=log), writer.writerow([node.id]))))


def test_the_script_may_change_an_object_between_calls():
    routes = collections.UserDict(leader="n1")
    with Simulation(actor(lambda _: routes["leader"]), n=1) as world:
        for leader in ("n2", "n3"):
            routes["leader"] = leader
            assert world.call("n1", Act()).result == leader


def test_the_clock_in_a_pydantic_default_is_simulated():
    class Stamp(pydantic.BaseModel):
        seconds: float = pydantic.Field(default_factory=time.time)
        local: datetime = pydantic.Field(default_factory=datetime.now)
        universal: datetime = pydantic.Field(default_factory=lambda: datetime.now(UTC))

    class Order(pydantic.BaseModel):
        stamp: Stamp

    def readings(_):
        stamps = (Stamp(), Order.model_validate({"stamp": {}}).stamp)
        return {round(value) for it in stamps for value in (it.seconds, it.local.timestamp(), it.universal.timestamp())}

    assert simulate(actor(readings)) == 2 * [str({EPOCH})]
    assert search(actor(readings))
    assert "wall clock" in model_check(actor(lambda _: Stamp().seconds > 2 * EPOCH)).why
    assert_holds(actor(lambda node: node.log(Stamp())))
    assert Stamp().seconds == pytest.approx(time.time(), abs=60)


@pytest.mark.parametrize("clock", [time.time, datetime.now])
@pytest.mark.parametrize("is_decoded", [False, True])
def test_a_clock_that_cannot_be_simulated_prevents_a_pass(clock, is_decoded):
    class Entry(msgspec.Struct):
        at: object = msgspec.field(default_factory=clock)

    create = functools.partial(msgspec.json.Decoder(Entry).decode, "{}") if is_decoded else Entry
    for objection in objections(lambda: actor(lambda _: create().at is None)):
        assert f"{clock.__name__} in the class Entry" in objection
        assert "default_factory=lambda" in objection


def test_a_clock_in_a_nested_or_unfinished_class_prevents_a_pass():
    class Entry(msgspec.Struct):
        at: float = msgspec.field(default_factory=time.time)

    class Log(msgspec.Struct):
        last: Entry

    def define():
        class Stamp(pydantic.BaseModel, defer_build=True):
            at: float = pydantic.Field(default_factory=time.time)

        return actor(lambda _: Stamp().at > 0)

    decoder = actor(lambda _: msgspec.convert({"last": {}}, Log).last.at > 0)
    assert all("time.time in the class" in objection for objection in objections(define) + objections(lambda: decoder))


def test_the_clock_in_a_lambda_is_simulated_as_the_message_suggests():
    class Entry(msgspec.Struct):
        at: float = msgspec.field(default_factory=lambda: time.time())

    assert simulate(actor(lambda _: round(Entry().at))) == 2 * [str(EPOCH)]
    assert model_check(actor(lambda _: Entry().at > 2 * EPOCH)).verdict is Verdict.INCONCLUSIVE
