"""A reader and a writer for EDN, the notation in which Clojure programs such as Jepsen write data.

>>> next(read_values('{:process 0, :type :invoke, :f :put, :key "0", :value [1 nil]}'))
(0, 62, {:process: 0, :type: :invoke, :f: :put, :key: '0', :value: [1, None]})
>>> write({Keyword("f"): Keyword("put"), Keyword("value"): [1, None, "x"]})
'{:f :put, :value [1 nil "x"]}'

Lists and vectors become lists, maps become dicts, and sets become frozensets. Set members and compound map keys go
through `hashable`. We have our own reader because the general EDN library takes a millisecond per line of a history.
"""

import math
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from fractions import Fraction
from functools import lru_cache
from typing import Any

from ds101.checks.fields import format_value
from ds101.checks.files.input_limits import MAX_DEPTH, TOO_DEEP, InputError, parse_float, parse_int
from ds101.checks.values import FrozenMap, TypedString, hashable, unwrapped
from ds101.errors import Mistake

# The quantifiers are possessive because the engine otherwise saves a backtracking point for every repetition, which
# costs about 170 bytes per character of a long string.
_TOKEN = re.compile(
    r"""
    (?:[\s,]++|;[^\r\n]*+)*+
    (?: (?P<atom>(?:[^\s,(){}\[\]";\\\#]|\#[\#'])[^\s,(){}\[\]";]*+)
      | (?P<open>\#\{|[(\[{])
      | (?P<close>[)\]}])
      | (?P<string>"[^"\\]*+(?:\\.[^"\\]*+)*+")
      | (?P<character>\\(?:newline|return|space|tab|formfeed|backspace|u[0-9a-fA-F]{4}|.))
      | (?P<discard>\#_)
      | (?P<tag>\#(?::?[A-Za-z][^\s,(){}\[\]";]*+|(?=")))
      | (?P<invalid>.)
      | \Z
    )
    """,
    re.VERBOSE | re.DOTALL,
)
_CLOSERS = {"(": ")", "[": "]", "{": "}", "#{": "}"}
_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "b": "\b", "f": "\f", '"': '"', "\\": "\\", "/": "/"}
_CHARACTERS = {"newline": "\n", "return": "\r", "space": " ", "tab": "\t", "formfeed": "\f", "backspace": "\b"}
_CONSTANTS = {"nil": None, "true": True, "false": False, "##Inf": math.inf, "##-Inf": -math.inf, "##NaN": math.nan}
_NUMBER = re.compile(
    r"(?P<int>[+-]?\d++)N?|(?P<ratio>[+-]?\d++/0*+\d++)|(?P<hex>[+-]?0x[0-9a-fA-F]{1,32})"
    r"|(?P<float>[+-]?\d++(?:\.\d*+)?(?:[eE][+-]?\d++)?)M?",
    re.ASCII,
)


class Keyword(TypedString):
    """An EDN keyword, written `:name`. It equals the string "name" except as a key made by `hashable`."""

    __slots__ = ()

    def __repr__(self) -> str:
        return f":{self}"


class Symbol(TypedString):
    """An EDN symbol: a bare word."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str(self)


class Character(TypedString):
    """An EDN character, written with a leading backslash."""

    __slots__ = ()

    def __repr__(self) -> str:
        return f"\\{self}" if self.isalnum() else f"\\u{ord(self):04x}"


class Tagged:
    """A tagged value, such as `#uuid "..."`. Tags on maps are record names, and the reader drops them.

    It is not a dataclass, because the models would take one for a reply message and look inside it.
    """

    __slots__ = ("tag", "value")

    def __init__(self, tag: str, value: Any) -> None:
        self.tag, self.value = tag, hashable(value)

    def __eq__(self, other: object) -> bool:
        return (self.tag, self.value) == (other.tag, other.value) if isinstance(other, Tagged) else NotImplemented

    def __hash__(self) -> int:
        return hash((self.tag, self.value))

    def __repr__(self) -> str:
        return f"#{self.tag} {self.value!r}"


@dataclass(slots=True)
class _Pending:
    """A collection that is not closed yet, or a tag or discard token that is waiting for its value."""

    token: str
    offset: int
    items: list[Any] = field(default_factory=list)


def read_values(text: str, *, flatten: bool = False) -> Iterator[tuple[int, int, Any]]:
    """Yield the start offset, end offset and value of each top-level value, reading no further than necessary.

    Args:
        text: The EDN text.
        flatten: Whether to yield the elements of a top-level list or vector in place of the collection itself.

    Raises:
        InputError: If the text is not EDN or exceeds a limit.
    """
    stack: list[_Pending] = []
    top = 0  # The depth at which values are yielded.
    for match in _TOKEN.finditer(text):
        kind = match.lastgroup
        if kind is None:
            break
        token, offset = match[kind], match.start(kind)
        if kind in ("open", "tag", "discard"):
            if len(stack) - top >= MAX_DEPTH:
                raise InputError(TOO_DEEP, offset)
            if flatten and not top and token in ("[", "(") and all(outer.token != "#_" for outer in stack):
                top = 0 if any(outer.token in _CLOSERS for outer in stack) else len(stack) + 1
            stack.append(_Pending(token, offset))
            continue
        try:
            if kind != "close":
                value = _scalar(kind, token)
            elif not stack or _CLOSERS.get(stack[-1].token) != token:
                raise ValueError(f"Invalid EDN: unexpected {token!r}.")
            elif len(stack) == top:
                stack, top = [], 0
                continue
            else:
                offset = stack[-1].offset
                value = _collection(stack.pop())
        except ValueError as error:
            raise InputError(str(error), offset) from None
        while stack and stack[-1].token not in _CLOSERS:
            prefix = stack.pop()
            if prefix.token == "#_":
                break
            value = value if isinstance(value, dict) else Tagged(prefix.token[1:], value)
        else:
            if len(stack) == top:
                yield offset, match.end(), value
            else:
                stack[-1].items.append(value)
    if stack:
        missing = repr(_CLOSERS[stack[-1].token]) if stack[-1].token in _CLOSERS else "value"
        raise InputError(f"Invalid EDN: a {missing} is missing at the end. Is the text cut off?", stack[-1].offset)


def _collection(pending: _Pending) -> Any:
    items = pending.items
    if pending.token == "#{":
        return frozenset(map(hashable, items))
    if pending.token != "{":
        return items
    if len(items) % 2:
        raise ValueError(f"Invalid EDN: the map key {format_value(items[-1])} has no value.")
    keys, values = items[::2], items[1::2]
    # Keywords stay unwrapped so that `event["type"]` works, unless the map has both :name and "name".
    result = dict(zip([key if isinstance(key, str) else hashable(key) for key in keys], values, strict=True))
    if len(result) < len(keys):
        result = dict(zip(map(hashable, keys), values, strict=True))
    if len(result) < len(keys):
        raise ValueError("Invalid EDN: a map has the same key twice.")
    return result


def _scalar(kind: str, token: str) -> Any:
    if kind == "atom":
        return _atom(token) if len(token) > 32 else _short_atom(token)
    if kind == "string":
        return _unescaped(token[1:-1]) if "\\" in token else token[1:-1]
    if kind == "character":
        name = token[1:]
        return Character(chr(int(name[1:], 16)) if len(name) == 5 and name[0] == "u" else _CHARACTERS.get(name, name))
    raise ValueError("Invalid EDN: a string is not closed." if token == '"' else f"Invalid EDN: unexpected {token!r}.")


def _atom(token: str) -> Any:
    if token in _CONSTANTS:
        return _CONSTANTS[token]
    if token[0] == ":":
        return Keyword(token[1:])
    number = _NUMBER.fullmatch(token)
    if number is None:
        return Symbol(token)
    if number["int"]:
        return parse_int(number["int"])
    if number["hex"]:
        return int(token, 16)
    if number["ratio"]:
        ratio = Fraction(*map(parse_int, token.split("/")))
        return ratio.numerator if ratio.denominator == 1 else ratio
    nearest = parse_float(number["float"])
    if token[-1] == "M":
        return Decimal(number["float"] if nearest else 0)
    return nearest


_short_atom = lru_cache(maxsize=4096)(_atom)  # Every event repeats the same keywords.


def _unescaped(body: str) -> str:
    def replacement(match: re.Match[str]) -> str:
        if len(match[1]) == 1 and match[1] not in _ESCAPES:
            raise ValueError(f"Invalid EDN: a string has the unknown escape sequence {match[0]!r}.")
        return _ESCAPES.get(match[1]) or chr(int(match[1][1:], 16))

    result = re.sub(r"\\(u[0-9a-fA-F]{4}|.)", replacement, body, flags=re.DOTALL)
    # Two escapes that form a surrogate pair are one character, as in JSON.
    return result.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "surrogatepass")


def write(value: Any) -> str:
    """Return a value as one line of EDN.

    Raises:
        Mistake: If the value has a type that EDN cannot express.
    """
    value = unwrapped(value)
    match value:
        case None:
            return "nil"
        case bool():
            return "true" if value else "false"
        case TypedString():
            return repr(value)
        case str():
            escaped = value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n").replace("\t", "\\t")
            return '"' + escaped.replace("\r", "\\r") + '"'
        case float() if not math.isfinite(value):
            if math.isnan(value):
                return "##NaN"
            return "##Inf" if value > 0 else "##-Inf"
        case int() | float() | Fraction():
            return str(value)
        case Decimal():
            return f"{value}M"
        case Tagged():
            return f"#{value.tag}{' ' if value.tag else ''}{write(value.value)}"
        case list() | tuple():
            return f"[{' '.join(map(write, value))}]"
        case Mapping() | FrozenMap():
            pairs = value.items() if isinstance(value, Mapping) else sorted(value, key=repr)
            return f"{{{', '.join(f'{write(key)} {write(item)}' for key, item in pairs)}}}"
        case frozenset() | set():
            return f"#{{{' '.join(sorted(map(write, value)))}}}"
    raise Mistake(f"{format_value(value)} cannot be written as EDN. Use numbers, strings, lists, sets and dicts.")
