"""The check of the bank that the reader teaches to verify tags in chapter 10."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from ds101.checks.result import CheckResult, broken, holds
from ds101.examples.exercise import Outcome, simulate
from ds101.history import Call
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation

TO_BOB, TO_EVE = "10 euros to Bob", "99 euros to Eve"


class _Case(NamedTuple):
    """An order, with the answer that it deserves and the story of where it came from."""

    order: Message
    is_genuine: bool
    story: str


def accepts_only_valid_tags(
    bank: type[Node], order: Callable[[str, str], Message], answer: Callable[[bool], Message], mac: Callable[..., str]
) -> Outcome:
    """Check that the bank accepts Ada's orders, and rejects those that Mallory has altered or forged.

    Args:
        bank: The reader's class.
        order: The chapter's request, which has a text and a tag.
        answer: The chapter's reply, which says whether the order was accepted.
        mac: The chapter's function that computes the tag of a text, with Ada's key or with a given one.
    """
    tag, forged_tag = mac(TO_BOB), mac(TO_BOB, b"Mallory's guess")
    genuine = _Case(order(TO_BOB, tag), True, f'Mallory passed on Ada\'s order "{TO_BOB}" unchanged.')
    altered = _Case(order("10 euros to Eve", tag), False, "Mallory changed Bob to Eve in Ada's order.")
    cases = [
        genuine,
        _Case(order(TO_EVE, mac(TO_EVE)), True, f'Ada really ordered "{TO_EVE}", and her tag is valid.'),
        altered,
        _Case(order("99 euros to Bob", tag), False, "Mallory changed 10 euros to 99 in Ada's order."),
        _Case(order(TO_BOB, forged_tag), False, "Mallory forged an order, and computed its tag with the wrong key."),
        _Case(order(TO_BOB, tag[:-1]), False, "Mallory sent an order whose tag lacks its last character."),
        _Case(order(TO_BOB, tag + "0"), False, "Mallory sent an order whose tag has an extra character."),
        _Case(order(TO_BOB, ""), False, "Mallory sent an order with an empty tag."),
    ]
    create = partial(Simulation, {"bank": bank}, seed=1)
    outcome = simulate(create, partial(_send_orders, cases, answer))
    return simulate(create, partial(_send_orders, [genuine, altered], answer)) if outcome.is_solved else outcome


def _send_orders(cases: Sequence[_Case], answer: Callable[[bool], Message], world: Simulation) -> CheckResult:
    for order, is_genuine, story in cases:
        # All orders pass through Mallory's program, so the sender's name reveals nothing.
        (call,) = world.run({"mallory": [Call("bank", order)]})
        expected = answer(is_genuine)
        if call.outcome != "ok":
            return broken(f"{story} The bank did not reply, but it should have sent `{expected}`.", about=call)
        if call.reply == answer(not is_genuine):
            did, should = ("rejected", "accepted") if is_genuine else ("accepted", "rejected")
            return broken(f"{story} The bank {did} the order, but it should have {should} it.", about=call)
        if call.reply != expected:
            return broken(f"{story} The bank replied `{call.reply}` instead of `{expected}`.", about=call)
        # The call ends at the first reply, so it does not show what a handler without an `else` sends next.
        *_, last_reply = world.trace.filter(kinds=["send"], types=[type(expected)])
        if answer(*last_reply.body.values()) != expected:
            replies = f"`{expected}` and then `{answer(not is_genuine)}`"
            return broken(f"{story} The bank replied {replies}, but it should send only the first.", about=last_reply)
    return holds("The bank accepted Ada's orders, and rejected all those that Mallory had altered or forged.")
