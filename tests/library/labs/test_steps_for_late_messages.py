"""The steps that show what a lost or duplicated message does to a replica."""

import pytest

from autograder.mutants import reference
from ds101 import on
from ds101.labs import lab09
from ds101.labs.lab09 import ladder
from ds101.verdict import Verdict


@pytest.mark.parametrize("play", [ladder.ignores_late_copies, ladder.keeps_order])
def test_a_step_fails_a_store_whose_servers_can_diverge(play):
    class Replica(reference("lab09")[0]):
        """The primary forgets what it has forwarded, and the backup repeats an old request as a put."""

        @on(lab09.Request)
        def serve(self, request, sender):
            if self.view.primary == self.id and self.view.backup:
                self.waiting = request
                self.send(self.view.backup, lab09.Forward(self.view.number, 0, request))
            else:
                super().serve(request, sender)

        @on(lab09.Forward)
        def follow(self, message, sender):
            request = message.request
            self.copies = getattr(self, "copies", 0) + 1
            self.execute(lab09.Request("copy", self.copies, "put", request.key, self.execute(request).value))
            self.send(sender, lab09.Ack(message.view, 0))

        @on(lab09.Ack)
        def commit(self, message, sender):
            super().serve(self.waiting, "n2")

    steps = {step.play: step for step in ladder.REPLICA_LADDER.steps}
    assert steps[ladder.commits].run({"Replica": Replica}).verdict is Verdict.HOLDS
    assert steps[play].run({"Replica": Replica}).headline.startswith("n4 sent Reply with value=")
