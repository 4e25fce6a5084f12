"""The table of fault actions is complete, and a mistake in an action's name gets a clear error."""

import pytest

from ds101 import Mistake
from ds101.trials.fault_actions import Ending
from ds101.trials.fault_event import ACTIONS
from ds101.trials.fault_schedule import FaultEvent, begin_and_end


def test_every_fault_is_ended_by_an_action_that_ends_faults():
    endings = {action.ended_by for action in ACTIONS.values()} - {""}
    assert endings == {"restart", "resume", "heal", "mend"}
    assert all(isinstance(FaultEvent(0.1, ending, ("n1",)).action, Ending) for ending in endings)


def test_an_unknown_action_is_refused_with_the_names_of_the_known_ones():
    with pytest.raises(Mistake, match=r"no fault action called 'crush'\. The actions are 'crash', "):
        list(begin_and_end(0.1, 0.2, "crush", "n1"))
    with pytest.raises(Mistake, match="no fault action called 'crush'"):
        FaultEvent(0.1, "crush", ("n1",))


def test_an_action_without_an_ending_cannot_be_given_one():
    with pytest.raises(Mistake, match="No action ends 'skew'"):
        list(begin_and_end(0.1, 0.2, "skew", "n1"))
