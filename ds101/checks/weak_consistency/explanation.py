"""The explanation of a contradiction among reads and writes, as a list in which each step follows from the last."""

from ds101.checks.linearizability.explanation import bars_before_violation, columns, format_interval, format_operation
from ds101.checks.linearizability.product import ProductModel
from ds101.checks.model import Model
from ds101.checks.result import CheckResult, broken
from ds101.checks.weak_consistency.causality import Contradiction
from ds101.checks.weak_consistency.reads_from import INITIAL, Accesses
from ds101.draw.picture import Picture
from ds101.draw.timeline import timeline


def explain_cycle(accesses: Accesses, cycle: Contradiction, model: Model) -> CheckResult:
    """Return the result for a contradiction. Its evidence is the operations involved, ending with the read."""
    chain = _chain(cycle)
    if len({accesses.key[index] for index in chain}) > 1:
        model = ProductModel(model)  # This model's labels include the key.
    operations = [accesses.items[index].operation for index in chain]
    rows = []
    for number, index in enumerate(chain, start=1):
        last = number == len(chain)
        operation = accesses.items[index].operation
        reason = _conclusion(accesses, cycle, chain) if last else _reason(accesses, cycle, chain, number - 1)
        marker = "✗" if last else str(number)
        rows.append((marker, operation.client, model.label(operation), format_interval(operation), reason))

    def draw(in_page: bool) -> Picture:
        bars = bars_before_violation(operations, model)
        return timeline(sorted(bars, key=lambda bar: bar.began), title="Contradictory operations", in_page=in_page)

    return broken(_headline(accesses, cycle, model), columns(rows), tuple(operations), draw, about=reversed(operations))


def _chain(cycle: Contradiction) -> list[int]:
    """List the operations from the older write through the newer one to the read, without duplicates."""
    if not cycle.seen:
        return [*cycle.path[1:], cycle.path[0]]
    return list(dict.fromkeys([*cycle.path, *cycle.seen]))


def _headline(accesses: Accesses, cycle: Contradiction, model: Model) -> str:
    read = format_operation(accesses.items[cycle.read].operation, model)
    source = accesses.source[cycle.read]
    missed = format_operation(accesses.items[cycle.missed].operation, model)
    if not cycle.seen:
        return f"{read} observed {missed}, but that write causally follows the read."
    if source == INITIAL:
        return f"{read} observed the initial value, although it comes after {missed}."
    observed = format_operation(accesses.items[source].operation, model)
    return f"{read} observed {observed}, which is older than {missed}."


def _reason(accesses: Accesses, cycle: Contradiction, chain: list[int], position: int) -> str:
    """Explain why an operation comes after the previous one in the chain."""
    if position == 0:
        return ""
    previous, current = chain[position - 1], chain[position]
    if accesses.source.get(current) == previous:
        return f"observed operation {position}"
    if (previous, current) in cycle.proving_reads:
        read = accesses.items[cycle.proving_reads[previous, current]]
        return f"is newer, because {read.client} read it after seeing operation {position}"
    if accesses.items[previous].client == accesses.items[current].client:
        return f"follows operation {position} in the same session"
    return f"began after operation {position} ended"


def _conclusion(accesses: Accesses, cycle: Contradiction, chain: list[int]) -> str:
    source = accesses.source[cycle.read]
    if not cycle.seen:
        return "observed the write before it happened"
    observed = "the initial value" if source == INITIAL else f"operation {chain.index(source) + 1}"
    return f"comes after operation {chain.index(cycle.missed) + 1}, but observed {observed}"
