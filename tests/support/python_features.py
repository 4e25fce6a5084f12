"""Ways of keeping state in ordinary Python, from which `generated_programs` assembles nodes.

In each feature, `$` stands for a suffix that makes its names unique, and `OPTIONS` for random dataclass options.
"""

from typing import NamedTuple


class Feature(NamedTuple):
    """A kind of value.

    Attributes:
        definitions: Top-level code.
        create: An expression for the initial value, which may use `node`.
        update: Statements that change `value` according to the small integer `k`.
        observe: An expression whose repr reveals the order, types and aliasing within `value`.
        annotation: The type of a message field that can hold the value, if there is one.
        storable: Whether the value also works after a round trip through storage.
    """

    definitions: str
    create: str
    update: str
    observe: str = "value"
    annotation: str = ""
    storable: bool = True


FEATURES = {
    "dict order": Feature(
        "", "{'up': 0, 'down': 0}", "value['zyxwv'[k]] = value.pop('zyxwv'[k], 0) + 1", annotation="dict[str, int]"
    ),
    "nested dicts with other keys": Feature(
        "",
        "{(9, 'z'): {}}",
        "value.setdefault((5 - k, 'k'), {})[len(value) * -1] = k * 0.5",
        annotation="dict[tuple[int, str], dict[int, float]]",
    ),
    "equal values of different types": Feature(
        "", "[]", "value.append((1, 1.0, True, (1,), [1])[k])", annotation="list[object]"
    ),
    "large numbers and bytes": Feature("", "[2**70, -0.0]", "value += [value[0] * k, bytes([k]), bytearray(k)]"),
    "set of strings": Feature(
        "", "{'ada', 'bob'}", "value ^= {'name' + str(k)}", "sorted(value)", annotation="set[str]"
    ),
    "frozen sets as keys": Feature(
        "", "{}", "value[frozenset({'a', str(k)})] = k", "[(sorted(key), item) for key, item in value.items()]"
    ),
    "deque": Feature("from collections import deque", "deque(maxlen=3)", "value.append(k)\nvalue.rotate(1)"),
    "ordered dict": Feature(
        "from collections import OrderedDict", "OrderedDict(z=1)", "value[str(k)] = k\nvalue.move_to_end('z')"
    ),
    "counter": Feature("from collections import Counter", "Counter()", "value[9 - k] += 1", "value.most_common()"),
    "defaultdict": Feature(
        "from collections import defaultdict",
        "defaultdict(lambda: defaultdict(list))",
        "value[-k][len(value) * -1].append(k)",
        "[(key, dict(item)) for key, item in value.items()]",
    ),
    "heap of dataclasses": Feature(
        """
import heapq
from dataclasses import dataclass, field

@dataclass(order=True, OPTIONS)
class Job$:
    due: int
    notes: list[int] = field(default_factory=list, compare=False)
""",
        "[]",
        "heapq.heappush(value, Job$(due=7 - k, notes=[k]))\nif k == 2:\n    heapq.heappop(value)",
        annotation="list[Job$]",
    ),
    "aliased dataclass": Feature(
        """
from dataclasses import dataclass

@dataclass(OPTIONS)
class Stats$:
    seen: list[int]

def pair$():
    stats = Stats$(seen=[])
    return {"first": stats, "second": [stats]}
""",
        "pair$()",
        "value['first'].seen.append(k)",
        "(value, value['first'].seen is value['second'][0].seen)",
    ),
    "hashable mutable dataclass": Feature(
        """
from dataclasses import dataclass, field

@dataclass(unsafe_hash=True, slots=True)
class Peer$:
    name: str
    load: int = field(default=0, compare=False)

def peers$():
    peers = [Peer$("z"), Peer$("a")]
    return peers, dict.fromkeys(peers, 0), set(peers)
""",
        "peers$()",
        "value[0][k % 2].load += k",
        "(value[0], value[1], sorted(peer.load for peer in value[2]))",
    ),
    "dataclass with every kind of field": Feature(
        """
from dataclasses import KW_ONLY, InitVar, asdict, dataclass, field, replace
from typing import ClassVar, Generic, TypeVar

T$ = TypeVar("T$")

@dataclass
class Base$(Generic[T$]):
    item: T$
    UNIT: ClassVar[int] = 2

@dataclass
class Derived$(Base$[int]):
    scale: InitVar[int] = 1
    _: KW_ONLY
    total: int = field(init=False, default=0)
    tags: dict = field(default_factory=dict)

    def __post_init__(self, scale):
        self.total = self.item * scale * self.UNIT
""",
        "[Derived$(1, 3)]",
        "value.append(replace(value[-1], item=k, scale=2, tags={'z': k, 'a': 0}))",
        "[asdict(item) for item in value]",
    ),
    "enums": Feature(
        """
from enum import Enum, Flag, IntEnum, StrEnum, auto

class Role$(Enum):
    FOLLOWER = auto()
    LEADER = auto()
    PRIMARY = LEADER

class Level$(IntEnum):
    LOW = 1

class Mode$(StrEnum):
    FAST = auto()

class Right$(Flag):
    READ = 1
    WRITE = 2
    BOTH = 3
""",
        "[]",
        "value.append((Role$.FOLLOWER, Role$.PRIMARY, Level$.LOW, Mode$.FAST, Right$.READ | Right$.WRITE)[k])",
        "[(item.value, item is Role$.LEADER, item is Right$.BOTH) for item in value]",
        annotation="list[Role$ | Level$ | Mode$ | Right$]",
    ),
    "enum with attributes": Feature(
        """
from enum import Enum

class Speed$(Enum):
    SLOW = (1, "slow")
    FAST = (2, "fast")

    def __init__(self, rank, label):
        self.rank, self.label = rank, label

    @property
    def other(self):
        return Speed$.SLOW if self is Speed$.FAST else Speed$.FAST
""",
        "[Speed$.SLOW]",
        "value.append(value[-1].other)",
        "[(item.rank, item.label) for item in value]",
        annotation="list[Speed$]",
    ),
    "nested classes and an enum of dataclasses": Feature(
        """
from dataclasses import dataclass, field
from enum import Enum

class Outer$:
    @dataclass(frozen=True, slots=True, weakref_slot=True)
    class Inner:
        items: list = field(default_factory=lambda: [1])

@dataclass(frozen=True)
class Size$:
    bytes: int

class Sizes$(Size$, Enum):
    SMALL = 1
    LARGE = 2
""",
        "[]",
        "value.append((Outer$.Inner(), list(Sizes$)[k % 2].bytes))",
    ),
    "named tuples": Feature(
        """
from collections import namedtuple
from typing import NamedTuple

class Stamp$(NamedTuple):
    count: int
    node: str = "n1"

Pair$ = namedtuple("Pair$", "left right")
""",
        "[Pair$(Stamp$(0), ())]",
        "value.append(value[-1]._replace(left=Stamp$(k)))",
    ),
    "helper with slots": Feature(
        """
class Window$:
    __slots__ = ("items", "__total")

    def __init__(self):
        self.items, self.__total = [], 0

    def add(self, item):
        self.items.append(item)
        self.__total += item

    def describe(self):
        return self.items, self.__total, hasattr(self, "__dict__")

class Labeled$(Window$):
    __slots__ = "label"
""",
        "Labeled$()",
        "value.add(k)\nvalue.label = k",
        "(value.describe(), getattr(value, 'label', None))",
    ),
    "helper with inheritance and properties": Feature(
        """
from abc import ABC, abstractmethod
from functools import cached_property, total_ordering

class Policy$(ABC):
    @abstractmethod
    def next(self, k): ...

@total_ordering
class Doubling$(Policy$):
    def __init__(self):
        super().__init__()
        self.delay = 1

    def next(self, k):
        self.delay = self.delay * 2 + k + self.first

    @cached_property
    def first(self):
        return self.delay

    def __eq__(self, other):
        return self.delay == other.delay

    def __lt__(self, other):
        return self.delay < other.delay

    def __hash__(self):
        return 0
""",
        "[Doubling$()] * 2",
        "value[0].next(k)",
        "(value[1].delay, value[0] >= value[1], isinstance(value[1], Policy$))",
    ),
    "linked objects": Feature(
        """
class Link$:
    def __init__(self, item, previous):
        self.item, self.previous, self.next = item, previous, None
        if previous:
            previous.next = self

def chain$():
    first = last = Link$(0, None)
    for item in range(36):
        last = Link$(item, last)
    return {"first": first, "last": last, "weights": {first: 0}}
""",
        "chain$()",
        "value['first'].next.previous.item += k\nvalue['weights'][value['first']] += 1",
        "(value['first'].item, list(value['weights'].values()), value['last'].previous.next is value['last'])",
    ),
    "subclasses of collections": Feature(
        """
class Clock$(dict):
    def __missing__(self, key):
        return 0

class Log$(list):
    offset = 0
""",
        "[Clock$(), Log$()]",
        "value[0][-k] += 1\nvalue[1].append(k)\nvalue[1].offset += k",
        "(value, value[1].offset, type(value[0]).__name__)",
    ),
    "standard value types": Feature(
        "from datetime import timedelta\nfrom decimal import Decimal\nfrom fractions import Fraction",
        "[]",
        "value.append((Fraction(1, 3), Decimal('0.10'), timedelta(seconds=2), range(3), 2j)[k])",
    ),
    "constants compared by identity": Feature(
        """
from dataclasses import dataclass

class Phase$:
    def __init__(self, name):
        self.name = name

@dataclass(frozen=True)
class Entry$:
    term: int

IDLE$, BUSY$, NOTHING$, EMPTY$ = Phase$("idle"), Phase$("busy"), object(), Entry$(0)
PHASES$ = [IDLE$, BUSY$, NOTHING$, EMPTY$, None]
""",
        "[IDLE$]",
        "value.append(PHASES$[k])",
        "[(item is IDLE$, item == BUSY$, item is NOTHING$, item is EMPTY$) for item in value]",
        storable=False,
    ),
    "class constants": Feature(
        "",
        "[node.LIMITS]",
        "value.append(node.LIMITS['z'] + node.STEPS[k % 2] + (k in node.EVEN) + len(node.RECENT))",
    ),
    "the node's generator in a helper": Feature(
        """
class Backoff$:
    def __init__(self, random):
        self.random, self.same = random, []
""",
        "Backoff$(node.random)",
        "value.same.append(value.random is node.random)",
        "value.same",
        storable=False,
    ),
    "top-level statements": Feature(
        """
import sys
try:
    from struct import Struct
except ImportError:
    Struct = None
HEADER$ = Struct(">H")
FACTORS$ = {}
for name$, factor$ in [("z", 2), ("a", 3)]:
    FACTORS$[name$] = factor$
if sys.maxsize > 0:
    def scale$(k):
        return k * list(FACTORS$.values())[0]
OFFSET$ = 1
OFFSET$ += 1
while OFFSET$ < 5:
    OFFSET$ *= 2
FACTORS$.update(m=OFFSET$)
del name$
with memoryview(b"ab") as view$:
    SIZE$ = len(view$)
(LIMIT$ := 7)
""",
        "[]",
        "value.append(HEADER$.pack(scale$(k) + FACTORS$['m'] + SIZE$ + LIMIT$))",
        annotation="list[bytes]",
    ),
    "functions in a table": Feature(
        """
from functools import lru_cache

RULES$ = {}

def rule$(function):
    RULES$[len(RULES$)] = function
    return function

@rule$
@lru_cache
def double$(k):
    return 2 * k

@rule$
def negate$(k):
    match k:
        case 0:
            return None
        case _:
            return -k
""",
        "[]",
        "value.append(RULES$[k % 2](k))",
        annotation="list[int | None]",
    ),
    "lazy imports": Feature(
        """
lazy import colorsys as colors$
lazy import xml.sax.saxutils
lazy from fractions import Fraction as Ratio$
lazy from http import HTTPStatus as Status$
lazy import package_that_is_missing$

def convert$(k):
    if k > 9:
        package_that_is_missing$.plot(k)
    return colors$.rgb_to_yiq(k, 0, 0)[0] + Ratio$(k, 2) + len(xml.sax.saxutils.escape("<"))
""",
        "[]",
        "value.append((convert$(k), Status$(200 + k)))",
        annotation="list[tuple[float, Status$]]",
    ),
    "frozen dicts": Feature(
        "START$ = frozendict(z=(1,), a=())",
        "[START$]",
        "value.append(value[-1] | {'zyxwv'[k]: (k, k)})",
        "(value, len(set(value)))",
        annotation="list[frozendict[str, tuple[int, ...]]]",
    ),
    "frozen dicts as keys and around lists": Feature(
        "",
        "{frozendict(): frozendict(items=[])}",
        "value[frozendict()]['items'].append(k)\nvalue[frozendict({9 - k: 'z', 0: 'a'})] = frozendict(items=[k])",
        annotation="object",
    ),
    "sentinels": Feature(
        """
NOBODY$ = sentinel("NOBODY$")
_UNSET$ = sentinel("UNSET")

class Vote$:
    ABSTAIN = sentinel("ABSTAIN")
""",
        "[NOBODY$]",
        "value.append((NOBODY$, _UNSET$, Vote$.ABSTAIN, None, {_UNSET$: k})[k])",
        "(value, [(item is NOBODY$, item is _UNSET$, item is Vote$.ABSTAIN) for item in value])",
    ),
    "recent syntax": Feature(
        """
def parse$(text):
    try:
        return int(text)
    except TypeError, ValueError:
        return -1
""",
        "[[0]]",
        "merged = {**table for table in ({'z': k}, {'a': parse$('x')})}\n"
        "value.append([*row for row in (value[-1][:2], merged.values())])",
        annotation="list[list[int]]",
    ),
    "template strings": Feature(
        "",
        "[]",
        "value.append(t'{k!r:>{k}} of {[len(value)]}')",
        "[(item.strings, item.values) for item in value]",
    ),
    "type aliases": Feature(
        """
type Tree$ = int | Leaf$ | tuple[Tree$, ...]
type Table$[V, K] = dict[K, V]
type Unfinished$ = list[NeverDefined]

class Leaf$(Message):
    name: str

def grow$(tree: Tree$, unused: Unfinished$ = None) -> Tree$:
    return (tree, Leaf$("a"))
""",
        "{'z': 0}",
        "value['zyxwv'[k]] = grow$(value['z'])",
        annotation="Table$[Tree$, str]",
    ),
    "generic classes and functions": Feature(
        """
from dataclasses import dataclass

class Stack$[T: NeverDefined, *Rest, **P]:
    def __init__(self):
        self.items: list[T] = []

    def push[U = int](self, item: T | U) -> Stack$[T]:
        self.items.append(item)
        return self

@dataclass(OPTIONS)
class Cell$[T: (int, str)]:
    item: T

def first$[T](items: list[T]) -> T:
    return items[0]
""",
        "Stack$()",
        "value.push(Cell$(item=first$([k])))",
        "value.items",
    ),
    "annotations that name later or missing classes": Feature(
        """
from dataclasses import dataclass
from typing import Annotated

UNITS$ = ('items', 'boxes')

@dataclass(OPTIONS)
class Earlier$:
    later: Later$
    count: Annotated[int, ' or '.join(UNITS$)] = 0

@dataclass(OPTIONS)
class Draft$:
    note: NeverDefined | None = None

def bump$(item: Earlier$, k: NeverDefined) -> Later$:
    return copy.replace(item, count=item.count + k, later=copy.replace(item.later, name=str(Draft$(note=k).note)))

class Later$(Message):
    name: str
""",
        "[Earlier$(later=Later$('z'))]",
        "value.append(bump$(value[-1], k))",
        annotation="list[Earlier$]",
    ),
}
