"""The output of `--log-stderr`, `--log-net-send` and `--log-net-recv`."""

import json
import os
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from ds101.checks.files.judge_command import MAX_LINE_LENGTH
from ds101.errors import Mistake
from ds101.event import base_name
from ds101.maelstrom.error_log import log_path
from ds101.maelstrom.report import TERMINAL_COLORS
from ds101.maelstrom.run import Run
from ds101.text import counted, plain, truncate

POLL_INTERVAL = 0.1  # seconds


class LogTail:
    """A reader of the lines that are added to a node's log."""

    def __init__(self, folder: Path, node: str) -> None:
        self._path, self._node = log_path(folder, node), node
        self._offset = 0

    def new_lines(self, *, is_last: bool = False) -> list[str]:
        """Return the lines since the previous call. An unfinished line waits for the next call, if there is one."""
        try:
            with self._path.open("rb") as log:
                if (size := log.seek(0, os.SEEK_END)) < self._offset:
                    self._offset = size
                    return [f"{self._node}: [ds101: the log was shortened, so some lines may be missing here]"]
                log.seek(self._offset)
                data = log.read()
        except OSError:  # The node has not started yet.
            return []
        data = data if is_last else data[: data.rfind(b"\n") + 1]
        self._offset += len(data)
        lines = TERMINAL_COLORS.sub("", data.decode(errors="replace")).expandtabs(4).splitlines()
        return [_printable(f"{self._node}: {line}") for line in lines]


@contextmanager
def following_stderr(folder: Path, nodes: Sequence[str], show: Callable[[str], None]) -> Iterator[None]:
    """Show the nodes' standard error while the block runs. They write to files, so a slow terminal is harmless."""
    tails = [LogTail(folder, node) for node in nodes]
    stopped = threading.Event()

    def follow() -> None:
        is_last = False
        with suppress(Mistake):  # The output cannot be written. The log files still have the lines.
            while not is_last:
                is_last = stopped.wait(POLL_INTERVAL)
                if lines := [line for tail in tails for line in tail.new_lines(is_last=is_last)]:
                    show("\n".join(lines))

    thread = threading.Thread(target=follow, name="ds101-log-stderr", daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()


def message_lines(run: Run) -> Iterator[str]:
    """Yield a line for each message that was sent or received, as far as the settings ask for them."""
    labels = {"send": "send"} if run.settings.log_net_send else {}
    labels |= {"deliver": "recv"} if run.settings.log_net_recv else {}
    if not labels:
        return
    if run.trace.cut:
        yield f"This log lacks the first {counted(run.trace.cut, 'event')}. Use a lower --time-limit or --rate."
    for event in sorted(run.trace, key=lambda event: event.at):
        if event.kind in labels:
            body = json.dumps({"type": event.type, **event.body}, ensure_ascii=False, default=repr)
            route = f"{base_name(event.src)} → {base_name(event.dst)}"
            yield _printable(f"{event.at:9.4f} s {labels[event.kind]} {route} {body}")


def _printable(line: str) -> str:
    return plain(truncate(line, MAX_LINE_LENGTH))
