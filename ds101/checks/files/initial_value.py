"""The value of `ds101 judge --initial`, which is written in JSON or EDN whatever the format of the history."""

from contextlib import suppress
from typing import Any

from ds101.checks.files import edn
from ds101.checks.files.history_formats import read_json
from ds101.checks.files.input_limits import InputError
from ds101.checks.files.recording import Recording
from ds101.checks.values import TypedString, unwrapped
from ds101.errors import Mistake


def initial_value(text: str, recording: Recording) -> Any:
    """Parse the option's text into a value that can be compared with those in the recording.

    Raises:
        Mistake: If the text starts like a string or a collection but is malformed, or exceeds a limit.
    """
    with suppress(InputError):
        value, end = read_json(text)
        if not text[end:].strip():
            return value
    try:
        values = [value for _, _, value in edn.read_values(text)]
    except InputError as error:
        raise Mistake(f"--initial: {error.message}") from None
    if len(values) != 1:
        return text
    if recording.source.is_json:
        return _as_in_json(values[0])
    return _bare_word(text, recording) if isinstance(values[0], edn.Symbol) else values[0]


def _as_in_json(value: Any) -> Any:
    """Turn keywords into strings, as writing the history in JSON did."""
    value = unwrapped(value)
    if isinstance(value, list):
        return [_as_in_json(item) for item in value]
    if isinstance(value, dict):
        return {str(key) if type(key) is int else _as_in_json(key): _as_in_json(item) for key, item in value.items()}
    return str(value) if isinstance(value, TypedString) else value


def _bare_word(word: str, recording: Recording) -> str:
    """Return the word as a string, unless the history has it only as a keyword or only as a symbol."""
    results = [operation.reply for operation in recording.operations]
    results += [step[-1] for result in results if isinstance(result, list) for step in result if _is_step(step)]
    spellings = {type(result): result for result in results if isinstance(result, str) and result == word}
    return spellings.popitem()[1] if len(spellings) == 1 else word


def _is_step(value: Any) -> bool:
    return isinstance(value, list) and len(value) == 3
