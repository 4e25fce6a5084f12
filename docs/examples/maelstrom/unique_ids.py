#!/usr/bin/env python3
"""The unique-ids workload: combine the node's name with a counter that survives crashes.

Writing to disk for every ID would be slow, so the node reserves a block of numbers at a time. After a restart, it skips
the rest of its last block.
"""

import os
import tempfile
import threading
from pathlib import Path

from node import Message, Node

BLOCK_SIZE = 1000

# Maelstrom provides no folder, but it never restarts a node either.
folder = Path(os.environ.get("DS101_NODE_FOLDER") or tempfile.mkdtemp())
limit_file = folder / "limit"

node = Node()
lock = threading.Lock()
limit = (
    int(limit_file.read_text(encoding="utf-8")) if limit_file.exists() else 0
)  # No number from here on has been used.
next_number = limit


def save(new_limit: int) -> None:
    """Replace the file atomically, so that a crash leaves either the old limit or the new one."""
    temporary = folder / "limit.tmp"
    with temporary.open("w", encoding="utf-8") as file:
        file.write(str(new_limit))
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(limit_file)  # To survive a power failure too, a program must then sync the folder.


@node.on("generate")
def generate(request: Message) -> None:
    """Reply with the next number, but only once the disk says that it may have been used."""
    global limit, next_number
    with lock:
        number = next_number
        if number == limit:
            save(limit + BLOCK_SIZE)
            limit += BLOCK_SIZE
        next_number = number + 1
    node.reply(request, {"type": "generate_ok", "id": f"{node.id}-{number}"})


node.run()
