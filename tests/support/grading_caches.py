"""Caches for work that a command does once or twice, but that the tests would repeat for each of their many courses.

The `ds101` and `nbgrader` commands that a test starts as processes run ds101's own code without them.
"""

import copy
import json
import os
import re
from dataclasses import replace
from functools import cache, partial
from hashlib import sha256
from pathlib import Path
from types import SimpleNamespace

import jsonschema
import nbgrader.api
from jinja2 import BytecodeCache, Environment
from nbconvert.exporters import templateexporter
from nbgrader.api import Base, Gradebook
from nbgrader.dbutil import ALEMBIC_DIR
from nbgrader.nbgraderformat import common
from sqlalchemy import Engine, MetaData, event, inspect, make_url
from sqlalchemy.orm import Mapper
from sqlalchemy.util import LRUCache

from autograder.course_folder import built_in_labs
from autograder.grading.assignments import bundle_leaks, source
from autograder.grading.gradebook import database, register
from autograder.grading.reports import pages
from autograder.notebooks import html

LAB = "lab01-framing"  # Most courses contain this lab.


@cache
def install_caches():
    """Install all caches, unless they are already installed."""
    install_library_caches()
    _reuse_released_form()
    _reuse_registration()
    _reuse_described_cells()
    _set_up_gradebooks_once()
    _reuse_sanitized_notebooks()
    _reuse_parsed_labs()
    _share_compiled_templates()
    bundle_leaks._lines = cache(bundle_leaks._lines)
    html.stylesheet = cache(html.stylesheet)


def install_library_caches():
    """Install the caches for nbgrader and SQLAlchemy, which replace nothing in ds101."""
    _share_compiled_statements()
    _list_tables_once()
    common.jsonschema = SimpleNamespace(validate=_validate)
    nbgrader.api.get_alembic_version = _schema_version


class SharedStatements:
    """A cache of compiled SQL for all engines. SQLAlchemy's keys begin with a dialect, and each engine has its own."""

    def __init__(self):
        self._statements = LRUCache(2000)

    def get(self, key):
        dialect, *statement = key
        return self._statements.get((type(dialect), *statement))

    def __setitem__(self, key, compiled):
        dialect, *statement = key
        self._statements[type(dialect), *statement] = compiled


def _share_compiled_statements():
    """Compile each statement once, although nbgrader creates an engine whenever it opens a gradebook."""
    statements = SharedStatements()
    event.listen(Engine, "engine_connect", lambda connection: connection.execution_options(compiled_cache=statements))
    Mapper._compiled_cache = statements  # A flush uses its mapper's cache, and not that of the connection.


class SharedTemplates(BytecodeCache):
    """A cache of compiled Jinja templates for all environments."""

    def __init__(self):
        self._code = {}

    def load_bytecode(self, bucket):
        bucket.code = self._code.get(self._key(bucket))

    def dump_bytecode(self, bucket):
        self._code[self._key(bucket)] = bucket.code

    def _key(self, bucket):
        # The code for a call depends on whether its filter takes the context, and a course replaces some filters.
        filters = bucket.environment.filters
        return bucket.key, bucket.checksum, tuple(name for name in filters if hasattr(filters[name], "jinja_pass_arg"))


def _share_compiled_templates():
    """Compile each template once, although every command that writes a page creates its own environment."""
    for module in (pages, templateexporter):
        module.Environment = partial(Environment, bytecode_cache=SharedTemplates())


def _list_tables_once():
    """Find the missing tables with one query. Opening a gradebook would otherwise make a query for each table."""
    create_all = MetaData.create_all

    def create_missing(metadata, bind, *arguments, **options):
        if not metadata.tables.keys() <= set(inspect(bind).get_table_names()):
            create_all(metadata, bind, *arguments, **options)

    MetaData.create_all = create_missing


def _reuse_released_form():
    """Generate each source notebook once for each configuration, and copy it from then on."""
    load, templates = source._load, {}

    def load_or_copy(course, lab, name, files, db_url):
        notebook = course.folder("source") / lab / f"{name}.ipynb"
        if files or not notebook.is_file() or not (lab == name == LAB or _is_self_contained(course, notebook)):
            return load(course, lab, name, files, db_url)
        key = (lab, name, notebook.read_bytes(), _settings(course))
        file = _file_of(db_url)
        if key not in templates:
            templates[key] = (load(course, lab, name, files, db_url), file.read_bytes())
        template, tables = templates[key]
        file.write_bytes(tables)
        loaded = replace(
            template,
            course=course,
            notebook=copy.deepcopy(template.notebook),
            released=copy.deepcopy(template.released),
            files=files,
            db_url=db_url,
            labs=tuple(course.labs()),
        )
        source._check_points(loaded)  # This depends on the lab's properties, which a test may have changed.
        return loaded

    source._load = load_or_copy


def _is_self_contained(course, notebook):
    """Return whether a notebook's released form depends on no other file, such as a header or a lab's properties."""
    names_other_files = course.config.get("IncludeHeaderFooter") or course.setting("points", None)
    return not (names_other_files or re.search(rb"check\(|AUTOTEST", notebook.read_bytes()))


def _reuse_registration():
    """Add the lab to an SQLite gradebook that lacks it by copying the rows of the source's own gradebook."""
    register_lab = source.Source.register

    def register_or_copy(lab, db_url):
        is_common = lab.lab == lab.notebook_name == LAB and not lab.files and _file_of(db_url).is_file()
        if not (is_common and _copy_new_lab(lab, db_url)):
            register_lab(lab, db_url)

    source.Source.register = register_or_copy


def _copy_new_lab(lab, db_url):
    """Copy a lab's rows unless the gradebook already has the lab, and return whether they were copied."""
    with Gradebook(db_url, lab.course.course_id) as book, Gradebook(lab.db_url, lab.course.course_id) as original:
        if any(assignment.name == lab.lab for assignment in book.assignments):
            return False
        for table in Base.metadata.sorted_tables:
            if table.name != "course" and (rows := original.db.execute(table.select()).mappings().all()):
                book.db.execute(table.insert(), rows)
        book.db.commit()
    return True


def _reuse_described_cells():
    """Read the cells of each distinct source gradebook once. Every check for stale grades needs them."""
    read, cells = register._current_cells, {}

    def read_once(lab):
        if (key := sha256(_file_of(lab.db_url).read_bytes()).digest()) not in cells:
            cells[key] = read(lab)
        return cells[key]

    register._current_cells = read_once


def _set_up_gradebooks_once():
    """Let nbgrader check a gradebook's tables again only if its size has changed. A command opens it many times."""
    set_up, checked = database._NbgraderBook, set()

    def state_of(db_url, course_id):
        file = _file_of(db_url)
        return (db_url, course_id, file.stat().st_size) if os.path.isfile(file) else None

    def set_up_once(*arguments):
        if state_of(*arguments) in checked:
            return SimpleNamespace(close=lambda: None)
        book = set_up(*arguments)
        if state := state_of(*arguments):
            checked.add(state)
        return book

    database._NbgraderBook = set_up_once


def _reuse_sanitized_notebooks():
    """Run nbgrader's preprocessors once on each distinct submission. They make several queries for every cell."""
    sanitize, notebooks = source.Source.sanitize, LRUCache(100)

    def sanitize_or_copy(lab, notebook):
        key = (lab.key, json.dumps([lab.notebook, lab.released, notebook]), _settings(lab.course))
        if key not in notebooks:
            notebooks[key] = sanitize(lab, notebook)
        return copy.deepcopy(notebooks[key])

    source.Source.sanitize = sanitize_or_copy


def _reuse_parsed_labs():
    """Parse each version of a lab once, although opening a course folder compares all labs with their originals."""
    parse, parsed = built_in_labs._essence, {}

    def parse_once(path):
        if (key := (path.name, path.read_bytes())) not in parsed:
            parsed[key] = parse(path)
        return parsed[key]

    built_in_labs._essence = parse_once


def _file_of(db_url):
    return Path(make_url(db_url).database or "")


def _settings(course):
    """Describe a course's configuration, without its location and the empty sections that a lookup creates."""
    sections = {name: values for name, values in course.config.items() if values}
    sections["Ds101"] = course.setting("points", None)  # No other setting of ds101 affects a notebook.
    return repr(sections).replace(str(course.root), "")


@cache
def _schema_version():
    """Return the newest version of the gradebook's schema. nbgrader starts `alembic` for this, which takes seconds."""
    from alembic.script import ScriptDirectory

    return ScriptDirectory(ALEMBIC_DIR).get_current_head()


def _validate(metadata, schema):
    """Validate a cell's metadata. Unlike `jsonschema.validate`, do not check the schema itself for every valid cell."""
    if not _validator(json.dumps(schema)).is_valid(metadata):
        jsonschema.validate(metadata, schema)


@cache
def _validator(schema):
    parsed = json.loads(schema)
    return jsonschema.validators.validator_for(parsed)(parsed)
