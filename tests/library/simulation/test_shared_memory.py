"""A simulation rejects a run that depends on a variable that its nodes share, and no other."""

import itertools
import logging
from random import Random

import pytest

from ds101 import Message, Mistake, Node, Simulation, on
from ds101.trials import System, TrialGenerator, first_failure
from ds101.trials.fault_types import CRASH


class Add(Message):
    pass


class Total(Message):
    value: int


def server(add):
    class Server(Node):
        @on(Add)
        def add(self, _, client):
            self.send(client, Total(add(self)))

    return Server


def shared_table_server():
    class Table:
        rows = []  # noqa: RUF012 (this is the bug)

    def add(_):
        Table().rows.append(1)
        return len(Table.rows)

    return server(add)


def test_the_call_that_reads_another_nodes_change_raises():
    world = Simulation(shared_table_server(), n=2)
    assert [world.call("n1", Add()).value for _ in range(2)] == [1, 2]
    with pytest.raises(Mistake, match=r"class attribute `Table\.rows`"):
        world.call("n2", Add())


def test_a_variable_does_not_survive_a_crash():
    world = Simulation(shared_table_server(), n=1)
    world.call("n1", Add())
    world.crash("n1")
    world.restart("n1")
    with pytest.raises(Mistake, match="lose it in a crash"):
        world.call("n1", Add())


def test_a_long_run_is_checked_at_its_end():
    def use_second_node_last():
        with Simulation(shared_table_server(), n=2) as world:
            for node in [*["n1"] * 500, "n2"]:
                world.call(node, Add())

    with pytest.raises(Mistake, match=r"Table\.rows"):
        use_second_node_last()


@pytest.mark.parametrize("holds", [True, False])
def test_trials_give_no_verdict_that_depends_on_a_shared_variable(holds):
    system = System(nodes=2, unit=0.1, operations=[lambda turn: Add()], faults=[CRASH], max_operations=20)
    trials = TrialGenerator(lambda random: system, 20)(Random(1))

    def check(run):
        return holds or len({operation.node for operation in run.history if operation.outcome == "ok"}) < 2

    with pytest.raises(Mistake, match=r"Table\.rows"):
        first_failure(shared_table_server(), check, trials)


def test_collecting_and_logging_through_shared_variables_happens_exactly_once(capsys, caplog):
    seen = []
    numbers = itertools.count(1)

    def add(node):
        seen.append(node.id)
        node.log(len(seen))
        print(next(numbers))
        logging.getLogger("server").warning("added")
        return 0

    with Simulation(server(add), n=2) as world:
        for node in ("n1", "n2", "n1"):
            world.call(node, Add())
    assert seen == ["n1", "n2", "n1"]
    assert next(numbers) == 4
    assert capsys.readouterr().out == "n1 | 1\nn2 | 2\nn1 | 3\n"
    assert caplog.messages == ["added"] * 3


def test_a_setting_that_the_script_changes_is_not_blamed_on_the_nodes():
    class Settings:
        value = 1

    with Simulation(server(lambda _: Settings.value), n=2) as world:
        assert world.call("n1", Add()) == Total(1)
        Settings.value = 2
        assert world.call("n2", Add()) == Total(2)


def test_a_shared_counter_may_number_messages_that_leave_no_trace():
    numbers = itertools.count()

    class Forwarder(Node):
        @on(Add)
        def add(self, _, client):
            self.broadcast(Total(next(numbers)))
            self.send(client, Total(0))

        @on(Total)
        def ignore(self, total, sender):
            pass

    with Simulation(Forwarder, n=2) as world:
        assert [world.call(node, Add()) for node in world.nodes] == [Total(0)] * 2
