"""An instructor's copies of built-in chapters, labs and decks: making them, reviewing them and removing them."""

import re
import shlex
import shutil
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from msgspec.structs import replace

from autograder.course_folder.backups import Backup, is_as_written, remember
from autograder.course_folder.built_in_labs import (
    built_in_labs,
    digest,
    edited_labs,
    file_digest,
    lasting_files,
    locked,
    update_working_copies,
)
from autograder.course_folder.originals import Original, originals
from autograder.course_folder.record import is_course_folder, read_record, write_record
from autograder.grading.course import CourseError
from ds101.atomic_write import write_file
from ds101.course_map import replaced_chapters


def find_original(name: str, *, deck: bool = False) -> Original:
    """Return the original with a short or full name. A number does not need its leading zero.

    Raises:
        CourseError: There is no such original.
    """
    candidates = [original for original in originals() if (original.kind == "deck") == deck]
    padded = re.sub(r"^(lab)?(\d)$", r"\g<1>0\2", name).replace("_", "-")
    for original in candidates:
        if padded in (original.short, original.name, Path(original.text).name.replace("_", "-")):
            return original
    known = ", ".join(original.short for original in candidates)
    raise CourseError(
        f"There is no built-in {'deck' if deck else 'chapter or lab'} named {name!r}. Choose from {known}."
    )


def make_copy(root: Path, original: Original) -> dict[Path, bool]:
    """Copy an original into a course folder.

    Returns:
        The path of each file of the copy, and whether it was written. A file that already exists is kept.

    Raises:
        CourseError: The course already has a copy or an edited notebook, or it cannot be written.
    """
    refresh(root)
    with writing(root), locked(root):
        _refuse_to_replace(root, original)
        read_record(root)  # If it is damaged, stop before writing anything.
        files = {root / name: path for name, path in (original.sources | original.built).items()}
        is_new = {path: not path.exists() for path in files}
        # The text comes last, so that an interrupted command can be repeated.
        for path in filter(is_new.get, reversed(files)):
            write_file(path, files[path].read_bytes())
        remember(root, [path for path in files if file_digest(path) == file_digest(files[path])])
        _record(root, original.text, original.digest())
    refresh(root)  # Git must stop ignoring the folder of a copied lab.
    return is_new


def mark_reviewed(root: Path, original: Original) -> None:
    """Record that a copy, or an edited working copy of a lab, is up to date with the installed original.

    Raises:
        CourseError: The course has no such copy, or it cannot be written.
    """
    with writing(root), locked(root):
        if original.find_copy(root):
            _record(root, original.text, original.digest())
        elif original.kind == "lab" and original.name in edited_labs(root):
            _record(root, f"solutions/{original.name}", digest(built_in_labs()[original.name]))
        else:
            raise CourseError(f"This course has no {original.text} to review. To copy it, run `{original.command}`.")


def outdated_copies(root: Path) -> list[str]:
    """Return a message for each copy, or edited working copy of a lab, whose original has changed since it was made.

    Raises:
        CourseError: The course's record is damaged.
    """
    if not is_course_folder(root):
        return []
    recorded, edited, messages = read_record(root).copies, edited_labs(root), []
    replaced = replaced_chapters(root)
    for original in originals():
        if original.name in replaced and original.text not in recorded:
            continue  # The instructor's chapter shares only its number with this one.
        if text := original.find_copy(root):
            if not _is_up_to_date(original, recorded) and (diffs := list(_diffs(root, original, text))):
                verb = "has" if recorded.get(original.text) else "may have"
                messages.append(_advice(f"{text.relative_to(root)} {verb} a newer original.", diffs, original))
        elif original.kind == "lab" and edited.get(original.name):
            name, folder = f"solutions/{original.name}", built_in_labs()[original.name]
            if recorded.get(name) != digest(folder):
                diff = shlex.join(["diff", "-ru", str(root / name), str(folder)])
                messages.append(_advice(f"You have edited {name}, and it may have a newer original.", [diff], original))
    return messages


def outdated_names(root: Path) -> set[str]:
    """Return the names of the chapters, labs and decks whose copy was made from another version of its original."""
    try:
        recorded = read_record(root).copies
    except CourseError:  # `ds101 status` reports a damaged record.
        return set()
    copied = [original for original in originals() if original.text in recorded and original.find_copy(root)]
    return {original.name for original in copied if not _is_up_to_date(original, recorded)}


def refresh(root: Path) -> None:
    """Remove the remains of deleted copies, and then update the working copies of the built-in labs.

    Raises:
        CourseError: The course cannot be written.
    """
    with writing(root):
        remove_deleted_copies(root)
        update_working_copies(root)


def remove_deleted_copies(root: Path) -> None:
    """Remove the files that came with each copy whose text is gone, since they would hide the built-in version."""
    with locked(root):
        try:
            recorded = read_record(root).copies
        except CourseError:  # Grading does not need the record, and the commands that do need it report the damage.
            return
        backup = Backup(root)
        for original in originals():
            # A copy that was made by hand is not in the record, but its notebook has been built here.
            was_copied = original.text in recorded or any(is_as_written(root, name) for name in original.built)
            if not was_copied or original.find_copy(root):
                continue
            if original.kind != "deck":  # The images in slides/ hide nothing, and another deck may use them.
                _remove_files(root, original, backup)
            _record(root, original.text, None)
            print(f"{original.text} was deleted, so the course uses the built-in version again.", file=sys.stderr)


@contextmanager
def writing(root: Path) -> Iterator[None]:
    """Turn a failure to write to the course into a message."""
    try:
        yield
    except OSError as error:
        raise CourseError(f"Cannot update {error.filename or root} ({error.strerror or error}).") from error


def _is_up_to_date(original: Original, recorded: Mapping[str, str]) -> bool:
    """Return whether a copy is recorded as made from, or reviewed against, the installed version of its original."""
    return recorded.get(original.text) == original.digest()


def _refuse_to_replace(root: Path, original: Original) -> None:
    if text := original.find_copy(root):
        raise CourseError(
            f"This course already has {text.relative_to(root)}. Edit that file, or delete it and run "
            f"`{original.command}` again to start over."
        )
    edited = ""
    if original.kind == "lab" and original.name in edited_labs(root):
        edited = f"solutions/{original.name}"
    elif original.kind == "chapter":
        ((name, notebook),) = original.built.items()
        edited = name if (root / name).is_file() and file_digest(root / name) != file_digest(notebook) else ""
    if edited:
        raise CourseError(
            f"You have edited {edited}, and building a copy would replace it. Either keep editing it there, or move "
            f"it out of {Path(edited).parent}/, run `{original.command}` again, and repeat your edits in "
            f"{original.text}."
        )


def _remove_files(root: Path, original: Original, backup: Backup) -> None:
    folders = [root / step / original.name for step in ("solutions", "labs") if original.kind == "lab"]
    paths = [root / name for name in original.sources | original.built]
    paths += [path for folder in folders for path in lasting_files(folder)]
    for path in paths:
        backup.save_if_edited(path)
        path.unlink(missing_ok=True)
    for folder in folders:
        shutil.rmtree(folder, ignore_errors=True)
    remember(root, paths)


def _diffs(root: Path, original: Original, text: Path) -> Iterator[str]:
    """Yield a command for each file of a copy that differs from its original."""
    for name, installed in original.sources.items():
        own = text if name == original.text else root / name
        if own.is_file() and own.read_bytes() != installed.read_bytes():
            yield shlex.join(["diff", "-u", str(own), str(installed)])


def _advice(problem: str, diffs: list[str], original: Original) -> str:
    commands = "".join(f"    {diff}\n" for diff in diffs)
    return (
        f"{problem} To see the differences, run:\n{commands}"
        f"  When you have taken over the changes that you want, run `{original.command} --reviewed`."
    )


def _record(root: Path, name: str, original_digest: str | None) -> None:
    record = read_record(root)
    copies = record.copies | {name: original_digest}
    write_record(root, replace(record, copies={key: value for key, value in sorted(copies.items()) if value}))
