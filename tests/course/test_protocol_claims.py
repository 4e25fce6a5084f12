"""Every protocol that a chapter presents as correct works at every size and under every fault that its text allows.

The claims and their checks are in `tests/support/protocol_claims/`.
"""

import re
import tomllib

import pytest
from chapter_protocols import cells_of, load_chapter
from paths import ROOT
from protocol_claims import CLAIMS

from ds101 import Node

UNCHECKED_EXERCISES = {"CarefulClient"}  # It needs real servers.
# The classes that have no claim of their own, and that no class with a claim inherits from.
SHOWN_TO_FAIL = {
    "01": "PatientBully Seller",
    "03": "General",
    "04": "TotalFirst IdFirst",
    "05": "Register FullStock BusyRegister Friend Member EagerReplica",
    "06": "Desk MaxDesk OneAckBoard",
    "08": "CarelessVoter",
    "09": "DualWrite InvalidatingServer",
    "10": "Bank Gateway StrictLedger",
    "12": "ShoppingList",
    "13": "RingServer",
    "14": "HastyBank ImpatientParticipant",
    "15": "Unanimous",
}
CHECKED_WITH_ANOTHER_CLASS = {
    "03": "Ada",
    "06": "Store CasStore",
    "09": "FileCache",
    "12": "ListServer",
    "14": "Participant",
}
PROMISE_NOTHING = {  # These play a part in a scene, or show a cost.
    "00": "Greeter",
    "02": "Worker",
    "03": "OrderDesk Customer",
    "04": "Phone Payroll PacedPayroll",
    "05": "Clock",
    "08": "Ada",
    "09": "RoundRobin LeastBusy Dedicated EdgeCache",
    "10": "Router Phone TracingGateway",
    "11": "Adder",
    "13": "Server Customer ModuloServer",
    "14": "Ada OverdrawingAda",
}
LONG_SEARCHES = ("EarlyVoter", "MyHouse")  # It takes seconds to find their planted bugs.
CASES = [
    pytest.param(claim, size, id=f"{claim}-{size}{'-sampled' if size in claim.sample else ''}")
    for claim in CLAIMS
    for size in claim.sizes
]
each_claim = pytest.mark.parametrize("claim", CLAIMS, ids=str)


@each_claim
def test_the_chapter_makes_the_claim(claim):
    text = re.sub(r"\s+", " ", " ".join(text for _, text in cells_of(claim.chapter)))
    assert [quote.words for quote in claim.quotes if quote.words not in text] == []


@each_claim
def test_the_sample_has_only_claimed_sizes(claim):
    assert set() < set(claim.sample) <= set(claim.sizes)


@pytest.mark.in_ci("sampled")
@pytest.mark.sample(len(CASES))
@pytest.mark.parametrize(("claim", "size"), CASES)
def test_the_protocol_tolerates_the_claimed_faults(claim, size, count, soak_seed):
    assert claim.verdict(size, count(12, 200), soak_seed, bug={})


@pytest.mark.in_ci(*(str(claim) for claim in CLAIMS if claim.protocol not in LONG_SEARCHES))
@pytest.mark.sample(len(LONG_SEARCHES))
@each_claim
def test_the_check_finds_a_bug(claim):
    # An inconclusive result raises an exception.
    assert not all(claim.verdict(size, 200, seed=1, bug=claim.bug) for size in claim.sample)


def test_every_exercise_has_a_claim_or_is_listed_as_unchecked():
    files = ROOT.glob("tests/course/exercises/*.toml")
    exercises = {name for file in files for name in tomllib.loads(file.read_text(encoding="utf-8"))["exercises"]}
    assert exercises - {claim.protocol for claim in CLAIMS} == UNCHECKED_EXERCISES


@pytest.mark.parametrize("number", sorted(source.name[:2] for source in ROOT.glob("course/source/[0-9][0-9]-*.md")))
def test_every_node_class_has_a_claim_or_a_reason_to_have_none(number):
    chapter = load_chapter(number, {})
    claimed = [getattr(chapter, claim.protocol) for claim in CLAIMS if claim.chapter == number]
    covered = {base for protocol in claimed for base in getattr(protocol, "__mro__", ())}
    classes = [value for value in vars(chapter).values() if isinstance(value, type) and issubclass(value, Node)]
    unclaimed = {node.__name__ for node in classes if node.__module__ == chapter.__name__ and node not in covered}
    lists = (SHOWN_TO_FAIL, CHECKED_WITH_ANOTHER_CLASS, PROMISE_NOTHING)
    assert unclaimed == {name for names in lists for name in names.get(number, "").split()}
