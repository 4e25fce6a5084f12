"""A message leaves a FIFO queue only by a step that the nodes can really take."""

from ds101 import Message, Node, Verdict, explore, on
from ds101.puzzles import puzzle


class Entry(Message):
    pass


class Commit(Message):
    pass


class Primary(Node):
    def start(self):
        self.send("backup", Entry())
        self.send("backup", Commit())


class Backup(Node):
    def start(self):
        self.entries = self.committed = 0

    @on(Entry)
    def append(self, entry, primary):
        self.entries += 1
        self.last_heard = self.now()

    @on(Commit)
    def commit(self, commit, primary):
        self.committed += 1


class OnlyDraws(Backup):
    def append(self, entry, primary):
        self.random.choice("ab")


def commits_only_what_it_has(view):
    return view.state("backup")["committed"] <= view.state("backup")["entries"]


NODES = {"primary": Primary, "backup": Backup}
MODEL = {"network": "fifo", "invariants": commits_only_what_it_has}


def test_a_message_with_an_unknown_effect_is_not_skipped():
    result = explore(NODES, **MODEL)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.needs_clock_or_draw
    assert puzzle(NODES, **MODEL).moves == []


def test_such_a_message_can_still_be_lost():
    assert explore(NODES, drops=1, **MODEL).violation.schedule == "lose:primary>backup.Entry primary>backup.Commit"


def test_a_delivery_that_only_draws_can_be_replayed():
    assert explore(NODES | {"backup": OnlyDraws}, **MODEL).verdict is Verdict.BROKEN
