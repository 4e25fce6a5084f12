"""Find a lab's files in a submission that is a copy of the whole student bundle, such as a GitHub repository."""

import re
from collections.abc import Collection, Iterable

from autograder.grading.parsing.names import is_notebook, mentions_lab

LAB_FILE = re.compile(r"((?:[^/]+/)*?)labs/([^/]+)/[^/]+")
TOOL_FOLDERS = frozenset({".git", ".venv", ".ds101-counterexamples"})
COURSE_FOLDERS = ("course/", "ds101/", "labs/", "my-chapters/")
ELSEWHERE = "repository/"  # In a submission: the notebooks from outside the lab's folder.


def bundle_roots(paths: Iterable[str], labs: Collection[str]) -> list[str]:
    """Return the folders that contain a notebook in ``labs/LAB/``, outermost first. Each is "" or ends in a slash."""
    matches = (LAB_FILE.fullmatch(path) for path in paths if is_notebook(path))
    return sorted({match[1] for match in matches if match and match[2] in labs}, key=lambda root: (len(root), root))


def lab_files(paths: Collection[str], lab: str, labs: Collection[str]) -> dict[str, str]:
    """Map the paths that may belong to a lab to their places in the submission.

    Notebooks from outside the lab's folder are kept unless they are course material, because the student may have
    worked in a copy.

    >>> lab_files(["r/labs/a/a.ipynb", "r/labs/b/b.ipynb", "r/start.py", "r/mine.ipynb"], "a", ["a", "b"])
    {'r/labs/a/a.ipynb': 'a.ipynb', 'r/mine.ipynb': 'repository/mine.ipynb'}
    """
    roots, places = bundle_roots(paths, {lab, *labs}), {}
    for path in paths:
        if not TOOL_FOLDERS.isdisjoint(path.split("/")):
            continue
        root = next((root for root in reversed(roots) if path.startswith(root)), None)
        if root is None:
            places[path] = path
            continue
        inner, relative = path.removeprefix(root), path.removeprefix(roots[0])
        if inner.startswith(f"labs/{lab}/"):
            places[path] = inner.removeprefix(f"labs/{lab}/") if root == roots[0] else ELSEWHERE + relative
        elif _may_be_work(inner, lab, labs):
            places[path] = ELSEWHERE + relative
    return places


def _may_be_work(path: str, lab: str, labs: Collection[str]) -> bool:
    name = path.rpartition("/")[2]
    if not is_notebook(name) or "/." in f"/{path}" or name.removesuffix(".ipynb") in set(labs) - {lab}:
        return False
    return mentions_lab(name, lab) or not path.startswith(COURSE_FOLDERS)
