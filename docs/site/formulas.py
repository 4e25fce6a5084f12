"""A Sphinx extension that converts formulas to MathML during the build, so that pages need no script to show them."""

from typing import Any

from latex2mathml.converter import convert


def setup(app: Any) -> dict[str, bool]:
    """Register the extension. Sphinx calls this function."""
    app.add_html_math_renderer("mathml", (_write_inline, None), (_write_block, None))
    return {"parallel_read_safe": True, "parallel_write_safe": True}


def _write_inline(translator: Any, formula: Any) -> None:
    translator.body.append(convert(formula.astext(), display="inline"))
    formula.clear()  # Otherwise its source would be written too.


def _write_block(translator: Any, formula: Any) -> None:
    translator.body.append(convert(formula.astext(), display="block"))
    formula.clear()
