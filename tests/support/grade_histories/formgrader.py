"""Send formgrader's handlers the requests that its page would send, without a server."""

import json
import sys
from contextlib import ExitStack, contextmanager
from functools import cache
from importlib import import_module
from logging import getLogger
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from nbgrader.api import Comment, Grade, Gradebook, MissingEntry
from tornado.web import HTTPError

from autograder.grading.plugins.formgrader_edits import HANDLERS, hold_outdated_edits
from grade_histories.assignment import work_in

PAGES = "nbgrader.server_extensions.formgrader.handlers"


@contextmanager
def running():
    """Load the handlers, with the changes that ds101 makes to them in formgrader's process."""
    with ExitStack() as stack:
        if HANDLERS not in sys.modules:  # While the module is loaded, opening any course applies those changes.
            stack.callback(sys.modules.pop, HANDLERS)
        handlers, pages = import_module(HANDLERS), import_module(PAGES)
        methods = [(handlers.GradeHandler, "put"), (handlers.CommentHandler, "put"), (pages.SubmissionHandler, "get")]
        for owner, name in [*methods, (Grade, "to_dict"), (Comment, "to_dict")]:
            stack.enter_context(patch.object(owner, name, getattr(owner, name)))
        stack.callback(_gradebook.cache_clear)
        hold_outdated_edits()
        yield


def get_grade(lab, student, question):
    """Return the fields that the page receives for a question, or None if the student has no submission there."""
    with _gradebook() as book:
        try:
            return book.find_grade(question, lab, lab, student).to_dict()
        except MissingEntry:
            return None


def shown_automatic(lab, question, student):
    """Return the automatic score that graders see, which is from the old tests until the next grading run."""
    work = work_in(Path("autograded", student, lab, f"{lab}.ipynb").read_text(encoding="utf-8"))
    if work.automatic(question, 0) == work.automatic(question, 1):
        return work.automatic(question, 0)
    return get_grade(lab, student, question)["auto_score"]


def get_comment(lab, student, question):
    with _gradebook() as book:
        return book.find_comment(question, lab, lab, student).to_dict()


def put_grade(fields):
    return _put(sys.modules[HANDLERS].GradeHandler, fields)


def put_comment(fields):
    return _put(sys.modules[HANDLERS].CommentHandler, fields)


def _put(handler, fields):
    """Send all fields, as the page does, and return them as the reply leaves them, or None after an error."""
    replies = []
    with _gradebook() as book:
        request = SimpleNamespace(
            gradebook=book,
            current_user="instructor",
            xsrf_token="",
            settings={"nbgrader_bad_setup": False},
            log=getLogger("ds101.grading"),
            get_json_body=lambda: fields,
            write=replies.append,
            clear=replies.clear,
        )
        try:
            handler.put(request, fields["id"])
        except HTTPError:
            return None
    return fields | json.loads("".join(replies))


@cache
def _gradebook():
    """Return the gradebook. A `with` block closes its connection, because a history may replace the file."""
    return Gradebook(f"sqlite:///{Path('gradebook.db').resolve()}", "ds101")
