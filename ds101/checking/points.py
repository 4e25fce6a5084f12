"""The points of a check, which are the sum of the `points` of its properties.

Both the notebook builder and the grader derive a check cell's points from here, so they agree with the report.
"""

import ast
import re
from collections.abc import Collection

from ds101.labs.specification import Property, find_lab


def checked_properties(lab: str, parts: Collection[str], only: str = "") -> tuple[Property, ...]:
    """Return the properties that `check(lab, *parts, only=only)` tests.

    Args:
        lab: The lab's name, such as "lab01".
        parts: The names of the functions and classes that are passed to `check`.
        only: A part's name, or a property's display name or title, if the check is restricted to it.

    Raises:
        Mistake: If there is no such lab or property.
    """
    specification = find_lab(lab)
    if only and only not in specification.parts:
        return (specification.property(only),)
    given = set(specification.parts if len(specification.parts) == 1 else parts)
    return tuple(
        candidate
        for candidate in specification.properties
        if given.issuperset(candidate.needs) and only in ("", specification.last_part_of(candidate))
    )


def cell_points(source: str) -> int | None:
    """Return the points that a cell's call of `check` can award, or None unless it has exactly one such call.

    >>> cell_points('check("lab01", encode, only="message size limit")'), cell_points("assert True")
    (1, None)
    """
    try:
        nodes = list(ast.walk(ast.parse(source)))
    except SyntaxError:
        return None
    match [node for node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == "check"]:
        case [ast.Call(args=[ast.Constant(value=str(lab)), *parts], keywords=keywords)] if re.match(r"lab\d", lab):
            only = next((_text(keyword.value) for keyword in keywords if keyword.arg == "only"), "")
            return sum(checked.points for checked in checked_properties(lab, [_text(part) for part in parts], only))
    return None


def _text(node: ast.expr) -> str:
    return str(node.value) if isinstance(node, ast.Constant) else ast.unparse(node)
