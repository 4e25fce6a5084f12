"""The interface through which a live view observes and controls a runtime.

`ds101.simulation.live_source` and `ds101.cluster.live_source` implement it.
"""

from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from typing import Any, Protocol

from ds101.event import Event, Events
from ds101.live.script import Script
from ds101.units import Seconds

FAULT_METHODS = ("crash", "restart", "pause", "resume", "partition", "heal")


class Source(Protocol):
    """A simulation or a cluster, as its live view sees it.

    Attributes:
        methods: The names of the `World` methods that the view may call.
    """

    methods: tuple[str, ...]

    @property
    def world(self) -> Any: ...
    @property
    def lock(self) -> AbstractContextManager[object]:
        """A lock that keeps the world from changing while the view handles a request."""

    @property
    def branch(self) -> int:
        """The number of times that the world was rewound. When this changes, `poll` starts from the beginning."""

    def script(self) -> Script:
        """Return the script for the run so far."""

    def act(self, method: str, arguments: Sequence[Any], after: Event | None) -> None:
        """Call a method of the world, either now or, by rewinding the world, just after an earlier event."""

    def reset(self) -> None:
        """Return the world to the state that it had when the view was opened."""

    def preview(self) -> Events:
        """Return the trace that the view shows when there is no kernel."""

    def advance(self, ahead: Seconds) -> None:
        """Advance time to the next event, and then by another `ahead` seconds."""

    def advance_to(self, when: Seconds) -> None:
        """Advance time to `when`, unless that time has passed."""

    def poll(self) -> tuple[list[Event], Mapping[str, Any]]:
        """Return the events since the last call, and a description of what is pending.

        In the description, `air` maps each message in flight to its arrival time, `next` is the time of the next event
        if that is known, and `real` is true while real processes are running.
        """
