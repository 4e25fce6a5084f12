"""The system clock and the global random generator, as a simulated handler sees them.

A handler that read the real clock would see almost no time pass, so a lease would never expire and its bugs would stay
hidden. Such a handler reads its node's simulated clock instead. Draws come from the seed, so a run can be replayed.
"""

from collections.abc import Callable
from functools import partial
from random import Random, SystemRandom
from typing import TYPE_CHECKING, Any

from ds101.introspection.real_inputs import FINDINGS, RealInput
from ds101.introspection.substitutes import (
    CALENDARS,
    DEFAULT_GENERATOR,
    TOKENS,
    Input,
    InputSource,
    convert_date,
    convert_time,
    has_seed,
)
from ds101.simulation.start_time import EPOCH, UPTIME
from ds101.units import Seconds

if TYPE_CHECKING:
    from ds101.simulation.simulated_node import SimulatedNode

# Each reading takes this long. Two readings thus differ, as real ones do, and a loop that polls the clock ends.
READING_TIME = 1e-6
UUID_EPOCH = 0x01B2_1DD2_1381_4000  # The Unix epoch in a UUID's time, which counts tenths of microseconds since 1582.
UUID_TICKS_PER_SECOND = 1e7
UUID_FIELDS = {"node": 2**48 - 1, "clock_seq": 0x3FFF << 48}  # The bits that each argument of `uuid1` and `uuid6` sets.
SEED_BITS = 128


def describe_real_input(reading: RealInput | None) -> str:
    """Return the reason that a simulation with this reading shows nothing, and the remedy, or else an empty string."""
    if reading is None:
        return ""
    if reading.kind in FINDINGS:
        return f"A handler {FINDINGS[reading.kind].format(reading)}"
    if reading.kind == "clock":
        return (
            f"A handler reads the real clock with {reading}. That clock ignores simulated time, so nothing would ever "
            "expire. Use self.now(), or give the library a clock from your own code, which is simulated, as in "
            "TTLCache(maxsize, ttl, timer=time.monotonic)."
        )
    return (
        f"A handler draws from a generator outside its node with {reading}. The seed does not control it, so the run "
        "cannot be replayed. Draw from self.random, or give the library self.random or a seed drawn from it."
    )


class SimulatedInputs(InputSource):
    """The answers to one simulation's handlers. The user's script, which runs in between, gets the real values."""

    def __init__(self, seed: str, running_node: "Callable[[], SimulatedNode | None]") -> None:
        self._seed = seed
        self._running_node = running_node
        self._generators: dict[tuple[str, int], Random] = {}
        # The time that handlers have spent. It moves every node's clock, so that it skews none against the others.
        self._spent: Seconds = 0.0

    def read(self, kind: Input, call: partial[Any], variable: str) -> Any:
        node = self._running_node()
        if node is None:
            return call()
        name = call.func.__name__
        owner = getattr(call.func, "__self__", None)
        match kind:
            case Input.CLOCK if name.startswith("time"):  # Each clock also has a variant that ends in `_ns`.
                return _in_unit(name, self._unix_time(node))
            case Input.CLOCK if name.startswith(("monotonic", "perf_counter", "clock_gettime")):
                return _in_unit(name, UPTIME + self._reading(node.clock.monotonic()))
            case Input.CLOCK:  # This is the processor's time, of which a simulated handler spends almost none.
                return _in_unit(name, self._reading(0.0))
            case Input.CALENDAR if len(call.args) == CALENDARS[name]:
                return convert_time(call, self._unix_time(node))
            case Input.DATE:
                return convert_date(call, self._unix_time(node))
            case Input.SLEEP:
                call()
                self._spent += call.args[0]
                return None
            case Input.NEW_GENERATOR if call.func is SystemRandom or not has_seed(call):  # The first ignores a seed.
                return Random(self._generator(node).getrandbits(SEED_BITS))
            case Input.DRAW if owner is DEFAULT_GENERATOR or type(owner) is SystemRandom:
                return getattr(self._generator(node), name)(*call.args, **call.keywords)
            case Input.TOKEN if name in ("uuid1", "uuid6", "uuid7"):
                real = call()  # This supplies the version, and the fields that the caller has given.
                drawn = TOKENS[name](self._generator(node), real, call)
                return _with_time(drawn, real, call, self._unix_time(node))
            case Input.TOKEN:
                return TOKENS[name](self._generator(node), call(), call)
        return call()

    def _reading(self, now: Seconds) -> Seconds:
        self._spent += READING_TIME
        return now + self._spent

    def _unix_time(self, node: "SimulatedNode") -> Seconds:
        return EPOCH + self._reading(node.clock.now())

    def _generator(self, node: "SimulatedNode") -> Random:
        """Return the generator of the node's imaginary process. Its draws do not affect those of `self.random`."""
        process = node.id, node.incarnation
        if process not in self._generators:
            self._generators[process] = Random(f"{self._seed}/{node.id}/{node.incarnation}/global")
        return self._generators[process]


def _in_unit(function: str, seconds: Seconds) -> float:
    return int(seconds * 1e9) if function.endswith("_ns") else seconds


def _with_time(drawn: Any, real: Any, call: partial[Any], seconds: Seconds) -> Any:
    """Return a UUID of version 1, 6 or 7 that holds a time, and the fields that the call has specified."""
    ticks = int(seconds * UUID_TICKS_PER_SECOND) + UUID_EPOCH
    milliseconds = seconds * 1e3
    # The upper half has 48 bits of time, 4 for the version, which the constructor sets, and 12 more bits of time.
    high = {
        1: (ticks & 0xFFFF_FFFF) << 32 | (ticks >> 32 & 0xFFFF) << 16 | ticks >> 48,  # The lowest bits come first.
        6: ticks >> 12 << 16 | ticks & 0xFFF,  # The highest bits come first.
        7: int(milliseconds) << 16 | int(milliseconds % 1 * 0x1000),  # The fraction keeps them in order.
    }[real.version]
    given = dict(zip(("node", "clock_seq"), call.args, strict=False)) | call.keywords
    given_bits = sum(UUID_FIELDS[name] for name, value in given.items() if value is not None)
    low = (drawn.int & ~given_bits | real.int & given_bits) % 2**64
    return type(real)(int=high << 64 | low, version=real.version)
