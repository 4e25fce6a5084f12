"""The repository's files are consistent with each other."""

import itertools
import json
import re
import runpy
import subprocess
import tomllib
from collections.abc import Iterable
from itertools import pairwise
from pathlib import Path

import pytest
import yaml
from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name
from paths import ROOT
from requirements import require

import ds101

PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
EXTRAS = PROJECT["optional-dependencies"]


@pytest.fixture(scope="module")
def tracked(tmp_path_factory: pytest.TempPathFactory) -> list[Path]:
    """Return the project's files. In a copy without a repository, these are the files that Git would not ignore."""
    require("git")
    listing = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, text=True).stdout
    if not listing:
        empty = tmp_path_factory.mktemp("repository")
        subprocess.run(["git", "init", "--quiet", empty], check=True)
        git = ["git", f"--git-dir={empty / '.git'}", f"--work-tree={ROOT}"]
        listing = subprocess.check_output(
            [*git, "ls-files", "-z", "--others", "--exclude-standard"], cwd=ROOT, text=True
        )
    paths = [ROOT / name for name in listing.split("\0") if name]
    assert ROOT / "README.md" in paths
    return [path for path in paths if path.is_file()]


def applicable(lines: Iterable[str], platform: dict[str, str]) -> list[Requirement]:
    parsed = [Requirement(line) for line in lines]
    return [requirement for requirement in parsed if not requirement.marker or requirement.marker.evaluate(platform)]


def locked(platform: dict[str, str]) -> dict[str, str]:
    """Return the version of each package that is pinned for a platform."""
    lines = re.findall(r"^(\w.*) \\$", (ROOT / "requirements.lock").read_text(encoding="utf-8"), re.M)
    return {pin.name: str(pin.specifier).removeprefix("==") for pin in applicable(lines, platform)}


def test_every_way_to_install_names_the_same_python():
    version = (ROOT / ".python-version").read_text(encoding="utf-8").strip()
    assert list(SpecifierSet(PROJECT["requires-python"]).filter(f"3.{minor}" for minor in range(100))) == [version]
    assert runpy.run_path(str(ROOT / "start.py"))["VERSION"] == version
    assert (ROOT / ".devcontainer/Dockerfile").read_text(encoding="utf-8").startswith(f"FROM python:{version}\n")
    listed = yaml.safe_load((ROOT / "environment.yml").read_text(encoding="utf-8"))["dependencies"]
    assert listed == [f"python={version}", "pip", {"pip": ["-e .[student]"]}]


def test_every_upper_bound_has_a_reason_beside_it():
    text = (ROOT / "pyproject.toml").read_text(encoding="utf-8")
    groups = text[text.index("dependencies = [") : text.index("[project.scripts]")]
    pairs = pairwise(line.strip() for line in groups.splitlines())
    capped = [(above, line) for above, line in pairs if re.match(r'"[^"]*<', line)]
    assert capped
    assert [line for above, line in capped if "#" not in line and not above.startswith("#")] == []


@pytest.mark.parametrize("machine", ["x86_64", "arm64", "ARM64"])
@pytest.mark.parametrize("system", ["linux", "darwin", "win32"])
def test_the_lock_file_pins_every_dependency(system, machine):
    platform = {"sys_platform": system, "platform_machine": machine}
    pins = locked(platform)
    for requirement in applicable(itertools.chain(PROJECT["dependencies"], *EXTRAS.values()), platform):
        name = canonicalize_name(requirement.name)
        assert name in pins, f"{name} is not in the lock file. Run `make lock`."
        assert pins[name] in requirement.specifier, f"{name} {pins[name]} is outside {requirement}. Run `make lock`."


@pytest.mark.parametrize("name", ["requirements.lock", "requirements-student.lock", "requirements-hub.lock"])
def test_a_lock_file_has_a_hash_for_every_pin_and_no_urls(name):
    entries = re.split(r"\n(?=\S)", (ROOT / name).read_text(encoding="utf-8").strip())
    assert not [entry for entry in entries if "--hash=sha256:" not in entry]
    assert not [entry for entry in entries if "://" in entry or "--find-links" in entry or " @ " in entry]


@pytest.mark.subprocess
def test_relative_links_in_markdown_files_point_to_existing_files(tracked):
    broken = []
    site = ROOT / "docs/site"  # test_site.py checks these links in the built pages.
    decks = ROOT / "autograder/slides/decks"  # Building a deck checks its images.
    for page in [path for path in tracked if path.suffix == ".md" and path.parent not in (site, decks)]:
        # A chapter's links are relative to its notebook, which is one folder above its source.
        base = page.parent.parent if page.parent.name == "source" else page.parent
        text = re.sub(r"```.*?```", "", page.read_text(encoding="utf-8"), flags=re.S)
        targets = re.findall(r"\]\(([^)\s]+)[^)]*\)", text) + re.findall(r'(?:src|href)="([^"]+)"', text)
        for target in targets:
            if not re.match(r"[a-z]+:|#", target) and not (base / target.split("#")[0]).exists():
                broken.append(f"{page.relative_to(ROOT)}: {target}")
    assert broken == []


def test_the_course_table_links_to_every_chapter_and_lab():
    readme = (ROOT / "course/README.md").read_text(encoding="utf-8")
    assert re.findall(r"^\| \[\d\d\]\((.*?)\)", readme, re.M) == sorted(
        path.name for path in ROOT.glob("course/*.ipynb")
    )
    labs = {path.parent.name for path in ROOT.glob("labs/*/*.ipynb")}
    assert set(re.findall(r"\(\.\./labs/(lab\d\d-[\w-]+)/", readme)) == labs


def test_the_index_links_to_every_documentation_page():
    index = ROOT / "docs/README.md"
    targets = re.findall(r"\]\(([\w/-]+\.md)\)", index.read_text(encoding="utf-8"))
    pages = {*ROOT.glob("docs/*.md"), *ROOT.glob("docs/instructors/*.md")}
    assert {index.parent / target for target in targets} == pages - {index}


def test_the_version_is_the_same_everywhere():
    citation = yaml.safe_load((ROOT / "CITATION.cff").read_text(encoding="utf-8"))
    newest = re.search(r"^## (\S+)", (ROOT / "CHANGELOG.md").read_text(encoding="utf-8"), re.M)[1]
    assert {citation["version"], newest} == {ds101.__version__}


def test_the_development_container_runs_make_install():
    container = json.loads((ROOT / ".devcontainer/devcontainer.json").read_text(encoding="utf-8"))
    assert container["postCreateCommand"] == "make install"
