"""Remove the unreleased chapters and labs from a bundle, together with the files that only they need."""

import re
from collections.abc import Iterable, Mapping
from pathlib import Path, PurePosixPath

from autograder.grading.assignments.selection import Selection
from autograder.grading.course import CourseError
from ds101.labs import own_labs

ASSET_FOLDERS = ("course/images/", "course/quizzes/", "course/recordings/")


def selected_files(root: Path, files: Mapping[str, bytes], selection: Selection) -> dict[str, bytes]:
    """Return the files of a complete bundle that belong to a selection.

    Raises:
        CourseError: A released file needs the specification of an unreleased lab.
    """
    kept = {name: content for name, content in files.items() if not selection.withholds(name)}
    unwanted = _unreleased_specifications(root, kept) if selection.lists_labs else set()
    if selection.withheld_chapters:
        unwanted |= _unused_assets(kept, [content for name, content in files.items() if name not in kept], selection)
    return {name: content for name, content in kept.items() if name not in unwanted}


def _unused_assets(kept: Mapping[str, bytes], withheld: Iterable[bytes], selection: Selection) -> set[str]:
    """Return the images, quizzes and recordings of unreleased chapters that no released file uses."""
    released = {PurePosixPath(name).name[:2] for name in kept if re.fullmatch(r"course/\d\d-[^/]*\.ipynb", name)}
    unreleased = {chapter[:2] for chapter in selection.withheld_chapters}
    withheld_text = b"\n".join(withheld)
    unused = {}
    for name in kept:
        file = PurePosixPath(name).name
        number = re.split(r"[-_.]", file)[0]
        is_candidate = name.startswith(ASSET_FOLDERS) and number not in released
        if is_candidate and (number in unreleased or file.encode() in withheld_text):
            unused[name] = file.encode()
    # A file that is kept, such as a quiz, may use further files.
    users = [name for name in kept if name not in unused and not name.startswith("ds101/")]
    while users:
        text = b"\n".join(kept[name] for name in users)
        users = [name for name, file in unused.items() if file in text]
        unused = {name: file for name, file in unused.items() if name not in users}
    return set(unused)


def _unreleased_specifications(root: Path, kept: Mapping[str, bytes]) -> set[str]:
    """Return the files that specify the instructor's own unreleased labs. Built-in ones are part of the library."""
    own = {path.stem for path in root.glob(f"{own_labs.SPECIFICATIONS}/[!._]*")}
    released = {name.split("/")[1].partition("-")[0] for name in kept if name.startswith("labs/")}
    unreleased = {lab for lab in own - released if re.fullmatch(r"lab\d\d", lab) and int(lab[3:]) in own_labs.NUMBERS}
    unwanted = {name for name in kept if _specified_lab(name) in unreleased}
    users = [name for name in kept if name.startswith(("course/", "labs/")) or _specified_lab(name) in own - unreleased]
    for lab in sorted(unreleased):
        use = re.compile(rf"""(?:\blabs\.|from \.+|from (?:ds101\.labs|\.+) import [\w, ]*|check\(\\?["']){lab}\b""")
        for name in users:
            if name.endswith((".py", ".ipynb")) and use.search(kept[name].decode(errors="replace")):
                user = name.replace("ds101/labs", own_labs.SPECIFICATIONS, 1)
                raise CourseError(
                    f"{user} needs the specification of {lab}, which is not released. Add {lab} to c.Ds101.labs, "
                    f"or move the shared code to a module of its own in {own_labs.SPECIFICATIONS}/."
                )
    return unwanted


def _specified_lab(name: str) -> str:
    """Return the package or module of `ds101.labs` that a file in the bundle belongs to, or ""."""
    return name.split("/")[2].removesuffix(".py") if name.startswith("ds101/labs/") else ""
