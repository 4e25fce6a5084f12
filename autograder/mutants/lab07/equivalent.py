"""Generated changes to the solutions of lab07 that introduce no bug, each with the reason."""

ORDER = "Messages leave when the handler returns, and by then both statements have run."
ANY_NUMBER = "Any number works if no earlier attempt used it."
REPEATED_REPLY = "Clients are notified again, but their calls have already ended."

EQUIVALENT = {
    "reference": {
        "Worker.work: `self.storage.get('attempt', 0) - 1` for `self.storage.get('attempt', 0) + 1`": ANY_NUMBER,
        "Worker.work: `1` for `0`": ANY_NUMBER,
        "Worker.work: `2` for `1`": ANY_NUMBER,
        "Worker.work: `self.storage['attempt'] = attempt` one step later": ORDER,
        "Coordinator.tell_clients: without `self.clients = []`": REPEATED_REPLY,
    },
    "alternative 1": {
        "Worker.start: `self.storage.get('starts', 0) - 1` for `self.storage.get('starts', 0) + 1`": ANY_NUMBER,
        "Worker.start: `1` for `0`": ANY_NUMBER,
        "Worker.start: `2` for `1`": ANY_NUMBER,
        "Worker.start: `self.storage['starts'] = self.incarnation` one step later": ORDER,
        "Coordinator.assign_tasks: without `self.clients.clear()`": REPEATED_REPLY,
        "Coordinator.note: without `self.assign_tasks()`": "The next report or timeout continues the job.",
    },
    "alternative 2": {
        "Worker.work: `Task('none', type(task.number)())` for `Task('none', task.number)`": "The number is never read.",
        "Coordinator.start: `Overdue(type(self.id)())` for `Overdue(self.id)`": "The coordinator has no other timer.",
    },
}
