"""The rules of a lab's properties, which are read from the source code of its checks.

There are two kinds of rule. Neither is named after a line number or a message, so both can be moved and reworded:

- A *site* is a statement that reports a violation. It calls `broken` or one of the library's checks, passes a message
  to a function that does, or yields or returns a description of the violation. Several properties may share
  a site. Its name is that of its function, followed by the constants of the requirements that it names, or else by
  the word "violation". Sites that would have the same name are numbered.
- A *clause* belongs to one property. It is the property's check as a whole, or something that the check or its
  `model_check` option names in order to use certain sites: a function, a member of the enumeration `RuleGroup`, or a
  flag set to True.

>>> [rule for rule in rules_of("lab09").names if rule.startswith("durability")]
['durability', 'durability > verdict', 'durability > lost_writes']
"""

import ast
import importlib
import inspect
import re
import sys
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from ds101.checks.result import Check
from ds101.labs.specification import Property, find_lab

MODEL_CHECKER = "model checker"
REQUIREMENT_CLASSES = ("Requirement", "RequirementByTask", "RuledOut")


@dataclass(frozen=True)
class Site:
    """A statement that reports a violation.

    Attributes:
        name: The name of the rule.
        flags: The variables that must be true for the statement to run, as in `if is_linearizable:`.
    """

    name: str
    flags: frozenset[str]


@dataclass(frozen=True)
class Rules:
    """The rules of one lab.

    Attributes:
        folder: The lab's package.
        sites: The site at each file and line.
        clauses: The names of the clauses.
    """

    folder: str
    sites: dict[tuple[str, int], Site]
    clauses: tuple[str, ...]

    @property
    def names(self) -> tuple[str, ...]:
        """The names of all rules."""
        return (*self.clauses, *dict.fromkeys(site.name for site in self.sites.values()))

    def with_location(self, name: str) -> str:
        """Return the name of a rule, followed by its file and line if it is a site."""
        for (file, line), site in self.sites.items():
            if site.name == name:
                return f"{name}, in {Path(file).relative_to(self.folder).as_posix()}, line {line}"
        return name


def clause(*names: str) -> str:
    """Return the name of a clause, given the property's title and what its check names."""
    return " > ".join(names)


@cache
def rules_of(lab: str) -> Rules:
    """Find the rules of a lab."""
    properties = find_lab(lab).properties
    folder = Path(inspect.getfile(importlib.import_module(f"ds101.labs.{lab}"))).parent
    paths = [path for path in sorted(folder.rglob("*.py")) if path.name != "services.py"]  # A panel grades nothing.
    modules = {path: ast.parse(path.read_text(encoding="utf-8")) for path in paths}
    functions = [function for path, module in modules.items() for function in _functions_in(path, module)]
    requirements = {name for module in modules.values() for name in _requirements_in(module)}
    reporters = _reporters(functions, frozenset({"broken", *_library_checks(lab)}))
    retried = _retried(functions, reporters)
    sites: dict[tuple[str, int], Site] = {}
    seen, selectable = Counter[str](), set[str]()
    for function in functions:
        own_reporters = reporters | {"inconclusive"} if function.name in retried else reporters
        for statement, flags in _statements(function.tree.body, frozenset()):
            is_description = function.describes_violation(statement)
            if is_description or not own_reporters.isdisjoint(map(_name, _calls(statement))):
                name = f"{function.name}: {_named_requirements(statement, requirements) or 'violation'}"
                site = Site(_numbered(name, seen), flags)
                lines = range(statement.lineno, (statement.end_lineno or statement.lineno) + 1)
                sites |= {(function.file, line): site for line in lines}
                selectable |= flags
            if is_description or function.passes_on_result(statement):
                selectable.add(function.name)
    clauses = (name for prop in properties for name in _clauses(prop, functions, selectable - reporters))
    return Rules(str(folder), sites, tuple(dict.fromkeys(clauses)))


@dataclass(frozen=True)
class _Function:
    file: str
    name: str
    returns: str  # The return annotation.
    tree: ast.FunctionDef

    def parameters(self, annotation: str) -> set[str]:
        parameters = (*self.tree.args.args, *self.tree.args.kwonlyargs)
        return {one.arg for one in parameters if one.annotation and ast.unparse(one.annotation).startswith(annotation)}

    def describes_violation(self, statement: ast.stmt) -> bool:
        """Return whether a statement yields a phrase or returns a sentence, which a caller then reports."""
        if not re.search(r"\bstr\b", self.returns) or "describe" in self.name:  # Those only word another site's report.
            return False
        match statement:
            case ast.Expr(ast.Yield(ast.expr() as value)):
                return any(" " in text for text in _literals(value))
            case ast.Return(ast.expr() as value):
                return any(" " in text and re.search(r"\.( ?\{\})?$", text) for text in _literals(value))
        return False

    def passes_on_result(self, statement: ast.stmt) -> bool:
        """Return whether a statement returns or yields a result that may be broken."""
        match statement:
            case ast.Return(ast.expr() as value) | ast.Expr(ast.Yield(ast.expr() as value)):
                values = [value.body, value.orelse] if isinstance(value, ast.IfExp) else [value]
                return "CheckResult" in self.returns and not {*map(_name, values)} <= {"holds", "inconclusive"}
        return False


def _numbered(name: str, seen: Counter[str]) -> str:
    """Count an occurrence of a name, and add its number to the name unless it is the first."""
    seen[name] += 1
    return name if seen[name] == 1 else f"{name} ({seen[name]})"


def _requirements_in(module: ast.Module) -> Iterator[str]:
    """Yield the names of the constants that are requirements, including the members of an enumeration."""
    for node in ast.walk(module):
        match node:
            case ast.Assign([ast.Name(name)], ast.Call() as call) if _name(call) in REQUIREMENT_CLASSES:
                yield name


def _named_requirements(statement: ast.stmt, requirements: set[str]) -> str:
    """Return the requirements that a statement names, in alphabetical order."""
    return ", ".join(sorted(requirements.intersection(map(_name, ast.walk(statement)))))


def _functions_in(path: Path, module: ast.Module) -> Iterator[_Function]:
    if path.parent.name == "scenarios" or path.stem in ("scenarios", "given", "pictures"):
        return
    for node in ast.walk(module):
        if isinstance(node, ast.FunctionDef):
            yield _Function(str(path), node.name, ast.unparse(node.returns) if node.returns else "", node)


def _library_checks(lab: str) -> Iterator[str]:
    """Yield the names of the library's checks, such as `linearizable`, that a lab has imported."""
    for module_name, module in list(sys.modules.items()):
        if module_name.startswith(f"ds101.labs.{lab}"):
            yield from (name for name, value in vars(module).items() if isinstance(value, Check))


def _reporters(functions: list[_Function], reporters: frozenset[str]) -> frozenset[str]:
    """Return the names of the functions that report a violation with a text from their caller."""
    forwarded = [
        (function.name, _name(call))
        for function in functions
        if (strings := function.parameters("str"))
        for call in _calls(function.tree)
        if strings & _names_in(call)
    ]
    forwarded += [alias for function in functions for alias in _aliases(function.tree)]
    while new := {caller for caller, callee in forwarded if callee in reporters} - reporters:
        reporters |= new
    return reporters


def _aliases(tree: ast.AST) -> Iterator[tuple[str, str]]:
    """Yield the new and the old name of each assignment such as `self._report = findings.report`."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Assign):
            targets, values = (getattr(side, "elts", [side]) for side in (node.targets[0], node.value))
            pairs = zip(targets, values, strict=False)
            yield from ((_name(new), old.attr) for new, old in pairs if isinstance(old, ast.Attribute))


def _retried(functions: list[_Function], reporters: frozenset[str]) -> set[str]:
    """Return the names of the functions whose inconclusive results become violations if they recur."""
    retriers = {
        function.name
        for function in functions
        if function.parameters("Callable") and not reporters.isdisjoint(map(_name, _calls(function.tree)))
    }
    calls = (call for function in functions for call in _calls(function.tree)) if retriers else ()
    return {name for call in calls if _name(call) in retriers for name in _names_in(call)}


def _statements(block: list[ast.stmt], flags: frozenset[str]) -> Iterator[tuple[ast.stmt, frozenset[str]]]:
    """Yield each simple statement, with the flags that guard it."""
    for statement in block:
        match statement:
            case ast.FunctionDef() | ast.ClassDef():
                continue
            case ast.If(ast.Name(flag), body, otherwise):
                yield from _statements(body, flags | {flag})
                yield from _statements(otherwise, flags)
            case _:
                branches = [statement, *getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]
                inner = [getattr(branch, field, []) for branch in branches for field in ("body", "orelse", "finalbody")]
                if not any(inner):
                    yield statement, flags
                elif isinstance(statement, ast.If):  # The condition may call a function that reports.
                    yield ast.copy_location(ast.Expr(statement.test), statement.test), flags
                for nested in inner:
                    yield from _statements(nested, flags)


def _clauses(prop: Property, functions: list[_Function], selectable: set[str]) -> Iterator[str]:
    yield prop.title
    code = inspect.unwrap(prop.check).__code__
    check = next((one.tree for one in functions if (one.file, one.name) == (code.co_filename, code.co_name)), None)
    if check is None:  # It is defined outside the lab.
        return
    nodes = [node for statement in check.body for node in _selecting(statement)]
    variables = {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    for node in nodes:
        match node:
            case ast.Attribute(ast.Name("RuleGroup" as group), member):
                yield clause(prop.title, f"{group}.{member}")
            case ast.Name(name) if name in variables:
                continue
            case ast.Name(name) | ast.Attribute(_, name) | ast.keyword(str(name), ast.Constant(True)):
                yield from [clause(prop.title, name)] if name in selectable else ()
    for option in (node for decorator in check.decorator_list for node in ast.walk(decorator)):
        if isinstance(option, ast.keyword) and option.arg == "model_check":
            names = (name for name in map(_name, _selecting(option.value)) if name in selectable)
            yield from (clause(prop.title, MODEL_CHECKER, name) for name in names)


def _selecting(node: ast.AST) -> Iterator[ast.AST]:
    """Yield a node and its descendants, except where a name can only be a precondition or an exclusion."""
    yield node
    is_precondition = isinstance(node, ast.Attribute) and node.attr == "verdict"
    if not is_precondition and not isinstance(node, ast.keyword | ast.BinOp | ast.Subscript | ast.JoinedStr):
        for child in ast.iter_child_nodes(node):
            yield from _selecting(child)


def _literals(node: ast.AST) -> Iterator[str]:
    """Yield the string literals in a piece of code, with `{}` for each replacement field."""
    if isinstance(node, ast.JoinedStr):
        yield "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in node.values)
    elif isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif not isinstance(node, ast.Call):
        for child in ast.iter_child_nodes(node):
            yield from _literals(child)


def _calls(tree: ast.AST) -> Iterator[ast.Call]:
    return (node for node in ast.walk(tree) if isinstance(node, ast.Call))


def _names_in(tree: ast.AST) -> set[str]:
    return {node.id for node in ast.walk(tree) if isinstance(node, ast.Name)}


def _name(node: ast.AST) -> str:
    """Return the last name in an expression such as `f`, `module.f` or `self.f(x)`."""
    node = node.func if isinstance(node, ast.Call) else node
    return node.attr if isinstance(node, ast.Attribute) else node.id if isinstance(node, ast.Name) else ""
