"""Operating system processes that never outlive the program that started them.

`spawn` runs any function in its own process, even a function that was defined in a notebook cell:

>>> from ds101.processes import spawn
>>> def double(x):
...     print(2 * x)
>>> with spawn(double, 21, name="doubler") as process:
...     process.wait()
doubler | 42
0

- launcher.py          `spawn`, and the caller's connection to the supervisor
- process.py           `Process`, with methods to kill, pause, resume and wait
- supervisor.py        the process that starts all others, and kills them when the caller exits
- supervisor_main.py   the entry point of that process
- forked_launcher.py   a supervisor that is forked from a single-threaded program, for the grader
- child.py             the setup that a new process performs before it runs its function
- family.py            `own_descendants`, for a process that starts other programs
- descendants.py       finds, pauses and kills those programs
- job_object.py        keeps track of them on Windows
- orphans.py           reaps them on Linux
- pidfd.py             Linux process file descriptors
- disk.py              an open file that is passed from one incarnation of a process to the next
- link.py              connections between a program and the processes that it starts
- authentication.py    the handshake for connections that carry pickles
- web_requests.py      recognizes the requests that a web page can send to a loopback port
- hash_seed.py         the hash seed under which solutions are checked
- other_users.py       refuses the connections of a computer's other users
- acceptor.py          looks up those users in the supervisor, for a process that may be busy or paused
- socket_table.py      asks Linux about the other end of a connection
- socket_options.py    sets options on a connection that may have been reset
- event_loop.py        the event loop of nodes, clients and proxies
- timer_resolution.py  high-resolution timers on Windows
- output.py            shows the output of processes under the running cell
- log_levels.py        passes the levels of loggers to a process whose output is captured
- progress.py          a progress line for long-running work
- capacity.py          the available CPU cores and memory, including container limits
- open_files.py        raises the limit on open files
- interrupts.py        critical sections that defer Ctrl-C
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.processes.launcher import spawn as spawn
    from ds101.processes.process import Process as Process

# The imports are lazy because the supervisor also imports this package, and it does not need the caller's side.
__getattr__, __dir__ = lazy_imports(__name__)
