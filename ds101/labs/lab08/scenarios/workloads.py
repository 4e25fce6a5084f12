"""The accounts of a trial, the operations of its clients, and its final audit."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property
from itertools import chain, count
from random import Random
from typing import Any

from ds101.history import Call
from ds101.labs.lab08.given import CONTROLLER, FIRST, Member, Update
from ds101.labs.lab08.harness.nodes import Assign
from ds101.labs.numbered_requests import AGAIN, NEXT
from ds101.labs.stages.student_nodes import with_settings
from ds101.trials import Turn
from ds101.trials.scales import log_int, log_uniform, similar_strings
from ds101.trials.system import node_names
from ds101.trials.trial import Settings
from ds101.units import Seconds

AUDITOR = "late"  # The client that inspects the servers at the end. Earlier replay lines contain this name.
AUDIT_ROUNDS = 3  # The number of times that the auditor sends each transaction to each server.
CONFUSABLE_SHARDS = (0, 1, 2, 9, 10, 11)  # As strings, these numbers sort differently, and one is a prefix of others.

DEPOSITS_CHANCE = 0.25  # A trial of transactions has deposits and payments even though its accounts start with money.
DEPOSIT_CHANCE = 0.4  # In a trial with deposits, an update of several accounts is a deposit or payment, not a transfer.
BOUNDARY_AMOUNT_CHANCE = 0.25  # An amount is the opening balance, half of it, or one more than it.
DESCENDING_READS_CHANCE = 0.8  # The reads after a transfer begin with the shard that is usually locked last.
ALL_SHARDS_CHANCE = 0.3  # A reassignment includes the shards that no client uses.


class Workload:
    """The operations of one trial. They use only a few shards and accounts, so that they often conflict.

    Args:
        random: The source of randomness.
        settings: The trial's settings.
        transactions: Whether the accounts of a request may be in different shards.
        retired: A server that clients do not call and that no operation assigns a shard to.
    """

    def __init__(self, random: Random, settings: Settings, *, transactions: bool, retired: str = "") -> None:
        self._random = random
        self.settings = settings
        self.transactions = transactions
        self._interval = settings["RETRY_INTERVAL"]
        self._opening = settings["OPENING_BALANCE"]
        servers = [name for name in node_names(settings["servers"]) if name != retired]
        self.servers = random.sample(servers, len(servers))
        self._accounts = _accounts_by_shard(random, settings["SHARDS"])
        self.shards = self._draw_shards()
        # This timeout suffices for a design that advances by only one shard per retry interval.
        self._transaction_timeout = (8 + 2 * len(self.shards)) * self._interval
        self._used_accounts = [account for shard in self.shards for account in self._accounts[shard]]
        self._has_deposits = not transactions or not self._opening or random.random() < DEPOSITS_CHANCE
        self._guests = self._draw_guests()

    def _draw_shards(self) -> list[int]:
        """Draw the shards that the clients use."""
        candidates: Sequence[int] = range(len(self._accounts))
        if max(CONFUSABLE_SHARDS) in candidates:
            candidates = CONFUSABLE_SHARDS
        counts = (2, 3, 4, 4, 5) if self.transactions else (1, 2, 2, 3)
        used = min(self._random.choice(counts), len(candidates))
        return sorted(self._random.sample(candidates, used))

    def _draw_guests(self) -> list[Update]:
        """Draw one request for each of a few clients. Any other client, including the auditor, can retransmit it."""
        if self.transactions:
            changes = [self._amounts(), self._amounts()]
        else:
            deposits = [{self._accounts[shard][0]: 3} for shard in self.shards]
            changes = [*deposits, self._amounts()]
        return [Update(f"ada{number}", 1, amounts) for number, amounts in enumerate(changes, start=1)]

    def _scope(self) -> list[str]:
        """Return accounts that one request may combine, in random order."""
        accounts = self._used_accounts
        if not self.transactions:
            accounts = self._accounts[self._random.choice(self.shards)]
        return self._random.sample(accounts, len(accounts))

    def _amounts(self) -> dict[str, int]:
        """Draw a transfer or a payment. It often leaves a balance of exactly zero, or would overdraw it by one."""
        random = self._random
        unit = self._opening or 10
        first, *others = self._scope()[: random.choice((2, 2, 3, 4, 15, 15))]
        if random.random() < BOUNDARY_AMOUNT_CHANCE:
            amount = random.choice((unit, unit // 2, unit + 1))
        else:
            amount = random.randint(1, unit // 5)

        if not others or (self._has_deposits and random.random() < DEPOSIT_CHANCE):
            amount = random.choice((amount, amount, -amount, -amount, -amount, 2**53 + 1))
            small_changes = {account: random.choice((0, 1, -1)) for account in others[1:]}
            return {first: amount, **small_changes}

        payee, *bystanders = others
        amounts = {account: random.choice((0, 1, -1, 2)) for account in bystanders}
        amounts[payee] = amount - sum(amounts.values())  # The amounts of a transfer add up to zero.
        amounts[first] = -amount
        return dict(random.sample(sorted(amounts.items()), len(amounts)))

    def _to_each_server(self, request: Update, timeout: Seconds | None = None, after: Seconds = 0.0) -> list[Call]:
        """Send a request to every server in random order, and keep its number even after one has answered."""
        first, *others = self._random.sample(self.servers, len(self.servers))
        retry = replace(request, number=AGAIN) if request.number == NEXT else request
        return [Call(first, request, timeout, after), *(Call(server, retry, timeout) for server in others)]

    def update(self, turn: Turn) -> list[Call]:
        """Change some balances. Like every new request, this becomes a retry if the previous one is unanswered."""
        return self._to_each_server(Update(turn.client, NEXT, self._amounts()))

    def wide_transfer(self, turn: Turn) -> list[Call]:
        """Change the first account of every shard by a small amount, so that any partial transfer is visible."""
        return self._to_each_server(Update(turn.client, NEXT, self._wide_amounts()))

    def same_transfer(self, turn: Turn) -> list[Call]:
        """Make a wide transfer that differs from the others of this trial only in its client and its number."""
        return self._to_each_server(Update(turn.client, NEXT, self._repeated_amounts))

    @cached_property
    def _repeated_amounts(self) -> dict[str, int]:
        return self._wide_amounts()

    def _wide_amounts(self) -> dict[str, int]:
        payer, *payees = self._random.sample([self._accounts[shard][0] for shard in self.shards], len(self.shards))
        amounts = {payee: self._random.randint(1, 9) for payee in payees}
        amounts[payer] = -sum(amounts.values())
        return amounts

    def transfer_and_reads(self, client: str) -> list[Call]:
        """Make a wide transfer, and then read its accounts one at a time, so that each shard sees a newer request."""
        calls = self._to_each_server(Update(client, NEXT, self._wide_amounts()), self._transaction_timeout)
        for shard in sorted(self.shards, reverse=self._random.random() < DESCENDING_READS_CHANCE):
            calls += self._to_each_server(Update(client, NEXT, {self._accounts[shard][0]: 0}), self._interval / 2)
        return calls

    def read(self, turn: Turn) -> list[Call]:
        """Read one account, or as many as a request may name."""
        accounts = self._scope()
        reads_one = self._random.choice((True, False))
        if reads_one:
            accounts = accounts[:1]
        return self._to_each_server(Update(turn.client, NEXT, dict.fromkeys(accounts, 0)))

    def burst(self, turn: Turn) -> list[Call]:
        """Send several requests without a pause."""
        length = self._random.choice((2, 3, 4, 11))
        operations = self._random.choices((self.update, self.read), weights=(3, 1), k=length)
        return [call for operation in operations for call in operation(turn)]

    def overlap(self, turn: Turn) -> list[Call]:
        """Start a transfer, let a second client use its accounts one at a time in the meantime, and retry it."""
        transfer = Update(turn.client, NEXT, self._amounts())
        timeout = round(self._interval * log_uniform(self._random, 0.02, 0.3), 6)
        calls = self._to_each_server(transfer, timeout)
        for account in self._random.choices(list(transfer.amounts), k=3):
            amount = self._random.randint(0, 1) if self._has_deposits else 0
            calls += self._to_each_server(Update(f"{turn.client}x", NEXT, {account: amount}), self._interval / 4)
        return [*calls, *self._to_each_server(replace(transfer, number=AGAIN))]

    def repeat(self, turn: Turn) -> list[Call]:
        """Repeat the client's latest request, or deliver a delayed duplicate of an earlier one."""
        number = AGAIN - self._random.choice((0, 0, 1, 1, 2, 9))
        return self._to_each_server(Update(turn.client, number, self._amounts()))

    def guest(self, _: Turn) -> list[Call]:
        """Transmit a request that other clients also transmit, possibly at the same time."""
        return self._to_each_server(self._random.choice(self._guests))

    def early_guests(self) -> list[Call]:
        """Put entries into the deduplication tables before the first migration."""
        return [Call(FIRST, request, self._interval) for request in self._guests[:-1]]

    def crowd(self) -> list[Call]:
        """Fill a deduplication table with dozens of clients, which read once and never return."""
        amounts = dict.fromkeys(list(self._guests[0].amounts)[:2], 0)
        size = self._random.choice((20, 40, 70))
        requests = [Update(f"guest{number}", 1, amounts) for number in range(size)]
        return [call for request in requests for call in self._to_each_server(request, self._interval / 2)]

    def move(self, turn: Turn) -> list[Call]:
        """Move a shard between updates, often back and forth, and before the previous migration has finished."""
        random = self._random
        calls = self.update(turn)
        shard = random.choice(self.shards)
        route = random.sample(self.servers, random.randint(2, len(self.servers)))
        if self.transactions:
            moves = random.choice((1, 1, 2))
        else:
            moves = random.choice((1, 2, 3, 4, 5, log_int(random, 6, 14)))
        for step in range(moves):
            calls += self.spread([shard], [route[step % len(route)]])
            operation = random.choice((self.update, self.update, self.repeat))
            first, *others = operation(turn)
            pause = round(self._interval * log_uniform(random, 0.4, 2.5), 6)
            calls += [replace(first, after=pause), *others]
        return calls

    def reshuffle(self, _: Turn) -> list[Call]:
        """Reassign several shards at once."""
        shards: Sequence[int] = self.shards
        if self._random.random() < ALL_SHARDS_CHANCE:
            shards = range(len(self._accounts))
        return self.spread(shards, self._random.choices(self.servers, k=2))

    def spread(self, shards: Sequence[int], owners: Sequence[str], after: Seconds = 0.0) -> list[Call]:
        """Assign shards to these owners in turn."""
        calls = []
        for index, shard in enumerate(shards):
            owner = owners[index % len(owners)]
            pause = after if index == 0 else 0.0
            calls.append(Call(CONTROLLER, Assign(shard, owner), self._interval, pause))
        return calls

    def audit(self) -> list[Call]:
        """Read all accounts, and retry the guests' requests."""
        if self.transactions:
            return self._transaction_audit()
        reads = [Update(AUDITOR, NEXT, dict.fromkeys(accounts, 0)) for accounts in self._accounts]
        calls = []
        for request in (*self._guests, *reads):
            calls += self._to_each_server(request, 4 * self._interval)
        calls[-1] = replace(calls[-1], after=2 * self._interval)  # The pause reveals any retransmissions.
        return calls

    def _transaction_audit(self) -> list[Call]:
        first_read = Update(AUDITOR, 1, dict.fromkeys(self._used_accounts, 0))
        last_read = Update(f"{AUDITOR}r", 1, dict.fromkeys(self._used_accounts, 0))
        calls = []
        for request in (first_read, *self._guests, last_read):
            for _ in range(AUDIT_ROUNDS):
                calls += self._to_each_server(request, self._transaction_timeout)
        return calls


def _accounts_by_shard(random: Random, shards: int) -> list[list[str]]:
    """Choose one to three accounts for each shard, with a preference for names that are easy to confuse."""
    member: Any = with_settings(Member, SHARDS=shards)
    wanted = [random.choice((1, 1, 2, 3)) for _ in range(shards)]
    accounts: list[list[str]] = [[] for _ in range(shards)]
    names = chain(similar_strings(random), ["ada"], (f"a{number}" for number in count(1)))
    while any(wanted):
        name = next(names)
        shard = member.shard_of(name)
        if wanted[shard] and name not in accounts[shard]:
            accounts[shard].append(name)
            wanted[shard] -= 1
    return accounts
