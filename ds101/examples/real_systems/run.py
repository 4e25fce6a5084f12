"""What the clients of real servers saw: a transcript to read, and a history to check."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from html import escape
from itertools import groupby
from pathlib import Path

import msgspec

from ds101.atomic_write import save_file
from ds101.checks import Named
from ds101.draw.picture import Picture
from ds101.draw.requests import request_bars
from ds101.draw.timeline import timeline
from ds101.errors import Mistake
from ds101.history import History, Operation

NO_REPLY = "no reply"
MAX_SIMILAR_LINES = 3
CELL_STYLE = "text-align:left; vertical-align:baseline; padding:2px 8px"
CODE_STYLE = f"{CELL_STYLE}; font-family:monospace; overflow-wrap:break-word"


@dataclass(repr=False)
class ClientOperation(Operation):
    """An operation that describes its outcome in plain words.

    Attributes:
        error: Why the operation did not succeed, in the server's words if it replied.
    """

    request: Named
    error: str = ""

    def __repr__(self) -> str:
        if self.outcome != "ok":
            result = self.error or "not finished"
        else:
            result = repr(self.reply) if self.request.name == "read" else "ok"
        return f"{self.client} → {self.node} {self.request!r}: {result}"


@dataclass(frozen=True)
class Line:
    """A command and its reply. A line without a route describes an event, such as a partition."""

    text: str
    route: str = ""
    reply: str = ""


@dataclass(repr=False)
class Run:
    """One experiment on real servers. A notebook shows it as a table of commands and replies.

    Attributes:
        product: The name and version of the server.
        operations: The clients' operations, in the order in which they began.
        transcript: The commands, replies and faults.
        spans: The start and end of each partition, in seconds.
        is_recording: Whether the run was loaded from a file.
    """

    product: str
    operations: list[ClientOperation] = field(default_factory=list)
    transcript: list[Line] = field(default_factory=list)
    spans: dict[str, tuple[float, float]] = field(default_factory=dict)
    is_recording: bool = False

    @classmethod
    def load(cls, path: str | Path) -> Run:
        """Load a recording.

        Args:
            path: A file that `save` wrote.

        Returns:
            The run, which is labeled as a recording.

        Raises:
            Mistake: If the file is missing or is not a recording.
        """
        try:
            run = msgspec.json.decode(Path(path).read_text(encoding="utf-8-sig"), type=cls)
        except OSError as error:
            raise Mistake(f"Cannot read the recording {Path(path).absolute()}: {error.strerror}.") from None
        except (msgspec.DecodeError, UnicodeError) as error:
            raise Mistake(f"{path} is not a recording of real servers in UTF-8 JSON: {error}.") from None
        return replace(run, is_recording=True)

    def save(self, path: str | Path) -> None:
        """Save the run as a recording.

        Args:
            path: The JSON file to write.
        """
        content = msgspec.json.encode(replace(self, is_recording=True))
        save_file(path, msgspec.json.format(content, indent=1) + b"\n")

    @property
    def history(self) -> History:
        """The operations, in the form that the checkers take."""
        return History(self.operations)

    @property
    def label(self) -> str:
        """The source of the run, such as "Recording of etcd 3.4.23"."""
        return f"{'Recording' if self.is_recording else 'Your run'} of {self.product}"

    def draw(self, title: str = "", lost: Collection[Operation] = ()) -> Picture:
        """Draw the operations on a timeline.

        Args:
            title: A heading, which follows the run's label.
            lost: The writes to mark as lost.

        Returns:
            The timeline.
        """
        bars = request_bars(self.history, "client", lost, "acknowledged but lost")
        # A server's error or a short count from WAIT is a reply, but it leaves the outcome open, as silence does.
        bars = [replace(bar, kind="outcome unknown") if bar.kind == NO_REPLY else bar for bar in bars]
        return timeline(bars, title=f"{self.label}: {title}" if title else self.label, to_scale=True, spans=self.spans)

    def _abridged_transcript(self) -> Iterator[Line]:
        for _, group in groupby(self.transcript, lambda line: (line.route, line.text.partition(" ")[0], line.reply)):
            lines = list(group)
            if len(lines) > MAX_SIMILAR_LINES and lines[0].route:
                lines[1:-1] = [replace(lines[0], text=f"... {len(lines) - 2} more like this")]
            yield from lines

    def __repr__(self) -> str:
        lines = [self.label]
        for line in self._abridged_transcript():
            lines.append(f"{line.route}  {line.text}  ⇒ {line.reply}" if line.route else line.text)
        return "\n".join(lines)

    def _repr_html_(self) -> str:
        rows = ["".join(f'<th style="{CELL_STYLE}">{name}</th>' for name in ("Client", "Command", "Reply"))]
        for line in self._abridged_transcript():
            if line.route:
                route = f'<td style="{CELL_STYLE}; white-space:nowrap">{escape(line.route)}</td>'
                cells = (f'<td style="{CODE_STYLE}">{escape(text)}</td>' for text in (line.text, line.reply))
                rows.append(route + "".join(cells))
            else:
                rows.append(f'<td colspan="3" style="{CELL_STYLE}"><i>{escape(line.text)}</i></td>')
        body = "".join(f"<tr>{row}</tr>" for row in rows)
        return f'<p><b>{escape(self.label)}</b></p><table style="margin-left:0">{body}</table>'
