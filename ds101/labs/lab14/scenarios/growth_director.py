"""The adversary for a node that keeps a record of each message that arrives after its command has been compacted."""

from ds101.labs.lab14.given import Put
from ds101.labs.lab14.scenarios.blind_director import BlindDirector
from ds101.labs.lab14.scenarios.systems import WINDOW
from ds101.trials.scripts.script import AwaitReplies, Wait

MEASUREMENT_INTERVAL = 3  # In requests. The copies may shift the compactions, so the early peak must not be missed.


class GrowthDirector(BlindDirector):
    """The adversary that delivers late copies of the messages of the first requests, and injects no other fault."""

    def _attack(self) -> None:
        self._put(1)
        self._do(Wait(self._unit))
        # The election is not replayed. That could start another one, and a leader's state is larger than a follower's.
        elected_at = self._latest_send
        for number in range(2, WINDOW + 1):
            self._put(number)
            if number % MEASUREMENT_INTERVAL == 0:
                self._measure()
        self._do(Wait(self._unit))
        self._measure()
        for sender in self._nodes:
            for receiver in self._nodes:
                self._replay_since(elected_at, sender, receiver, WINDOW)
        self._do(Wait(self._unit))
        # A node may keep the copies until its next compaction.
        for number in range(WINDOW + 1, 2 * WINDOW + 1):
            self._put(number)
        self._do(Wait(self._unit))
        self._measure()

    def _put(self, number: int) -> None:
        server = self._player.leader or self._nodes[0]
        write = self._send(Put("ada", number, "x", f"{number:05}"), [server])
        self._do(AwaitReplies(self._unit))
        if write.answered_at is None:
            self._insist([write], self._nodes)
