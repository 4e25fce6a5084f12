"""Within a series of releases, such as 1.0.x, no honest solution's score falls."""

import json

import pytest
import score_promise
from score_promise import ADVICE, PROMISE, broken_promises, checks_of, differences, may_record, score_of

from autograder.grading.assignments.questions import seed_for
from ds101 import __version__

RECORD = json.loads(PROMISE.read_text(encoding="utf-8"))
FRESH_RECORD = "Run `make versions`."
HINT = FRESH_RECORD if may_record(RECORD["release"], __version__) else ADVICE


def test_the_record_comes_from_the_first_release_of_this_series():
    assert RECORD["release"] in {score_promise.first_release_of(__version__), __version__}, FRESH_RECORD
    assert RECORD["release"].split(".")[2] == "0"


@pytest.mark.slow
def test_no_trial_rule_or_property_has_been_added_and_the_points_are_the_same():
    assert list(broken_promises(RECORD)) == [], HINT


def test_a_course_keeps_its_seeds_for_grading():
    assert seed_for("lab05-logical-clocks", "check", b"secret") == 614909739, ADVICE


@pytest.mark.extended
@pytest.mark.parametrize("lab", RECORD["labs"])
def test_no_recorded_score_has_fallen(lab):
    scores = RECORD["labs"][lab]["scores"]
    assert scores
    for score in scores:
        points = score_of(lab, score["task"], score["solution"], score["change"])
        assert points >= score["points"], f"{lab}: {score} now earns {points} points. {HINT}"


@pytest.mark.parametrize(
    ("change", "messages"),
    [
        ({"trials": "other"}, ["The trials have changed."]),
        ({"scripts": "other"}, ["The trials have changed."]),
        ({"points": {"safety": 2}}, ["The properties or their points have changed."]),
        ({"points": {"safety": 1, "liveness": 0}}, ["The properties or their points have changed."]),
        ({"rules": 6}, ["A rule has been added."]),
        ({"rules": 4}, []),
    ],
)
def test_a_patch_release_may_only_remove_a_rule(change, messages):
    promised = {"trials": "digest", "scripts": "digest", "rules": 5, "points": {"safety": 1}}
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


def test_make_versions_keeps_a_final_record_and_names_the_broken_promise(tmp_path, monkeypatch):
    path = tmp_path / "record.json"
    checks = checks_of("lab05")
    text = json.dumps({"release": "1.0.0", "labs": {"lab05": checks | {"rules": checks["rules"] - 1}}})
    path.write_text(text)
    monkeypatch.setattr(score_promise, "PROMISE", path)
    monkeypatch.setattr(score_promise, "VERSIONS", {lab: score_promise.VERSIONS[lab] for lab in ("lab05", "lab06")})
    monkeypatch.setattr(score_promise, "__version__", "1.0.1")
    with pytest.raises(SystemExit, match=r"lab05: A rule has been added\.\nlab06 has been added or removed\."):
        score_promise.main()
    assert path.read_text() == text
