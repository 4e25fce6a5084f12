"""Held-out bugs in the reference solution of lab05."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab05",
        "wrong text: a post that was held back is delivered with the text of the latest arrival",
        {"ready[0].author, ready[0].text": "ready[0].author, post.text"},
        "no post twice",
    ),
    listed(
        "lab05",
        "author's entry skipped: a post does not wait for its author's earlier posts",
        {"for node, count in post.vector.items())": "for node, count in post.vector.items() if node != post.author)"},
        "no post twice",
    ),
    listed(
        "lab05",
        "entries overwritten: a received vector replaces what the node knew about the others",
        {
            "self.counts[node] = max(self.counts[node], count)": (
                "if node != self.me:\n                self.counts[node] = count"
            ),
        },
        "happened before, smaller vector",
    ),
]
