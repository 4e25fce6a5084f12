"""An instructor's own course folder, which uses the installed material and tracks only the instructor's files.

There are three kinds of courses. A *course folder*, which `ds101 init` creates, is recognized by its
`ds101-course.json`. It has a clone's layout, but the built-in material stays in the installed package, except for
working copies of the labs. A *clone* is recognized by the repository's own `nbgrader_config.py`, and the material is
part of it. An *ordinary nbgrader course* has any other `nbgrader_config.py`, or notebooks in its source folder, and
does not use the material.

- command.py         `ds101 init` and `ds101 status`, and the upgrade report before any other command
- creation.py        creates a course from the files in template/
- configuration.py   the entry point of the folder's nbgrader configuration file
- record.py          `ds101-course.json`, which marks a course folder and records the newest release used
- last_used.py       the release that each user last ran in the folder, from which an upgrade is noticed
- status.py          the report of `ds101 status` and of an upgrade; lab_status.py describes the labs and grades in it
- tracked_deadlines.py   copies the class's deadlines into the file that git tracks
- snapshot.py        consistent copies of a SQLite gradebook
- moving.py          `ds101 init --from`, which copies a course out of a clone
- clone.py           the release, the settings and the instructor's files of a clone
- clone_edits.py     the instructor's edits to ds101's own files in a clone, and what replaces them
- built_in_labs.py   keeps the working copies of the built-in labs, which nbgrader needs, up to date
- editing_commands.py   `ds101 copy` and `ds101 notebooks`
- originals.py       the built-in chapters, labs and decks that a course can copy
- copies.py          makes copies, reports those with a newer original, and cleans up after deleted ones
- building.py        builds the notebooks whose text sources belong to the instructor
- backups.py         saves an edited file before it is replaced or removed
- merged.py          combines the installed material and the instructor's files in a temporary folder
"""
