"""However a protocol is written and checked, a broken one never holds, and a correct one is never broken."""

from random import Random

import pytest
from agreement.engines import REFUSED
from agreement.samples import SAMPLES
from agreement.variants import Variant, draw, verdicts

from ds101.model.mode import LAB_MODE

pytestmark = [pytest.mark.slow, pytest.mark.subprocess]
BY_NAME = {sample.nodes: sample for sample in SAMPLES}
# A search found each of these disagreements.
KNOWN_FAULTS = {
    "an installed package has a global": Variant(BY_NAME["IdsFromAGlobal"], is_installed=True),
    "a trial's check asks for a base class": Variant(BY_NAME["FlakyRouter"], subclass=0),
    "the hash seed favors the right peer": Variant(BY_NAME["RouterBySetOrder"], has_helpers=True, hash_seed=745),
}


def allowed_verdicts(variant, engine):
    is_lab = engine.endswith("Stage")
    if variant.sample.is_correct:
        # A property that asks for the base class of a message is refused, because it would match nothing.
        return {"holds", REFUSED} if variant.subclass is not None and not is_lab else {"holds"}
    excuses = [variant.sample.excused_by, "checks_names" if variant.subclass is not None else ""]
    is_excused = is_lab and any(not getattr(LAB_MODE, field) for field in excuses if field)
    return {"broken", "inconclusive", REFUSED, *(["holds"] if is_excused else [])}


def assert_agreement(variant, folder):
    folder.mkdir()
    found = verdicts(variant, folder)
    wrong = {engine: verdict for engine, verdict in found.items() if verdict not in allowed_verdicts(variant, engine)}
    assert not wrong, f"{variant}, in {folder}"


# CI has every pitfall, both locks and one faulty election.
@pytest.mark.in_ci("Lock", "Router", "Ids", "Queue", "ForgetsItsVote")
@pytest.mark.sample(2)
@pytest.mark.parametrize("name", BY_NAME)
def test_the_verdict_does_not_depend_on_how_a_protocol_is_written_or_checked(name, tmp_path, count, soak_seed):
    random = Random(f"{soak_seed} {name}")
    for number in range(count(1, 20)):
        assert_agreement(draw(BY_NAME[name], random), tmp_path / str(number))


@pytest.mark.parametrize("name", KNOWN_FAULTS)
def test_a_known_disagreement_stays_fixed(name, tmp_path):
    assert_agreement(KNOWN_FAULTS[name], tmp_path / "variant")
