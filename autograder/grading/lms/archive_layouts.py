"""Recognize where an archive comes from, and divide its files into submissions.

The layout is decided for the archive as a whole. Students choose the names of their files, so one name that resembles
another system's must not change whom a file belongs to.
"""

import unicodedata
from collections import Counter, defaultdict
from functools import partial
from zipfile import ZipFile

from autograder.grading.gradebook.identity import Directory
from autograder.grading.lms.blackboard_archives import parse_attempt, read_blackboard
from autograder.grading.lms.brightspace_archives import brightspace_paths, read_brightspace
from autograder.grading.lms.folder_archives import is_single_folder, read_folders, student_folders
from autograder.grading.lms.gradescope_archives import find_metadata, read_gradescope
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.student_index import StudentIndex
from autograder.grading.lms.unpacking import Entry, Files, Submission, entry_path, printable
from autograder.grading.parsing.archive_names import (
    BLACKBOARD,
    BRIGHTSPACE,
    CANVAS,
    FOLDER,
    GRADESCOPE,
    MOODLE,
    parse_entry,
)
from autograder.grading.parsing.names import is_notebook, name_key

CANVAS_OR_MOODLE = "Canvas or Moodle"


def read_submissions(
    archive: ZipFile, title: str, directory: Directory, lab: str, strays: Outcome, *, force: bool = False
) -> list[Submission]:
    """Return the submissions in an archive, and report all other files.

    Args:
        archive: The archive.
        title: Its file name without the extension.
        directory: The students and uploads.
        lab: The full name of the lab.
        strays: Receives a message about each file that belongs to no submission.
        force: Whether to include repositories that are named after another lab.
    """
    files = _files(archive, strays)
    labs, index = directory.course.labs(), StudentIndex(directory)
    is_known = partial(index.is_known, lab=lab)
    folders = student_folders(files, labs, is_known)
    from_brightspace = brightspace_paths(files)
    is_from_lms = bool(from_brightspace) or any(
        parse_entry(path) or parse_attempt(path) for path in files if "/" not in path and is_notebook(path)
    )
    if not is_from_lms and is_single_folder(title, files, labs, is_known):
        folders = {title: {path: path for path in files}}
    votes = Counter({CANVAS_OR_MOODLE: 0, BLACKBOARD: 0, BRIGHTSPACE: 0, FOLDER: 0})  # A tie goes to the first.
    canvas_ids = set(directory.canvas_ids().values())
    has_only_attempts = all("_attempt_" in path for path in files)
    layouts = {path: _layout(path, canvas_ids, has_only_attempts) for path in files}
    layouts |= dict.fromkeys(from_brightspace & files.keys(), BRIGHTSPACE)
    for name, paths in folders.items():
        inside = Counter(layouts.pop(path) for path in paths)
        is_identified = index.by_folder(name) or index.by_repository(name, lab).owners
        votes[FOLDER if is_identified else inside.most_common(1)[0][0]] += 1
    votes.update(layout for layout in layouts.values() if layout != FOLDER)
    layout = max(votes, key=votes.__getitem__)
    metadata = find_metadata(files)
    is_from_student = metadata in from_brightspace or any(
        metadata in paths and is_known(name) for name, paths in folders.items()
    )
    if metadata and not is_from_student:
        known = {upload.number for upload in directory.uploads if (upload.lab, upload.system) == (lab, GRADESCOPE)}
        submissions = read_gradescope(archive, files, metadata, known, strays)
    elif layout == BLACKBOARD:
        submissions = read_blackboard(archive, files, lab)
    elif layout == BRIGHTSPACE:
        submissions = read_brightspace(files, strays)
    elif layout == FOLDER:
        submissions = read_folders(files, folders, lab, labs, strays, force=force)
    else:
        submissions = _read_canvas_or_moodle(files, canvas_ids, strays)
    for path in files:
        report = strays.problem if is_notebook(path) or path.casefold().endswith(".zip") else strays.append
        report(f"{printable(path)}: not collected, because its name does not identify a student.")
    return submissions


def _files(archive: ZipFile, strays: Outcome) -> Files:
    files: Files = {}
    metadata = []
    for info in archive.infolist():
        original = entry_path(info)
        parts = [part for part in unicodedata.normalize("NFC", original).replace("\\", "/").split("/") if part != "."]
        if not parts or not parts[-1] or ".ds101-counterexamples" in parts:  # `check` saves those next to a notebook.
            continue
        if "__MACOSX" in parts or parts[-1] == ".DS_Store":
            metadata.append(printable(original))
            continue
        path = "/".join(parts).lstrip("/")
        while path in files:  # A zip file can have two entries with the same name.
            stem, dot, extension = path.rpartition(".")
            path = f"{stem} (2).{extension}" if dot and "/" not in extension else f"{path} (2)"
        files[path] = info
    if metadata:
        strays.append(f"Ignored macOS's metadata, such as {metadata[0]}.")
    return files


def _layout(path: str, canvas_ids: set[str], has_only_attempts: bool) -> str:
    """Return the layout that one file suggests."""
    folder, slash, file = path.rpartition("/")
    if attempt := parse_attempt(file):
        # Either a student on Canvas or Moodle imitated Blackboard, or the assignment's title resembles their prefixes.
        outer = parse_entry(f"{folder}{slash}{attempt.prefix}", canvas_ids)
        if outer is None or (outer.system == CANVAS and outer.number not in canvas_ids and has_only_attempts):
            return BLACKBOARD
    return CANVAS_OR_MOODLE if parse_entry(path) else FOLDER


def _read_canvas_or_moodle(files: Files, canvas_ids: set[str], strays: Outcome) -> list[Submission]:
    by_submitter: dict[tuple[str, str, str], list[Entry]] = defaultdict(list)
    for path, info in list(files.items()):
        if name := parse_entry(entry_path(info), canvas_ids):
            # Moodle's default group has no number, and a group may have the same number as a participant.
            submitter = name_key(name.name) if name.system == MOODLE else ""
            by_submitter[name.system, name.number, submitter].append(Entry(files.pop(path), name))
    for key, entries in list(by_submitter.items()):
        # The files may be from two students.
        if sum(name.guessed and is_notebook(name.path) for _, name in entries) > 1:
            for info, _ in by_submitter.pop(key):
                strays.problem(
                    f"{printable(entry_path(info))}: not collected, because it is unclear which number is the user ID. "
                    "Collect the archive again, together with the Canvas gradebook."
                )
    return [Submission(entries) for entries in by_submitter.values()]
