"""Malicious submissions that try to earn undeserved points or to disrupt the grading of others.

Each attack is an edit of an honest submission, with its expected points and a message that the student must receive.
Every attack is bounded in count, size and duration, so that a vulnerability fails a test instead of taking down the
machine. `tests/grader/attacks/test_attacks.py` runs them through the whole pipeline, next to honest submissions.

- attack.py             `Attack`, and the `Submission` that it edits
- kernels.py            cells that stop the kernel, exhaust resources, snoop, or tamper with the check
- notebooks.py          files that are not valid submissions
- protocol_attacks.py   parts that lie to the judge from inside a sandbox
- stored_xss.py         outputs, names and messages with active content
- covert_channels.py    ways for a node to pass data to its next incarnation or to another node
- borrowed_answers.py   parts that import or copy the working parts of the harness
- confirmation_attacks.py   parts that tamper with the run that confirms a failure
"""

import importlib

from attacks.attack import Attack, Submission, Targets

MODULES = ("borrowed_answers", "kernels", "notebooks", "protocol_attacks", "stored_xss")


def attacks(targets: Targets) -> list[Attack]:
    """Return all attacks on the pipeline, aimed at the given targets."""
    modules = [importlib.import_module(f"attacks.{module}") for module in MODULES]
    return [attack for module in modules for attack in module.attacks(targets)]


__all__ = ["Attack", "Submission", "Targets", "attacks"]
