"""The output folder. It records the seed and a digest of each exam, so that a printed exam never loses its key."""

from collections.abc import Callable, Collection
from contextlib import ExitStack
from functools import partial
from hashlib import sha256
from pathlib import Path

import msgspec

from autograder.exam.canvas import canvas_package
from autograder.exam.moodle import moodle_xml
from autograder.exam.pages import printable_page
from autograder.exam.questions import EDITIONS
from autograder.exam.variants import Exam, ExamError
from autograder.grading.files.written_files import WrittenFiles
from autograder.shared_folders import is_shared

RECORD, KEY = "seed.json", "answer-key.html"
FORMATS = {"html": "exams.html", "moodle": "moodle.xml", "canvas": "canvas.zip"}
WRITERS: dict[str, Callable[[Exam], bytes]] = {
    KEY: partial(printable_page, is_key=True),
    FORMATS["html"]: partial(printable_page, is_key=False),
    FORMATS["moodle"]: moodle_xml,
    FORMATS["canvas"]: canvas_package,
}
REMEDY = "Choose another folder with --output, or add --force to replace it."


class Record(msgspec.Struct, omit_defaults=True):
    """The seed, question types and edition of the exam in a folder, and the digest of each student's questions."""

    seed: str
    questions: list[str]
    digests: dict[str, str]
    edition: int = 1


def read_record(folder: Path, seed: str | None, *, force: bool) -> Record | None:
    """Check that the folder may receive an exam with this seed, and return the record of its current exam, if any.

    Raises:
        ExamError: Students would receive the folder, or it holds a different exam and `force` is false.
    """
    if is_shared(folder):
        raise ExamError(
            f"Students can receive the files in {folder}, through nbgrader or the student bundle, "
            "so it must not hold an answer key. Change --output."
        )
    try:
        record = msgspec.json.decode((folder / RECORD).read_bytes().decode("utf-8-sig"), type=Record)
    except OSError, ValueError, msgspec.DecodeError:
        existing = [name for name in (RECORD, *WRITERS) if (folder / name).exists()]
        if existing and not force:
            raise ExamError(
                f"{folder / existing[0]} exists, but there is no valid record of its seed. {REMEDY}"
            ) from None
        return None
    if record.edition not in EDITIONS:
        raise ExamError(f"{folder} holds an exam from a newer version of ds101. Upgrade, or choose another folder.")
    if seed not in (None, record.seed) and not force:
        raise ExamError(f"{folder} holds an exam with a different seed. {REMEDY}")
    return record


def write_exam(
    folder: Path, exam: Exam, formats: Collection[str], earlier: Record | None, *, force: bool
) -> list[Path]:
    """Write the answer key and the given formats, and update the files of other formats that already exist.

    Raises:
        ExamError: A file cannot be written, or a student's exam would change and `force` is false.
    """
    names = [kind.name for kind in exam.types]
    digests = {student.id: sha256(repr(variant).encode()).hexdigest() for student, variant in exam.variants.items()}
    if earlier and not force:
        if earlier.edition != exam.edition:
            raise ExamError(f"{folder} holds an exam of edition {earlier.edition}. {REMEDY}")
        if earlier.questions != names:
            raise ExamError(f"{folder} holds an exam with other questions: {', '.join(earlier.questions)}. {REMEDY}")
        if any(earlier.digests.get(student, digest) != digest for student, digest in digests.items()):
            raise ExamError(f"{folder} holds an exam from a version of ds101 with different questions. {REMEDY}")
    requested = {KEY, *(FORMATS[name] for name in formats)}
    contents = {RECORD: msgspec.json.format(msgspec.json.encode(Record(exam.seed, names, digests, exam.edition)))}
    contents |= {name: write(exam) for name, write in WRITERS.items() if name in requested or (folder / name).exists()}
    try:
        written = WrittenFiles(folder)
        if not folder.exists():
            folder.mkdir(mode=0o700, parents=True)
            (folder / ".gitignore").write_text("*\n", encoding="utf-8")
        # Replace nothing until every file has been written, so that a full disk cannot separate exams from their key.
        with ExitStack() as replacements:
            for name, data in reversed(contents.items()):  # The stack unwinds in reverse, and the record must be first.
                temporary = replacements.enter_context(written.replacing(folder / name))
                temporary.write_bytes(data)
                written.add(temporary)  # This needs space too.
        return [folder / name for name in contents]
    except OSError as error:
        raise ExamError(f"Cannot write to {folder} ({error.strerror}). Choose another folder with --output.") from error
