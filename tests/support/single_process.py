"""A pytest plugin that fails a test in the quick tier if it starts a process.

An audit hook would be simpler, but it would slow down every test, because `id` and `sys._getframe` raise audit events.
"""

import os
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable, Generator
from multiprocessing.process import BaseProcess
from typing import Any

import pytest
from paths import ROOT
from tiers import tier_of

from ds101.processes.launcher import Launcher

MESSAGE = "This test starts a process, so it needs a marker such as `cluster` or `subprocess`. See docs/recipes.md."
started: list[str] = []
earlier_threads: set[threading.Thread] = set()


def record(method: str) -> None:
    """Record a start, unless it comes from a thread that an earlier test left running."""
    if threading.current_thread() not in earlier_threads:
        started.append(method)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=lambda: record("fork"))


def is_system_probe(command: Any) -> bool:
    """Return whether a library is inspecting the system, as matplotlib does when it first looks for fonts."""
    files = (frame.f_code.co_filename for frame, _ in traceback.walk_stack(sys._getframe()))
    caller = next(file for file in files if file not in (__file__, subprocess.__file__))
    is_library = "site-packages" in caller or not caller.startswith(str(ROOT))
    return is_library and sys.executable not in str(command)


def recording(method: Callable[..., Any]) -> Callable[..., Any]:
    def record_and_call(*arguments: Any) -> Any:
        record(method.__qualname__)
        return method(*arguments)

    return record_and_call


def watch_for_processes(patch: pytest.MonkeyPatch) -> None:
    create_popen = subprocess.Popen.__init__

    def create_and_record(self: subprocess.Popen, args: Any, *others: Any, **options: Any) -> None:
        if not is_system_probe(args):
            record("subprocess")
        create_popen(self, args, *others, **options)

    patch.setattr(subprocess.Popen, "__init__", create_and_record)
    patch.setattr(BaseProcess, "start", recording(BaseProcess.start))
    # Any use of the supervisor counts. Otherwise, the outcome would depend on whether an earlier test had started it.
    patch.setattr(Launcher, "current", staticmethod(recording(Launcher.current)))


def watched_phase(item: pytest.Item) -> Generator[None, None, None]:
    earlier_threads.clear()
    earlier_threads.update(set(threading.enumerate()) - {threading.current_thread()})
    started.clear()
    if tier_of(item) != "quick":
        return (yield)
    with pytest.MonkeyPatch.context() as patch:
        watch_for_processes(patch)
        result = yield
    if started:
        pytest.fail(MESSAGE, pytrace=False)
    return result


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None, None, None]:
    return (yield from watched_phase(item))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    return (yield from watched_phase(item))
