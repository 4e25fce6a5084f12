"""The opening picture of lab05: an answer overtakes its question, with and without causal delivery.

The nodes are scripted for this one run, so that they do not reveal the lab's solution.
"""

from dataclasses import dataclass

from ds101.labs.lab05.given import Room
from ds101.model.messages import Message, Timer
from ds101.model.node import on
from ds101.simulation import Simulation
from ds101.trace import Trace

QUESTION, ANSWER = "Shall I pay?", "Yes, pay it."


class Ask(Timer):
    """The timer that makes n1 post its question."""


class Question(Message):
    """The post that n1 broadcasts."""


class Answer(Message):
    """The post that n2 broadcasts in response."""


class DeliversOnArrival(Room):
    """A chat node that shows each post as soon as it arrives. Node n1 asks, and n2 answers."""

    def start(self) -> None:
        if self.id == "n1":
            self.set_timer(Ask(), after=0.001)

    @on(Ask)
    def ask(self, _: Ask) -> None:
        self.deliver("n1", QUESTION)
        self.broadcast(Question())

    @on(Question)
    def hear_question(self, _: Question, __: str) -> None:
        self.deliver("n1", QUESTION)
        if self.id == "n2":
            self.deliver("n2", ANSWER)
            self.broadcast(Answer())

    @on(Answer)
    def hear_answer(self, _: Answer, __: str) -> None:
        self.deliver("n2", ANSWER)


class HoldsBack(DeliversOnArrival):
    """A chat node that holds the answer back until it has shown the question."""

    def start(self) -> None:
        super().start()
        self._has_question, self._has_answer = False, False

    @on(Question)
    def hear_question(self, question: Question, sender: str) -> None:
        super().hear_question(question, sender)
        self._has_question = True
        if self._has_answer:
            self.deliver("n2", ANSWER)

    @on(Answer)
    def hear_answer(self, answer: Answer, sender: str) -> None:
        self._has_answer = True
        if self._has_question or self.id == "n1":
            super().hear_answer(answer, sender)
        else:
            self.log("holds the answer back")


@dataclass(frozen=True)
class TwoRuns:
    """A failing run and a correct run, displayed one above the other with alternative text."""

    bad: Trace
    good: Trace

    def _repr_html_(self) -> str:
        bad = self.bad.svg(title="Delivery on arrival: n3 shows the answer before the question", in_page=True)
        good = self.good.svg(title="Causal delivery: n3 waits for the question", in_page=True)
        return f"<div>{bad}</div><div>{good}</div>"

    def __repr__(self) -> str:
        return f"Delivery on arrival:\n{self.bad.text()}\n\nCausal delivery:\n{self.good.text()}"


def two_rooms() -> TwoRuns:
    """Draw two runs in which the answer reaches n3 before the question does."""
    return TwoRuns(_run(DeliversOnArrival), _run(HoldsBack))


def _run(room: type[Room]) -> Trace:
    with Simulation(room, n=3, latency=0.001) as world:
        world.link("n1", "n3", delay=0.005)
        world.wait(0.02)
    return world.trace.filter(kinds={"send", "deliver", "log"})
