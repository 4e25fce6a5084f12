"""Clear errors for processes, threads and sockets.

Pyodide's own errors for these are obscure, and its sockets can be created but then fail or block. Packages that manage
processes are replaced by placeholders, so that a cell which only imports them still runs.
"""

import builtins
import concurrent.futures
import multiprocessing
import os
import socket
import subprocess
import sys
import threading
from collections.abc import Callable
from multiprocessing.process import BaseProcess
from types import ModuleType
from typing import Any, NoReturn

from ds101.errors import Mistake
from ds101.host import unavailable_in_browser

PROCESS_PACKAGES = ("multiprocess", "psutil")
RESTRICTED = (
    (socket.socket, "__init__", "This code", "real sockets"),
    (socket, "getaddrinfo", "This code", "real sockets"),
    (threading.Thread, "start", "This code", "threads"),
    (subprocess.Popen, "__init__", "This code", "real processes"),
    (BaseProcess, "start", "multiprocessing", "real processes"),
    (multiprocessing, "Pool", "multiprocessing", "real processes"),
    (concurrent.futures, "ProcessPoolExecutor", "ProcessPoolExecutor", "real processes"),
    (os, "fork", "os.fork", "real processes"),
    (os, "system", "os.system", "real processes"),
)


def install() -> None:
    """Replace everything that cannot work in a browser with a function that explains why."""
    for owner, attribute, feature, needs in RESTRICTED:
        setattr(owner, attribute, _refusal(feature, needs))
    for name in PROCESS_PACKAGES:
        sys.modules[name] = _Placeholder(name)
    builtins.input = _refuse_input


def _refusal(feature: str, needs: str) -> Callable[..., NoReturn]:
    def refuse(*_: Any, **__: Any) -> NoReturn:
        raise unavailable_in_browser(feature, needs)

    return refuse


def _refuse_input(*_: Any) -> NoReturn:
    raise Mistake("input() is not available in the browser. Assign the value to a variable in the cell instead.")


class _Placeholder(ModuleType):
    """A package whose functions and classes can be imported but not called."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return _refusal(f"{self.__name__}.{name}", "real processes")
