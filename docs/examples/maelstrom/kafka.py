#!/usr/bin/env python3
"""Replicated logs for the kafka workload. The nodes keep everything in the lin-kv service, so they may crash.

Each offset of a log is a key of its own in lin-kv. A node appends a message by creating the first such key that does
not exist yet. Choosing the offset and storing the message are a single step, so a log never has a hole that a poll
could skip.
"""

from typing import Any

from node import KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, Message, Node, RpcError

MAX_BATCH = 8  # messages per key in the reply to a poll
TIMEOUT = 5.0  # seconds

node = Node()
next_offsets: dict[str, int] = {}  # Every offset below this one is taken. The value may be stale, which costs retries.


def read(key: str) -> Any:
    """Return the value of a key in lin-kv, or None if the key does not exist."""
    try:
        return node.rpc("lin-kv", {"type": "read", "key": key}, TIMEOUT)["value"]
    except RpcError as error:
        if error.code != KEY_DOES_NOT_EXIST:
            raise
        return None


def compare_and_set(key: str, old: Any, new: Any) -> bool:
    """Set a key in lin-kv if it has the old value or does not exist, and return whether it was set."""
    try:
        node.rpc("lin-kv", {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True}, TIMEOUT)
    except RpcError as error:
        # After a timeout, the write may still happen. Retrying at another offset could then duplicate the message.
        if error.code != PRECONDITION_FAILED:
            raise
        return False
    return True


def append(key: str, message: Any) -> int:
    """Store a message at the first free offset of a log, and return that offset."""
    offset = next_offsets.get(key, 0)
    while not compare_and_set(f"log/{key}/{offset}", None, {"msg": message}):
        offset += 1
    next_offsets[key] = offset + 1
    return offset


def read_log(key: str, start: int) -> list[list[Any]]:
    """Return consecutive pairs of an offset and a message, beginning at an offset."""
    entries = []
    for offset in range(start, start + MAX_BATCH):
        stored = read(f"log/{key}/{offset}")
        if stored is None:
            break
        entries.append([offset, stored["msg"]])
    return entries


def commit(key: str, offset: int) -> None:
    """Advance the committed offset of a log, unless another consumer has already advanced it further."""
    while True:
        current = read(f"committed/{key}")
        if (current is not None and current >= offset) or compare_and_set(f"committed/{key}", current, offset):
            return


@node.on("send")
def send(request: Message) -> None:
    """Append a message to a log."""
    offset = append(request["body"]["key"], request["body"]["msg"])
    node.reply(request, {"type": "send_ok", "offset": offset})


@node.on("poll")
def poll(request: Message) -> None:
    """Return the next messages of several logs."""
    messages = {key: read_log(key, start) for key, start in request["body"]["offsets"].items()}
    node.reply(request, {"type": "poll_ok", "msgs": messages})


@node.on("commit_offsets")
def commit_offsets(request: Message) -> None:
    """Record how far a consumer has processed several logs."""
    for key, offset in request["body"]["offsets"].items():
        commit(key, offset)
    node.reply(request, {"type": "commit_offsets_ok"})


@node.on("list_committed_offsets")
def list_committed_offsets(request: Message) -> None:
    """Return the committed offset of each requested log that has one."""
    offsets = {key: read(f"committed/{key}") for key in request["body"]["keys"]}
    committed = {key: offset for key, offset in offsets.items() if offset is not None}
    node.reply(request, {"type": "list_committed_offsets_ok", "offsets": committed})


node.run()
