"""Check a property against generated test cases, and shrink the first case that breaks it.

In a lab that is checked this way, each property has the options `cases`, `case` and `trial`, and optionally `simpler`
(see `specification.PropertyOptions`). `trial(part, verbose)` returns a context manager that runs the student's part,
and `check(trial, case)` runs one test case inside it. A trial that uses TCP has the method `tcp_processes(cases)`,
which returns the number of processes that it starts for that many cases.
"""

from collections.abc import Callable, Generator, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain
from typing import Any

import msgspec

from ds101.checks.result import CheckResult, Requirement, broken, inconclusive
from ds101.errors import LaunchError, Mistake, NodeError
from ds101.host import IN_BROWSER
from ds101.labs.functions.isolated_call import runner_of
from ds101.labs.replays.outcome import not_applicable
from ds101.labs.specification import Effort, Parts, Property
from ds101.model.crashes import crash_in, explain_copy_failure
from ds101.output.capture import Tail, capturing, forget_warnings
from ds101.output.console import printable
from ds101.processes.launcher import catch_up
from ds101.shrink import shrink
from ds101.text import counted
from ds101.verdict import Verdict

MAX_SHRINK_ATTEMPTS = 200  # Each attempt runs one more test case.

TryCase = Callable[[Any], CheckResult]

LOADS = Requirement(
    "A part can be loaded in a separate process.",
    "Which global variables does your code use, and can each of them be pickled?",
)


def judge_by_cases(parts: Parts, asked: Sequence[Property], effort: Effort) -> CaseEvaluator:
    """Create an evaluator that uses generated test cases. Pass this function to `Lab` as `judging`."""
    if IN_BROWSER:
        raise Mistake(
            "The checks of this lab need real processes and sockets, which a browser does not provide. "
            "Install ds101 and open the lab on your own computer."
        )
    return CaseEvaluator(parts, asked, effort)


@dataclass(frozen=True)
class CaseEvaluator:
    """An evaluator that checks each property of a solution against that property's own test cases."""

    parts: Parts
    asked: Sequence[Property]
    effort: Effort

    @property
    def runs(self) -> int:
        """Always 0, because test cases do not count as runs."""
        return 0

    def judge(self, prop: Property) -> Generator[str, None, CheckResult]:
        """Check one property and return its result, including the shrunk counterexample if it fails."""
        yield "running test cases"
        return _check_property(prop, self.parts, self.effort, verbose=bool(self.effort.replay))

    def replay(self, prop: Property, line: str) -> CheckResult:
        """Run one test case, and show what the solution prints."""
        return _check_property(prop, self.parts, Effort(replay=line), verbose=True)

    def line_to_retry(self, _: Property, result: CheckResult) -> str:
        """Return the line of the shrunk case. Even a slow case takes less time than finding and shrinking it again."""
        return result.replay

    def retry(self, prop: Property, line: str, _: str) -> CheckResult | None:
        """Run a saved test case, and return its result if it still breaks the property."""
        try:
            result = _check_property(prop, self.parts, Effort(replay=line), verbose=False)
        except Mistake:
            return None
        return result if result.verdict is Verdict.BROKEN and result.replay and not result.to_do else None

    def explain(self, _: Property, result: CheckResult) -> CheckResult:
        """Return the result unchanged, because it already contains its counterexample."""
        return result


def _check_property(prop: Property, parts: Parts, effort: Effort, verbose: bool) -> CheckResult:
    """Run the replayed test case if there is one, and otherwise search the generated cases."""
    (part_name,) = prop.needs
    replayed = _parse_case(prop, effort.replay) if effort.replay else None
    try:
        with capturing() as output, prop.data["trial"](parts[part_name], verbose) as trial:
            try_case = partial(_try_case, prop, trial, output)
            if replayed is None:
                cases_by_seed = (prop.data["cases"](random, effort.size) for random in effort.generators(prop.title))
                result = _search(prop, trial, try_case, chain.from_iterable(cases_by_seed))
            else:
                result = try_case(replayed)
    except (Mistake, NodeError) as error:  # The part could not be pickled, or it crashed while it was being loaded.
        if failure := explain_copy_failure(error):
            return inconclusive(failure)
        return broken(str(error), evidence=crash_in(error), rule=LOADS)
    except (LaunchError, OSError) as error:  # The check's own sockets, files or processes failed.
        reason = f"The check could not be completed on this machine ({error}). Run it again."
        return inconclusive(reason) if replayed is None else not_applicable(reason)
    if verbose and result.verdict is not Verdict.BROKEN:  # Only the report of a failure includes the output.
        print(printable(output.take()), end="")
    return result if runner_of(parts[part_name]) is None else replace(result, printed=None)


def _search(prop: Property, trial: Any, try_case: TryCase, cases: Iterator[Any]) -> CheckResult:
    last = inconclusive("No test cases were generated for this property.")
    undecided: CheckResult | None = None
    count = 0
    for count, case in enumerate(cases, start=1):
        last = try_case(case)
        if last.verdict is Verdict.BROKEN:
            failure = last if last.to_do else _shrink_case(prop, try_case, case, last)
            return replace(failure, looked=counted(count, "case"))
        if last.verdict is Verdict.INCONCLUSIVE:
            undecided = last
    processes = trial.tcp_processes(count) if hasattr(type(trial), "tcp_processes") else 0
    return replace(last if undecided is None else undecided, looked=counted(count, "case"), processes=processes)


def _shrink_case(prop: Property, try_case: TryCase, case: Any, finding: CheckResult) -> CheckResult:
    """Return the result of the simplest test case that still breaks the property."""
    if "simpler" not in prop.data:
        return finding
    return shrink(
        (case, finding),
        lambda attempt: ((simpler, try_case(simpler)) for simpler in prop.data["simpler"](attempt[0])),
        lambda attempt: attempt[1].verdict is Verdict.BROKEN,
        range(MAX_SHRINK_ATTEMPTS),
    )[1]


def _try_case(prop: Property, trial: Any, output: Tail, case: Any) -> CheckResult:
    output.take()
    forget_warnings()
    finding: CheckResult = prop.check(trial, case)
    catch_up()  # Otherwise, a line that is still in flight would be attributed to the next case.
    if finding.verdict is Verdict.BROKEN:
        finding = replace(finding, printed=output.printed)
    return replace(finding, replay=f"{prop.title} {msgspec.json.encode(case).decode()}")


def _parse_case(prop: Property, replay: str) -> Any:
    try:
        return msgspec.json.decode(replay.removeprefix(prop.title), type=prop.data["case"])
    except msgspec.DecodeError as error:
        raise Mistake(f"The replay line is not valid ({error}). Copy the entire line from the report.") from None
