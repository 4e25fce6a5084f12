"""Lab 12: habits that harm no election cost at most the point for term monotonicity."""

import pytest
from short_checks import limit_trials

from autograder.mutants import listed
from autograder.mutants.lab12 import ADOPT, COUNTING, MONOTONICITY, REQUEST, SEE_REPLY, SEE_VOTE, TIMEOUT
from ds101.labs import judge
from ds101.labs.lab12 import LAB
from ds101.labs.ladders.climb import climb

IS_CURRENT = 'self.role == "candidate" and vote.term == self.term'


@pytest.fixture
def short_search(monkeypatch, count):
    """Run only the first trials of each stage in CI. A habit shows in every election."""
    limit_trials(monkeypatch, count(12, None))


def waits_if(condition: str) -> dict[str, str]:
    """Return the edits that make a node reset its election timer for each `Vote` that meets a condition."""
    return {
        REQUEST: f"        self.answered = set()\n{REQUEST}",
        SEE_VOTE: f"{SEE_VOTE}        if {condition}:\n"
        "            self.answered.add(voter)\n"
        "            self.await_leader()\n",
    }


def adopts_in_memory(term: str) -> str:
    """Return the lines that adopt a higher term and reset the election timer, but store nothing."""
    return (
        f"        if {term} > self.term:\n"
        f"            self.term, self.voted_for = {term}, None\n"
        "            self.step_down()\n"
        "            self.await_leader()\n"
    )


# Each habit has its edits of the reference solution, and the properties that it fails.
HABITS: dict[str, tuple[dict[str, str], set[str]]] = {
    "waits for each voter": (waits_if(f"{IS_CURRENT} and voter not in self.answered"), set()),
    "waits for each grant": (waits_if(f"{IS_CURRENT} and vote.granted and voter not in self.votes"), set()),
    "waits for stale votes too": (waits_if('self.role == "candidate" and voter not in self.answered'), set()),
    "waits for duplicates too": (waits_if(IS_CURRENT), {COUNTING, TIMEOUT}),
    "forgets the terms of replies": (
        {SEE_VOTE: adopts_in_memory("vote.term"), SEE_REPLY: adopts_in_memory("reply.term")},
        {MONOTONICITY},
    ),
    "stores a term only with a vote": ({ADOPT: "            self.term, self.voted_for = term, None\n"}, {MONOTONICITY}),
}


@pytest.mark.usefixtures("short_search")
@pytest.mark.in_ci("waits for stale votes too", "stores a term only with a vote")
@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize("habit", HABITS)
def test_a_habit_fails_only_the_properties_that_it_endangers(habit: str) -> None:
    edits, expected = HABITS[habit]
    report = judge("lab12", *listed("lab12", habit, edits).parts(), worlds=frozenset({"simulation"}))
    assert report.broken == expected, report.text()


@pytest.mark.parametrize("habit", ["waits for each voter", "stores a term only with a vote"])
def test_a_harmless_habit_passes_every_step(habit: str) -> None:
    edits, _ = HABITS[habit]
    parts = LAB.parts_among(listed("lab12", habit, edits).parts())
    for ladder in LAB.ladders:
        assert climb(LAB, ladder, parts).is_complete, ladder.part


@pytest.mark.usefixtures("short_search")
@pytest.mark.extended
@pytest.mark.slow
def test_the_leader_of_lab13_may_wait_for_each_voter_and_forget_the_term_of_a_refusal() -> None:
    campaign = '        self.role, self.votes = "candidate", {self.id}\n'
    waits = waits_if(f"{IS_CURRENT} and voter not in self.answered")[SEE_VOTE]
    forgets = adopts_in_memory("vote.term").replace("step_down", "follow")
    edits = {campaign: f"{campaign}        self.answered = set()\n", SEE_VOTE: forgets + waits}
    report = judge("lab13", *listed("lab13", "both habits", edits).parts(), only="Leader")
    assert report.points == sum(prop.points for prop in report.asked), report.text()
