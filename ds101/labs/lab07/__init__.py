"""lab07, MapReduce: the specification, and the code that students are given.

System model: a coordinator, one or more workers, and a file server that never fails. The coordinator and the workers
may pause or crash at any moment, and they restart with their storage. Messages between them may be lost, duplicated,
reordered and delayed without bound, even past a restart. Messages between a worker and the file server may be delayed,
but they arrive once and in order, except that a reply may be lost if the worker crashes. It may also reach the worker
after its restart. Map and reduce are deterministic, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab07.given import COORDINATOR as COORDINATOR
from ds101.labs.lab07.given import COUNT as COUNT
from ds101.labs.lab07.given import FILES as FILES
from ds101.labs.lab07.given import Append as Append
from ds101.labs.lab07.given import Contents as Contents
from ds101.labs.lab07.given import Done as Done
from ds101.labs.lab07.given import Finished as Finished
from ds101.labs.lab07.given import Job as Job
from ds101.labs.lab07.given import Member as Member
from ds101.labs.lab07.given import Overdue as Overdue
from ds101.labs.lab07.given import Read as Read
from ds101.labs.lab07.given import Rename as Rename
from ds101.labs.lab07.given import Renamed as Renamed
from ds101.labs.lab07.given import Task as Task
from ds101.labs.lab07.given import Wait as Wait
from ds101.labs.lab07.given import group as group
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab07.harness import PAGES as PAGES
    from ds101.labs.lab07.harness import deploy as deploy
    from ds101.labs.lab07.lab import LAB as LAB
    from ds101.labs.lab07.pictures import half_a_file as half_a_file

__getattr__, __dir__ = lazy_imports(__name__)
