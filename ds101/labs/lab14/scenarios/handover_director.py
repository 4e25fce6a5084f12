"""The adversary for a move that only one node of a group has accepted, and for the requests that a move leaves behind.

Cutting a node off before a move does not test a design without a leader, because such a node never gets past its first
phase. This director lets that phase succeed, and loses only the messages that contain the move or the shard's data.
"""

from ds101.labs.lab14.given import Get, Move, Put
from ds101.labs.lab14.scenarios.shard_director import ShardDirector
from ds101.labs.lab14.scenarios.systems import administrator_of, keys_of
from ds101.trials.scripts.script import Lose, LoseValue, Separate, Timers, Wait
from ds101.trials.scripts.script_player import Request

VALUE = "before the move"


class HandoverDirector(ShardDirector):
    """The adversary in one trial with a single move."""

    def _attack(self) -> None:
        shard = next(iter(self._moves))
        self._keys[shard] = keys_of(shard)[:1]
        source = self._owner(shard)
        target = self._random.choice([group for group in self._groups if group != source])
        superseded = self._write_and_move_on(shard, source)
        self._put(shard, source, VALUE)
        if self._known.trials % 2:
            self._accept_shard_alone(shard, target)
        else:
            self._accept_move_alone(shard, source, target)
        if self._finish_move(shard):
            self._audit(self._groups[target], self._keys[shard], write_chance=0)
            self._ask(superseded, self._groups[target])
            self._do(Wait(self._unit / 4))
        self._audit_shard(shard)

    def _write_and_move_on(self, shard: int, source: str) -> Request:
        """Return a write to a shard, whose client has since made a request for another shard of the same group."""
        write = self._put(shard, source, "superseded")
        key = keys_of(self._random.choice(self._other_shards(source, shard)))[0]
        message = Put(write.client, 2, key, "elsewhere") if self._chance(0.8) else Get(write.client, 2, key)
        members = self._groups[source]
        self._complete(self._send(message, members), members)
        return write

    def _accept_move_alone(self, shard: int, source: str, target: str) -> None:
        """Let one node of the source accept the move, and then write both at the target and at the node's peers."""
        node = self._busiest(self._groups[source])
        administrator = administrator_of(shard)
        self._do(LoseValue(administrator))
        self._moves[shard].append(self._send(Move(administrator, 1, shard, target), [node]))
        self._speak_alone(node, administrator, source, target)
        self._put(shard, source, "at the source")
        self._read(self._groups[target], self._key(shard))
        self._do(Wait(self._unit / 4))

    def _accept_shard_alone(self, shard: int, target: str) -> None:
        """Let one node of the target accept the shard, and then finish the move without that node."""
        source = self._owner(shard)
        self._cut_off(self._groups[target])
        self._begin_move(shard, target)
        members = self._groups[target]
        self._await_text(VALUE, members)
        self._heal()
        self._do(LoseValue(VALUE))
        receivers = self._await_text(VALUE, members)  # The target may have to ask for the data.
        node = self._busiest(receivers or members)
        self._sent.clear()
        for sender in self._groups[source]:
            self._release(VALUE, sender, node)
        self._speak_alone(node, VALUE, target, source)
        others = tuple(member for member in self._members([source, target]) if member != node)
        self._audit(others, self._keys[shard], write_chance=0)

    def _speak_alone(self, node: str, text: str, group: str, other_group: str) -> None:
        """Let a node whose round is being lost talk to the other group for a while, and then cut it off."""
        peers = tuple(member for member in self._groups[group] if member != node)
        self._await_text(text, peers)
        self._do(Separate((node,), peers))
        self._do(Timers((node, *self._groups[other_group])))
        self._do(Lose(()))
        for receiver in (node, *self._groups[other_group]):
            self._release(text, node, receiver)
        for sender in self._groups[other_group]:  # The node may confirm only a message that it has seen before.
            self._release(text, sender, node)
        self._do(Wait(self._unit))
        self._cut_off([node])
        self._do(Timers(self._nodes))

    def _put(self, shard: int, group: str, value: str) -> Request:
        members = self._groups[group]
        write = self._send(Put(self._new_guest(), 1, self._key(shard), value), members)
        self._complete(write, members)
        return write
