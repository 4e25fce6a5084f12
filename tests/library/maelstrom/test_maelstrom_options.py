"""The options of `ds101 maelstrom test` have Maelstrom's syntax, and bad ones are refused by name."""

import shlex
from dataclasses import replace
from pathlib import Path

import pytest
from typer.testing import CliRunner

from ds101.cli import app
from ds101.maelstrom.command import main, parse_arguments
from ds101.maelstrom.command_line import command_line
from ds101.maelstrom.settings import Settings


def parsed(options):
    return parse_arguments(shlex.split(f"test --bin ./node {options}"))


def test_the_defaults_are_those_of_the_settings():
    settings, output, warnings = parsed("")
    assert replace(settings, seed=0) == Settings("lin-kv", ("./node",))
    assert (output, warnings) == (Path("store"), [])


def test_the_options_have_maelstroms_syntax():
    settings, _, warnings = parsed(
        "-w txn-rw-register --concurrency 2n --node-count 3 --latency 100 --availability total --seed 7 "
        "--nemesis 'partition, kill' --consistency-models read-committed,serializable first -- --second"
    )
    assert warnings == []
    assert settings == Settings(
        "txn-rw-register",
        ("./node", "first", "--second"),
        node_count=3,
        concurrency=6,
        latency=0.1,
        nemesis=frozenset({"partition", "crash"}),
        consistency_models=("read-committed", "serializable"),
        availability=1.0,
        seed=7,
    )


def test_an_option_that_was_pasted_with_a_dash_takes_effect():
    settings, _, warnings = parsed("–-nemesis partition -- –-own")
    assert (settings.nemesis, settings.command) == ({"partition"}, ("./node", "–-own"))
    assert warnings == ["–-nemesis begins with a dash instead of two hyphens. It was read as --nemesis."]


def test_an_option_without_an_effect_gets_a_warning():
    assert parsed("-w echo --topology grid")[2] == ["The echo workload does not use --topology."]
    assert parsed("-w broadcast --topology grid")[2] == []


def test_the_options_of_maelstroms_tutorial_take_effect():
    settings, _, warnings = parsed(
        "-w kafka --nodes a,b -n c --node d --concurrency 2n --latency 9 --latency-dist exponential --test-count 3 "
        f"--log-stderr --log-net-send --log-net-recv --max-writes-per-key {10**12}"
    )
    assert warnings == []
    assert (settings.nodes, settings.node_count, settings.concurrency) == (("a", "b", "c", "d"), 4, 8)
    assert (settings.latency_distribution, settings.test_count) == ("exponential", 3)
    assert parse_arguments(shlex.split(command_line(settings))[2:])[0] == settings


@pytest.mark.parametrize("options", ["--nodes a --node-count 2", "--latency-dist uniform"])
def test_an_option_that_another_one_disables_gets_a_warning(options):
    settings, _, (warning,) = parsed(options)
    assert warning.startswith(f"{options.split()[0]} has no effect")
    assert settings.nodes[0] == "n0"


@pytest.mark.parametrize(
    ("options", "named"),
    [
        ("--username root", "--username"),
        ("--nodes n1,N1", "twice"),
        ("--nodes n1,lin-kv", "a service"),
        ("--node c2", "a client"),
        ("--nodes n1,,n2", "''"),
        ("--nodes logs/n1", "logs/n1"),
        ("--latency-dist normal", "normal"),
        ("--test-count 0", "at least 1"),
        ("--challenge 7", "3d"),
        ("--challenge 3d --node-count 5", "--node-count 5 conflicts with --challenge 3d, which uses --node-count 25"),
        ("--challenge 3b --nemesis partition", "uses no --nemesis"),
        ("--challenge 1 --nodes n1", "--nodes n1 conflicts"),
        ("--challenge 4 -w lin-kv", "g-counter"),
        ("-w paxos", "paxos"),
        ("--rate nan", "--rate"),
        ("--rate -1", "--rate"),
        ("--rate fast", "--rate"),
        ("--rate 10000 --time-limit 3600", "1,000,000 requests"),
        ("--time-limit inf", "--time-limit"),
        (f"--node-count {10**400}", "--node-count"),
        ("-w unique-ids --concurrency 1", "without a client"),
        ("--nodes a,b,c --concurrency 2", "without a client"),
        ("--nemesis-interval 1", "Add --nemesis"),
        ("--concurrency 2x", "--concurrency"),
        ("--concurrency 999n", "--concurrency"),
        ("--availability 1.5", "--availability"),
        ("--availability most", "--availability"),
        ("--nemesis partition,clock", "clock"),
        ("--topology ring", "ring"),
        ("--consistency-models eventual", "eventual"),
        ("--latency", "--latency"),
        ("", "./node does not exist"),
    ],
    ids=lambda text: text[:30],
)
def test_bad_input_is_named_and_creates_nothing(tmp_path, monkeypatch, options, named):
    monkeypatch.chdir(tmp_path)
    result = CliRunner().invoke(app, ["maelstrom", "test", "--bin", "./node", *options.split()])
    assert result.exit_code == 3
    assert named in result.output
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(("arguments", "named"), [([], "subcommand"), (["demo"], "'demo'"), (["test"], "--bin")])
def test_an_incomplete_or_unsupported_command_is_a_usage_error(arguments, named):
    result = CliRunner().invoke(app, ["maelstrom", *arguments])
    assert result.exit_code == 3
    assert named in result.output


def test_a_reader_that_stops_reading_the_help_is_not_reported_as_a_failure(monkeypatch, capsys):
    def closed_pipe(*_):
        raise BrokenPipeError

    monkeypatch.setattr("typer.core.TyperCommand.format_help", closed_pipe)
    assert main(["test", "--help"]) == 0
    assert capsys.readouterr().err == ""
