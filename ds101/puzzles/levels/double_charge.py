"""A retry without deduplication."""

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
        self.paid = False
        self.request_payment(Retry())

    @on(Retry)
    def request_payment(self, timer: Retry) -> None:
        self.send("bank", Charge(order=1))
        self.set_timer(Retry(), after=1.0)

    @on(Paid)
    def confirm(self, reply: Paid, bank: str) -> None:
        self.paid = True
        self.cancel_timer(Retry())


class Bank(Node):
    @on(Charge)
    def charge(self, request: Charge, shop: str) -> None:
        self.send("account", Debit(request.order))
        self.send(shop, Paid(request.order))


# The player sees the code up to here.
class Account(Node):
    def start(self) -> None:
        self.debits = 0

    @on(Debit)
    def debit(self, request: Debit, bank: str) -> None:
        self.debits += 1


def charged_once(view: View) -> bool:
    """The customer pays at most once."""
    return bool(view.state("account")["debits"] <= 1)


def order_is_paid(view: View) -> CheckResult:
    """The account is debited, and the shop has set `paid`."""
    if view.state("account")["debits"] != 1:
        return broken("the account was never debited.")
    return holds() if view.state("shop").get("paid") else broken("the shop never set `paid`.")


LEVEL = Level(
    title="The double charge",
    story=(
        "A shop asks a bank to charge a customer's account for one order. A message can be lost, so the shop repeats "
        "its request until the bank replies."
    ),
    goal="Make the customer pay twice.",
    lesson=(
        "The shop cannot tell a lost request from a slow one, so its retries give **at-least-once** delivery. That is "
        "safe only if the request is **idempotent**, which means that executing it twice has the same effect as "
        "executing it once."
    ),
    chapter="04-when-calls-fail",
    task="Change the code so that the customer pays exactly once, even if a message is lost.",
    par=3,
    nodes={"shop": Shop, "bank": Bank, "account": Account},
    invariants=[charged_once],
    budgets=Budgets(timers=2),
    observers=["account"],
    finishes=order_is_paid,
    survives_loss=True,
    attack_budgets=Budgets(timers=6),
    unchecked="a second order, a network that duplicates messages, or progress after more than one loss",
)
