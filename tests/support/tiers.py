"""A pytest plugin that assigns each test to a tier and selects tiers, samples and shards.

docs/recipes.md describes the tiers.
"""

import argparse
import gc
import re
from collections import defaultdict
from collections.abc import Generator, Iterable
from functools import cache
from pathlib import Path
from random import Random

import pytest
import slow_list

MARKERS = {
    "cluster": "starts real node processes",
    "grading": "runs nbgrader",
    "notebook": "runs notebooks in separate kernels",
    "realtime": "depends on real time, so it runs when no other test does",
    "sandbox": "needs bubblewrap and may briefly use a lot of memory",
    "slow": "takes a second or more, so `make test` runs it only with AREA or LAB",
    "subprocess": "starts any other process",
    "browser": "drives a real Chromium",
    "extended": "is expensive, or needs the network or root, so `make test` leaves it to `make test-all`",
    "soak": "is a long repetition that runs only with --soak",
    "in_make_test(*cases)": "repeats for many cases, and `make test` leaves all but these to the extended tier",
    "in_ci(*cases)": "repeats for many cases, and CI leaves all but these to the soak tests",
    "sample(cases)": "has this many of its cases in the sample that `make soak` runs",
}
# A test belongs to the first tier for which it has a marker. A test without these markers is standard.
TIER_MARKERS = {
    "soak": ("soak",),
    "extended": ("browser", "extended"),
}
# These markers name a fixed part of a test's cases. The other cases belong to the given tier.
TIERS_OF_OTHER_CASES = {"in_ci": "soak", "in_make_test": "extended"}
DEFAULT_TIERS = ("standard", "extended")
# A run of only such tests does not import the files that never mention their markers.
EXTENDED_MARKERS = (*TIER_MARKERS["extended"], "in_make_test", "slow")
RARE_MARKERS = ("realtime", *EXTENDED_MARKERS)
MARKS_WHOLE_FILE = re.compile(r"^pytestmark = (\[[^]]*)?pytest\.mark\.(browser|extended)\b", re.MULTILINE)
SOAK_FIXTURES = frozenset({"count", "soak_seed"})
GC_THRESHOLD = 20_000  # Long traces are many small objects that stay alive, so frequent collections free little.
SAMPLED_CASES = 2  # The number of a test's cases in a sample, unless the test has the marker `sample` or `in_ci`.
SOAK_TIMEOUT = 7200  # seconds


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", action="append", choices=DEFAULT_TIERS, help="run only this tier; may be repeated")
    parser.addoption("--slow", action="store_true", help="count the slow tests as standard, as --area and --lab do")
    parser.addoption("--soak", action="store_true", help="add the soak tests, and use the full repetition counts")
    parser.addoption("--sample", action="store_true", help="with --soak, run only a sample of the cases of each test")
    parser.addoption("--seed", type=int, default=1, help="the seed of the sample and of the soak tests' trials")
    parser.addoption("--shard", type=parse_shard, metavar="K/N", help="run only the Kth of N equal parts of the tests")


def parse_shard(text: str) -> tuple[int, int]:
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(f"expected K/N with K between 1 and N, such as 2/8, but got {text!r}")
    return int(match[1]), int(match[2])


def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("--sample") and not config.getoption("--soak"):
        raise pytest.UsageError("--sample needs --soak.")
    for name, description in MARKERS.items():
        config.addinivalue_line("markers", f"{name}: {description}")


def tier_of(item: pytest.Item) -> str:
    if isinstance(item, pytest.DoctestItem):
        return "standard"  # A doctest cannot have markers.
    names = {marker.name for marker in item.iter_markers()}
    names.update(tier for name, tier in TIERS_OF_OTHER_CASES.items() if is_left_out_by(name, item))
    if not keeps_slow_tests(item.config) and slow_list.is_slow(item):
        names.add("extended")
    return next((tier for tier, markers in TIER_MARKERS.items() if names.intersection(markers)), "standard")


def keeps_slow_tests(config: pytest.Config) -> bool:
    return any(config.getoption(option, None) for option in ("--slow", "--area", "--lab"))


def is_left_out_by(name: str, item: pytest.Item) -> bool:
    """Return whether a test has a marker that names some of its cases, but not this one."""
    marker = item.get_closest_marker(name)
    # With --lab, the lab's case of every repeated test runs, even if CI leaves it out.
    if marker is None or item.config.getoption("--lab", None):
        return False
    return not any(part in case_of(item) for part in marker.args)


def case_of(item: pytest.Item) -> str:
    """Return the ID of a test's parameters."""
    return item.name.partition("[")[2]


def cases_by_test(items: Iterable[pytest.Item]) -> dict[str, list[pytest.Item]]:
    cases = defaultdict(list)
    for item in items:
        cases[item.nodeid.partition("[")[0]].append(item)
    return cases


def selected_tiers(config: pytest.Config) -> set[str]:
    tiers = set(config.getoption("--tier") or DEFAULT_TIERS)
    return tiers | {"soak"} if config.getoption("--soak") else tiers


def runs_only_realtime_tests(config: pytest.Config) -> bool:
    return config.getoption("markexpr") == "realtime"


@cache
def source_of(path: Path) -> str:
    return path.read_text(encoding="utf-8")


def mentions(path: Path, marker: str) -> bool:
    return f"mark.{marker}" in source_of(path)


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Leave out the files that cannot contain a selected test, because importing all of them takes seconds."""
    if collection_path.suffix == ".py" and not may_have_selected_tests(collection_path, config):
        return True
    return None  # False would overrule the other plugins.


def may_have_selected_tests(path: Path, config: pytest.Config) -> bool:
    if runs_only_realtime_tests(config) and not mentions(path, "realtime"):
        return False
    tiers, root = selected_tiers(config), config.rootpath
    if tiers == {"extended"}:
        return any(mentions(path, marker) for marker in EXTENDED_MARKERS) or slow_list.lists_any_test(root, path)
    if tiers == {"standard"} and path.name.startswith("test_") and ">>>" not in source_of(path):
        is_listed = not keeps_slow_tests(config) and slow_list.lists_every_test(root, path)
        return not is_listed and not MARKS_WHOLE_FILE.search(source_of(path))
    # Unless a package is imported before its modules, pytest executes a module twice if the package imports it too.
    return path.name.startswith(("test_", "__init__")) or ">>>" in source_of(path)


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Keep the garbage collector from scanning the modules and tests, both now and in every later collection."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.set_threshold(GC_THRESHOLD)
        gc.enable()


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    for item in items:
        check_that_file_mentions_markers(item)
        if config.getoption("--soak") and does_more_in_a_soak(item):
            # A limit that suits the usual counts would stop the full ones on a slow machine.
            item.add_marker(pytest.mark.timeout(SOAK_TIMEOUT), append=False)
    has_all_cases = not config.getoption("lf", False) and not any("[" in argument for argument in config.args)
    if has_all_cases:
        check_that_named_cases_exist(items)
    tiers = selected_tiers(config)
    selected = [item for item in items if tier_of(item) in tiers]
    if config.getoption("--sample"):
        selected = soak_sample(selected, config.getoption("--seed"))
    if shard := config.getoption("--shard"):
        number, total = shard
        # Dealing out the tests in turn also separates the cases of a slow parametrized test.
        selected = selected[number - 1 :: total]
    config.hook.pytest_deselected(items=list(set(items) - set(selected)))
    items[:] = selected


def soak_sample(items: list[pytest.Item], seed: int) -> list[pytest.Item]:
    """Return a seeded sample of the cases of each test that does more with --soak than without it."""
    chosen = set()
    for test, cases in cases_by_test(filter(does_more_in_a_soak, items)).items():
        chosen.update(Random(f"{seed} {test}").sample(cases, min(sample_size(cases[0]), len(cases))))
    return [item for item in items if item in chosen]


def sample_size(item: pytest.Item) -> int:
    if marker := item.get_closest_marker("sample"):
        return marker.args[0]
    # CI already runs some cases of such a test, and `make soak` already takes hours.
    return 1 if item.get_closest_marker("in_ci") else SAMPLED_CASES


def does_more_in_a_soak(item: pytest.Item) -> bool:
    if not isinstance(item, pytest.Function):
        return False
    is_randomized = getattr(item.function, "is_hypothesis_test", False)
    return tier_of(item) == "soak" or is_randomized or not SOAK_FIXTURES.isdisjoint(item.fixturenames)


def check_that_file_mentions_markers(item: pytest.Item) -> None:
    """Refuse a test that `pytest_ignore_collect` would hide from the only run that selects it."""
    for marker in item.iter_markers():
        if marker.name in RARE_MARKERS and not mentions(item.path, marker.name):
            raise pytest.UsageError(f"{item.nodeid}: write `pytest.mark.{marker.name}` in the test's own file.")


def check_that_named_cases_exist(items: list[pytest.Item]) -> None:
    """Refuse a marker that names a missing case, because renaming a case could otherwise take a test out of CI."""
    for test, cases in cases_by_test(items).items():
        markers = (marker for marker in cases[0].iter_markers() if marker.name in TIERS_OF_OTHER_CASES)
        for marker in markers:
            for part in marker.args:
                if not any(part in case_of(case) for case in cases):
                    raise pytest.UsageError(f"{test}: `{marker.name}` names {part!r}, but no case has that in its ID.")


def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and runs_only_realtime_tests(session.config):
        session.exitstatus = pytest.ExitCode.OK  # A tier or a shard may have no such test.
