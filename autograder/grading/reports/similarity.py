"""Find solutions that share code beyond the skeleton. A match calls for review, and does not prove plagiarism.

A solution is reduced to its token n-grams, with all names and literals made equal, so renaming changes nothing.
N-grams that many students share are deliberately kept: discarding them would hide exactly the largest groups.
"""

import re
from collections import Counter
from collections.abc import Iterable, Mapping
from itertools import combinations
from keyword import iskeyword
from typing import NamedTuple

LENGTH = 12  # tokens in an n-gram
MAX_TOKENS = 50_000  # per solution; the rest is not compared
MIN_SHARED = 60  # shared n-grams; independent solutions to a task of a few lines can be identical
SUBSTANTIAL = 150  # shared n-grams that count even if one solution is much longer
MIN_FRACTION = 0.5  # Half of the n-grams must be shared. The labs' alternative solutions share at most a quarter.
# A regular expression, because Python's tokenizer stops at the first magic or unclosed quote.
TOKEN = re.compile(
    r"""(?P<ignored>\#.*|"{3}[\s\S]*?"{3}|'{3}[\s\S]*?'{3})"""
    r"""|(?P<literal>[rRbBfFuU]{0,2}(?:"(?:\\.|[^"\\\n]){0,500}"|'(?:\\.|[^'\\\n]){0,500}')|\d[\w.]*)"""
    r"|(?P<word>\w+)|\S"
)
# The stubs of earlier releases lack the annotation of a handler's message, and must still match the skeleton.
MESSAGE_ANNOTATION = re.compile(r"(\(self, \w+): \w+(?: \| \w+)*(?=[,)])")


class Pair(NamedTuple):
    """Two students, and the fraction of the smaller solution that is also in the other."""

    first: str
    second: str
    shared: float


class Group(NamedTuple):
    """Students who are connected by similar pairs, and the range of those pairs' similarity."""

    students: list[str]
    lowest: float
    highest: float


def similar(solutions: Mapping[str, str], given: str) -> list[Pair]:
    """Return the pairs of similar solutions, the most similar first.

    Args:
        solutions: The code of each student.
        given: The code that the lab provides, which is not counted.
    """
    skeleton = ngrams(given)
    own = {student: ngrams(code) - skeleton for student, code in sorted(solutions.items())}
    # With one bit for each n-gram that occurs twice, comparing a pair is a single AND.
    counts = Counter(ngram for hashes in own.values() for ngram in hashes)
    bits = {ngram: bit for bit, (ngram, count) in enumerate(counts.most_common()) if count > 1}
    masks = {student: _mask([bits[ngram] for ngram in hashes if ngram in bits]) for student, hashes in own.items()}
    pairs = []
    for first, second in combinations(own, 2):
        shared = (masks[first] & masks[second]).bit_count()
        smaller, larger = sorted((len(own[first]), len(own[second])))
        if shared >= MIN_SHARED and shared >= MIN_FRACTION * (smaller if shared >= SUBSTANTIAL else larger):
            pairs.append(Pair(first, second, shared / smaller))
    return sorted(pairs, key=lambda pair: -pair.shared)


def groups(pairs: Iterable[Pair]) -> list[Group]:
    """Merge pairs that share a student, so that 100 copies are one group instead of 4,950 pairs."""
    members: dict[str, set[str]] = {}
    scores: dict[str, list[float]] = {}
    for first, second, shared in pairs:
        group, other = members.setdefault(first, {first}), members.setdefault(second, {second})
        if group is not other:
            group |= other
            members.update(dict.fromkeys(other, group))
        scores.setdefault(first, []).append(shared)
    merged = []
    for group in {id(group): group for group in members.values()}.values():
        values = [score for student in group for score in scores.get(student, [])]
        merged.append(Group(sorted(group), min(values), max(values)))
    return sorted(merged, key=lambda group: (-len(group.students), -group.highest))


def _mask(bits: list[int]) -> int:
    mask = bytearray(max(bits, default=0) // 8 + 1)
    for bit in bits:
        mask[bit // 8] |= 1 << bit % 8
    return int.from_bytes(mask, "little")


def ngrams(code: str) -> set[int]:
    """Return the hashes of the token n-grams in some code."""
    tokens = []
    for match in TOKEN.finditer(MESSAGE_ANNOTATION.sub(r"\1", code)):
        if match.lastgroup == "word":
            tokens.append(match[0] if iskeyword(match[0]) else "name")
        elif match.lastgroup != "ignored":
            tokens.append(match.lastgroup or match[0])
        if len(tokens) == MAX_TOKENS:
            break
    return {hash(tuple(tokens[start : start + LENGTH])) for start in range(len(tokens) - LENGTH + 1)}
