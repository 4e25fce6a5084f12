"""Keep a failed import from aborting the rest of its cell during grading.

The names that the import would have bound become placeholders that raise `ModuleNotFoundError` when they are used. This
lets the grader distinguish a solution that needs a missing package from a buggy one.
"""

import ast
import builtins
import re
import sys
from collections.abc import Iterator
from typing import Any, NoReturn

WARNING = "{}: grading continues without it."
WARNING_PATTERN = re.compile(r"^No module named '([\w.]{1,80})': grading continues without it\.$", re.MULTILINE)
HOOK_NAME = "__ds101_bind_placeholders__"


class MissingPackage:
    """A placeholder for a name that could not be imported. Using it raises `ModuleNotFoundError`."""

    def __init__(self, message: str, module: str | None = None) -> None:
        self.__dict__["_message"] = message
        self.__dict__["_module"] = module

    def __getattr__(self, name: str) -> Any:
        if name[:2] == "__":
            raise AttributeError(name)
        self()

    def __call__(self, *_: Any, **__: Any) -> NoReturn:
        raise ModuleNotFoundError(self.__dict__["_message"], name=self.__dict__["_module"])

    def __reduce__(self) -> tuple[Any, ...]:
        return MissingPackage, (self.__dict__["_message"], self.__dict__["_module"])


class _ImportGuard(ast.NodeTransformer):
    """A transformer that wraps each top-level import and line magic of a cell in its own `try` statement."""

    def visit_Module(self, node: ast.Module) -> ast.Module:
        node.body = [guarded for statement in node.body for guarded in _guard(statement)]
        return ast.fix_missing_locations(node)


def _guard(statement: ast.stmt) -> Iterator[ast.stmt]:
    match statement:
        case ast.Import(names):
            for alias in names:
                bound_name = (alias.asname or alias.name).split(".")[0]
                yield _try(ast.copy_location(ast.Import([alias]), statement), [bound_name])
        case ast.ImportFrom(module, names, level) if module != "__future__":
            eager = ast.copy_location(ast.ImportFrom(module, names, level), statement)  # `try` forbids a lazy import.
            yield _try(eager, [alias.asname or alias.name for alias in names if alias.name != "*"])
        case ast.Expr(ast.Call(ast.Attribute(attr="run_line_magic"))):  # For example, %matplotlib inline.
            yield _try(statement, [], "Exception")
        case _:
            yield statement


def _try(statement: ast.stmt, names: list[str], error: str = "ImportError") -> ast.stmt:
    guarded = ast.parse(f"try: pass\nexcept {error}: {HOOK_NAME}(globals(), {names!r})").body[0]
    assert isinstance(guarded, ast.Try)
    guarded.body = [statement]
    return ast.copy_location(guarded, statement)


def bind_placeholders(namespace: dict[str, Any], names: list[str]) -> None:
    """Print a warning and bind each name to a `MissingPackage`. Call this while the import error is being handled."""
    error = sys.exc_info()[1]
    print(WARNING.format(error), file=sys.stderr)
    module = error.name if isinstance(error, ModuleNotFoundError) else None
    namespace.update({name: MissingPackage(str(error), module or name) for name in names})


def install_import_guard() -> None:
    """Guard the imports of every cell that this kernel runs from now on."""
    from IPython.core.getipython import get_ipython

    setattr(builtins, HOOK_NAME, bind_placeholders)
    shell: Any = get_ipython()
    shell.ast_transformers.append(_ImportGuard())
