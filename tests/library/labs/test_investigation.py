"""The leads under a failed check, and the message that replaces them if a run cannot be recorded."""

import io
import re
import signal
import sys
from dataclasses import replace
from itertools import count, pairwise
from random import Random
from types import FunctionType

import pytest
from cards import unwrapped
from gauge_lab import (
    EXPLORED,
    SIMULATED,
    Ack,
    Correct,
    Overwriting,
    Reading,
    acks_in,
    gauge_property,
    is_observed,
    register,
)

from ds101 import Node, on
from ds101.checking.api import show_report
from ds101.checking.saved_counterexamples import IGNORE_SAVED
from ds101.checks.result import broken, holds
from ds101.debugger import analysis
from ds101.errors import Mistake, NotYet
from ds101.labs import check, judge
from ds101.labs.specification import Effort
from ds101.labs.stages import ProcessStage, SimulationStage, investigation
from ds101.labs.stages import simulation as simulation_stage
from ds101.labs.stages.explanations import explain_failure, pinned_steps
from ds101.labs.stages.harness.harness_nodes import ProtocolViolationError
from ds101.reports.card.composition import card_of
from ds101.trials import Trial
from ds101.trials.faults.fault_timeline import Span

pytestmark = pytest.mark.usefixtures("gauge")
HARNESS = {"__name__": "ds101.labs.lab96", "ProtocolViolationError": ProtocolViolationError}  # A harness's globals.
HOSTILE = "<script>x</script> `y` \x1b[2J\x07\u202e"


@pytest.fixture(autouse=True)
def saving(tmp_path, monkeypatch):
    monkeypatch.setitem(globals(), "__file__", str(tmp_path / "solution.py"))
    monkeypatch.delenv(IGNORE_SAVED)


def reject(self, ack, sender):
    raise ProtocolViolationError("An Ack is forbidden.")


def investigated(node):
    return judge("lab96", node).investigated()


class Noting(Overwriting):
    """A node whose notes are too many, and too early, for the summary of a run."""

    def prepare(self):
        if self.id == "n2":
            for _ in range(30):
                self.send("n1", Ack(0))

    @on(Ack)
    def ignore(self, ack, sender):
        self.acks = getattr(self, "acks", 0) + 1
        self.log(f"note {self.acks}.")


def test_the_first_lead_is_the_faulty_step_with_its_state_and_lines():
    before = judge("lab96", Overwriting)
    report = before.investigated()
    lead = report.debugger.leads[0]
    old, new = lead.step.attributes["number"]
    assert int(new) < int(old)
    assert "less than `self.number`" in lead.reason
    assert " in 0 of " in lead.reason
    text = report.text()
    assert re.search(rf"^ *{lead.step.number}  .*← lead A$", text, re.MULTILINE)
    assert f"Changed: number {old} → {new}" in text
    marks = {line.split(maxsplit=2)[-1]: ">" in line[:6] for line in report.leads().splitlines() if line.strip()}
    assert marks["self.number = reading.number"]
    assert not marks["return"]
    assert "Remember the number" not in text
    assert (report.points, report.broken, report.why_no_leads) == (before.points, before.broken, "")
    assert report.investigated() is report
    assert report.debug() is report.debugger


def test_the_card_of_a_failure_that_names_its_event_needs_no_leads(monkeypatch):
    def never_decreases(run):
        for earlier, later in pairwise(run.sent(Ack)):
            if later.body.number < earlier.body.number:
                return broken("A number decreased.", about=[later.event, earlier.event])
        return holds()

    register(gauge_property(check=never_decreases))
    monkeypatch.setattr(analysis, "find_leads", lambda *_: pytest.fail("The card waited for the leads."))
    report = judge("lab96", Overwriting).investigated(leads=False)
    shown = card_of(report).evidence
    old, new = dict(shown.state)["number"].split(" → ")
    assert int(new) < int(old)
    assert [line.fact for line in shown.code.lines if line.fact] == ["sent the `Ack`"]
    assert not shown.code.guess
    assert report.step_for_pdb == shown.debugger.leads[0].step.number


def test_a_lead_chooses_an_event_only_as_a_guess_without_a_highlight():
    code = card_of(judge("lab96", Overwriting).investigated(leads=False)).evidence.code
    assert "guess" in code.guess
    assert "less than `self.number`" in code.guess
    assert not any(line.is_marked or line.is_origin for line in code.lines)


def test_no_lead_comes_after_the_span_that_shows_the_violation(brief_analysis):
    def late(run):
        return broken("No number arrived in time.", evidence=Span(0.0, 0.3))

    register(gauge_property(check=late, liveness=True))
    debugger = investigated(Overwriting).debugger
    assert debugger.recording.steps[-1].event.at > 0.3
    assert debugger.leads
    assert all(lead.step.event.at <= 0.3 for lead in debugger.leads)


def test_a_failure_of_the_model_checker_is_compared_with_the_simulated_trials_of_its_task():
    # A reason is shown only if there are enough runs to support it.
    many = replace(SIMULATED, trials=lambda random, _: (Trial(2, random.randrange(1000), 1.0) for _ in range(25)))
    register(gauge_property(stage=EXPLORED), gauge_property("simulated", stage=many))
    report = judge("lab96", Overwriting, only="monotonic").investigated()
    assert ": order " in report.findings["monotonic"].replay
    assert "`self.number`" in report.debugger.leads[0].reason


def test_a_failure_that_was_shrunk_to_an_interleaving_has_leads(monkeypatch):
    monkeypatch.setattr(explain_failure, "MAX_SHRINK_RUNS", 400)
    register(gauge_property(stages=(SIMULATED, EXPLORED)))
    report = investigated(Overwriting)
    assert not report.debugger.recording.trace.timed
    assert "`self.number`" in report.debugger.leads[0].reason
    assert "← lead A" in report.details()


def test_the_step_whose_message_the_harness_rejected_is_the_first_lead(brief_analysis):
    class Guard(Node):
        __module__ = "ds101.labs.lab96"

        def start(self):
            self.send("n2", Reading(1))

        receive = on(Ack)(FunctionType(reject.__code__.replace(co_filename="<harness>"), HARNESS))

    def nodes(parts):
        return {"n1": Guard, "n2": parts["Gauge"]}

    register(gauge_property(stage=SimulationStage("guarded", nodes, lambda *_: iter([Trial(None, 1, 1.0)]))))
    lead = investigated(Correct).debugger.leads[0]
    assert (lead.reason, lead.step.event.type) == (analysis.REJECTED, "Reading")


def test_without_passing_runs_the_leads_are_the_last_steps():
    register(gauge_property(stage=EXPLORED))
    debugger = investigated(Overwriting).debugger
    assert debugger.leads[0].step is debugger.recording.steps[-1]
    assert {lead.reason for lead in debugger.leads} == {analysis.LATEST}


@pytest.mark.parametrize("stage", [SIMULATED, EXPLORED], ids=["simulation", "model checker"])
def test_the_step_that_raised_is_the_first_lead(stage, brief_analysis):
    class Raising(Correct):
        def update(self, reading):
            raise LookupError("where is it?")

    register(gauge_property(stage=stage))
    report = investigated(Raising)
    assert report.debugger.leads[0].reason == analysis.RAISED
    assert "Raised:  LookupError: where is it?" in report.leads()


@pytest.mark.slow
def test_a_stuck_handler_is_the_first_lead(brief_analysis):
    class Looping(Correct):
        def update(self, reading):
            while True:
                pass

    line = judge("lab96", Overwriting).findings["monotonic"].replay
    assert judge("lab96", Looping, replay=line).debug().leads[0].step.event.type == "Reading"


def test_a_flood_has_a_debugger_but_no_leads(monkeypatch):
    class Flooding(Correct):
        @on(Ack)
        def ignore(self, ack, sender):
            self.send(sender, Reading(0))

    monkeypatch.setattr(simulation_stage, "MAX_EVENTS", 200)
    report = investigated(Flooding)
    assert investigation.FLOOD in report.text()
    assert investigation.FLOOD in report._repr_html_()
    assert "data-tape" in report.debugger.html()


def test_a_run_that_is_too_long_to_record_keeps_its_notes(monkeypatch):
    monkeypatch.setattr(analysis, "SECONDS", -1)
    report = investigated(Noting)
    assert investigation.TOO_LONG in report.text()
    assert all(f"note {number}." in report.details() for number in range(1, 31))


@pytest.mark.slow
def test_notes_are_never_hidden(brief_analysis):
    before = judge("lab96", Noting)
    notes = [f"note {number}." for number in range(1, 31)]
    assert not all(note in before.details() for note in notes)
    assert all(note in before.investigated().details() for note in notes)


def test_a_filter_hides_neither_notes_nor_leads(brief_analysis, monkeypatch):
    register(gauge_property(trace_filter=lambda trace: trace.with_events(e for e in trace if e.kind == "start")))
    monkeypatch.setattr(pinned_steps, "MAX_NOTED_STEPS", 20)
    details = investigated(Noting).details()
    assert all(text in details for text in ("note 30.", "lead A", "lead B", "lead C"))
    assert "note 1." not in details


def test_a_run_that_cannot_be_repeated_gets_no_leads_from_another_run():
    class Erratic(Overwriting):
        def prepare(self):
            if is_observed():
                self.send("n1", Ack(0))

    assert "behaved differently" in investigated(Erratic).why_no_leads


def test_another_debugger_is_left_undisturbed():
    report = judge("lab96", Overwriting)
    sys.settrace(lambda *_: None)
    try:
        report = report.investigated()
    finally:
        sys.settrace(None)
    assert investigation.TRACED in report.why_no_leads


@pytest.mark.cluster
def test_a_failure_on_real_processes_says_why_it_has_no_leads():
    register(gauge_property(check=lambda _: broken("It failed."), stage=ProcessStage("real", SIMULATED.nodes, None)))
    trial = next(SIMULATED.trials(Random(1), 1))
    report = judge("lab96", Correct, replay=f"monotonic real: real {trial.line()}").investigated()
    assert investigation.REAL_PROCESSES in report.text()
    assert "data-tape" in report.debugger.html()
    with pytest.raises(Mistake, match="real processes"):
        report.enter_pdb(1)


def test_an_error_in_the_analysis_costs_only_the_leads(monkeypatch, capsys):
    monkeypatch.setattr(analysis, "find_leads", lambda *_: 1 / 0)
    assert check("lab96", Overwriting) == 0
    output = capsys.readouterr().out
    assert "An acknowledged number decreased." in output
    assert "failed with ZeroDivisionError" in unwrapped(output)


class BadEq:
    def __eq__(self, other):
        raise KeyError


class BadRepr:
    def __repr__(self):
        raise KeyError


def cycle():
    items = []
    items.append(items)
    return items


@pytest.mark.slow
@pytest.mark.parametrize("make", [lambda: [BadEq()], BadRepr, cycle], ids=["eq", "repr", "cycle"])
def test_state_that_cannot_be_inspected_does_not_prevent_the_leads(make):
    class Holding(Overwriting):
        def update(self, reading):
            super().update(reading)
            self.odd = make()

    assert " in 0 of " in investigated(Holding).debugger.leads[0].reason


def test_the_students_text_stays_text(brief_analysis):
    class Hostile(Overwriting):
        def update(self, reading):
            super().update(reading)  # <script>x</script>
            text = HOSTILE
            self.text = self.storage[text] = f"{text}{reading.number}"
            self.log(text)
            print(HOSTILE)

    report = investigated(Hostile)
    for label in "Changed", "Stored", "Logged", "Printed":
        assert f"{label}:" in report.leads()
    for output in report.text(), report._repr_html_():
        assert not set(output) & set("\x1b\x07\u202e")
    assert "<script>x" not in report._repr_html_() + report.debugger.html()


def test_a_passing_check_and_an_unwritten_task_are_not_analyzed(monkeypatch, capsys):
    class Unwritten(Correct):
        def update(self, reading):
            raise NotYet("Write update.")

    monkeypatch.delattr(investigation, "investigate")
    assert check("lab96", Correct) == 1
    assert check("lab96", Unwritten) == 0
    assert "lead" not in capsys.readouterr().out
    assert judge("lab96", Overwriting).debugger is None
    with pytest.raises(Mistake, match="nothing to debug"):
        judge("lab96", Correct).debug()


def test_a_terminal_shows_the_verdict_before_the_analysis_and_each_part_once(brief_analysis, monkeypatch, capsys):
    find_leads, before = analysis.find_leads, []
    monkeypatch.setattr(
        analysis, "find_leads", lambda *args: before.append(capsys.readouterr().out) or find_leads(*args)
    )
    for subject in "monotonic", "monotonic is still broken":
        check("lab96", Overwriting, verbose=True)
        assert f"Graded: {subject}\n✗ An acknowledged number decreased." in before[-1]
        assert "Hint:" in before[-1]
        output = before[-1] + capsys.readouterr().out
        for part in "0 of 1 points", "Replay:", "Events to look at first", "To stop in pdb":
            assert output.count(part) == 1
        assert output.index("Replay:") < output.index("Events to look at first") < output.index("To stop in pdb")


def test_the_whole_report_of_a_saved_failure_has_the_hidden_notes(brief_analysis, capsys):
    check("lab96", Noting)
    capsys.readouterr()
    check("lab96", Noting, verbose=True)
    output = capsys.readouterr().out
    assert output.count("Replay:") == 1
    assert "note 1." in output


def test_a_console_without_unicode_gets_the_leads(brief_analysis, monkeypatch):
    console = io.TextIOWrapper(io.BytesIO(), encoding="ascii")
    monkeypatch.setattr(sys, "stdout", console)
    check("lab96", Overwriting)
    check("lab96", Overwriting, verbose=True)
    assert b"A. Event" in console.buffer.getvalue()
    assert b"<- lead A" in console.buffer.getvalue()


@pytest.mark.parametrize("steps", [0, 40], ids=["while recording", "while comparing"])
def test_ctrl_c_ends_the_analysis_and_keeps_the_report(steps, capsys):
    executions = count()

    class Interrupted(Overwriting):
        def update(self, reading):
            if is_observed() and next(executions) == steps:
                signal.raise_signal(signal.SIGINT)
            super().update(reading)

    with pytest.raises(KeyboardInterrupt):
        show_report("lab96", Interrupted, only="", effort=Effort())
    assert next(executions) == steps + 1
    output = capsys.readouterr().out
    assert "number decreased" in output
    assert "points" not in output
    assert "Reading(" in output  # The events take the place of the leads.
    assert sys.gettrace() is None


def test_a_replay_says_how_to_enter_pdb(brief_analysis):
    line = judge("lab96", Overwriting).findings["monotonic"].replay
    report = judge("lab96", Overwriting, replay=line).investigated()
    assert f"`pdb={card_of(report).evidence.debugger.leads[0].step.number}`" in report.advice()


def after_acks(number):
    return lambda run: broken(f"There are {number} acks.") if len(acks_in(run)) >= number else holds()


@pytest.mark.parametrize("live", [False, True])
def test_the_earliest_violation_of_a_run_is_explained(live):
    register(gauge_property("late", after_acks(4), liveness=live), gauge_property("early", after_acks(2)))
    report = judge("lab96", Correct)
    assert (report.first, report.broken) == ("early", {"late", "early"})
    assert "One run broke 'late' and 'early'" in report.summary()


def test_a_check_that_cannot_handle_a_partial_run_still_gets_its_verdict():
    def needs_all_acks(run):
        return broken(f"The fourth is {acks_in(run)[3]}.")

    register(gauge_property("first", after_acks(4)), gauge_property("second", needs_all_acks))
    assert judge("lab96", Correct).broken == {"first", "second"}
