"""Read `tests/slow.txt`, which decides the tests that a plain `make test` leaves to the extended tier."""

from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest


class Rule(NamedTuple):
    path: Path  # a file or a folder
    name: str  # the beginning of a test's name, or an empty string for all tests
    is_slow: bool


@cache
def all_rules(root: Path) -> list[Rule]:
    file = root / "tests/slow.txt"
    rules = []
    for line in file.read_text(encoding="utf-8").splitlines() if file.exists() else ():
        if line and not line.startswith("#"):
            path, _, name = line.removeprefix("!").partition("::")
            rules.append(Rule(root / path, name, is_slow=not line.startswith("!")))
    return rules


@cache
def rules_for(root: Path, file: Path) -> list[Rule]:
    """Return the rules that concern a file, in order of precedence."""
    places = {file, *file.parents}
    return [rule for rule in reversed(all_rules(root)) if rule.path in places]


def is_slow(item: pytest.Item) -> bool:
    for rule in rules_for(item.config.rootpath, item.path):
        if item.name.startswith(rule.name):
            return rule.is_slow
    return item.get_closest_marker("slow") is not None


def lists_any_test(root: Path, file: Path) -> bool:
    return any(rule.is_slow for rule in rules_for(root, file))


def lists_every_test(root: Path, file: Path) -> bool:
    for rule in rules_for(root, file):
        if not rule.is_slow or not rule.name:
            return rule.is_slow
    return False
