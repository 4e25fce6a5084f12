"""The adversary for a node that keeps something from each change of leader, such as the clients that were waiting."""

from ds101.labs.lab14.scenarios.blind_director import BlindDirector, StalledError
from ds101.labs.lab14.scenarios.systems import REPAIR_TIME, WINDOW, ordinary_request
from ds101.trials.scripts.script import AwaitReplies, Connect, Wait
from ds101.trials.scripts.script_player import Request

REQUESTS = 7 * WINDOW
CLIENTS = ("ada", "bob", "cy")  # More clients would raise the early peak, and fewer would need more takeovers.
# The first window has enough takeovers to show what a correct node keeps, but too few for a leak to raise its peak.
EARLY_TAKEOVERS = 3
LATE_INTERVAL = 10  # In the last window, the leader changes once in this many rounds of requests.
MAX_MESSAGES = 20_000  # A talkative design gets fewer takeovers, so that its run stays within the limit on events.


class ChurnDirector(BlindDirector):
    """The adversary that cuts off one leader after another, each time as soon as all clients have sent a request."""

    def _attack(self) -> None:
        self._server = self._nodes[0]
        for last in range(len(CLIENTS), REQUESTS + 1, len(CLIENTS)):
            numbers = range(last - len(CLIENTS) + 1, last + 1)
            requests = [self._send(ordinary_request(number, CLIENTS), [self._server]) for number in numbers]
            is_late = last > REQUESTS - WINDOW
            is_measured = last <= WINDOW or is_late
            is_due = last % LATE_INTERVAL == 0 if is_late else last > WINDOW - EARLY_TAKEOVERS * len(CLIENTS)
            if is_due and len(self._sent) < MAX_MESSAGES:
                self._take_over(requests, is_measured)
            else:
                self._do(AwaitReplies(self._unit))
                self._serve(requests, self._nodes)
            if is_late and is_due:  # A correct node may need a moment to catch up, or to finish abandoned attempts.
                self._do(Wait(REPAIR_TIME))
            if is_measured:
                self._measure()

    def _take_over(self, requests: list[Request], is_measured: bool) -> None:
        """Isolate the leader before it can reply, let the others complete the requests, and bring it back."""
        leader = self._busiest(self._nodes)
        self._do(Wait(self._up_to(self._round_trip / 2)))
        self._do(Connect((leader,)))
        if leader != self._server:  # The server may only forward requests.
            for request in requests:
                self._ask(request, [leader])
        self._do(Wait(self._round_trip))
        if is_measured:  # A state peaks while requests are pending.
            self._measure()
        self._serve(requests, tuple(node for node in self._nodes if node != leader))
        self._heal()  # This also releases the leader's timers, which are late while clients insist elsewhere.
        self._do(Wait(self._unit / 2))

    def _serve(self, requests: list[Request], nodes: tuple[str, ...]) -> None:
        """Let one client find a node that replies, and send the other clients there."""
        waiting = [request for request in requests if request.answered_at is None]
        self._insist(waiting[:1], nodes)
        self._server = self._player.leader or self._server
        for request in waiting[1:]:
            self._ask(request, [self._server])
        self._do(AwaitReplies(self._unit))
        self._insist(waiting, nodes)
        if any(request.answered_at is None for request in waiting):
            raise StalledError
