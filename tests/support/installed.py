"""A pytest plugin that installs ds101 and ds101-instructor with pip, in environments outside the checkout.

    def test_something(wheels, tmp_path):
        environment = create_environment("venv", tmp_path / "python")  # or "conda" or "user"
        environment.pip_install(*wheels)
        environment.run("ds101", "init", "course", cwd=tmp_path)

pip runs with `--no-index`, so it fails if it would have to fetch anything.
"""

import os
import shutil
import subprocess
import sys
import sysconfig
import tomllib
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from importlib import metadata
from importlib.util import cache_from_source
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from paths import ROOT
from requirements import CONDA, CONDA_PYTHON, require

KINDS = ("venv", "conda", "user")
INHERITED_VARIABLES = ("LANG", "LC_ALL", "TMPDIR", "DS101_IGNORE_SAVED_COUNTEREXAMPLES")
SCRIPT = (
    "#!{python}\nimport sys\nimport {module} as module\nif __name__ == '__main__':\n    sys.exit(module.{name}())\n"
)


@dataclass(frozen=True)
class Environment:
    """A Python environment in `folder`, which also holds the home directory of the commands that run in it."""

    kind: str
    folder: Path

    @property
    def home(self) -> Path:
        return self.folder / "home"

    @property
    def prefix(self) -> Path:
        return self.folder / ("user-base" if self.kind == "user" else "environment")

    @property
    def python(self) -> Path:
        return Path(sys._base_executable) if self.kind == "user" else self.prefix / "bin" / "python"

    @property
    def site_packages(self) -> Path:
        return Path(sysconfig.get_path("purelib", "posix_user", {"userbase": str(self.prefix)}))

    @property
    def variables(self) -> dict[str, str]:
        """The environment variables of a shell in which this environment is active."""
        system = [path for path in os.get_exec_path() if not Path(path).is_relative_to(sys.prefix)]
        return {
            **{name: os.environ[name] for name in INHERITED_VARIABLES if name in os.environ},
            **({"PYTHONUSERBASE": str(self.prefix)} if self.kind == "user" else {}),
            "PATH": os.pathsep.join([str(self.prefix / "bin"), *system, os.defpath]),
            "HOME": str(self.home),
            "COLUMNS": "200",
        }

    def run(
        self, *command: str | Path, cwd: Path | None = None, check: bool = True, env: Mapping[str, str] | None = None
    ) -> subprocess.CompletedProcess[str]:
        """Run a command, such as `ds101` or `python`. The result's `stdout` includes the standard error."""
        program = self.python if command[0] == "python" else command[0]
        return _run(program, *command[1:], cwd=cwd or self.home, check=check, env={**self.variables, **(env or {})})

    def pip_install(self, *arguments: str | Path, check: bool = True) -> subprocess.CompletedProcess[str]:
        options = ["--no-index", "--no-build-isolation", "--no-cache-dir", "--disable-pip-version-check"]
        options += ["--no-compile"]
        options += ["--user"] if self.kind == "user" else []
        variables = {"PIP_BREAK_SYSTEM_PACKAGES": "1"}  # Debian's Python refuses even --user without this.
        variables["_PIP_USE_IMPORTLIB_METADATA"] = "0"  # With the default, older pips resolve several times slower.
        result = self.run("python", "-m", "pip", "install", *options, *arguments, check=check, env=variables)
        self.copy_bytecode()
        return result

    def add_script(self, name: str, module: str, function: str) -> None:
        script = self.prefix / "bin" / name
        script.unlink(missing_ok=True)  # It may be a hard link into conda's cache.
        script.write_text(SCRIPT.format(python=self.python, module=module, name=function), encoding="utf-8")
        script.chmod(0o755)

    def copy_bytecode(self) -> None:
        """Give the installed modules the checkout's bytecode, which is much faster than letting pip compile them."""
        for module in (path for name in ("ds101", "autograder") for path in (self.site_packages / name).rglob("*.py")):
            original = ROOT / module.relative_to(self.site_packages)
            bytecode, target = (Path(cache_from_source(str(path))) for path in (original, module))
            if original.is_file() and bytecode.is_file() and original.read_bytes() == module.read_bytes():
                times = original.stat()  # Bytecode is valid only for a source with the same modification time.
                os.utime(module, ns=(times.st_atime_ns, times.st_mtime_ns))
                target.parent.mkdir(exist_ok=True)
                shutil.copyfile(bytecode, target)


@pytest.fixture(scope="session")
def wheels(built_once: Callable[..., Path]) -> list[Path]:
    """Return the wheels of ds101 and ds101-instructor, in that order."""
    return sorted(built_once("both-wheels", build_wheels).glob("*.whl"))


@pytest.fixture(scope="session")
def git_url(built_once: Callable[..., Path]) -> str:
    """Return the URL of a repository that holds the working tree. Older versions of pip need the host's name."""
    require("git")
    return built_once("working-tree", commit_working_tree).as_uri().replace("file:///", "file://localhost/")


def build_wheels(folder: Path, tree: Path = ROOT) -> None:
    for project in (tree, tree / "autograder"):
        _run(sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", folder, cwd=project)


def copy_working_tree(folder: Path) -> None:
    """Copy the checkout's files, with any uncommitted changes but without the tests."""
    names = _run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", ":!tests", cwd=ROOT).stdout
    for name in filter(None, names.split("\0")):
        if (ROOT / name).is_file():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, folder / name)


def commit_working_tree(folder: Path) -> None:
    """Create a repository that has the working tree and no tags."""
    copy_working_tree(folder)
    settings = ("user.name=Test", "user.email=test@example.com", "commit.gpgsign=false", "core.compression=0")
    commit = ["commit", "--message", "Add the working tree"]
    for command in (["init"], ["add", "--force", "."], commit):
        _run("git", *(part for setting in settings for part in ("-c", setting)), *command, cwd=folder)


def create_environment(kind: str, folder: Path, tools: Sequence[str] = ()) -> Environment:
    """Create an environment with pip, the third-party requirements and `tools`, but neither of our distributions."""
    require("posix", *(["conda"] if kind == "conda" else []))
    environment = Environment(kind, folder)
    environment.home.mkdir(mode=0o700, parents=True)
    if kind == "venv":
        _run(sys._base_executable, "-m", "venv", "--without-pip", environment.prefix)
    elif kind == "conda":
        _run(CONDA, "create", "--yes", "--prefix", environment.prefix, *CONDA_PYTHON)
    else:
        (environment.prefix / "bin").mkdir(parents=True)
        environment.site_packages.mkdir(parents=True)
    present = {canonicalize_name(found.name) for found in metadata.distributions(path=[str(environment.site_packages)])}
    for name, distribution in _third_party_distributions(tools).items():
        if name not in present:
            _link_distribution(distribution, environment)
    if not (environment.site_packages / "pip").is_dir():  # The environments that uv creates have no pip.
        options = ["--user"] if kind == "user" else []
        environment.run("python", "-m", "ensurepip", *options)
    return environment


def _third_party_distributions(tools: Sequence[str]) -> dict[str, metadata.Distribution]:
    """Return what an instructor's installation requires, so that importing a development tool fails there."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    extras = project["optional-dependencies"]
    tools = [*tools, "hatchling", *(["pip"] if any(metadata.distributions(name="pip")) else [])]
    pending = [
        Requirement(line) for line in (*project["dependencies"], *extras["student"], *extras["instructor"], *tools)
    ]
    distributions, seen = {}, set()
    while pending:
        requirement = pending.pop()
        name = canonicalize_name(requirement.name)
        for extra in ("", *requirement.extras):
            if (name, extra) not in seen:
                seen.add((name, extra))
                distributions[name] = metadata.distribution(name)
                pending += _requirements_of(distributions[name], extra)
    return distributions


def _requirements_of(distribution: metadata.Distribution, extra: str) -> Iterator[Requirement]:
    for requirement in map(Requirement, distribution.requires or ()):
        if not requirement.marker or requirement.marker.evaluate({"extra": extra}):
            yield requirement


def _link_distribution(distribution: metadata.Distribution, environment: Environment) -> None:
    """Install a distribution of the running environment by linking or copying it, which is faster than pip."""
    # A `--user` installation runs the startup hooks of the machine's Python, which may edit a package to add a
    # certificate. With hard links, such an edit would also change every other environment.
    install = shutil.copy2 if environment.kind == "user" else _link
    source = Path(distribution.locate_file(""))
    names = [line.rsplit(",", 2)[0].strip('"') for line in (distribution.read_text("RECORD") or "").splitlines()]
    for name in {name if name.startswith(("..", "__pycache__")) else name.partition("/")[0] for name in names}:
        target = Path(os.path.normpath(environment.site_packages / name))
        if (source / name).is_dir():  # Linking whole folders includes the bytecode, which RECORD may not list.
            shutil.copytree(source / name, target, copy_function=install, dirs_exist_ok=True)
        elif (source / name).exists() and environment.prefix in target.parents and target.parent.name != "bin":
            target.parent.mkdir(parents=True, exist_ok=True)
            install(source / name, target)
    for entry in distribution.entry_points.select(group="console_scripts"):
        environment.add_script(entry.name, entry.module, entry.attr)


def _link(source: str | Path, target: str | Path) -> None:
    try:
        os.link(source, target)
    except FileExistsError:  # Several distributions may share a namespace package.
        pass
    except OSError:
        shutil.copy2(source, target)


def _run(
    *command: str | Path, cwd: Path | None = None, check: bool = True, env: Mapping[str, str] | None = None
) -> subprocess.CompletedProcess[str]:
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    completed = subprocess.run(command, cwd=cwd, env=env, text=True, errors="replace", check=False, **streams)
    assert not check or completed.returncode == 0, f"{' '.join(map(str, command))} failed:\n{completed.stdout}"
    return completed
