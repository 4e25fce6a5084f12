"""The echo workload, in which a node returns each request's payload."""

from itertools import count

from ds101.checks.result import CheckResult, broken, check, holds, inconclusive
from ds101.history import History
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import Finding, Requests, Workload
from ds101.maelstrom.workloads.evidence import finding, step
from ds101.maelstrom.workloads.replies import ANYTHING, check_replies, shown
from ds101.text import counted
from ds101.verdict import Verdict


@check(hint='Does the reply copy the "echo" field of the request that its "in_reply_to" refers to?')
def echoes(history: History, may_be_down: bool) -> CheckResult:
    """Every reply contains the payload of its request."""
    answered = [operation for operation in history if operation.outcome == "ok"]
    for operation in answered:
        sent, returned = operation.request["echo"], operation.reply["echo"]
        if returned != sent:
            headline = f"{operation.node} echoed {shown(returned)} instead of {shown(sent)}."
            return broken(headline, [step(operation)], [operation])
    if not answered:
        return inconclusive("No request was echoed.")
    unanswered = [operation for operation in history if operation.outcome != "ok"]
    if unanswered and not may_be_down:  # This is not broken, because a slow machine can cause timeouts too.
        headline = f"{len(unanswered):,} of {counted(len(history), 'request')} got an error or no reply."
        return inconclusive(headline, [step(unanswered[0])], unanswered[:1])
    # A node that is down cannot reply, and only a reply can violate the property.
    return holds(f"{counted(len(answered), 'request')} echoed")


class Echo(Workload):
    """Clients send strings that are all different, so that a reply to the wrong request is noticed."""

    def requests(self, client: str) -> Requests:
        for number in count(1):
            yield Body("echo", echo=f"Request {number} from {client}")

    def check(self, history: History, final: History) -> list[Finding]:
        replies = check_replies(history, {"echo": {"echo": ANYTHING}})
        if replies.result.verdict is Verdict.BROKEN:
            return [replies]
        may_be_down = bool(self.settings.nemesis & {"crash", "pause"})
        return [replies, finding("echo", echoes(history, may_be_down))]
