"""The steps in which students upload their work, and the instructor collects and grades it."""

import re
from functools import partial
from pathlib import Path
from typing import NamedTuple

from grading_lms import enter_missing_times

from grade_histories import driver, lms_files
from grade_histories.cells import Cell
from grade_histories.model import Upload, Work
from grade_histories.properties import Violation
from grade_histories.world import MINUTES_PER_DAY, World

EVENING = MINUTES_PER_DAY - 3


class Download(NamedTuple):
    """What the LMS had at some time. The instructor saves the archive and Moodle's worksheet together."""

    time: tuple[int, int]
    uploads: dict[str, list[Upload]]
    cells: dict[str, Cell]
    used: set[str]  # the files that a command has read

    def is_like(self, other):
        return (self.uploads, self.cells) == (other.uploads, other.cells)


class SubmissionSteps(World):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.downloads = []
        self.matched = set()  # the students whose uploads ds101 has had a chance to ask about

    def wait(self, day):
        if int(day) > self.term.day:
            self.term.day, self.term.minute = int(day), 0

    def evening(self):
        """Wait until two steps before midnight, when work becomes another day late."""
        self.term.minute = max(self.term.minute, EVENING)

    def upload(self, student, code, answer, day):
        self.wait(day)
        upload = Upload(self.term.day, self.term.minute, Work(code, answer))
        self.lab.submissions[student].uploads.append(upload)
        if self.term.lms == "exchange":
            lms_files.submit_to_exchange(self.name, student, upload)

    def unmarked(self, student, code, answer, day):
        """Upload work that Canvas does not mark late. An archive from just before shows that it was not there yet."""
        self.wait(day)
        self.step("download")
        self.step("collect")
        if self.downloads[-1].uploads:
            self.step(f"upload {student} {code} {answer} {day}")
            self.lab.unmarked.add(self.lab.submissions[student].uploads[-1])

    def download(self):
        """Download the files again, even if nobody has uploaded anything since the last time."""
        self.downloads.append(self._new_download(self.term.day, self.term.minute))

    def collect(self, day=None):
        """Collect the current files, or those from the end of an earlier day. The exchange has only current ones."""
        lms = self.term.lms
        download = self._download(None if lms == "exchange" else day, lms_files.ARCHIVE)
        if not download or not download.uploads:
            return
        if lms == "exchange":
            self.run_command(partial(driver.collect_from_exchange, self.name))
        else:
            self.write_archive(download)
            self._confirm_matches(download, self._import(download, f"collect {self.name} {lms_files.ARCHIVE}"))
        self._learn_archive(download)

    def worksheet(self, day=None):
        if self.term.lms != "moodle" or not (download := self._download(day, lms_files.WORKSHEET)):
            return
        text = self._write_worksheet(download, self.file_date(download.time))
        self._import(download, f"students {lms_files.WORKSHEET} --lab {self.name}")
        self._learn_worksheet(download, text)

    def together(self, day=None):
        """Collect Moodle's archive and worksheet in one command. The worksheet is dated now, even if it is older."""
        download = self._download(day, lms_files.ARCHIVE)
        if not download or not download.uploads:
            return
        self.write_archive(download)
        text = self._write_worksheet(download, self.term.now)
        command = f"collect {self.name} {lms_files.WORKSHEET} {lms_files.ARCHIVE}"
        self._confirm_matches(download, self._import(download, command))
        self._learn_archive(download)
        self._learn_worksheet(download, text)

    def _write_worksheet(self, download, date):
        text = lms_files.worksheet(self.lab, download, self.lms_group, self.term.maximum)
        lms_files.write_download(lms_files.WORKSHEET, text, date)
        return text

    def _learn_archive(self, download):
        for student, uploads in download.uploads.items():
            self.lab.submissions[student].collect(uploads)
        self._use(download, lms_files.ARCHIVE)

    def _learn_worksheet(self, download, text):
        if self._is_current(download):
            self.lab.column.learn(download.cells, self.term.now)
        elif text not in self.worksheets:
            self.lab.column.learn_old(download.cells, download.time)
        self.worksheets.add(text)
        for student, uploads in download.uploads.items():
            self.lab.submissions[student].reported |= set(uploads)
            if self.lab.submissions[student].repeats_work() and lms_files.WORKSHEET not in download.used:
                self.forget_finals(student)  # A second worksheet can tie the later copy's time to the work.
        self._use(download, lms_files.WORKSHEET)

    def times(self):
        """Write the true time to each row of the table and each timestamp.txt that the export asks for."""
        grades, messages = self.read_export()
        if Path("submission-times.csv").exists():
            enter_missing_times(Path(), self._time_for_row)
        for student, grade in grades.items():
            lines = [line for line in messages.splitlines() if re.search(rf"\b{student}\b", line)]
            for path in set(
                re.findall(rf"submitted/\S+/{self.name}\S*/timestamp\.txt", " ".join([grade.reason, *lines]))
            ):
                file = Path(path.replace("STUDENT", student))
                if time := self._true_time(student, file.parent):
                    file.write_text(f"{time:%Y-%m-%d %H:%M} UTC\n", encoding="utf-8")

    def grade(self, *options):
        if "--all-late" in self.ds101(f"grade {self.name} --yes {' '.join(options)}"):
            if not self.lab.may_look_all_late():
                raise Violation("needless question", "", "the class is not all late")
            self.ds101(f"grade {self.name} --yes --all-late")
        for student, submission in self.lab.submissions.items():
            if submission.collected and (work := self.shown_work(student)):
                submission.show(work, self.lab.policy.tests)

    def write_archive(self, download):
        lms_files.write_archive(self.term.lms, self.lab, download, self.lms_group, self.file_date(download.time))

    def _import(self, download, command):
        """Run a command on a download. If it asks whether the file counts, say so only of a current one."""
        if not self._is_current(download):
            return self.ds101(command)
        return self.insist(command, may_ask=self.term.lms == "moodle" and self._looks_old(download))

    def _is_current(self, download):
        return download.is_like(self._new_download(*self.term.now))

    def _looks_old(self, download):
        """Return whether some work or cell has returned to an earlier state, or an old file has been imported."""
        if any(submission.repeats_work() for submission in self.lab.submissions.values()):
            return True
        used = [earlier for earlier in self.downloads if earlier.used]
        return bool(download.cells) or used != sorted(used, key=lambda earlier: earlier.time)

    def _confirm_matches(self, download, output):
        """Accept the matches that the command proposes. It may ask once, and only if the archive has no exact key."""
        if "--yes" in output:
            if self.term.lms not in ("moodle", "brightspace") or download.uploads.keys() <= self.matched:
                raise Violation("needless question", "", output)
            self.ds101(f"collect {self.name} --yes")
        self.matched |= download.uploads.keys()

    def _download(self, day, file):
        """Return a download of the current files, or of those at the end of a day. Prefer one that has been saved."""
        now = self.term.now
        new = self._new_download(*(min(now, (int(day), MINUTES_PER_DAY - 1)) if day else now))
        if self.is_copying:
            used = [old for old in self.downloads if file in old.used and old.time <= new.time]
            return max(used, key=lambda download: download.time, default=None)
        saved = [old for old in self.downloads if old.is_like(new) and old.time <= new.time]
        if not saved:
            self.downloads.append(new)
        return max(saved, key=lambda download: download.time, default=new)

    def _new_download(self, day, minute):
        uploads = {}
        for student, submission in self.lab.submissions.items():
            if own := [upload for upload in submission.uploads if (upload.day, upload.minute) <= (day, minute)]:
                uploads[student] = lms_files.downloadable(self.term.lms, own)
        cells = self.lab.column.cells_at((day, minute)) if self.term.lms == "moodle" else {}
        return Download((day, minute), uploads, cells, set())

    def _use(self, download, file):
        """Record the times in a download. Moodle's are certain only once both of its files have been read."""
        download.used.add(file)
        if self.term.lms != "moodle" or download.used == {lms_files.ARCHIVE, lms_files.WORKSHEET}:
            for student, uploads in download.uploads.items():
                submission = self.lab.submissions[student]
                submission.timed |= {upload for upload in uploads if upload.work not in submission.timed_by_hand}

    def _time_for_row(self, row):
        if row["lab"] != self.name:
            return ""
        _, _, earlier = row["upload"].partition("submitted/")
        students = row["student"].split(", ")
        times = [self._true_time(student, Path("submitted", earlier or student, self.name)) for student in students]
        return f"{times[0]:%b %d at %I:%M%p}" if times[0] else ""

    def _true_time(self, student, folder):
        """Return the time of the work in a folder, which the instructor is about to enter."""
        submission = self.submission_of(student)
        work = driver.work_in_folder(self.name, folder)
        copies = [upload for upload in submission.collected if upload.work == work]
        if not copies:
            return None
        self.log(f"Entering day {min(copies).day} for {folder}")
        submission.timed.add(min(copies))
        submission.timed_by_hand.add(work)
        self.forget_finals(student)
        return lms_files.time_of(min(copies))
