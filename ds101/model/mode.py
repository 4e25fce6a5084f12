"""`Mode`, which lists every difference between the way a lab runs a solution and the way the library runs a protocol.

A lab's own code creates simulations and queries traces, so the value cannot reach the engines as an argument. The lab
applies it to a block instead. Anything that a lab does differently must be a field here, and a row of the table in
docs/writing-a-lab.md.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace


@dataclass(frozen=True, kw_only=True)
class Mode:
    """The things that a lab can turn off. The library does all of them."""

    # Reject names that the nodes never use. A lab's properties are written for every design, and the judge cannot read
    # the code in a sandbox.
    checks_names: bool = True
    # Let an address equal its client's name, let a class match its subclasses, and give each property its own values. A
    # lab's properties need none of this, and the judge cannot see the classes or copy the values in a sandbox.
    adapts_queries: bool = True
    # Withhold a pass if a check had nothing to verify, or was inconclusive in some state. A lab's check answers in that
    # way when a run did not exercise its property, and the lab decides whether its runs as a whole tested anything.
    doubts_empty_checks: bool = True
    # Give nodes their own system clock and generators, and refuse shared variables and a library's real clock. A lab's
    # harness may share memory on purpose, and its checks only note such uses in a solution.
    isolates_nodes: bool = True
    # Repeat handlers with other orders of their sets, and with rotated dicts. A solution that takes an arbitrary
    # element can be correct, and the judge cannot reorder the values in a sandbox.
    probes_order: bool = True
    # Look for handlers that read a real clock, a generator or a global. The judge cannot watch a sandbox.
    probes_inputs: bool = True
    # Follow samples of `self.now()` and of large draws in a search. The judge cannot do interval arithmetic in a
    # sandbox, so a lab leaves such a handler to its other stages.
    samples_numbers: bool = True
    # Make a search inconclusive at its limit on states. A correct solution with many states must not lose points.
    doubts_partial_search: bool = True
    # Wait for an adversary's full deadline. A lab saves that time once all of its liveness properties are broken.
    waits_in_full: bool = True
    # Word a search's reports for the author of the model. A student reads a card, and cannot change the search.
    addresses_author: bool = True
    allows_large_data: bool = True  # Ignore size_limits.py. One slip in a solution could exhaust the memory.

    # Only the built-in labs turn these off, because they promise their students a smaller system model.
    delivers_late_messages: bool = True  # On the "set" network, a message can outlive its receiver's crash.
    times_out_lost_calls: bool = True  # A client can give up on a call even without `timeouts=`.
    counts_copies: bool = True  # `view.sent` shows a message as often as it was sent.
    bounds_resending: bool = True  # A search of endless states is followed by others, which reach longer runs.

    @contextmanager
    def applied(self) -> Iterator[None]:
        """Use this mode for everything that runs inside the block."""
        with _current.set(self):
            yield


LIBRARY_MODE = Mode()
CHECK_MODE = Mode(allows_large_data=False)  # For exercises, and for the processes and sandboxes of a lab.
LAB_MODE = Mode(
    checks_names=False,
    adapts_queries=False,
    doubts_empty_checks=False,
    isolates_nodes=False,
    probes_order=False,
    probes_inputs=False,
    samples_numbers=False,
    doubts_partial_search=False,
    waits_in_full=False,
    addresses_author=False,
    allows_large_data=False,
)
NARROW_LAB_MODE = replace(
    LAB_MODE, delivers_late_messages=False, times_out_lost_calls=False, counts_copies=False, bounds_resending=False
)
_current = ContextVar("mode", default=LIBRARY_MODE)


def current_mode() -> Mode:
    """Return the mode of the innermost `Mode.applied` block, or else that of the library."""
    return _current.get()
