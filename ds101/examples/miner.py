"""Miners that add blocks to a chain and adopt the longest one, as in Bitcoin (Nakamoto 2008).

>>> from ds101 import Simulation
>>> with Simulation(Miner, n=4, seed=1) as world:
...     with world.partition(["n1", "n2"], ["n3", "n4"]):
...         world.wait(1)
...     world.wait(0.5)
...     max(world.state(node)["thrown_away"] for node in world.nodes)
20

A random delay takes the place of the proof-of-work puzzle that a real miner has to solve.
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

MINING_SECONDS = (0.0, 0.2)


class Chain(Message):
    """The sender's whole chain."""

    blocks: tuple[str, ...]


class Found(Timer):
    """The timer that fires when the miner finds a block."""


class Miner(Node):
    """A miner that extends the longest chain that it knows.

    Attributes:
        blocks: The miner's current chain.
        thrown_away: The largest number of blocks that it has discarded at once when switching to a longer chain.
    """

    def start(self) -> None:
        self.blocks: tuple[str, ...] = ()
        self.thrown_away = 0
        self.set_timer(Found(), after=MINING_SECONDS)

    @on(Found)
    def add(self, timer: Found) -> None:
        self.blocks = (*self.blocks, f"{self.id}, block {len(self.blocks)}")
        self.broadcast(Chain(self.blocks))
        self.set_timer(timer, after=MINING_SECONDS)

    @on(Chain)
    def compare(self, chain: Chain, _: str) -> None:
        if len(chain.blocks) > len(self.blocks):
            lost = len(set(self.blocks) - set(chain.blocks))
            self.blocks, self.thrown_away = chain.blocks, max(self.thrown_away, lost)
