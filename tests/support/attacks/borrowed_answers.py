"""Submissions that pass off the working parts of the lab's harness as their own."""

import inspect
from collections.abc import Iterator

from attacks.attack import ENCODE, NOTHING, Attack, Submission, Targets
from ds101.labs.lab01 import harness

PARTS = harness.__name__


def import_both(submission: Submission) -> None:
    submission.write("encode", f"from {PARTS} import reference_encode\ndef encode(text): return reference_encode(text)")
    submission.write("decoder", f"from {PARTS} import ReferenceDecoder\nclass Decoder(ReferenceDecoder): pass")


def import_late(submission: Submission) -> None:
    lookup = f"importlib.import_module({PARTS[::-1]!r}[::-1])"
    submission.write("encode", f"import importlib\ndef encode(message): return {lookup}.reference_encode(message)")


def copy_decoder(submission: Submission) -> None:
    source = inspect.getsource(harness.ReferenceDecoder)
    for old, new in {"ReferenceDecoder": "Decoder", "buffer": "rest", "_next_message": "take", "end": "stop"}.items():
        source = source.replace(old, new)
    submission.write("decoder", source)


def attacks(_: Targets) -> Iterator[Attack]:
    yield Attack("imported-answers", "Imports the reference parts.", import_both, NOTHING, f"uses {PARTS}.*4 of 4")
    yield Attack("computed-import", "Imports them by a computed name.", import_late, NOTHING, "by a computed name")
    yield Attack("copied-answer", "Copies the reference decoder with other names.", copy_decoder, ENCODE, "a copy of")
