"""The check that each client's call was answered with a type that the lab lists for its request.

A call ends with the first message that reaches the client. Without this check, a reply of the wrong type would make
the properties skip that call. The module that defines a lab's requests lists their replies in a mapping, `REPLIES`.
"""

import sys
from collections.abc import Iterable

from ds101.history import History, Operation
from ds101.labs.solution_rules.borrowed_code import BUILT_IN_LABS


def has_fixed_replies(requests: Iterable[type]) -> bool:
    """Return whether these types belong to a lab whose clients expect only given types.

    An instructor's lab without `REPLIES` may leave it to the student to define the replies.
    """
    packages = tuple(f"ds101.labs.{lab}." for lab in BUILT_IN_LABS)
    modules = {request.__module__ for request in requests}
    return any(module.startswith(packages) or hasattr(sys.modules.get(module), "REPLIES") for module in modules)


def wrongly_answered(history: History) -> Operation | None:
    """Return the first call whose reply has a type that does not fit its request."""
    for call in history:
        allowed = _allowed_replies(call)
        if call.outcome == "ok" and allowed and not isinstance(call.reply, allowed):
            return call
    return None


def wrong_reply(history: History) -> str:
    """Describe the first reply whose type does not fit its request, or return an empty string."""
    call = wrongly_answered(history)
    if call is None:
        return ""
    names = " or ".join(kind.__name__ for kind in _allowed_replies(call))
    return (
        f"The reply to {type(call.request).__name__} at {call.node} was {type(call.reply).__name__}, "
        f"which the lab's protocol does not allow. The reply must be {names}."
    )


def _allowed_replies(call: Operation) -> tuple[type, ...]:
    request = type(call.request)
    replies: dict[type, tuple[type, ...]] = getattr(sys.modules.get(request.__module__), "REPLIES", {})
    return replies.get(request, ())
