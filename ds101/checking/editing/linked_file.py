"""The link between a lab's notebook and the Python file in which a student writes its code.

The file names its notebook in a comment. The notebook's code is replaced only if the file's history has it, which is
also true after an editor has saved an old version of the notebook. A file that was renamed, moved or linked by ds101
1.2 has no history. For such a file, the digest in the notebook's metadata shows whether some file wrote the code, but
not which one, so the student gets a warning and a copy.
"""

import json
import os
import platform
import shutil
import sys
import time
import tokenize
from contextlib import suppress
from hashlib import sha256
from itertools import count
from pathlib import Path
from typing import Any

from ds101.atomic_write import atomic_write, write_file
from ds101.checking.damaged_files import damage_report, read_intact
from ds101.checking.editing.cell_update import Cell, end_of_warm_up, late_definitions, sections_of, updated_cells
from ds101.checking.editing.file_format import (
    LINK,
    WITHOUT_WARM_UP,
    Section,
    file_text,
    link_line,
    marker,
    read_sections,
    statements_in,
)
from ds101.checking.editing.file_history import FileHistory
from ds101.errors import Mistake
from ds101.labs.replays.text import check_command

METADATA = "ds101_file"
STUB = "raise NotYet"


def linked_file(notebook: Path) -> Path | None:
    """Return the Python file that has a notebook's code, if there is one.

    Raises:
        Mistake: If there are several.
    """
    files = [file for file in sorted(notebook.parent.glob("[!.]*.py")) if _named_notebook(file) == notebook]
    if len(files) > 1:
        names = " and ".join(file.name for file in files)
        raise Mistake(f"{names} each have code for {notebook.name}. Keep one, and move the rest to another folder.")
    if files:
        return files[0]
    recorded = _recorded_file(notebook)  # The file may have lost its first line.
    return recorded if recorded and not _named_notebook(recorded) else None


def linked_notebook(file: Path) -> Path | None:
    """Return the notebook whose code a Python file has, if there is one."""
    if file.suffix.lower() == ".ipynb":
        return None
    notebooks = (path for path in sorted(file.parent.glob("*.ipynb")) if _recorded_file(path) == file)
    return _named_notebook(file) or next(notebooks, None)


def create_starter(notebook: Path) -> Path | None:
    """Write a notebook's code to a new file next to it, and return that file, or None if the lab has no task cells."""
    if not (starter := _starter(notebook)):
        return None
    if (recorded := _recorded_file(notebook)) and (original := _named_notebook(recorded)):
        raise Mistake(
            f"{recorded} has the code for {original.name}. To use it for {notebook.name}, change the name at its top."
        )
    return _create(notebook.with_suffix(".py"), starter)


def finish_starter(file: Path, notebook: Path) -> None:
    """Finish a starter that a full disk cut short up to ds101 2.0.0. Copying it would cut the notebook's code too."""
    with suppress(OSError):  # The check explains why the file cannot be read.
        link = LINK.search(text := _text_of(file))
        is_new = link and not FileHistory(file, link["digest"] or "").digests()  # Later, a missing end is an edit.
        if is_new and text != (starter := _starter(notebook)) and _is_start_of(file, starter):
            _create(file, starter)


def outdated_warning(lab: str, notebook: Path) -> str:
    """Return a warning if a notebook lacks the code of its Python file, or else an empty string."""
    try:
        file = linked_file(notebook) or _recorded_file(notebook)
    except Mistake as mistake:
        return str(mistake)
    if file is None:
        return ""
    with suppress(Mistake, OSError):  # The command explains what is wrong with the file.
        text = _text_of(file)
        _, cells = _split_warm_up(read_intact(notebook)[1]["cells"], text)
        updated = updated_cells(cells, read_sections(text, file), file)
        if _digest([cell for cell, _ in updated]) == _digest(cells):
            return ""
    problem = f"{notebook.name} does not have the code that is in {file.name}."
    if (original := _named_notebook(file)) and original != notebook:
        return f"{problem} That file updates only {original.name}, which its first line names."
    return f"{problem} Run `ds101 check {lab}` before you submit, and then reopen the notebook."


def read_linked(file: Path, notebook: Path) -> str:
    """Return the text of a notebook's Python file. This raises `Mistake` if either of them is damaged."""
    text: str = read_intact(file)[1]
    named = [section for section in sections_of(read_intact(notebook)[1]["cells"]).values() if section.name]
    for last in named[-1:]:
        # An edit may remove the last marker or break the code below it, but it seldom leaves exactly a beginning.
        _, has_marker, tail = text.partition(marker(last.name))
        ends_early = not tail.endswith("\n") and last.code.startswith(tail.strip()) and not statements_in(tail)
        if ends_early and (has_marker or last.code.partition("\n")[0] not in text):
            cause = "is cut off before the end of its last task" if text.strip() else "is empty"
            raise Mistake(damage_report(file, f"is damaged: it {cause}."))
    return text


def warning_in_folder(lab: str, folder: Path) -> str:
    """Return the warning for a lab's notebook in a folder. Not every editor tells a kernel the notebook's name."""
    with suppress(OSError):
        linked = filter(None, map(_named_notebook, sorted(folder.glob("[!.]*.py"))))
        by_name = sorted(folder.glob(f"{lab}*.ipynb"), key=lambda path: len(path.name))
        for notebook in (*linked, *by_name):
            if notebook in by_name or (notebook.is_file() and f"# {lab} ".encode() in notebook.read_bytes()):
                return outdated_warning(lab, notebook)
    return ""


def copy_code(
    lab: str, file: Path, text: str, notebook: Path, *, force: bool
) -> tuple[list[tuple[Cell, Section | None]], list[str]]:
    """Copy a file's code to its notebook, and return the notebook's cells with their sections, and notes to print.

    Raises:
        Mistake: If the file is malformed, or if the notebook's code is not from this file and `force` is false.
    """
    linked_file(notebook)  # Two files would take turns overwriting the notebook.
    link = LINK.search(text)
    if link is None:
        raise Mistake(f"{file} lacks its first line, `{link_line(notebook)}`. Put it back.\n{_start_over(lab, file)}")
    sections = read_sections(text, file)
    original, content = read_intact(notebook)
    warm_up, old_cells = _split_warm_up(content["cells"], text)
    updated = updated_cells(old_cells, sections, file)
    new_cells = [cell for cell, _ in updated]
    old, new = _digest(old_cells), _digest(new_cells)
    record = content["metadata"].get(METADATA, {})
    origin = link["digest"] or ""
    history = FileHistory(file, origin)
    notes = [f"The notebook to submit, {notebook.name}, has this code."]

    if old != new:
        versions = history.digests()
        copied = record.get("digest", origin)
        is_own = old in (origin, *versions)
        may_be_own = is_own or (old == copied and not versions and new != origin)
        if not may_be_own and not force:
            raise _conflict(lab, file, notebook, was_copied=old == copied, in_both=new != copied)
        previous = _as_file(notebook, warm_up, old_cells)
        backup = history.keep(old, previous) if is_own else None
        if backup is None:
            backup = _create(notebook.with_suffix(".replaced.txt"), previous)
            notes.append(f"Warning: The notebook's previous code may not be from {file.name}. A copy is in {backup}.")
        elif text.count(STUB) > previous.count(STUB):
            notes.append(f"Warning: {file.name} has more stubs than before. The previous code is in {backup}.")
        else:
            notes.append(f"Its previous code is in {backup}.")
        if is_own:  # After an interruption, the next check must recognize the notebook's code.
            history.keep(new, _as_file(notebook, warm_up, new_cells))

    new_record = {"name": file.name, "digest": new, "python": platform.python_version()}
    if old != new or record != new_record:
        content["cells"] = warm_up + new_cells
        content["metadata"][METADATA] = new_record
        _record_python(content["metadata"])
        _replace(notebook, original, content)
    if latest := history.keep(new, _as_file(notebook, warm_up, new_cells)):
        with suppress(OSError):  # The date shows which version to restore, also after a return to an earlier one.
            os.utime(latest, ns=(time.time_ns(),) * 2)

    if end_of_warm_up(new_cells):
        notes.append("This command does not check the warm-up. To see its steps, reload the notebook and run it there.")
    notes += [f"Warning: {note}" for note in late_definitions(sections, file)]
    return [*((cell, None) for cell in warm_up), *updated], notes


def _split_warm_up(cells: list[Cell], text: str) -> tuple[list[Cell], list[Cell]]:
    """Return the first cells, which a file with this text leaves to the notebook, and the remaining cells."""
    start = end_of_warm_up(cells) if WITHOUT_WARM_UP in text else 0
    return cells[:start], cells[start:]


def _starter(notebook: Path) -> str:
    cells = read_intact(notebook)[1]["cells"]
    start = end_of_warm_up(cells)
    return _as_file(notebook, cells[:start], cells[start:]) if sections_of(cells) else ""


def _is_start_of(file: Path, text: str) -> bool:
    # A character that was cut in two is read as the replacement character.
    return file.is_file() and text.startswith(_text_of(file).removesuffix("\N{REPLACEMENT CHARACTER}"))


def _as_file(notebook: Path, warm_up: list[Cell], cells: list[Cell]) -> str:
    return file_text(notebook, _digest(cells), sections_of(cells).values(), omits_warm_up=bool(warm_up))


def _record_python(metadata: dict[str, Any]) -> None:
    """Record the version of Python as a kernel does. A newer one stays, because it can keep a deduction on hold."""
    if not isinstance(metadata.get("language_info"), dict):
        metadata["language_info"] = {"name": "python"}
    language = metadata["language_info"]
    with suppress(ValueError):
        major, minor, *_ = str(language.get("version")).split(".")
        if (int(major), int(minor)) > sys.version_info[:2]:
            return
    language["version"] = platform.python_version()


def _conflict(lab: str, file: Path, notebook: Path, *, was_copied: bool, in_both: bool) -> Mistake:
    if was_copied:
        problem = f"{notebook.name} has other code than {file.name}, from another file, folder or computer."
    elif in_both:
        problem = f"The code has changed in both {file.name} and {notebook.name}."
    else:
        problem = f"The code has changed in {notebook.name}, but not in {file.name}."
    return Mistake(
        f"{problem}\n"
        f"To continue with the file's code, run `{check_command(lab, file)} --force`, "
        f"which keeps a copy of the notebook's code.\n{_start_over(lab, file)}"
    )


def _start_over(lab: str, file: Path) -> str:
    return (
        f"To continue with the notebook's code, rename {file.name} to {file.stem}.txt. "
        f"Running `ds101 check {lab} --watch` again then creates a new file."
    )


def _named_notebook(file: Path) -> Path | None:
    with suppress(OSError, ValueError):
        # Reading a pipe would take away the code that is to be checked.
        if file.is_file() and (link := LINK.search(_text_of(file))):
            return file.with_name(link["notebook"])
    return None


def _text_of(file: Path) -> str:
    """Read a file as Python does. One that Python rejects must keep its link, so that the check can say why."""
    with suppress(SyntaxError, ValueError, LookupError), tokenize.open(file) as stream:
        return stream.read()
    return file.read_text(encoding=json.detect_encoding(file.read_bytes()), errors="replace")


def _recorded_file(notebook: Path) -> Path | None:
    with suppress(OSError, ValueError, LookupError, TypeError, RecursionError):
        file = notebook.with_name(json.loads(notebook.read_bytes())["metadata"][METADATA]["name"])
        if file.is_file():
            return file
    return None


def _digest(cells: list[Cell]) -> str:
    code = [(section.name, section.code.strip()) for section in sections_of(cells).values()]
    return sha256(json.dumps(code).encode()).hexdigest()[:12]


def _create(path: Path, text: str) -> Path:
    """Write a new file, with a number in its name if anything but an earlier attempt has taken the name."""
    names = (path.with_stem(f"{path.stem}-{number}") if number > 1 else path for number in count(1))
    try:
        path = next(name for name in names if not os.path.lexists(name) or _is_start_of(name, text))
        write_file(path, text.encode(errors="backslashreplace"))
    except OSError as error:
        raise Mistake(f"{path} cannot be written: {error.strerror}.") from None
    return path


def _replace(notebook: Path, original: bytes, content: dict[str, Any]) -> None:
    """Replace a notebook atomically, unless an editor has saved it since it was read."""
    target = notebook.resolve()
    text = json.dumps(content, indent=1, ensure_ascii=False) + "\n"
    try:
        with atomic_write(target, concurrent=True) as temporary:
            temporary.write_bytes(text.encode(errors="backslashreplace"))
            with suppress(OSError):  # Some file systems have no permissions.
                shutil.copymode(target, temporary)
            if target.read_bytes() != original:
                raise Mistake(f"Another program has just saved {notebook}. Check again.")
    except OSError as error:
        raise Mistake(f"{notebook} cannot be written: {error.strerror}.") from None
