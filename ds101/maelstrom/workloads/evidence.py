"""Operations as the evidence of a finding."""

from ds101.checks.result import CheckResult
from ds101.history import Operation
from ds101.maelstrom.workloads.base import Finding
from ds101.maelstrom.workloads.replies import shown


def finding(name: str, result: CheckResult) -> Finding:
    """Name the result of a check whose evidence, if it has any, is a list of operations."""
    return Finding(name, result, result.evidence or ())


def step(operation: Operation) -> str:
    """Describe an operation in one sentence.

    >>> from ds101.maelstrom.body import Body
    >>> print(step(Operation("c1", "n0", Body("read"), 0.25, 0.5, "ok", Body("read_ok", value=3))))
    At 0.250 s, c1 sent {"type": "read"} to n0, which replied {"type": "read_ok", "value": 3} at 0.500 s.
    """
    sent = f"At {operation.began:.3f} s, {operation.client} sent {shown(operation.request)} to {operation.node}"
    if operation.reply is None:
        return f"{sent}, which did not reply."
    return f"{sent}, which replied {shown(operation.reply)} at {operation.ended:.3f} s."
