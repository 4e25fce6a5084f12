"""The debugger as a notebook output, and as a file that a browser can open."""

import json
import zlib
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path

from ds101.atomic_write import save_file
from ds101.checks.render import with_code
from ds101.debugger.lead import Lead
from ds101.debugger.lead_report import leads_as_html, leads_as_text
from ds101.debugger.payload import Detail, Payload
from ds101.debugger.pdb_entry import enter_pdb
from ds101.debugger.recording import Recording
from ds101.errors import Mistake
from ds101.live.player import Extension, Player
from ds101.live.trace_columns import MAX_EVENTS
from ds101.text import counted
from ds101.web_bundles import BUNDLES

MAX_SIZE = 790_000  # In bytes. A debugger is saved with its notebook, so its size must be limited.
MAX_JSON = 12_000_000  # In characters. A browser takes too long to load more, however well it is compressed.
# The debugger uses the first level of detail that fits.
DETAILS = (
    Detail(None, 200_000),
    Detail(1_000, 50_000),
    Detail(300, 10_000),
    Detail(80, 4_000),
    Detail(20, 1_500),
    Detail(3, 500),
    Detail(0, 100),
)
TOO_LARGE = "<p>This run is too large for the debugger. Try a run with fewer nodes or a smaller state.</p>"
MODULES = (BUNDLES / "debugger.js",)
STYLE = BUNDLES / "debugger.css"
PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>ds101 debugger</title>
</head>
<body style="max-width:80rem;margin:1rem auto 40vh;padding:0 1rem">
<p style="font:600 15px/1.4 system-ui,sans-serif;white-space:pre-wrap;overflow-wrap:anywhere">%s</p>
%s
</body>
</html>
"""


class Debugger:
    """A recorded run that a user can step through, forward and backward, in a notebook or a browser.

    Args:
        recording: The run.
        leads: The steps to look at first. The debugger opens at the first, or at the last step if there are none.
        headline: A description of the violation, which a saved page shows above the debugger. In a notebook, the
            report shows it.

    Raises:
        Mistake: If a lead is not an event of the recording.
    """

    def __init__(self, recording: Recording, leads: Sequence[Lead] = (), *, headline: str = "") -> None:
        self.recording, self.leads, self.headline = recording, tuple(leads), headline
        events = {step.event.id for step in recording.steps}
        for lead in self.leads:
            if lead.step.event.id not in events:
                raise Mistake(f"Lead {lead.label} is not an event of this recording.")

    def __repr__(self) -> str:
        steps = counted(len(self.recording.steps), "event")
        return f"<Debugger of {steps}: display it in a notebook, or call save('debugger.html')>"

    def _repr_html_(self) -> str:
        return self.html()

    def html(self) -> str:
        """Return the debugger as a self-contained HTML fragment of less than 800 kB.

        If the whole run does not fit, it has only the steps around the leads and before the end, and says so.
        """
        return self._html

    @cached_property
    def _html(self) -> str:
        payload = Payload(self.recording, self.leads)
        fallback = self.leads_as_html()
        fragments = (_fragment(payload, detail, fallback) for detail in DETAILS)
        return next(filter(None, fragments), TOO_LARGE)

    def leads_as_text(self) -> str:
        """Return the steps to look at first as plain text, or an empty string if there are none."""
        return leads_as_text(self.recording, self.leads) if self.leads else ""

    def leads_as_html(self) -> str:
        """Return the steps to look at first as HTML without scripts, or an empty string if there are none."""
        return leads_as_html(self.recording, self.leads) if self.leads else ""

    def pdb(self, step: int) -> None:
        """Repeat the run, and enter `pdb` at the beginning of the step with this number.

        Raises:
            Mistake: If there is no such step, or if it runs none of the user's code.
        """
        enter_pdb(self.recording, step)

    def save(self, path: str | Path) -> None:
        """Write the debugger to one HTML file, which needs neither Python nor a network."""
        save_file(path, PAGE % (with_code(self.headline), self.html()))


def _fragment(payload: Payload, detail: Detail, fallback: str) -> str:
    """Return the HTML at one level of detail, or an empty string if it is too large. The cheap tests come first."""
    kept = payload.kept_stops(detail.radius)
    excerpt = payload.excerpt(kept)
    if len(excerpt) > MAX_EVENTS:
        return ""
    data = payload.encode(kept, excerpt, detail.max_text)
    text = json.dumps(data, separators=(",", ":"))
    if len(text) > MAX_JSON or len(zlib.compress(text.encode(), 1)) > MAX_SIZE:
        return ""
    html = Player(excerpt).html(extension=Extension(MODULES, STYLE, data, fallback))
    return html if len(html.encode()) <= MAX_SIZE else ""
