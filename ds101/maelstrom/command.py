"""`ds101 maelstrom`: the progress messages, the reports and the exit code.

As with `ds101 judge`, exit code 1 always means that the program under test is at fault.
"""

from __future__ import annotations

import re
import time
from collections.abc import Sequence
from pathlib import Path

import typer

from ds101.checks.files.judge_command import BAD_INPUT, EXIT_CODES, print_error, print_report
from ds101.errors import Ds101Error, Mistake
from ds101.maelstrom.executable import resolve_command
from ds101.maelstrom.options import parser
from ds101.maelstrom.report import html_report, text_report
from ds101.maelstrom.runner import new_folder, run_test
from ds101.maelstrom.settings import Settings
from ds101.verdict import Verdict

INTERRUPTED = 130  # the shell's convention for Ctrl-C


def main(arguments: Sequence[str]) -> int:
    """Run the command with the arguments that follow `ds101 maelstrom`, and return the exit code."""
    try:
        settings, output, warnings = parse_arguments(arguments)
        for warning in warnings:
            print_error(f"Warning: {warning}")
        return _test(settings, output)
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
        raise Mistake(f"{problem} The only subcommand is test, as in `ds101 maelstrom test -w echo --bin ./node`.")
    options, dash_warnings = _replace_dashes(options)
    command = typer.main.get_command(parser)
    try:
        context = command.make_context("ds101 maelstrom test", options)
    except BrokenPipeError:  # The reader of the help, such as `head`, has stopped reading.
        print_report("")  # This also discards the pending output, which would fail again at exit.
        raise typer.Exit from None
    except Exception as error:
        if not hasattr(error, "format_message"):  # Where Click's exceptions are defined depends on Typer's version.
            raise
        raise Mistake(f"{error.format_message().rstrip('.')}. See `ds101 maelstrom test --help`.") from None
    settings, output, warnings = command.invoke(context)
    return settings, output, [*dash_warnings, *warnings]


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


def _test(settings: Settings, output: Path) -> int:
    resolve_command(settings.command)  # A mistyped path should not leave an empty folder behind.
    folder = new_folder(output, f"{settings.workload}-{time.strftime('%Y%m%d-%H%M%S')}")
    run = run_test(settings, folder, print_report)
    print_report(f"\n{text_report(run)}")
    page = folder / "report.html"
    try:
        page.write_text(html_report(run), encoding="utf-8", errors="replace")
    except OSError as error:
        raise Mistake(f"Cannot write {page}: {error.strerror}.") from None
    print_report(f"Report: {page}")
    return EXIT_CODES[run.verdict]
