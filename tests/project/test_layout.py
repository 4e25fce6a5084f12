"""The public names and package docstrings are complete. The import rules are contracts in pyproject.toml."""

import ast
import importlib
import inspect
import pkgutil
import re
import subprocess
import sys
from fnmatch import filter as matching
from pathlib import Path

import pytest

import ds101
import ds101.labs

LIBRARY = Path(ds101.__file__).parent
PACKAGES = [init.parent for top in (LIBRARY, LIBRARY.with_name("autograder")) for init in top.rglob("__init__.py")]


# All labs have the same anatomy, which ds101/labs/__init__.py and autograder/mutants/__init__.py describe.
OF_ONE_LAB = re.compile(r"(labs/lab\d\d(/\w+)?|mutants/lab\d\d)$")
INDEXED = [package for package in PACKAGES if not OF_ONE_LAB.search(package.as_posix())]


@pytest.mark.parametrize("package", INDEXED, ids=lambda package: ".".join(package.parts[len(LIBRARY.parts) - 1 :]))
def test_a_package_docstring_lists_its_files(package):
    docstring = ast.get_docstring(ast.parse((package / "__init__.py").read_text(encoding="utf-8"))) or ""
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


# Each module of a lab imports only from those with a higher number.
ANATOMY = {
    "lab": 2,
    "pictures": 2,
    "services": 2,
    "ladder": 3,
    "properties": 3,
    "stages": 4,
    "analysis": 5,
    "scenarios": 6,
    "harness": 7,
    "given": 8,
}


@pytest.mark.parametrize("lab", sorted(LIBRARY.glob("labs/lab[0-9][0-9]")), ids=lambda lab: lab.name)
def test_a_lab_has_the_documented_anatomy(lab):
    for path in set(lab.rglob("*.py")) - {lab / "__init__.py"}:
        role = path.relative_to(lab).parts[0].removesuffix(".py")
        assert f"`{role}`" in ds101.labs.__doc__
        imported = re.findall(rf"from ds101\.labs\.{lab.name}(?:\.| import )(\w+)", path.read_text(encoding="utf-8"))
        assert all(ANATOMY[other] > ANATOMY[role] for other in set(imported) - {role}), path


# A section that is about one folder names its files without repeating the folder.
FOLDERS_OF_SECTIONS = {
    "Backward compatibility": ("tests/project", "tests/project/compatibility"),
    "Adding a module": ("ds101",),
    "Adding a lab": ("autograder/mutants/lab11",),
    "Adding a property": ("ds101/labs/lab11", "autograder/mutants/lab11"),
    "Testing a lab's checks": ("autograder/mutants/lab11",),
    "The website": ("docs/site",),
    "Your first change to the code": ("ds101",),
}
NOT_IN_A_CLONE = {"build/package/", "solutions/labNN_name.py"}  # The first is built, and the second is a pattern.
PATH = re.compile(r"`((?:[\w.-]+/)*[\w.-]+(?:\.py|/))`")
PAGES = ("docs/architecture.md", "docs/recipes.md", "CONTRIBUTING.md")


def test_every_file_that_the_pages_for_contributors_name_exists():
    missing = []
    for page in PAGES:
        text = (LIBRARY.parent / page).read_text(encoding="utf-8")
        assert len(set(PATH.findall(text))) > 10, page
        for section in text.split("\n## "):
            heading = section.partition("\n")[0]
            folders = [LIBRARY.parent / folder for folder in ("", *FOLDERS_OF_SECTIONS.get(heading, ()))]
            for name in set(PATH.findall(section)) - NOT_IN_A_CLONE:
                if not any((folder / name.replace("labNN", "lab11")).exists() for folder in folders):
                    missing.append(f"{page}: {name}")
    assert missing == []


def test_every_link_to_a_section_of_the_pages_for_contributors_has_its_heading():
    root = LIBRARY.parent
    anchors = {}
    for page in PAGES:
        headings = re.findall(r"^#+ (.*)", (root / page).read_text(encoding="utf-8"), re.MULTILINE)
        anchors[root / page] = {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}
    broken = []
    for page in [*root.glob("*.md"), *root.glob("docs/*.md"), *root.glob("docs/instructors/*.md")]:
        for file, anchor in re.findall(r"\]\(([\w./-]*)#([\w-]+)\)", page.read_text(encoding="utf-8")):
            target = (page.parent / (file or page.name)).resolve()
            if target in anchors and anchor not in anchors[target]:
                broken.append(f"{page.name}: {file}#{anchor}")
    assert broken == []


@pytest.mark.slow
def test_every_example_in_a_docstring_runs():
    for path in (path for package in PACKAGES for path in package.glob("*.py")):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef):
                example = re.search(r"\n\n {4}.*", ast.get_docstring(node) or "")
                assert not example, f"{path}: begin the lines of the example with >>>, so that it runs: {example[0]}"


@pytest.mark.slow
def test_every_annotation_in_the_library_can_be_evaluated():
    """`inspect.signature` evaluates annotations, so a name that only type checkers import must be quoted."""
    failures = []
    for found in pkgutil.walk_packages(ds101.__path__, "ds101."):
        members = vars(importlib.import_module(found.name)).values()
        defined = [member for member in members if getattr(member, "__module__", None) == found.name]
        methods = [method for member in defined if inspect.isclass(member) for method in vars(member).values()]
        for owner in (*defined, *methods):
            try:
                getattr(owner, "__annotations__", None)
            except NameError as error:
                failures.append(f"{found.name}.{owner.__qualname__}: {error}")
    assert failures == []


def test_every_public_name_is_exported_once_and_documented():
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
