"""The ungraded warm-up of lab02, in which students add retries and deduplication to two small nodes."""

from dataclasses import replace

from ds101.checking.old_code import old_code_warning
from ds101.labs.lab02.lab import LAB
from ds101.labs.lab02.ladder import WARM_UP_LADDER
from ds101.labs.ladders.climb import climb
from ds101.model.node import Node
from ds101.reports.display import display_ladder
from ds101.reports.interrupts import NO_VERDICT, interrupt_shown_as


def check_warm_up(client: type[Node], server: type[Node]) -> None:
    """Show which steps of the warm-up work, and explain the next one.

    Args:
        client: The ticket reader.
        server: The server.
    """
    with interrupt_shown_as(NO_VERDICT):
        result = climb(LAB, WARM_UP_LADDER, {"Client": client, "Server": server})
        display_ladder(LAB, replace(result, exercise="Warm-up"), old_code_warning([client, server]))
