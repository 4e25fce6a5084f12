"""The messages that wait for a step of a walk, and the names by which a script refers to them."""

from collections import defaultdict

from ds101.simulation.envelope import Envelope
from ds101.trials.scripts.script import Deliver

Kind = tuple[str, str, str, int]  # The sender, the receiver, the type and the request that led to the message.


class UndeliveredMessages:
    """The messages between nodes that have been sent during a walk.

    A step cannot name a message by the number of its send event, which changes whenever shrinking removes an earlier
    step. The request that led to the message stays the same, and the message's age usually does.

    Attributes:
        waiting: The undelivered messages that a director may still choose, oldest first.
        request: The number of the request to which the next messages belong, or 0.
    """

    def __init__(self) -> None:
        self.waiting: list[Envelope] = []
        self.request = 0
        self._kinds: dict[Envelope, Kind] = {}
        self._sent = defaultdict[Kind, list[Envelope]](list)

    def add(self, envelope: Envelope) -> None:
        """Keep a message that a node has just sent."""
        kind = (envelope.src, envelope.dst, envelope.type, self.request)
        self._kinds[envelope] = kind
        self._sent[kind].append(envelope)
        self.waiting.append(envelope)

    def step_for(self, envelope: Envelope) -> Deliver:
        """Return the step that delivers a message."""
        kind = self._kinds[envelope]
        return Deliver(*kind, age=self._sent[kind][::-1].index(envelope))

    def take(self, step: Deliver) -> Envelope | None:
        """Remove and return the message that a step names, unless there is none or it has been delivered."""
        sent = self._sent[step.src, step.dst, step.type, step.request]
        if not sent:
            return None
        # Without some earlier steps, there may be fewer messages. The oldest one is then the closest match.
        envelope = sent[-1 - step.age] if 0 <= step.age < len(sent) else sent[0]
        if envelope not in self.waiting:
            return None
        self.waiting.remove(envelope)
        return envelope
