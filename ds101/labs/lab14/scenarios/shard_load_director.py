"""The adversary that lets many clients keep retrying at one shard, which is often moving at the same time."""

from ds101.labs.lab14.scenarios.shard_director import ShardDirector
from ds101.trials.adversary.base_director import MAX_STALLS
from ds101.trials.adversary.load_director import draw_load
from ds101.trials.scripts.script import Connect


class ShardLoadDirector(ShardDirector):
    """A director for which neither a move nor a request may wait until the other clients have stopped."""

    def _attack(self) -> None:
        if self._known.stalls >= MAX_STALLS:
            return
        shard = next(iter(self._moves))
        self._write_at_owner(shard)
        groups = [self._owner(shard)]
        is_moving = self._chance(0.7)
        if is_moving:
            groups.append(self._next_owner(shard))
        # Bare majorities need fewer clients to keep them busy.
        left_out = [self._random.choice(self._groups[group]) for group in dict.fromkeys(groups)]
        nodes = tuple(node for node in self._members(groups) if node not in left_out)
        step, are_reads = draw_load(self._random, len(nodes), self._round_trip)
        self._do(Connect(nodes))
        requests = []
        for is_read in are_reads:
            send = self._read if is_read else self._write
            requests.append(send([self._random.choice(nodes)], self._key(shard)))
        if is_moving:
            requests.append(self._begin_move(shard, groups[-1]))
        self._do(step)
        self._insist(requests, nodes)
