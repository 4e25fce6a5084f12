"""The tactics of a short trial that leaves many requests unanswered, and then insists on all of them.

A node may remember a request that it could not complete, and ignore the retries. That shows only if the same node leads
again, so the audit usually goes to an earlier leader.
"""

from dataclasses import replace

from ds101.trials.adversary.base_director import Group
from ds101.trials.adversary.director import Director
from ds101.trials.scripts.script import Connect


class RetryDirector(Director):
    """The director that cuts off every leader, and audits each client's latest request."""

    def play(self) -> None:
        """Direct the whole trial."""
        self._style = replace(
            self._style,
            reigns=self._random.choice((1, 2, 2, 2, 3)),
            ends_with_replay=False,
            serve=0.7,
            cut_off=1.0,
            max_requests_when_cut_off=3,
            duel=0.0,
        )
        super().play()

    def _cut_off(self, leader: str, group: Group) -> None:
        super()._cut_off(leader, group)
        for request in self._clients.unanswered():
            if self._chance(0.3):  # A follower may remember a request too.
                self._clients.retry(self._random.choice(self._nodes), request)

    def _audit(self, is_first: bool) -> None:
        if not is_first:
            return
        favorite = self._random.choice(self._leaders[:-1] or self._nodes)
        if self._chance(0.7):  # The favorite loses its uncommitted entries, and it can win the next election.
            self._bring_up_to_date(self._nodes)
        group = self._nodes if self._chance(0.3) else self._bare_majority(favorite, without=self._leaders[-1])
        self._do(Connect(group))
        leader = self._campaign(favorite, group)
        unanswered = self._clients.unanswered()
        # The retries come one at a time and before any new request, whose entry could complete them.
        for request in self._random.sample(unanswered, len(unanswered)):
            if request.answered_at is None and not self._player.is_stalled:
                self._insist([self._clients.retry(self._player.leader or leader, request)], group)
        if not self._player.is_stalled:
            self._insist(self._clients.read_acknowledged_keys(self._player.leader or leader), group)
