"""Report a failure at the malformed message that preceded it. This changes explanations, and never a verdict."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ds101.checks.result import CheckResult, Requirement
from ds101.errors import Crash
from ds101.labs.field_rules import FieldRule, Malformed
from ds101.labs.ruled_out import ruled_out_in
from ds101.labs.stages.harness.extra_messages import ROUTER
from ds101.model.messages import decode_body
from ds101.text import truncate
from ds101.trace import Event, Trace, base_name
from ds101.verdict import Verdict

MAX_VALUE_LENGTH = 60  # characters


def at_malformed_send(
    result: CheckResult, rules: Sequence[FieldRule], trace: Trace, classes: Mapping[str, type]
) -> CheckResult:
    """Make a failure describe the first malformed message that one of the student's nodes sent, if there is one."""
    if not rules or result.verdict is not Verdict.BROKEN or result.to_do or ruled_out_in(result):
        return result
    sends = [event for event in trace if event.kind == "send" and hasattr(classes.get(event.node), ROUTER)]
    if isinstance(result.evidence, Crash):  # An exception has its own line, so only its trigger can say more.
        failed = {event.cause for event in trace if event.kind == "error"}
        triggers = {event.cause for event in trace if event.id in failed}
        sends = [send for send in sends if send.id in triggers]
    for send in sends:
        for rule in rules:
            if problem := _problem(rule, send):
                statement = f"Every {send.type} has a valid {rule.field}."
                shown = Requirement(statement, rule.hint, denial="A node sent a malformed message.")
                headline = f"{problem}\nHow the run failed: {result.headline}"
                return replace(
                    result, headline=headline, evidence=Malformed(send.id, shown), brief=False, about=(send,)
                )
    return result


def _problem(rule: FieldRule, send: Event) -> str:
    if send.type != rule.kind.__name__:
        return ""
    with suppress(Exception):  # A trace omits large bodies, and a student's own type can have the same name.
        message = decode_body(rule.kind, send.body)
        if not rule.allows(message):
            value = truncate(repr(getattr(message, rule.field)), MAX_VALUE_LENGTH)
            return (
                f"{send.node} sent {send.type} to {base_name(send.dst)} with {rule.field}={value}, but {rule.reason}."
            )
    return ""
