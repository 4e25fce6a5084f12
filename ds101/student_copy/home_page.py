"""The home page, in Markdown: the student's path and progress, the due dates, and how to submit a lab.

The page is never written to disk. The server generates it whenever JupyterLab reads it (see `student_copy/server.py`),
and `workbench/src/home.ts` reads it again whenever it is shown.
"""

import os
import posixpath
import re
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from urllib.parse import quote

from ds101.checking.loading.source_cells import files_needed_by
from ds101.course_map import heading_fragment
from ds101.reports.standing import folder_advice
from ds101.student_copy.paths import AFTERNOON, DATES_FILE, FULL, PATH_NAMES, Journey, read_journey
from ds101.student_copy.place import place_in
from ds101.student_copy.progress import Part

PATH_URL = "ds101/path"
# JupyterLab does not find a heading's own anchor if it is not yet rendered, or if it has a "·".
CELL_FRAGMENT = "#cell-id="
DUE_DATE = re.compile(r"- \*\*(.+?)\*\*: (.*)")
BUTTON_STYLE = "display: inline-block; padding: 12px 20px; border-radius: 6px; background-color: #1565c0; color: white"
ASSIGNMENT_LIST = "*Nbgrader → Assignment List*"
GUIDES = ("docs/students.md", "README.md")  # A bundle has the student guide in its README.
PUZZLE_CHAPTERS = ("04", "07", "08", "09")
GUIDE_SECTION = "Submitting a lab"


def page_name(folder: Path) -> str:
    """Return the home page's name, which is `Home.md` unless the student has a file of that name."""
    names = ("Home.md" if number == 1 else f"Home-{number}.md" for number in count(1))
    return next(name for name in names if not os.path.lexists(folder / name))


def page_url(folder: Path) -> str:
    """Return the address at which JupyterLab opens the home page, relative to the server's base URL."""
    return f"/lab/tree/{page_name(folder)}"


def home_page(folder: Path, chapters: str, base_url: str = "/", *, on_hub: bool = False) -> str:
    """Return the text of the home page.

    Args:
        folder: The student's course folder.
        chapters: The name of the subfolder that holds the student's chapters.
        base_url: The base URL of the Jupyter server, with a slash at its end.
        on_hub: Whether the student fetches and submits labs on a JupyterHub.
    """
    journey = read_journey(folder, chapters)
    blocks = [
        "# Distributed systems: your course",
        *(f"> **Warning:** {_with_code(part.damage)}" for part in journey.paths[FULL] if part.damage),
        *_continue_links(journey, folder),
        journey.summary,
        *_puzzles(journey, folder),
        *_glossary_link(folder, chapters),
        *_path_choice(journey, base_url),
        *_due_dates(journey, folder),
        "## Your progress",
        _table(journey, journey.parts, folder),
        f"A {'stop or ' * (journey.path == AFTERNOON)}chapter is complete once you have run its cells and solved its "
        "exercises, except for those in optional sections. "
        "A lab's points come from its latest checks, and do not include your written answers. "
        "A lab is complete once it has full points and you have replaced every *YOUR ANSWER HERE*.",
    ]
    if on_hub:
        blocks.append(f"A lab appears on this page after you fetch it from {ASSIGNMENT_LIST} in the menu.")
    if journey.other_parts:
        blocks += ["### The rest of the course", _table(journey, journey.other_parts, folder)]
    blocks += ["## How to submit a lab", *_submission(folder, on_hub)]
    if not on_hub and not (folder / DATES_FILE).exists():
        blocks += ["## Studying alone", _studying_alone(folder)]
    return "\n\n".join(blocks) + "\n"


def _continue_links(journey: Journey, folder: Path) -> Iterator[str]:
    part, upcoming, path = journey.current, journey.upcoming, PATH_NAMES[journey.path]
    if not upcoming:
        yield f"**You have completed {path}.**" if journey.parts else "There are no notebooks yet."
    if part and part.missing:
        yield f"**{_as_text(_label(part))}:** {part.missing}"
    elif part:
        yield _button(part, journey, folder)
    if upcoming and upcoming != part:
        yield f"Next on {path}: {_link(_label(upcoming), upcoming, journey, folder)}."


def _button(part: Part, journey: Journey, folder: Path) -> str:
    verb = "Continue with" if any(other.saved_at for other in journey.paths[FULL]) else "Start with"
    name, address = _label(part), _address(part, journey, folder)
    if CELL_FRAGMENT not in address and (part.is_partly_read or part.start):
        name = f"the rest of {name}" if part.is_partly_read else f'{name}, from "{part.start}"'
    return f'<p><a href="{address}" style="{BUTTON_STYLE}"><big><b>{verb} {_as_text(name)} →</b></big></a></p>'


def _puzzles(journey: Journey, folder: Path) -> Iterator[str]:
    """Point a student who has finished their path to the chapters with puzzles."""
    chapters = [part for part in journey.paths[FULL] if part.name in PUZZLE_CHAPTERS]
    if chapters and not journey.upcoming:
        links = ", ".join(_link(part.title, part, journey, folder) for part in chapters)
        yield f"These chapters have **puzzles**, in which you play the network and break a protocol: {links}."


def _glossary_link(folder: Path, chapters: str) -> Iterator[str]:
    page = f"{chapters}/glossary.md"
    if (folder / page).is_file():  # A bundle from an earlier release has none.
        yield f"The [glossary]({page}) defines the terms of the course."


def _path_choice(journey: Journey, base_url: str) -> Iterator[str]:
    if len(journey.paths) == 1:
        return
    yield "## Your path"
    for path, name in PATH_NAMES.items():
        if path not in journey.paths:
            continue
        description = journey.description(path)
        if path == journey.path:
            yield f"- **{description} You are on this path.**"
        else:
            url = quote(f"{base_url}{PATH_URL}/{path}", safe="/%@")
            yield f'- {description} <a href="{url}" target="_self">Switch to {name}</a>.'
    yield "You can switch at any time, because your work counts on every path."


def _due_dates(journey: Journey, folder: Path) -> Iterator[str]:
    """Yield the instructor's due dates, which apply whichever path the student has chosen."""
    try:
        lines = (folder / DATES_FILE).read_text(encoding="utf-8-sig", errors="replace").splitlines()
    except OSError:
        return
    yield "## Due dates"
    for line in filter(None, map(DUE_DATE.fullmatch, lines)):
        unit = journey.units.get(line[1].partition("-")[0])
        lab = f"{unit.title} ({unit.short})" if unit else line[1]
        yield f"- **{_as_text(lab)}**: {_as_text(line[2])}"
    yield _as_text(" ".join(line for line in lines if line != "# Due dates" and not DUE_DATE.fullmatch(line)))


def _table(journey: Journey, parts: list[Part], folder: Path) -> str:
    rows = ["| Status | Chapter or lab | Estimated time | Progress |", "|:--|:--|:--|:--|"]
    for part in parts:
        if part.is_done:
            status = "✓ Complete"
        elif part.damage or part.missing:
            status = "Damaged" if part.damage else "Missing"
        else:
            status = "Started" if part.saved_at or part.note else ""
        link = _link(_label(part), part, journey, folder)
        if part.stop and part.stop.extent:
            link += f", {_as_text(part.stop.extent)}"
        estimated = part.stop or journey.units.get(part.name)
        duration = estimated.duration if estimated else ""
        detail = part.detail if part.saved_at or part.unit == "points" or not part.total else ""
        if not (part.missing or part.name.isdecimal()) and (part.saved_at or part.is_copy or part.note):
            detail = f"{part.detail}. {_files_to_submit(part.file, folder)}"
        if part.note:
            detail += f"<br>**{_with_code(part.note)}**"
        rows.append(f"| {status} | {link} | {duration} | {detail} |")
    return "\n".join(rows)


def _files_to_submit(notebook: Path, folder: Path) -> str:
    own_files = files_needed_by(notebook)
    location = notebook.parent.relative_to(folder).as_posix()
    files = [posixpath.normpath(f"{location}/{name}") for name in (notebook.name, *own_files)]
    shown = ", ".join(f"`{file}`" if re.fullmatch(r"[\w ./()-]+", file) else _as_text(file) for file in files)
    if not own_files:
        return f"File to submit: {shown}"
    return f"Files to submit: {shown}. {folder_advice(own_files)}".strip()


def _submission(folder: Path, on_hub: bool) -> Iterator[str]:
    yield (
        "Grading starts a new kernel, which has no names from cells that you deleted or edited. To confirm your points "
        "first, choose *Kernel → Restart Kernel and Run All Cells*, or save the notebook and run `ds101 check` with "
        "the lab's name, as in `ds101 check lab01`. If the panel beside your code says that its search for bugs is not "
        "finished, wait for it, because a restart ends it."
    )
    preparation = "Answer the lab's questions, and save the notebook."
    if on_hub or os.environ.get("DS101_EXCHANGE"):
        preparation += " If the table names a copy, move the original away, and give the copy its name and place."
    if on_hub:
        yield (
            f"{preparation} Then open {ASSIGNMENT_LIST} in the menu, and click **Submit** next to the lab. "
            "You can submit again, and the last submission counts. After grading, fetch your feedback there too."
        )
        return
    guide = _guide_link(folder)
    if os.environ.get("DS101_EXCHANGE"):
        yield (
            f"{preparation} Then open a terminal (*File → New → Terminal*), and run `nbgrader submit` with the name of "
            "the lab's folder, as in `nbgrader submit lab01-framing`. You can submit again, and the last submission "
            f"counts. For the setup and for feedback, see {guide}."
        )
    else:
        yield (
            f"{preparation} The table above names the notebook that has your work, and any other files that it needs. "
            "If you are taking a class, send all of them to your instructor. "
            f"If your class uses `nbgrader submit`, see {guide}."
        )


def _studying_alone(folder: Path) -> str:
    guide = _guide_link(folder, "Studying alone")
    text = f"Without a class, there is nothing to submit. If you are stuck after a task's last hint, see {guide}."
    if (folder / "solutions").is_dir():
        text += " The folder `solutions` has each lab's reference solution and model answers."
    return text


def _guide_link(folder: Path, section: str = GUIDE_SECTION) -> str:
    guide = next((name for name in GUIDES if (folder / name).is_file()), None)
    if guide is None:  # A hub, or a package built from a bundle, has no guide.
        return f'"{section}" in the student guide, which is `{GUIDES[0]}` in the repository of ds101'
    return f"[{section}]({guide}#{section.replace(' ', '-')}) in the student guide"


def _label(part: Part) -> str:
    return f"Chapter {part.name}: {part.title}" if part.name.isdecimal() else f"{part.title} ({part.name})"


def _link(text: str, part: Part, journey: Journey, folder: Path) -> str:
    return _as_text(text) if part.missing else f"[{_as_text(text)}]({_address(part, journey, folder)})"


def _address(part: Part, journey: Journey, folder: Path) -> str:
    """Return the address of the place at which the student continues a part."""
    cell = place_in(part, journey)
    fragment = CELL_FRAGMENT + quote(cell, errors="replace") if cell else heading_fragment(part.start)
    return quote(part.file.relative_to(folder).as_posix(), errors="replace") + fragment


def _with_code(message: str) -> str:
    return re.sub(r"&#96;(.*?)&#96;", r"<code>\1</code>", _as_text(message))


def _as_text(text: str) -> str:
    """Escape a text so that it is displayed as it is, and not as Markdown, HTML or a formula."""

    def escape(match: re.Match[str]) -> str:
        entity = f"&#{ord(match[0])};"
        # MathJax reads the rendered page, but it does not look for a formula across elements.
        return f"<span>{entity}</span>" if match[0] in "$\\" else entity

    return re.sub(r"[^\w ,]|_", escape, " ".join(text.split()))
