"""Proving from the source code that a value reaches nothing but log lines.

Once a number has become a string, no run can observe what the code does with it. This analysis accepts only the uses
that it knows to be harmless. `ds101.introspection.reading_flow` errs the other way, and reports only the uses that it
knows to matter.
"""

import ast
import builtins
import inspect
import logging
import sys
from collections import ChainMap
from collections.abc import Mapping
from functools import lru_cache
from types import BuiltinFunctionType, CodeType, FrameType, FunctionType, MethodType
from typing import Any

from ds101.introspection.bytecode import calls_receiving, position_at
from ds101.introspection.reading_flow import COMPREHENSIONS, LOGGING, ParsedSource, callee_of, source_of
from ds101.introspection.user_code import belongs_to_user, is_user_code
from ds101.model.node import Node

# These functions and methods have no effects, and do not fail for only a few numbers in the middle of a range.
_FORMATTERS = frozenset(
    {"str", "repr", "format", "hex", "bin", "to_bytes", "round", "dict", "dumps", "pformat", "UUID"}
    | {"join", "upper", "lower", "strip", "lstrip", "rstrip", "ljust", "rjust", "center", "zfill", "replace"}
    | {"timedelta", "fromtimestamp", "utcfromtimestamp", "gmtime", "localtime", "ctime", "strftime", "isoformat"}
)
_TEXT_METHODS = ("__str__", "__repr__", "__format__")
_MAX_CALL_DEPTH = 8


def is_only_logged(frame: FrameType | None, producer: str = "") -> bool:
    """Return whether the result of the operation that the user's code is executing reaches only log lines.

    Args:
        frame: A frame of the user's code, or of a library that it has called.
        producer: The name of a function that is known to do nothing with the value but return it.
    """
    while frame is not None and not _is_handwritten(frame):
        if frame.f_code in (Node.log.__code__, logging.Formatter.format.__code__):
            return True
        frame = frame.f_back
    if frame is None:
        return False
    source, nodes = _expressions_at(frame.f_code.co_filename, frame.f_code, frame.f_lasti)
    if not source.parents and not producer:
        source, nodes = _calls_around(frame.f_code, frame.f_lasti)
    while frame.f_code.co_name in COMPREHENSIONS and frame.f_back and frame.f_code in frame.f_back.f_code.co_consts:
        frame = frame.f_back
    flow = _Flow(source, frame.f_code, ChainMap(dict(frame.f_locals), frame.f_globals), frame)
    return bool(nodes) and all(flow.starts_harmlessly(node, producer) for node in nodes)


def _is_handwritten(frame: FrameType) -> bool:
    code = frame.f_code
    is_generated = code.co_name == "__repr__" and not is_user_code(code.co_filename)  # For example, by `dataclass`.
    return not is_generated and belongs_to_user(code, frame.f_globals)


@lru_cache(maxsize=1_024)
def _calls_around(code: CodeType, offset: int) -> tuple[ParsedSource, list[ast.expr]]:
    """Rebuild an expression such as `self.log(f"{value}")` from code that has no source, as with `python -c`."""
    callees = calls_receiving(code, offset)
    if callees is None:
        return ParsedSource(""), []
    text = "f'{value}'"
    for callee in callees:
        text = f"{callee}({text})"
    source = ParsedSource(f"unknown.target = {text}")
    return source, [node for node in source.parents if isinstance(node, ast.FormattedValue)]


@lru_cache(maxsize=1_024)
def _expressions_at(filename: str, code: CodeType, offset: int) -> tuple[ParsedSource, list[ast.expr]]:
    source = source_of(filename)
    line, end_line, column, end_column = position_at(code, offset)
    kinds = (ast.Call, ast.BinOp, ast.FormattedValue, ast.Attribute, ast.Subscript, ast.Compare)
    expressions: list[ast.expr] = [node for node in source.parents if isinstance(node, kinds)]
    ending = [node for node in expressions if (node.end_lineno, node.end_col_offset) == (end_line, end_column)]
    # The start of a call that spans several lines differs between Python versions.
    return source, [node for node in ending if (node.lineno, node.col_offset) == (line, column)] or ending


@lru_cache(maxsize=1_024)
def _definition_of(filename: str, code: CodeType) -> tuple[ParsedSource, ast.AST | None]:
    source = source_of(filename)
    matches = []
    for node in source.parents:
        if isinstance(node, ast.FunctionDef | ast.Lambda) and getattr(node, "name", "<lambda>") == code.co_name:
            first = node.decorator_list[0] if isinstance(node, ast.FunctionDef) and node.decorator_list else node
            if first.lineno == code.co_firstlineno:
                matches.append(node)
    return source, matches[0] if len(matches) == 1 else None


def _signature_of(function: FunctionType) -> inspect.Signature:
    """Return a signature without annotations. Reading those runs the user's code in any format, and it may raise."""
    defaults, keyword_defaults = function.__defaults__, function.__kwdefaults__
    bare = FunctionType(function.__code__, {}, None, defaults, function.__closure__, keyword_defaults)
    return inspect.signature(bare)


class _Flow:
    """The uses of a value in one function, which is either running in `frame` or about to be called."""

    def __init__(
        self, source: ParsedSource, code: CodeType, scope: Mapping[str, Any], frame: FrameType | None, depth: int = 0
    ) -> None:
        self._source = source
        self._code = code
        self._scope = scope
        self._frame = frame
        self._depth = depth
        self._followed: set[tuple[ast.AST, str]] = set()
        self._is_returned = False

    def starts_harmlessly(self, node: ast.AST, producer: str) -> bool:
        """Return whether an operation only formats or logs the value, and its result is harmless too."""
        match node:
            case ast.Call() | ast.Attribute() if producer:
                name = callee_of(node) if isinstance(node, ast.Call) else node.attr
                return name == producer and self._is_harmless(node)
            case ast.Call():
                return self._is_harmless_library_call(node)
            case ast.FormattedValue() | ast.BinOp(op=ast.Mod()) if not producer:
                return self._is_harmless(node)
        return False

    def _is_harmless(self, node: ast.AST) -> bool:
        parent = self._source.parents[node]
        match parent:
            case ast.Expr():
                return True
            case ast.JoinedStr() | ast.Tuple() | ast.List() | ast.Dict() | ast.keyword():
                pass
            case ast.ListComp() | ast.GeneratorExp() | ast.Attribute(ctx=ast.Load()):
                pass
            case ast.Starred() if isinstance(node, ast.Name):
                pass
            case ast.FormattedValue(value=value) | ast.Subscript(value=value, slice=ast.Slice()) if value is node:
                pass
            case ast.IfExp(test=test) if test is not node:
                pass
            case ast.BinOp(op=ast.Add() | ast.Sub() | ast.Mult()):
                pass
            case ast.BinOp(op=ast.Div() | ast.FloorDiv() | ast.Mod(), left=left):
                if left is not node and not isinstance(self._resolve(left), str):
                    return False
            case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
                return self._is_harmless_variable(parent, name)
            case ast.AugAssign(target=ast.Name(id=name), op=ast.Add()):
                return self._is_built_here(parent, name) and self._is_harmless_variable(parent, name)
            case ast.Call(func=ast.Attribute(value=ast.Name(id=name), attr="append")):
                return self._is_built_here(parent, name) and self._is_harmless_variable(parent, name)
            case ast.Call():
                return self._is_harmless_argument(node, parent)
            case ast.Return() | ast.Lambda():
                return self._is_harmless_result(parent)
            case _:
                return False
        return self._is_harmless(parent)

    def _is_harmless_variable(self, place: ast.AST, name: str) -> bool:
        function = self._source.function_of(place)
        if (function, name) in self._followed:
            return True
        self._followed.add((function, name))
        for node in ast.walk(function):
            match node:
                case ast.Global(names=names) | ast.Nonlocal(names=names) if name in names:
                    return False
                case ast.Name(id="locals" | "eval" | "exec") | ast.Call(func=ast.Name(id="vars"), args=[]):
                    return False
                case ast.Name(ctx=ast.Load()) if node.id == name and not self._is_harmless(node):
                    return False
        return True

    def _is_built_here(self, place: ast.AST, name: str) -> bool:
        """Return whether a variable holds only strings and lists that the function itself creates."""
        is_built = False
        for node in ast.walk(self._source.function_of(place)):
            if isinstance(node, ast.arg) and node.arg == name:
                return False
            if isinstance(node, ast.Name) and node.id == name and isinstance(node.ctx, ast.Store):
                match self._source.parents[node]:
                    case ast.Assign(targets=[_], value=ast.Constant() | ast.JoinedStr() | ast.List() | ast.BinOp()):
                        is_built = True
                    case ast.AugAssign():
                        pass
                    case _:
                        return False
        return is_built

    def _is_harmless_result(self, place: ast.AST) -> bool:
        _, definition = _definition_of(self._code.co_filename, self._code)
        if self._source.function_of(place) is not definition:  # The callers of a nested function are unknown.
            return False
        self._is_returned = True
        name = self._code.co_name
        return self._frame is None or is_only_logged(self._frame.f_back, "" if name in _TEXT_METHODS else name)

    def _is_harmless_argument(self, argument: ast.AST, call: ast.Call) -> bool:
        callee = self._resolve(call.func)
        function = callee.__func__ if type(callee) is MethodType else callee
        if type(function) is not FunctionType or not belongs_to_user(function.__code__, function.__globals__):
            return self._is_harmless_library_call(call)
        source, definition = _definition_of(function.__code__.co_filename, function.__code__)
        is_unpacked = any(isinstance(node, ast.Starred) for node in call.args)
        if definition is None or is_unpacked or argument is call.func or self._depth >= _MAX_CALL_DEPTH:
            return False
        receiver = [] if callee is function else [ast.Constant(callee.__self__)]
        keywords: dict[Any, ast.AST] = {keyword.arg: keyword for keyword in call.keywords}
        try:
            passed = _signature_of(function).bind(*receiver, *call.args, **keywords).arguments
            scope = dict(inspect.getclosurevars(function).nonlocals)
        except TypeError, ValueError:
            return False
        scope |= {name: self._resolve(passed.get(name)) for name in function.__code__.co_varnames}
        inner = _Flow(source, function.__code__, ChainMap(scope, function.__globals__), None, self._depth + 1)
        for name, node in passed.items():
            may_hold_value = node is argument or isinstance(node, tuple | dict)
            if may_hold_value and not inner._is_harmless_variable(definition, name):
                return False
        return not inner._is_returned or self._is_harmless(call)

    def _is_harmless_library_call(self, call: ast.Call) -> bool:
        callee = self._resolve(call.func)
        name = callee_of(call)
        if callee is print:
            return all(self._is_console(keyword.value) for keyword in call.keywords if keyword.arg in ("file", None))
        if name == "write":
            return self._is_console(getattr(call.func, "value", None))
        receiver = getattr(call.func, "value", None)
        is_inherited_log = name == "log" and isinstance(receiver, ast.Call) and callee_of(receiver) == "super"
        if callee is None and name in self._source.functions and not is_inherited_log:
            return False  # It may be the user's own function of this name.
        if type(callee) is MethodType:
            name = getattr(callee, "__name__", name)
        if name in LOGGING and callee is None:  # For example, `getLogger(name).info`.
            return "log" in ast.unparse(call.func).lower()
        if name in LOGGING:
            return type(inspect.unwrap(callee)) is not BuiltinFunctionType  # This excludes `math.log`.
        return name in _FORMATTERS and self._is_harmless(call)

    def _is_console(self, node: object) -> bool:
        stream = self._resolve(node)
        return stream is sys.stdout or stream is sys.stderr

    def _resolve(self, node: object) -> Any:
        """Return the value of a constant or a dotted name without running any code, or None if it is unknown."""
        match node:
            case ast.Constant(value=value):
                return value
            case ast.Name(id=name):
                return self._scope.get(name, vars(builtins).get(name))
            case ast.Attribute(value=receiver, attr=name):
                owner = self._resolve(receiver)
                member = inspect.getattr_static(owner, name, None)
                if type(member) in (FunctionType, staticmethod, classmethod):
                    return getattr(owner, name)
                return None if type(member) is property else member
        return None
