"""The experiment in which a failover loses acknowledged writes, and the check of the reader's client."""

import time
from itertools import count

from ds101.examples.real_systems.run import NO_REPLY, ClientOperation, Run
from ds101.examples.real_systems.sentinel import Valkey, ValkeyClient
from ds101.result_metadata import record_verdict
from ds101.text import counted

WRITES_PER_PHASE = 3
WRITE_INTERVAL = 0.3  # seconds


def run_failover(servers: Valkey, client_class: type[ValkeyClient] = ValkeyClient) -> Run:
    """Check in passengers while the leader is cut off and replaced.

    Ada writes at the old leader, before and during the partition, and Bob writes at the new one. When the partition has
    healed, Cem reads every key whose write was acknowledged.

    Args:
        servers: The running servers.
        client_class: The class of Ada's and Bob's clients.

    Returns:
        The run.
    """
    ada, bob, cem = client_class(servers, "ada"), client_class(servers, "bob"), ValkeyClient(servers, "cem")
    seats = count(1)

    def check_in(client: ValkeyClient, node: str) -> None:
        client.write(node, f"seat{next(seats)}", "taken")
        time.sleep(WRITE_INTERVAL)  # This is the pace of the workload.

    def check_in_until_failover() -> str | None:
        check_in(ada, old)
        return servers._majority_leader()

    old = servers.leader()
    for _ in range(WRITES_PER_PHASE):
        check_in(ada, old)
    servers._wait_until_ready()  # The followers have then just reported, so `min-replicas-max-lag` starts from zero.
    with servers.partition([old]):
        servers._wait_for(check_in_until_failover, "The Sentinels did not replace the leader")
        new = servers.leader()
        for _ in range(WRITES_PER_PHASE):
            check_in(bob, new)
            check_in(ada, old)
    leader = servers.leader()
    for write in _acknowledged(servers.run):
        cem.read(leader, write.request.key)
    return servers.run


def lost_writes(run: Run) -> list[ClientOperation]:
    """Find the acknowledged writes that did not survive.

    Args:
        run: A result of `run_failover`, in which each key is written once.

    Returns:
        The writes whose value the final read of their key did not return.
    """
    values = _final_values(run)
    return [
        write
        for write in _acknowledged(run)
        if write.request.key in values and values[write.request.key] != write.request.arguments[0]
    ]


def check_failover(run: Run) -> str:
    """Check that no acknowledged write was lost, and that the majority still acknowledged writes.

    Args:
        run: A result of `run_failover`.

    Returns:
        A message that says whether the exercise is solved, and what happened if it is not.
    """
    problem = _problem(run)
    record_verdict(is_solved=not problem)
    return problem or _success(run)


def _problem(run: Run) -> str:
    """Return the reason that a run does not solve the exercise, or "" if it does."""
    acknowledged = _acknowledged(run)
    if lost := lost_writes(run):
        return (
            f"✗ Not solved: the store lost {len(lost)} of {counted(len(acknowledged), 'acknowledged write')}.\n"
            f"The first was {lost[0].request!r} at {lost[0].node}. Which nodes had it when save returned True?"
        )
    at_old_leader = [operation for operation in run.operations if operation.client == "ada"]
    at_new_leader = [operation for operation in run.operations if operation.client == "bob"]
    phases = {
        "before the partition, when all nodes were healthy": at_old_leader[:WRITES_PER_PHASE],
        "at the new leader, which could reach one follower": at_new_leader,
    }
    for phase, writes in phases.items():
        if not any(write.outcome == "ok" for write in writes):
            return f"✗ Not solved: no write was acknowledged {phase}.\nThe last attempt was {writes[-1]!r}"
    # On a stalled computer, Ada can miss the interval in which `min-replicas-to-write` still accepts writes.
    if all(write.outcome == "fail" for write in at_old_leader[WRITES_PER_PHASE:]):
        return "? Not verified: no write reached the old leader before it noticed the partition. Run the check again."
    if len(_final_values(run)) < len(acknowledged):
        return "? Not verified: some of the final reads got no reply. Run the check again."
    return ""


def _success(run: Run) -> str:
    acknowledged = _acknowledged(run)
    verdict = f"✓ Solved: all {len(acknowledged)} acknowledged writes survived, and the majority stayed available."
    if any(line.text.upper().startswith("WAIT") and line.reply == NO_REPLY for line in run.transcript):
        verdict += (
            "\nHowever, save kept waiting until the client's own timeout ended it. "
            "Give WAIT a shorter limit, such as 500 ms, and return False if too few followers have the write."
        )
    return verdict


def _acknowledged(run: Run) -> list[ClientOperation]:
    return _successful(run, "write")


def _final_values(run: Run) -> dict[str, object]:
    return {read.request.key: read.reply for read in _successful(run, "read")}


def _successful(run: Run, name: str) -> list[ClientOperation]:
    return [operation for operation in run.operations if operation.request.name == name and operation.outcome == "ok"]
