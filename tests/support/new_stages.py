"""Running only the stages that editions after the first have added."""

from ds101.labs.editions import FIRST, NEWEST
from ds101.labs.solution_rules.any_design import accepting_any_design
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages.discard_output import discard_output


def new_stages(properties):
    stages = {stage.name: stage for prop in properties for stage in prop.stages}
    graded = [stage for stage in stages.values() if stage.runs_in(NEWEST) and not stage.extra_seeds_only]
    return [stage for stage in graded if stage.since != FIRST]


def failures_in_new_stages(lab, parts, task="", seed=1, first_only=False):
    """Return the stage and the reason, by title, for each property that these stages break or leave undecided."""
    specification = find_lab(lab)
    parts = specification.parts_among(tuple(parts))
    properties = specification.properties_of_task(task) if task else specification.properties
    properties = [prop for prop in properties if parts.keys() >= set(prop.needs)]
    failures = {}
    for stage in new_stages(properties):
        asked = [prop for prop in properties if stage in prop.stages]
        runner = stage.begin(parts, asked, Effort(seed, edition=NEWEST))
        with accepting_any_design(NEWEST), discard_output():
            for _ in (progress for prop in asked for progress in runner.search(prop)):
                if first_only and any(outcome.failure for outcome in runner.outcomes.values()):
                    break
        for title, outcome in runner.outcomes.items():
            if failure := outcome.failure or outcome.ruled_out:
                failures[title] = f"{stage.name}: {failure.result.headline}"
            elif outcome.undecided:
                failures[title] = f"{stage.name}: {outcome.undecided}"
        if first_only and failures:
            break
    return failures
