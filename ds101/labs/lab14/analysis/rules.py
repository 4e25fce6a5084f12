"""The rules that make up the lab's properties."""

from ds101.checks.result import Requirement

ONE_ORDER = Requirement(
    "Every Reply fits one order of the requests, in which each is executed once, before its first Reply.",
    "Which acknowledged write is missing, or which request took effect twice? What did the node that sent the wrong "
    "Reply know at that moment, and what had a majority stored?",
)
SAME_REPLY = Requirement(
    "Until a client sends its next request, every Reply to its write has the same value.",
    "Any Reply can be lost. Where does the store keep the result of a client's latest write, and does that record go "
    "wherever the data goes?",
)
MAJORITY_REPLIES = Requirement(
    "A majority that is running and connected replies within 60 s, even if all other nodes are unreachable.",
    "What is each node waiting for, and who will send it again if it was lost? Does a node resume its unfinished work "
    "after a restart or a change of leader? Does a retry get a Reply too?",
)
REPLIES_AFTER_FAULTS = Requirement(
    "Once all faults have ended, the store replies within 60 s.",
    "Which message was lost or overtaken, and who will send it again? Does a node resume its unfinished work after a "
    "restart or a change of leader?",
)
