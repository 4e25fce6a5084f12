"""The functions that older versions of chapter 06 call still give their verdicts."""

from ds101 import on
from ds101.examples.board import NewGate, Terminal
from ds101.examples.check_in import CheckIn, Names
from ds101.examples.converging_board import check_convergence
from ds101.examples.replication import check_passenger_list
from ds101.model.messages import Timer


class Overwriting(CheckIn):
    @on(Names)
    def hear(self, message, desk):
        self.names = set(message.names)


class Tick(Timer):
    pass


class Repeating(Terminal):
    def start(self):
        super().start()
        if self.id == "n1":
            self.repeat(Tick())

    @on(Tick)
    def repeat(self, timer):
        self.broadcast(NewGate(self.gate))
        self.set_timer(timer, after=60)


def test_a_desk_that_merges_the_lists_is_accepted(capsys):
    check_passenger_list(CheckIn)
    assert capsys.readouterr().out.startswith("✓ Solved: ")


def test_a_desk_that_overwrites_its_list_is_rejected(capsys):
    check_passenger_list(Overwriting)
    assert capsys.readouterr().out.startswith("✗ Not solved yet: n1 forgot")


def test_a_board_that_repeats_its_gate_is_accepted():
    assert check_convergence(Repeating).headline.startswith("Solved: ")


def test_a_board_that_sends_each_update_once_is_rejected_with_a_diagram():
    result = check_convergence(Terminal)
    assert result.headline.startswith("Not solved yet: Ada last wrote B2, but n2 returns A1")
    assert "Write" in result.svg()
