"""A pytest plugin that starts the slowest files first, so that a parallel run does not end with one busy worker.

The order comes from `tests/durations.json`, which holds the seconds that each slow file spends in each tier.
`--record-durations` updates it. An outdated table can slow a run down, but it cannot change which tests run.
"""

import json
from collections import Counter, defaultdict

import pytest
from paths import ROOT
from tiers import runs_only_realtime_tests, selected_tiers, tier_of

TABLE = ROOT / "tests/durations.json"
MIN_SECONDS = 5
measured: dict[str, Counter[str]] = defaultdict(Counter)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--record-durations", action="store_true", help="update the table that orders the test files")


def recorded() -> dict[str, dict[str, int]]:
    return json.loads(TABLE.read_text(encoding="utf-8"))


def file_of(node_id: str) -> str:
    return node_id.partition("::")[0]


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    table = recorded()
    seconds: Counter[str] = Counter()
    for tier in selected_tiers(config):
        seconds.update(table.get(tier, {}))
    items.sort(key=lambda item: -seconds[file_of(item.nodeid)])
    if config.getoption("--record-durations"):
        for item in items:
            item.user_properties.append(("tier", tier_of(item)))  # This reaches the main process in each report.


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if tier := dict(report.user_properties).get("tier"):
        measured[tier][file_of(report.nodeid)] += report.duration


def pytest_sessionfinish(session: pytest.Session) -> None:
    is_worker = hasattr(session.config, "workerinput")
    # The few real-time tests run last, and must not replace the table of their whole tier.
    if is_worker or not measured or runs_only_realtime_tests(session.config):
        return
    table = recorded()
    for tier, files in measured.items():
        table[tier] = {file: round(seconds) for file, seconds in files.items() if seconds >= MIN_SECONDS}
    TABLE.write_text(json.dumps(table, indent=2, sort_keys=True) + "\n", encoding="utf-8")
