"""Mutants of lab07 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab07 import COMPLETION, END_TO_END

mutant = partial(listed, "lab07")
again = partial(retargeted, "lab07")

READ = "self.send(FILES, Read(self.inputs(task), task))"
BEGIN = "    @on(Task)\n    def begin("

TARGETED = [
    mutant(
        "partitions by task: each map task puts a key somewhere else",
        {"part_of(key, self.PARTS) == part": "part_of(key + str(task.number), self.PARTS) == part"},
        COMPLETION,
    ),
    mutant(
        "slow worker: each task takes most of the time that the whole job has",
        {
            READ: (
                "from ds101.labs.lab07.scenarios import deadline\n"
                "        limit = deadline(self.TASK_TIMEOUT, self.SPLITS + self.PARTS, len(self.workers))\n"
                "        if str(task) not in self.storage:\n"
                "            self.storage[str(task)] = task\n"
                "            self.set_timer(Overdue(str(task)), after=0.6 * limit)\n"
                "    @on(Overdue)\n"
                "    def wake(self, timer):\n"
                "        task = self.storage.pop(timer.name)\n"
                f"        {READ}"
            )
        },
        COMPLETION,
    ),
    again("no barrier", END_TO_END),
    again("no temporary file", END_TO_END),
    mutant(
        "no map phase: the workers reduce empty input without being asked",
        {
            BEGIN: (
                "    def start(self):\n"
                "        for task in self.tasks('reduce'):\n"
                "            self.begin(task, None)\n"
                "\n"
                f"{BEGIN}"
            ),
            'self.left = self.tasks("map")': 'self.left = self.tasks("reduce")',
            "            self.send(worker, task)\n": "",
        },
        END_TO_END,
    ),
]
