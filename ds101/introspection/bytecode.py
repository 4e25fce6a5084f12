"""Questions about compiled code: the names that it uses, what it assigns and imports, and where it does so.

Instructions change with every version of Python, so the rest of ds101 calls these functions and never sees an opcode.
Disassembling is so slow that it once dominated the time needed to start a node in a new process. The functions that
run at that point therefore search the raw bytes, in which each opcode is followed by one operand byte.

>>> sorted(global_names((lambda: sorted(LIMIT for _ in range(3))).__code__))
['LIMIT', 'range', 'sorted']
"""

from collections.abc import Callable, Container, Iterator, Mapping
from dis import EXTENDED_ARG, Instruction, get_instructions, opmap
from functools import lru_cache
from itertools import islice, pairwise, takewhile
from types import CodeType, FrameType
from typing import Any

# Shifting an operand right by this much gives its index in `co_names`. LOAD_GLOBAL uses the lowest bit as a flag.
_SHIFTS = {opmap["LOAD_GLOBAL"]: 1, opmap["STORE_GLOBAL"]: 0, opmap["DELETE_GLOBAL"]: 0}
_IMPORT = opmap["IMPORT_NAME"]
_SMALL_INT = opmap["LOAD_SMALL_INT"]
_MINUS_ONE = (opmap["LOAD_COMMON_CONSTANT"], 11)  # In Python 3.14, -1 is still a constant.
_GLOBAL_ASSIGNMENTS = frozenset({opmap["STORE_GLOBAL"], opmap["DELETE_GLOBAL"]})
_MODULE_LOADS = frozenset({"LOAD_NAME", "LOAD_GLOBAL", "LOAD_FROM_DICT_OR_GLOBALS"})
_MODULE_STORES = frozenset({"STORE_NAME", "STORE_GLOBAL"})
_LITERALS = ("LOAD_CONST", "LOAD_COMMON_CONSTANT", "LOAD_SMALL_INT")
_CALLS = frozenset({"CALL", "CALL_KW", "CALL_FUNCTION_EX"})
_TEXT_OPCODES = ("FORMAT_", "CONVERT_VALUE", "BUILD_STRING", *_LITERALS)
_BOOKKEEPING = {"RESUME", "NOP", "EXTENDED_ARG", "PUSH_NULL", "COPY_FREE_VARS", "MAKE_CELL", "NOT_TAKEN"}
MAX_REMEMBERED = 4_096  # code objects


def nested_code(code: CodeType) -> list[CodeType]:
    """Return a code object and those of the functions, classes and generators inside it, in preorder."""
    parts = [code]
    for constant in code.co_consts:
        if type(constant) is CodeType:
            parts += nested_code(constant)
    return parts


def constants_in(code: CodeType) -> Iterator[Any]:
    """Yield the constants of a function, with those of each nested function in its place.

    `nested_code` would put the nested ones last, and so change the order in which the probes find numbers.
    """
    if is_annotation(code):
        return
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from constants_in(constant)
        else:
            yield constant
    for operation, operand in zip(code.co_code[::2], code.co_code[1::2], strict=True):
        if operation == _SMALL_INT:  # Small integers are operands and not constants.
            yield operand
        elif (operation, operand) == _MINUS_ONE:
            yield -1


def is_annotation(code: CodeType) -> bool:
    """Return whether this is a function that the compiler has added to evaluate annotations."""
    return code.co_name == "__annotate__"


def names_used_by(code: CodeType) -> set[str]:
    """Return all global and attribute names in a function and its nested functions."""
    names: set[str] = set()
    for part in nested_code(code):
        names.update(part.co_names)
    return names


@lru_cache(MAX_REMEMBERED)
def global_names(code: CodeType) -> frozenset[str]:
    """Return the globals that a function or its nested functions read, assign or delete."""
    names: set[str] = set()
    for part in nested_code(code):
        operations = part.co_code[::2]
        for operation, shift in _SHIFTS.items():
            index = operations.find(operation)
            while index >= 0:
                names.add(part.co_names[_operand(part.co_code, index) >> shift])
                index = operations.find(operation, index + 1)
    return frozenset(names)


def _operand(code: bytes, index: int) -> int:
    """Return the operand of an instruction, including the high bytes in any preceding EXTENDED_ARG."""
    operand = code[2 * index + 1]
    shift = 8
    while index and code[2 * (index - 1)] == EXTENDED_ARG:
        index -= 1
        operand |= code[2 * index + 1] << shift
        shift += 8
    return operand


def first_global_assignment(code: CodeType) -> tuple[CodeType, str] | None:
    """Return the first function, possibly a nested one, that assigns or deletes a global, and the global's name."""
    for part in nested_code(code):
        if _GLOBAL_ASSIGNMENTS.isdisjoint(part.co_code[::2]):
            continue
        for instruction in get_instructions(part):
            if instruction.opcode in _GLOBAL_ASSIGNMENTS:
                return part, instruction.argval
    return None


def used_and_bound_names(module: CodeType) -> tuple[set[str], set[str]]:
    """Return the names that a module or a cell uses before it binds them, and the names that it binds."""
    uses: set[str] = set()
    binds: set[str] = set()
    for instruction in get_instructions(module):
        if instruction.opname in _MODULE_STORES:
            binds.add(instruction.argval)
        else:
            uses |= set(_loads(instruction)) - binds
    return uses, binds


def _loads(instruction: Instruction) -> Iterator[str]:
    # Unlike `nested_code`, this skips a function whose definition the compiler has removed as unreachable.
    if instruction.opname in _MODULE_LOADS:
        yield instruction.argval
    elif isinstance(instruction.argval, CodeType):
        for nested in get_instructions(instruction.argval):
            yield from _loads(nested)


def imported_names(code: CodeType) -> list[str]:
    """Return the names of the modules that a function imports, followed by those that its nested functions import.

    `from .a import b` gives ".a" and ".a.b", because `b` may be a module too.
    """
    names: list[str] = []
    for part in nested_code(code):
        if _IMPORT in part.co_code[::2]:
            instructions = [each for each in get_instructions(part) if each.opcode != EXTENDED_ARG]
            for level, members, each in zip(instructions, instructions[1:], instructions[2:], strict=False):
                if each.opcode == _IMPORT:
                    module = "." * level.argval + each.argval
                    prefix = f"{module}." if each.argval else module
                    names += (module, *(prefix + member for member in members.argval or ()))
    return names


def with_attribute_getters(code: CodeType, getters: Mapping[str, Callable[[Any], Any]]) -> CodeType:
    """Return code that calls `getters[name](owner)` in place of `owner.name`, unless the owner is `self`.

    The call fits into the space of the lookup's inline cache, so all jumps and positions stay valid.

    >>> eval(with_attribute_getters(compile("'ab'.size + 1", "", "eval"), {"size": len}))
    3
    """
    constants = [with_attribute_getters(each, getters) if type(each) is CodeType else each for each in code.co_consts]
    raw = bytearray(code.co_code)
    for owner, lookup in pairwise(get_instructions(code) if getters.keys() & code.co_names else ()):
        if lookup.opname == "LOAD_ATTR" and lookup.argval in getters and owner.argval != "self":
            high, low = divmod(len(constants), 256)
            constants.append(getters[lookup.argval])
            steps = [("EXTENDED_ARG", high), ("LOAD_CONST", low), ("SWAP", 2), ("CALL", 0), *[("CACHE", 0)] * 3]
            steps.append(("PUSH_NULL" if (lookup.arg or 0) & 1 else "NOP", 0))  # The lowest bit marks a method's call.
            steps += [("NOP", 0)] * ((lookup.end_offset - lookup.start_offset) // 2 - len(steps))
            raw[lookup.start_offset : lookup.end_offset] = (byte for name, arg in steps for byte in (opmap[name], arg))
    if tuple(constants) == code.co_consts:
        return code
    return code.replace(co_code=bytes(raw), co_consts=tuple(constants), co_stacksize=code.co_stacksize + 1)


def argument_count(frame: FrameType) -> int:
    """Return the number of arguments of the call that a frame is making."""
    return frame.f_code.co_code[frame.f_lasti + 1]


def is_at_import(frame: FrameType) -> bool:
    """Return whether a frame is executing an import statement. C functions such as `strftime` import modules too."""
    return frame.f_code.co_code[frame.f_lasti] == _IMPORT


@lru_cache(MAX_REMEMBERED)
def stored_attributes(code: CodeType) -> frozenset[str]:
    """Return the attributes that a function assigns on any object, without looking at its nested functions."""
    return frozenset(each.argval for each in get_instructions(code) if each.opname == "STORE_ATTR")


@lru_cache(MAX_REMEMBERED)
def assigned_attributes(code: CodeType, *, of_self: bool) -> frozenset[str]:
    """Return the attributes that a function assigns, either on `self` or on other objects that it has not just built.

    The latter are those in `self.stats.last = 1`, `STATS.last = 1` and `stats.calls += 1`, but not `entry.term = 1`.
    """
    names = set()
    instructions = [each for each in get_instructions(code) if each.opcode != EXTENDED_ARG]
    for owner, first, second in zip(instructions, instructions[1:], instructions[2:], strict=False):
        is_augmented = (first.opname, second.opname) == ("COPY", "LOAD_ATTR")
        if is_augmented or (first.opname == "STORE_ATTR" and owner.opname != "SWAP"):  # SWAP ends an augmented one.
            # One instruction can load two variables.
            is_self = (owner.argval[-1:] if type(owner.argval) is tuple else (owner.argval,)) == ("self",)
            if is_self == of_self and (is_self or is_augmented or "LOAD_FAST" not in owner.opname):
                names.add(second.argval if is_augmented else first.argval)
    return frozenset(names)


def first_yield_line(code: CodeType) -> int:
    """Return the line of a generator's first `yield`, or the function's first line if that is unknown."""
    yields = (each.positions for each in get_instructions(code) if each.opname == "YIELD_VALUE")
    return next((position.lineno for position in yields if position), None) or code.co_firstlineno


def position_at(code: CodeType, offset: int) -> tuple[int | None, int | None, int | None, int | None]:
    """Return the line, end line, column and end column of the instruction at an offset, such as `frame.f_lasti`."""
    return next(islice(code.co_positions(), offset // 2, None))


def calls_receiving(code: CodeType, offset: int) -> list[str] | None:
    """Return the dotted names of the calls that receive an instruction's result, innermost first.

    The result is followed through string formatting, and a method of a literal gets a name such as `str.join`.
    Return None if the code has no positions, which Python can be configured to omit.
    """
    spans: list[tuple[Instruction, Any, Any]] = []
    for instruction in get_instructions(code):
        if (at := instruction.positions) and None not in at:
            spans.append((instruction, (at.lineno, at.col_offset), (at.end_lineno, at.end_col_offset)))
    executed = [span for span in spans if span[0].offset <= offset]
    if not executed:
        return None
    current, value_start, value_end = executed[-1]
    callees = []
    for instruction, start, end in spans:
        # The instructions that receive a value are the later ones whose positions enclose its own.
        if instruction.offset < current.offset or start > value_start or end < value_end:
            continue
        if instruction.opname == "CALL":
            parts = [part for part, part_start, _ in spans if part_start == start and part.offset < instruction.offset]
            parts = [part for part in parts if part.opname != "PUSH_NULL"]
            if not all(part.opname.startswith("LOAD_") for part in parts):
                break
            callees.append(".".join("str" if part.opname in _LITERALS else str(part.argval) for part in parts))
        elif not instruction.opname.startswith(_TEXT_OPCODES) and instruction.argrepr not in ("+", "%"):
            break
    return callees


def is_called_at(code: CodeType, offset: int) -> bool:
    """Return whether the result of the instruction at an offset is called, as `f` is in `a.f(1)`, but `a` is not."""
    current, *later = [each for each in instructions_of(code) if each.offset >= offset]
    if current.opname == "LOAD_ATTR" and "NULL|self" in current.argrepr:
        return True
    # A call such as `a.f(*b)` loads an ordinary attribute. The call is then the next larger expression.
    start, end = _span(current)
    larger = next((span for span in map(_span, later) if span[0] == start and span[1] > end), None)
    return any(each.opname in _CALLS and _span(each) == larger for each in later)


def is_raise_at(code: CodeType, offset: int) -> bool:
    """Return whether the instruction at an offset belongs to a `raise` or `assert` statement, and raises."""
    return code.co_code[offset] == opmap["RAISE_VARARGS"]


def is_assigned_earlier(code: CodeType, offset: int) -> bool:
    """Return whether the local variable that is read at an offset has an assignment before that offset."""
    *earlier, load = takewhile(lambda instruction: instruction.offset <= offset, instructions_of(code))
    stores = (store.argval for store in earlier if store.opname.startswith(("STORE_FAST", "STORE_DEREF")))
    return any(load.argval in (names if isinstance(names, tuple) else (names,)) for names in stores)


def dotted_name_at(code: CodeType, offset: int) -> list[str]:
    """Return the parts of the dotted name that begins an instruction's expression, such as `a.b` in `a.b(c).d`."""
    instructions = instructions_of(code)
    index = max(index for index, each in enumerate(instructions) if each.offset <= offset)
    start, _ = _span(instructions[index])
    while index >= 0:
        first = instructions[index]
        # In a chain over several lines, an attribute's position is only that of its own name.
        if first.opname == "LOAD_ATTR" and _span(first)[0] == start and index:
            start, _ = _span(instructions[index - 1])
        elif _span(first)[0] == start and _loads_variable(first):
            return _dotted_name(instructions[index:])
        elif isinstance(first.argval, tuple) and _loads_variable(first) and _span(first)[0] < start:
            return _dotted_name(instructions[index:])  # The second of two variables has no position of its own.
        index -= 1
    return []


def first_use_of_global(code: CodeType, name: str) -> tuple[int, str]:
    """Return the line at which a function first reads a global, and the attribute that it reads from it, if any."""
    for part in nested_code(code):
        for load, following in pairwise(instructions_of(part)):
            if load.opname in _MODULE_LOADS and load.argval == name:
                (line, _), _ = _span(load)
                return line, following.argval if following.opname == "LOAD_ATTR" else ""
    return code.co_firstlineno, ""


def _dotted_name(instructions: list[Instruction]) -> list[str]:
    variable, *later = instructions
    # One instruction can load two variables.
    name = variable.argval[-1] if isinstance(variable.argval, tuple) else variable.argval
    return [name, *(each.argval for each in takewhile(lambda each: each.opname == "LOAD_ATTR", later))]


def _loads_variable(instruction: Instruction) -> bool:
    return instruction.opname in (*_MODULE_LOADS, "LOAD_DEREF") or "LOAD_FAST" in instruction.opname


def _span(instruction: Instruction) -> tuple[tuple[int, int], tuple[int, int]]:
    """Return the line and column at which an instruction's expression starts and ends. Unknown ones are zero."""
    line, end_line, column, end_column = (number or 0 for number in instruction.positions or (0, 0, 0, 0))
    return (line, column), (end_line, end_column)


def instructions_of(code: CodeType) -> list[Instruction]:
    """Return the instructions that correspond to something in the source code."""
    return [instruction for instruction in get_instructions(code) if instruction.opname not in _BOOKKEEPING]


def has_computed_argument(code: CodeType, names: Container[str]) -> bool:
    """Return whether code calls or indexes one of these names with anything other than a single literal."""
    return any(
        argument.opname != "LOAD_CONST" or following.opname.startswith("LOAD_")  # A second operand may alter a literal.
        for (name, argument), (_, following) in pairwise(pairwise(instructions_of(code)))
        if name.opname.startswith("LOAD_") and name.opname != "LOAD_CONST" and name.argval in names
    )
