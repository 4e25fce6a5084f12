"""The notes about the system clock and about generators other than `self.random`."""

import pytest
from cards import unwrapped

from ds101.labs import check
from ds101.labs.mistakes.outside_inputs import input_notes
from ds101.labs.specification import find_lab

TEMPLATE = """\
import logging, math, random, secrets, time, uuid
from dataclasses import dataclass, field
from datetime import datetime
from time import monotonic as clock
from ds101.labs.lab12 import Member
start = time.time()
{}
class Voter(Member):
    def start(self):
        super().start()
        {}
"""
CLOCK, RANDOM = "`self.now()`", "`self.random`"


def voter(folder, outside, inside):
    path = folder / "voter.py"
    path.write_text(TEMPLATE.format(outside, inside), encoding="utf-8")
    namespace = {"__name__": "__main__"}
    exec(compile(path.read_text(encoding="utf-8"), str(path), "exec"), namespace)
    return namespace["Voter"]


@pytest.mark.parametrize(
    ("outside", "inside", "line", "remedy"),
    [
        ("", "self.due = time.time() + 1", 11, CLOCK),
        ("", "now = clock(); print(now); self.storage['at'] = now", 11, CLOCK),
        ("", "self.due = datetime.now().timestamp()", 11, CLOCK),
        ("", "from time import perf_counter as now; self.due = now()", 11, CLOCK),
        ("", "self.clock = time.time; self.due = self.clock()", 11, CLOCK),
        ("", "self.seen.append((clock(), 1)); self.due = self.seen.pop()[0]", 11, CLOCK),
        ("", "seen = self.seen; seen.append(clock())", 11, CLOCK),
        ("", "if clock() > 5: return", 11, CLOCK),
        ("now = time.time", "self.due = now()", 11, CLOCK),
        ("def now(): return time.time_ns()", "print(now()); self.due = now()", 7, CLOCK),
        ("now = lambda: time.time()", "self.due = now()", 7, CLOCK),
        ("@dataclass\nclass Seen: at: float = field(default_factory=time.time)", "self.seen = Seen()", 8, CLOCK),
        ("", "random.shuffle(self.order)", 11, RANDOM),
        ("", "self.delay = -math.log(random.random())", 11, RANDOM),
        ("", "self.tag = uuid.uuid4().hex", 11, RANDOM),
        ("", "self.tag = uuid.uuid8(1, 2).hex", 11, RANDOM),
        ("", "self.tag = secrets.token_hex()", 11, RANDOM),
        ("", "self.peer = secrets.choice(self.peers)", 11, RANDOM),
        ("", "self.generator = random.Random()", 11, RANDOM),
        ("", "self.generator = random.Random(42)", 11, RANDOM),
        ("SHARED = random.Random(1)", "self.delay = SHARED.random()", 11, RANDOM),
        ("DELAY = random.uniform(1, 2)", "self.delay = DELAY", 7, RANDOM),
        ("", "self.tag = time.time()", 11, "differs between nodes"),
        ("", "breakpoint()", 11, "Debugger"),
        ("", "import pdb; pdb.set_trace()", 11, "Debugger"),
        ("def pause(): print(input())", "pause()", 7, "Debugger"),
    ],
)
def test_the_note_names_the_line_and_the_replacement(tmp_path, outside, inside, line, remedy):
    (note,) = input_notes(find_lab("lab12"), {"Voter": voter(tmp_path, outside, inside)})
    assert f"voter.py, line {line}" in note
    assert remedy in note


@pytest.mark.parametrize(
    ("outside", "inside"),
    [
        ("", "print(f'{time.time() - start:.3f}')"),
        ("", "now = int(clock()); logging.info('%d', now)"),
        ("", "self.began, self.term = clock(), 0; self.log(clock() - self.began)"),
        ("", "self.debug.append(f'{time.time()} started')"),
        ("", "self.debug.append((clock(), 'started'))\n        for at, text in self.debug: print(at, text)"),
        ("", "lines = []; lines.append(f'{clock()}'); print(lines)"),
        ("", "if clock() > 5: print('late')"),
        ("def stamp(): return datetime.now().isoformat()", "print(stamp())"),
        ("def say(*words): print(time.strftime('%X'), *words)", "say('at', clock())"),
        ("def say(text): print(text)", "say(f'{clock()}')"),
        ("", "clock = self.now; self.due = clock() + self.random.random()"),
        ("", "self.generator: random.Random = random.Random(self.random.random())"),
        ("", "self.tag = uuid.uuid8(1, 2, c=3).hex"),
        ("", "self.shard = random.Random('key').randrange(3)"),
        ("def input(): return 1", "self.term = input()"),
        ("def experiment(): return time.time()", "self.text = time.ctime(0)"),
    ],
)
def test_a_timestamp_in_a_log_or_a_repeatable_value_gets_no_note(tmp_path, outside, inside):
    assert input_notes(find_lab("lab12"), {"Voter": voter(tmp_path, outside, inside)}) == ()


@pytest.mark.slow
@pytest.mark.parametrize("only", ["Voter", "vote granting"])
def test_a_check_shows_the_note_once_with_or_without_steps(tmp_path, monkeypatch, capsys, only):
    monkeypatch.chdir(tmp_path)
    check("lab12", voter(tmp_path, "", "self.late = time.time() < 0"), only=only)
    assert unwrapped(capsys.readouterr().out).count("Your code reads the system clock") == 1
