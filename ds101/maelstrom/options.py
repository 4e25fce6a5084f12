"""The options of `ds101 maelstrom test`, which have Maelstrom's names, syntax and defaults."""

import math
import secrets
from pathlib import Path
from typing import Annotated, Any

import typer

from ds101.errors import Mistake
from ds101.maelstrom.challenges import CHALLENGES
from ds101.maelstrom.command_line import flag_of
from ds101.maelstrom.nemesis import KINDS
from ds101.maelstrom.option_values import (
    check_coverage,
    choice,
    choices,
    official_settings,
    parse_availability,
    parse_concurrency,
    parse_node_names,
    unused_options,
)
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads import TOPOLOGIES, WORKLOADS
from ds101.maelstrom.workloads.transactions import CONSISTENCY_MODELS
from ds101.output.cli_help import Command

MAX_REQUESTS = 1_000_000  # The history is kept in memory.
LATENCY_DISTRIBUTIONS = ("constant", "uniform", "exponential")
RANGES: dict[str, tuple[float, float]] = {
    "node_count": (1, 100),
    "time_limit": (0.1, 3_600),
    "rate": (0, 10_000),
    "concurrency": (1, 1_000),
    "latency": (0, 10_000),
    "nemesis_interval": (0.01, 3_600),
    "availability": (0, 1),
    "key_count": (1, 1_000),
    "max_txn_length": (1, 100),
    "max_writes_per_key": (1, math.inf),
    "test_count": (1, math.inf),
    "recovery_time": (0, 600),
}

parser = typer.Typer(add_completion=False)


def _option(name: str, metavar: str, text: str, *aliases: str, default: bool | str = True) -> Any:
    limits = f" {_range(name).capitalize()}." if name in RANGES else ""
    return typer.Option(*aliases, flag_of(name), metavar=metavar, help=text + limits, show_default=default)


def _switch(name: str, text: str) -> Any:
    return typer.Option(flag_of(name), help=text)


def _range(name: str) -> str:
    low, high = RANGES[name]
    return f"at least {low:,}" if high == math.inf else f"from {low:,} to {high:,}"


@parser.command("maelstrom test", cls=Command, context_settings={"help_option_names": ["-h", "--help"]})
def parse(
    context: typer.Context,
    program: Annotated[str, _option("bin", "FILE", "Program to run as each node. This option is required.")],
    arguments: Annotated[
        list[str] | None,
        typer.Argument(metavar="ARGS", help="Arguments for the program. Put `--` before any that start with a hyphen."),
    ] = None,
    workload: Annotated[str, _option("workload", "NAME", f"Workload: {', '.join(WORKLOADS)}.", "-w")] = "lin-kv",
    node_count: Annotated[int, _option("node_count", "N", "Number of nodes.")] = 5,
    node_names: Annotated[
        list[str] | None,
        _option("node_names", "NAMES", "Comma-separated names of the nodes. May be repeated.", "-n", "--node"),
    ] = None,
    time_limit: Annotated[float, _option("time_limit", "SECONDS", "How long the clients send requests.")] = 60,
    rate: Annotated[float, _option("rate", "RATE", "Requests per second, from all clients together.")] = 5,
    concurrency: Annotated[str, _option("concurrency", "N", "Number of clients, where 2n means two per node.")] = "1n",
    latency: Annotated[float, _option("latency", "MS", "Delay of each message between servers, in milliseconds.")] = 0,
    latency_distribution: Annotated[
        str, _option("latency_distribution", "NAME", f"Distribution of the delay: {', '.join(LATENCY_DISTRIBUTIONS)}.")
    ] = "constant",
    topology: Annotated[str, _option("topology", "NAME", f"Network for broadcast: {', '.join(TOPOLOGIES)}.")] = "grid",
    nemesis: Annotated[
        str | None, _option("nemesis", "FAULTS", f"Comma-separated faults: {', '.join(KINDS)}. kill means crash.")
    ] = None,
    nemesis_interval: Annotated[
        float, _option("nemesis_interval", "SECONDS", "Mean length of a fault, and of the time between two faults.")
    ] = 10,
    consistency_models: Annotated[
        str, _option("consistency_models", "MODELS", "Comma-separated models to check, such as read-committed.")
    ] = "strict-serializable",
    availability: Annotated[
        str | None, _option("availability", "FRACTION", "Fraction of the requests that must succeed, or total for 1.")
    ] = None,
    key_count: Annotated[
        int | None, _option("key_count", "N", "Number of keys in use at a time.", default="depends on the workload")
    ] = None,
    max_txn_length: Annotated[int, _option("max_txn_length", "N", "Maximum reads and writes per transaction.")] = 4,
    max_writes_per_key: Annotated[int, _option("max_writes_per_key", "N", "Writes before a key is replaced.")] = 16,
    recovery_time: Annotated[float, _option("recovery_time", "SECONDS", "Wait before the final reads.")] = 10,
    seed: Annotated[int | None, _option("seed", "SEED", "Seed for the requests and faults.", default="random")] = None,
    challenge: Annotated[
        str | None,
        _option(
            "challenge", "NAME", f"Gossip Glomers challenge, with its settings and limits: {', '.join(CHALLENGES)}."
        ),
    ] = None,
    test_count: Annotated[int, _option("test_count", "N", "Number of times to run the test, until it fails.")] = 1,
    log_stderr: Annotated[bool, _switch("log_stderr", "Print the nodes' standard error during the run.")] = False,
    log_net_send: Annotated[bool, _switch("log_net_send", "After the run, print the messages that were sent.")] = False,
    log_net_recv: Annotated[bool, _switch("log_net_recv", "After the run, print the messages that arrived.")] = False,
    output: Annotated[
        str,
        _option("output", "FOLDER", "Where to create a new folder for the report, the history and the nodes' files."),
    ] = "store",
) -> tuple[Settings, Path, list[str]]:
    """Test a program in any language that speaks Maelstrom's JSON protocol.

    The exit status is 0 if every property holds, 1 if one is broken or the program violates the protocol, 2 if the test
    is inconclusive, and 3 for bad input.
    """
    given = [
        name for name in context.params if getattr(context.get_parameter_source(name), "name", "") == "COMMANDLINE"
    ]
    names = parse_node_names(node_names or ())
    if challenge is not None:
        challenge = choice("challenge", challenge.lower(), CHALLENGES)
    if "node_count" in given:
        names = ()
    elif names:
        node_count = len(names)
    elif challenge:
        node_count = CHALLENGES[challenge].runs[0]["node_count"]  # A concurrency of 2n refers to it.
    values: dict[str, Any] = context.params | {
        "node_count": node_count,
        "concurrency": parse_concurrency(concurrency, node_count),
        "availability": None if availability is None else parse_availability(availability),
    }
    for name, (low, high) in RANGES.items():
        if values[name] is not None and not low <= values[name] <= high:  # NaN fails every comparison.
            raise Mistake(f"{flag_of(name)} must be {_range(name)}, but it is {values[name]}.")
    if rate * time_limit > MAX_REQUESTS:
        raise Mistake(f"A test can have at most {MAX_REQUESTS:,} requests. Lower --rate or --time-limit.")
    faults = () if nemesis is None else choices("nemesis", nemesis, (*KINDS, "kill"))
    settings = Settings(
        workload=choice("workload", workload, WORKLOADS),
        command=(program, *(arguments or ())),
        node_count=node_count,
        time_limit=time_limit,
        rate=rate,
        concurrency=values["concurrency"],
        latency=latency / 1000,
        topology=choice("topology", topology, TOPOLOGIES),
        nemesis=frozenset("crash" if fault == "kill" else fault for fault in faults),
        nemesis_interval=nemesis_interval,
        consistency_models=choices("consistency_models", consistency_models, CONSISTENCY_MODELS),
        availability=values["availability"],
        key_count=key_count,
        max_txn_length=max_txn_length,
        max_writes_per_key=max_writes_per_key,
        seed=secrets.randbelow(1_000_000) if seed is None else seed,
        recovery_time=recovery_time,
        node_names=names,
        latency_distribution=choice("latency_distribution", latency_distribution, LATENCY_DISTRIBUTIONS),
        challenge=challenge,
        test_count=test_count,
        log_stderr=log_stderr,
        log_net_send=log_net_send,
        log_net_recv=log_net_recv,
    )
    if challenge:
        settings = official_settings(settings, given)
    check_coverage(settings, given)
    return settings, Path(output), unused_options(settings, given)


serve_parser = typer.Typer(add_completion=False)


@serve_parser.command("maelstrom serve", cls=Command, context_settings={"help_option_names": ["-h", "--help"]})
def parse_serve(
    output: Annotated[str, _option("output", "FOLDER", "The folder that contains the runs.")] = "store",
    host: Annotated[str | None, _option("host", "HOST", "No effect, because there is no server.", "-b")] = None,
    port: Annotated[str | None, _option("port", "PORT", "No effect, because there is no server.", "-p")] = None,
) -> tuple[Path, list[str]]:
    """Print the address of the latest report, which a browser can open without a server."""
    unused = [flag for flag, value in {"--host": host, "--port": port}.items() if value is not None]
    return Path(output), [f"{flag} has no effect, because ds101 starts no server." for flag in unused]
