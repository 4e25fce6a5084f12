"""Suggestions for an exception that a misspelled, undefined or read-only name has caused."""

from __future__ import annotations

import builtins
import dataclasses
import dis
import sys
from collections.abc import Iterable
from itertools import dropwhile
from types import TracebackType

from ds101.introspection.user_code import is_user_code

# The methods of a world that a node lacks, and what a node does instead.
_WORLD_METHODS = {
    "call client run": (
        "A node cannot wait for a reply. Send the request with `self.send`, and receive any reply in another handler."
    ),
    "wait later": "A node cannot wait. Use `self.set_timer`, and continue in the timer's handler.",
    "wait_until": "A node cannot wait. Test the condition in each handler that can make it true.",
    "state condition address": "A node learns about other nodes only through messages. Ask them with `self.send`.",
    "crash restart pause resume partition heal link hold hold_back drop skew": "A node cannot control faults.",
    "close live step intercept redeliver postpone_timers release_timers": "A node cannot control the run.",
}


def remedy_for(error: BaseException) -> str:
    """Return a suggestion for fixing the cause of an exception, or an empty string."""
    try:
        if isinstance(error, dataclasses.FrozenInstanceError):
            return "A message, timer or frozen dataclass cannot be changed. Create a new one with the new value."
        if isinstance(error, AttributeError) and error.name and error.obj is not None:
            return _for_world_method(error.name, error) or _for_attribute(error.name, error.obj)
        if isinstance(error, UnboundLocalError):  # Only its message has the name.
            return _for_variable(str(error).split("'")[1], error)
        if isinstance(error, NameError) and error.name:
            return _for_variable(error.name, error)
    except Exception:  # Inspecting an object can run the user's code, which must not hide the original error.
        return ""
    return ""


def _for_world_method(name: str, error: AttributeError) -> str:
    advice = next((text for names, text in _WORLD_METHODS.items() if name in names.split()), "")
    # Unless it is called, a name such as `self.state` is an attribute that `start` has not assigned.
    if not (advice and _is_node(error.obj) and error.__traceback__ and _is_method_call(error.__traceback__)):
        return ""
    guess = _closest(name, dir(error.obj), cutoff=0.8)
    alternative = f"Or did you mean `{guess}`?" if guess else "If you meant a method of your own, define it."
    return f"`{name}` is a method of `world`. {advice} {alternative}"


def _is_method_call(traceback: TracebackType) -> bool:
    """Return whether the failed instruction was loading a method. A node's process may not have the source text."""
    while traceback.tb_next is not None:
        traceback = traceback.tb_next
    opcode, argument = traceback.tb_frame.f_code.co_code[traceback.tb_lasti : traceback.tb_lasti + 2]
    if sys.version_info >= (3, 12):
        return dis.opname[opcode] == "LOAD_ATTR" and bool(argument & 1)
    return dis.opname[opcode] == "LOAD_METHOD"


def _for_attribute(name: str, owner: object) -> str:
    if _is_node(owner) and (method := _start_that_skips(name, type(owner))):
        return f"The inherited `start` assigns `self.{name}`. Call `super().start()` on the first line of {method}."
    guess = _closest(name, dir(owner))
    sentences = [f"Did you mean `{guess}`?"] if guess else []
    if _is_node(owner):
        if name == "nodes":
            sentences.append("A node's own name is `self.id`, and the names of the others are in `self.peers`.")
        sentences.append(f"If `self.{name}` is a new attribute, assign it in `start`, which also runs after a restart.")
    elif dataclasses.is_dataclass(owner) and not isinstance(owner, type):  # This includes messages and timers.
        fields = ", ".join(field.name for field in dataclasses.fields(owner))
        kind = type(owner).__name__
        sentences.append(f"The fields of {kind} are: {fields}." if fields else f"{kind} has no fields.")
    return " ".join(sentences)


def _start_that_skips(attribute: str, cls: type) -> str:
    """Return the name of a `start` that never calls the inherited one, which uses this attribute."""
    starts = [vars(base)["start"].__code__ for base in cls.__mro__ if "start" in vars(base)]
    starts = list(dropwhile(lambda code: "start" in code.co_names or not is_user_code(code.co_filename), starts))
    return starts[0].co_qualname if any(attribute in code.co_names for code in starts[1:]) else ""


def _for_variable(name: str, error: NameError) -> str:
    traceback = error.__traceback__
    if traceback is None:
        return ""
    while traceback.tb_next is not None:
        traceback = traceback.tb_next
    frame = traceback.tb_frame
    if isinstance(error, UnboundLocalError):
        if name in getattr(frame.f_locals.get("self"), "__dict__", ()):
            return f"If you mean the attribute, write `self.{name}`. Otherwise, assign `{name}` before this line."
        return "Assign the variable on every path that leads to this line."
    if "self" in frame.f_locals and name in dir(frame.f_locals["self"]):
        return f"Did you mean `self.{name}`?"
    if name in ("time", "datetime") and _is_node(frame.f_locals.get("self")):
        return "A node reads its clock with `self.now()`, and waits by setting a timer."
    if name[0].isupper():  # A missing `Cancelled` resembles both `Cancel` and `cancelled`, and neither would do.
        return f"Import or define `{name}`, or correct its spelling."
    # The globals come last, because another process has only those that the code uses, and would guess differently.
    guess = _closest(name, frame.f_locals) or _closest(name, [*frame.f_globals, *dir(builtins)], cutoff=0.8)
    return f"Did you mean `{guess}`?" if guess else f"Check the spelling of `{name}`, or define or import it."


def _is_node(value: object) -> bool:
    return hasattr(type(value), "__ds101_handlers__")


def _closest(name: str, candidates: Iterable[str], cutoff: float = 0.7) -> str:
    """Return the public name that is most like a misspelled one, or an empty string if none is close."""
    from difflib import get_close_matches  # Every process imports this module, and few of them ever crash.

    public = {candidate.lower(): candidate for candidate in sorted(candidates) if not candidate.startswith("_")}
    others = [key for key, candidate in public.items() if candidate != name]
    matches = get_close_matches(name.lower(), others, n=1, cutoff=cutoff)
    return public[matches[0]] if matches else ""
