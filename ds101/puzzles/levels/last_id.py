"""Deduplication that remembers only the latest request."""

from ds101 import Message, Node, Timer, on
from ds101.checks import CheckResult, broken, holds
from ds101.explorer import View
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level


class Debit(Message):
    order: int


# The player sees the code from here on.
class Charge(Message):
    order: int


class Paid(Message):
    order: int


class Retry(Timer):
    pass


class Shop(Node):
    def start(self) -> None:
        self.unpaid = [52, 17, 86]  # Each order has a random ID.
        self.request_payment(Retry())

    @on(Retry)
    def request_payment(self, timer: Retry) -> None:
        self.send("bank", Charge(order=self.unpaid[0]))
        self.set_timer(Retry(), after=1.0)

    @on(Paid)
    def confirm(self, reply: Paid, bank: str) -> None:
        if reply.order in self.unpaid:
            self.unpaid.remove(reply.order)
            self.cancel_timer(Retry())
            if self.unpaid:
                self.request_payment(Retry())


class Bank(Node):
    def start(self) -> None:
        self.last_order: int | None = None

    @on(Charge)
    def charge(self, request: Charge, shop: str) -> None:
        if request.order != self.last_order:
            self.last_order = request.order
            self.send("account", Debit(request.order))
        self.send(shop, Paid(request.order))


# The player sees the code up to here.
ORDERS = {52, 17, 86}


class Account(Node):
    def start(self) -> None:
        self.debits: list[int] = []

    @on(Debit)
    def debit(self, request: Debit, bank: str) -> None:
        self.debits.append(request.order)


def charged_once(view: View) -> bool:
    """The customer pays for each order at most once."""
    debits = view.state("account")["debits"]
    return len(set(debits)) == len(debits)


def orders_are_paid(view: View) -> CheckResult:
    """The account is debited for orders 52, 17 and 86, and the shop's list `unpaid` is empty."""
    if set(view.state("account")["debits"]) != ORDERS:
        return broken("the account was not debited for exactly the orders 52, 17 and 86.")
    return broken("the shop's list `unpaid` never became empty.") if view.state("shop").get("unpaid") else holds()


LEVEL = Level(
    title="The double charge returns",
    story=(
        "The bank has learned its lesson, and now checks for a repeated request before it debits the account. The "
        "customer has placed three orders. The shop charges for them one at a time, and retries each request until the "
        "bank replies."
    ),
    goal="Make the customer pay twice for the same order.",
    lesson=(
        "The network can reorder messages, so a **delayed duplicate** may arrive long after the shop has moved on to "
        "other orders. **Deduplication** works only if the server recognizes a request for as long as a copy of it "
        "can still arrive. A server that forgets IDs to save memory needs another way to reject old requests."
    ),
    chapter="04-when-calls-fail",
    task=(
        "Change the code so that the customer pays exactly once for each order, even if a message is lost. The account "
        "must receive one `Debit` for each of the IDs 52, 17 and 86, and the shop's list `unpaid` must end up empty."
    ),
    par=5,
    nodes={"shop": Shop, "bank": Bank, "account": Account},
    invariants=[charged_once],
    budgets=Budgets(timers=3),
    observers=["account"],
    finishes=orders_are_paid,
    survives_loss=True,
    attack_budgets=Budgets(timers=5),
    unchecked="more than three orders, a network that duplicates messages, or progress after more than one loss",
)
