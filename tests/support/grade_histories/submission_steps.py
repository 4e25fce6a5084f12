"""The steps in which students upload their work, and the instructor collects and grades it."""

import re
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import NamedTuple

from grade_histories import driver, lms_files
from grade_histories.model import Upload, Work
from grade_histories.world import MINUTES_PER_DAY, World

EVENING = MINUTES_PER_DAY - 3


class Download(NamedTuple):
    """What the LMS had at some time. The instructor saves the archive and Moodle's worksheet together."""

    time: datetime
    uploads: dict[str, list[Upload]]
    used: set[str]  # the files that a command has read


class SubmissionSteps(World):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.downloads = []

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

    def download(self):
        """Download the files again, even if nobody has uploaded anything since the last time."""
        self.downloads.append(self._new_download(self.term.day, self.term.minute))

    def collect(self, day=None):
        """Collect the current files, or those from the end of an earlier day. The exchange has only current ones."""
        lms = self.term.lms
        download = self._download(None if lms == "exchange" else day)
        if not download.uploads:
            return
        if lms == "exchange":
            self.run_command(partial(driver.collect_from_exchange, self.name))
        else:
            lms_files.write_archive(lms, self.lab, download.uploads, self.lms_group, download.time)
            self.ds101(f"collect {self.name} {lms_files.ARCHIVE}")
        for student, uploads in download.uploads.items():
            self.lab.submissions[student].collect(uploads)
        self._use(download, lms_files.ARCHIVE)

    def worksheet(self, day=None):
        if self.term.lms != "moodle":
            return
        download = self._download(day)
        lms_files.write_worksheet(download.uploads, self.lms_group, download.time)
        self.ds101(f"students {lms_files.WORKSHEET} --lab {self.name}")
        for student, uploads in download.uploads.items():
            self.lab.submissions[student].reported |= set(uploads)
        self._use(download, lms_files.WORKSHEET)

    def times(self):
        """Write the true time to each timestamp.txt that the export asks for."""
        grades, messages = self.read_export()
        for student, grade in grades.items():
            lines = [line for line in messages.splitlines() if re.search(rf"\b{student}\b", line)]
            for path in set(
                re.findall(rf"submitted/\S+/{self.name}\S*/timestamp\.txt", " ".join([grade.reason, *lines]))
            ):
                self._write_time(student, Path(path.replace("STUDENT", student)))

    def grade(self, *options):
        self.ds101(f"grade {self.name} --yes {' '.join(options)}")
        for student, submission in self.lab.submissions.items():
            if submission.collected and (work := self.shown_work(student)):
                submission.show(work, self.lab.policy.tests)

    def _download(self, day):
        """Return a download of the current files, or of those at the end of a day. Prefer one that has been saved."""
        now = self.term.day, self.term.minute
        new = self._new_download(*(min(now, (int(day), MINUTES_PER_DAY - 1)) if day else now))
        saved = [old for old in self.downloads if old.uploads == new.uploads and old.time <= new.time]
        if not saved:
            self.downloads.append(new)
        return max(saved, key=lambda download: download.time, default=new)

    def _new_download(self, day, minute):
        uploads = {}
        for student, submission in self.lab.submissions.items():
            if own := [upload for upload in submission.uploads if (upload.day, upload.minute) <= (day, minute)]:
                uploads[student] = lms_files.downloadable(self.term.lms, own)
        return Download(lms_files.moment(day, minute), uploads, set())

    def _use(self, download, file):
        """Record the times in a download. Moodle's are certain only once both of its files have been read."""
        download.used.add(file)
        if self.term.lms != "moodle" or download.used == {lms_files.ARCHIVE, lms_files.WORKSHEET}:
            for student, uploads in download.uploads.items():
                submission = self.lab.submissions[student]
                submission.timed |= {upload for upload in uploads if upload.work not in submission.timed_by_hand}

    def _write_time(self, student, path):
        submission = self.submission_of(student)
        work = driver.work_in_folder(self.name, path.parent)
        if copies := [upload for upload in submission.collected if upload.work == work]:
            self.log(f"Writing day {min(copies).day} to {path}")
            path.write_text(f"{lms_files.time_of(min(copies)):%Y-%m-%d %H:%M} UTC\n", encoding="utf-8")
            submission.timed.add(min(copies))
            submission.timed_by_hand.add(work)
            self.forget_finals(student)
