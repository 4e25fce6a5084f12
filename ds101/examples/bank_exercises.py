"""The checks of chapter 04's exercises: an idempotent request, deduplication across a crash, and load shedding."""

from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from ds101.checks.result import CheckResult, broken, holds
from ds101.errors import Timeout
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, outcome_of, simulate
from ds101.examples.failed_calls import load_over_time, percent_served, run_with_pause
from ds101.explorer import explore
from ds101.history import Call, History, Operation, Steps
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation

# The ID and the amount of each transfer, and the totals that its reply may have. The third is a late copy of the first.
TRANSFERS = ((7, 10, (10,)), (3, 10, (20,)), (7, 10, (20, 10)), (9, 5, (25,)))
LATER_TRANSFERS = 100  # This many come between a transfer and its latest copy.
MAX_EFFECTS = 5  # The number of a handler's writes and sends after each of which a simulation crashes the bank.
MAX_STATES = 50_000
LONG_TIMEOUT = 60  # A bank may take its time to reply.
MIN_PERCENT_SERVED = 90


def sets_the_total(bank: type[Node], set_total: Callable[..., Message], moved: Callable[..., Message]) -> Outcome:
    """Check that a bank stores the total that Lena sets, and that her retries do no harm.

    Args:
        bank: A node class that keeps its total in `total`.
        set_total: The chapter's request, which has the new total.
        moved: The chapter's reply, which has the bank's total.
    """

    def set_and_crash(world: Simulation) -> CheckResult:
        for euros in (70, 70, 20):
            (call,) = world.run({"lena": [Call("bank", set_total(euros))]})
            if call.reply != moved(euros):
                return _wrong_reply(f"Lena set the total to {euros} euros", call, moved(euros))
        world.crash("bank")
        world.restart("bank")
        total = world.state("bank")["total"]
        if total != euros:
            headline = f"The bank restarted with a total of {total} euros, but Lena had set it to {euros}."
            requests = [event for event in world.trace if event.kind == "deliver" and event.node == "bank"]
            return broken(headline, about=[requests[-1], *world.trace.filter(kinds=["restart"])])
        return holds()

    def lose_many_messages(world: Simulation) -> CheckResult:
        world.link("lena", "bank", loss=0.1)
        for euros in range(10, 10_001, 10):
            with suppress(Timeout):
                world.client("lena").call("bank", set_total(euros), timeout=0.1, retries=50)
        total = world.state("bank")["total"]
        if total != euros:
            headline = f"Over a lossy link, Lena last set the total to {euros} euros, but the bank has {total}."
            return broken(headline, about=world.history[-1])
        return holds()

    def lose_one_reply(world: Simulation) -> CheckResult:
        world.drop(type(moved(70)), "bank", "lena")
        _, retry = world.run({"lena": [Call("bank", set_total(70), timeout=0.3), Call("bank", set_total(70))]})
        if retry.reply != moved(70):
            return _wrong_reply("Lena retried setting the total to 70 euros", retry, moved(70))
        result = holds("The total is exact, even after a crash or a retry.\nHere, Lena sets it to 70 twice.")
        return replace(result, about=(retry, *world.trace.filter(kinds=["drop"])))

    create = partial(Simulation, {"bank": bank}, seed=1)
    trials = (simulate(create, trial) for trial in (set_and_crash, lose_many_messages))
    return first_unsolved(trials) or simulate(create, lose_one_reply)


def transfers_once(bank: type[Node], transfer: Callable[..., Message], moved: Callable[..., Message]) -> Outcome:
    """Check that each of Lena's transfers gets a reply and takes effect exactly once, wherever the bank crashes.

    Args:
        bank: The node class. It may have any attributes.
        transfer: The chapter's request, which has an ID and an amount.
        moved: The chapter's reply, which has the bank's total.
    """

    def phone() -> Generator[Call, Any]:
        for number, euros, _ in TRANSFERS:
            call = Call("bank", transfer(number, euros), timeout=LONG_TIMEOUT)
            if not ((yield call) or (yield call)):
                return

    def check_totals(history: History) -> CheckResult:
        for call, (number, _, totals) in zip(_answered(history), TRANSFERS, strict=False):
            if call.reply not in [moved(total) for total in totals]:
                return broken(
                    f"The bank replied `{call.reply}` to transfer {number}, but the total should be {totals[0]}.\n"
                    "Each transfer so far must count exactly once.",
                    about=call,
                )
        return holds()

    def crash_first_transfer(point: dict[str, Any], world: Simulation) -> bool:
        """Crash and restart the bank, or return False if its handler never gets that far."""
        world.crash("bank", **point)
        world.run({"lena": [Call("bank", transfer(*TRANSFERS[0][:2]), timeout=0.3)]})
        if world.condition("bank") != "crashed":
            return False
        world.restart("bank")
        return True

    def replies_after_crash(point: dict[str, Any], world: Simulation) -> CheckResult:
        if crash_first_transfer(point, world):
            calls = world.run({"lena": phone()})
            if len(_answered(calls)) < len(TRANSFERS):
                last = calls[-1]
                return broken(f"Lena retried transfer {last.request.number}, but she got no reply.", about=last)
        return holds()  # A wrong total is left to the search, which finds a shorter run.

    def repeat_much_later(world: Simulation) -> CheckResult:
        numbers = [*range(1, LATER_TRANSFERS + 2), 1]
        calls = world.run({"lena": [Call("bank", transfer(number, 10), timeout=LONG_TIMEOUT) for number in numbers]})
        first, *_, newest, copy = calls
        if copy.reply not in (first.reply, newest.reply):
            return _wrong_reply(f"After {LATER_TRANSFERS} other transfers, Lena repeated her first", copy, newest.reply)
        return holds()

    def retry_once(world: Simulation) -> CheckResult:
        crash_first_transfer({"after": transfer}, world)
        number, euros, _ = TRANSFERS[0]
        (retry,) = world.run({"lena": [Call("bank", transfer(number, euros), timeout=LONG_TIMEOUT)]})
        if retry.reply != moved(euros):
            return _wrong_reply(f"Lena retried transfer {number}", retry, moved(euros))
        return holds(
            "Each transfer took effect exactly once, wherever the bank crashed.\n"
            f"Here, Lena sends transfer {number} twice, and the bank moves {euros} euros."
        )

    create = partial(Simulation, {"bank": bank}, seed=1)

    def trials() -> Iterator[Outcome]:
        yield simulate(create, partial(replies_after_crash, {"before": transfer}))
        for effects in range(1, MAX_EFFECTS + 1):
            yield simulate(create, partial(replies_after_crash, {"during": transfer, "effects": effects}))
        search = explore(
            {"bank": bank},
            clients={"lena": phone},
            invariants={"The totals are right.": lambda view: bool(check_totals(view.history))},
            network="multiset",
            crashes=2,
            timeouts=1,
            states=MAX_STATES,
        )
        yield outcome_of(search, lambda violation: check_totals(violation.view.history))
        yield simulate(create, repeat_much_later)

    return first_unsolved(trials()) or simulate(create, retry_once)


def recovers_from_pause(teller: type[Node], customer: Callable[[float], Steps]) -> Outcome:
    """Check that a teller serves its customers in time again after a pause, and chart its load.

    Args:
        teller: A node class that keeps its requests in `queue`.
        customer: A function from a customer's arrival time to that customer's calls.
    """

    def serve_customers(world: Simulation) -> CheckResult:
        *_, percent = percent_served(run_with_pause(world, customer)).values()
        chart = load_over_time(teller, customer)
        served = f"{percent:.0f}% of the last customers"
        if percent > MIN_PERCENT_SERVED:
            return holds(f"The teller recovered from the pause, and served {served} in time.", draw=lambda _: chart)
        return broken(
            f"Long after the pause, the teller served {served} in time.\n"
            f"It should serve more than {MIN_PERCENT_SERVED}%. Try another limit on the queue.",
            draw=lambda _: chart,
        )

    outcome = simulate(partial(Simulation, teller, n=1, seed=1), serve_customers, Traffic.ANY)
    # No single request explains an overload, so only a run that an error has ended gets a diagram.
    return Outcome(replace(outcome.result, trace=None)) if outcome.result.draw else outcome


def _answered(history: History) -> Sequence[Operation]:
    return [call for call in history if call.outcome == "ok"]


def _wrong_reply(action: str, call: Operation, expected: Message) -> CheckResult:
    actual = f"`{call.reply}`" if call.outcome == "ok" else "no reply"
    return broken(f"{action} and got {actual}, but she should have gotten `{expected}`.", about=call)
