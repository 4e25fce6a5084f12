"""The syntax of the options' values, and the checks on combinations of options."""

import re
from collections.abc import Collection, Sequence

from ds101.errors import Mistake
from ds101.maelstrom.challenges import runs_of
from ds101.maelstrom.command_line import flag_of, option_words
from ds101.maelstrom.services import SERVICES
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads import WORKLOADS

TRANSACTIONS = ("txn-list-append", "txn-rw-register")
USED_BY = {
    "topology": ("broadcast",),
    "consistency_models": TRANSACTIONS,
    "key_count": ("kafka", "lin-kv", *TRANSACTIONS),
    "max_txn_length": TRANSACTIONS,
    "max_writes_per_key": ("kafka", *TRANSACTIONS),
    "recovery_time": tuple(name for name, workload in WORKLOADS.items() if workload.has_final_phase),
}


def parse_concurrency(text: str, node_count: int) -> int:
    """Return the number of clients for a value such as 10 or 2n."""
    match = re.fullmatch(r"([0-9]{1,9})(n?)", text)
    if match is None:
        raise Mistake(f"--concurrency must be a number of clients, such as 10, or 2n for two per node, not {text!r}.")
    return int(match[1]) * (node_count if match[2] else 1)


def parse_availability(text: str) -> float:
    """Return the fraction for a value such as 0.9 or total."""
    try:
        return 1.0 if text == "total" else float(text)
    except ValueError:
        raise Mistake(f"--availability must be total or a number from 0 to 1, not {text!r}.") from None


def parse_node_names(lists: Sequence[str]) -> tuple[str, ...]:
    """Return the names in some comma-separated lists. Each also becomes the name of a folder."""
    names = [name.strip() for text in lists for name in text.split(",")]
    seen = set()
    for name in names:
        if not re.fullmatch(r"[A-Za-z][A-Za-z0-9_-]{0,39}", name):
            rule = "Use up to 40 letters, digits, hyphens and underscores, and begin with a letter."
            raise Mistake(f"--nodes cannot use {name!r:.50} as a name. {rule}")
        if name in SERVICES or re.fullmatch(r"c[0-9]+", name):
            owner = "a service" if name in SERVICES else "a client"
            raise Mistake(f"--nodes cannot use {name}, which is the name of {owner}. Use a name such as n1.")
        if name.lower() in seen:  # Some file systems ignore the case.
            raise Mistake(f"--nodes names {name} twice. The names must differ in more than their case.")
        seen.add(name.lower())
    return tuple(names)


def choice(name: str, value: str, known: Collection[str]) -> str:
    """Return the value of an option, or raise `Mistake` if it is not one of the known ones."""
    if value not in known:
        raise Mistake(f"{flag_of(name)} does not support {value!r:.50}. Choose from {', '.join(known)}.")
    return value


def choices(name: str, text: str, known: Collection[str]) -> tuple[str, ...]:
    """Return the distinct values in a comma-separated list, all of which must be known."""
    return tuple(dict.fromkeys(choice(name, value.strip(), known) for value in text.split(",")))


def official_settings(settings: Settings, given: Collection[str]) -> Settings:
    """Return the settings of a challenge's first run, or raise `Mistake` if a given option fits none of its runs."""
    runs = runs_of(settings)
    for name, value in vars(settings).items():
        if name in given and all(getattr(run, name) != value for run in runs):
            official = " ".join(option_words(runs[-1], name)) or f"no {flag_of(name)}"
            raise Mistake(
                f"{' '.join(option_words(settings, name)):.80} conflicts with --challenge {settings.challenge}, which "
                f"uses {official}. Remove the option, or use -w {runs[0].workload} instead of --challenge."
            )
    return runs[0]


def check_coverage(settings: Settings, given: Collection[str]) -> None:
    """Raise `Mistake` if the test could pass without the nodes or the faults that its options ask for."""
    if "nemesis_interval" in given and not runs_of(settings)[-1].nemesis:
        raise Mistake("--nemesis-interval alone injects no faults. Add --nemesis, as in --nemesis partition.")
    if settings.concurrency < settings.node_count:
        raise Mistake(
            f"--concurrency {settings.concurrency} leaves some of the {settings.node_count} nodes without a client, "
            "so they would not be tested. Use --concurrency 1n or more, or lower --node-count."
        )


def unused_options(settings: Settings, given: Collection[str]) -> list[str]:
    """Return a warning for each given option that has no effect, or not its full effect."""
    warnings = [
        f"The {settings.workload} workload does not use {flag_of(name)}."
        for name, workloads in USED_BY.items()
        if name in given and settings.workload not in workloads
    ]
    if "latency_distribution" in given and not settings.latency:
        warnings.append("--latency-dist has no effect without --latency.")
    if "node_names" in given and not settings.node_names:
        warnings.append("--nodes has no effect, because --node-count overrides it, as in Maelstrom.")
    return warnings
