"""Whether a report names a client, as in `ada`, or the address of each of its calls, as in `ada.2`.

Most nodes use an address only to reply, at once or later, and the numbers would distract. But a node that takes the
address for the client's identity behaves in a way that only the numbers can explain.
"""

import re
from collections.abc import Callable, Collection, Iterator, Sequence

from ds101.event import Event, Events, base_name

Naming = Callable[[str], str]  # Returns the text for an address.


def naming_for(trace: Events, events: Sequence[Event] | None = None) -> Naming:
    """Return the naming for a run. `events` replaces those of the whole run, if the caller knows of more changes."""
    events = trace.whole.events if events is None else events
    requests = {event.src: event for event in events if event.kind == "send" and "." in event.src}
    handlers = {(request.dst, request.type) for request in requests.values()}
    program = getattr(trace.whole, "program", None)
    if program and any(program.compares_sender(*handler) for handler in handlers):
        return str
    clients = set(map(base_name, requests))
    if len(clients) == len(requests):  # No client has a second address.
        return base_name

    replies = {event.dst: event for event in reversed(events) if event.kind == "send" and event.dst in requests}
    for event, address in _mentions(events, clients):
        reply = replies.get(address)
        if reply is None:
            is_for_reply = address not in requests or requests[address].cause is not None  # A call is still waiting.
        else:
            is_early = reply.cause != event.cause and reply.at >= event.at
            is_for_reply = is_early and (event.kind == "send" or event.node == reply.node)
        if not is_for_reply:
            return str
    return base_name


def _mentions(events: Sequence[Event], clients: Collection[str]) -> Iterator[tuple[Event, str]]:
    """Yield each event in which a node puts an address into its state or into a message, with that address."""
    find = re.compile(rf"\b(?:{'|'.join(map(re.escape, clients))})\.\d+").findall
    for event in events:
        if event.kind == "send" and event.body and "." not in event.src:
            yield from ((event, address) for address in find(str(event.body)))
        elif event.kind == "change":
            for name, values in event.body.items():
                *old, new = values if isinstance(values, list | tuple) else [values]
                added = set(find(f"{name} {new}")).difference(find(str(old)))
                yield from ((event, address) for address in added)
