"""Timelines are deterministic, have no overlapping text, and have a text form."""

import xml.etree.ElementTree as ElementTree
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ds101.draw import Bar, requests, timeline
from ds101.draw.text_format import text_width
from ds101.history import History, Operation

SVG = "{http://www.w3.org/2000/svg}"
BARS = [
    Bar("ada", 0.0, 0.1, "Put(1)", number=1, moment=0.05),
    Bar("bob", 0.05, 0.2, "Put(2)", number=2, moment=0.1),
    Bar("cy", 0.15, 0.22, "Get() → 2", number=3, moment=0.2),
    Bar("dan", 0.18, None, "Put(3) → ?", look="open"),
    Bar("ada", 0.3, 0.42, "Get() → 1", look="bad"),
]


def text_extents(svg: str) -> list[tuple[float, float, float, str]]:
    """Return the (left, right, y, content) of each text element."""
    extents = []
    for element in ElementTree.fromstring(svg).iter(f"{SVG}text"):
        content, look = element.text or "", element.get("class", "")
        x, y = float(element.get("x", 0)), float(element.get("y", 0))
        if "d-tag" in look:
            half = text_width(content, 10) / 2
            extents.append((x - half, x + half, y, content))
        else:
            extents.append((x, x + text_width(content, 11), y, content))
    return extents


def overlaps(svg: str) -> list[tuple[str, str]]:
    all_extents = text_extents(svg)
    return [
        (first[3], second[3])
        for number, first in enumerate(all_extents)
        for second in all_extents[number + 1 :]
        if abs(first[2] - second[2]) < 9 and first[0] < second[1] - 1 and second[0] < first[1] - 1
    ]


def test_a_timeline_in_text_has_a_line_for_each_operation() -> None:
    assert "\n" + repr(timeline(BARS)) == (
        """
0 s                                               0.42 s
├──────1──────┤                                              1 ada  Put(1)
       ├──────2────────────────┤                             2 bob  Put(2)
                    ├──────────3───┤                         3 cy   Get() → 2
                          ├╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌▷ · dan  Put(3) → ?
                                            ╞══════════╡     ✗ ada  Get() → 1"""
    )


def test_a_timeline_is_deterministic_and_has_no_overlaps() -> None:
    picture = timeline(BARS, title="Operations")
    assert picture == timeline(BARS, title="Operations")
    assert overlaps(picture.svg) == []


def test_an_invalid_operation_is_marked_by_shape_and_text_as_well_as_color() -> None:
    svg = timeline(BARS).svg
    assert "✗ Get() → 1" in svg
    assert 'class="d-cross"' in svg
    root = ElementTree.fromstring(svg)
    description = root.findtext(f"{SVG}desc") or ""
    assert "ada: Get() → 1, from 0.3 s to 0.42 s. It is marked as invalid." in description
    assert "dan: Put(3) → ?, from 0.18 s with no known end." in description
    assert root.get("role") == "img"
    assert root.get("aria-label") == "Operations over time"


def test_both_color_schemes_are_included_and_the_notebook_theme_takes_precedence() -> None:
    assert "prefers-color-scheme:dark" in timeline(BARS).svg
    assert "data-jp-theme-light" not in timeline(BARS).svg
    assert "data-jp-theme-light" in timeline(BARS, in_page=True).svg


def test_markup_in_names_and_labels_is_escaped() -> None:
    svg = timeline([Bar("<b>ada</b>", 0, 1, '<script>alert("1")</script>')], title="a < b & c").svg
    ElementTree.fromstring(svg)
    assert "<script" not in svg
    assert "<b>" not in svg


def test_an_empty_timeline_is_described_as_empty() -> None:
    assert timeline([]).text == ("No operations.",)
    ElementTree.fromstring(timeline([]).svg)


@st.composite
def some_bars(draw: Any) -> list[Bar]:
    bars = []
    for number in range(draw(st.integers(1, 14))):
        began, length = draw(st.integers(0, 20)) / 8, draw(st.integers(0, 8)) / 8
        look = draw(st.sampled_from(["ok", "ok", "bad", "refused", "open", "faint"]))
        label = draw(st.sampled_from(["Get() → 1", "Put('something longer', 12345)", "x", "cas(1, 2) → False"]))
        ended = None if look == "open" else began + length
        numbered = draw(st.booleans()) and look == "ok"
        bars.append(
            Bar(draw(st.sampled_from(["ada", "bob", "n10"])), began, ended, label, look, number if numbered else None)
        )
    return bars


@settings(max_examples=60, deadline=None, database=None, suppress_health_check=list(HealthCheck))
@given(some_bars())
def test_text_never_overlaps_in_a_random_timeline(bars: list[Bar]) -> None:
    svg = timeline(bars, title="Some operations").svg
    assert overlaps(svg) == []
    width = float(ElementTree.fromstring(svg).get("width", 0))
    assert all(left >= -1 and right <= width + 1 for left, right, _, _ in text_extents(svg))


@pytest.mark.browser
def test_a_timeline_fits_its_width_in_a_browser(page: Any, tmp_path: Path) -> None:
    (tmp_path / "timeline.svg").write_text(timeline(BARS, title="Operations").svg, encoding="utf-8")
    page.goto((tmp_path / "timeline.svg").as_uri())
    widths = page.evaluate("[...document.querySelectorAll('text')].map(t => t.getBBox().x + t.getBBox().width)")
    assert max(widths) <= 860


@pytest.mark.parametrize(("second_begins", "rows"), [(1.0, 1), (0.9, 2)])
def test_only_overlapping_bars_of_a_lane_get_separate_rows(second_begins: float, rows: int) -> None:
    picture = timeline([Bar("ada", 0.0, 1.0, "first"), Bar("ada", second_begins, 2.0, "second")], to_scale=True)
    assert len({y for _, _, y, content in text_extents(picture.svg) if content in ("first", "second")}) == rows


def rows(svg: str) -> int:
    bars = [bar for bar in ElementTree.fromstring(svg).iter(f"{SVG}rect") if bar.get("class") in ("d-run", "d-bar")]
    return len({bar.get("y") for bar in bars})


def test_requests_that_never_overlap_take_one_row() -> None:
    history = History(Operation("ada", "n1", "Put(1)", i / 10, i / 10 + 0.1, "ok", "Done()") for i in range(100))
    assert rows(requests(history).svg) == 1


@pytest.mark.parametrize("to_scale", [False, True])
def test_crowded_labels_and_numbers_stay_legible_without_adding_rows(to_scale: bool) -> None:
    bars = [Bar("ada", second, second + 1, f"Put({second})", number=second + 1) for second in range(60)]
    svg = timeline(bars, to_scale=to_scale).svg
    assert rows(svg) == 1
    assert overlaps(svg) == []
    assert all(f">{bar.number}. {bar.label}<" in svg for bar in bars)


@pytest.mark.parametrize("seconds", [0.0, 0.5])
def test_each_type_and_outcome_of_a_request_has_its_own_shape_and_name(seconds: float) -> None:
    cases = [("Put(1)", "ok"), ("Get()", "ok"), ("Get()", "ok"), ("Put(2)", "fail"), ("Put(3)", "info")]
    history = History(
        Operation("ada", "n1", request, start, start + seconds, outcome)
        for start, (request, outcome) in enumerate(cases)
    )
    picture = requests(history, wrong=[history[2]])
    root = ElementTree.fromstring(picture.svg)
    shapes: dict[str | None, str] = {}  # The geometry of each request's mark, without its position or color.
    for group in root.iter(f"{SVG}g"):
        if tooltip := group.findtext(f"{SVG}title"):
            shapes[tooltip] = shapes.get(tooltip, "") + group[1].tag + group[1].get("d", "").partition("m")[2]
    assert len(set(shapes.values())) == len(cases)
    names = ["successful Put", "successful Get", "wrong result", "refused", "no reply"]
    assert [label.text for label in root.iter(f"{SVG}text") if label.get("class") == "d-legend"] == names
    assert all(name in repr(picture) and name in (root.findtext(f"{SVG}desc") or "") for name in names)
