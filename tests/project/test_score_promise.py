"""Within an edition of the checks, no honest solution's score falls."""

import json
import shutil

import pytest
import score_promise
from lab_digests import is_release
from score_promise import ADVICE, broken_promises, current_scores, differences, fallen_scores, is_final, read_record

from ds101 import __version__
from ds101.labs.checks_version import VERSIONS
from ds101.labs.editions import EDITIONS, FIRST, NEWEST

FRESH_RECORD = "Run `make versions`."


def required_record(edition):
    record = read_record(edition)
    assert record, f"Edition {edition} has no record. {FRESH_RECORD}"
    return record


def recorded_scores():
    """Yield a case for each recorded score. A new edition has none until `make versions` has run."""
    for edition in EDITIONS:
        for lab, promised in read_record(edition).get("labs", {}).items():
            for name, score in promised["scores"].items():
                yield pytest.param(edition, lab, {"scores": {name: score}}, id=f"{edition}-{lab}-{score['task']}")


def hint(edition):
    return ADVICE if is_final(read_record(edition)) else FRESH_RECORD


@pytest.mark.parametrize("edition", EDITIONS)
def test_the_record_of_a_released_edition_comes_from_its_first_release(edition):
    is_unreleased = __version__.startswith(f"{edition}.0") and not is_release(__version__)
    assert required_record(edition)["release"] == (__version__ if is_unreleased else f"{edition}.0"), FRESH_RECORD


def test_the_newest_record_covers_every_lab():
    assert required_record(NEWEST)["labs"].keys() == VERSIONS.keys(), FRESH_RECORD


@pytest.mark.slow
@pytest.mark.parametrize("edition", EDITIONS)
def test_no_trial_rule_step_or_property_has_been_added_and_the_points_are_the_same(edition):
    assert all(promised["scores"] for promised in required_record(edition)["labs"].values())
    assert list(broken_promises(edition)) == [], hint(edition)


# CI scores a task without nodes and a task with nodes in each edition. In 1.2, the decoder also earns points for steps.
@pytest.mark.in_ci("1.1-lab01-Decoder", "1.2-lab01-Decoder", "1.1-lab05-VectorClock", "1.2-lab05-CausalBroadcast")
@pytest.mark.extended
@pytest.mark.parametrize(("edition", "lab", "promised"), list(recorded_scores()))
def test_no_recorded_score_has_fallen(edition, lab, promised):
    assert list(fallen_scores(promised, current_scores(lab, promised, edition))) == [], hint(edition)


@pytest.mark.parametrize(
    ("change", "messages"),
    [
        ({"trials": "other"}, ["The trials have changed."]),
        ({"scripts": "other"}, ["The trials have changed."]),
        ({"seeds": {"renamed": 2}}, ["The trials have changed."]),
        ({"points": {"safety": 2}}, ["The properties or their points have changed."]),
        ({"points": {"safety": 1, "liveness": 0}}, ["The properties or their points have changed."]),
        ({"rules": 6}, ["A rule has been added."]),
        ({"steps": {"Server": "other"}}, ["The graded steps have changed."]),
        ({"rules": 4}, []),
    ],
)
def test_a_later_release_may_only_remove_a_rule(change, messages):
    promised = {"trials": "digest", "scripts": "digest", "seeds": {"check": 1}, "rules": 5, "points": {"safety": 1}}
    assert list(differences(promised, promised | change)) == messages


@pytest.fixture
def later_release(tmp_path, monkeypatch):
    """Provide a function that runs `make versions` with an edited record of one task of lab05."""
    shutil.copytree(score_promise.RECORDS, tmp_path, dirs_exist_ok=True)
    path, recorded = tmp_path / f"{FIRST}.json", read_record(FIRST)["labs"]["lab05"]
    name, score = next(iter(recorded["scores"].items()))
    monkeypatch.setattr(score_promise, "RECORDS", tmp_path)

    def record_with(rules, points):
        scores = {name: score | {"points": score["points"] + points}}
        return {
            "release": "1.1.0",
            "labs": {"lab05": recorded | {"rules": recorded["rules"] + rules, "scores": scores}},
        }

    def is_up_to_date_after_running(rules=0, points=0):
        path.write_text(json.dumps(record_with(rules, points)), encoding="utf-8")
        score_promise.main([FIRST])
        return json.loads(path.read_text(encoding="utf-8")) == record_with(0, 0)

    return is_up_to_date_after_running


@pytest.mark.slow
def test_a_later_release_cannot_record_stricter_checks(later_release):
    with pytest.raises(SystemExit, match="lab05: A rule has been added"):
        later_release(rules=-1)
    with pytest.raises(SystemExit, match=r"lab05: The score of .* has fallen"):
        later_release(points=1)


@pytest.mark.slow
def test_a_later_release_records_what_it_has_relaxed(later_release):
    assert later_release(rules=1, points=-1)
