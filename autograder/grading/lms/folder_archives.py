"""Read an archive that has one folder or zip file for each student or group, possibly inside wrapper folders."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.repository_names import is_generic, named_labs
from autograder.grading.lms.unpacking import Entry, Files, Submission, printable
from autograder.grading.parsing.archive_names import FOLDER, EntryName, short_number
from autograder.grading.parsing.names import is_lab_title, is_notebook
from autograder.grading.submissions.repository_files import bundle_roots, lab_files
from ds101.text import plural

MAX_WRAPPERS = 8
Folders = dict[str, dict[str, str]]  # By the folder's name, each file's path in the archive and in the folder.


def student_folders(paths: Iterable[str], labs: Sequence[str], is_known: Callable[[str], bool]) -> Folders:
    """Divide files among students. Files that are in no student's folder are omitted.

    >>> student_folders(["all/ida/a.ipynb", "all/tom.zip", "all/notes.txt"], [], lambda name: False)
    {'ida': {'all/ida/a.ipynb': 'a.ipynb'}, 'tom': {'all/tom.zip': 'tom.zip'}}

    Args:
        paths: The paths in the archive.
        labs: The labs of the course. A folder that is named after a lab is not taken for a student's.
        is_known: Returns whether a name is that of a student or group.
    """

    def candidates(files: dict[str, str], depth: int) -> list[str]:
        """Return the subfolders that may be a student's, looking through those that are named after a lab."""
        names = []
        for name, inner in _children(files).items():
            if not any(is_lab_title(name, lab) for lab in labs):
                names += [name] if _has_work(inner) else []
            elif depth < MAX_WRAPPERS:
                names += candidates(inner, depth + 1)
        return names

    def descend(files: dict[str, str], depth: int) -> Iterator[tuple[str, dict[str, str]]]:
        children = _children(files)
        is_single = sum(map(_has_work, children.values())) <= 1
        for name, inner in children.items():
            names = candidates(inner, depth)
            is_zip = list(inner.values()) == [f"{name}.zip"]
            is_wrapper = (is_single and bool(names)) or sum(map(is_known, names)) > 1
            is_own = is_zip or is_known(name) or _is_one_submission(inner.values(), labs, is_known)
            if is_wrapper and not is_own and depth < MAX_WRAPPERS:
                yield from descend(inner, depth + 1)
            else:
                yield name, inner

    folders: Folders = {}
    for name, files in descend({path: path for path in paths}, 0):
        # Folders with the same name in two sections may belong to two students.
        folders[name if name not in folders else f"{name} ({len(folders)})"] = files
    return folders


def is_single_folder(name: str, paths: Collection[str], labs: Sequence[str], is_known: Callable[[str], bool]) -> bool:
    """Return whether an archive is itself one student's folder, so that only its own name can identify the student."""
    is_repository = bool(named_labs(name, labs)) and not is_generic(name, labs) and sum(map(is_notebook, paths)) == 1
    return "" in bundle_roots(paths, labs) or (
        (is_known(name) or is_repository) and _is_one_submission(paths, labs, is_known)
    )


def read_folders(
    files: Files, folders: Folders, lab: str, labs: Sequence[str], strays: Outcome, *, force: bool
) -> list[Submission]:
    """Return a submission for each folder, and remove the files from `files`.

    Every repository may have a copy of every lab, so those named after another lab are skipped unless `force` is set.
    """
    submissions = []
    for name, paths in folders.items():
        entries, others, infos = [], set(), {path: files.pop(path) for path in paths}
        if (named := named_labs(name, labs)) and lab not in named and not force:
            strays.problem(f"{printable(name)}: not collected, because it is for {named[0]}. Use --force if it is not.")
            continue
        places = lab_files(paths.values(), lab, labs)
        for path, original in paths.items():
            if original not in places:
                continue
            inner, info = places[original], infos[path]
            top, slash, rest = inner.partition("/")
            if slash and any(other != lab and is_lab_title(top, other) for other in labs) and _has_lab(paths, lab):
                others.add(top)
            else:
                inner = rest if slash and is_lab_title(top, lab) else inner
                entries.append(Entry(info, EntryName(FOLDER, short_number(name), name, inner)))
        notes = [f"{other}/ was ignored, because it is another lab" for other in sorted(others)]
        if omitted := len(paths) - len(places):
            notes.append(f"Ignored {omitted} other {plural(omitted, 'file')} of the repository")
        if entries:
            submissions.append(Submission(entries, notes=notes))
        else:
            strays.problem(f"{printable(name)}: not collected, because it has no files for {lab}.")
    return submissions


def _is_one_submission(paths: Collection[str], labs: Sequence[str], is_known: Callable[[str], bool]) -> bool:
    """Return whether a folder is a copy of the student bundle, or has all its work in one place such as src/."""
    roots = bundle_roots(paths, labs)
    places = set(roots[:1])
    for path in paths:
        if roots and path.startswith(roots[0]):
            continue
        if is_notebook(path) and "/." not in f"/{path}":
            places.add(path.rpartition("/")[0])
        elif path.casefold().endswith(".zip"):
            places.add(path[:-4])
    if places == {""}:
        return True
    names = [name for place in places for name in place.split("/") if name]
    return len(places - {""}) == 1 and all(is_generic(name, labs) and not is_known(name) for name in names)


def _children(files: dict[str, str]) -> Folders:
    children: Folders = defaultdict(dict)
    for path, inner in files.items():
        top, slash, rest = inner.partition("/")
        if slash and not top.startswith(".ipynb_checkpoints"):
            children[top][path] = rest
        elif top.casefold().endswith(".zip"):
            children[top[:-4] or top][path] = top
    return children


def _has_work(files: dict[str, str]) -> bool:
    return any(is_notebook(path) or path.casefold().endswith(".zip") for path in files)


def _has_lab(files: dict[str, str], lab: str) -> bool:
    return any(is_lab_title(inner.partition("/")[0], lab) for inner in files.values())
