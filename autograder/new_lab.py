"""`ds101 new-lab`: create a small working lab in the instructor's own folder."""

import re
from collections.abc import Iterator
from importlib import invalidate_caches
from pathlib import Path
from string import Template

from autograder.builder.sources import sources
from autograder.course_folder.building import build_notebooks
from ds101.errors import Mistake
from ds101.labs import own_labs

TEMPLATES = Path(__file__).with_name("lab_template")
MODULES = ("__init__", "given", "scenarios", "stages", "properties", "ladder", "lab")
NAME = re.compile(r"(?:lab(?P<number>[0-9]+)-)?(?P<words>[a-z]+(?:-[a-z]+)*)")
MAX_NAME_LENGTH = 40


def create_lab(root: Path, name: str) -> Iterator[Path]:
    """Write a lab's sources, build its notebooks, and yield the path of each new file.

    Raises:
        Mistake: If the name is not valid or is already in use.
    """
    lab, words = _choose_name(root, name)
    targets = {
        **{module: root / own_labs.SPECIFICATIONS / lab / f"{module}.py" for module in MODULES},
        "solution": root / own_labs.SOLUTIONS / f"{lab}_{words.replace('-', '_')}.py",
        "mutants": root / own_labs.MUTANTS / lab / "__init__.py",
    }
    for template, path in targets.items():
        text = Template((TEMPLATES / f"{template}.py.txt").read_text(encoding="utf-8"))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text.substitute(lab=lab, title=words.replace("-", " ").capitalize()), encoding="utf-8")
        yield path
    invalidate_caches()
    yield from build_notebooks(root, [lab])


def _choose_name(root: Path, name: str) -> tuple[str, str]:
    """Return the lab's short name, such as "lab50", and the words that follow it in the full name."""
    match = NAME.fullmatch(re.sub(r"[\s_]+", "-", name.strip().lower()))
    if match is None or len(name) > MAX_NAME_LENGTH:
        raise Mistake(
            f"{name[: MAX_NAME_LENGTH + 1]!r} is not a valid name for a lab. Use up to {MAX_NAME_LENGTH} letters from "
            "a to z and hyphens, as in ticket-office. To choose the number too, write lab60-ticket-office."
        )
    for source in sources(root):
        if source.text.is_relative_to(root / own_labs.SOLUTIONS) and source.name[6:] == match["words"]:
            raise Mistake(f"{source.name} already exists, in {source.text.relative_to(root)}. Choose another name.")
    folders = ("ds101/labs", "solutions", "labs", own_labs.SPECIFICATIONS, own_labs.SOLUTIONS, own_labs.MUTANTS)
    used = {path.name[:5] for folder in folders for path in (root / folder).glob("lab[0-9][0-9]*")}
    free = [number for number in own_labs.NUMBERS if f"lab{number}" not in used]
    if not free:
        raise Mistake("All lab numbers from 50 to 99 are in use. Remove a lab from my-labs first.")
    number = int(match["number"] or free[0])
    if number not in free:
        problem = "is already in use" if number in own_labs.NUMBERS else "is not one of the numbers 50 to 99"
        raise Mistake(f"lab{match['number']} {problem}. The next free number for your own labs is lab{free[0]}.")
    return f"lab{number}", match["words"]
