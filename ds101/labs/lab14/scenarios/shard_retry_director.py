"""The adversary that leaves requests unanswered while their shard moves, and then insists on all of them."""

from ds101.labs.lab14.scenarios.shard_director import ShardDirector
from ds101.trials.scripts.script import Timers, Wait


class ShardRetryDirector(ShardDirector):
    """A director whose audit often finds the shard and the leadership back where the requests first arrived."""

    def _attack(self) -> None:
        shard = next(iter(self._moves))
        home = self._owner(shard)
        away = self._next_owner(shard)
        self._write_at_owner(shard)
        group = self._random.choice((home, home, away))
        leader = self._hold_up(group)
        self._use(shard, home)
        move = self._begin_move(shard, away)
        for owner in (home, home, away):
            self._do(Wait(self._up_to(self._round_trip)))
            self._use(shard, owner)
        self._do(Wait(self._unit / 3))
        is_deposed = self._chance(0.6)
        if is_deposed:
            self._cut_off([leader])
            self._do(Timers(self._nodes))
            self._write_other_shard(group, shard)
        self._heal()
        self._do(Wait(self._unit / 2))
        if is_deposed:
            self._reinstate(leader, group, shard)
        if self._chance(0.7):
            self._complete(move, self._nodes)
            if self._finish_move(shard):
                self._begin_move(shard, home)
                self._finish_move(shard)
        for request in self._clients.unanswered():
            self._ask(request, self._nodes)
            self._complete(request, self._nodes)
            self._insist([request], self._nodes)
        self._audit_shard(shard)

    def _reinstate(self, leader: str, group: str, shard: int) -> None:
        """Give a former leader time to take over, by postponing the other timers of its group."""
        self._do(Timers(tuple(node for node in self._nodes if node == leader or node not in self._groups[group])))
        self._write_other_shard(group, shard)
        self._do(Wait(1.5 * self._unit))
        self._heal()
