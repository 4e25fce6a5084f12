"""The outline of the course on the site, in which each lab is listed under its chapter."""

from pathlib import Path

from ds101.course_map import Unit, course_map

ROOT = Path(__file__).parents[2]


def outline() -> dict[Unit, list[Unit]]:
    """Return the chapters in order, each with its labs.

    A lab belongs to the latest chapter that it requires directly. If it requires none, it joins the entry before it.
    """
    chapters: dict[Unit, list[Unit]] = {}
    latest: list[Unit] = []
    for unit in course_map(ROOT).values():
        if unit.is_lab and chapters:
            required = [labs for chapter, labs in chapters.items() if chapter.short in unit.prerequisites]
            latest = required[-1] if required else latest
            latest.append(unit)
        else:
            latest = chapters[unit] = []
    return chapters
