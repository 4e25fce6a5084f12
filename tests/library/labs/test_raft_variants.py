"""The Raft labs accept harmless variants of the protocol, and their steps show the rejections behind a failure."""

from typing import Any

import pytest
from lab_steps import parts_with
from stage_runs import results_in, runs_of

from autograder.mutants import correct_solutions, lab13, parts_of
from ds101 import Timer, on
from ds101.labs.lab13 import ElectionTimeout, stages
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

Edits = dict[str, str]


def previous_term(expression: str) -> Edits:
    return {"self.committed, index, term, entries)": f"self.committed, index, {expression}, entries)"}


def last_term(expression: str) -> Edits:
    return {"last_index, self.entries.last_term))": f"last_index, self.entries.last_term or {expression}))"}


def verdicts(edits: Edits, stage: Any) -> set[Verdict]:
    runs = runs_of(stage, parts_with("lab13", edits), 4)
    return {result.verdict for run in runs for result in results_in("lab13", stage, run).values()}


def ladder_of(lab: str, part: str) -> Any:
    return next(ladder for ladder in find_lab(lab).ladders if ladder.part == part)


class Tick(Timer):
    pass


def counting_ticks(part: Any) -> type:
    """Return a subclass whose elections begin at the very instants at which a step looks for them."""

    class Ticking(part):
        def start(self) -> None:
            super().start()
            self.set_timer(Tick(), after=self.ELECTION_TIMEOUT[0] / 10)

        def await_leader(self) -> None:
            self.ticks_left = self.random.randint(11, 20)

        @on(Tick)
        def tick(self, timer: Tick) -> None:
            self.set_timer(timer, after=self.ELECTION_TIMEOUT[0] / 10)
            self.ticks_left -= 1
            if self.ticks_left <= 0 and self.role != "leader":
                self.stand_for_election(ElectionTimeout())

    return Ticking


@pytest.mark.parametrize(("lab", "part"), [("lab12", "Candidate"), ("lab12", "Raft"), ("lab13", "Leader")])
def test_a_node_that_counts_ticks_passes_every_step(lab: str, part: str) -> None:
    parts = parts_with(lab, {})
    outcome = climb(find_lab(lab), ladder_of(lab, part), {**parts, part: counting_ticks(parts[part])})
    assert [result.headline for result in outcome.results if result.verdict is not Verdict.HOLDS] == []


@pytest.mark.parametrize(
    ("lab", "part", "name"),
    [
        ("lab12", "Candidate", "ignores the terms of replies"),
        ("lab12", "Raft", "ignores the terms of replies"),
        ("lab13", "Follower", "rejects with index 0"),
        ("lab13", "Leader", "ignores the terms of replies"),
    ],
)
def test_a_harmless_variant_passes_every_step(lab: str, part: str, name: str) -> None:
    parts = find_lab(lab).parts_among(parts_of(lab, correct_solutions(lab)[name], name))
    assert climb(find_lab(lab), ladder_of(lab, part), parts).is_complete


FIGURE_13 = {lab13.IS_AHEAD: "if current and self.entries.term_at(index) != snapshot.last_included_term:"}


@pytest.mark.parametrize(
    ("part", "edits", "assumption"),
    [
        ("Leader", {"min(request.leader_commit, end)": "request.leader_commit"}, "without this cap"),
        ("CompactStore", FIGURE_13, "Figure 13"),
    ],
)
def test_a_step_catches_a_textbook_rule_and_names_its_assumption(part: str, edits: Edits, assumption: str) -> None:
    (step,) = (step for step in ladder_of("lab13", part).steps if assumption in step.description)
    assert step.run(parts_with("lab13", edits)).verdict is Verdict.BROKEN


@pytest.mark.parametrize(
    "edits",
    [
        pytest.param(previous_term("term if index else -1"), id="negative previous term"),
        pytest.param(previous_term("term if index else self.term"), id="current term as previous term"),
        pytest.param(last_term("-1"), id="negative last term"),
        pytest.param({"self.term, self.committed, index": "self.term, self.committed or -1, index"}, id="no commit"),
    ],
)
def test_a_leader_may_send_a_placeholder_where_there_is_no_entry(edits: Edits) -> None:
    assert verdicts(edits, stages.LEADER) - {Verdict.INCONCLUSIVE} == {Verdict.HOLDS}


def test_a_supporter_accepts_the_current_term_at_index_0() -> None:
    parts = parts_with("lab13", previous_term("term if index else self.term"))
    assert ladder_of("lab13", "CompactStore").steps[0].run(parts).verdict is Verdict.HOLDS


@pytest.mark.parametrize("edits", [previous_term("-1"), last_term("2")], ids=["real entry", "beats a real log"])
def test_a_wrong_term_that_matters_is_a_violation(edits: Edits) -> None:
    assert Verdict.BROKEN in verdicts(edits, stages.LEADER)


@pytest.mark.parametrize(
    ("part", "step", "edits", "expected"),
    [
        ("Leader", 5, {"self.committed, index, term,": "self.committed, index + 1, term,"}, "n2 and n3 rejected n1's"),
        ("Leader", 6, previous_term("-1") | {"= max(self.match_index[follower] + 1,": "= max(2,"}, "success=False"),
        ("Leader", 7, {"self.entries.last_index, self.entries.last_term))": "0, 0))"}, "granted=False"),
        ("Store", 1, previous_term("term if index else -1"), "prev_log_index=0, prev_log_term=-1"),
        ("Store", 1, last_term("-1"), "last_log_index=0, last_log_term=-1"),
    ],
)
def test_a_failing_step_shows_the_rejections(part: str, step: int, edits: Edits, expected: str) -> None:
    result = ladder_of("lab13", part).steps[step - 1].run(parts_with("lab13", edits))
    assert result.verdict is Verdict.BROKEN
    assert any(" rejected " in line and expected in line for line in result.steps), result.steps
    assert "were replying" not in result.headline
