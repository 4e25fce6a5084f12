"""The modules that `docs/api.md` lists as supported."""

import re
from collections.abc import Iterator

from paths import ROOT

PAGE = (ROOT / "docs/api.md").read_text(encoding="utf-8")
# An entry is a table row or a list item that begins with one or more module names.
ENTRIES = re.findall(r"^[|-] ((?:`[\w.*]+`(?:, )?)+)(.*)", PAGE, re.MULTILINE)
# The description of each module, by its name. `NN` in a name stands for a lab's number, and `*` for any module.
SUPPORTED = {pattern: description for names, description in ENTRIES for pattern in re.findall(r"`(.+?)`", names)}


def is_supported(module: str) -> bool:
    patterns = (re.escape(name).replace("NN", r"\d\d").replace(r"\*", r"\w+") for name in SUPPORTED)
    return any(re.fullmatch(pattern, module) for pattern in patterns)


def modules_matching(pattern: str) -> Iterator[str]:
    """Yield the names of the modules that match a name from the page and have a source file."""
    path = pattern.replace(".", "/").replace("NN", "[0-9][0-9]")
    if not path.islower():  # On macOS and Windows, the class `Trace` would match trace.py.
        return
    modules = [file.with_suffix("") for file in ROOT.glob(f"{path}.py") if not file.name.startswith("_")]
    packages = [file.parent for file in ROOT.glob(f"{path}/__init__.py")]
    for found in sorted([*modules, *packages]):
        yield ".".join(found.relative_to(ROOT).parts)


def exists(pattern: str) -> bool:
    return any(modules_matching(pattern))
