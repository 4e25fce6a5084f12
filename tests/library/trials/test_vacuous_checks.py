"""A slip in a check that would make it look at nothing is reported, in trials as in a search."""

from enum import Enum, StrEnum
from functools import partial
from unittest.mock import ANY

import pytest

from ds101 import Message, Mistake, Node, explore, on
from ds101.trials import Counterexample, Trial, first_failure

TRIALS = [Trial(2, settle=1.0)]


class Status(Enum):
    DONE = 1


class Color(StrEnum):
    RED = "red"


class Report(Message):
    status: Status
    color: Color
    pairs: tuple[tuple[str, int], ...]


class Reporter(Node):
    def start(self):
        for name, value in {"phase": "started", "jobs": [1]}.items():
            setattr(self, name, value)
        setattr(self, f"seen_by_{self.id}", True)
        self.broadcast(Report(Status.DONE, Color.RED, (("a", 1),)))

    @on(Report)
    def receive(self, report, sender):
        pass

    @property
    def is_done(self):
        return True


def in_trials(check):
    return first_failure(Reporter, check, TRIALS)


def in_a_search(check):
    return explore(Reporter, 2, invariants=check)


@pytest.mark.parametrize("engine", [in_trials, in_a_search])
@pytest.mark.parametrize(
    "fields",
    [
        *({"status": status} for status in (1, "done", "Status.DONE")),
        *({"pairs": pairs} for pairs in ((("a", "1"),), [("a", 1)], (["a", 1],))),
    ],
)
def test_a_value_that_differs_from_a_field_only_in_its_type_is_refused(engine, fields):
    with pytest.raises(Mistake, match="the types differ"):
        engine(lambda view: not view.sent(Report, **fields))


@pytest.mark.parametrize("engine", [in_trials, in_a_search])
def test_a_sent_message_equals_its_body(engine):
    report = Report(Status.DONE, Color.RED, (("a", 1),))
    assert engine(lambda view: report not in view.sent(Report)).verdict.value == "broken"
    assert engine(lambda view: all(sent != report for sent in view.sent(Report))).verdict.value == "broken"
    assert engine(lambda view: all(sent in view.sent(Report) for sent in view.sent(Report)))


def test_a_report_names_a_partial_function_after_the_one_that_it_wraps():
    def few_reports(view, limit):
        """Few reports are sent."""
        return len(view.sent(Report)) < limit

    assert "Violated: Few reports are sent" in str(in_a_search(partial(few_reports, limit=1)))


@pytest.mark.parametrize("engine", [in_trials, in_a_search])
@pytest.mark.parametrize("kind", [Report | Message, (Report,), Report(Status.DONE, Color.RED, ())])
def test_a_query_for_anything_but_one_type_says_what_to_pass(engine, kind):
    with pytest.raises(Mistake, match="Pass one class"):
        engine(lambda view: not view.sent(kind))


@pytest.mark.parametrize("engine", [in_trials, in_a_search])
def test_any_other_value_is_compared(engine):
    assert not engine(lambda view: not view.sent(Report, status=ANY, color="red", pairs=(("a", 1),)))
    assert engine(lambda view: not view.sent(Report, status=None) and not view.sent(Report, pairs=(("a", 2),)))


@pytest.mark.parametrize("name", ["phse", "is_done"])
def test_an_attribute_that_no_node_ever_had_is_refused_even_if_nodes_compute_their_names(name):
    with pytest.raises(Mistake, match=f"no node attribute '{name}'.*phase"):
        in_trials(lambda run: not run.states["n1"].get(name))


def test_an_attribute_that_only_another_node_has_is_accepted():
    assert in_trials(lambda run: not run.states["n1"].get("seen_by_n2"))


def test_a_check_that_modifies_the_states_does_not_affect_the_next():
    def has_a_job(run):
        return run.states["n1"]["jobs"].pop() == 1

    def is_idle(run):
        return not run.states["n1"]["jobs"]

    checks = [has_a_job, is_idle]
    assert repr(in_trials(checks)) == "<broken after 1 trial: is_idle returned False.>"
    assert not Counterexample.replay(TRIALS[0].line(), Reporter, checks).explain()
