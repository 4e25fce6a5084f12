"""The check of the node that answers pings in chapter 00."""

from functools import partial

from ds101.checks.result import CheckResult, broken, holds
from ds101.examples.exercise import Outcome, simulate
from ds101.history import Call
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation


def answers_a_ping(responder: type[Node], ping: type[Message], pong: type[Message]) -> Outcome:
    """Check that a node replies to the chapter's `Ping` with its `Pong`."""

    def send_ping(world: Simulation) -> CheckResult:
        (call,) = world.run({"c1": [Call("n1", ping())]})
        if call.outcome != "ok":
            return broken("You sent n1 a `Ping`, but it did not reply with a `Pong`.", about=call)
        if call.reply != pong():
            return broken(f"n1 replied with `{call.reply}`, but it should have replied with `Pong()`.", about=call)
        return holds("You sent n1 a `Ping`, and it replied with a `Pong`.")

    return simulate(partial(Simulation, responder, n=1, seed=1), send_ping)
