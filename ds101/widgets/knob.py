"""A slider over precomputed results, which shows the result for one setting at a time.

>>> gaps = (12, 15, 40, 13)
>>> timeouts = knob("timeout, ms", (10, 20, 50), lambda ms: {"false alarms": sum(gap > ms for gap in gaps)})
>>> timeouts.turn(20)
  timeout, ms  false alarms
  10           4
▶ 20           1
  50           0

A notebook shows the slider above the row for the current setting, or the whole table if scripts are blocked. If
`measure` returns a `Picture`, the slider selects a picture instead of a row.
"""

from collections.abc import Callable, Mapping, Sequence
from html import escape
from typing import Any

from ds101.draw.picture import Picture
from ds101.errors import Mistake
from ds101.widgets.live import as_widget, listen, mime_bundle

Setting = float | str
CELL = "text-align:left;padding:2px 16px 2px 0"
SELECTED, UNSELECTED = "▶ ", "  "


def knob(label: str, settings: Sequence[Setting], measure: Callable[[Any], Mapping[str, object] | Picture]) -> Knob:
    """Create a slider that shows the result of `measure` for each setting.

    Args:
        label: The name of the quantity that the slider controls.
        settings: The positions of the slider, which starts at the first one.
        measure: A function that takes a setting and returns either values by column name or a `Picture`. It is called
            immediately, once for each setting.

    Returns:
        The widget, which displays itself when it is the last expression of a cell.

    Raises:
        Mistake: If there are no settings, or if the results have different columns.
    """
    results = {setting: measure(setting) for setting in settings}
    if pictures := {setting: result for setting, result in results.items() if isinstance(result, Picture)}:
        return PictureKnob(label, pictures)
    rows = {
        setting: {column: str(value) for column, value in row.items()}
        for setting, row in results.items()
        if not isinstance(row, Picture)
    }
    columns = {tuple(row) for row in rows.values()}
    if len(columns) != 1:
        raise Mistake("knob() needs at least one setting, and measure() must return the same columns for each one.")
    return Knob(label, columns.pop(), rows)


class Knob:
    """A slider with a row of results for each setting. `chosen` is the current setting. Create one with `knob`."""

    def __init__(self, label: str, columns: tuple[str, ...], rows: Mapping[Setting, Mapping[str, str]]) -> None:
        self.label, self.columns, self.rows = label, columns, rows
        self.chosen = next(iter(rows))

    def turn(self, setting: Setting) -> Knob:
        """Move the slider.

        Args:
            setting: The setting to select.

        Returns:
            This widget.

        Raises:
            Mistake: If the slider has no such setting.
        """
        if setting not in self.rows:
            raise Mistake(f"The knob has no setting {setting!r}. Choose from: {', '.join(map(str, self.rows))}.")
        self.chosen = setting
        return self

    def _table(self) -> list[tuple[str, ...]]:
        rows = [(str(setting), *row.values()) for setting, row in self.rows.items()]
        return [(self.label, *self.columns), *rows]

    def __repr__(self) -> str:
        table = self._table()
        widths = [max(len(row[column]) for row in table) for column in range(len(table[0]))]
        lines = ["  ".join(f"{cell:{size}}" for cell, size in zip(row, widths, strict=True)).rstrip() for row in table]
        markers = [UNSELECTED, *(SELECTED if setting == self.chosen else UNSELECTED for setting in self.rows)]
        return "\n".join(marker + line for marker, line in zip(markers, lines, strict=True))

    def _repr_html_(self) -> str:
        """Return the static form, a table of all settings in which the current one is marked and bold."""
        head, *rows = self._table()
        chosen = list(self.rows).index(self.chosen)
        lines = [
            _row("td", (SELECTED if index == chosen else "", *row), bold=index == chosen)
            for index, row in enumerate(rows)
        ]
        return f"<table><thead>{_row('th', ('', *head))}</thead><tbody>{''.join(lines)}</tbody></table>"

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        form = self._form()
        return mime_bundle(repr(self), self._repr_html_(), form, listen(self._turn_to, form))

    def _form(self) -> str:
        """Return the interactive form, a slider above a table in which the script hides all but the current row."""
        head, *rows = self._table()
        lines = "".join(_row("td", row) for row in rows)
        return f"{self._slider()}<table><thead>{_row('th', head)}</thead><tbody>{lines}</tbody></table>"

    def _slider(self) -> str:
        slider = f'<input type="range" min="0" max="{len(self.rows) - 1}" value="{list(self.rows).index(self.chosen)}"'
        return f'<label>{escape(self.label)} {slider} style="width:min(24em,100%);vertical-align:middle"></label>'

    def _turn_to(self, number: int) -> None:
        self.turn(list(self.rows)[number])

    def form(self) -> Any:
        """Return the slider and the table as an ipywidgets widget, for use in a custom layout."""
        return as_widget(self._repr_mimebundle_())


class PictureKnob(Knob):
    """A knob with a picture for each setting."""

    def __init__(self, label: str, pictures: Mapping[Setting, Picture]) -> None:
        super().__init__(label, (), {setting: {} for setting in pictures})
        self.pictures = pictures

    def __repr__(self) -> str:
        return f"{self.label}: {self.chosen}\n{self.pictures[self.chosen]!r}"

    def _repr_html_(self) -> str:
        """Return the static form, which shows the picture for the current setting."""
        return f"<p>{escape(self.label)}: <b>{escape(str(self.chosen))}</b></p>{self.pictures[self.chosen].svg}"

    def _form(self) -> str:
        lines = "".join(
            f'<tr><td style="{CELL};vertical-align:top">{escape(str(setting))}</td><td>{picture.svg}</td></tr>'
            for setting, picture in self.pictures.items()
        )
        return f"{self._slider()}<table><tbody>{lines}</tbody></table>"


def _row(tag: str, values: Sequence[str], bold: bool = False) -> str:
    style = f"{CELL};font-weight:bold" if bold else CELL
    cells = "".join(f'<{tag} style="{style}">{escape(value)}</{tag}>' for value in values)
    return f"<tr>{cells}</tr>"
