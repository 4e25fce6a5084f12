"""Generate `docs/cli.md` from the definitions of the `ds101` commands. `make cli` runs this script.

Typer's own Markdown generator is not used, because it truncates summaries and ignores the grouping by audience.
"""

import inspect
import re
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path
from typing import Any

import typer

from ds101.cli import app
from ds101.maelstrom.options import parser, serve_parser

PAGE = Path(__file__).parents[1] / "cli.md"
INTRODUCTION = """\
<!-- This page is generated from the help text of the commands. Run `make cli` to update it. -->

# Command-line reference

`ds101 COMMAND --help` prints the same information in a terminal, and `ds101 --version` prints the version. The commands
for instructors need the `ds101-instructor` package or a clone, and those for course maintainers need a clone."""


def render() -> str:
    """Return the Markdown text of the reference."""
    group: Any = typer.main.get_command(app)
    # `ds101 maelstrom` only forwards its arguments, so its subcommands take its place.
    subcommands: list[Any] = [typer.main.get_command(each) for each in (parser, serve_parser)]
    for subcommand in subcommands:
        subcommand.rich_help_panel = group.commands["maelstrom"].rich_help_panel
    groups = (subcommands if name == "maelstrom" else [command] for name, command in group.commands.items())
    commands = [command for members in groups for command in members if not command.hidden]
    summaries = [
        f"| [`{command.name}`](#ds101-{command.name.replace(' ', '-')}) | {_paragraphs(command)[0]} |"
        for command in commands
    ]
    blocks = [INTRODUCTION, "\n".join(["| Command | Purpose |", "|---|---|", *summaries])]
    for audience, members in groupby(commands, lambda command: command.rich_help_panel):
        blocks.append(f"## {audience}")
        blocks.extend(block for command in members for block in _section(command))
    return "\n\n".join(blocks) + "\n"


def _section(command: Any) -> Iterator[str]:
    parameters = [parameter for parameter in command.params if not parameter.hidden]
    arguments = [parameter for parameter in parameters if parameter.param_type_name == "argument"]
    usage = ["ds101", command.name, *(["[OPTIONS]"] if arguments != parameters else []), *map(_usage, arguments)]
    yield f"### ds101 {command.name}"
    yield f"```text\n{' '.join(usage)}\n```"
    yield from _paragraphs(command)
    if parameters:
        rows = [f"| {_names(parameter)} | {_description(parameter)} |" for parameter in parameters]
        yield "\n".join(["| Argument or option | Description |", "|---|---|", *rows])


def _paragraphs(command: Any) -> list[str]:
    return [" ".join(paragraph.split()) for paragraph in inspect.cleandoc(command.help).split("\n\n")]


def _placeholder(parameter: Any) -> str:
    return str(parameter.metavar or parameter.name.upper()).strip("[]")


def _usage(argument: Any) -> str:
    placeholder = _placeholder(argument) + ("..." if argument.nargs == -1 else "")
    return placeholder if argument.required else f"[{placeholder}]"


def _names(parameter: Any) -> str:
    if parameter.param_type_name == "argument":
        return f"`{_placeholder(parameter)}`"
    value = "" if parameter.is_flag else f" {_placeholder(parameter)}"
    return ", ".join(f"`{option}{value}`" for option in (*parameter.opts, *parameter.secondary_opts))


def _description(parameter: Any) -> str:
    default = parameter.show_default if isinstance(parameter.show_default, str) else parameter.default
    has_default = bool(default) or type(default) in (int, float)  # Zero is worth stating, but False is not.
    text = f"{parameter.help} Default: {default}." if has_default else parameter.help
    return re.sub(r"--\w[\w-]*", r"`\g<0>`", text)  # Outside of code, Sphinx would turn two hyphens into a dash.


if __name__ == "__main__":
    PAGE.write_text(render(), encoding="utf-8", newline="\n")
