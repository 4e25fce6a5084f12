"""A lazy package exports what type checkers see, even a function that has the same name as its submodule."""

import ast
import subprocess
import sys
from importlib import import_module

import pytest
from paths import ROOT

PROGRAM = """
import pickle, sys
from ds101 import checks, draw, trials
assert not {"ds101.draw.spacetime", "ds101.checks.weak_consistency.staleness", "ds101.simulation"} & set(sys.modules)
import ds101.checks.weak_consistency.staleness, ds101.draw.spacetime
assert callable(draw.spacetime) and callable(checks.staleness)
for package in (checks, draw, trials):
    assert not any(isinstance(getattr(package, name), type(sys)) for name in package.__all__)
assert pickle.loads(pickle.dumps(draw)) is draw
"""


def lazy_packages() -> dict[str, bytes]:
    """Return the source of each lazy package by name."""
    files = [file for top in ("ds101", "autograder") for file in ROOT.glob(f"{top}/**/__init__.py")]
    sources = {".".join(file.parent.relative_to(ROOT).parts): file.read_bytes() for file in files}
    return {package: source for package, source in sources.items() if b"= lazy_imports(" in source}


def test_every_name_that_a_package_imports_as_itself_is_exported():
    for package, source in lazy_packages().items():
        aliases = [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.alias)]
        names = sorted(alias.name for alias in aliases if alias.asname == alias.name)
        assert import_module(package).__all__ == names, "Each export must be on a line of its own."


@pytest.mark.subprocess
def test_importing_a_submodule_first_does_not_hide_the_function_of_the_same_name():
    subprocess.run([sys.executable, "-c", PROGRAM], check=True, timeout=120)


@pytest.mark.subprocess
@pytest.mark.parametrize("is_loaded", [False, True])
def test_a_lazy_import_gives_the_same_object_as_an_ordinary_one(is_loaded):
    packages = [package for package in lazy_packages() if package.startswith("ds101")]
    names = [(package, name) for package in packages for name in import_module(package).__all__]
    imports = [f"lazy from {package} import {name} as name_{number}" for number, (package, name) in enumerate(names)]
    uses = [f"print(type(name_{number}).__name__)" for number in range(len(names))]
    program = "\n".join([f"import {', '.join(packages)}" if is_loaded else "", *imports, *uses])
    kinds = subprocess.check_output([sys.executable, "-c", program], text=True).split()
    expected = {(package, name): type(getattr(import_module(package), name)).__name__ for package, name in names}
    assert dict(zip(names, kinds, strict=True)) == expected
