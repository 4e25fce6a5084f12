"""A crash from the crash probe is final. tests/support/scenarios.py has the same test for crash points."""

import pytest

from ds101 import Simulation
from ds101.simulation.crash_probe import crash_probe
from tests.support.scenarios import Move, StubbornBank


@pytest.mark.parametrize("euros", [0, 10])
def test_a_handler_that_catches_a_probed_crash_stores_and_sends_nothing_more(euros):
    answers = iter([True])  # The probe asks for a crash at the first site only.
    token = crash_probe.set(lambda node, site: next(answers, False))
    try:
        world = Simulation(StubbornBank, n=1)
    finally:
        crash_probe.reset(token)
    world.send("n1", Move(euros))
    world.wait(1)
    assert world.condition("n1") == "crashed"
    assert not [event for event in world.trace if event.type == "Moved"]
    world.restart("n1")
    assert world.state("n1")["total"] == 1
