"""The numbers that `check` returns, which a notebook does not show."""


class Score(int):
    """A number of points. nbgrader reads it from the cell's plain-text result, so that must remain the bare number.

    A notebook prefers HTML to plain text, and the HTML is empty, because the report has already given the points.
    """

    def _repr_html_(self) -> str:
        return "<span></span>"


class ReplayResult(int):
    """0 if a replay shows that the property is still broken, and otherwise 1."""

    def _ipython_display_(self) -> None:
        """Store no result in the notebook, because nbgrader would take the number for points."""
