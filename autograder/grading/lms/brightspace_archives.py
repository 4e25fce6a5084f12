"""Read the archive that Brightspace offers on an assignment's list of submissions."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from datetime import datetime

from autograder.grading.course import CourseError
from autograder.grading.lms.brightspace_names import AttemptFile, parse_path, parse_time, standard_time
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.unpacking import Entry, Files, Submission, printable
from autograder.grading.parsing.archive_names import BRIGHTSPACE, EntryName
from autograder.grading.parsing.dates import infer_day_first
from autograder.grading.parsing.names import is_notebook

Attempt = dict[str, AttemptFile]  # The files of one attempt, by their paths in the archive.


def brightspace_paths(paths: Iterable[str]) -> set[str]:
    """Return the paths that are named as Brightspace names them, and those that its index pages would have."""
    names = {path: name for path in paths if (name := parse_path(path))}
    return {*names, *_index_pages(names.values())}


def read_brightspace(files: Files, strays: Outcome) -> list[Submission]:
    """Return the last attempt of each student or group, and remove the files of all attempts from `files`.

    Raises:
        CourseError: The time of an attempt cannot be read, so neither the last attempt nor its penalty is known.
    """
    names = {path: name for path in files if (name := parse_path(path))}
    moments = _parse_times({name.time for name in names.values()})
    attempts: dict[str, dict[str, Attempt]] = defaultdict(lambda: defaultdict(dict))
    for path, name in names.items():
        attempts[name.number][name.time][path] = name
    submissions = [_last_attempt(files, by_time, moments) for by_time in attempts.values()]
    for path in names:
        del files[path]
    for path in sorted(_index_pages(names.values()) & files.keys()):
        del files[path]
        strays.append(f"{printable(path)}: ignored. Open it to read any comments from the students.")
    return submissions


def _index_pages(names: Iterable[AttemptFile]) -> set[str]:
    return {f"{name.wrapper}index.html" for name in names}


def _parse_times(times: set[str]) -> dict[str, datetime]:
    day_first = infer_day_first(map(standard_time, times))
    moments = {}
    for time in sorted(times):
        moment = parse_time(time, day_first)
        if moment is None:
            raise CourseError(
                f'The submission time "{printable(time)}" in this Brightspace archive is ambiguous or in an unknown '
                "format. Choose English in Brightspace's account settings, and download the archive again."
            )
        moments[time] = moment
    return moments


def _last_attempt(files: Files, attempts: Mapping[str, Attempt], moments: Mapping[str, datetime]) -> Submission:
    """Choose the last attempt that may have a notebook. Every upload is an attempt, even if it only adds a PDF file."""
    times = sorted(attempts, key=lambda time: (moments[time], time))
    with_work = [time for time in times if any(_may_be_work(name.file) for name in attempts[time].values())]
    chosen = (with_work or times)[-1]
    position = times.index(chosen)
    notes = [
        f"The later attempt of {moments[time]:%Y-%m-%d %H:%M} was ignored, because it has no notebook"
        for time in times[position + 1 :]
    ]
    *earlier, submission = (_read_attempt(files, attempts[time], moments[time]) for time in times[: position + 1])
    submission.notes, submission.earlier = notes, earlier
    return submission


def _read_attempt(files: Files, attempt: Attempt, moment: datetime) -> Submission:
    order = int(f"{moment:%Y%m%d%H%M}")
    entries = [
        Entry(files[path], EntryName(BRIGHTSPACE, name.number, name.name, name.file, attachment=order))
        for path, name in attempt.items()
    ]
    return Submission(entries, submitted=moment)


def _may_be_work(file: str) -> bool:
    return is_notebook(file) or file.casefold().endswith(".zip")
