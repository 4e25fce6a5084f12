"""The plugins with which nbgrader offers a corrected lab again, and refuses to submit an outdated notebook.

They are not part of the `ds101` library, because they import nbgrader and the library does not depend on it.
"""

from pathlib import Path
from typing import Any

from nbgrader.exchange.default import ExchangeFetchAssignment, ExchangeList, ExchangeSubmit

from ds101.student_copy.fetched_lab import FetchedLab
from ds101.student_copy.submit_guard import guarded

GuardedSubmit = guarded(ExchangeSubmit)


class ListWithCorrections(ExchangeList):
    """A list in which a fetched lab also counts as released for as long as there is something new to fetch.

    The lab then has both a Fetch button and a Submit button, so a correction never prevents a submission.
    """

    def parse_assignments(self) -> list[dict[str, Any]]:
        labs: list[dict[str, Any]] = super().parse_assignments()
        corrected = []
        for lab in labs:
            if lab["status"] == "fetched":
                released = Path(self.root, lab["course_id"], "outbound", lab["assignment_id"])
                if FetchedLab(released, Path(lab["path"])).is_outdated():
                    corrected.append({**lab, "status": "released", "path": str(released)})
        return [*labs, *corrected]


class FetchWithCorrections(ExchangeFetchAssignment):
    """A fetch that updates an existing copy of the lab, which nbgrader's own would refuse to do."""

    def init_dest(self) -> None:
        self.replace_missing_files = True
        super().init_dest()

    def copy_files(self) -> None:
        try:
            for message in FetchedLab(Path(self.src_path), Path(self.dest_path)).update():
                self.log.warning("%s", message)
        except OSError as error:
            self.fail(f"Cannot fetch all of {self.dest_path} ({error.strerror}). Fix that, and fetch it again.")
        self.log.info("Fetched as: %s %s", self.coursedir.course_id, self.coursedir.assignment_id)
