"""A solution that changes a copy of a stored value and drops it is held for review, since that may be scratch work."""

import pytest
from single_question import judge_part

from ds101 import on
from ds101.labs.lab06 import Read, Refused, Server, Text, Write, Written

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.needs("bubblewrap")]


class Store(Server):
    @on(Write)
    def write(self, request, holder):
        writes = self.storage.get("writes", [(0, "")])
        if request.token < writes[-1][0]:
            self.send(holder, Refused(request.client))
            return
        self.storage["writes"] = [(request.token, request.text)]
        self.send(holder, Written(request.client))

    @on(Read)
    def read(self, request, client):
        _, text = self.storage.get("writes", [(0, "")]).pop()
        self.send(client, Text(text))


def test_scratch_work_on_a_copy_holds_the_check():
    grade = judge_part("lab06", Store, 5)
    assert grade.points is None
    assert "only scratch work" in grade.reason
    assert "self.storage['writes'] would be lost" in grade.text
