"""Run `ds101` and `nbgrader` commands, each in a fork of a server that has already imported them.

A command has its own process, working directory and environment, but starts a few seconds sooner than a new
interpreter. The server never loads a course's configuration, so nbgrader is unmodified until a command does that.
A test of what can be imported needs a new interpreter, and so does one test of each route.
"""

import atexit
import gc
import importlib
import json
import os
import runpy
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path
from typing import NamedTuple

PRELOADED = (
    "nbgrader.apps",
    "ds101.cli",
    "autograder.commands",
    "autograder.grading.configuration",
    "autograder.grading.grade",
    "autograder.grading.assignments.release",
    "autograder.grading.lms.archives",
    "autograder.grading.lms.export",
    "autograder.grading.reports.feedback",
    "autograder.grading.reports.grade_import",
)
# The server outlives the test that starts it, so it must not inherit a variable that this test has set.
SERVER_ENVIRONMENT = os.environ | {"PYTHONPATH": str(Path(__file__).parent)}


class Finished(NamedTuple):
    status: int
    stdout: str
    stderr: str

    @property
    def output(self) -> str:
        return self.stdout + self.stderr


def python(folder: Path, *arguments: str, status: int | None = 0, **variables: str) -> Finished:
    """Run `python -P` with `-m MODULE` or `-c CODE`, and assert its exit status unless `status` is None."""
    jupyter_folders = dict.fromkeys(["JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR"], str(folder / "jupyter"))
    environment = os.environ | jupyter_folders | variables
    environment.pop("PYTHONHASHSEED", None)  # The grader must choose the seed itself.
    server = _server()
    try:
        print(json.dumps([str(folder.resolve()), arguments, environment]), file=server.stdin, flush=True)
        reply = server.stdout.readline()
        assert reply, server.stderr.read()
    except BaseException:  # After a timeout, the next test would read this command's reply.
        _stop(server)
        raise
    finished = Finished(*json.loads(reply))
    assert status in (None, finished.status), finished.output
    return finished


def nbgrader(folder: Path, *arguments: str, status: int = 0, **variables: str) -> str:
    """Run an nbgrader command, and return its log."""
    return python(folder, "-m", "nbgrader", *arguments, status=status, **variables).stderr


@cache
def _server() -> subprocess.Popen[str]:
    # With -c, grading workers have no main module to import again.
    command = [sys.executable, "-P", "-c", "import forked_commands; forked_commands.serve()"]
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    server = subprocess.Popen(command, cwd="/", env=SERVER_ENVIRONMENT, encoding="utf-8", **pipes)
    atexit.register(_stop, server)
    return server


def _stop(server: subprocess.Popen[str]) -> None:
    _server.cache_clear()
    with server:
        server.kill()


def serve() -> None:
    _warm_up()
    for request in sys.stdin:
        readers, writers = zip(os.pipe(), os.pipe(), strict=True)  # Unlike files, pipes work when the disk is full.
        if not (child := os.fork()):
            os.setsid()
            for number, descriptor in enumerate([os.open(os.devnull, os.O_RDONLY), *writers]):
                os.dup2(descriptor, number)
            _run(*json.loads(request))
            sys.exit()
        for writer in writers:
            os.close(writer)
        with ThreadPoolExecutor() as threads:
            outputs = list(threads.map(_read, readers))
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        print(json.dumps([status, *outputs]), flush=True)


def _warm_up() -> None:
    import nbformat
    from grading_caches import install_library_caches
    from sqlalchemy.orm import configure_mappers

    for name in PRELOADED:
        importlib.import_module(name)
    install_library_caches()
    sys.modules["nbgrader.api"].get_alembic_version()
    configure_mappers()
    nbformat.validate(nbformat.v4.new_notebook())
    gc.freeze()  # Otherwise, each command would scan and copy all of these modules.


def _read(descriptor: int) -> str:
    with open(descriptor, encoding="utf-8", errors="replace") as pipe:
        return pipe.read()


def _run(folder: str, arguments: list[str], environment: dict[str, str]) -> None:
    from ds101.labs import own_labs

    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    own_labs.use_course(own_labs.initial_course())  # Importing ds101 does this.
    sys.orig_argv = [sys.executable, "-P", *arguments]  # `ds101 check` restarts itself.
    option, program, *rest = arguments
    sys.argv = [option, *rest]
    if option == "-m":
        runpy.run_module(program, run_name="__main__", alter_sys=True)
    else:
        exec(program, {"__name__": "__main__"})
