"""The box office, which students operate once their store works."""

from typing import Any

from ds101.history import Call
from ds101.labs.lab13.analysis.checks import STORE_MODEL
from ds101.labs.lab13.given import NotLeader, Request, is_reply
from ds101.labs.services.raft import RaftService
from ds101.labs.services.service import Query
from ds101.labs.services.stores import BoxOffice
from ds101.model.node import Node


class ReplicatedBoxOffice(RaftService, BoxOffice):
    """Five Raft nodes, whose clients look for the leader."""

    title = "Mara's box office"
    caption = "Log (solid: committed, ?: read)"
    fails_over = True
    refusals = (NotLeader,)
    model = STORE_MODEL

    def call(self, node: str, query: Query, /) -> Call:
        return Call(node, Request(*query))

    def is_served(self, reply: Any, _: Any, /) -> bool:
        return is_reply(reply)

    def growth_advice(self, part: type[Node], /) -> str:
        if any(base.__name__ == "CompactStore" for base in part.__mro__):
            return ""
        return "The log of a Store only grows. In Task 4, you will compact it."


SERVICES = dict.fromkeys(("Store", "CompactStore"), ReplicatedBoxOffice)
