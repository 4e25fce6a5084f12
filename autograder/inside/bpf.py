"""An assembler for seccomp filters, the programs that the kernel runs on each system call.

A filter is classic BPF, with eight bytes per instruction. It loads words from the data that the kernel provides (call
number, architecture, instruction pointer and six 8-byte arguments), compares them, jumps and returns. Both the
sandbox's filter and the stricter filter for student code are built with this module, so it lives where both sides can
import it.

>>> len(assemble(LOAD_CALL, *on({"fork": (57, None)}, "x86_64", REFUSE), ALLOW)) // 8
4
"""

import errno
import struct
import sys
from collections.abc import Iterator, Mapping

Instruction = tuple[int, int, int, int]  # opcode, jump offset if true, jump offset if false, operand
Calls = Mapping[str, tuple[int | None, int | None]]  # name -> numbers on x86_64 and aarch64, or None if unavailable

LOAD, EQUAL, ANY_BIT, AT_LEAST, AND, RETURN = 0x20, 0x15, 0x45, 0x35, 0x54, 0x06
ERROR = 0x00050000
ALLOW: Instruction = (RETURN, 0, 0, 0x7FFF0000)
KILL: Instruction = (RETURN, 0, 0, 0x80000000)
REFUSE: Instruction = (RETURN, 0, 0, ERROR | errno.EPERM)
ABSENT: Instruction = (RETURN, 0, 0, ERROR | errno.ENOSYS)
LOAD_CALL: Instruction = (LOAD, 0, 0, 0)
LOAD_ARCHITECTURE: Instruction = (LOAD, 0, 0, 4)
ARCHITECTURES = {"x86_64": 0xC000003E, "aarch64": 0xC00000B7}


def is_known(machine: str) -> bool:
    """Return True if filters are available for this architecture."""
    return machine in ARCHITECTURES and sys.byteorder == "little"


def argument(number: int) -> Instruction:
    """Return the instruction that loads the low 32 bits of an argument, counting from 0."""
    return (LOAD, 0, 0, 16 + 8 * number)


def on(calls: Calls, machine: str, *action: Instruction) -> Iterator[Instruction]:
    """Yield instructions that run `action`, which must end in a return, for these calls.

    The call number must already be loaded.
    """
    column = list(ARCHITECTURES).index(machine)
    for number in sorted(number for numbers in calls.values() if (number := numbers[column]) is not None):
        yield (EQUAL, 0, len(action), number)
        yield from action


def assemble(*instructions: Instruction) -> bytes:
    """Pack instructions into the binary form that the kernel expects."""
    return b"".join(struct.pack("<HBBI", *instruction) for instruction in instructions)
