"""The public names and package docstrings are complete. The import rules are contracts in pyproject.toml."""

import ast
import inspect
import re
import subprocess
import sys
from fnmatch import filter as matching
from pathlib import Path

import pytest

import ds101

LIBRARY = Path(ds101.__file__).parent
PACKAGES = [init.parent for top in (LIBRARY, LIBRARY.with_name("autograder")) for init in top.rglob("__init__.py")]


# All labs have the same anatomy, which docs/architecture.md and autograder/mutants/__init__.py describe.
OF_ONE_LAB = re.compile(r"(labs/lab\d\d/\w+|mutants/lab\d\d)$")
INDEXED = [package for package in PACKAGES if not OF_ONE_LAB.search(package.as_posix())]


@pytest.mark.parametrize("package", INDEXED, ids=lambda package: ".".join(package.parts[len(LIBRARY.parts) - 1 :]))
def test_a_package_docstring_lists_its_files(package):
    docstring = ast.get_docstring(ast.parse((package / "__init__.py").read_text())) or ""
    listed = "\n".join(re.findall(r"^- .*(?:\n  .*)*", docstring, re.MULTILINE))
    named = {name.replace("NN", "??") for name in re.findall(r"(?<![\w./])\w+(?:\.py\b|/)", listed)}
    modules = [path.name for path in package.glob("[!_]*.py")]
    folders = [f"{init.parent.name}/" for init in package.glob("*/__init__.py")]
    existing = [*modules, *folders, "__main__.py"]
    assert set(existing[:-1]) <= {match for name in named for match in matching(existing, name)}, (
        "add them to the docstring"
    )
    assert not {name for name in named if name.endswith(".py") and not matching(existing, name)}, (
        "these files do not exist"
    )


def test_every_file_that_the_architecture_page_names_exists():
    page = (LIBRARY.parent / "docs/architecture.md").read_text(encoding="utf-8")
    named = set(re.findall(r"`((?:\w+/)*\w+(?:\.py|/))`", page))
    assert len(named) > 30
    assert {name for name in named if not ((LIBRARY / name).exists() or (LIBRARY.parent / name).exists())} == set()


@pytest.mark.slow
def test_every_example_in_a_docstring_runs():
    for path in (path for package in PACKAGES for path in package.glob("*.py")):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef):
                example = re.search(r"\n\n {4}.*", ast.get_docstring(node) or "")
                assert not example, f"{path}: begin the lines of the example with >>>, so that it runs: {example[0]}"


def test_every_public_name_is_exported_once_and_documented():
    assert len(set(ds101.__all__)) == len(ds101.__all__)
    objects = [getattr(ds101, name) for name in ds101.__all__]
    assert len({id(thing) for thing in objects}) == len(objects), "an object is exported under two names"
    undocumented = [name for name in ds101.__all__ if not inspect.getdoc(getattr(ds101, name))]
    assert undocumented == []


def test_only_exported_names_are_visible():
    modules = {name for name, value in vars(ds101).items() if inspect.ismodule(value)}
    plumbing = {"TYPE_CHECKING", "lazy_imports"}
    visible = {name for name in dir(ds101) if not name.startswith("_")} - modules - plumbing
    assert visible == set(ds101.__all__)
    assert all(hasattr(ds101, name) for name in visible)


@pytest.mark.subprocess
def test_importing_one_name_loads_no_other_package():
    command = (
        "import sys; from ds101 import Node; print(sorted(name for name in sys.modules if name.startswith('ds101')))"
    )
    loaded = subprocess.run([sys.executable, "-c", command], capture_output=True, text=True, check=True).stdout
    assert "ds101.model.node" in loaded
    for part in ("cluster", "simulation", "explorer", "draw", "proxy"):
        assert f"ds101.{part}" not in loaded


def test_an_unknown_name_raises_the_usual_attribute_error():
    with pytest.raises(AttributeError, match="module 'ds101' has no attribute 'Clutser'"):
        ds101.Clutser  # noqa: B018
