"""Noticing where the user's code relies on the order of a set, and choosing that order.

Python has no hook for iterating over a built-in set, and a handler can create one that no attribute ever holds, as in
`next(iter({peer for peer in peers}))`. We therefore compile its functions again, with a call around each value whose
order may be read. That call returns the value unchanged, except inside a `Reordering`.

>>> from ds101.canonical.set_history import SetHistory
>>> def first(names): return next(iter({name for name in names}))
>>> watched = WatchedCode([first])
>>> def first_in(turn):
...     with watched.installed(), Reordering(SetHistory(), turn):
...         return first(["ada", "bob"])
>>> sorted([first_in(0), first_in(1)])
['ada', 'bob']
"""

import ast
import builtins
import linecache
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from functools import lru_cache, partial
from threading import RLock
from types import CodeType, FunctionType, SimpleNamespace
from typing import Any

from ds101.canonical.set_history import ORIGINAL_CODE, ReorderedFrozenset, ReorderedSet, Reordering
from ds101.canonical.set_order import has_stable_hash
from ds101.introspection.bytecode import instructions_of, names_used_by, nested_code
from ds101.introspection.code_transfer import walk
from ds101.introspection.user_code import belongs_to_user
from ds101.model.messages import Message, Timer
from ds101.model.type_discovery import field_parts

# These ignore the order of their arguments, unless they get a keyword such as `key`.
ORDER_FREE = {"len", "bool", "isinstance", "set", "frozenset", "sorted", "min", "max", "any", "all", "print", "log"}
ORDER_FREE |= {"send", "broadcast", "set_timer", "cancel_timer", "add", "get", "range"}
SET_NAMES = frozenset({"set", "frozenset", "hash", "keys"})  # `table.keys() - done` is a set too.
SETS = (set, frozenset)
_lock = RLock()  # A function has one `__code__`, whichever thread runs it.

# The probe for trials repeats a handler whose combination of these is new, such as a larger set at a known place.
uses: set[object] = set()  # The place of each use of an order since this was cleared, and whether the set was a pair.
branches: set[object] = set()  # The place and the outcome of each condition since this was cleared.


def may_obtain_a_set(classes: Any) -> bool:
    """Return whether the code of some node classes can obtain a set."""
    return any(_provides_a_set(reference.value) for reference in walk(classes))


def _provides_a_set(value: Any) -> bool:
    if isinstance(value, FunctionType) and belongs_to_user(value.__code__, value.__globals__):
        instructions = (instruction for code in nested_code(value.__code__) for instruction in instructions_of(code))
        has_literal = any(instruction.opname == "BUILD_SET" for instruction in instructions)
        return has_literal or not SET_NAMES.isdisjoint(names_used_by(value.__code__))
    if isinstance(value, type) and issubclass(value, Message | Timer):
        return any("set" in str(part).lower() for part in field_parts(value))  # Also `frozenset` and `AbstractSet`.
    return isinstance(value, set | frozenset)


def _use(value: Any, place: str, call: str) -> Any:
    """Note that the order of a value, or else its `hash`, is about to be read. Return what to use in its place."""
    if call == "hash":
        if not has_stable_hash(value):
            uses.add((place, True))
    # Only the order of such a set can vary with the hash seed.
    elif issubclass(type(value), SETS) and len(value) > 1 and not all(map(has_stable_hash, value)):
        uses.add((place, len(value) == 2))
        if Reordering.current is not None and not isinstance(value, ReorderedSet | ReorderedFrozenset):
            if call == "pop":  # This must change the original.
                return SimpleNamespace(pop=partial(ReorderedSet.pop, value))
            return Reordering.current.build(list(value), set if isinstance(value, set) else frozenset)
    return value


def _branch(value: Any, place: str) -> bool:
    outcome = bool(value)
    branches.add((place, outcome))
    return outcome


# In the user's globals, these would look like shared variables.
vars(builtins).update(__ds101_use__=_use, __ds101_branch__=_branch)


class WatchedCode:
    """The watched versions of the user's functions that some values can reach."""

    def __init__(self, roots: list[Any]) -> None:
        definitions = [reference.value for reference in walk(roots) if isinstance(reference.value, type | FunctionType)]
        functions = [value for value in definitions if isinstance(value, FunctionType)]
        functions = [function for function in functions if belongs_to_user(function.__code__, function.__globals__)]
        # A helper gets the original set, because it may change it. The helper's own code is watched.
        helpers = frozenset(code.co_name for function in functions for code in nested_code(function.__code__))
        helpers |= {cls.__name__ for cls in definitions if hasattr(cls, "__ds101_value__")}  # Messages sort their sets.
        self._watched: dict[FunctionType, CodeType] = {}
        self.unwatched: list[FunctionType] = []  # Those whose source is missing or differs, as after pytest's changes.
        for function in functions:
            if code := _watched_version(function.__code__, function.__code__.co_filename, helpers):
                self._watched[function] = code
            elif not function.__name__.startswith("__"):  # Methods such as a dataclass's `__eq__` are generated.
                self.unwatched.append(function)

    @contextmanager
    def installed(self) -> Iterator[None]:
        """Let the functions run their watched versions inside the block."""
        with _lock:
            originals = {function: function.__code__ for function in self._watched}
            try:
                for function, code in self._watched.items():
                    function.__code__ = code
                yield
            finally:
                for function, code in originals.items():
                    function.__code__ = code

    @contextmanager
    def with_reordered_constructors(self) -> Iterator[None]:
        """Let at least the results of `set(...)` and `frozenset(...)` follow a `Reordering` in unwatched functions."""
        classes = {"set": ReorderedSet, "frozenset": ReorderedFrozenset}
        namespaces = [function.__globals__ for function in self.unwatched]
        # A global hides the built-in class. If the user has one with that name, it must stay.
        free = [(namespace, name) for namespace in namespaces for name in classes if name not in namespace]
        try:
            for namespace, name in free:
                namespace[name] = classes[name]
            yield
        finally:
            for namespace, name in free:
                namespace.pop(name, None)


@lru_cache(1_024)  # Each trial may have classes of its own. Code objects from two files can be equal.
def _watched_version(code: CodeType, file: str, helpers: frozenset[str]) -> CodeType | None:
    linecache.checkcache(file)
    try:
        pairs = _compiled("".join(linecache.getlines(file)), file, helpers)
    except SyntaxError:
        return None
    # A file may have been edited since it was imported, and we must not run the new code.
    plain, watched = pairs.get((code.co_qualname, code.co_firstlineno), (None, None))
    if plain is None or watched is None or _outline(plain) != _outline(code):
        return None
    ORIGINAL_CODE.update(zip(nested_code(watched), nested_code(code), strict=False))
    return watched


def _outline(code: CodeType) -> list[object]:
    """Return what a function does. A notebook compiles each statement by itself, which changes some offsets."""
    instructions = (instruction for part in nested_code(code) for instruction in instructions_of(part))
    ignored = ("to L", "<code")  # These begin the text of a jump's target and of a nested function.
    return [(each.opname, None if each.argrepr.startswith(ignored) else each.argval) for each in instructions]


@lru_cache(32)
def _compiled(source: str, file: str, helpers: frozenset[str]) -> dict[tuple[str, int], tuple[CodeType, CodeType]]:
    """Return the plain and the watched code of the functions in a file, by their names and first lines."""

    def by_place(tree: Any) -> dict[tuple[str, int], list[CodeType]]:
        places: dict[tuple[str, int], list[CodeType]] = {}
        for code in nested_code(compile(tree, file, "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)):
            places.setdefault((code.co_qualname, code.co_firstlineno), []).append(code)
        return places

    with warnings.catch_warnings(action="ignore"):  # The user has seen them already.
        tree = ast.parse(source, file)
        plain = by_place(tree)  # This must come first, because the rewriter changes the tree in place.
        watched = by_place(ast.fix_missing_locations(_Rewriter(file, helpers).visit(tree)))
    # Two lambdas on one line have the same key, so neither is watched.
    return {place: (codes[0], watched[place][0]) for place, codes in plain.items() if len(watched[place]) == 1}


class _Rewriter(ast.NodeTransformer):
    def __init__(self, file: str, helpers: frozenset[str]) -> None:
        self._file = file
        self._helpers = helpers

    def visit(self, node: ast.AST) -> ast.AST:
        self.generic_visit(node)
        match node:
            case ast.For() | ast.comprehension():
                node.iter = self._wrapped("use", node.iter, "")
            # These read an order in `[*names]`, `yield from names`, `f"{names}"` and `log += names`.
            case ast.Starred(ctx=ast.Load()) | ast.YieldFrom() | ast.FormattedValue() | ast.AugAssign(op=ast.Add()):
                node.value = self._wrapped("use", node.value, "")
            case ast.Assign(targets=[ast.Tuple() | ast.List()]):
                node.value = self._wrapped("use", node.value, "")
            case ast.Call(func=ast.Attribute(attr="pop") as method, args=[]):  # With an argument, it is not a set's.
                method.value = self._wrapped("use", method.value, "pop")
            case ast.Call():
                name = getattr(node.func, "attr", getattr(node.func, "id", ""))
                may_read_order = node.keywords or name not in ORDER_FREE  # With `key`, the order breaks ties.
                if name not in self._helpers and may_read_order:
                    call = "hash" if name == "hash" else ""
                    for table in (argument for argument in node.args if isinstance(argument, ast.Dict)):
                        table.values = [self._wrapped("use", value, "") for value in table.values]
                    node.args = [self._wrapped("use", argument, call) for argument in node.args]
            case ast.If() | ast.IfExp():
                node.test = self._wrapped("branch", node.test)
        return node

    def _wrapped(self, hook: str, value: ast.expr, *options: str) -> ast.expr:
        if isinstance(value, ast.Constant | ast.Starred):  # A constant is no set, and `visit` has wrapped `*names`.
            return value
        place = f"{self._file}:{value.lineno}:{value.col_offset}"
        arguments = [value, *map(ast.Constant, (place, *options))]
        return ast.copy_location(ast.Call(ast.Name(f"__ds101_{hook}__", ast.Load()), arguments, []), value)
