"""`ds101 check --watch`: check a solution again whenever it is saved.

Each check has its own process, so that it can be stopped even in an infinite loop, and imports the student's modules
again. That process starts before the save, which takes the library's import out of the student's wait.
After a pass, it continues with more seeds until the next save.
"""

import gc
import io
import os
import pickle
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import psutil
from rich.console import Console

from ds101.checking.editing.linked_file import linked_notebook
from ds101.checking.loading.linked_solution import Solution, prepare
from ds101.checking.loading.source_cells import files_needed_by, read_cells
from ds101.checking.seed_search import SeedSearch
from ds101.errors import Ds101Error, Mistake
from ds101.labs.own_labs import use_enclosing_course
from ds101.labs.passed_tasks import PassedTask, collecting_passes
from ds101.labs.saved_files import Stamps, stamps_of
from ds101.labs.specification import find_lab
from ds101.output.console import printable, use_fallbacks
from ds101.processes.child import kill_on_parent_exit

POLL_INTERVAL = 0.05  # seconds
CLEANUP_TIME = 0.5  # The seconds that a stopped check's processes get to remove their files and exit.
WAITING = "Save to check again, or press Ctrl+C to stop."
SEARCHING = "Grading uses another seed, so the check now tries more seeds. You can edit and save meanwhile."

Check = Callable[..., bool]  # This is `check_file` with all arguments but `path`, `cells` and `notes`.


def watch(lab: str, path: Path, check: Check) -> None:
    """Check a file after each save until Ctrl+C, and leave its notebook up to date.

    Raises:
        Mistake: If the file cannot be read at the start, or its code cannot be copied to its notebook at the end.
    """
    read_cells(path)
    watcher = _Watcher(lab, path, check)
    try:
        with suppress(KeyboardInterrupt):
            while True:
                watcher.poll()
                time.sleep(POLL_INTERVAL)
    finally:
        watcher.close()
    _say("\nStopped watching.")
    _say(*prepare(lab, path).notes)


class _Watcher:
    def __init__(self, lab: str, path: Path, check: Check) -> None:
        self._lab, self._path, self._check = lab, path, check
        self._spare = _CheckProcess(lab, check)
        self._running: _CheckProcess | None = None
        self._files = {path}
        self._seen: Stamps = {}
        self._handled: Stamps = {}
        self._inputs: object = None  # Everything on which the latest check depends.

    def poll(self) -> None:
        # A new module can be the one that a failed import needs.
        stamps = stamps_of([*self._files, *self._path.parent.glob("*.py")])
        if stamps == self._seen and stamps != self._handled:  # An editor can take several steps to save a file.
            self._handled = stamps
            self._handle_save()
        self._seen = stamps
        if self._running and (status := self._running.process.poll()) is not None:
            self._stop_check()
            _say(f"The check ended unexpectedly, with status {status}. {WAITING}" if status else WAITING)

    def close(self) -> None:
        self._stop_check()
        self._spare.stop()

    def _handle_save(self) -> None:
        path = self._path
        needed = [path.parent / name for name in files_needed_by(path)]
        self._files |= {*needed, linked_notebook(path) or path}
        # Editors save notebooks automatically, so only a change in their code starts a check.
        saves = stamps_of(file for file in (path, *needed) if file.suffix.lower() != ".ipynb")
        try:
            solution = prepare(self._lab, path)
            code = [cell.source for cell in solution.cells or read_cells(path)]
        except Mistake as mistake:
            if self._begin((saves, str(mistake))):
                _say(str(mistake), WAITING)
            return
        # Copying saves the notebook, after which the note about its previous code is gone. That is no new input.
        if self._begin((saves, code, () if solution.cells else solution.notes)):
            _say(*solution.notes)
            self._running = self._spare
            self._running.send(solution)
            self._spare = _CheckProcess(self._lab, self._check)

    def _begin(self, inputs: object) -> bool:
        """If the inputs are new, stop the previous check, print a heading, and return True."""
        if inputs == self._inputs:
            return False
        self._stop_check()
        if self._inputs is not None:
            _say("")
        self._inputs = inputs
        _say(f"=== {time.strftime('%H:%M:%S')} Checking {self._path} ===")
        return True

    def _stop_check(self) -> None:
        if self._running:
            self._running.stop()
            self._running = None
            Console(stderr=True).show_cursor()  # A check hides the cursor while it shows its status.


class _CheckProcess:
    """A process that waits for one solution. It has its own process group, so only the watcher receives Ctrl+C."""

    def __init__(self, lab: str, check: Check) -> None:
        code = f"import sys; sys.path[:] = sys.argv[1:]; from {__name__} import serve; serve()"
        # The student's folder must not come first, because a file such as random.py would replace a module.
        import_path = sorted(sys.path, key=lambda folder: folder in ("", os.getcwd()))
        command = [sys.executable, "-u", "-c", code, *import_path]
        if sys.platform == "win32":
            flags = subprocess.CREATE_NEW_PROCESS_GROUP
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, creationflags=flags)
        else:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, process_group=0)
        self.send((os.getpid(), gc.get_threshold(), lab, check))

    def send(self, value: object) -> None:
        assert self.process.stdin is not None
        with suppress(OSError):  # The watcher reports a process that has exited.
            pickle.dump(value, self.process.stdin)
            self.process.stdin.flush()

    def stop(self) -> None:
        descendants = []
        if self.process.poll() is None:
            with suppress(psutil.Error):
                descendants = psutil.Process(self.process.pid).children(recursive=True)
        self.process.kill()
        with suppress(OSError):
            self.process.communicate()
        for survivor in psutil.wait_procs(descendants, CLEANUP_TIME)[1]:
            with suppress(psutil.Error):
                survivor.kill()


def serve() -> None:
    """Load a lab, wait for a solution on standard input, and check it. This runs in the check's own process."""
    requests, sys.stdin = sys.stdin.buffer, io.StringIO()
    use_fallbacks()
    use_enclosing_course()
    try:
        watcher, thresholds, lab, check = pickle.load(requests)
        gc.set_threshold(*thresholds)
        find_lab(lab)
        solution: Solution = pickle.load(requests)
    except EOFError:  # The watcher was killed.
        return
    sentinel = requests.fileno()
    if sys.platform == "win32":
        import _winapi

        sentinel = _winapi.OpenProcess(_winapi.SYNCHRONIZE, False, watcher)
    kill_on_parent_exit(SimpleNamespace(pid=watcher, sentinel=sentinel))
    sys.dont_write_bytecode = True  # Cached bytecode would hide a second edit of a module within the same second.
    check = partial(check, path=solution.path, cells=solution.cells, notes=solution.notes)
    try:
        with collecting_passes() as passes:
            check()
        _try_more_seeds(passes, check)
    except Ds101Error as error:
        _say(str(error))


def _try_more_seeds(passes: list[PassedTask], check: Check) -> None:
    """Search the tasks that have passed, beginning with the latest, and show the card of the first bug."""
    if passes:
        _say("", SEARCHING)
    for task in reversed(passes):
        search = SeedSearch(task)
        _run_search(search)
        if search.failing_seed is not None:
            _say("")
            check(only=[prop.title for prop in task.properties], fresh=False)
            return


def _run_search(search: SeedSearch) -> None:
    with Console(stderr=True).status("", spinner="line", refresh_per_second=1) as status:
        search.run(lambda: status.update(search.progress))
    _say(search.summary)


def _say(*lines: str) -> None:
    for line in lines:
        print(printable(line), flush=True)
