"""ds101: learn distributed systems by running them.

The programming model and its runtimes:

- model/              `Node` and `Message`, with their validation and encoding
- world/              the interface that the runtimes share: clients, faults and handler execution
- cluster/            `Cluster`, which runs nodes as real processes that communicate over TCP
- simulation/         `Simulation`, which runs nodes in virtual time and draws every random choice from a seed
- explorer/           `explore`, a model checker that tries every interleaving up to a bound

Recording and analyzing a run:

- trace.py, event.py  the events of a run
- event_pairs.py      pairing each fault with its end, and each send with its delivery or drop
- history.py          the requests that clients made and the replies that they received
- draw/, live/        space-time diagrams and animations of a trace
- checks/             checks on histories, states and traces, such as `linearizable`
- debugger/           a time-travel debugger for failing runs, and the steps to look at first
- verdict.py          the three possible results of a check
- trials/             reproducible runs with workloads and fault schedules
- canonical/          a canonical form for comparing and hashing states
- replay_line.py      the line of code in a report that repeats its run
- pytest_plugin.py    the whole report of a failure in pytest's output
- shrink.py           minimization of failing inputs

The course, and the tools that check and run a solution:

- labs/               the labs' specifications, and the tools with which they are written
- examples/           small protocols to experiment with
- puzzles/            games in which the student plays the network, and the model checker attacks the fix
- practice/           generated practice problems with feedback and worked answers
- widgets/            the interactive notebook widgets
- checking/           `check`, `judge` and `check_exercise`, which run the checks on a solution
- reports/            the card and the report that a student reads after a check
- panel/              `operate` and `ds101 run`, which serve a system on real processes
- workbench/          choosing and running the definitions that a check in JupyterLab needs
- course_map.py       the order, prerequisites and objectives of the chapters and labs
- sections.py         a chapter's optional sections, and its stops on the afternoon path
- build_metadata.py   what the build records about a notebook's generated text and predictions
- result_metadata.py  the verdict and the time that a saved output records
- student_copy/       the user's copy of the course: `ds101 start`, `ds101 progress` and upgrades

Commands and infrastructure:

- cli.py              the `ds101` command
- maelstrom/          running and testing programs in any language, through the protocol of Maelstrom
- processes/, proxy/  running any function as a process, and a TCP proxy that injects faults
- introspection/      inspecting and pickling the user's code, which depends on the interpreter's internals
- output/             printing to any terminal, capturing output, and the commands' help
- errors.py           the exceptions that ds101 raises
- host.py, browser/   detecting a notebook or a browser, and running cells in a browser
- text.py             formatting counts, lists of names and durations
- units.py            type aliases such as `Seconds`
- web_bundles/        the generated scripts and style sheets that outputs embed
- gc_pause.py         pausing the garbage collector
- lazy.py             lazy imports for packages
- atomic_write.py     replacing a file in one step

ds101 includes a pytest plugin. The marker PYTEST_DONT_REWRITE keeps pytest from warning if ds101 was imported first.
"""

import sys
from typing import TYPE_CHECKING

# An editable installation keeps its Python when the folder is upgraded. 3.14 is accepted for the website's Pyodide.
if sys.version_info < (3, 14):  # noqa: UP036
    raise ImportError(
        f"ds101 needs Python 3.15, but this is Python {sys.version_info[0]}.{sys.version_info[1]}. "
        "Install Python 3.15, and use it to run start.py or to install ds101 again."
    )

from ds101.lazy import lazy_imports
from ds101.output.console import use_fallbacks as _use_fallbacks

if TYPE_CHECKING:
    from ds101.cluster.cluster import Cluster as Cluster
    from ds101.errors import Ds101Error as Ds101Error
    from ds101.errors import Mistake as Mistake
    from ds101.errors import NodeError as NodeError
    from ds101.errors import Timeout as Timeout
    from ds101.errors import Unreachable as Unreachable
    from ds101.explorer import explore as explore
    from ds101.explorer import replay as replay
    from ds101.history import Call as Call
    from ds101.history import History as History
    from ds101.model.messages import Message as Message
    from ds101.model.messages import Timer as Timer
    from ds101.model.node import Node as Node
    from ds101.model.node import on as on
    from ds101.processes import spawn as spawn
    from ds101.proxy import Proxy as Proxy
    from ds101.puzzles import puzzle as puzzle
    from ds101.simulation import Simulation as Simulation
    from ds101.trace import Trace as Trace
    from ds101.verdict import Verdict as Verdict

__version__ = "2.2.0.dev0"

# Reports contain symbols such as arrows, which would make `print` raise in a script whose output is redirected.
_use_fallbacks(in_unicode=False)

# Each module is imported on first use, so that a process loads only the ones that it needs.
__getattr__, __dir__ = lazy_imports(__name__)
