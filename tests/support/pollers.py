"""Reference solutions with an additional timer, which is either steady or out of control."""

from autograder.mutants import designs, parts_of

WITH_TIMER = """
from ds101 import Timer, on

class Poll(Timer):
    number: int

class {part}({part}):
    def start(self):
        super().start()
        self.set_timer(Poll(1), after=0.01)

    @on(Poll)
    def handle_poll(self, timer):
        {handler}
"""
DOUBLING = "for bit in (0, 1): self.set_timer(Poll(2 * timer.number + bit), after=0.01)"


def every(period):
    """Return the handler of a steady timer."""
    return f"self.set_timer(timer, after={period})"


def with_timer(lab, part, handler):
    """Return a part of a lab's reference solution with a timer whose handler is this line."""
    source = designs(lab)["reference"] + WITH_TIMER.format(part=part, handler=handler)
    return next(cls for cls in parts_of(lab, source, "with a timer") if cls.__name__ == part)
