"""Held-out bugs in the reference solution of lab10."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab10",
        "only newer values acknowledged: a node that already has the tag does not reply",
        {
            "self.keep(keep.key, keep.tag, keep.value)\n        self.send(node, Kept(keep.op))": (
                "if keep.tag > self.newest(keep.key)[0]:\n"
                "            self.keep(keep.key, keep.tag, keep.value)\n"
                "            self.send(node, Kept(keep.op))"
            ),
        },
        "a majority serves",
    ),
    listed(
        "lab10",
        "first phase never closed: a late Found starts the second phase again",
        {"self.found.pop(op).values()": "self.found[op].values()"},
        "linearizable",
    ),
    listed(
        "lab10",
        "replaced values return: a merge adds every sibling that the node does not hold",
        {"if not covers(seen, dot)}": "if dot not in mine}"},
        "what was replaced is gone",
    ),
]
