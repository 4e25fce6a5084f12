"""Find statements that do nothing, and conditions that test a method or a class by mistake.

The types of attributes are unknown, so an expression that may have an effect is never reported. A statement that was
probably meant to have one gets a symptom. A leftover, such as a value that is merely read, is only a warning.
"""

import ast
import builtins
import copy
import dataclasses
import inspect
from collections.abc import Iterator
from enum import Enum
from itertools import permutations
from textwrap import shorten
from types import BuiltinFunctionType, FunctionType
from typing import Any, NamedTuple

from ds101.introspection.source_location import link_to
from ds101.model.messages import Message
from ds101.text import join_names, plural
from ds101.world.mistakes.finding import Finding, Symptom
from ds101.world.mistakes.source import Function, Source, is_event

# Discarding a new value usually means that the student expected a change in place. Discarding a query is harmless.
COMPUTING = (
    *(sorted, reversed, max, min, sum, abs, round, set, frozenset, dict),
    *(dataclasses.replace, copy.copy, copy.deepcopy, getattr(copy, "replace", dataclasses.replace)),
)
QUERIES = (len, isinstance, str, repr, int, float, bool, range, enumerate, zip)
CONSUMING = (list, tuple, any, all)  # As a statement, such a call may be there to exhaust an iterator.
COMPUTING_METHODS = (
    *("union", "intersection", "difference", "symmetric_difference"),
    *("_replace", "strip", "lower", "upper"),
)
QUERY_METHODS = ("get", "keys", "values", "items", "copy", "split", "startswith", "endswith")
MUTATING_METHODS = (
    *("append", "appendleft", "extend", "insert", "pop", "popleft", "popitem", "remove"),
    *("add", "discard", "update", "clear", "sort", "reverse"),
)
LOOKUP_USES = ("defaultdict", "__missing__", "KeyError", "IndexError", "LookupError")  # These give a lookup a purpose.
EFFECTS = (ast.NamedExpr, ast.Yield, ast.YieldFrom, ast.Await, ast.Raise, ast.Assert, ast.Global, ast.Nonlocal)
CONTAINERS = (ast.List, ast.Dict, ast.Set, ast.Tuple, ast.ListComp, ast.DictComp, ast.SetComp)
OPERATORS = {
    ast.Add: "+", ast.Sub: "-", ast.Mult: "*", ast.Div: "/", ast.FloorDiv: "//", ast.Mod: "%",
    ast.Pow: "**", ast.BitOr: "|", ast.BitAnd: "&", ast.BitXor: "^",
}  # fmt: skip
MAX_QUOTED = 60  # The most characters of code that a message repeats.
USE_RESULT = "Assign the result to whatever should change, or use it in an `if` or a `return`."


class Slip(NamedTuple):
    """What is wrong with a piece of code.

    Attributes:
        problem: The words that follow the quoted code.
        remedy: What the student should do.
        symptom: How the mistake shows in a failure.
        intended: The beginning of the statement that was meant. Next to that statement, the code is only a leftover.
        event: The name of the message type that is not sent.
    """

    problem: str
    remedy: str
    symptom: Symptom = Symptom.SKIPPED
    intended: str = ""
    event: str = ""


UNUSED_VALUE = Slip("does nothing, because its value is not used.", "Use the value, or delete the line.", Symptom.NONE)


def ineffective_statements(source: Source) -> Iterator[Finding]:
    """Yield a finding for each piece of code that does nothing. Each also names the lines that repeat it."""
    inspector = Inspector(source)
    findings = [
        Finding(
            slip.symptom,
            f"{_quoted(ast.unparse(code))} {slip.problem}",
            function.at(code),
            slip.remedy,
            slip.event,
            source.triggers_of(function),
        )
        for function in source.functions
        for code, slip in inspector.slips_in(function)
    ]
    for finding in sorted(findings, key=lambda finding: finding.location or ()):
        assert finding.location is not None
        file, line, _ = finding.location
        places = (other.location for other in findings if other.problem == finding.problem and other.location)
        numbers = {number for other_file, number, _ in places if other_file == file}
        lines = [link_to(file, number) or str(number) for number in sorted(numbers - {line})]
        noun = "" if link_to(file, line) else f"{plural(len(lines), 'line')} "
        repeats = f" The same mistake is in {noun}{join_names(lines)}." if lines else ""
        yield finding._replace(remedy=finding.remedy + repeats)


class Inspector:
    """The rules, with the names that the student's code gives a meaning of its own."""

    def __init__(self, source: Source) -> None:
        self._source = source
        nodes = (node for function in source.functions for node in ast.walk(function.tree))
        self._assigned = {node.attr for node in nodes if isinstance(node, ast.Attribute) and _is_store(node)}
        self._defined = {function.name for function in source.functions}
        self._entered: list[Function] = []  # The functions whose purity is being decided, which may be recursive.

    def slips_in(self, function: Function) -> Iterator[tuple[ast.stmt | ast.expr, Slip]]:
        """Yield each faulty statement or condition of a function."""
        for block, is_guarded in _blocks(function.tree, is_guarded=False):
            for index, statement in enumerate(block):
                slip = self._statement(statement, function)
                # Inside `try`, a computation can be a test of whether it raises.
                if slip is None or (is_guarded and (slip is UNUSED_VALUE or slip.remedy == USE_RESULT)):
                    continue
                neighbors = map(ast.unparse, block[max(index - 1, 0) : index + 2])
                if slip.intended and any(neighbor.startswith(slip.intended) for neighbor in neighbors):
                    slip = slip._replace(symptom=Symptom.NONE, remedy="Delete the line.")
                yield statement, slip
        for condition in dict.fromkeys(_conditions(function.tree)):
            if isinstance(self._value_of(condition, function), FunctionType):
                problem = "is not called, so this condition tests the function itself instead of its result."
                yield condition, Slip(problem, _call_it(condition))
        for node in ast.walk(function.tree):
            if isinstance(node, ast.Compare) and (slip := self._class_comparison(node, function)):
                yield node, slip

    def _class_comparison(self, test: ast.Compare, function: Function) -> Slip | None:
        """Recognize `request == Write`. A variable can hold a class too, so it must certainly be an instance."""
        is_negated = isinstance(test.ops[0], ast.NotEq | ast.IsNot | ast.NotIn)
        is_handler = function.owner and function.name in self._source.part.__ds101_handlers__.values()
        received = [each.arg for each in function.tree.args.args[1:2] if is_handler]
        for value, other in permutations((test.left, test.comparators[0])):
            items = other.elts if isinstance(other, ast.Tuple | ast.List | ast.Set) else [other]
            classes = [function.resolve(item) for item in items]
            if not items or not all(isinstance(cls, type) and dataclasses.is_dataclass(cls) for cls in classes):
                continue
            code = ast.unparse(value)
            names = ", ".join(map(ast.unparse, items))
            fields = {
                f"{code}.{each.name}" for cls in (*classes, *self._source.events) for each in dataclasses.fields(cls)
            }
            read = {ast.unparse(node) for node in ast.walk(function.tree) if isinstance(node, ast.Attribute)}
            if fields & read or (code.partition(".")[0] in received and "__class__" not in code):
                fixed = f"{'not ' if is_negated else ''}isinstance({code}, {f'({names})' if items[1:] else names})"
                problem = f"compares an object with a class, so it is always {str(is_negated).lower()}."
                return Slip(problem, f"Write `{fixed}` instead.", Symptom.BRANCH)
        return None

    def _statement(self, statement: ast.stmt, function: Function) -> Slip | None:
        match statement:
            case ast.Expr(ast.Constant()):  # This includes docstrings and `...`.
                return None
            case ast.Expr(expression):
                return self._expression(expression, function)
            case ast.AnnAssign(target, annotation, None) if _is_value(annotation, function):
                return _assignment("is a type annotation, so it assigns nothing.", target, "=", annotation)
            case ast.Assign([ast.Name(name)], value) if _is_unread(name, function):
                if isinstance(value, ast.Call) and is_event(event := self._value_of(value.func, function)):
                    return _unsent(event)
                if name in self._assigned and function.owner and ast.unparse(value) != f"self.{name}":
                    problem = f"assigns a local variable that is never read, so self.{name} does not change."
                    return Slip(problem, f"Assign to `self.{name}` instead.", intended=f"self.{name} = ")
        return None

    def _expression(self, expression: ast.expr, function: Function) -> Slip | None:
        match expression:
            case ast.Compare(left, [ast.Eq() | ast.Is()], [right]) if _is_assignable(left):
                return _assignment("compares two values, so it assigns nothing.", left, "=", right)
            case ast.BinOp(left, operator, right) if type(operator) in OPERATORS:
                problem = "computes a new value and discards it, so nothing changes."
                if _is_assignable(left) and ast.unparse(left).startswith("self.storage["):
                    return _assignment(problem, left, "=", expression)  # A stored collection refuses `+=`.
                if _is_assignable(left):
                    return _assignment(problem, left, f"{OPERATORS[type(operator)]}=", right)
                return Slip(problem, USE_RESULT)
            case ast.GeneratorExp() | ast.Call(ast.Name("map" | "filter")) if self._is_lazy(expression, function):
                return Slip("does nothing, because no loop asks for its items.", "Write a `for` loop instead.")
            case ast.Call():
                return self._call(expression, function)
            case ast.Name() | ast.Attribute() if slip := self._uncalled(expression, function):
                return slip
        if not self._is_pure(expression, function):
            return None
        match expression:
            case ast.BoolOp(_, [*_, last]):
                parts = [last]
            case ast.IfExp(_, first, second):
                parts = [first, second]
            case ast.Tuple(parts):
                pass
            case ast.ListComp() | ast.SetComp() | ast.DictComp():
                return Slip("builds a new collection and discards it, so nothing changes.", USE_RESULT)
            case ast.Subscript() if not self._source.used_names.isdisjoint(LOOKUP_USES):
                return None
            case _:
                parts = []
        return next(filter(None, (self._expression(part, function) for part in parts)), UNUSED_VALUE)

    def _is_lazy(self, expression: ast.expr, function: Function) -> bool:
        return not isinstance(expression, ast.Call) or self._value_of(expression.func, function) in (map, filter)

    def _uncalled(self, name: ast.Name | ast.Attribute, function: Function) -> Slip | None:
        value = self._value_of(name, function)
        if slip := _unused_instance(value):
            return slip
        is_method = False
        if isinstance(name, ast.Attribute) and not _is_self(name.value):
            known = name.attr in MUTATING_METHODS or name.attr in self._defined
            is_method = known and name.attr not in self._assigned and name.attr not in self._source.properties
        if is_method or isinstance(value, FunctionType | BuiltinFunctionType):
            return Slip("does nothing, because it is not called.", _call_it(name), intended=f"{ast.unparse(name)}(")
        return None

    def _call(self, call: ast.Call, function: Function) -> Slip | None:
        value = self._value_of(call.func, function)
        if slip := _unused_instance(value):
            return slip
        if value in CONSUMING or not self._is_pure(call, function):
            return None
        method = call.func.attr if value is None and isinstance(call.func, ast.Attribute) else ""
        if value in QUERIES or method in QUERY_METHODS:
            return UNUSED_VALUE
        return Slip("returns a new value that is discarded, so nothing changes.", USE_RESULT)

    def _is_pure(self, code: ast.AST, function: Function) -> bool:
        """Return whether running some code certainly changes nothing but local variables."""
        for node in ast.walk(code):
            match node:
                case ast.Call(callee) if not self._is_pure_callee(callee, function):
                    return False
                case ast.Attribute(_, name) if name in self._source.properties:
                    return False
                case ast.Attribute() | ast.Subscript() if _is_store(node):
                    return False
                case ast.AugAssign() | ast.LShift() | ast.RShift():  # `items += [1]` changes the caller's list.
                    return False
            if isinstance(node, EFFECTS):
                return False
        return True

    def _is_pure_callee(self, callee: ast.expr, function: Function) -> bool:
        value = self._value_of(callee, function)
        if value is None:
            if not isinstance(callee, ast.Attribute) or _is_self(callee.value) or callee.attr in self._defined:
                return False
            return callee.attr in (*COMPUTING_METHODS, *QUERY_METHODS)
        own = next((each for each in self._source.functions if each.value is value), None)
        if own is None:
            return is_event(value) or value in (*COMPUTING, *QUERIES, *CONSUMING)
        results = (node.value for node in ast.walk(own.tree) if isinstance(node, ast.Return))
        # An empty hook has no effect either, but calling it is no mistake.
        if own in self._entered or all(result is None or isinstance(result, ast.Constant) for result in results):
            return False
        self._entered.append(own)
        is_pure = all(self._is_pure(statement, own) for statement in own.tree.body)
        self._entered.pop()
        return is_pure

    def _value_of(self, expression: ast.expr, function: Function) -> Any:
        """Return the function or class that an expression certainly refers to, or else None."""
        part = self._source.part
        match expression:
            case ast.Attribute(ast.Name("self"), name) if function.owner and name not in self._assigned:
                value = getattr(part, name, None)
            case ast.Attribute(ast.Call(ast.Name("super")), name) if function.owner:
                value = getattr(super(function.owner, part), name, None)
            case ast.Attribute(ast.Name() as parent, name) if isinstance(cls := function.resolve(parent), type):
                value = getattr(cls, name, None)
            case ast.Name(name) if not function.is_local(name) and function.resolve(expression) is None:
                value = getattr(builtins, name, None)
            case _:
                value = function.resolve(expression)
        value = value.__func__ if inspect.ismethod(value) else value
        return value if isinstance(value, type | FunctionType | BuiltinFunctionType) else None


def _blocks(node: ast.AST, *, is_guarded: bool) -> Iterator[tuple[list[ast.stmt], bool]]:
    """Yield each list of statements, and whether something around it catches exceptions."""
    catches = bool(node.handlers) if isinstance(node, ast.Try | ast.TryStar) else isinstance(node, ast.With)
    for field, children in ast.iter_fields(node):
        if isinstance(children, list):
            is_caught = is_guarded or (catches and field == "body")
            if children and isinstance(children[0], ast.stmt):
                yield children, is_caught
            for child in children:
                if isinstance(child, ast.stmt | ast.ExceptHandler | ast.match_case):
                    yield from () if isinstance(child, ast.ClassDef) else _blocks(child, is_guarded=is_caught)


def _conditions(tree: ast.AST) -> Iterator[ast.expr]:
    """Yield the expressions that are tested for truth or compared with a literal."""
    for node in ast.walk(tree):
        match node:
            case ast.If(test) | ast.While(test) | ast.IfExp(test) | ast.Assert(test) | ast.UnaryOp(ast.Not(), test):
                yield from _operands(test)
            case ast.comprehension(_, _, tests) | ast.BoolOp(_, [*tests, _]):
                yield from (operand for test in tests for operand in _operands(test))
            case ast.Compare(left, [ast.Eq() | ast.NotEq()], [ast.Constant(value)]) if value is not None:
                yield left


def _operands(test: ast.expr) -> list[ast.expr]:
    return [each for value in test.values for each in _operands(value)] if isinstance(test, ast.BoolOp) else [test]


def _assignment(problem: str, target: ast.expr, operator: str, value: ast.expr) -> Slip:
    intended = f"{ast.unparse(target)} {operator} {ast.unparse(value)}"
    return Slip(problem, f"To change the value, write `{intended}`.", intended=intended)


def _call_it(name: ast.expr) -> str:
    return f"Call it with parentheses and any arguments, as in {_quoted(f'{ast.unparse(name)}()')}."


def _unused_instance(cls: Any) -> Slip | None:
    if is_event(cls):
        return _unsent(cls)
    if isinstance(cls, type) and issubclass(cls, BaseException):
        return Slip("does nothing, because the exception is not raised.", "Write `raise` before it.")
    return None


def _unsent(event: type) -> Slip:
    if issubclass(event, Message):
        remedy = "Send it with `self.send(receiver, message)`."
        return Slip("creates a message, but the message is not sent.", remedy, Symptom.UNSENT, event=event.__name__)
    remedy = "Set it with `self.set_timer(timer, after=seconds)`."
    return Slip("creates a timer, but the timer is not set.", remedy)


def _is_value(annotation: ast.expr, function: Function) -> bool:
    """Return whether an annotation is clearly not a type."""
    match annotation:
        case ast.Constant(str(text)):  # A string can also be a forward reference to a type.
            is_type = text[:1].isupper() and not text.isupper()
            return not (is_type or "[" in text or "|" in text or hasattr(builtins, text))
        case ast.Name(name):
            return function.is_local(name) or isinstance(function.resolve(annotation), str | int | float | Enum)
        case ast.Attribute(parent) | ast.Subscript(parent):
            owner = function.resolve(parent)
            return _is_value(parent, function) or (isinstance(owner, type) and issubclass(owner, Enum))
        case ast.BinOp(left, ast.BitOr(), _):
            return not isinstance(left, ast.Constant) and _is_value(left, function)
    return isinstance(annotation, (ast.Constant, ast.Call, ast.BinOp, ast.UnaryOp, ast.Compare, *CONTAINERS))


def _is_unread(name: str, function: Function) -> bool:
    uses = (node for node in ast.walk(function.tree) if isinstance(node, ast.Name) and node.id == name)
    return function.is_local(name) and not name.startswith("_") and all(map(_is_store, uses))


def _is_store(node: ast.Name | ast.Attribute | ast.Subscript) -> bool:
    return not isinstance(node.ctx, ast.Load)


def _is_assignable(expression: ast.expr) -> bool:
    return isinstance(expression, ast.Name | ast.Attribute | ast.Subscript)


def _is_self(expression: ast.expr) -> bool:
    return ast.unparse(expression) in ("self", "super()")


def _quoted(code: str) -> str:
    return f"`{shorten(code, MAX_QUOTED, placeholder=' …')}`"
