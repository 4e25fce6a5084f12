"""The reader of chapter 07 operates their store, on real processes or in the website's simulation."""

import pytest
from survivors import wait_until

from ds101.examples.board import Gate, OnePrimary
from ds101.examples.simulated_board import with_passengers
from ds101.labs import operate


@pytest.mark.cluster
def test_the_panel_reports_the_gate_that_a_restarted_primary_has_lost(start_panel):
    panel = start_panel(operate("07", OnePrimary).panel)
    wait_until(lambda: panel.answer("n2", "gate", "B2")[0] == "served")
    assert not panel.summary()["violation"]
    panel.handle({"act": ["crash", "n1"]})
    panel.handle({"act": ["restart", "n1"]})
    wait_until(lambda: panel.summary()["violation"])
    assert "A1" in panel.summary()["violation"][0]


def test_the_simulated_passengers_keep_reading_through_crashes():
    with with_passengers(OnePrimary) as world:
        world.wait(0.2)
        world.crash("n1")
        world.crash("n5")
        world.wait(0.2)
        world.restart("n1")
        world.wait(0.2)
        gates = [call.reply.gate for call in world.history if isinstance(call.reply, Gate)]
    assert (gates[0], gates[-1]) == ("B2", "A1")
