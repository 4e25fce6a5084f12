"""The check behind `--availability`: enough of the requests succeed.

>>> from ds101.maelstrom.body import Body
>>> answered = Operation("c1", "n0", Body("read"), 0.0, 0.1, "ok", Body("read_ok", value=1))
>>> lost = Operation("c2", "n1", Body("read"), 0.0, 5.0, "info")
>>> check_availability([answered, lost], 0.9).result.headline
'1 of 2 requests did not succeed: 1 with no reply.'
"""

from collections import Counter
from collections.abc import Iterable
from dataclasses import replace

from ds101.checks.result import broken, holds, inconclusive
from ds101.history import Operation
from ds101.maelstrom.workloads.base import Finding
from ds101.maelstrom.workloads.evidence import step
from ds101.maelstrom.workloads.replies import shown
from ds101.text import counted

MAX_CAUSES = 4
HINT = "Does a node wait for another node, or give up, when it could answer from its own state?"


def check_availability(history: Iterable[Operation], required: float) -> Finding:
    """Check that at least a given fraction of the requests succeeded.

    As in Maelstrom, every error reply counts against availability, even one that says that a key does not exist.

    Args:
        history: The operations.
        required: The fraction, where 1 means total availability.

    Returns:
        A finding that shows the first example of each of the most common causes, or is inconclusive without requests.
    """
    operations = list(history)
    failures = [operation for operation in operations if operation.outcome != "ok"]
    successes, total = len(operations) - len(failures), counted(len(operations), "request")
    examples: list[Operation] = []
    if not operations:
        result = inconclusive("No request was sent.")
    elif successes / len(operations) >= required:
        result = holds(f"{successes:,} of {total} succeeded")
    else:
        causes = Counter(map(_cause, failures)).most_common(MAX_CAUSES)
        examples = [next(failure for failure in failures if _cause(failure) == cause) for cause, _ in causes]
        summary = ", ".join(f"{count:,} with {cause}" for cause, count in causes)
        result = broken(f"{len(failures):,} of {total} did not succeed: {summary}.", map(step, examples))
    sentence = "Every request succeeds." if required == 1 else f"At least {100 * required:g}% of the requests succeed."
    return Finding("availability", replace(result, sentence=sentence, hint=HINT), examples)


def _cause(failure: Operation) -> str:
    return "no reply" if failure.reply is None else f"error {shown(failure.reply.get('code'))}"
