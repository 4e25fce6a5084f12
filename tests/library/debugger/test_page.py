"""The debugger's data and size, and the `debug` methods that return a debugger."""

import base64
import json
import re
import zlib
from dataclasses import replace
from itertools import count as counter
from random import Random

import pytest
from debugger_samples import Add, Shelf, chatter, eventful_run

from ds101 import Call, Node, explore, replay
from ds101.checks.result import broken, holds
from ds101.debugger import Debugger, Lead, Recording, page
from ds101.debugger.histories import difference, visible_part
from ds101.errors import Mistake
from ds101.trace import Trace
from ds101.trials import Counterexample, Trial

CLIENTS = {"ada": [Call("n1", Add("tea"))]}


def tape_of(debugger):
    return json.loads(zlib.decompress(base64.b64decode(re.search(r'data-tape="([^"]*)"', debugger.html())[1])))


def titles(debugger):
    return [stop["title"] for stop in tape_of(debugger)["extension"]["stops"]]


def has_no_copies(view):
    """No node has a copy."""
    return not any(view.state(node).get("copies") for node in view.nodes)


def test_a_difference_restores_the_new_text_in_utf_16():
    random = Random(1)
    for _ in range(500):
        old, new = ("".join(random.choices("ab😀é\ud800", k=random.randrange(8))) for _ in range(2))
        prefix, middle, suffix = difference(old, new)
        before, inserted, after = (text.encode("utf-16-le", "surrogatepass") for text in (old, middle, new))
        assert before[: 2 * prefix] + inserted + before[len(before) - 2 * suffix :] == after
    assert difference("x" * 1000 + "1" + "y" * 1000, "x" * 1000 + "2" + "y" * 1000) == [1000, "2", 1000]


def test_the_visible_part_of_a_history_has_the_values_before_and_after_each_kept_stop():
    def around(history, stop):
        return [next((entry for entry in reversed(history) if entry[0] <= last), None) for last in (stop - 1, stop)]

    random = Random(2)
    for _ in range(200):
        history = [(index, str(index)) for index in sorted(random.sample(range(30), 12))]
        kept = [*sorted(random.sample(range(30), 3)), 30]
        visible = visible_part(history, kept)
        assert len(visible) <= 2 * len(kept)
        assert all(around(visible, stop) == around(history, stop) for stop in kept)


def test_faults_and_calls_are_stops_between_the_steps():
    assert titles(Debugger(eventful_run())) == [
        *("n1 starts", "n2 starts"),
        *("Client ada calls Add", "n1 receives Add from ada", "ada receives Added from n1", "n2 receives Copy from n1"),
        "Partition n1 | n2",
        *("Client ada calls Add", "n1 receives Add from ada", "ada receives Added from n1"),
        *("Partition healed", "n1 crashes", "n1 restarts"),
        *("Client ada calls Add", "n2 receives Add from ada", "n2 crashes (an exception: ValueError)"),
        "ada's call Add ends with an unknown outcome (the node died)",
        "The run ends",
    ]


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "note_length", "is_cut", "is_shortened"),
    [
        pytest.param(7_000, 2, True, False, id="more events than the player holds", marks=pytest.mark.soak),
        pytest.param(350, 2, True, False, id="more events than a smaller player holds"),
        pytest.param(400, 6_000, True, True, id="large messages"),
        pytest.param(4, 900_000, False, True, id="huge values"),
    ],
)
def test_a_large_run_fits_and_keeps_its_leads_and_its_end(steps, note_length, is_cut, is_shortened, monkeypatch):
    if steps == 350:
        for module in ("debugger.page", "live.trace_columns"):
            monkeypatch.setattr(f"ds101.{module}.MAX_EVENTS", 1_000)
    recording = chatter(steps, note_length, kept=3)
    lead = recording.steps[len(recording.steps) // 3]
    debugger = Debugger(recording, [Lead("A", lead, "A reason.")])
    tape = tape_of(debugger)
    data = tape["extension"]
    assert len(debugger.html().encode()) < 800_000
    assert (bool(data["omitted"]), bool(data["maxText"]), tape["left"]) == (is_cut, is_shortened, 0)
    assert {lead.number - 1, lead.number, len(recording.steps)} <= {stop.get("number") for stop in data["stops"]}


def test_a_run_that_fits_at_no_level_of_detail_gets_an_explanation(monkeypatch):
    monkeypatch.setattr(page, "MAX_SIZE", 100)
    assert "too large for the debugger" in Debugger(eventful_run()).html()


def test_a_run_without_events_has_only_an_end():
    assert titles(Debugger(Recording(Trace([]), (), {}))) == ["The run ends"]


def test_a_lead_from_another_run_is_rejected():
    with pytest.raises(Mistake, match="Lead A is not an event of this recording"):
        Debugger(Recording(Trace([]), (), {}), [Lead("A", eventful_run().steps[0], "")])


def test_an_exploration_debugs_its_counterexample():
    debugger = explore(Shelf, 2, clients=CLIENTS, invariants=has_no_copies).debug()
    assert titles(debugger)[-2:] == ["n2 receives Copy from n1", "The run ends"]
    assert debugger.recording.steps[-1].attributes["copies"] == ("0", "1")
    assert "No node has a copy." in debugger.headline


def test_an_exploration_without_a_counterexample_points_to_its_goals():
    def copied(view):
        """A node has a copy."""
        return not has_no_copies(view)

    result = explore(Shelf, 2, clients=CLIENTS, goals=copied)
    with pytest.raises(Mistake, match=r"nothing to debug.*\.reached\['copied'\]\.debug\(\)"):
        result.debug()
    assert result.reached["copied"].debug().headline == "The goal is reached: A node has a copy."


def test_a_replay_can_be_debugged_unless_it_cannot_be_repeated():
    witness = replay(Shelf, "n1!Audit n1.crash", 2)
    assert titles(witness.debug())[2:] == ["n1's timer Audit fires", "n1 crashes", "The run ends"]
    with pytest.raises(Mistake, match="cannot be repeated"):
        replace(witness, rerun=None).debug()


def no_copy_arrives(run):
    return broken("A copy arrived.") if run.trace.filter(kinds=["deliver"], types=["Copy"]) else holds()


@pytest.mark.parametrize("safety", [False, True])
def test_a_counterexample_debugs_the_run_that_it_reports(safety):
    trial = Trial(2, workload=(("ada", tuple(CLIENTS["ada"])),))
    counterexample = Counterexample.of(trial, Shelf, no_copy_arrives, safety=safety)
    debugger = counterexample.debug()
    assert debugger.recording.trace.events == counterexample.run.trace.events
    assert debugger.headline == "A copy arrived."
    with pytest.raises(Mistake, match="has no nodes"):
        replace(counterexample, nodes=None).debug()


def test_a_counterexample_whose_nodes_are_not_deterministic_cannot_be_debugged():
    starts = counter()

    class Moody(Node):
        def start(self):
            if next(starts) == 0:
                self.log("only once")

    with pytest.raises(Mistake, match="behaved differently"):
        Counterexample.as_it_is(Trial(2), Moody, lambda run: False).debug()
