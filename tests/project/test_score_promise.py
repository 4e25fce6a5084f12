"""Within a series of releases, such as 1.0.x, no honest solution's score falls."""

import json

import pytest
import score_promise
from score_promise import ADVICE, PROMISE, broken_promises, current_scores, differences, fallen_scores, may_record

from ds101 import __version__

RECORD = json.loads(PROMISE.read_text(encoding="utf-8"))
FRESH_RECORD = "Run `make versions`."
HINT = FRESH_RECORD if may_record(RECORD["release"], __version__) else ADVICE


def test_the_record_comes_from_the_first_release_of_this_series():
    first_release = score_promise.first_release_of(__version__)
    # Until the checks get stricter, the development version of a minor release keeps the record of the last series.
    is_next_series = __version__.startswith(f"{first_release}.dev") and may_record(RECORD["release"], __version__)
    assert RECORD["release"] == first_release or is_next_series, FRESH_RECORD


@pytest.mark.slow
def test_no_trial_rule_or_property_has_been_added_and_the_points_are_the_same():
    assert list(broken_promises(RECORD)) == [], HINT


@pytest.mark.in_ci("lab01", "lab05")
@pytest.mark.extended
@pytest.mark.parametrize("lab", RECORD["labs"])
def test_no_recorded_score_has_fallen(lab):
    promised = RECORD["labs"][lab]
    assert promised["scores"]
    assert list(fallen_scores(promised, current_scores(lab, promised))) == [], HINT


@pytest.mark.parametrize(
    ("change", "messages"),
    [
        ({"trials": "other"}, ["The trials have changed."]),
        ({"scripts": "other"}, ["The trials have changed."]),
        ({"seeds": {"renamed": 2}}, ["The trials have changed."]),
        ({"points": {"safety": 2}}, ["The properties or their points have changed."]),
        ({"points": {"safety": 1, "liveness": 0}}, ["The properties or their points have changed."]),
        ({"rules": 6}, ["A rule has been added."]),
        ({"rules": 4}, []),
    ],
)
def test_a_patch_release_may_only_remove_a_rule(change, messages):
    promised = {"trials": "digest", "scripts": "digest", "seeds": {"check": 1}, "rules": 5, "points": {"safety": 1}}
    assert list(differences(promised, promised | change)) == messages


@pytest.mark.parametrize(
    ("recorded", "version", "is_allowed"),
    [
        ("1.0.0.dev0", "1.0.0.dev0", True),
        ("1.0.0.dev0", "1.0.0", True),
        ("1.0.0", "1.0.0", False),
        ("1.0.0", "1.0.1.dev0", False),
        ("1.0.0", "1.0.1", False),
        ("1.0.0.dev0", "1.0.1", False),
        ("1.0.0", "1.1.0.dev0", True),
    ],
)
def test_the_record_is_final_from_the_first_release_of_a_series(recorded, version, is_allowed):
    assert may_record(recorded, version) == is_allowed


@pytest.fixture
def patch_release(tmp_path, monkeypatch):
    """Provide a function that runs `make versions` for 1.0.1, with an edited record of one task of lab05."""
    path, recorded = tmp_path / "record.json", RECORD["labs"]["lab05"]
    name, score = next(iter(recorded["scores"].items()))
    monkeypatch.setattr(score_promise, "PROMISE", path)
    monkeypatch.setattr(score_promise, "VERSIONS", {"lab05": score_promise.VERSIONS["lab05"]})
    monkeypatch.setattr(score_promise, "__version__", "1.0.1")

    def record_with(rules, points):
        scores = {name: score | {"points": score["points"] + points}}
        return {
            "release": "1.0.0",
            "labs": {"lab05": recorded | {"rules": recorded["rules"] + rules, "scores": scores}},
        }

    def is_up_to_date_after_running(rules=0, points=0):
        path.write_text(json.dumps(record_with(rules, points)), encoding="utf-8")
        score_promise.main()
        return json.loads(path.read_text(encoding="utf-8")) == record_with(0, 0)

    return is_up_to_date_after_running


@pytest.mark.slow
def test_a_patch_release_cannot_record_stricter_checks(patch_release):
    with pytest.raises(SystemExit, match="lab05: A rule has been added"):
        patch_release(rules=-1)
    with pytest.raises(SystemExit, match=r"lab05: The score of .* has fallen"):
        patch_release(points=1)


@pytest.mark.slow
def test_a_patch_release_records_what_it_has_relaxed(patch_release):
    assert patch_release(rules=1, points=-1)
