"""The playground's buttons follow their convention, and its examples do what their text says."""

import pytest
from paths import ROOT

from ds101 import Mistake, Verdict
from ds101.browser import playground

EXAMPLES = {path.stem: path.read_text(encoding="utf-8") for path in sorted(ROOT.glob("docs/site/examples/*.py"))}
# The change that each hint describes.
FIXES = {
    "lost_update": (
        "        self.value = write.new\n",
        "        if write.old != self.value:\n"
        "            return self.send(worker, Value(self.value))\n"
        "        self.value = write.new\n",
    ),
    "deadlock": ("list(NEEDS[self.id])", "sorted(NEEDS[self.id])"),
    "two_phase_commit": ('in ("working", "prepared")', '== "working"'),
    "snapshot": (
        "        self.balance += transfer.amount\n",
        "        self.balance += transfer.amount\n"
        "        if self.recorded is not None and not self.complete:\n"
        "            self.recorded += transfer.amount\n",
    ),
}


def load(name, old="", new="", **model):
    assert old in EXAMPLES[name]
    namespace = {"__name__": "__main__"}
    exec(EXAMPLES[name].replace(old, new, 1), namespace)
    namespace["MODEL"] |= model
    return namespace


def test_the_page_lists_every_example():
    page = (ROOT / "docs/site/playground.md").read_text(encoding="utf-8")
    assert len(EXAMPLES) >= 5
    assert [name for name in EXAMPLES if f"examples/{name}.py" not in page] == []
    assert f"{playground.LIMITS['states']:,} states or {playground.LIMITS['seconds']} seconds" in page


@pytest.mark.parametrize(
    ("name", "printed"),
    [
        ("lost_update", "The counter is 2\n"),
        ("deadlock", "Finished: ada bob\n"),
        ("snapshot", "The snapshot contains $200.\n"),
        ("ring_election", "Elected: n4\n"),
        ("two_phase_commit", ""),
        ("token_ring", ""),
    ],
)
def test_the_simulated_run_of_an_example_succeeds_and_can_be_displayed(name, printed, capsys):
    assert hasattr(playground.simulate(load(name)), "_repr_mimebundle_")
    assert capsys.readouterr().out == printed


@pytest.mark.parametrize("name", FIXES)
def test_the_model_checker_finds_the_bug_and_the_hint_fixes_it(name):
    report = playground.model_check(load(name))
    assert report.verdict is Verdict.BROKEN
    html = report.counterexample._repr_html_()
    assert "<svg" in html
    assert "Hint:" in html
    assert playground.model_check(load(name, *FIXES[name])).verdict is Verdict.HOLDS


@pytest.mark.parametrize(
    ("name", "model", "verdict"),
    [
        ("token_ring", {}, Verdict.HOLDS),
        ("token_ring", {"duplicates": 1}, Verdict.BROKEN),
        ("token_ring", {"crashes": 1}, Verdict.BROKEN),  # When n1 restarts, it creates a second token.
        ("ring_election", {}, Verdict.HOLDS),
        ("ring_election", {"drops": 1}, Verdict.BROKEN),
    ],
)
def test_a_correct_example_breaks_under_the_faults_that_it_suggests(name, model, verdict):
    assert playground.model_check(load(name, **model)).verdict is verdict


def test_code_without_a_simulate_function_has_nothing_more_to_show():
    assert playground.simulate({}) is None


@pytest.mark.parametrize(
    ("namespace", "message"),
    [
        ({}, "does not say what to check. Define MODEL"),
        ({"MODEL": [1]}, "must be a dict, but its type is list"),
        ({"MODEL": {"invariants": bool}}, "has no nodes"),
        ({"MODEL": {"nodes": {}, "invariants": []}}, "has no property"),
        ({"MODEL": {"invariant": bool}}, "'invariant'.*invariants"),
    ],
)
def test_a_missing_or_invalid_model_is_explained(namespace, message):
    with pytest.raises(Mistake, match=message):
        playground.model_check(namespace)


@pytest.mark.parametrize(("requested", "limit"), [(None, 20), (10**9, 20), (float("inf"), 20), (10, 10)])
def test_a_model_can_lower_a_limit_but_not_raise_it(requested, limit, monkeypatch):
    monkeypatch.setitem(playground.LIMITS, "states", 20)
    report = playground.model_check(load("ring_election", states=requested))
    assert report.verdict is Verdict.INCONCLUSIVE
    assert f"the limit of {limit} states was reached" in report.summary


def test_a_goal_is_reported_as_reached_or_unreachable():
    def two_leaders(view):
        return sum(view.state(node)["is_leader"] for node in view.up) == 2

    assert "No run reaches two_leaders" in playground.model_check(load("ring_election", goals=two_leaders)).summary
    namespace = load("ring_election", invariants=(), eventually=())
    namespace["MODEL"]["goals"] = namespace["liveness"]
    assert playground.model_check(namespace).verdict is Verdict.HOLDS
