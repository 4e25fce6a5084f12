r"""The global names that each statement of a cell defines, changes and reads, found without running it.

>>> [statement] = statements_in("def scale(size, factor=FACTOR):\n    return size * factor * UNIT")
>>> statement.defines, statement.reads, statement.reads_later
({'scale'}, {'FACTOR'}, {'UNIT'})
"""

import ast
import re
import warnings
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache

from ds101.checking.cell_definitions import definitions_in
from ds101.introspection.bytecode import global_names
from ds101.introspection.cell_syntax import RUN_FILE, parse_source

FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
BRANCHES = (ast.If, ast.For, ast.While, ast.Try, ast.Match)
LEAVES = (ast.Constant, ast.expr_context, ast.operator, ast.cmpop)  # Skipping these saves half of the visits.
MUTATOR = re.compile(r"(add|append|extend|insert|update|set|register|remove|discard|pop|clear|sort|reverse)\w*")
IMPORT_TEXT = re.compile(r"^[ \t]*(?:lazy[ \t]+)?(?:from|import)\b[^(\n]*(?:\([^)]*)?", re.MULTILINE)
REFLECTION = frozenset({"globals", "eval", "exec"})  # These functions reach names that are given as strings.
WORD = re.compile(r"\w+")
MAX_REMEMBERED = 256  # cells


@dataclass
class Statement:
    """What one top-level statement does with global names. A cell with a syntax error counts as one statement.

    Attributes:
        node: Its syntax tree, or None if it has a syntax error.
        defines: The names whose earlier values it replaces.
        changes: The names that it assigns only in some cases, or whose values it modifies.
        reads: The names that must exist before it runs.
        calls: The functions and decorators that it calls.
        reads_later: The names in its functions and annotations.
        changes_later: The names that its function changes when it is called.
        mutators: Its functions and methods that modify one of their arguments.
        arguments: Each function or method that it calls, paired with each name that it passes.
        imports: The origin of each imported name.
        may_define: The words in the imports of an invalid cell.
        files: The files from which it takes every name, with `%run` or `import *`.
        is_experiment: Whether it runs nodes or uses their results. This depends on other cells, so the caller sets it.
    """

    node: ast.stmt | None = None
    defines: set[str] = field(default_factory=set)
    changes: set[str] = field(default_factory=set)
    reads: set[str] = field(default_factory=set)
    calls: set[str] = field(default_factory=set)
    reads_later: set[str] = field(default_factory=set)
    changes_later: set[str] = field(default_factory=set)
    mutators: set[str] = field(default_factory=set)
    arguments: set[tuple[str, str]] = field(default_factory=set)
    imports: dict[str, str] = field(default_factory=dict)
    may_define: set[str] = field(default_factory=set)
    files: list[str] = field(default_factory=list)
    is_experiment: bool = False


@lru_cache(MAX_REMEMBERED)
def statements_in(source: str) -> tuple[Statement, ...]:
    """Return the statements of a cell. They are cached, so the caller must not modify them."""
    try:
        with warnings.catch_warnings(action="ignore"):  # Python warns when it runs the cell.
            nodes, _ = parse_source(source, "cell", in_notebook=True)
            return tuple(map(statement_of, nodes))
    except SyntaxError, ValueError, RecursionError, MemoryError:
        imported = WORD.findall(" ".join(IMPORT_TEXT.findall(source)))
        return (Statement(changes=set(definitions_in(source)), may_define=set(imported)),)


def statement_of(node: ast.stmt) -> Statement:
    """Analyze one statement."""
    module = ast.Module([node], type_ignores=[])
    code = compile(module, "cell", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)
    statement = _Scope([node]).names
    statement.node = node
    statement.reads_later = {*global_names(code), *_names_in_types(node)}
    if isinstance(node, FUNCTIONS):
        body = _Scope(node.body).names
        statement.changes_later = (body.defines | body.changes) & global_names(code)
    statement.mutators = set(_mutators(node))
    if statement.calls & REFLECTION:
        strings = (part.value for part in ast.walk(node) if isinstance(part, ast.Constant))
        statement.changes.update(WORD.findall(" ".join(map(str, strings))))
    if isinstance(node, BRANCHES):
        statement.changes |= statement.defines
        statement.defines = set()
    return statement


def _mutators(statement: ast.stmt) -> Iterator[str]:
    for node in statement.body if isinstance(statement, ast.ClassDef) else [statement]:
        if isinstance(node, FUNCTIONS) and _Scope(node.body).names.changes & {each.arg for each in node.args.args}:
            yield node.name


def _owners(*expressions: ast.expr) -> Iterator[str]:
    """Yield the variable at the beginning of each expression such as `a`, `a.b` or `a[0]`."""
    for expression in expressions:
        match expression:
            case ast.Attribute(owner) | ast.Subscript(owner):
                yield from _owners(owner)
            case ast.Name(name):
                yield name


def _names_in_types(statement: ast.stmt) -> Iterator[str]:
    """Yield the names in annotations, even in quoted ones, and those that the body of a local class reads."""
    nodes: list[ast.AST] = [statement]
    for node in nodes:  # Most nodes are in expressions, which contain neither, so `ast.walk` would be slow.
        nodes += (child for child in ast.iter_child_nodes(node) if not isinstance(child, ast.expr))
        if isinstance(node, ast.ClassDef) and node is not statement:
            yield from _Scope(node.body).names.reads
        if annotation := getattr(node, "annotation", None) or getattr(node, "returns", None) or _aliased(node):
            yield from WORD.findall(re.sub(r"(?<=Literal)\[.*?\]|\.\w+", "", ast.unparse(annotation)))


def _aliased(node: ast.AST) -> ast.expr | None:
    return node.value if isinstance(node, ast.TypeAlias) else None


class _Scope:
    """A walk through the code that runs at once, in the order of its execution. It leaves out function bodies."""

    def __init__(self, nodes: Iterable[ast.AST | None]) -> None:
        self.names = Statement()
        self._visit(*nodes)

    def _visit(self, *nodes: ast.AST | None) -> None:
        for node in (node for node in nodes if node and not isinstance(node, LEAVES)):
            self._record_effect(node)
            self._descend(node)
            self._record_name(node)

    def _descend(self, node: ast.AST) -> None:
        match node:
            case ast.FunctionDef() | ast.AsyncFunctionDef():
                self._visit(*node.decorator_list, node.args, node.returns)
            case ast.Lambda():
                self._visit(node.args)
            case ast.ClassDef():
                self._visit(*node.decorator_list, *node.bases, *node.keywords)
                self._enter(*node.body)
            case ast.ListComp() | ast.SetComp() | ast.GeneratorExp():
                self._enter(*node.generators, node.elt)
            case ast.DictComp():
                self._enter(*node.generators, node.key, node.value)
            case ast.TypeAlias():
                self._visit(node.name)
            case ast.AnnAssign(value=None):
                self._visit(node.annotation)
            case ast.AugAssign(target=ast.Name(name)):
                self._visit(ast.Name(name, ast.Load()), node.value, node.target)
            case _:
                # An assignment or a loop evaluates its value before it binds its target.
                first = getattr(node, "value", None) or getattr(node, "iter", None)
                self._visit(*sorted(ast.iter_child_nodes(node), key=lambda child: child is not first))

    def _enter(self, *nodes: ast.AST | None) -> None:
        inner = _Scope(nodes).names
        self.names.reads |= inner.reads - self.names.defines
        self.names.changes |= inner.changes - inner.defines
        self.names.calls |= inner.calls

    def _record_name(self, node: ast.AST) -> None:
        names = self.names
        match node:
            case ast.Name(name, ast.Store()) | ast.FunctionDef(name) | ast.AsyncFunctionDef(name) | ast.ClassDef(name):
                names.defines.add(name)
            case ast.Name(name) if name not in names.defines:
                names.reads.add(name)
            case ast.ImportFrom(str(module), [ast.alias("*")]):
                names.files.append(f"{module.replace('.', '/')}.py")
            case ast.Import(aliases) | ast.ImportFrom(_, aliases):
                for alias in aliases:
                    name, _, submodule = (alias.asname or alias.name).partition(".")
                    (names.changes if submodule else names.defines).add(name)
                    names.imports[name] = f"{getattr(node, 'module', '')}.{alias.name}"

    def _record_effect(self, node: ast.AST) -> None:
        match node:
            case ast.Name(name, ast.Del()):
                self.names.changes.add(name)
            case ast.Attribute(ctx=ast.Store() | ast.Del()) | ast.Subscript(ctx=ast.Store() | ast.Del()):
                self._change(node)
            case ast.ExceptHandler(name=str(name)) | ast.MatchAs(name=str(name)):
                self.names.defines.add(name)
            case ast.Call(ast.Name("setattr" | "delattr"), [owner, *_]):
                self._change(owner)
            case ast.Call(ast.Name(name), [ast.Constant(str(file))]) if name == RUN_FILE:
                self.names.files.append(file)
            case ast.Call(function, arguments, keywords):
                self._call(function, *arguments, *(keyword.value for keyword in keywords))
        for decorator in getattr(node, "decorator_list", ()):
            self._call(decorator)

    def _call(self, function: ast.expr, *arguments: ast.expr) -> None:
        match function:
            case ast.Name(name) | ast.Attribute(ast.Name("ds101"), name):
                self.names.calls.add(name)
                self.names.arguments.update((name, argument) for argument in _owners(*arguments))
            case ast.Attribute(owner, method) if MUTATOR.fullmatch(method):
                self._change(owner)
            case ast.Attribute(owner, method):
                self.names.arguments.update((method, argument) for argument in _owners(owner))

    def _change(self, target: ast.expr) -> None:
        self.names.changes.update(_owners(target))
