"""`Violations`, in which a reference model collects the rules that a run breaks.

A reference model makes one pass over a trace, and keeps the first violation of each rule. The properties share that
pass through `Run.analysis`.
"""

from collections.abc import Container

from ds101.checks.result import CheckResult


class Violations[Key](dict[Key, CheckResult]):
    """The first violation of each rule, in the order in which they were found.

    A model adds violations with `setdefault`, because a rule's later violations often only follow from its first one.
    It makes one pass over the trace, which all properties share through `Run.analysis`. Each selects its own rules:

    >>> from ds101.checks.result import broken, holds
    >>> violations = Violations[str]()
    >>> for rule, headline in [("votes", "n1 voted twice."), ("terms", "n2 lost a term."), ("votes", "So did n3.")]:
    ...     _ = violations.setdefault(rule, broken(headline))
    >>> violations.earliest(["terms", "votes"], default=holds()).headline
    'n1 voted twice.'
    >>> violations.earliest(["timeouts"], default=holds()).verdict
    Verdict.HOLDS
    """

    def earliest(self, rules: Container[Key], *, default: CheckResult) -> CheckResult:
        """Return the earliest violation of one of these rules, or `default` if there is none."""
        return next((violation for rule, violation in self.items() if rule in rules), default)
