"""The interface that the runtimes share, so that a scenario written as a function of a `World` runs in any of them.

- base.py             `World`: the methods that call nodes, inject faults and wait
- engine.py           the protocol that a runtime implements for `World`
- client.py           clients and their pending calls
- workload.py         runs several clients concurrently
- name_validation.py  validation of node, client and type names
- pending_errors.py   node errors that no caller was waiting for
- handler_run.py      the execution of one handler
- step_observer.py    the hook through which the debugger observes handlers
- effects.py          the effects that a handler can request
- state_changes.py    records changes to a node's attributes for the trace
- message_tracing.py  the size up to which a cluster's trace keeps the fields of a message
- type_labels.py      the words that stand for a lab's internal messages and timers in a trace
- large_values.py     finds the part of a large attribute that changed
- watchdog.py         interrupts a handler that never returns or that fills the memory
- blocking.py         skips or stops `time.sleep` and `input` in the handlers that a lab checks
- mistakes/           recognizes beginners' mistakes in a node's code, and matches them with failures
- clock.py            a node's own clock
- faults.py           faults, represented as values
- network.py          the effect of the active faults on a message
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.world.base import ActiveFault as ActiveFault
    from ds101.world.base import World as World
    from ds101.world.client import CALL_TIMEOUT as CALL_TIMEOUT
    from ds101.world.client import Client as Client
    from ds101.world.client import PendingCall as PendingCall
    from ds101.world.engine import Engine as Engine

# The imports are lazy because a node process only runs handlers and never needs `World`.
__getattr__, __dir__ = lazy_imports(__name__)
