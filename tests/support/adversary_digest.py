"""Print a digest of the decisions that the adversary makes against one Raft. It runs in every supported Python."""

from hashlib import sha256
from itertools import islice
from random import Random

import msgspec

from autograder.mutants.lab13.alternative_3 import CompactStore
from ds101.labs.lab13.stages import COMPACT_ADVERSARY
from ds101.model.mode import LAB_MODE

if __name__ == "__main__":
    digest = sha256()
    nodes = COMPACT_ADVERSARY.nodes({"CompactStore": CompactStore})
    with LAB_MODE.applied():
        for trial in islice(COMPACT_ADVERSARY.trials(Random(1), 1), 20):
            trial.run(nodes, watch=False)
            digest.update(msgspec.json.encode(trial.script.as_json()))
    print(digest.hexdigest()[:16])
