"""Check one protocol with every engine, and print the verdicts as JSON. A variant's script calls these functions."""

import json
from random import Random

from ds101 import Mistake, Node, explore
from ds101.checks.result import broken, holds
from ds101.labs import Lab, judge, property_of
from ds101.labs.stages import ModelCheckStage, SimulationStage, judge_in_stages
from ds101.trials import System, TrialGenerator, first_failure

TRIALS = 30
REFUSED = "refused"


class Part(Node):
    """A lab needs a part, although the stages already have their nodes."""


def make_lab(nodes, check, search, system):
    """Return an instructor's lab, which has a property for each kind of stage."""
    options = dict(search)
    n, clients = options.pop("n", None), options.pop("clients", {})
    stages = [ModelCheckStage("search", lambda _: nodes, n, clients, options=options)]
    if system:
        stages.append(SimulationStage("simulation", lambda _: nodes, lambda *_: _trials(system)))
    properties = tuple(_property(stage, check) for stage in stages)
    return Lab("lab50", "Sample", ("Part",), judge_in_stages, checks=properties)


def report(nodes, check, search, system, *, in_list, order):
    """Print each engine's verdict. They run in a random `order`, so that none may leave a setting behind."""
    checks = Random(order).sample([check, _is_harmless], 2) if in_list else check
    engines = {
        "explore": lambda: explore(nodes, invariants=checks, **search),
        "ModelCheckStage": lambda: _in_the_lab("ModelCheckStage"),
    }
    if system:
        engines["first_failure"] = lambda: first_failure(nodes, checks, _trials(system))
        engines["SimulationStage"] = lambda: _in_the_lab("SimulationStage")
    verdicts = {}
    for name in Random(order).sample(sorted(engines), len(engines)):
        try:
            verdicts[name] = engines[name]().verdict.value
        except Mistake:
            verdicts[name] = REFUSED
    print(json.dumps(verdicts))


def _is_harmless(_):
    return True


def _trials(system):
    return TrialGenerator(lambda _: System(**system), TRIALS)(Random(1))


def _property(stage, check):
    @property_of("lab50", points=1, title=type(stage).__name__, hint="Is it safe?", needs=("Part",), stages=(stage,))
    def safety(view):
        """The sample's property holds."""
        return holds() if check(view) else broken("The sample's property is broken.")

    return safety


def _in_the_lab(title):
    return judge("lab50", Part, only=title).findings[title]
