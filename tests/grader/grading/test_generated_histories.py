"""Histories of the grader's commands must give the grades that the manual implies. See `grade_histories`."""

import pytest
from grade_histories.driver import temporary_course
from grade_histories.generator import generate, generate_term
from grade_histories.shrinker import parse, play, shrink

pytestmark = [pytest.mark.slow, pytest.mark.subprocess]

REPLAY = 'Replay it with:\nPYTHONPATH=tests/support python -m grade_histories "{}"'
# The shortest history of each fault that a search has found. The deadline is day 12, and a late day costs 15%.
KNOWN_FAULTS = {
    "an archive is collected twice": (
        "course moodle latest; upload ada zero blank 10; worksheet; upload ada good blank 16; collect; worksheet; "
        "grade; export; collect; final ada 3.2"
    ),
    "an old worksheet is imported again": (
        "course moodle latest; upload ada zero blank 10; collect; worksheet; upload ada good blank 16; collect; "
        "worksheet; grade; worksheet 10; final ada 3.2"
    ),
    "a corrected version counts again": (
        "course brightspace best; upload ada half blank 10; collect; grade; override ann ada test-faults 1; "
        "upload ada held blank 13; collect; grade; mark ann low; grade; final ada 5"
    ),
    "the policy changes after collecting": (
        "course brightspace latest; upload ada good blank 10; upload ada half blank 12; collect; policy best; grade; "
        "final ada 8"
    ),
    "worksheets arrive in reverse order": (
        "course moodle latest; upload ada good blank 10; collect; upload ada good blank 14; collect; worksheet; "
        "worksheet 10; worksheet; collect; grade; final ada 8"
    ),
    "work returns after other work": (
        "course moodle latest; upload ada good blank 10; collect; worksheet; upload ada zero blank 11; collect; "
        "worksheet; upload ada good blank 16; collect; worksheet; grade; final ada 8"
    ),
    "a graded answer counts again": (
        "course brightspace best; upload ada half a 10; collect; grade; mark ann high; upload ada held b 13; collect; "
        "grade; mark ann low; grade; import 1; save ann high; final ada 6"
    ),
    "a group resubmits right after a comment in formgrader": (
        "course exchange best; team eve fay; upload eve held a 12; collect; grade; policy latest; mark ann high; "
        "comment eve; upload eve half b 13; collect; grade; policy best; settle"
    ),
    "old archives are collected in reverse order": (
        "course canvas best; upload ada good a 10; upload ada good b 11; upload ada zero a 12; collect; collect 11; "
        "collect 10; grade; mark ann high; final ada 9"
    ),
    "only a worksheet sees the work between two identical uploads": (
        "course moodle latest; wait 14; evening; upload bob good blank 14; collect; upload bob good a 14; evening; "
        "download; worksheet; upload bob good blank 14; settle"
    ),
    "an unknown time could break a tie": (
        "course moodle best; upload dee zero a 12; evening; download; collect; upload dee zero blank 12; collect; "
        "worksheet; grade; export"
    ),
    "a later version without a time could win a tie": (
        "course moodle best; upload ada good a 10; download; collect; worksheet; grade; mark ann low; "
        "upload ada good b 11; wait 14; collect; grade; export; settle"
    ),
    "joining a group is interrupted": (
        "course moodle best; group eve fay; upload eve held a 10; collect; worksheet; ungroup; fail 21 group eve fay; "
        "upload eve edge blank 12; collect; grade --force; mark ann low; export"
    ),
    "dissolving a group is interrupted": (
        "course exchange best; group eve fay; upload eve edge b 12; collect; grade; kill 59 ungroup"
    ),
    "a losing version is regraded": (
        "course brightspace best; upload ada half blank 10; upload ada held blank 13; collect; grade; mark ann low; "
        "grade; export; grade --student ada; final ada 4"
    ),
    "a worksheet is newer than the collected work": (
        "course moodle best; upload ada good blank 10; collect; upload ada half blank 14; worksheet; grade; export"
    ),
    "the first worksheet is newer than the first archive": (
        "course moodle latest; upload ada half blank 10; collect; upload ada good blank 14; worksheet; settle"
    ),
    "two stored versions have the same work": (
        "course brightspace best; upload bob held a 10; collect; grade; mark ann low; upload bob zero blank 13; "
        "collect; grade; upload bob held a 14; collect; grade; final bob 5.5"
    ),
    "the last correction is on the copy of a member who leaves": (
        "course canvas latest; group eve fay; upload eve half a 10; collect; grade; edit fay why 1; ungroup; "
        "final eve 5"
    ),
    "a grading page follows an edit of the second member's copy": (
        "course exchange latest; team eve fay; upload eve good blank 10; collect; grade; edit eve test-faults 1; "
        "edit fay test-faults 3; save ann high; final eve 7"
    ),
    "a partner resubmits through the exchange": (
        "course exchange latest; team eve fay; upload eve zero blank 11; collect; grade; upload eve half blank 12; "
        "collect; export; grade; final fay 4"
    ),
    "a partner's best attempt arrives while the latest work stays the same": (
        "course exchange best; group eve fay; upload eve half blank 11; collect; grade; upload eve good blank 13; "
        "upload eve half blank 13; collect; export; grade; final fay 6.8"
    ),
    "an answer returns that was graded before a member joined": (
        "course blackboard latest; upload eve half a 10; collect; grade; mark ann high; upload eve good b 11; collect; "
        "grade; mark ann low; group eve fay; grade; upload eve half a 12; collect; grade; final eve 6"
    ),
    "a member joins after a check of a losing version was decided": (
        "course blackboard best; upload eve held blank 10; collect; grade; mark ann low; upload eve half blank 11; "
        "collect; grade; group eve fay; grade; final fay 4"
    ),
    "all late days are withdrawn after an export": (
        "course brightspace latest; late_days 1; upload ada good blank 13; collect; grade; export; late_days 0; "
        "final ada 6.8"
    ),
    "one member loses as many late days as the other gains": (
        "course brightspace latest; late_days 1; group eve fay; in clocks due 11; in clocks extend fay 12; "
        "in clocks upload eve good blank 12; in clocks upload fay good blank 12; in clocks collect; in clocks grade; "
        "upload eve good blank 13; collect; grade; export; in clocks extend eve 12; in clocks extend fay 11; "
        "final fay 6.8"
    ),
    "an earlier lab only waits for a written answer to be confirmed": (
        "course blackboard best; late_days 3; in clocks due 13; upload cy held blank 15; upload cy held a 15; collect; "
        "grade; mark ann low; settle"
    ),
    "an excused student's time is unknown": (
        "course canvas latest; status cy excused; upload cy zero blank 15; settle"
    ),
    "feedback is released through the exchange after a grade is withheld": (
        "course exchange latest; upload ada good blank 10; upload bob good blank 10; collect; grade; feedback; "
        "status bob withheld; release"
    ),
    "a correction in the LMS is replaced, and then entered again": (
        "course canvas latest; upload ada half blank 10; collect; grade; enter ada 9.5; gradebook; send --replace ada; "
        "enter ada 6.5; gradebook; enter ada 9.5; gradebook; send"
    ),
    "an old gradebook is imported again": (
        "course canvas latest; upload ada good blank 10; collect; grade; gradebook; ex bob; copy reimport 1; export"
    ),
    "another course's gradebook is imported": (
        "course blackboard latest; upload ada good blank 10; collect; grade; last_term"
    ),
    "another lab's archive is collected": (
        "course canvas latest; upload ada good blank 10; collect; in clocks mix_up quorums"
    ),
    "a copy of an old archive is collected": (
        "course moodle latest; upload ada half blank 10; collect; upload ada good blank 11; collect; copy collect 10; "
        "grade; final ada 8"
    ),
    "an unlisted student has a listed one's name": "course moodle latest; namesake ada",
    "the next lab's groups are imported before grading": (
        "course canvas latest; upload ada good blank 10; collect; next_groups ada bob; grade; export"
    ),
    "work is resubmitted after the cutoff": (
        "course blackboard latest; penalty 100 100; upload ada half blank 12; upload ada good blank 13; collect; "
        "grade; final ada 4"
    ),
    "the deadline has the wrong year, and one time is unknown": (
        "course moodle latest; upload ada good blank 10; upload bob good blank 10; collect; worksheet; "
        "upload cy good blank 11; wait 12; collect; grade; wrong_year"
    ),
    "Canvas does not mark work that is known to be late": (
        "course canvas latest; upload ada good blank 10; unmarked bob good blank 14; collect; grade; export"
    ),
    "feedback is returned during an extension": (
        "course canvas latest; extend bob 16; upload ada zero blank 10; wait 14; collect; grade; feedback"
    ),
    "feedback is released after an extension": (
        "course exchange latest; upload ada good blank 14; collect; grade; feedback; extend ada 14; release"
    ),
    "an old tab adds extra credit after a correction": (
        "course canvas latest; upload ada good a 10; collect; grade; mark ann high; tab ada why; "
        "override ann ada why 0.7; type_extra ada why 0.6; export"
    ),
    "an old tab comments on a replaced answer": (
        "course canvas latest; upload ada good a 10; collect; grade; tab ada why; upload ada good b 11; collect; "
        "grade; type_comment ada why"
    ),
}


@pytest.fixture(scope="module")
def reset(tmp_path_factory):
    with temporary_course(tmp_path_factory.mktemp("histories")) as reset_course:
        yield reset_course


@pytest.mark.parametrize("name", KNOWN_FAULTS)
def test_a_known_fault_stays_fixed(name, reset):
    failure = play(parse(KNOWN_FAULTS[name]), reset)
    assert not failure, REPLAY.format(failure)


# These seeds cover every system. CI leaves out the longest histories, and `KNOWN_FAULTS` covers their systems.
@pytest.mark.in_ci("4")
@pytest.mark.parametrize("seed", [0, 1, 4])
def test_a_generated_history_of_one_lab_follows_the_manual(seed, reset):
    check(generate, seed, reset)


@pytest.mark.in_ci("0")
@pytest.mark.parametrize("seed", [0, 5, 14])
def test_a_generated_history_of_several_labs_follows_the_manual(seed, reset):
    check(generate_term, seed, reset)


@pytest.mark.soak
@pytest.mark.parametrize("generator", [generate, generate_term])
def test_many_new_histories_follow_the_manual(generator, reset, soak_seed):
    for seed in range(soak_seed, soak_seed + 40):
        check(generator, seed, reset)


def test_a_failing_history_is_reduced_to_the_steps_that_matter(reset):
    steps = parse("course canvas best; wait 10; upload ada good blank 10; collect; twice grade; final ada 7")
    failure = shrink(play(steps, reset), reset)
    assert failure.steps == ["course canvas best", "upload ada good blank 10", "collect", "grade", "final ada 7"]


def check(generator, seed, reset):
    if failure := play(generator(seed), reset):
        pytest.fail(f"The history of seed {seed} fails. {REPLAY.format(shrink(failure, reset))}", pytrace=False)
