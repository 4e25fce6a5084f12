"""Build the notebooks whose text sources belong to the instructor.

A notebook needs the built-in material around it, such as the course map and the bibliography. So in a course folder,
it is built in the temporary folder that `merged` provides, and the results are written to both.
"""

import shutil
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from autograder.builder import build, chosen, sources, stale
from autograder.builder.built_files import BuiltFiles, digest
from autograder.course_folder.backups import is_as_written, remember
from autograder.course_folder.built_in_labs import edited_labs, locked
from autograder.course_folder.copies import refresh, writing
from autograder.course_folder.merged import merged
from autograder.course_folder.originals import originals
from autograder.course_folder.record import is_course_folder
from autograder.installation import MATERIAL
from ds101.atomic_write import write_if_changed
from ds101.errors import NotebookError
from ds101.labs.own_labs import use_course


def build_notebooks(root: Path, names: Iterable[str] = (), *, force: bool = False) -> Iterator[Path]:
    """Build the outdated notebooks of any kind of course, and yield the path of each file that is written or removed.

    Args:
        root: The root of the course.
        names: The full or short names of the notebooks. The default is all whose text sources are in the course.
        force: Whether to also rebuild notebooks that are up to date.

    Raises:
        NotebookError: A name is unknown, a cell fails, nbgrader rejects a lab, or an edited file had to be kept.
        CourseError: The course cannot be written.
    """
    if not is_course_folder(root):
        yield from build(root, names, force=force)
        return
    refresh(root)
    if not (selected := _own_names(root, list(names))):
        return
    with complete_course(root) as tree:
        for path in build(tree, selected, force=force, files=_CourseFiles(root, tree)):
            if not path.is_relative_to(tree):  # `ds101 release` generates the course table and the glossary.
                yield path


def stale_notebooks(root: Path) -> list[str]:
    """Return a message for each built file of a course folder that does not match the instructor's text source."""
    with complete_course(root) as tree:
        names = [source.name for source in sources(root)]
        return list(stale(tree, names, hint="Run `ds101 notebooks`.", files=_CourseFiles(root, tree)))


class _CourseFiles(BuiltFiles):
    """The built files of a course folder whose notebooks are built in the temporary folder `tree`."""

    def __init__(self, root: Path, tree: Path) -> None:
        super().__init__(root)
        self._tree = tree

    def has_work(self, name: str) -> bool:
        if not super().has_work(name):
            return False
        if (MATERIAL / name).is_file() and digest(MATERIAL / name) == digest(self.root / name):
            return False
        # Only the local record knows what `ds101 copy` wrote, and the notebooks of course folders up to 1.5.0.
        return bool(self.recorded(name)) or not is_as_written(self.root, name)

    def write(self, name: str, content: bytes) -> Iterator[Path]:
        write_if_changed(self._tree / name, content)  # A released lab gets its picture from the built notebook.
        return self._remembering(super().write(name, content))

    def remove(self, name: str) -> Iterator[Path]:
        return self._remembering(super().remove(name))

    def record(self, name: str) -> None:
        with writing(self.root):
            super().record(name)

    def _remembering(self, changes: Iterator[Path]) -> Iterator[Path]:
        with writing(self.root), locked(self.root):
            paths = list(changes)
            remember(self.root, paths)
        return iter(paths)


@contextmanager
def complete_course(root: Path) -> Iterator[Path]:
    """Yield a temporary folder with all sources of a course folder. Errors in it name the course's own paths."""
    refresh(root)
    use_course(root)  # Kernels in the temporary folder must find the instructor's specifications.
    with merged(root) as tree:
        for lab in edited_labs(root):  # These are never built, but the course map and the glossary refer to them.
            shutil.copy(MATERIAL / "solutions" / f"{lab.replace('-', '_')}.py", tree / "solutions")
        try:
            yield tree
        except NotebookError as error:
            raise NotebookError(str(error).replace(str(tree), str(root))) from None


def _own_names(root: Path, names: list[str]) -> list[str]:
    """Return the full names of the selected sources, and explain what to do about a built-in one."""
    own = {name for source in sources(root) for name in (source.short, source.name)}
    names = [name if name in own or not name.isdigit() else name.zfill(2) for name in names]
    for original in originals():
        if original.built and {original.short, original.name} & (set(names) - own):
            raise NotebookError(
                f"{original.name} is built in, so there is nothing to build. To edit it, run `{original.command}`."
            )
    return [source.name for source in chosen(root, names)]
