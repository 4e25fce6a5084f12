"""Lab 14: the step for bounded state tells a state that rises and falls from one that keeps growing."""

import pytest
from lab_steps import step_named

from autograder.mutants import reference
from ds101 import on
from ds101.labs.lab14 import Request
from ds101.verdict import Verdict

pytestmark = pytest.mark.slow
Store, *_ = reference("lab14")


def run_step(ballast):
    """Run the step with a store that keeps `ballast(number)` extra bytes after the request with that number."""

    class Padded(Store):
        @on(Request)
        def receive_request(self, request, client):
            self.padding = "x" * ballast(request.number)
            super().receive_request(request, client)

    return step_named("lab14", "stays_bounded").run({"Store": Padded})


def test_a_bounded_state_passes_even_if_the_first_samples_miss_its_peaks():
    assert run_step(lambda number: 10_000 if number % 50 == 0 else 0).verdict is Verdict.HOLDS


def test_a_growing_state_fails_with_an_event_of_the_node_that_is_named():
    result = run_step(lambda number: 100 * number)
    assert result.headline.startswith(f"The state of {result.about[0].node} peaked at")
