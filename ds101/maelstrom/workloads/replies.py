"""The check that every reply has the type and the fields that its workload specifies.

A workload runs this check first. If the result is not broken, its other checks can rely on the shape of every reply.

>>> shapes = {"read": {"messages": list_of(INTEGER)}, "broadcast": {}}
>>> read = Operation("c1", "n0", Body("read"), 0.0, 0.1, "ok", Body("read_ok", messages=[1, "2"]))
>>> check_replies([read], shapes).result.headline
'n0 sent a malformed reply to read: messages[1] must be an integer, but it is "2".'
"""

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ds101.checks.result import broken, holds, inconclusive
from ds101.history import Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import Finding

# A shape takes a JSON value and the name of its place in the reply, and yields a description of each problem.
Shape = Callable[[Any, str], Iterator[str]]

MAX_SHOWN = 200  # characters of a value
STATEMENT = "Every reply has the type and the fields that the workload specifies."
HINT = "Compare the reply with the workload's specification. Many languages encode an empty list as null."


def shown(value: Any) -> str:
    """Format a value or a `Body` as JSON, shortened to fit in a report."""
    try:
        text = json.dumps({"type": value.type, **value.fields} if isinstance(value, Body) else value)
    except ValueError, RecursionError:
        return "a value that is too large to show"
    return text if len(text) <= MAX_SHOWN else f"{text[:MAX_SHOWN]}..."


def satisfying(description: str, accepts: Callable[[Any], bool]) -> Shape:
    """Return the shape of the values that a function accepts. The description completes "x must be ..."."""

    def problems(value: Any, place: str) -> Iterator[str]:
        if not accepts(value):
            yield f"{place} must be {description}, but it is {shown(value)}"

    return problems


def _integer(value: Any, place: str) -> Iterator[str]:
    if type(value) is not int:  # `isinstance` would accept True.
        yield f"{place} must be an integer, but it is {shown(value)}"
    elif value.bit_length() > 64:
        yield f"{place} must fit in 64 bits, but it is {shown(value)}"


INTEGER: Shape = _integer
ANYTHING = satisfying("a JSON value", lambda _: True)


def or_null(shape: Shape) -> Shape:
    """Return a shape that also accepts null."""
    return lambda value, place: iter(()) if value is None else shape(value, place)


def list_of(shape: Shape) -> Shape:
    """Return the shape of a list of any length whose items all have the given shape."""

    def problems(value: Any, place: str) -> Iterator[str]:
        if not isinstance(value, list | tuple):
            yield f"{place} must be a list, but it is {shown(value)}"
        elif shape is not INTEGER or not _are_integers(value):
            for index, item in enumerate(value):
                yield from shape(item, f"{place}[{index}]")

    return problems


def _are_integers(values: list[Any] | tuple[Any, ...]) -> bool:
    """Accept a list of integers without a Python call per item, because a test may read millions of items."""
    return set(map(type, values)) == {int} and max(max(values), -min(values)).bit_length() <= 64


def tuple_of(*shapes: Shape) -> Shape:
    """Return the shape of a list that has exactly one item for each of the given shapes."""

    def problems(value: Any, place: str) -> Iterator[str]:
        if not isinstance(value, list | tuple) or len(value) != len(shapes):
            yield f"{place} must be a list of length {len(shapes)}, but it is {shown(value)}"
        else:
            for index, (shape, item) in enumerate(zip(shapes, value, strict=True)):
                yield from shape(item, f"{place}[{index}]")

    return problems


def object_of(shape: Shape) -> Shape:
    """Return the shape of a JSON object with any keys, whose values all have the given shape."""

    def problems(value: Any, place: str) -> Iterator[str]:
        if not isinstance(value, dict):
            yield f"{place} must be an object, but it is {shown(value)}"
        else:
            for key, item in value.items():
                yield from shape(item, f"{place}[{shown(key)}]")

    return problems


# The fields of a reply with their shapes, or a function that returns them for a request.
Fields = Mapping[str, Shape] | Callable[[Body], Mapping[str, Shape]]


def reply_problem(request: Body, reply: Body, fields: Fields) -> str | None:
    """Describe the first problem with a reply that is not an error, or return None if it is well formed.

    The reply to a request of type "x" must have the type "x_ok". It may have more fields than the required ones.
    """
    expected = f"{request.type}_ok"
    if reply.type != expected:
        return f"its type must be {shown(expected)}, but it is {shown(reply.type)}"
    for name, shape in (fields(request) if callable(fields) else fields).items():
        if name not in reply.fields:
            return f"the field {shown(name)} is missing"
        if problem := next(shape(reply[name], name), None):
            return problem
    return None


def check_replies(operations: Iterable[Operation], shapes: Mapping[str, Fields]) -> Finding:
    """Check the reply of every operation whose outcome is "ok".

    Args:
        operations: The operations, such as ``[*history, *final]``.
        shapes: The fields of the reply, for each type of request.

    Returns:
        A finding that is broken at the first malformed reply, and inconclusive if no request succeeded.
    """
    answered = [operation for operation in operations if operation.outcome == "ok"]
    result = holds(f"{len(answered):,} checked") if answered else inconclusive("No request succeeded.")
    evidence = []
    for operation in answered:
        request, node = operation.request, operation.node
        if problem := reply_problem(request, operation.reply, shapes[request.type]):
            steps = [
                f"{operation.client} sent {shown(request)} to {node}.",
                f"{node} replied {shown(operation.reply)}.",
            ]
            result = broken(f"{node} sent a malformed reply to {request.type}: {problem}.", steps)
            evidence = [operation]
            break
    return Finding("well-formed replies", replace(result, sentence=STATEMENT, hint=HINT), evidence)
