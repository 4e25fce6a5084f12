"""`ds101 maelstrom`: the progress messages, the reports and the exit code.

As with `ds101 judge`, exit code 1 always means that the program under test is at fault.
"""

import re
import time
from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from typing import Any

import typer

from ds101.checks.files.judge_command import BAD_INPUT, EXIT_CODES, print_error, print_report, write_output
from ds101.checks.render import VERDICT_SYMBOLS
from ds101.errors import Ds101Error, Mistake
from ds101.maelstrom.challenges import runs_of, with_limits
from ds101.maelstrom.executable import resolve_command
from ds101.maelstrom.history_file import history_files, judge_commands
from ds101.maelstrom.logs import following_stderr, message_lines
from ds101.maelstrom.options import parser, serve_parser
from ds101.maelstrom.report import html_report, text_report
from ds101.maelstrom.runner import new_folder, run_test
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.store import HISTORY, REPORT, latest_report, point_latest_to
from ds101.text import counted
from ds101.verdict import Verdict

INTERRUPTED = 130  # the shell's convention for Ctrl-C


def main(arguments: Sequence[str]) -> int:
    """Run the command with the arguments that follow `ds101 maelstrom`, and return the exit code."""
    try:
        if arguments and arguments[0] == "serve":
            return _serve(arguments[1:])
        settings, output, warnings = parse_arguments(arguments)
        _warn(warnings)
        return EXIT_CODES[_test(settings, output)]
    except typer.Exit:  # The help was printed.
        return 0
    except KeyboardInterrupt:
        print_error("Interrupted. The nodes were stopped, and no report was written.")
        return INTERRUPTED
    except Mistake as error:
        print_error(str(error))
        return BAD_INPUT
    except Ds101Error as error:  # For example, the machine cannot start this many processes.
        print_error(f"Inconclusive: {error}")
    except Exception as error:
        print_error(f"Inconclusive: ds101 itself failed. Please report this with the command. {error!r}")
    return EXIT_CODES[Verdict.INCONCLUSIVE]


def parse_arguments(arguments: Sequence[str]) -> tuple[Settings, Path, list[str]]:
    """Return the settings, the output folder and any warnings, or raise `Mistake` for a usage error."""
    subcommand, *options = arguments or [""]
    if subcommand in ("-h", "--help"):
        options = ["--help"]
    elif subcommand != "test":
        problem = f"`ds101 maelstrom` does not support {subcommand!r}." if subcommand else "The subcommand is missing."
        raise Mistake(f"{problem} Use serve, or test as in `ds101 maelstrom test -w echo --bin ./node`.")
    options, dash_warnings = _replace_dashes(options)
    settings, output, warnings = _parse(parser, "ds101 maelstrom test", options)
    return settings, output, [*dash_warnings, *warnings]


def _parse(subcommand: typer.Typer, name: str, options: Sequence[str]) -> Any:
    command = typer.main.get_command(subcommand)
    try:
        context = command.make_context(name, list(options))
    except BrokenPipeError:  # The reader of the help, such as `head`, has stopped reading.
        print_report("")  # This also discards the pending output, which would fail again at exit.
        raise typer.Exit from None
    except Exception as error:
        if not hasattr(error, "format_message"):  # Where Click's exceptions are defined depends on Typer's version.
            raise
        raise Mistake(f"{error.format_message().rstrip('.')}. See `{name} --help`.") from None
    return command.invoke(context)


def _replace_dashes(options: Sequence[str]) -> tuple[list[str], list[str]]:
    """Repair options that begin with a typographic dash, as one does in a published Gossip Glomers command.

    Such an option would otherwise become an argument of the program, and the test would pass without it.

    Returns:
        The repaired options, and a warning for each repair.
    """
    end = options.index("--") if "--" in options else len(options)
    repaired = [re.sub(r"^-?[–—]-?(?=[a-z]{2})", "--", option) for option in options[:end]]
    warnings = [
        f"{old} begins with a dash instead of two hyphens. It was read as {new}."
        for old, new in zip(options, repaired, strict=False)
        if old != new
    ]
    return [*repaired, *options[end:]], warnings


def _warn(warnings: Sequence[str]) -> None:
    for warning in warnings:
        print_error(f"Warning: {warning}")


def _serve(options: Sequence[str]) -> int:
    output, warnings = _parse(serve_parser, "ds101 maelstrom serve", options)
    _warn(warnings)
    address = latest_report(output).absolute().as_uri()
    print_report(f"The reports need no server. Open the latest one in a browser:\n{address}")
    return 0


def _test(settings: Settings, output: Path) -> Verdict:
    """Run every run of every repetition, until one is broken."""
    resolve_command(settings.command)  # A mistyped path should not leave an empty folder behind.
    runs = runs_of(settings)
    total = settings.test_count * len(runs)
    seeds = range(settings.seed, settings.seed + settings.test_count)
    planned = (replace(run, seed=seed, test_count=1) for seed in seeds for run in runs)
    verdicts: list[Verdict] = []
    for number, run in enumerate(planned, start=1):
        if total > 1:
            gap = "\n" if verdicts else ""
            print_report(f"{gap}Run {number:,} of {total:,}, {'with' if run.nemesis else 'without'} faults.")
        verdicts.append(_run(run, output))
        if verdicts[-1] is Verdict.BROKEN:
            break
    verdict = next(each for each in (Verdict.BROKEN, Verdict.INCONCLUSIVE, Verdict.HOLDS) if each in verdicts)
    if total > 1 or settings.challenge:
        print_report(f"\n{_conclusion(settings, verdict, verdicts, total)}")
    return verdict


def _conclusion(settings: Settings, verdict: Verdict, verdicts: Sequence[Verdict], total: int) -> str:
    subject = f"Challenge {settings.challenge}" if settings.challenge else f"The {settings.workload} test"
    outcome = {
        Verdict.HOLDS: f"passed in {counted(total, 'run')}",
        Verdict.BROKEN: f"failed in run {len(verdicts):,} of {total:,}",
        Verdict.INCONCLUSIVE: f"was inconclusive in {verdicts.count(verdict):,} of {counted(total, 'run')}",
    }
    return f"{VERDICT_SYMBOLS[verdict]} {subject} {outcome[verdict]}."


def _run(settings: Settings, output: Path) -> Verdict:
    folder = new_folder(output, f"{settings.workload}-{time.strftime('%Y%m%d-%H%M%S')}")
    with following_stderr(folder / "nodes", settings.nodes, print_report) if settings.log_stderr else nullcontext():
        run = with_limits(run_test(settings, folder, print_report))
    if messages := "\n".join(message_lines(run)):
        print_report(messages)
    print_report(f"\n{text_report(run)}")
    for name, text in history_files(run).items():
        write_output(folder / name, text)
    write_output(folder / REPORT, html_report(run))  # It comes last, because a run that has one counts as complete.
    print_report(f"History: {folder / HISTORY}")
    for command in judge_commands(run, folder / HISTORY):
        print_report(f"Check it again with: {command}")
    if warning := point_latest_to(folder):
        _warn([warning])
    print_report(f"Report: {folder / REPORT}")
    return run.verdict
