"""The base classes of all `ds101` commands, which adjust the way that Typer formats their help."""

import re
from typing import Any

from typer.core import TyperCommand, TyperGroup

_BREAK_WITHIN_PARAGRAPH = re.compile(r"(?<=\S)\n(?=\S)")


class Command(TyperCommand):
    """A command whose help shows flags without a value and wraps its paragraphs to the terminal's width."""

    def get_params(self, ctx: Any) -> list[Any]:
        parameters = super().get_params(ctx)
        _hide_flag_types(parameters)
        return parameters

    def format_help(self, ctx: Any, formatter: Any) -> None:
        # Typer would keep the docstring's line breaks and then wrap each line again.
        self.help = _BREAK_WITHIN_PARAGRAPH.sub(" ", self.help or "")
        super().format_help(ctx, formatter)


class Group(TyperGroup):
    """A group of commands whose help shows flags without a value."""

    def get_params(self, ctx: Any) -> list[Any]:
        parameters = super().get_params(ctx)
        _hide_flag_types(parameters)
        return parameters


def _hide_flag_types(parameters: list[Any]) -> None:
    """Remove the `<bool>` that Typer prints after a flag, which suggests that the flag takes a value."""
    for parameter in parameters:
        if getattr(parameter, "is_flag", False):
            parameter.metavar = ""
