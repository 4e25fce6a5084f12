"""lab07, MapReduce: the specification, and the code that students are given.

System model: a coordinator, one or more workers, and a file server that never fails. The coordinator and the workers
may pause or crash at any moment, and they restart with their storage. Messages between them may be lost, duplicated,
reordered and delayed without bound, even past a restart. Messages between a worker and the file server may be delayed,
but they arrive once and in order, except that a reply may be lost if the worker crashes. It may also reach the worker
after its restart. Map and reduce are deterministic, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab07.given import (
    COORDINATOR,
    COUNT,
    FILES,
    Append,
    Contents,
    Done,
    Finished,
    Job,
    Member,
    Overdue,
    Read,
    Rename,
    Renamed,
    Task,
    Wait,
    group,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab07.harness import PAGES, deploy
    from ds101.labs.lab07.lab import LAB
    from ds101.labs.lab07.pictures import half_a_file

__all__ = [
    "COORDINATOR", "COUNT", "FILES", "LAB", "PAGES", "Append", "Contents", "Done", "Finished", "Job", "Member",
    "Overdue", "Read", "Rename", "Renamed", "Task", "Wait", "deploy", "group", "half_a_file",
]  # fmt: skip
__getattr__, __dir__ = lazy_imports(
    __name__, {"LAB": "lab", "PAGES": "harness", "deploy": "harness", "half_a_file": "pictures"}
)
