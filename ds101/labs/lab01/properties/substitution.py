"""Replace a buggy `encode` or `Decoder` while Tasks 3 and 4 are checked, so that one bug does not cost points twice.

When a test case fails, the earlier parts that the solution uses are checked. If one is buggy, the case is repeated with
the reference version. A part that produces no output at all counts as not attempted, and it is not replaced.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import wraps
from random import Random
from typing import Any

from ds101.checks.result import CheckResult
from ds101.labs.functions.isolated_call import IsolatedWorker, Outcome, Returned, forget_output
from ds101.labs.lab01.given import Replacements
from ds101.labs.lab01.harness import ReferenceDecoder, frame, fresh_worker, reference_encode
from ds101.labs.lab01.properties.common import CALL_TIMEOUT
from ds101.labs.lab01.properties.task1_encode import frame_format, size_limit
from ds101.labs.lab01.properties.task2_decoder import (
    arbitrary_segmentation,
    feed_all,
    length_validation,
    multiple_frames,
    reassembly,
    truncation_detection,
    utf8_validation,
)
from ds101.labs.specification import Property
from ds101.output.capture import capturing
from ds101.verdict import Verdict

Check = Callable[[Any, Any], CheckResult]


# The next five functions run in the worker, where the earlier parts are globals of the later one.
def dependencies_of(part: Any) -> list[str]:
    """Return the names of the earlier parts that a part uses. Only those were pickled together with it."""
    return [name for name in DEPENDENCIES if name in getattr(part, "__globals__", ())]


def call_encode(part: Any, message: str) -> Any:
    """Call the `encode` that a part uses."""
    return part.__globals__["encode"](message)


def call_decoder(part: Any, pieces: list[bytes], interleaved: bool) -> list[Outcome]:
    """Feed pieces to the `Decoder` that a part uses."""
    return feed_all(part.__globals__["Decoder"], pieces, interleaved)


def encodes_anything(part: Any) -> bool:
    """Return whether the result of `encode` contains the message."""
    return b"hi" in call_encode(part, "hi")


def decodes_anything(part: Any) -> bool:
    """Return whether `Decoder` returns any of the messages that it is given."""
    decoder, messages = part.__globals__["Decoder"](), ("", "hi", "hi")
    return any(message in messages for sent in messages for message in decoder.feed(frame(sent)) or ())


@dataclass(frozen=True)
class Dependency:
    """An earlier part: its reference version, the functions that test the student's version, and its properties."""

    reference: Any
    call: Callable[..., Any]
    is_attempted: Callable[[Any], bool]
    properties: tuple[Property, ...]


DEPENDENCIES = {
    "encode": Dependency(reference_encode, call_encode, encodes_anything, (frame_format, size_limit)),
    "Decoder": Dependency(
        ReferenceDecoder,
        call_decoder,
        decodes_anything,
        (arbitrary_segmentation, reassembly, multiple_frames, length_validation, utf8_validation, truncation_detection),
    ),
}


class DependentPart:
    """A student's `exchange` or `serve`, with the replacements for its buggy dependencies."""

    def __init__(self, part: Any) -> None:
        self.part = part
        self.replacements: Replacements = ()
        self.buggy: list[str] | None = None  # This is None until the dependencies have been checked.

    def replace_buggy_dependencies(self) -> bool:
        """Check the dependencies unless that has been done before, and return whether this call replaced any."""
        if self.buggy is not None:
            return False
        used = self._run(dependencies_of)
        names = used.value if isinstance(used, Returned) and isinstance(used.value, list) else []
        self.buggy = [name for name in DEPENDENCIES if name in names and self._is_buggy(DEPENDENCIES[name])]
        attempted = [name for name in self.buggy if self._run(DEPENDENCIES[name].is_attempted) == Returned(True)]
        self.replacements = tuple((name, DEPENDENCIES[name].reference) for name in attempted)
        return bool(self.replacements)

    def _run(self, function: Callable[..., Any]) -> Outcome:
        with capturing(), fresh_worker(function, self.part) as worker:
            return worker.ask(timeout=CALL_TIMEOUT)

    def _is_buggy(self, dependency: Dependency) -> bool:
        with capturing(), IsolatedWorker(dependency.call, self.part) as worker:
            return any(
                prop.check(worker, case).verdict is Verdict.BROKEN
                for prop in dependency.properties
                for case in prop.data["cases"](Random(prop.title), 1)
            )

    def with_note(self, result: CheckResult) -> CheckResult:
        """Add a note to a result if an earlier part needs to be fixed."""
        if not self.buggy or result.to_do:
            return result
        call = f"check('lab01', {', '.join(self.buggy)})"
        note = f"Fix your {' and '.join(self.buggy)} first: {call} shows what is wrong."
        if self.replacements:
            replaced = " and ".join(name for name, _ in self.replacements)
            note += f" Until then, later tasks are checked with the reference {replaced}."
        return replace(result, note=note)


def with_correct_dependencies(check: Check) -> Check:
    """Wrap a check so that it does not blame a part for a bug in an earlier one."""

    @wraps(check)
    def wrapper(part: DependentPart, case: Any) -> CheckResult:
        result = check(part, case)
        if result.verdict is Verdict.BROKEN and not result.to_do and part.replace_buggy_dependencies():
            forget_output()
            result = check(part, case)
        return part.with_note(result)

    return wrapper
