"""Labs 09, 12 and 13: a message that the network could have duplicated or delayed costs no points."""

from types import SimpleNamespace

import pytest
from lab_steps import step_named
from resending import resending

from autograder.mutants import reference
from autograder.mutants.counterexamples import load_cases, property_of_line, replay
from ds101 import Timer, on
from ds101.labs.lab09.analysis import exchanges, unauthorized_replies
from ds101.labs.lab09.given import VIEW_SERVICE
from ds101.labs.lab09.harness import GATEWAY
from ds101.labs.lab12.given import ElectionTimeout, Heartbeat
from ds101.labs.lab13.given import AppendEntries
from ds101.labs.specification import find_lab
from ds101.model.node import handlers_of
from ds101.trace import Event, Trace
from ds101.verdict import Verdict

REQUEST = {"client": "ada", "seq": 1, "op": "get", "key": "seat", "value": ""}


def learns(server, number, primary, incarnation=1):
    view = {"number": number, "primary": primary, "backup": None}
    return "deliver", VIEW_SERVICE, server, "ViewUpdate", {"incarnation": incarnation, "view": view}


def starts(server, incarnation=1):
    return "send", server, VIEW_SERVICE, "Ping", {"incarnation": incarnation}


def replies(value=""):
    return "send", "n3", GATEWAY, "Reply", {"client": "ada", "seq": 1, "value": value}


BEGINS = "send", GATEWAY, "n3", "Request", REQUEST
ARRIVES = "deliver", GATEWAY, "n3", "Request", REQUEST
TAKEOVER, DEPOSED = learns("n4", 2, "n4"), learns("n3", 2, "n4")
STORIES = {
    "finishes a request": ([BEGINS, ARRIVES, TAKEOVER, DEPOSED, replies()], False),
    "repeats a reply": ([BEGINS, TAKEOVER, ARRIVES, replies(), DEPOSED, replies()], False),
    "changes a reply": ([BEGINS, TAKEOVER, ARRIVES, replies(), DEPOSED, replies("Bob")], True),
    "received it after the takeover": ([BEGINS, TAKEOVER, ARRIVES, DEPOSED, replies()], True),
    "received it in the new view": ([BEGINS, DEPOSED, ARRIVES, TAKEOVER, replies()], True),
    "answers a later request": ([TAKEOVER, DEPOSED, BEGINS, ARRIVES, replies()], True),
    "does not know the new view": ([TAKEOVER, BEGINS, ARRIVES, replies()], True),
    "has restarted": ([BEGINS, ARRIVES, starts("n3", 2), ARRIVES, replies()], True),
}


@pytest.mark.parametrize("story", STORIES)
def test_a_deposed_primary_may_only_repeat_a_reply_or_finish_what_it_received_before_the_takeover(story):
    steps, is_broken = STORIES[story]
    events = []
    for number, (kind, src, dst, name, body) in enumerate([starts("n3"), starts("n4"), learns("n3", 1, "n3"), *steps]):
        node = src if kind == "send" else dst
        events.append(Event(f"{node}.{number}", kind, number, node, number, src=src, dst=dst, type=name, body=body))
    run = SimpleNamespace(trace=Trace(events))
    assert any(unauthorized_replies(run, exchanges(run))) == is_broken


TERM_RULES = ("CURRENT_TERM", "INCREMENTS_TERM", "RESTARTS_AS_FOLLOWER", "REDIRECTS", "_campaign")


class Echo(Timer):
    left: int


@pytest.mark.slow
@pytest.mark.parametrize("habit", ["old ones first", "old ones last"])
@pytest.mark.parametrize("lab", ["lab12", "lab13"])
def test_a_raft_node_may_send_earlier_messages_again(lab, habit):
    parts = find_lab(lab).parts_among(resending(lab, habit))
    # The stored counterexamples of the rules about terms are short runs with crashes and changes of leader.
    cases = [case for case in load_cases(lab) if any(name in rule for rule in case.rules for name in TERM_RULES)]
    assert cases
    for case in cases:
        result = replay(property_of_line(lab, case.replay), parts, case.replay)
        assert result.verdict is not Verdict.BROKEN, result.headline


@pytest.mark.parametrize(("lab", "step"), [("lab12", "steps_down"), ("lab13", "keeps_leading")])
def test_a_deposed_leader_may_repeat_a_heartbeat_but_not_continue_to_lead(lab, step):
    *_, part = (part for part in reference(lab) if part.__name__ in ("Raft", "Leader"))
    kind = Heartbeat if lab == "lab12" else AppendEntries

    handler = handlers_of(part)[kind.__name__]

    def echoing(times):
        class Echoing(part):
            """A node that repeats its first heartbeat once another leader has contacted it."""

            heartbeat = None

            @on(Echo)
            def echo(self, timer):
                if timer.left:
                    self.send(*self.heartbeat)
                    self.set_timer(Echo(timer.left - 1), after=0.2)
                    if times > 1:
                        self.cancel_timer(ElectionTimeout())

        def hear_rival(node, message, sender):
            getattr(part, handler)(node, message, sender)
            node.set_timer(Echo(times), after=0.2)

        def send(node, to, message):
            if isinstance(message, kind):
                node.heartbeat = node.heartbeat or (to, message)
            part.send(node, to, message)

        setattr(Echoing, handler, hear_rival)
        if lab == "lab12":  # The step sends a rival's heartbeat only to a leader that has ignored a reply.
            Echoing.hear = lambda *_: None
        Echoing.send, Echoing.broadcast = send, lambda node, message: [send(node, peer, message) for peer in node.peers]
        return {part.__name__: Echoing}

    assert step_named(lab, step).run(echoing(1)).verdict is Verdict.HOLDS
    flooding = step_named(lab, step).run(echoing(100))
    assert "It should have stepped down." in flooding.headline
