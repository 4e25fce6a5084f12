"""`ds101 start` exits once the Jupyter server has stopped."""

import subprocess
import sys

import pytest

ABANDONS_A_WORKER = """
import asyncio, pathlib, sys, threading, types
import anyio.to_thread
import ds101.student_copy.start

async def serve():
    await anyio.to_thread.run_sync(int)
    loop.stop()
    await asyncio.Event().wait()

def launch_instance(options):
    global task
    task = loop.create_task(serve())
    loop.run_forever()
    assert threading.active_count() == 2

loop = asyncio.new_event_loop()
sys.modules["jupyterlab.labapp"] = types.SimpleNamespace(LabApp=types.SimpleNamespace(launch_instance=launch_instance))
ds101.student_copy.start.open_jupyterlab(pathlib.Path.cwd(), "course", [])
for thread in threading.enumerate()[1:]:
    if not thread.daemon:  # Python waits for only these when it exits.
        thread.join()
"""


@pytest.mark.subprocess
def test_a_worker_thread_that_the_server_left_behind_does_not_keep_the_process_alive():
    subprocess.run([sys.executable, "-c", ABANDONS_A_WORKER], check=True, timeout=60)
