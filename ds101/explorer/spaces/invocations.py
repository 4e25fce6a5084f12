"""The moves in which a client sends its next request.

Other moves depend only on the component that makes them. An invocation also depends on whether its target is down and,
if states record the history, on how many calls the other clients have finished. It therefore has a cache of its own.
"""

from collections.abc import Sequence

from ds101.explorer.message_table import MessageTable
from ds101.explorer.spaces.components import ClientComponent, NodeComponent
from ds101.explorer.spaces.steps import Move, Step


class Invocations:
    """The invocations of all clients of a state space."""

    def __init__(
        self,
        nodes: Sequence[NodeComponent],
        clients: Sequence[ClientComponent],
        messages: MessageTable,
        records_history: bool,
    ) -> None:
        self._nodes = {node.table.name: node for node in nodes}
        self._clients = clients
        self._messages = messages
        self._records_history = records_history
        self._moves: dict[tuple[int, int, bool, tuple[int, ...]], Move] = {}

    def enabled(self, fields: Sequence[int]) -> list[Move]:
        """Return the next invocation of each client that has a call left and is not waiting for a reply."""
        moves = []
        for component in self._clients:
            local = fields[component.position]
            if component.client.locals[local].waiting:
                continue
            call = component.client.call(local)
            if call is None:
                continue
            target = self._nodes[call.node]
            is_refused = fields[target.position] in target.table.down
            finished_calls = self._finished_calls(fields)
            key = (component.position, local, is_refused, finished_calls)
            if key not in self._moves:
                self._moves[key] = self._invoke(component, local, is_refused, finished_calls)
            moves.append(self._moves[key])
        return moves

    def _finished_calls(self, fields: Sequence[int]) -> tuple[int, ...]:
        """Return how many calls each client has finished, which tells a history which calls precede a new one."""
        if not self._records_history:
            return ()
        return tuple([other.client.locals[fields[other.position]].ended for other in self._clients])

    def _invoke(
        self, component: ClientComponent, local: int, is_refused: bool, finished_calls: tuple[int, ...]
    ) -> Move:
        """Build the move that sends a request. A call to a crashed node fails immediately."""
        client = component.client
        step = Step("invoke", component.position)
        request = self._messages.number_of(client.request(local))
        assert request is not None
        waiting = client.invoked(local, finished_calls)
        if is_refused:
            return component.move(step, local, client.ended(waiting, "fail", None), ())
        return component.move(step, local, waiting, (request,))
