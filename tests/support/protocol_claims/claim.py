"""`claim`, which registers a check, and the quotations that narrow it."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from chapter_protocols import load_chapter

from protocol_claims.case import NO_FAULT, Case, Fault

SIZES = range(1, 8)


@dataclass(frozen=True)
class Quote:
    """Words of a chapter's text or code, and the sizes or faults that they leave out."""

    words: str
    sizes: Collection[int] = SIZES
    excluded: Fault = NO_FAULT
    node: str | None = None


def only(sizes: Collection[int], words: str) -> Quote:
    """Limit a claim to some sizes."""
    return Quote(words, sizes=sizes)


def no(faults: Fault, words: str, at: str | None = None) -> Quote:
    """Leave out some faults, everywhere or at one node."""
    return Quote(words, excluded=faults, node=at)


@dataclass(frozen=True)
class Claim:
    """A protocol's check, which receives the chapter's definitions, the protocol and a `Case`.

    Attributes:
        edits: Changes that the text tells the reader to make.
        sample: The sizes that CI tries. The check must find the bug at one of them.
    """

    check: Callable[..., Any]
    chapter: str
    protocol: str
    quotes: tuple[Quote, ...]
    bug: Mapping[str, str]
    edits: Mapping[str, str] = field(default_factory=dict)
    sample: Collection[int] = (3,)

    def __str__(self) -> str:
        return f"{self.chapter}-{self.protocol}-{self.check.__name__}"

    @property
    def sizes(self) -> list[int]:
        return [size for size in SIZES if all(size in quote.sizes for quote in self.quotes)]

    def case(self, size: int, trials: int, seed: int) -> Case:
        faults, spared = ~NO_FAULT, {}
        for quote in self.quotes:
            if quote.node:
                spared[quote.node] = spared.get(quote.node, NO_FAULT) | quote.excluded
            else:
                faults &= ~quote.excluded
        return Case(size, faults, spared, trials, seed)

    def verdict(self, size: int, trials: int, seed: int, bug: Mapping[str, str]) -> Any:
        chapter = load_chapter(self.chapter, {**self.edits, **bug})
        return self.check(chapter, getattr(chapter, self.protocol), self.case(size, trials, seed))


CLAIMS: list[Claim] = []


def claim(chapter: str, protocol: str, *quotes: str | Quote, **options: Any):
    def register(check):
        quoted = tuple(Quote(quote) if isinstance(quote, str) else quote for quote in quotes)
        CLAIMS.append(Claim(check, chapter, protocol, quoted, **options))
        return check

    return register
