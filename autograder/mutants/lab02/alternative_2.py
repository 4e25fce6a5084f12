"""A correct solution of lab02 with a third design.

The servers keep an account for each client, with its latest answer and its charges to each card. An operation changes
one account, and a card's total is a sum over all accounts. The client sets all of its timers when an operation begins.
"""

from ds101 import Message, Node, Timer, on
from ds101.labs.lab02 import (
    SERVER,
    Cancel,
    Cancelled,
    Charge,
    Charges,
    Done,
    Failed,
    Read,
    Refused,
    Reply,
    Request,
    Unknown,
)


class Account(Message):
    """One client's latest operation, the answer to it, and the client's charges by card."""

    number: int
    answer: Reply | Cancelled | None
    charges: dict[str, int]


NEW = Account(0, None, {})


class Accounts(Node):
    """The base class of both servers, which differ in where they keep the accounts and in what they refuse."""

    def account(self, client: str) -> Account:
        raise NotImplementedError

    def all_accounts(self) -> list[Account]:
        raise NotImplementedError

    def keep(self, client: str, account: Account) -> None:
        raise NotImplementedError

    def refuses(self, request: Request | Cancel, sender: str) -> bool:
        return False

    def total(self, card: str) -> int:
        return sum(account.charges.get(card, 0) for account in self.all_accounts())

    @on(Request, Cancel)
    def serve(self, request: Request | Cancel, sender: str) -> None:
        if self.refuses(request, sender):
            return
        account = self.account(request.client)
        if account.number < request.number:
            account = self.settle(request, account)
            self.keep(request.client, account)
        if account.number == request.number and account.answer is not None:
            self.send(sender, account.answer)

    def settle(self, request: Request | Cancel, before: Account) -> Account:
        """Return the client's account after this operation."""
        if isinstance(request, Cancel):
            return Account(request.number, Cancelled(request.number), before.charges)
        charges = {**before.charges, request.card: before.charges.get(request.card, 0) + 1}
        reply = Reply(request.number, request.card, self.total(request.card) + 1)
        return Account(request.number, reply, charges)

    @on(Read)
    def read(self, request: Read, reader: str) -> None:
        self.send(reader, Charges(request.card, self.total(request.card)))


class Server(Accounts):
    def account(self, client: str) -> Account:
        return self.storage.get(client, NEW)

    def all_accounts(self) -> list[Account]:
        return [self.storage[client] for client in self.storage]

    def keep(self, client: str, account: Account) -> None:
        self.storage[client] = account


class VolatileServer(Accounts):
    def start(self) -> None:
        self.accounts: dict[str, Account] = {}
        self.storage["starts"] = self.storage.get("starts", 0) + 1

    def account(self, client: str) -> Account:
        return self.accounts.get(client, NEW)

    def all_accounts(self) -> list[Account]:
        return list(self.accounts.values())

    def keep(self, client: str, account: Account) -> None:
        self.accounts[client] = account

    def refuses(self, request: Request | Cancel, sender: str) -> bool:
        if request.incarnation == self.storage["starts"]:
            return False
        self.send(sender, Refused(request.number, self.storage["starts"]))
        return True


class Step(Timer):
    """The next action for the operation with this number: "ask", "cancel" or "end"."""

    number: int
    position: int
    action: str


PLAN = ("ask",) * 7 + ("cancel",) * 4 + ("end",)


class Client(Node):
    def start(self) -> None:
        self.number = 0
        self.newest = 0  # The highest known incarnation number.
        self.operations: dict[int, dict[str, str]] = {}  # The operation in progress, if any.
        self.addressed_to = 0
        self.is_cancelled = False

    @on(Charge)
    def begin(self, charge: Charge, passenger: str) -> None:
        self.number += 1
        self.operations = {self.number: {"passenger": passenger, "card": charge.card}}
        self.addressed_to, self.is_cancelled = self.newest, False
        self.ask()
        for position, action in enumerate(PLAN, start=1):
            self.set_timer(Step(self.number, position, action), after=charge.within * position / len(PLAN))

    @on(Step)
    def take_step(self, step: Step) -> None:
        if step.number not in self.operations:
            return
        if step.action == "end":
            self.end(step.number, Unknown())
        else:
            self.is_cancelled = step.action == "cancel"
            self.ask()

    def ask(self) -> None:
        if self.is_cancelled:
            self.send(SERVER, Cancel(self.id, self.number, self.addressed_to))
        else:
            self.send(SERVER, Request(self.id, self.number, self.operations[self.number]["card"], self.addressed_to))

    def end(self, number: int, outcome: Message) -> None:
        if number in self.operations:
            self.send(self.operations.pop(number)["passenger"], outcome)

    @on(Reply)
    def charged(self, reply: Reply, _: str) -> None:
        self.end(reply.number, Done(reply.card, reply.charges))

    @on(Cancelled)
    def not_charged(self, cancelled: Cancelled, _: str) -> None:
        self.end(cancelled.number, Failed())

    @on(Refused)
    def receive_refusal(self, refused: Refused, _: str) -> None:
        self.newest = max(self.newest, refused.incarnation)
        if refused.number not in self.operations or refused.incarnation <= self.addressed_to:
            return
        if self.addressed_to:
            self.end(refused.number, Unknown())
        else:
            self.addressed_to = refused.incarnation
            self.ask()
