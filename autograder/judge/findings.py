"""Asking a sandbox for the beginners' mistakes in a solution. The answer affects only the feedback, never a score."""

from collections.abc import Mapping
from typing import Any

import msgspec

from autograder.judge.connection import LOADING_TIMEOUT
from autograder.judge.remote_functions import DEFAULT_SANDBOX, SandboxRunner
from autograder.judge.sandboxed_node import SandboxedNode
from autograder.judge.solution import Solution
from autograder.judge.untrusted_text import printable, trusted_location
from ds101.labs.functions.isolated_call import Returned
from ds101.labs.mistakes.inspection import findings_in_sandbox
from ds101.labs.specification import find_lab
from ds101.world.mistakes.finding import FINDINGS, Finding

MAX_FINDINGS = 200


def attach_findings(lab: str, stubs: Mapping[str, Any], endpoints: Mapping[str, str], solution: Solution) -> None:
    """Store the findings about each node on its stub, where the check looks for them."""
    specification = find_lab(lab)
    cells = {file: text for file, (_, text) in solution.cells.items()}
    for part, stub in stubs.items():
        if isinstance(stub, type) and issubclass(stub, SandboxedNode):
            arguments = (specification.name, specification.handles.get(part), cells)
            runner = SandboxRunner(endpoints[DEFAULT_SANDBOX], part)
            outcome = runner.ask(findings_in_sandbox, (), arguments, LOADING_TIMEOUT)
            findings = _decoded(outcome.value) if isinstance(outcome, Returned) else []
            setattr(stub, FINDINGS, tuple(_sanitized(finding, solution.labels) for finding in findings))


def _decoded(value: Any) -> list[Finding]:
    try:
        return msgspec.convert(value, list[Finding])[:MAX_FINDINGS]
    except msgspec.ValidationError:
        return []


def _sanitized(finding: Finding, labels: Mapping[str, str]) -> Finding:
    file, line, function = finding.location or ("", 0, "")
    return finding._replace(
        problem=printable(finding.problem),
        location=trusted_location((labels.get(file, ""), line, function)),
        remedy=printable(finding.remedy),
    )
