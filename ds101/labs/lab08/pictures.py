"""The opening picture of lab08: a payment is retried after its account has moved to another server."""

from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.model.messages import Message
from ds101.trace import Trace
from ds101.trials import TraceBuilder

BAD, GOOD = "Bad run: only the balance moves", "Good run: the deduplication table moves too"


class Pay(Message):
    """A simplified `Update` with a short label."""

    number: int


class Paid(Message):
    """A simplified `Balances`."""

    left: int


class Shard(Message):
    """A simplified `InstallShard`."""

    contents: str


def paid_twice() -> Picture:
    """Draw a failing run in which a payment is executed twice, and a correct run in which it is executed once."""
    return stack_diagrams({BAD: _run(remembers=False), GOOD: _run(remembers=True)})


def _run(*, remembers: bool) -> Trace:
    run = TraceBuilder(("n1", "n2"))
    run.message("ada.1", "n1", Pay(7))
    reply = run.message("n1", "ada.1", Paid(95), arrives=False)
    run.event("drop", "n1", cause=reply, src="n1", dst="ada.1", type="Paid", body={"left": 95}, detail="lost")
    run.message("n1", "n2", Shard("balance + table" if remembers else "balance"))
    run.message("ada.2", "n2", Pay(7))
    run.message("n2", "ada.2", Paid(95 if remembers else 90))
    return run.trace()
