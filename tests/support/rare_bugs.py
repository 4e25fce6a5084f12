"""Servers for lab02 with a bug that only one seed exposes, and the processes that search for it."""

from itertools import islice

import nbformat
import psutil
from paths import ROOT

from autograder.mutants import reference
from ds101.labs.specification import Effort, find_lab

NOTEBOOK = "lab02-exactly-once-calls/lab02-exactly-once-calls.ipynb"
IMPORTS = "from ds101 import Node, on\nfrom ds101.labs.lab02 import Cancel, Cancelled, Charges, Read, Reply, Request\n"
CHARGE = "        if self.is_new(request):\n            self.charges[request.card] ="


def solution(name):
    cells = nbformat.read(ROOT / "solutions" / NOTEBOOK, as_version=4).cells
    return next(cell.source for cell in cells if cell.source.startswith(f"class {name}("))


def rare_server(seed, trial=0, action="raise LookupError(777)"):
    """Return a server that does something wrong at the exact time of a request in one trial of this seed."""
    lab = find_lab("lab02")
    stage = next(stage for stage in lab.properties[0].stages if stage.name == "Server, simulation")
    (random,) = Effort(seed).generators(stage.name)
    nodes = stage.nodes(lab.parts_among(reference("lab02")))
    traces = (stage.run(nodes, each).trace for each in stage.trials(random, 1))
    deliveries = ([event for event in trace if (event.kind, event.type) == ("deliver", "Request")] for trace in traces)
    (request, *_) = next(islice(filter(None, deliveries), trial, None))
    bug = f"        if abs(self.now() - {request.at!r}) < 1e-12:\n            {action}\n"
    return solution("Server").replace(CHARGE, bug + CHARGE)


def search_processes(ancestor=None):
    """Return the searching processes that descend from a process, which by default is this one."""
    processes = []
    for process in psutil.Process(ancestor).children(recursive=True):
        try:
            if process.cmdline()[:1] == ["ds101 seed search"] and process.status() != psutil.STATUS_ZOMBIE:
                processes.append(process)
        except psutil.Error:  # It has just exited.
            continue
    return processes
