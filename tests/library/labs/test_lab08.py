"""The oracles of lab08 on handwritten runs, and the lab's helpers and diagram."""

from dataclasses import replace
from typing import Any

import pytest

from autograder.mutants import reference
from ds101 import Simulation
from ds101.checks.result import CheckResult
from ds101.history import History, Operation
from ds101.labs.lab08 import (
    CONTROLLER,
    Balances,
    Configuration,
    GetConfiguration,
    InstallShard,
    Join,
    Leave,
    Member,
    NotMine,
    Refused,
    ShardInstalled,
    Update,
    ask,
    paid_twice,
)
from ds101.labs.lab08.analysis import _may_move, check_linearizable, departure, final_audit, stalled_migration
from ds101.labs.lab08.properties import (
    availability,
    configuration_numbering,
    load_balance,
    migration_completion,
    minimal_movement,
    termination,
)
from ds101.labs.lab08.scenarios import AUDITOR, DEADLINE, settings_for
from ds101.labs.lab08.stages import TRANSACTION_STAGES
from ds101.labs.numbered_requests import AGAIN, NEXT
from ds101.labs.specification import Effort, Property, find_lab
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.model.messages import TypeRegistry
from ds101.trials import Run, TraceBuilder
from ds101.verdict import Verdict

HOLDS, BROKEN = Verdict.HOLDS, Verdict.BROKEN


class Small(Member):
    SHARDS = 4


def run_of(builder: TraceBuilder, *operations: Operation) -> Run:
    classes = dict.fromkeys(("n1", "n2", CONTROLLER), Small)
    settings = settings_for(2, Small.SHARDS, 0.05, 100)
    return Run(builder.trace(), History(operations), {}, None, TypeRegistry([InstallShard]), 9.0, classes, settings)


def controller_run(*steps: tuple[Any, int, str]) -> Run:
    """Build a run from steps of (request, number, last digit of each owner). Without owners, the controller crashes."""
    builder = TraceBuilder((CONTROLLER,))
    for index, (request, number, owners) in enumerate(steps):
        arrival = builder.message(f"operator.{index}", CONTROLLER, request)
        if owners:
            reply = Configuration(number, [f"n{digit}" for digit in owners])
            builder.message(CONTROLLER, f"operator.{index}", reply, cause=arrival)
        else:
            builder.event("crash", CONTROLLER)
            builder.event("restart", CONTROLLER)
    return run_of(builder)


def violation(prop: Property, run: Run) -> str:
    """Return the headline if the run breaks the property, and otherwise an empty string."""
    result: CheckResult = prop.check(run)
    return result.headline if result.verdict is BROKEN else ""


@pytest.mark.parametrize(
    ("steps", "unfair", "moved", "number"),
    [
        ([(Join("n2"), 1, "1122"), (Join("n2"), 1, "1122"), (Join("n3"), 2, "1123")], "", "", ""),
        ([(Join("n2"), 1, "1112")], "n1 has 3 shards and n2 has 1", "", ""),
        ([(Join("n2"), 1, "1122"), (Leave("n1"), 2, "2222"), (Leave("n2"), 2, "2222")], "", "", ""),
        ([(Join("n2"), 1, "1122"), (Leave("n2"), 2, "1122")], "assigns shard 2 to n2", "", ""),
        ([(Join("n2"), 1, "1122"), (Join("n3"), 2, "2213")], "", "Shard 0 moved from n1 to n2 when n3 joined.", ""),
        ([(Join("n2"), 1, "1122"), (GetConfiguration(), 1, "1212")], "", "no server joined", "was first"),
        ([(Join("n2"), 1, "1122"), (Join("n2"), 2, "1122")], "", "", ""),
        ([(Join("n2"), 5, "1122"), (Join("n3"), 9, "1123")], "", "", ""),
        ([(Join("n2"), 2, "1122"), (GetConfiguration(), 1, "1122")], "", "", "number=1 after configuration 2"),
        ([(Join("n2"), 1, "1122"), (Join("n3"), 1, "1123")], "", "", "was first"),
        ([(Join("n2"), 1, "11")], "has 2 owners", "", ""),
        ([(Join("n2"), 0, ""), (GetConfiguration(), 0, "1111")], "", "", ""),
        ([(Join("n2"), 0, ""), (Join("n3"), 2, "1123")], "", "", ""),
        ([(Join("n2"), 0, ""), (GetConfiguration(), 1, "1111")], "", "", ""),
        ([(Join("n2"), 0, ""), (Join("n2"), 1, "1111")], "n1 has 4 shards", "", ""),
    ],
)
def test_configuration_violations_are_detected_and_described(
    steps: list[Any], unfair: str, moved: str, number: str
) -> None:
    run = controller_run(*steps)
    for prop, expected in ((load_balance, unfair), (minimal_movement, moved), (configuration_numbering, number)):
        headline = violation(prop, run)
        assert expected in headline
        assert bool(headline) == bool(expected)


def operation(client: str, number: int, node: str, began: float, reply: Any, **amounts: int) -> Operation:
    outcome: Any = "info" if reply is None else "ok"
    return Operation(client, node, Update(client, number, amounts), began, began + 0.1, outcome, reply)


def test_a_retry_must_get_the_same_reply_unless_the_client_has_moved_on() -> None:
    first = operation("ada", 1, "n1", 0.0, Balances({"a": 95}), a=-5)
    second = operation("ada", 2, "n1", 0.2, Balances({"a": 94}), a=-1)
    retry = operation("ada", 1, "n1", 0.4, Balances({"a": 94}), a=-5)
    assert check_linearizable(run_of(TraceBuilder(), first, retry)).verdict is BROKEN
    assert check_linearizable(run_of(TraceBuilder(), first, second, retry)).verdict is HOLDS


@pytest.mark.parametrize(("balance", "verdict"), [(100, HOLDS), (95, HOLDS), (90, BROKEN)])
def test_a_retried_read_may_return_its_first_reply_or_a_later_balance(balance: int, verdict: Verdict) -> None:
    read = operation("ada", 1, "n1", 0.0, Balances({"a": 100}), a=0)
    payment = operation("bob", 1, "n1", 0.2, Balances({"a": 95}), a=-5)
    retry = operation("ada", 1, "n1", 0.4, Balances({"a": balance}), a=0)
    assert check_linearizable(run_of(TraceBuilder(), read, payment, retry)).verdict is verdict


def test_a_delayed_duplicate_does_not_disturb_the_numbering_of_requests() -> None:
    first, second = Update("ada", 1, {"a": 1}), Update("ada", 2, {"a": 2})
    earlier = [(first, Refused()), (GetConfiguration(), None), (second, None)]
    assert Update("ada", AGAIN - 1, {"b": 0}).informed(earlier) == first
    assert Update("ada", NEXT, {"b": 0}).informed([*earlier, (first, Refused())]) == second


SHARD = Small.shard_of("a0")
MOVED = Configuration(1, ["n2" if shard == SHARD else "n1" for shard in range(4)])
OPENING = Balances({"a0": 100})


def moved(*operations: Operation, sent_at: float = 0.0) -> Run:
    """Build a run in which the shard of account a0 moves from n1 to n2 at 1 s."""
    builder = TraceBuilder((CONTROLLER, "n1", "n2"))
    builder.message(CONTROLLER, "n1", MOVED, 1.0)
    if sent_at:
        builder.message("n1", "n2", InstallShard(SHARD, 1, {}), sent_at)
    return run_of(builder, *operations)


@pytest.mark.parametrize(("executor", "verdict"), [("n2", HOLDS), ("n3", BROKEN)])
def test_a_server_may_forward_a_request_only_to_the_owner(executor: str, verdict: Verdict) -> None:
    read = operation(AUDITOR, 1, "n1", 4.0, OPENING, a0=0)
    builder = TraceBuilder((CONTROLLER, "n1", "n2", "n3"))
    builder.message(CONTROLLER, "n1", MOVED, 1.0)
    builder.message(f"{AUDITOR}.1", "n1", read.request, 4.0)
    builder.message("n1", executor, read.request)
    builder.message(executor, "n1", OPENING)
    builder.message("n1", f"{AUDITOR}.1", OPENING)
    assert migration_completion.check(run_of(builder, read)).verdict is verdict


@pytest.mark.parametrize(
    ("begin", "other", "owner", "verdict"),
    [
        (4.0, NotMine(), OPENING, HOLDS),
        (4.0, NotMine(), None, BROKEN),
        (4.0, None, OPENING, HOLDS),
        (1.5, NotMine(), None, Verdict.INCONCLUSIVE),
    ],
)
def test_the_final_read_must_be_answered_after_the_deadline(
    begin: float, other: Any, owner: Any, verdict: Verdict
) -> None:
    audit = operation(AUDITOR, 1, "n1", begin, other, a0=0), operation(AUDITOR, 1, "n2", begin + 0.2, owner, a0=0)
    assert termination.check(moved(*audit)).verdict is verdict


@pytest.mark.parametrize(
    ("informed", "reply", "verdict"),
    [("n2", OPENING, HOLDS), ("n2", NotMine(), BROKEN), ("n2", None, BROKEN), ("n1", NotMine(), HOLDS)],
)
def test_a_server_must_keep_serving_a_shard_once_it_knows_that_it_owns_it(
    informed: str, reply: Any, verdict: Verdict
) -> None:
    builder = TraceBuilder((CONTROLLER, "n1", "n2"))
    builder.message(CONTROLLER, informed, MOVED, 1.0)
    for client, at, answer in (("ada", 2.0, OPENING), ("bob", 3.0, reply)):
        arrival = builder.message(f"{client}.1", "n2", Update(client, 1, {"a0": 0}), at)
        if answer is not None:
            builder.message("n2", f"{client}.1", answer, cause=arrival)
    builder.message(CONTROLLER, informed, MOVED, 4.0)
    assert availability.check(run_of(builder)).verdict is verdict


@pytest.mark.parametrize(("stop", "recovery", "verdict"), [("pause", "resume", BROKEN), ("crash", "restart", HOLDS)])
def test_a_pause_postpones_a_servers_reply_and_only_a_crash_excuses_it(stop, recovery, verdict):
    builder = TraceBuilder((CONTROLLER, "n1", "n2"))
    builder.message(CONTROLLER, "n2", MOVED, 1.0)
    for client, at in (("ada", 2.0), ("bob", 2.5)):
        arrival = builder.message(f"{client}.1", "n2", Update(client, 1, {"a0": 0}), at)
        builder.message("n2", f"{client}.1", OPENING, cause=arrival)
    builder.message("eve.1", "n2", Update("eve", 1, {"a0": 0}), 3.0)
    builder.event(stop, "n2")
    builder.event(recovery, "n2", at=4.0)
    builder.message(CONTROLLER, "n2", MOVED, 5.0)
    assert availability.check(run_of(builder)).verdict is verdict


@pytest.mark.parametrize(("stop", "recovery", "is_owed"), [("pause", "resume", True), ("crash", "restart", False)])
def test_a_pause_postpones_the_controllers_reply_and_only_a_crash_excuses_it(stop, recovery, is_owed):
    builder = TraceBuilder((CONTROLLER,))
    builder.message("operator.1", CONTROLLER, Join("n2"), 1.0)
    builder.event(stop, CONTROLLER)
    builder.event(recovery, CONTROLLER, at=2.0)
    builder.event("pause", CONTROLLER, at=3.0)
    assert ("did not reply" in violation(configuration_numbering, run_of(builder))) is is_owed


def test_a_card_lists_every_shard_that_moved_needlessly() -> None:
    run = controller_run((Join("n2"), 1, "1122"), (Join("n3"), 2, "2213"))
    assert violation(minimal_movement, run).endswith("stayed too: 1 moved from n1 to n2, 2 moved from n2 to n1.")


def test_events_at_one_instant_explain_a_handover_in_the_order_of_the_trace() -> None:
    builder = TraceBuilder((CONTROLLER, "n1", "n2"))
    builder.message("n2", "n1", ShardInstalled(SHARD, 0))
    reason = builder.message(CONTROLLER, "n1", MOVED)
    send = builder.event("send", "n1", type="InstallShard", src="n1", dst="n2", body={"shard": SHARD, "version": 1})
    builder.message(CONTROLLER, "n1", MOVED)
    trace = builder.trace()
    trace = trace.with_events([replace(event, at=1.0) for event in trace])
    assert [event.id for event in departure(trace, SHARD)] == [reason, send]
    assert "ShardInstalled" not in [event.type for event in stalled_migration(trace, SHARD, "n2")]


def test_money_can_be_transferred_between_accounts_on_different_servers() -> None:
    controller, _, bank = reference("lab08")
    with Simulation({CONTROLLER: controller, "n1": bank, "n2": bank}, seed=8) as world:
        owners = world.call(CONTROLLER, Join("n2")).owners
        assert sorted(owners) == ["n1"] * 4 + ["n2"] * 4
        names = [f"a{number}" for number in range(40)]
        payer, payee = (next(name for name in names if owners[bank.shard_of(name)] == node) for node in ("n1", "n2"))
        assert ask(world, Update("ada", 1, {payer: -30, payee: 30})) == Balances({payer: 70, payee: 130})
        assert ask(world, Update("ada", 2, {payer: -80, payee: 80})) == Refused()
        assert ask(world, Update("bob", 1, {payer: 0, payee: 0})) == Balances({payer: 70, payee: 130})


def test_the_diagram_shows_a_double_payment_only_in_the_bad_run() -> None:
    bad, good = "\n".join(paid_twice().text).split("Good run")
    assert ("left=90" in bad, "left=90" in good) == (True, False)


@pytest.mark.parametrize(
    ("changes", "allowed"),
    [
        ([("n3", "joined")], True),
        ([("n5", "left")], True),
        ([("n4", "joined"), ("n1", "left"), ("n4", "left")], True),
        ([("n4", "joined"), ("n1", "left")], False),
        ([("n4", "left"), ("n4", "joined")], False),
    ],
)
def test_a_shard_may_move_by_way_of_a_server_that_joined_and_left_between_two_replies(changes, allowed):
    assert _may_move("n5", "n3", changes) == allowed


@pytest.mark.extended
def test_a_server_is_retired_only_as_the_handout_promises() -> None:
    lab = find_lab("lab08")
    parts = lab.parts_among(reference("lab08"))
    stages = [stage for stage in TRANSACTION_STAGES if "retire" in stage.name]
    assert stages
    for stage in stages:
        for trial in stage.trials(next(iter(Effort(1).generators(stage.name))), 1):
            run = stage.run(nodes_for(stage, parts), trial)
            (retired,) = run.down
            retired_at = max(event.at for event in run.trace if event.kind == "crash" and event.node == retired)
            idle_since = retired_at - DEADLINE * run.settings["RETRY_INTERVAL"]
            old = {event.id for event in run.trace if event.kind == "send" and event.at < idle_since}
            assert final_audit(run)  # The server has owned no shard since then.
            assert run.faults.undisturbed(idle_since, retired_at - 1e-6)
            assert not any(
                event.cause in old for event in run.trace if event.kind == "deliver" and event.at > retired_at
            )
