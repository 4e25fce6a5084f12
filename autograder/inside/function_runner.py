"""Calls to parts that are not nodes: functions, and methods of objects whose state comes with each request."""

import importlib
import io
import os
import pickle
from contextlib import redirect_stdout
from typing import Any

from autograder.inside.protocol import Call, CallCourseFunction, Raised, Returned
from autograder.inside.solution import Solution
from ds101.canonical.binary import from_bytes, snapshot, to_bytes
from ds101.explorer.handlers.hash_perturbation import perturbed_hashes

NO_STATE = b""


def call_part(solution: Solution, call: Call) -> Returned | Raised:
    """Call a function or method, and return its result together with the object's new state."""
    part, arguments = solution.parts[call.part], pickle.loads(call.arguments)
    constants = solution.constants
    try:
        with redirect_stdout(io.StringIO()), perturbed_hashes(call.perturbed):
            if not call.method:
                value, instance = part(*arguments), None
            elif call.method == "__init__":
                value, instance = None, part(*arguments)
            else:
                instance = from_bytes(call.state, call.perturbed, call.keeps_order)
                value = getattr(instance, call.method)(*arguments)
        constants.check()
        return Returned(to_bytes(to_builtin(value), keeps_order=True), _state_of(instance, call.keeps_order))
    except SystemExit, KeyboardInterrupt:
        os._exit(1)
    except BaseException as error:
        return solution.raised(error)


def _state_of(instance: Any, keeps_order: bool) -> bytes:
    if instance is None:
        return NO_STATE
    return snapshot(instance)[0] if keeps_order else to_bytes(instance)


def to_builtin(value: Any) -> Any:
    """Convert subclasses of containers and strings to the built-in types, recursively.

    A lab may check that it received a dict, and the judge cannot decode a subclass such as `Counter`. Subclasses of
    numbers are left alone, because no lab accepts them.
    """
    for kind in (list, tuple, set, frozenset):
        if isinstance(value, kind):
            return kind(map(to_builtin, value))
    for mapping in (dict, frozendict):
        if isinstance(value, mapping):
            return mapping({to_builtin(key): to_builtin(item) for key, item in value.items()})
    return str.__str__(value) if isinstance(value, str) else value


def run_function(solution: Solution, run: CallCourseFunction) -> Returned | Raised:
    """Call one of the course's own functions, with the student's parts as its first arguments."""
    from ds101.labs.functions.isolated_call import make_portable  # A node's sandbox starts faster without this import.

    module, _, name = run.function.partition(":")
    function: Any = getattr(importlib.import_module(module), name)
    parts = [solution.parts[part] for part in run.parts]
    arguments = pickle.loads(run.arguments)
    try:
        with redirect_stdout(io.StringIO()):
            return Returned(to_bytes(make_portable(function(*parts, *arguments)), keeps_order=True), NO_STATE)
    except Exception as error:
        return solution.raised(error)


def itself(part: Any, *arguments: Any) -> Any:
    """Call a part directly."""
    return part(*arguments)
