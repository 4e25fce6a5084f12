"""Compare functions by the shape of their bytecode, which has no comments and does not depend on names or strings.

>>> def mean(values):
...     return sum(values) / len(values) if values else 0
>>> def average(numbers):  # a renamed copy
...     return sum(numbers) / len(numbers) if numbers else 0
>>> shapes_of(mean.__code__) == shapes_of(average.__code__) != set()
True
"""

from collections.abc import Sequence
from dis import Instruction, hasconst, hasfree, haslocal, hasname
from itertools import filterfalse
from types import CodeType

from ds101.introspection.bytecode import instructions_of, is_annotation, nested_code

LENGTH = 8  # instructions in a shape
SYNONYMS = {"LOAD_DEREF": "LOAD_GLOBAL"}  # The choice depends on where a name is defined.
OPERATORS = {"BINARY_OP", "COMPARE_OP"}
NAMED = {*hasname, *haslocal, *hasfree}

Shape = tuple[tuple[str, object], ...]


def shapes_of(code: CodeType) -> set[Shape]:
    """Return the shape of every run of `LENGTH` instructions in a function, including its nested functions."""
    return {
        _shape(instructions[start : start + LENGTH])
        for instructions in map(instructions_of, filterfalse(is_annotation, nested_code(code)))
        for start in range(len(instructions) - LENGTH + 1)
    }


def _shape(instructions: Sequence[Instruction]) -> Shape:
    """Replace each name with the position of its first use, which keeps the flow of data and survives renaming."""
    names: dict[object, int] = {}

    def operand(instruction: Instruction) -> object:
        if instruction.opcode in NAMED:
            return names.setdefault(instruction.argval, len(names))
        if instruction.opcode in hasconst or instruction.opname == "LOAD_SMALL_INT":
            return instruction.argval if isinstance(instruction.argval, int | float) else None
        return instruction.argrepr if instruction.opname in OPERATORS else None

    return tuple((SYNONYMS.get(each.opname, each.opname), operand(each)) for each in instructions)
