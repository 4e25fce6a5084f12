"""A correct solution keeps its points when ds101 copies it, and a copy that fails is never blamed on the student."""

from functools import partialmethod

import pytest
from short_checks import limit_trials
from single_question import judge_part

from ds101 import on
from ds101.labs import judge
from ds101.labs.lab06 import Read, Refused, Server, Text, Write, Written
from ds101.verdict import Verdict

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.needs("bubblewrap")]


def store_with_partial_methods(record=lambda *fields: fields):
    def write(self, request, holder, *, key):
        if request.token < self.latest()[0]:
            self.send(holder, Refused(request.client))
            return
        self.storage[key] = record(request.token, request.text)
        self.send(holder, Written(request.client))

    class Store(Server):
        def stored(self, key, default):
            return self.storage.get(key, default)

        latest = partialmethod(stored, "latest", (0, ""))
        write_latest = on(Write)(partialmethod(write, key="latest"))

        @on(Read)
        def read(self, request, client):
            self.send(client, Text(self.latest()[1]))

    return Store


def store_that_cannot_be_loaded():
    class SettingError(Exception):
        def __init__(self, name, value):
            super().__init__(f"{name} is {value}")

    class Store(store_with_partial_methods()):
        UNUSED = SettingError("lease", 0)  # Pickle passes only the message to `__init__`.

    return Store


def test_a_solution_with_partial_methods_has_full_points(monkeypatch):
    limit_trials(monkeypatch, 10)
    assert judge("lab06", store_with_partial_methods()).points == 5
    assert judge_part("lab06", store_with_partial_methods(), 5).points == 5


def test_a_stored_value_that_cannot_be_read_back_is_inconclusive_and_held(monkeypatch):
    class Stamped(tuple):
        def __new__(cls, token, text):  # Pickle passes one tuple instead.
            return super().__new__(cls, (token, text))

    limit_trials(monkeypatch, 10)
    report = judge("lab06", store_with_partial_methods(Stamped))
    assert {result.verdict for result in report.findings.values()} == {Verdict.INCONCLUSIVE}
    assert "must not define __getattr__ or __new__" in " ".join(report.text().split())
    assert judge_part("lab06", store_with_partial_methods(Stamped), 5).points is None


def test_a_solution_that_cannot_be_loaded_in_the_sandbox_is_held():
    grade = judge_part("lab06", store_that_cannot_be_loaded(), 5)
    assert grade.points is None
    assert "The grader's copy of your code could not be loaded" in grade.reason
