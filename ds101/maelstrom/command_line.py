"""The command that repeats a test, which is the inverse of parsing the options."""

from ds101.maelstrom.settings import FREE_FIELDS, Settings
from ds101.output.console import shell_command

_FLAGS = {"node_names": "--nodes", "latency_distribution": "--latency-dist"}


def flag_of(name: str) -> str:
    """Return the option that sets a field of `Settings`."""
    return _FLAGS.get(name, f"--{name.replace('_', '-')}")


def option_words(settings: Settings, name: str) -> list[str]:
    """Return the option that gives a field its value, or nothing for a value that only its absence can give."""
    value = settings.latency * 1000 if name == "latency" else getattr(settings, name)
    if isinstance(value, frozenset | tuple):
        value = ",".join(sorted(value) if isinstance(value, frozenset) else value) or None
    if value is None or isinstance(value, bool):
        return [flag_of(name)] if value else []
    return [flag_of(name), f"{value:.12g}" if isinstance(value, float) else str(value)]


def command_line(settings: Settings) -> str:
    """Return the shell command that runs a test with these settings. For a challenge, it repeats all of its runs."""
    default = Settings(settings.workload, settings.command)
    always = ("concurrency", "seed") if settings.node_names else ("node_count", "concurrency", "seed")
    names = [name for name, value in vars(settings).items() if value != getattr(default, name) or name in always]
    if settings.challenge:
        names = [name for name in names if name in FREE_FIELDS]
    elif settings.node_names:
        names = [name for name in names if name != "node_count"]  # It would override the names.
    program, *arguments = settings.command
    workload = [] if settings.challenge else ["-w", settings.workload]
    words = ["ds101", "maelstrom", "test", *workload, "--bin", program]
    words += [word for name in names for word in option_words(settings, name)]
    return shell_command([*words, "--", *arguments] if arguments else words)
