"""Chapter 16's servers are private, explain a reader's mistakes, and leave nothing behind."""

import socket
import tempfile
from pathlib import Path

import psutil
import pytest
from kernels import notebook_in
from survivors import eventually, survivors

from ds101.errors import Mistake
from ds101.examples.real_systems import Etcd, Postgres, Valkey, ValkeyClient
from ds101.examples.real_systems.folders import PREFIX, temporary_folder
from ds101.examples.real_systems.servers import RequestError

pytestmark = [pytest.mark.extended, pytest.mark.cluster, pytest.mark.needs("database servers")]

EXPERIMENT = """\
import tempfile, threading
from ds101.examples.real_systems import *
tempfile.tempdir = {folder!r}
with {database}() as db:
    {action}
        print("running", flush=True)
        threading.Event().wait()
"""
ACTIONS = {
    "Etcd": "with db.partition(['n1']):",
    "Valkey": "with db.partition(['n1']):",
    "Postgres": "if db.begin('ada'):",
}


def assert_only_on_loopback(servers):
    ports = {*servers._ports.values(), *getattr(servers, "_relays", {}).values()}
    listeners = [entry.laddr for entry in psutil.net_connections("tcp") if entry.status == psutil.CONN_LISTEN]
    assert {address for address in listeners if address.port in ports} == {("127.0.0.1", port) for port in ports}


def segments_of(processes):
    creators = {str(process.pid) for process in processes}
    rows = Path("/proc/sysvipc/shm").read_text(encoding="utf-8").splitlines()
    return [row for row in rows if row.split()[4] in creators]


def test_etcd_needs_a_password_and_its_network_drops_abandoned_connections():
    with Etcd() as servers:
        assert_only_on_loopback(servers)
        for side in ["n4"], [], servers.nodes:
            with pytest.raises(Mistake), servers.partition(side):
                pass
        with pytest.raises(Mistake, match="no node 'N1'"):
            servers.client("ada").read("N1", "gate")
        with servers.partition(["n1"]):
            # Like a connection that its server has closed, this one belongs to no node.
            with socket.create_connection(("127.0.0.1", servers._relays["n1", "peer"]), timeout=60) as abandoned:
                with pytest.raises(ConnectionResetError):
                    abandoned.recv(1)
        servers._token = ""
        for node in servers.nodes:
            assert "user name is empty" in servers.client("eve").read(node, "gate").error


def test_valkey_needs_a_password_and_records_each_outcome_truthfully():
    with Valkey("appendonly yes", down_after=30) as servers:
        assert_only_on_loopback(servers)
        for port in servers._ports.values():
            with socket.create_connection(("127.0.0.1", port)) as stranger:
                stranger.sendall(b"PING\r\n")
                assert stranger.recv(100).startswith(b"-NOAUTH")

        ada = ValkeyClient(servers, "ada")
        refused = ada.write("n2", "gate", "A1")
        assert (refused.outcome, refused.error.split()[0]) == ("fail", "READONLY")
        ada.save = lambda send, key, value: send("SET", key, value) and send("WAIT 1")
        assert ada.write("n1", "gate", "B2").outcome == "info"  # WAIT lacks an argument, but SET has taken effect.
        servers.reboot("n1")
        assert [ada.read(node, "gate").reply for node in servers.nodes] == ["B2"] * 3

        # There is no third follower, so this WAIT would outlast the client's timeout.
        ada.save = lambda send, key, value: send("SET", key, value) and send("WAIT", 3, 60_000) < 3
        assert ada.write("n1", "gate", "B2").outcome == "ok"
        assert servers.run.transcript[-1].text == "WAIT 3 60000 (sent with the limit 5000)"

        for save, message in (lambda *_: None, "returned None"), (lambda send, *_: send("SHUTDOWN"), "Cannot send"):
            ada.save = save
            with pytest.raises(Mistake, match=message):
                ada.write("n1", "gate", "C3")


def test_postgres_needs_a_password_and_records_only_what_a_transaction_did():
    with Postgres() as server:
        assert_only_on_loopback(server)
        with pytest.raises(Mistake, match="no isolation level"):
            server.begin("ada", "snapshot")
        ada = server.begin("ada")
        name = "O'Brien :x \\"
        ada.insert(name, 1)
        ada.update("missing", 2)
        assert ada.select(name) == 1
        assert ada.commit().reply == [["w", name, 1], ["r", "missing", None], ["r", name, 1]]
        with pytest.raises(Mistake, match="has ended"):
            ada.select(name)
        server._password = "wrong"
        with pytest.raises(RequestError, match="password authentication failed"):
            server.begin("eve")
        processes = psutil.Process(server._processes["n1"].pid).children(recursive=True)
        assert segments_of(processes)
    assert survivors(processes) == segments_of(processes) == []
    assert not server._folder.exists()


# Valkey stands for the servers that run as the current user. PostgreSQL also has shared memory and a setup program.
@pytest.mark.in_ci("Valkey", "Postgres")
@pytest.mark.notebook
@pytest.mark.parametrize(("database", "moment"), [*((name, "running") for name in ACTIONS), ("Postgres", "initdb")])
def test_a_killed_kernel_leaves_no_server_and_the_next_start_removes_the_rest(tmp_path, monkeypatch, database, moment):
    with tempfile.TemporaryDirectory() as folder, notebook_in(tmp_path) as notebook:
        Path(folder).chmod(0o755)  # If root runs the test, PostgreSQL's user cannot enter `tmp_path`.
        cell = notebook.begin(EXPERIMENT.format(folder=folder, database=database, action=ACTIONS[database]))
        if moment == "initdb":
            assert eventually(lambda: any(Path(folder).glob("*/n1/data")))
        else:
            notebook.read_until(cell, lambda: "running" in cell.stdout)
        processes = [notebook.process, *notebook.process.children(recursive=True)]
        notebook.process.kill()
        assert survivors(processes) == []

        (leftover,) = Path(folder).glob(f"{PREFIX}*")
        monkeypatch.setattr(tempfile, "tempdir", folder)
        with temporary_folder():
            assert not leftover.exists()
            assert segments_of(processes) == []
