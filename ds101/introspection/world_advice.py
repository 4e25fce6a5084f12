"""Advice for a handler that uses a cluster or a simulation.

Some uses, such as reading `world.now` in a simulation, happen to work. The advice therefore only accompanies a failure.
"""

from itertools import pairwise

from ds101.introspection.failed_code import Site, is_node, sites_in_handler

SEND_INSTEAD = (
    "A node cannot wait for a reply. Send the request with `self.send`, and receive any reply in another handler."
)
# The methods of a world that a node lacks, and what a node does instead.
_METHODS = {
    "call client run": SEND_INSTEAD,
    "wait later": "A node cannot wait. Use `self.set_timer`, and continue in the timer's handler.",
    "wait_until": "A node cannot wait. Test the condition in each handler that can make it true.",
    "state condition address": "A node learns about other nodes only through messages. Ask them with `self.send`.",
    "crash restart pause resume partition heal link hold hold_back drop skew": "A node cannot control faults.",
    "close live step intercept redeliver postpone_timers release_timers": "A node cannot control the run.",
}
NODE_NAMES = "A node's own name is `self.id`, and the names of the others are in `self.peers`."
NODE_CLOCK = "A node reads its clock with `self.now()`, and waits by setting a timer."
_OTHER_MEMBERS = {
    "nodes": NODE_NAMES,
    "now": NODE_CLOCK,
    "send": "Use `self.send`.",
    "broadcast": "Use `self.broadcast`.",
    "start": SEND_INSTEAD,
}
# Unlike `world`, these names may also mean something else, such as a list of the cluster's members.
_OTHER_NAMES = ("cluster", "simulation", "sim")


def is_world(value: object) -> bool:
    """Return whether a value is a world or one of its clients, which this layer cannot import."""
    return hasattr(type(value), "__ds101_world__")


def advice_on_method(name: str) -> str:
    """Return what a node does instead of calling a method that only a world has, or else an empty string."""
    advice = next((text for names, text in _METHODS.items() if name in names.split()), "")
    return advice and f"`{name}` is a method of `world`. {advice}"


def advice_on_use(member: str) -> str:
    """Return what a handler does instead of using a member of a world. The name is empty if it is unknown."""
    return f"A handler cannot use a cluster or simulation. {_advice_on_member(member) or SEND_INSTEAD}"


def _advice_on_member(name: str) -> str:
    return advice_on_method(name) or _OTHER_MEMBERS.get(name, "")


def advice_on_world(error: BaseException) -> str:
    """Return the advice for an exception that a handler's use of a world has caused, or else an empty string."""
    sites = sites_in_handler(error)
    for caller, callee in pairwise(sites):
        if caller.is_user_code and is_world(callee.owner):
            return advice_on_use(callee.frame.f_code.co_name)
    if not sites or not sites[-1].is_user_code:
        return ""
    if isinstance(error, AttributeError) and is_world(error.obj):
        return advice_on_use(error.name or "")
    return _advice_on_expression(sites[-1], error)


def _advice_on_expression(site: Site, error: BaseException) -> str:
    """Return the advice if the failed expression begins with a world, or with an undefined name for one."""
    is_undefined = isinstance(error, NameError) or (isinstance(error, AttributeError) and is_node(error.obj))
    undefined = getattr(error, "name", None) if is_undefined else None
    if undefined in getattr(site.owner, "__dict__", ()):
        return ""  # Only `self.` is missing.
    for value, (name, member) in zip(site.values(), pairwise([*site.names, ""]), strict=True):
        means_world = name == "world" or (name in _OTHER_NAMES and _advice_on_member(member))
        if is_world(value) or (name == undefined and means_world):
            return advice_on_use(member)
    return ""
