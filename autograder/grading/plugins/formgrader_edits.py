"""Keep a formgrader tab from saving over work, points or comments that have changed since it was opened.

A tab sends a grade or a comment back with all the fields that it last received, so extra fields can say what it shows.
"""

import json
import sys
from collections.abc import Callable
from secrets import token_hex
from typing import Any

from nbgrader.api import Comment, Grade
from sqlalchemy.orm import object_session
lazy from tornado import web

lazy from autograder.grading.gradebook.judgments import work_under

SHOWN, TAB = "ds101_shown", "ds101_tab"
COMPARED = ("manual_score", "extra_credit", "auto_score", "max_score", "needs_manual_grade", "manual_comment")
HANDLERS = "nbgrader.server_extensions.formgrader.apihandlers"
PAGES = "nbgrader.server_extensions.formgrader.handlers"
# Formgrader itself shows nothing if a save fails, and its link to the next submission does not wait for the reply.
NOTICE = """
<div id="ds101-not-saved" class="alert alert-danger navbar-fixed-bottom text-center" role="alert" hidden>
  <b>Your entry was not saved.</b> The submission or its grade may have changed since you opened this page.
  Copy any text that you want to keep, and reload the page.
</div>
<script>
$(document).ajaxError(() => {
  $("#ds101-not-saved").show();
  window.onbeforeunload = (event) => event.preventDefault();
});
$("nav a[href]").click((event) => {
  if ($.active) {
    event.preventDefault();
    $(document).one("ajaxStop", () => location.assign(event.currentTarget.href));
  }
});
</script>
"""

# What each tab's last save left in its row. A tab may save again before the reply to that one arrives.
_last_saved: dict[str, dict[str, Any]] = {}


def hold_outdated_edits() -> None:
    """Change formgrader's handlers of grades and comments, if this process runs formgrader."""
    api = sys.modules.get(HANDLERS)
    if not api or api.GradeHandler.put.__module__ == __name__:  # Formgrader reloads its configuration.
        return
    for model, handler in ((Grade, api.GradeHandler), (Comment, api.CommentHandler)):
        model.to_dict = _with_state(model.to_dict)
        handler.put = _guarded(handler.put, model)
    page = sys.modules[PAGES].SubmissionHandler
    page.get = _with_notice(page.get)


def _with_state(nbgrader_to_dict: Callable[[Any], dict[str, Any]]) -> Callable[[Any], dict[str, Any]]:
    def to_dict(row: Grade | Comment) -> dict[str, Any]:
        session = object_session(row)
        assert session is not None
        session.refresh(row)  # Formgrader's session outlives the commands that change its rows.
        fields = nbgrader_to_dict(row)
        state = {name: fields.get(name) for name in COMPARED} | {"work": work_under(session, row)}
        return fields | {SHOWN: state, TAB: token_hex()}

    return to_dict


def _guarded(nbgrader_put: Callable[[Any, str], None], model: type[Grade | Comment]) -> Callable[..., Any]:
    @web.authenticated
    def put(self: Any, row_id: str) -> None:
        row, sent = self.gradebook.db.get(model, row_id), self.get_json_body()
        if row is None or SHOWN not in sent:  # Scripts can use this API too.
            nbgrader_put(self, row_id)
            return
        current = row.to_dict()[SHOWN]
        is_outdated = current not in (sent[SHOWN], _last_saved.get(sent[TAB]))
        if is_outdated:
            if not _changes_only_extra_credit(sent, current):
                raise web.HTTPError(409, "This tab shows an outdated submission or grade. Reload it.")
            self.get_json_body = lambda: sent | {"manual_score": row.manual_score}
        nbgrader_put(self, row_id)
        saved = row.to_dict() | {TAB: sent[TAB]}
        if not is_outdated:
            _last_saved[sent[TAB]] = saved[SHOWN]
        self.clear()
        self.write(json.dumps(saved))

    return put


def _changes_only_extra_credit(sent: dict[str, Any], current: dict[str, Any]) -> bool:
    """Return whether an outdated tab's save can be combined with the current points, without ending a hold."""
    shown, points = sent[SHOWN], sent.get("manual_score")
    has_same_points = (points if points is None else float(points)) == shown["manual_score"]  # A tab sends strings.
    has_new_credit = float(sent.get("extra_credit") or 0) != (shown["extra_credit"] or 0)
    return has_same_points and has_new_credit and current["work"] == shown["work"] and not current["needs_manual_grade"]


def _with_notice(nbgrader_get: Callable[[Any, str], None]) -> Callable[..., Any]:
    def get(self: Any, submission_id: str) -> None:
        nbgrader_get(self, submission_id)
        if self.get_status() == 200:
            self.write(NOTICE)

    return get
