"""What chapter 16 says about each experiment, which must be true of its recording and of every new run."""

from ds101.checks import Register, check_isolation, linearizable
from ds101.examples.real_systems import check_failover, lost_writes


def results(run, client):
    """Return the value of each of a client's successful reads, and the outcome of each other operation."""
    return [
        operation.reply if operation.outcome == "ok" and operation.request.name == "read" else operation.outcome
        for operation in run.history.of(client)
    ]


def linearizability(run):
    return linearizable(run.history, Register()).verdict.value


def isolation(run, level="serializable"):
    return check_isolation(run.history, level).verdict.value


def etcd(run, minority_read="info", verdict="holds"):
    assert results(run, "ada") == ["ok", "ok", "B2"], run
    assert results(run, "dee") == ["info"], run
    assert results(run, "cem") == [minority_read, "B2"], run
    assert linearizability(run) == verdict, run


def failover(run):
    began, _ = run.spans["partition"]
    assert lost_writes(run) == [write for write in run.history.of("ada") if write.began > began] != [], run
    assert set(results(run, "bob")) == {"ok"}, run
    assert linearizability(run) == "broken", run


def min_replicas(run):
    assert lost_writes(run), run
    assert run.history.of("ada")[-1].error.startswith("NOREPLICAS"), run


def wait(run):
    assert check_failover(run).startswith("✓ Solved"), run
    assert linearizability(run) == "holds", run


def stale_leader(run):
    assert results(run, "ada") == ["ok", "ok", "info"], run
    assert results(run, "cem") == ["A1", "C3"], run
    assert linearizability(run) == "broken", run


def reboot(run):
    assert results(run, "ada") == ["ok"], run
    assert results(run, "cem") == [None] * 3, run


def write_skew(run):
    assert results(run, "ada") == results(run, "bob") == ["ok"], run
    assert "G2: write skew" in check_isolation(run.history).headline, run
    assert isolation(run, "snapshot-isolation") == "holds", run


def bob_is_aborted(run, statement):
    assert results(run, "ada") + results(run, "bob") == ["ok", "fail"], run
    assert [line.text.split()[0] for line in run.transcript if "ERROR 40001" in line.reply] == [statement], run
    assert isolation(run) == "holds", run


CLAIMS = {
    "etcd": etcd,
    "etcd-serializable": lambda run: etcd(run, minority_read="A1", verdict="broken"),
    "failover": failover,
    "min-replicas": min_replicas,
    "wait": wait,
    "stale-leader": stale_leader,
    "reboot": reboot,
    "repeatable-read": write_skew,
    "serializable": lambda run: bob_is_aborted(run, "COMMIT"),
    "jepsen-12.3": write_skew,
    "jepsen": lambda run: bob_is_aborted(run, "SELECT"),
}
