"""A proxy refuses the computer's other users, except in the judge, whose sandboxes each have a user of their own."""

import pytest
from survivors import LONG_TIMEOUT

from autograder.judge_process import JudgeProcess

NOBODY = 65534
SANDBOXED_CLIENT = f"""
import os, socket
from ds101.proxy import LineServer, Proxy
with LineServer(str.upper) as server, Proxy(server.address) as proxy, socket.socket() as link:
    os.fchown(link.fileno(), {NOBODY}, -1)
    link.connect(proxy.address)
    link.sendall(b"hello\\n")
    assert link.makefile().readline() == "HELLO\\n"
"""


@pytest.mark.cluster
@pytest.mark.needs("root")
def test_a_proxy_of_the_judge_serves_the_users_of_its_sandboxes():
    with JudgeProcess("none") as judge:
        judge.run("builtins:exec", SANDBOXED_CLIENT, {}, timeout=LONG_TIMEOUT)
