"""The situations that the adversaries aim at, and how to recognize each one in a run."""

from __future__ import annotations

from ds101.history import requests_in
from ds101.labs.lab14.given import Get, Move, is_reply, shard_of
from ds101.labs.stages import Aim
from ds101.trials import Run


def _has_replied_through_two_nodes(run: Run) -> bool:
    return len({operation.node for operation in run.history if is_reply(operation.reply)}) >= 2


def _has_read_a_moved_shard(run: Run) -> bool:
    moves = [move for move in requests_in(run.history, Move, is_reply) if move.ended is not None]
    reads = [read for read in run.history if isinstance(read.request, Get) and is_reply(read.reply)]
    return any(
        shard_of(read.request) == move.request.shard and read.began >= (move.ended or 0.0)
        for move in moves
        for read in reads
    )


TWO_SERVERS = Aim("two different nodes answered requests", _has_replied_through_two_nodes)
MOVED_SHARD_READ = Aim("a shard was read after it had moved", _has_read_a_moved_shard)
