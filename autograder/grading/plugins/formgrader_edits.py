"""Hold the points that are entered in a formgrader tab which still shows another version of the work.

A tab sends a grade back with all the fields that it received, so an extra field can name the work that it shows.
"""

import json
import sys
from typing import Any

from nbgrader.api import Grade
from sqlalchemy.orm import object_session

lazy from autograder.grading.gradebook.judgments import work_under

FIELD = "ds101_work"
HANDLERS = "nbgrader.server_extensions.formgrader.apihandlers"


def hold_outdated_edits() -> None:
    """Change formgrader's handler of grades, if this process runs formgrader."""
    handler = getattr(sys.modules.get(HANDLERS), "GradeHandler", None)
    if handler is None or handler.put.__module__ == __name__:  # Formgrader reloads its configuration.
        return
    nbgrader_put, nbgrader_to_dict = handler.put, Grade.to_dict

    def to_dict(grade: Grade) -> dict[str, Any]:
        session = object_session(grade)
        assert session is not None
        return {**nbgrader_to_dict(grade), FIELD: work_under(session, grade)}

    def put(self: Any, grade_id: str) -> None:
        nbgrader_put(self, grade_id)
        grade = self.gradebook.find_grade_by_id(grade_id)
        current = grade.to_dict()[FIELD]
        shown = self.get_json_body().get(FIELD, current)
        if shown != current:
            self.log.warning("The submission of %s has changed. Reload its page to grade it.", grade.student.id)
            grade.needs_manual_grade = True
            self.gradebook.db.commit()
            self.clear()
            self.write(json.dumps(grade.to_dict() | {FIELD: shown}))  # The tab stays outdated until it is reloaded.

    handler.put, Grade.to_dict = put, to_dict
