"""The symbols that a report shows beside its properties and steps, apart from those of the three verdicts."""

from ds101.checks.render import VERDICT_SYMBOLS
from ds101.verdict import Verdict

NEUTRAL_SYMBOL = "○"
UNCHECKED_SYMBOL = "·"
COLORS = {Verdict.HOLDS: "#15803d", Verdict.BROKEN: "#dc2626", Verdict.INCONCLUSIVE: "#b45309"}
SYMBOL_COLORS = {VERDICT_SYMBOLS[verdict]: color for verdict, color in COLORS.items()}


def colored(symbol: str) -> str:
    """Return the HTML for a symbol, in the color of its verdict if it has one."""
    return f'<span style="color:{SYMBOL_COLORS[symbol]}">{symbol}</span>' if symbol in SYMBOL_COLORS else symbol
