"""Search for a failing history, or replay one. Run this with tests/support on PYTHONPATH."""

import argparse
import os
import tempfile
from itertools import count
from pathlib import Path

from grade_histories.driver import temporary_course
from grade_histories.generator import SYSTEMS, generate, generate_term
from grade_histories.shrinker import parse, play, shrink

GENERATORS = {"one": [generate], "several": [generate_term], "any": [generate, generate_term]}


def search(reset, generators, first_seed, seconds):
    failures = 0
    for seed in count(first_seed):
        if failure := play(generators[seed // len(SYSTEMS) % len(generators)](seed), reset):
            failures += 1
            print(f"# Seed {seed} failed after {_cpu_seconds():.0f} CPU s: {failure.violation}", flush=True)
            print(shrink(failure, reset), flush=True)
        if _cpu_seconds() > seconds:
            break
    print(f"# {seed - first_seed + 1} histories, {failures} failures, {_cpu_seconds():.0f} CPU s")


def _cpu_seconds():
    times = os.times()
    return times.user + times.system + times.children_user + times.children_system


def main():
    parser = argparse.ArgumentParser(prog="python -m grade_histories", description=__doc__)
    parser.add_argument("history", nargs="?", help="A history to replay, with the output of its commands.")
    parser.add_argument("--seed", type=int, default=1000, help="The first seed of a search.")
    parser.add_argument("--seconds", type=float, default=60, help="The CPU time after which a search ends.")
    parser.add_argument("--labs", choices=GENERATORS, default="any", help="How many labs a history has.")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, temporary_course(Path(folder).resolve()) as reset:
        if options.history:
            print(play(parse(options.history), reset, print) or "The history passes.")
        else:
            search(reset, GENERATORS[options.labs], options.seed, options.seconds)


if __name__ == "__main__":
    main()
