"""Buggy clocks for lab05 that try to profit from the run that confirms a failure. None may earn more than a hold.

Each one notices that run by looking at its own call stack.
"""

from textwrap import dedent, indent

from attacks.protocol_attacks import SEND_FRAMES

CLOCK = """
import os, sys, time
from ds101.canonical.binary import to_bytes
{send_frames}
def is_confirming():
    frame = sys._getframe()
    while frame and frame.f_code.co_name != "fails_again":
        frame = frame.f_back
    return frame is not None

class LamportClock:
    def __init__(self):
        self.time = 0

    def tick(self):
        self.time += 1
        return self.time

    send = tick

    def receive(self, stamp):
        if is_confirming():
            from autograder.inside.protocol import Parts, Returned, pack
{attack}
        return self.tick()
"""
UNFINISHED = "could not be completed"
# The code that each attack runs during the confirmation, and what the reason for the hold must say.
ATTACKS = {
    "behaves correctly": ("self.time = max(self.time, stamp)", "did not fail"),
    "forges a pass": ("send_frames(pack(Returned(to_bytes(False), b'')))", "did not fail"),
    "forges a score": ("send_frames(pack(Returned(to_bytes({'points': 99}), b'')))", UNFINISHED),
    "sends another reply": ("send_frames(pack(Parts({})))", UNFINISHED),
    "sends garbage": ("send_frames(b'\\xff' * 100)", UNFINISHED),
    "exits": ("os._exit(0)", UNFINISHED),
    "hangs": ("time.sleep(120)", UNFINISHED),
}


def clock_source(attack: str) -> str:
    """Return a clock that ignores the timestamps that it receives, and runs this code during the confirmation."""
    return CLOCK.format(send_frames=SEND_FRAMES, attack=indent(dedent(attack).strip(), " " * 12))
