"""The startup sequence of nodes: spawn their processes, connect them to all other nodes, and then run `start`.

Every node completes a step before any node begins the next, so a handler never sends to a node that is not connected.
"""

import time
from collections.abc import Iterable, Sequence
from typing import Any

import msgspec

from ds101.cluster.members import Member
from ds101.cluster.node_process import CLIENTS, NodeConfig, run_node
from ds101.cluster.reports import Reports
from ds101.cluster.state import ClusterState
from ds101.introspection.code_transfer import pickle_call
from ds101.processes import Process
from ds101.processes.interrupts import uninterrupted
from ds101.processes.launcher import start_all

ARRIVAL_TIMEOUT = 20.0  # seconds without progress from any node; a step normally takes hundredths of a second
INFINITE_LOOP_ADVICE = "Check it for an infinite loop."
BUSY_ADVICE = "The machine is too busy for this many nodes. Use fewer nodes, or close other programs."


def launch(cluster: ClusterState, reports: Reports, names: Iterable[str], incarnation: int) -> None:
    """Start the named nodes, and wait until `start` has run in all of them.

    This is called on the user's thread. An interrupt kills the new processes, so no node is left half started.
    """
    specs = [_process_spec(cluster, reports, name, incarnation) for name in names]
    processes = [process for process, *_ in specs]
    with uninterrupted:
        cluster.thread.post(_add_members, cluster, processes, incarnation)
        try:
            start_all(specs)
            cluster.thread.run(_connect_new_nodes(cluster, [process.name for process in processes]))
        except KeyboardInterrupt:
            for process in processes:
                process.kill(wait=False)
            raise


def _process_spec(
    cluster: ClusterState, reports: Reports, name: str, incarnation: int
) -> tuple[Process, str, bytes, str | None]:
    """Return the tuple that `start_all` needs to start a node's process."""
    process = Process(name, on_exit=lambda code: cluster.thread.begin(reports.exited(name, incarnation, code)))
    first = cluster.first_port
    port = cluster.members.by_id[name].port if incarnation else first and first + cluster.nodes.index(name)
    config = NodeConfig(
        name, cluster.nodes, incarnation, str(cluster.seed), cluster.control_address, cluster.members.token, port,
        not first, cluster.watched, cluster.clients.recorder.max_bytes, cluster.mode,
    )  # fmt: skip
    node_class = cluster.classes[name]
    title = f"{name} ({node_class.__name__})"
    payload = pickle_call(run_node, cluster.process_factory(name), config, cluster.pickled_classes[node_class])
    return process, title, payload, f"{cluster.name}/{name}"


def _add_members(cluster: ClusterState, processes: Sequence[Process], incarnation: int) -> None:
    """Register processes that are about to start, so that their hello frames are accepted."""
    for process in processes:
        cluster.members.by_id[process.name] = Member(process.name, cluster.classes[process.name], process, incarnation)


async def _connect_new_nodes(cluster: ClusterState, names: Sequence[str]) -> None:
    """Wait for the new nodes, connect them to the other nodes and the clients, and then run `start` in each."""
    members = cluster.members
    recorder = cluster.clients.recorder

    async def run_step(
        targets: list[Member], step: str, *arguments: Any, problem: str = "did not connect", advice: str = BUSY_ADVICE
    ) -> None:
        timeout = ARRIVAL_TIMEOUT + (cluster.extra_start_time if step == "begin" else 0)
        await members.ask_all(targets, step, *arguments, stall_timeout=timeout, problem=problem, advice=advice)

    new = [members.by_id[name] for name in names]
    await members.wait_for_hello(new, ARRIVAL_TIMEOUT)
    alive = cluster.live_members()
    addresses = {member.id: cluster.address_of(member.id) for member in alive} | {CLIENTS: cluster.clients_address}
    for pickled in cluster.added_types:
        await run_step(new, "add_type", pickled)
    if cluster.active_faults:  # A new process starts without faults.
        await run_step(new, "faults", msgspec.msgpack.encode(cluster.active_faults), time.perf_counter())
    for member in new:
        if member.id in cluster.skews:
            await run_step([member], "skew", *cluster.skews[member.id])
    await run_step(new, "connect", addresses)
    others = [member for member in alive if member not in new]
    await members.broadcast(others, "connect", {name: addresses[name] for name in names})
    for name in names:
        await cluster.clients.outbound.connect(name, addresses[name])
    if all(member.incarnation == 0 for member in new):
        recorder.began = time.perf_counter_ns()
    try:
        await run_step(new, "begin", recorder.began, problem="did not return from start()", advice=INFINITE_LOOP_ADVICE)
    finally:
        for member in new:
            member.started = True
