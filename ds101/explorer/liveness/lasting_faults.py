"""The faults that are never repaired in a counterexample to liveness, and what to change in the model."""

from ds101.explorer.liveness.fair_runs import Lasso
from ds101.explorer.liveness.fairness import can_restart
from ds101.explorer.spaces.space import Fields, Space
from ds101.explorer.spaces.steps import Step
from ds101.text import join_names
from ds101.trace import Trace, base_name


def describe_lasting_faults(space: Space, lasso: Lasso, trace: Trace) -> str:
    """Return sentences about the faults that last or recur forever in a run, or an empty string if none does."""
    last_state = lasso.path[-1][2] if lasso.path else lasso.initial
    loop = [step for _, step, _ in lasso.loop]
    permanent = _permanent_faults(space, space.unpack(last_state), loop)
    return " ".join(filter(None, (permanent, _recurring_faults(loop), _failed_call(trace))))


def _failed_call(trace: Trace) -> str:
    pending: dict[str, str] = {}  # Each client's current request.
    failed: dict[tuple[str, str], None] = {}
    for event in trace:
        if event.kind == "invoke":
            pending[event.node] = event.detail
        elif event.kind == "ok":  # A client that is a generator may have repeated a request that failed.
            failed.pop((event.node, pending.pop(event.node)), None)
        elif event.kind in ("fail", "info"):
            failed[event.node, pending.pop(event.node)] = None
        elif event.kind == "drop":  # Without a timeout, the client waits forever.
            clients = pending.keys() & {base_name(event.src), base_name(event.dst)}
            failed |= {(client, pending[client]): None for client in clients}
    if not failed:
        return ""
    client, request = next(iter(failed))
    advice = "If the property depends on that call, require it only once the call has taken effect."
    return f"The call {request} by {client} failed, and clients do not resend. {advice}"


def _permanent_faults(space: Space, fields: Fields, loop: list[Step]) -> str:
    restarted = {step.position for step in loop if step.kind == "restart"}
    crashed = [table for table in space.tables if fields[table.position] in table.down]
    down = [table.name for table in crashed if table.position not in restarted]
    faults = []
    if down:
        faults.append(f"{join_names(down)} {'stays' if len(down) == 1 else 'stay'} down forever")
    is_partitioned = space.environments.environments[fields[-1]].partition >= 0
    if is_partitioned and not any(step.kind == "heal" for step in loop):
        faults.append("the partition never heals")
    if not faults:
        return ""

    remedies = [] if space.features.recovers else ["pass recovers=True"]
    if down and not can_restart(space, fields):
        remedies.append(f"remove the limit restarts={space.budgets.restarts}")
    return f"In this run, {', and '.join(faults)}. If your system model assumes recovery, {join_names(remedies)}."


def _recurring_faults(loop: list[Step]) -> str:
    # A loop returns to its first state, so each fault that ends in it also begins again.
    kinds = {step.kind for step in loop}
    budgets = [budget for ending, budget in (("restart", "crashes"), ("heal", "partitions")) if ending in kinds]
    if not budgets:
        return ""
    limits = join_names(f"{budget}=2" for budget in budgets)
    return f"New {join_names(budgets)} keep occurring. To assume that they stop, set a limit, such as {limits}."
