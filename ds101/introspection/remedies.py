"""Suggestions for an exception that a wrong name, wrong fields or a change to a frozen value has caused."""

import builtins
import dataclasses
import re
from collections.abc import Iterable, Iterator
from inspect import getattr_static
from itertools import dropwhile
from typing import Any

from ds101.introspection.annotations import signature_of
from ds101.introspection.failed_code import Site, is_node, sites_in_handler, sites_of
from ds101.introspection.user_code import is_user_code
from ds101.introspection.world_advice import NODE_CLOCK, NODE_NAMES, advice_on_method, advice_on_world

# The names that beginners guess for a node's methods.
_REPLYING = re.compile(r"(send_?)?(reply|respond|response|answer|ack|acknowledge)(_?(to|with))?|send_?back", re.I)
_SENDING = re.compile(r"send(_?(to|message|msg))?|tell|emit|post|forward", re.I)
_BROADCASTING = re.compile(r"send_?(to_?)?(all|peers)|multicast", re.I)
_WAITING = re.compile(r"sleep|schedule|set_?timeout", re.I)
# These are spelled more like `set_timer`, which does the opposite.
_CANCELING = re.compile(r"(stop|clear|delete|del|remove|unset|kill|end)_?time(r|out)s?", re.I)
# Python names the function, but not the class itself, when the arguments do not fit.
_WRONG_ARGUMENTS = re.compile(r"(\S+\.__init__)\(\) (?:takes|missing|got)(?: an unexpected keyword argument '(\w+)')?")


def remedy_for(error: BaseException) -> str:
    """Return a suggestion for fixing the cause of an exception, or an empty string."""
    try:
        return advice_on_world(error) or _for_slip(error)
    except Exception:  # Inspecting an object can run the user's code, which must not hide the original error.
        return ""


def _for_slip(error: BaseException) -> str:
    if isinstance(error, dataclasses.FrozenInstanceError):
        return "A message, timer or frozen dataclass cannot be changed. Create a new one with the new value."
    sites = sites_of(error)
    if isinstance(error, AttributeError) and error.name and error.obj is not None:
        if sites and sites[-1].is_called:
            return _for_call(error.name, error, sites[-1]) or _for_attribute(error.name, error.obj)
        if sites and (advice := _for_parameter(error.name, error.obj, sites[-1])):
            return advice
        return _for_attribute(error.name, error.obj)
    if not sites:
        return ""
    if isinstance(error, UnboundLocalError):  # Only its message has the name.
        return _for_variable(str(error).split("'")[1], error, sites[-1])
    if isinstance(error, NameError) and error.name:
        return _for_variable(error.name, error, sites[-1])
    if isinstance(error, TypeError) and (match := _WRONG_ARGUMENTS.match(str(error))):
        return _for_arguments(match[1], match[2] or "", sites[-1])
    return ""


def _for_call(name: str, error: AttributeError, site: Site) -> str:
    """Return the advice for calling a missing method, or an empty string if a node has nothing to do with it."""
    owner = error.obj
    if is_node(owner):
        return _start_advice(name, owner) or _for_node_method(name, owner, site)
    if not (sites_in_handler(error) and site.is_user_code) or _closest(name, dir(owner), cutoff=0.8):
        return ""
    is_address_or_message = isinstance(owner, str) or hasattr(owner, "__ds101_value__")
    if is_address_or_message and is_node(site.owner):  # As in `sender.send(...)` and `request.reply(...)`.
        return _advice_on_sending(name, "self", site)
    if owner is site.owner and _advice_on_sending(name, "self", site):
        return f"{type(owner).__name__} is not a node. Return the message to the handler, which can use `self.send`."
    return ""


def _for_node_method(name: str, node: object, site: Site) -> str:
    # A helper object may know the node by another name, such as `self.node`.
    names = site.names
    subject = ".".join(names[: names.index(name)]) if name in names[1:] else "self"
    # Suggesting the function that is running would lead to infinite recursion.
    members = [member for member in dir(node) if member != site.frame.f_code.co_name]
    methods = [member for member in members if _is_method(getattr_static(node, member, None))]
    advice = advice_on_method(name) or _advice_on_sending(name, subject, site)
    if _WAITING.fullmatch(name):
        advice = f"A node cannot wait. Use `{subject}.set_timer`, and continue in the timer's handler."
    if advice:
        guess = _closest(name, set(methods) - {"start"}, cutoff=0.8)  # Calling `start` does not restart a node.
        alternative = f"Or did you mean `{guess}`?" if guess else "If you meant a method of your own, define it."
        return f"{advice} {alternative}"
    if _CANCELING.fullmatch(name):
        return f"To cancel a timer, use `{subject}.cancel_timer(timer)`. If you meant a method of your own, define it."
    if name == "nodes":
        return NODE_NAMES
    if name in ("time", "clock"):
        return NODE_CLOCK
    definition = f"If `{name}` is a new method, define it in the node's class."
    if guess := _closest(name, methods):
        return f"Did you mean `{guess}`? {definition}"
    if guess := _closest(name, members):
        return f"Did you mean `{subject}.{guess}`, without parentheses? {definition}"
    return f"Check the spelling. {definition}"


def _is_method(member: object) -> bool:
    return callable(member) or isinstance(member, classmethod)


def _advice_on_sending(name: str, subject: str, site: Site) -> str:
    """Return how a node does what a name such as `reply` suggests, or else an empty string."""
    if _REPLYING.fullmatch(name):
        if parameter := _sender_parameter(site):
            return f"To reply, use `{subject}.send({parameter}, message)`."
        return f"To reply, use `{subject}.send(sender, message)`, with the sender that the request's handler received."
    if _SENDING.fullmatch(name):
        return f"To send a message, use `{subject}.send(receiver, message)`."
    if _BROADCASTING.fullmatch(name):
        return f"To send a message to all other nodes, use `{subject}.broadcast(message)`."
    return ""


def _for_parameter(name: str, owner: object, site: Site) -> str:
    """Return the advice for `self.sender` or `request.sender` in a handler, which has the sender as a parameter."""
    is_node_or_message = is_node(owner) or hasattr(owner, "__ds101_value__")
    if name != "sender" or not is_node_or_message or not (parameter := _sender_parameter(site)):
        return ""
    advice = f"The sender of this message is the handler's parameter `{parameter}`."
    if is_node(owner):  # It may also have meant to keep the sender of an earlier message.
        return _start_advice(name, owner) or f"{advice} To keep a sender for later, assign `self.sender` first."
    return advice


def _sender_parameter(site: Site) -> str:
    """Return the name under which a message's handler receives the sender, or an empty string in other code."""
    code = site.frame.f_code
    handlers = getattr(type(site.owner), "__ds101_handlers__", {}).values()
    return code.co_varnames[2] if code.co_name in handlers and code.co_argcount == 3 else ""


def _for_attribute(name: str, owner: object) -> str:
    if is_node(owner) and (advice := _start_advice(name, owner)):
        return advice
    guess = _closest(name, dir(owner))
    sentences = [f"Did you mean `{guess}`?"] if guess else []
    if is_node(owner):
        if name == "nodes":
            sentences.append(NODE_NAMES)
        sentences.append(f"If `self.{name}` is a new attribute, assign it in `start`, which also runs after a restart.")
    elif dataclasses.is_dataclass(owner) and not isinstance(owner, type):  # This includes messages and timers.
        sentences.append(_describe_fields(type(owner), [field.name for field in dataclasses.fields(owner)]))
    return " ".join(sentences)


def _describe_fields(cls: type, fields: list[str]) -> str:
    if not fields:
        return f"`{cls.__name__}` has no fields."
    return f"The fields of {cls.__name__} are: {', '.join(fields)}."


def _for_arguments(constructor: str, unknown_keyword: str, site: Site) -> str:
    """Return the advice for creating a message, a timer or another dataclass with arguments that do not fit."""
    candidates: Iterable[Any] = filter(dataclasses.is_dataclass, _classes_near(site))
    cls = next((candidate for candidate in candidates if candidate.__init__.__qualname__ == constructor), None)
    if cls is None:
        return ""
    parameters = list(signature_of(cls.__init__).parameters.values())[1:]
    fields = [parameter.name for parameter in parameters]
    optional = [parameter.name for parameter in parameters if parameter.default is not parameter.empty]
    guess = _closest(unknown_keyword, fields)
    sentences = [f"Did you mean `{guess}`?"] if guess else []
    sentences.append(_describe_fields(cls, fields))
    sentences.append(f"Write `{cls.__name__}({', '.join(f'{field}=...' for field in fields)})`.")
    if optional:
        sentences.append(f"You may leave out {', '.join(optional)}.")
    return " ".join(sentences)


def _classes_near(site: Site) -> Iterator[Any]:
    """Yield the classes that a failed call may have named, the most likely first. Several can have the same name."""
    for value in (*site.values(), *site.frame.f_locals.values(), *site.frame.f_globals.values()):
        # A call can also take its class from a table, or from an instance, as `dataclasses.replace` does.
        for candidate in value.values() if type(value) is dict else [value]:
            yield candidate if isinstance(candidate, type) else type(candidate)


def _start_advice(name: str, node: object) -> str:
    method = _start_that_skips(name, type(node))
    advice = f"The inherited `start` assigns `self.{name}`. Call `super().start()` on the first line of {method}."
    return advice if method else ""


def _start_that_skips(attribute: str, cls: type) -> str:
    """Return the name of a `start` that never calls the inherited one, which uses this attribute."""
    starts = [vars(base)["start"].__code__ for base in cls.__mro__ if "start" in vars(base)]
    starts = list(dropwhile(lambda code: "start" in code.co_names or not is_user_code(code.co_filename), starts))
    return starts[0].co_qualname if any(attribute in code.co_names for code in starts[1:]) else ""


def _for_variable(name: str, error: NameError, site: Site) -> str:
    frame = site.frame
    if isinstance(error, UnboundLocalError):
        if name in getattr(frame.f_locals.get("self"), "__dict__", ()):
            return f"If you mean the attribute, write `self.{name}`. Otherwise, assign `{name}` before this line."
        return "Assign the variable on every path that leads to this line."
    if "self" in frame.f_locals and name in dir(frame.f_locals["self"]):
        return f"Did you mean `self.{name}`?"
    is_call_by_node = site.is_called and is_node(site.owner)
    if is_call_by_node and (advice := advice_on_method(name) or _advice_on_sending(name, "self", site)):
        return f"{advice} If you meant a function of your own, define or import it."
    if name in ("time", "datetime") and is_node(frame.f_locals.get("self")):
        return NODE_CLOCK
    if name[0].isupper():  # A missing `Cancelled` resembles both `Cancel` and `cancelled`, and neither would do.
        return f"Import or define `{name}`, or correct its spelling."
    # The globals come last, because another process has only those that the code uses, and would guess differently.
    guess = _closest(name, frame.f_locals) or _closest(name, [*frame.f_globals, *dir(builtins)], cutoff=0.8)
    return f"Did you mean `{guess}`?" if guess else f"Check the spelling of `{name}`, or define or import it."


def _closest(name: str, candidates: Iterable[str], cutoff: float = 0.7) -> str:
    """Return the public name that is most like a misspelled one, or an empty string if none is close."""
    from difflib import get_close_matches  # Every process imports this module, and few of them ever crash.

    public = {candidate.lower(): candidate for candidate in sorted(candidates) if not candidate.startswith("_")}
    others = [key for key, candidate in public.items() if candidate != name]
    matches = get_close_matches(name.lower(), others, n=1, cutoff=cutoff)
    return public[matches[0]] if matches else ""
