"""The check that each client's call was answered with a type that the lab lists for its request.

A call ends with the first message that reaches the client. Without this check, a reply of the wrong type would make
the properties skip that call. The module that defines a lab's requests lists their replies in a mapping, `REPLIES`.
"""

from __future__ import annotations

import sys

from ds101.history import History


def wrong_reply(history: History) -> str:
    """Describe the first reply whose type does not fit its request, or return an empty string."""
    for call in history:
        request = type(call.request)
        allowed = getattr(sys.modules.get(request.__module__), "REPLIES", {}).get(request)
        if call.outcome == "ok" and allowed and not isinstance(call.reply, allowed):
            names = " or ".join(kind.__name__ for kind in allowed)
            return (
                f"The reply to {request.__name__} at {call.node} was {type(call.reply).__name__}, "
                f"which the lab's protocol does not allow. The reply must be {names}."
            )
    return ""
