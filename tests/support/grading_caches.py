"""Caches for work that a command does once or twice, but that the tests would repeat for each of their many courses.

The `ds101` and `nbgrader` commands that a test starts as processes run without them.
"""

import copy
import json
from dataclasses import replace
from functools import cache
from pathlib import Path
from types import SimpleNamespace

import jsonschema
import nbgrader.api
from nbgrader.dbutil import ALEMBIC_DIR
from nbgrader.nbgraderformat import common
from sqlalchemy import Engine, MetaData, event, inspect, make_url
from sqlalchemy.util import LRUCache

from autograder.course_folder import built_in_labs
from autograder.grading.assignments import bundle_leaks, source


def install_caches(lab):
    """Install all caches. `lab` is the lab that most courses contain."""
    _share_compiled_statements()
    _list_tables_once()
    _reuse_released_form(lab)
    _reuse_registration(lab)
    _reuse_parsed_labs()
    bundle_leaks._lines = cache(bundle_leaks._lines)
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


def _list_tables_once():
    """Find the missing tables with one query. Opening a gradebook would otherwise make a query for each table."""
    create_all = MetaData.create_all

    def create_missing(metadata, bind, *arguments, **options):
        if not metadata.tables.keys() <= set(inspect(bind).get_table_names()):
            create_all(metadata, bind, *arguments, **options)

    MetaData.create_all = create_missing


def _reuse_released_form(common_lab):
    """Generate the lab once for each source notebook and configuration, and copy it from then on."""
    load, templates = source._load, {}

    def load_or_copy(course, lab, name, files, db_url):
        notebook = course.folder("source") / lab / f"{name}.ipynb"
        if (lab, name) != (common_lab, common_lab) or files or not notebook.is_file():
            return load(course, lab, name, files, db_url)
        key = (notebook.read_bytes(), _settings(course))
        database = Path(make_url(db_url).database)
        if key not in templates:
            templates[key] = (load(course, lab, name, files, db_url), database.read_bytes())
        template, tables = templates[key]
        database.write_bytes(tables)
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


def _reuse_registration(common_lab):
    """Add the lab once to each distinct SQLite gradebook, and copy the resulting file from then on."""
    register, gradebooks = source.Source.register, {}

    def register_or_copy(lab, db_url):
        database = Path(make_url(db_url).database or "")
        if (lab.lab, lab.notebook_name) != (common_lab, common_lab) or lab.files or not database.is_file():
            register(lab, db_url)
        elif (key := (json.dumps(lab.notebook), _settings(lab.course), database.read_bytes())) in gradebooks:
            database.write_bytes(gradebooks[key])
        else:
            register(lab, db_url)
            gradebooks[key] = database.read_bytes()

    source.Source.register = register_or_copy


def _reuse_parsed_labs():
    """Parse each version of a lab once, although opening a course folder compares all labs with their originals."""
    parse, parsed = built_in_labs._essence, {}

    def parse_once(path):
        if (key := (path.name, path.read_bytes())) not in parsed:
            parsed[key] = parse(path)
        return parsed[key]

    built_in_labs._essence = parse_once


def _settings(course):
    """Describe a course's configuration, without its location and the empty sections that a lookup creates."""
    sections = {name: values for name, values in course.config.items() if values}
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
