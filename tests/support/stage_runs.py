"""The first runs of one of a lab's stages, and the results of its properties, without a search or a report."""

from itertools import islice
from random import Random

from ds101.labs.specification import find_lab
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.trial_runner import check_run
from ds101.verdict import Verdict


def runs_of(stage, parts, count=None, size=1):
    """Yield the runs of the first `count` trials, or of all."""
    for trial in islice(stage.trials(Random(1), size), count):
        yield stage.run(nodes_for(stage, parts), trial)


def results_in(lab, stage, run):
    """Return the result of each of a stage's properties, by title."""
    return {prop.title: check_run(prop, run) for prop in find_lab(lab).properties if stage in prop.stages}


def violations_in(lab, stage, run):
    return {title: result for title, result in results_in(lab, stage, run).items() if result.verdict is Verdict.BROKEN}
