"""Build the website, which has the chapters, the labs and the documentation.

`make site` writes it to `build/site`. The notebooks are the ones that students receive, without reference solutions.
Pages keep their paths from the repository, so the same relative links work in both places.
"""

import gc
import re
import shutil
import sys
from collections.abc import Iterable, Iterator
from importlib import import_module
from pathlib import Path

import chapter_pages
import lab_pages
from assets import write_assets
from outline import outline
from sphinx.cmd.build import main as sphinx

import ds101
from autograder.grading.assignments.release import bundle, leaks
from ds101.course_map import GLOSSARY_PAGE, course_map

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
NOTEBOOK_FOLDERS = ("course/", "labs/")
NOTEBOOK_SUFFIXES = (".ipynb", ".svg", ".png")
DOCUMENTATION = (
    "docs/*.md", "docs/*.svg", "docs/instructors/*.md", "autograder/README.md", "CONTRIBUTING.md", "CHANGELOG.md",
    "benchmarks/*.svg", GLOSSARY_PAGE,
)  # fmt: skip
# The modules with reference pages, which the first table of docs/api.md lists.
API_MODULES = (
    "ds101", "ds101.checks", "ds101.explorer", "ds101.puzzles", "ds101.trials", "ds101.processes", "ds101.proxy",
)  # fmt: skip
OWN_COPY = re.compile(rb" If you have a `my-chapters` folder, [^\n]*? instead\.")  # The site has no such folder.
DOWNLOAD_NOTE = b"""

```{container} ds-note
**Students:** <a href="../_static/ds101-course.zip" download>download the course</a> as a zip file with all chapters and
labs. Unpack it, and run `python3 start.py` in its folder, or `py start.py` on Windows.
```
"""
GC_THRESHOLD = 100_000  # Sphinx keeps most of its objects until the end, so frequent collections free little.
RELATIVE_LINK = re.compile(r"(?<!!)\[([^\[\]]+)\]\(([^():#\s]+)(?:#[^)]*)?\)")


def gather(folder: Path) -> None:
    """Copy the site's sources into a folder, or exit if they would reveal a solution."""
    files = {
        name: OWN_COPY.sub(b"", content) if name.endswith(".ipynb") else content
        for name, content in bundle(ROOT).items()
        if name.startswith(NOTEBOOK_FOLDERS) and name.endswith(NOTEBOOK_SUFFIXES)
    }
    pages = [path for pattern in DOCUMENTATION for path in ROOT.glob(pattern)]
    files |= {path.relative_to(ROOT).as_posix(): path.read_bytes() for path in pages}
    for name in ("docs/installation.md", "docs/students.md"):
        files[name] = files[name].replace(b"\n", DOWNLOAD_NOTE, 1)
    files["docs/api.md"] += _api_toctree().encode()
    files |= {f"docs/api/{module}.md": page.encode() for module, page in api_pages()}
    if leak := next(leaks(ROOT, files), None):
        sys.exit(f"The site would reveal a solution: {leak}. Run `make notebooks`.")

    files |= {name: _prepare(name, content) for name, content in files.items() if name.endswith(".ipynb")}

    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(HERE, folder, ignore=shutil.ignore_patterns("build.py", "node_modules", "__pycache__"))
    index = (HERE / "index.md").read_text(encoding="utf-8")
    (folder / "index.md").write_text(index.replace("<!-- course map -->", _course_menu(files)), encoding="utf-8")
    for name, content in files.items():
        if name.endswith(".md"):
            content = _unlink_repository_files(content.decode(), ROOT / name, set(files)).encode()
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def _prepare(name: str, notebook: bytes) -> bytes:
    """Adapt a notebook to the site, where its cells can be edited and run."""
    return (lab_pages if name.startswith("labs/") else chapter_pages).prepare(name, notebook)


def _course_menu(files: Iterable[str]) -> str:
    """Return the menu sections for the chapters, in the order of the course map. Each chapter lists its own labs."""
    units = course_map(ROOT).values()
    sections = {
        "The core course": [unit.path for unit in outline() if not unit.advanced],
        "Advanced topics": [unit.path for unit in outline() if unit.advanced],
        "Other notebooks": sorted({name for name in files if name.endswith(".ipynb")} - {unit.path for unit in units}),
    }
    return "\n\n".join(
        "\n".join(["```{toctree}", f":caption: {caption}", ":maxdepth: 1", "", *paths, "```"])
        for caption, paths in sections.items()
        if paths
    )


def _unlink_repository_files(text: str, page: Path, on_site: set[str]) -> str:
    """Replace links to files that exist only in the repository, such as source code, with their text."""

    def replace(link: re.Match[str]) -> str:
        target = (page.parent / link[2]).resolve()
        only_in_repository = target.exists() and target.relative_to(ROOT.resolve()).as_posix() not in on_site
        return link[1] if only_in_repository else link[0]

    return RELATIVE_LINK.sub(replace, text)


def api_pages() -> Iterator[tuple[str, str]]:
    """Yield the name and reference page of each module in `API_MODULES`. Sphinx fills in the docstrings."""
    documented = set[int]()
    for module in map(import_module, API_MODULES):
        summary = (module.__doc__ or "").partition("\n")[0]
        blocks = [f"# {module.__name__}", "These names are imported from `ds101`." if module is ds101 else summary]
        for name in sorted(module.__all__, key=str.lower):
            member = getattr(module, name)
            # Constants have no name, and a compatibility alias has a different one.
            if getattr(member, "__name__", "") == name and id(member) not in documented:
                documented.add(id(member))
                blocks.append(f"```{{eval-rst}}\n{_autodoc_directive(f'{module.__name__}.{name}', member)}\n```")
        yield module.__name__, "\n\n".join(blocks) + "\n"


def _autodoc_directive(name: str, member: object) -> str:
    if not isinstance(member, type):
        return f".. autofunction:: {name}"
    if issubclass(member, BaseException):
        return f".. autoexception:: {name}"
    return f".. autoclass:: {name}\n   :members:\n   :inherited-members: object, tuple, Exception"


def _api_toctree() -> str:
    entries = "".join(f"api/{module}\n" for module in API_MODULES)
    return f"\n```{{toctree}}\n:maxdepth: 1\n\n{entries}```\n"


def build(target: Path) -> int:
    """Build the site and return Sphinx's exit status. Warnings count as errors."""
    gc.set_threshold(GC_THRESHOLD)
    source = target.with_name(f"{target.name}-source")
    write_assets(target / "_static")
    gather(source)
    return sphinx(["-b", "html", "-q", "--fail-on-warning", "-j", "auto", str(source), str(target)])


if __name__ == "__main__":
    sys.exit(build(Path(sys.argv[1]).resolve() if len(sys.argv) > 1 else ROOT / "build/site"))
