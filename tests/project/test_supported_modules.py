"""The course and the guides import only from the modules that `docs/api.md` lists as supported."""

import re
from collections.abc import Iterator
from importlib import import_module

import pytest
from paths import ROOT
from supported_modules import SUPPORTED, exists, is_supported

SOURCES = (
    "course/source/*.md",
    "solutions/*.py",
    "autograder/lab_template/*.txt",
    "README.md",
    "autograder/README.md",
    "docs/*.md",
    "docs/instructors/*.md",
    "docs/site/examples/*.py",
)
OWN_LAB = "ds101.labs.lab50."  # The modules of an instructor's lab import one another.
# The sources are searched as text, because many imports are in Markdown, in comments or in templates.
PROJECT_MODULE = r"(?:ds101|autograder)(?:\.\w+)*"
PLAIN_IMPORT = re.compile(rf"\bimport ({PROJECT_MODULE})")
FROM_IMPORT = re.compile(rf"\bfrom ({PROJECT_MODULE}) import (\([^)]*\)|[\w, ]+)")


def imported_modules(text: str) -> Iterator[str]:
    """Yield the project's modules that a text imports, including submodules that it imports from their package."""
    text = text.replace("$lab", "lab50")  # the placeholder in the lab template
    yield from PLAIN_IMPORT.findall(text)
    for package, names in FROM_IMPORT.findall(text):
        yield package
        for name in re.findall(r"\w+", re.sub(r"#.*| as \w+", "", names)):
            # Some packages export a function that has the same name as its submodule.
            if exists(f"{package}.{name}") and name not in getattr(import_module(package), "__all__", ()):
                yield f"{package}.{name}"


def test_every_supported_module_exists():
    assert [module for module in SUPPORTED if not exists(module)] == []


@pytest.mark.parametrize("pattern", SOURCES)
def test_only_supported_modules_are_imported(pattern):
    paths = sorted(ROOT.glob(pattern))
    assert paths
    internal = [
        f"{path.name}: {module}"
        for path in paths
        for module in imported_modules(path.read_text(encoding="utf-8"))
        if not is_supported(module) and not module.startswith(OWN_LAB)
    ]
    assert internal == [], "Import from a supported module, or add this one to docs/api.md."


@pytest.mark.parametrize(
    ("text", "internal"),
    [
        ("import ds101.world.base", "ds101.world.base"),
        ("from ds101 import Node, world", "ds101.world"),
        ("from ds101.checks import (\n    staleness,\n    files,\n)", "ds101.checks.files"),
        ("# from ds101.labs.lab13.stages import STAGES", "ds101.labs.lab13.stages"),
        ("from ds101.labs.$lab.lab import LAB", "ds101.labs.lab50.lab"),
    ],
)
def test_an_import_of_an_internal_module_is_detected(text, internal):
    assert [module for module in imported_modules(text) if not is_supported(module)] == [internal]
