"""Held-out bugs in the reference solution of lab07."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab07",
        "renamed inside the loop: the first files are published before the others are written",
        {
            "        self.send(FILES, Rename(names, contents.task))": (
                "            self.send(FILES, Rename(names, contents.task))"
            ),
        },
        "nobody sees half a file",
    ),
    listed(
        "lab07",
        "assigned means finished: a task leaves the list when it is handed out",
        {"            self.left.append(task)\n": ""},
        "first map, then reduce",
    ),
    listed(
        "lab07",
        "waiting clients forgotten: the last Done notifies no client",
        {"self.hand_out(worker)\n        self.tell_clients()": "self.hand_out(worker)"},
        "a straggler holds up nobody",
    ),
]
