"""The README's space-time diagram, which the library draws from a real run.

`make pictures` draws it again, into `course/images`. Its times are measured, so they differ a little from run to run.
Look at it before you commit.
"""

import sys
from pathlib import Path

from ds101 import Cluster, Message, Node, Trace, on


class Move(Message):
    euros: int


class Moved(Message):
    total: int


class Bank(Node):
    def start(self):
        self.moved = 0

    @on(Move)
    def move(self, request, sender):
        self.moved += request.euros
        self.send(sender, Moved(self.moved))


def the_reply_that_never_came() -> Trace:
    """A lost reply, and a retry that executes the request a second time."""
    with Cluster({"bank": Bank}) as world:
        ada = world.client("ada")
        world.drop(Moved, "bank", "ada")
        ada.call("bank", Move(10), timeout=0.1, retries=1)
    return world.trace


def main(folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / "the-reply-that-never-came.svg"
    path.write_text(the_reply_that_never_came().svg(), encoding="utf-8")
    print(f"drew {path}")


if __name__ == "__main__":
    main(Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).parent.parent / "images")
