"""lab01, framing over raw TCP sockets: the specification, and the code that students are given.

System model: processes on one machine, connected by TCP. Bytes arrive unchanged and in order, but a stream may be split
or joined at any point, delayed, or cut off. A peer may crash, stop reading or writing, or send arbitrary bytes.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab01.given import LIMIT as LIMIT
from ds101.labs.lab01.given import FrameTooLarge as FrameTooLarge
from ds101.labs.lab01.given import FramingError as FramingError
from ds101.labs.lab01.given import Truncated as Truncated
from ds101.labs.lab01.given import running as running
from ds101.labs.lab01.given import time_left as time_left
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab01.lab import LAB as LAB
    from ds101.labs.lab01.pictures import two_readers as two_readers

__getattr__, __dir__ = lazy_imports(__name__)
