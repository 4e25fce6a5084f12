"""The situations that the aimed stages are meant to reach. None depends on the types of the servers' messages."""

from __future__ import annotations

from ds101.history import Operation
from ds101.labs.lab08.given import Balances, Update
from ds101.labs.stages import Aim
from ds101.trials import Run
from ds101.trials.system import node_names
from ds101.units import Seconds


def _losses(run: Run) -> list[Seconds]:
    """Return the times at which a message between two servers was lost."""
    servers = node_names(run.settings["servers"])
    return [event.at for event in run.trace if event.kind == "drop" and event.src in servers and event.dst in servers]


def _completed_transfers(run: Run) -> list[Operation]:
    """Return the calls that changed several balances and received the result."""
    updates = (call for call in run.history if isinstance(call.request, Update) and isinstance(call.reply, Balances))
    return [call for call in updates if sum(map(bool, call.request.amounts.values())) > 1]


def _has_transfer_despite_loss(run: Run) -> bool:
    losses = _losses(run)
    for transfer in _completed_transfers(run):
        if any(transfer.began <= at <= (transfer.ended or 0.0) for at in losses):
            return True
    return False


def _has_transfer_after_retirement(run: Run) -> bool:
    crashes = [event.at for event in run.trace if event.kind == "crash" and event.node in run.down]
    return bool(crashes) and any(transfer.began > crashes[-1] for transfer in _completed_transfers(run))


# The outage is the only fault of these trials, so it is the cause of every loss.
INTERRUPTED_EXCHANGE = Aim("a long outage cut off a message between two servers", lambda run: bool(_losses(run)))
TRANSFER_DESPITE_LOSS = Aim(
    "a transfer was answered although a message between servers was lost while it ran", _has_transfer_despite_loss
)
TRANSFER_AFTER_RETIREMENT = Aim("a transfer was answered after a server had retired", _has_transfer_after_retirement)
