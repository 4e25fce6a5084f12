"""The Python side of the website's worker, which runs cells under Pyodide without IPython.

>>> kernel = Kernel(post=lambda message: None)
>>> kernel.run("answer = 6 * 7", "cell 1")
'{"ok": true, "error": ""}'
>>> kernel.evaluate("[answer]")
'[42]'

- kernel.py        `Kernel`, which the worker calls to run cells and to deliver requests from live views
- cells.py         compiling cells, and keeping their source for tracebacks and `inspect`
- outputs.py       printed text, rich output and errors in the notebook format, with limits on their size
- restrictions.py  clear errors for processes, threads and sockets
- dependencies.py  the earlier cells that a chapter's cell needs
- playground.py    the Run and Model check buttons of the playground
"""

from ds101.browser.kernel import Kernel

__all__ = ["Kernel"]
