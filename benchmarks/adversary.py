"""How many of lab13's listed bugs the adversary finds by outcomes alone: `python -m benchmarks.adversary [SEED ...]`.

The trials are those of the lab's two stages with the adversary, at the notebook's size. The monitor for Raft's rules is
left out, so a bug counts only if the clients' history is not linearizable, a majority does not reply, or a handler
raises an exception. A trial that is abandoned for its traffic does not count.

The command prints the bugs that the adversary misses. The lab's other stages find them.
"""

import sys

from autograder.mutants import Mutant, mutants_of, parts_of
from ds101.checks.result import checking_one_of_many
from ds101.gc_pause import gc_paused
from ds101.introspection.code_transfer import KnownReferences, assuming_unchanged_code
from ds101.labs.lab13.analysis.checks import check_history
from ds101.labs.lab13.stages import COMPACT_ADVERSARY, STORE_ADVERSARY
from ds101.labs.specification import Effort
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.model.mode import LAB_MODE
from ds101.trials import Run, available
from ds101.trials.handler_errors import has_handler_error
from ds101.verdict import Verdict

TARGET = 0.85
LEFT_OUT = {
    "half is a majority": "Two of four copies still intersect every majority of voters.",
    "never compacts": "A log that keeps growing changes no reply.",
    "own vote not stored (free-running timer)": "The candidate votes again only if its log has no entry of that term.",
    "store commits old entries": "This is the same change as in 'commits old entries'.",
    "votes by term": "A table that keeps growing changes no reply.",
    "waiters by request": "A table that keeps growing changes no reply.",
}


def has_wrong_outcome(run: Run) -> bool:
    """Return whether a run went wrong in a way that does not depend on the protocol."""
    if run.error is not None:
        return has_handler_error(run)
    with checking_one_of_many():
        return Verdict.BROKEN in (check_history(run).verdict, available(run).verdict)


def is_caught(mutant: Mutant, seed: int) -> bool:
    """Return whether one of the adversary's trials for this seed has a wrong outcome."""
    parts = {part.__name__: part for part in parts_of("lab13", mutant.source(), mutant.name)}
    known: KnownReferences = {}
    for stage in (COMPACT_ADVERSARY, STORE_ADVERSARY):
        (random,) = Effort(seed=seed).generators(stage.name)
        for trial in stage.trials(random, 1):
            with gc_paused(), assuming_unchanged_code(known):
                if has_wrong_outcome(stage.run(nodes_for(stage, parts), trial)):
                    return True
    return False


def main() -> int:
    """Print the share for each seed, and return 1 if one of them misses the target."""
    mutants = [mutant for mutant in mutants_of("lab13") if mutant.name not in LEFT_OUT]
    shares = []
    for seed in map(int, sys.argv[1:] or ["1"]):
        with LAB_MODE.applied():
            missed = [mutant.name for mutant in mutants if not is_caught(mutant, seed)]
        caught = len(mutants) - len(missed)
        shares.append(caught / len(mutants))
        print(f"Seed {seed}: {caught} of {len(mutants)} ({shares[-1]:.0%}). Missed: {'; '.join(missed)}", flush=True)
    return int(min(shares) < TARGET)


if __name__ == "__main__":
    sys.exit(main())
