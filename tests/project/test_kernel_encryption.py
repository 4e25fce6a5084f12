"""`ds101 start` encrypts kernel traffic, and still starts kernels where it cannot."""

import json
import os
import socket
import subprocess
import sys
from contextlib import suppress
from urllib.request import ProxyHandler, Request, build_opener

import pytest
from jupyter_client import BlockingKernelClient
from survivors import LONG_TIMEOUT, eventually

from ds101.student_copy import start

SERVER = """
import sys, pathlib, zmq
from ds101.student_copy.start import open_jupyterlab
if sys.argv[1] == "False":
    zmq.has = lambda feature: False
open_jupyterlab(pathlib.Path.cwd(), "course", ["--no-browser", "--ip=127.0.0.1", "--port=0"])
"""


def server_info(server, runtime):
    """Return the server's address and token, or None if it is not ready yet."""
    assert server.poll() is None
    with suppress(OSError, ValueError):
        (path,) = runtime.glob("jpserver-*.json")
        info = json.loads(path.read_text(encoding="utf-8"))
        # Jupyter writes that file before it starts to listen.
        socket.create_connection(("127.0.0.1", info["port"])).close()
        return info
    return None


def start_kernel(server, runtime):
    """Start a kernel through the server's API, and return the path of its connection file."""
    info = eventually(lambda: server_info(server, runtime), LONG_TIMEOUT)
    assert info, "the server did not start"
    request = Request(f"{info['url']}api/kernels", b"{}", {"Authorization": f"token {info['token']}"})
    with build_opener(ProxyHandler({})).open(request, timeout=LONG_TIMEOUT) as response:
        return runtime / f"kernel-{json.load(response)['id']}.json"


@pytest.mark.extended
@pytest.mark.parametrize("has_curve", [pytest.param(True, marks=pytest.mark.needs("kernel encryption")), False])
def test_a_jupyterlab_kernel_runs_code_and_encrypts_its_traffic_if_supported(has_curve, tmp_path):
    folders = {f"JUPYTER_{name}_DIR": str(tmp_path / name) for name in ("RUNTIME", "CONFIG", "DATA")}
    with (tmp_path / "log").open("w", encoding="utf-8") as log:
        command = [sys.executable, "-c", SERVER, str(has_curve)]
        server = subprocess.Popen(command, cwd=tmp_path, env=os.environ | folders, stdout=log, stderr=log)
    client = BlockingKernelClient()
    try:
        connection_file = start_kernel(server, tmp_path / "RUNTIME")
        assert ("curve_secretkey" in json.loads(connection_file.read_text(encoding="utf-8"))) == has_curve
        client.load_connection_file(str(connection_file))
        client.start_channels(hb=False)
        reply = client.execute("", user_expressions={"answer": "6 * 7"}, reply=True, timeout=120)
        assert reply["content"]["user_expressions"]["answer"]["data"]["text/plain"] == "42"
    finally:
        client.stop_channels()
        server.terminate()
        server.wait()
    assert (start.NOT_ENCRYPTED in (tmp_path / "log").read_text(encoding="utf-8")) != has_curve


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "old"), [("jupyter_client.manager.KernelManager", object), ("ipykernel.kernelspec.get_kernel_dict", dict)]
)
def test_old_jupyter_packages_get_a_warning_instead_of_the_option(name, old, monkeypatch, capsys):
    monkeypatch.setattr(name, old)
    assert start._encryption_options([]) == []
    assert "cannot encrypt" in capsys.readouterr().err


@pytest.mark.slow
def test_the_users_own_choice_is_not_overridden():
    assert start._encryption_options(["--KernelManager.transport_encryption=disabled"]) == []
