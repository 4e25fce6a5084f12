"""The live checks of lab02 and lab06 report real conflicts, and tolerate missing events."""

from itertools import combinations

import pytest

from ds101.errors import Mistake
from ds101.event import Event
from ds101.history import Operation
from ds101.labs.lab02.given import Done, Unknown
from ds101.labs.lab02.services import Fares
from ds101.labs.lab06.given import STORE
from ds101.labs.lab06.services import DepartureBoard
from ds101.labs.operating.service import Query, Service


def reply(number: int, charges: int) -> Event:
    body = {"number": number, "card": "ada", "charges": charges}
    return Event("", "deliver", number, "n2", 0, type="Reply", body=body)


def write(at: int, token: int, answer: str = "Written") -> list[Event]:
    client = {"client": f"ada.{at}"}
    body = {"text": "x", "token": token, **client}
    return [
        Event("", "deliver", at, STORE, 0, src=f"n{token}", type="Write", body=body),
        Event("", "send", at, STORE, 0, type=answer, body=client),
    ]


def violation(service: Service, *events: Event) -> list[str]:
    for event in events:
        service.observe(event)
    return list(service.violation)


@pytest.mark.parametrize("total", [1, 2, 3])
def test_an_unknown_outcome_accounts_for_at_most_one_charge(total):
    fares = Fares()
    for number, outcome in enumerate([Unknown(), Done("ada", total)], start=1):
        query = Query("ada", number, "ada", "charge")
        operation = Operation("ada", "n2", fares.call("n2", query).request, 0.0, 1.0, reply=outcome)
        fares.began(query, operation)
        fares.ended(query, operation)
    assert bool(fares.violation) == (total == 3)


def test_a_reader_gets_one_charge_at_a_time():
    fares = Fares()
    fares.call("n4", Query("you1", 1, "mine", "charge"))
    with pytest.raises(Mistake, match="still busy"):
        fares.call("n4", Query("you2", 1, "mine", "charge"))


def test_lost_charges_do_not_hide_a_repeated_one():
    later, earlier = violation(Fares(), reply(7, 1), reply(8, 3))
    assert "operation 8 brought the total of 'ada' to 3" in later
    assert "operation 7 brought the total of 'ada' to 1" in earlier


def test_a_stale_write_is_reported_with_the_newer_one():
    assert violation(DepartureBoard(), *write(1, token=2), *write(2, token=1)) == [
        "Stale write: At 2.0 s, the store accepted 'x' with token 1 from n1.",
        "At 1.0 s, the store accepted 'x' with token 2 from n2.",
    ]


@pytest.mark.parametrize(
    ("service", "events"),
    [
        (Fares, [reply(1, 1), reply(2, 2), reply(1, 1), reply(3, 3), reply(5, 1), reply(6, 2)]),
        (DepartureBoard, [*write(1, 1), *write(2, 2), *write(3, 1, "Refused"), *write(4, 2)]),
    ],
)
def test_missing_events_cause_no_false_alarm(service, events):
    for count in range(len(events) + 1):
        assert not any(violation(service(), *kept) for kept in combinations(events, count))
