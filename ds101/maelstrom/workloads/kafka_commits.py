"""The extra check that committed offsets are not lost, with the final requests that it needs.

The challenge does not say how commits are ordered. A program may keep the highest offset or the latest one, and it may
order the commits of different nodes in any way. A commit is therefore ruled out as the last one only if the same node
acknowledged it before it received another commit of that key, which it acknowledged too.
"""

from collections import defaultdict
from collections.abc import Generator, Iterable, Sequence
from dataclasses import replace
from math import inf
from typing import NamedTuple

from ds101.checks.result import broken, holds, inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import MAX_STALE_READS, Finding, Requests
from ds101.maelstrom.workloads.evidence import step
from ds101.maelstrom.workloads.kafka_logs import MAX_KEYS, is_usable
from ds101.maelstrom.workloads.replies import shown
from ds101.text import counted, join_names

NAME = "no lost commits"
STATEMENT = "At the end of the test, every node lists the offsets that clients committed."
HINT = "Is there one committed offset per key, for all clients? Is it stored where every node can read it?"


class Commit(NamedTuple):
    """An offset of one key in a commit_offsets request."""

    offset: int
    operation: Operation


def required_commits(history: History) -> dict[str, Commit]:
    """Return the lowest commit that may have been the last, for each key that has an acknowledged one.

    A key is left out if that offset is 0, because a consumer also starts there if no offset is listed.
    """
    commits: defaultdict[str, list[Commit]] = defaultdict(list)
    for operation in history:
        if operation.request.type == "commit_offsets":
            for key, offset in operation.request["offsets"].items():
                commits[key].append(Commit(offset, operation))
    lowest = {
        key: min(_possibly_last(of_key), key=lambda commit: commit.offset)
        for key, of_key in commits.items()
        if any(commit.operation.outcome == "ok" for commit in of_key)
    }
    return {key: commit for key, commit in lowest.items() if commit.offset > 0}


def _possibly_last(commits: Sequence[Commit]) -> Iterable[Commit]:
    last_began = {operation.node: operation.began for _, operation in commits if operation.outcome == "ok"}
    for commit in commits:
        operation = commit.operation
        # Even a commit that failed counts, because it may have succeeded for some of its keys.
        if operation.outcome != "ok" or (operation.ended or inf) >= last_began[operation.node]:
            yield commit


def final_listings(required: dict[str, Commit]) -> Requests:
    """List every required key, and repeat those that are behind. Stop at the first batch that does not catch up."""
    keys = list(required)
    for start in range(0, len(keys), MAX_KEYS):
        caught_up = yield from _list_until_caught_up(keys[start : start + MAX_KEYS], required)
        if not caught_up:
            return


def _list_until_caught_up(keys: list[str], required: dict[str, Commit]) -> Generator[Body, Body | None, bool]:
    for _ in range(MAX_STALE_READS):
        request = Body("list_committed_offsets", keys=keys)
        reply = yield request
        if reply is None:
            break
        if is_usable(request, reply):
            keys = [key for key in keys if _listed(reply, key) < required[key].offset]
        if not keys:
            return True
    return False


def _listed(reply: Body, key: str) -> int:
    return int((reply["offsets"] or {}).get(key, 0))


def check_commits(history: History, final: History, nodes: Sequence[str]) -> Finding:
    """Check that each node finally listed every key with its required offset, or with a higher one."""
    required = required_commits(history)
    listings: defaultdict[tuple[str, str], list[Operation]] = defaultdict(list)
    for operation in final:
        if operation.request.type == "list_committed_offsets" and operation.outcome == "ok":
            for key in operation.request["keys"]:
                listings[operation.node, key].append(operation)
    behind = [
        (node, key)
        for key, commit in required.items()
        for node in nodes
        if all(_listed(listing.reply, key) < commit.offset for listing in listings[node, key])
    ]
    evidence: list[Operation] = []
    if lost := [pair for pair in behind if len(listings[pair]) >= MAX_STALE_READS]:
        node, key = lost[0]
        commit, listing = required[key], listings[node, key][-1]
        evidence = [commit.operation, listing]
        result = broken(_describe_loss(key, commit, listing), map(step, evidence))
    elif behind:
        silent = sorted({node for node, _ in behind})
        result = inconclusive(
            f"Too few of the final list_committed_offsets requests to {join_names(silent)} succeeded."
        )
    elif not required:
        result = inconclusive("No key is known to have a committed offset above 0.")
    else:
        result = holds(f"every node listed the commits of {counted(len(required), 'key')}")
    return Finding(NAME, replace(result, sentence=STATEMENT, hint=HINT), evidence, is_extra=True)


def _describe_loss(key: str, commit: Commit, listing: Operation) -> str:
    offsets = listing.reply["offsets"] or {}
    listed = f"offset {offsets[key]}" if key in offsets else "no offset"
    expected = f"Key {shown(key)} was committed up to offset {commit.offset} or further"
    return f"A committed offset was lost. {expected}, but {listing.node} listed {listed} at the end of the test."
