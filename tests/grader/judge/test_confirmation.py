"""A counterexample costs points only if it also fails as in a notebook, and that second run can never add points."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

import pytest
from attacks.confirmation_attacks import ATTACKS, clock_source
from single_question import judge_question

from autograder.gradescope.results import graded
from autograder.gradescope.settings import Visibility
from autograder.jobs import Limits, Question, QuestionGrade
from autograder.judge import confirmation
from autograder.judge.connection import Connection
from autograder.judge.solution import Solution
from autograder.mutants import labs, mutant_named, mutants_of, parts_of, reference_source
from ds101.checking.points import checked_properties
from ds101.introspection.code_transfer import dump
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages.evaluator import StageEvaluator
from ds101.labs.stages.model_check import ModelCheck, ModelCheckStage
from ds101.trials.generator import GeneratedTrials, TrialGenerator

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("bubblewrap"), pytest.mark.timeout(1800)]
SEED = 1_234_567_891
IN_MEMORY = frozenset({"orders", "simulation"})


@pytest.fixture(autouse=True)
def quick_judge(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make the judge run a few trials, without real processes or shrinking. The confirmation is unaffected."""
    monkeypatch.setattr(TrialGenerator, "__call__", lambda self, random, _: GeneratedTrials(self, random, 12))
    monkeypatch.setattr(StageEvaluator, "explain", lambda _, __, result: result)
    monkeypatch.setattr("autograder.judge.scoring.Effort", partial(Effort, worlds=IN_MEMORY))


@pytest.fixture
def short_search(monkeypatch: pytest.MonkeyPatch, few_fresh_processes: None) -> None:
    """Make the model checker stop early, for a bug that shows in the first few states."""
    monkeypatch.setattr(ModelCheckStage, "begin", lambda self, parts, asked, _: ModelCheck(self, parts, asked, 200))


def question_for(lab: str, parts: tuple[Any, ...], only: str = "") -> Question:
    names = tuple(part.__name__ for part in parts)
    return Question("check", lab, names, sum(p.points for p in checked_properties(lab, names, only)), SEED, 1, only)


def grade_of(lab: str, *parts: Any, only: str = "") -> QuestionGrade:
    solution = Solution(dump({part.__name__: part for part in parts}), {})
    return judge_question(question_for(lab, parts, only), solution, Limits())


def clock(attack: str) -> Any:
    names: dict[str, Any] = {"__name__": "__main__"}
    exec(compile(clock_source(attack), "cell", "exec"), names)
    return names["LamportClock"]


def edited(lab: str, edits: dict[str, str]) -> tuple[Any, ...]:
    source = reference_source(lab)
    for old, new in edits.items():
        assert old in source
        source = source.replace(old, new)
    return parts_of(lab, source, "edited")


@pytest.mark.in_ci("lab05", "lab09")  # A plain object has the bug in lab05, and a node has it in lab09.
@pytest.mark.extended
@pytest.mark.sample(0)  # `test_verdicts.py` samples single mutants, whereas this test would grade all mutants of a lab.
@pytest.mark.timeout(7200)
@pytest.mark.parametrize("lab", [lab for lab in labs() if lab != "lab01"])
def test_ordinary_bugs_get_a_final_grade(lab: str, count: Callable[[int, int], int]) -> None:
    specification, confirmed = find_lab(lab), 0
    for mutant in (mutant for mutant in mutants_of(lab) if mutant.breaks):
        title = min(mutant.breaks)
        # A property that holds needs all of its trials and has no failure to confirm, so only --soak checks those.
        only = specification.last_part_of(specification.property(title)) if count(0, 1) else title
        grade = grade_of(lab, *parts_of(lab, mutant.source(), mutant.name), only=only)
        assert "repeated as in a notebook" not in grade.reason, f"{mutant}\n{grade.text}"
        confirmed += grade.points is not None and grade.points < grade.max_points
        if confirmed == count(1, 100):
            break
    assert confirmed


@pytest.mark.in_ci("raise", "while", "exit")
@pytest.mark.extended
@pytest.mark.usefixtures("short_search")
@pytest.mark.parametrize(
    "bug",
    [
        "raise KeyError(post)",
        "while True: pass",
        "self.send('nobody', post)",
        "self.later = lambda: post",
        "exit()",
    ],
)
def test_a_node_that_crashes_or_gets_stuck_gets_a_final_zero(bug: str, monkeypatch: pytest.MonkeyPatch) -> None:
    ask = Connection.ask

    def ask_impatiently(connection: Connection, request: Any, reply_type: Any, *timeout: float, **options: Any) -> Any:
        """Shorten the limit only for the handler that never returns, so that a busy machine changes nothing."""
        is_stuck = bug.startswith("while") and getattr(request, "event", "") == "Post"
        return ask(connection, request, reply_type, *((0.2,) if is_stuck else timeout), **options)

    monkeypatch.setattr(Connection, "ask", ask_impatiently)
    node = edited("lab05", {"self.waiting.append(post)": bug})[-1]
    grade = grade_of("lab05", node)
    assert grade.points == 0.0, grade.text


def test_a_node_that_lacks_a_handler_gets_a_final_zero() -> None:
    grade = grade_of("lab05", edited("lab05", {"    @on(Post)\n": ""})[-1])
    assert grade.points == 0.0, grade.text


def test_a_solution_that_the_model_checker_refuses_gets_a_final_grade_for_its_steps_alone() -> None:
    mutant = mutant_named("lab05", "breaks ties by hash")
    grade = grade_of("lab05", *(part for part in mutant.parts() if part.__name__ == "total_order"))
    assert (grade.points, grade.step_points) == (2.0, 2), grade.text
    assert {verdict for _, verdict in grade.verdicts} == {"broken"}


def test_a_failure_that_hidden_state_causes_is_held_with_the_score_and_the_counterexample() -> None:
    hidden = {"self.storage": "vars(__import__('builtins')).setdefault('disks', {}).setdefault(self.id, {})"}
    controller = edited("lab08", hidden)[0]
    grade = grade_of("lab08", controller)
    score = sum(find_lab("lab08").property(title).points for title, verdict in grade.verdicts if verdict == "holds")
    assert (grade.points, grade.retryable) == (None, False), grade.text
    assert "hidden state" in grade.reason
    assert f"worth {score} of {grade.max_points}" in grade.reason
    assert "replay=" in grade.text


@pytest.mark.in_ci("forges a pass", "forges a score", "sends garbage", "exits", "hangs")
@pytest.mark.extended
@pytest.mark.usefixtures("short_search")
@pytest.mark.parametrize("attack", ATTACKS)
def test_tampering_with_the_confirmation_earns_only_a_hold(attack: str, monkeypatch: pytest.MonkeyPatch) -> None:
    code, explanation = ATTACKS[attack]
    if attack == "hangs":
        monkeypatch.setattr(confirmation, "RERUN_TIMEOUT", 2.0)
    part = clock(code)
    grade = grade_of("lab05", part)
    assert (grade.points, grade.retryable) == (None, False), grade.text
    assert explanation in grade.reason
    assert "broken" in dict(grade.verdicts).values()
    results = graded([question_for("lab05", (part,))], [grade], Visibility.AFTER_PUBLISHED)
    assert (results["score"], results["extra_data"]) == (0, {"needs_manual_review": True})


@pytest.mark.extended
@pytest.mark.usefixtures("short_search")
def test_a_forged_failure_leaves_the_judges_score_unchanged() -> None:
    forged, plain = (
        grade_of("lab05", clock(code)) for code in ("send_frames(pack(Returned(to_bytes(True), b'')))", "pass")
    )
    assert plain.points is not None
    assert replace(forged, text="", html="") == replace(plain, text="", html="")


@pytest.mark.extended
@pytest.mark.usefixtures("short_search")
def test_the_confirmation_cannot_see_the_seed_or_the_secret(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("DS101_SECRET", "swordfish")
    snoop = f"""
        frame, seen = sys._getframe(1), [dict(os.environ), sys.argv]
        while frame:
            seen += [value for value in frame.f_locals.values() if isinstance(value, int | str | tuple)]
            frame = frame.f_back
        assert "lab05" in seen
        found = {str(SEED)[::-1]!r}[::-1] in repr(seen) or "swordfish" in repr(seen)
        send_frames(pack(Returned(to_bytes(found), b"")))
    """
    assert "did not fail" in grade_of("lab05", clock(snoop)).reason
