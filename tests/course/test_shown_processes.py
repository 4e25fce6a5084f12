"""The labs show students the processes that their checks and experiments run."""

import re

import pytest
from lab_notebooks import solution, text_of

from ds101.labs import judge
from ds101.reports.card.composition import card_of


@pytest.mark.parametrize("lab", ["lab01", "lab05", "lab07", "lab08"])
def test_a_lab_without_a_panel_prints_process_ids_and_ports(lab):
    printed = "\n".join(map(text_of, solution(lab).cells))
    assert len(re.findall(r"^\w+  PID \d+  127\.0\.0\.1:\d+$", printed, re.M)) >= 2


@pytest.mark.slow
@pytest.mark.cluster
def test_a_passing_card_counts_only_processes_that_use_tcp():
    def encode(message):
        payload = message.encode()
        return len(payload).to_bytes(4, "big") + payload

    def exchange(connection, message, timeout):
        connection.settimeout(timeout)
        connection.sendall(encode(message))
        with connection.makefile("rb") as stream:
            return stream.read(int.from_bytes(stream.read(4), "big")).decode()

    without_sockets = judge("lab01", encode, only="frame format")
    assert without_sockets
    assert card_of(without_sockets).detail == ""
    card = card_of(judge("lab01", exchange, only="complete send"))
    assert card.detail == "This check ran your code as an operating-system process, over TCP."
