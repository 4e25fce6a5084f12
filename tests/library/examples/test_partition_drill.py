"""The run on real processes that ends chapter 11. `tests/course/exercises/11.toml` tests the simulated check."""

import pytest

from ds101 import Cluster, Simulation
from ds101.examples.board import OnePrimary, Terminal
from ds101.examples.partition_drill import partition_and_heal


@pytest.mark.cluster
def test_a_consistent_store_survives_on_real_processes(capsys):
    with Cluster(OnePrimary, n=3) as world:
        partition_and_heal(world)
    *_, cut_off, healed, verdict = capsys.readouterr().out.splitlines()
    assert cut_off.endswith("cem at n3: read, no reply")
    assert healed.endswith("cem at n3: read C3")
    assert verdict.startswith("✓ Solved")


def test_a_store_that_gives_stale_replies_is_rejected(capsys):
    with Simulation(Terminal, n=3, seed=1) as world:
        partition_and_heal(world)
    assert "✗ Not solved: Cem read gate B2 at n3, but Ada had already changed it to C3" in capsys.readouterr().out
