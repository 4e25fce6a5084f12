"""The text view marks a value as forgotten only if the restart certainly lost it."""

import pytest

from ds101 import Call, Cluster, Message, Node, Simulation, on, replay
from ds101.draw.text_view import RESTART_MARKER


class Save(Message):
    pass


class Saver(Node):
    def start(self) -> None:
        self.durable, self.volatile = self.storage.get("count", 0), 0

    @on(Save)
    def save(self, request: Save, client: str) -> None:
        self.storage["count"] = self.durable = self.durable + 1
        self.volatile += 1
        self.send(client, request)


def restart_lines(text: str) -> list[str]:
    return [line for line in text.splitlines() if "restarts" in line]


@pytest.mark.parametrize("when", ["during", "after"])
@pytest.mark.parametrize("runtime", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_a_value_that_an_interrupted_handler_stored_is_not_marked_as_forgotten(runtime, when):
    with runtime(Saver, watch=True) as world:
        world.crash("n1", **{when: Save})
        world.send("n1", Save())
        world.wait_until(lambda: world.condition("n1") == "crashed", timeout=60)
        world.restart("n1")
        world.call("n1", Save(), timeout=60)
        world.crash("n1")
        world.restart("n1")
    recovered, lost = restart_lines(world.trace.text())
    assert RESTART_MARKER not in recovered
    assert RESTART_MARKER in lost


@pytest.mark.parametrize(("crash", "ending"), [("@1", "durable 0 → 1"), (" n1.crash", RESTART_MARKER)])
def test_a_report_of_the_model_checker_marks_only_a_lost_value(crash, ending):
    replayed = replay(Saver, f"ada.invoke ada>n1.Save{crash} n1.restart", clients={"ada": [Call("n1", Save())]})
    (line,) = restart_lines(replayed.text())
    assert line.endswith(ending)
