"""The adversary for a node that misses some commands, and that no client's request ever prompts to catch up."""

from ds101.labs.lab14.scenarios.blind_director import BlindDirector
from ds101.labs.lab14.scenarios.systems import MEASUREMENT_INTERVAL, REPAIR_TIME, WINDOW, ordinary_request
from ds101.trials.scripts.script import AwaitReplies, Connect, Restart, Wait
from ds101.trials.scripts.script_player import Request

# A design may keep a whole window of commands, so a node has to miss its compaction for much longer than that.
REQUESTS = 4 * WINDOW
# In whole requests. The trials take turns, and each has a short and a long outage. The longest outlasts a compaction.
OUTAGE_LENGTHS = ((1, 30, 0, 3), (0, 3, 1, 30))
CLIENT_TIMEOUT = 3  # In units. A client that turned to another node sooner could prompt it to catch up.


class GapDirector(BlindDirector):
    """The adversary whose clients stay with one node, while each of the others is cut off once."""

    def _attack(self) -> None:
        self._server = self._random.choice(self._nodes)
        self._number = 0
        self._serve_and_measure(wait=0.0)
        others = [node for node in self._nodes if node != self._server]
        self._random.shuffle(others)
        lengths = OUTAGE_LENGTHS[self._known.trials % len(OUTAGE_LENGTHS)]
        for node, length in zip(others, lengths, strict=False):
            self._cut_off(node, length)
        self._serve(REQUESTS - WINDOW - self._number)
        self._serve_and_measure(wait=REPAIR_TIME)

    def _cut_off(self, node: str, length: int) -> None:
        """Isolate a node from a random point of one request until `length` more have completed."""
        request = self._begin()
        self._do(Wait(self._up_to(2 * self._round_trip)))
        self._do(Connect((node,)))
        give_up_at = self._player.world.now + CLIENT_TIMEOUT * self._unit
        while request.answered_at is None and self._player.world.now < give_up_at:
            self._do(Wait(self._round_trip))
        self._finish(request)
        self._serve(length)
        self._do(Wait(self._round_trip))  # A design may announce its decision after the reply.
        if self._chance(0.25):
            self._do(Restart(node))
        self._do(Connect(self._nodes))
        self._serve(2)

    def _serve_and_measure(self, wait: float) -> None:
        """Serve a window of requests, and ask all nodes for their size at regular intervals."""
        for _ in range(WINDOW // MEASUREMENT_INTERVAL):
            self._serve(MEASUREMENT_INTERVAL)
            self._do(Wait(wait))
            self._measure()
        self._serve(WINDOW % MEASUREMENT_INTERVAL)

    def _serve(self, count: int) -> None:
        for _ in range(count):
            request = self._begin()
            self._do(AwaitReplies(CLIENT_TIMEOUT * self._unit))
            self._finish(request)

    def _begin(self) -> Request:
        self._number += 1
        return self._send(ordinary_request(self._number), [self._server])

    def _finish(self, request: Request) -> None:
        """Turn to the other nodes if the usual one has not replied, which also ends any outage."""
        if request.answered_at is None:
            first = self._nodes.index(self._server)
            self._insist([request], self._nodes[first:] + self._nodes[:first])
            self._server = self._player.leader
