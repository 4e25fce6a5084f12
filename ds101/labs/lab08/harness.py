"""The controller with which the student's servers are checked."""

from ds101.labs.lab08.given import FIRST, Configuration, GetConfiguration, Member
from ds101.model.messages import Message
from ds101.model.node import on


class Assign(Message):
    """A request to assign a shard to a server. The reply is a `Configuration`."""

    shard: int
    server: str

    __ds101_shown_as__ = ("assign", "shard", "server")


class ScriptedController(Member):
    """A controller that assigns shards on command, whether or not the result is balanced."""

    def start(self) -> None:
        self.number, self.owners = self.storage.get("latest", (0, [FIRST] * self.SHARDS))

    @on(Assign)
    def assign(self, request: Assign, operator: str) -> None:
        self.number, self.owners = self.number + 1, list(self.owners)
        self.owners[request.shard] = request.server
        self.storage["latest"] = (self.number, self.owners)
        self.reply(GetConfiguration(), operator)

    @on(GetConfiguration)
    def reply(self, _: GetConfiguration, sender: str) -> None:
        self.send(sender, Configuration(self.number, list(self.owners)))
