"""Notes beside a lane stay inside the diagram, in the fonts that a browser actually uses."""

import pytest
from draw_samples import SAMPLES, Run

from ds101.draw import spacetime
from ds101.draw.notes import note_width
from ds101.draw.spacetime import arrange
from ds101.trace import Trace

LONG_NOTE = "Mistake: Total(value='2'): value must be an int, and '2' is a str."

# Measures how many pixels each text element extends beyond its diagram. The result is negative if it is inside.
MEASURE_OVERFLOW = """() => [...document.querySelectorAll("svg")].flatMap(picture => {
    const edge = picture.viewBox.baseVal.width;
    return [...picture.querySelectorAll("text:not([transform])")].map(text => {
        const box = text.getBBox();
        return [Math.max(box.x + box.width - edge, -box.x), text.textContent];
    });
})"""


def trace_with_note(kind: str, note: str) -> Trace:
    run = Run("ada", "n1")
    delivery = run.message("ada", "n1", "Add", amount=2)
    run.event(kind, "n1", delivery, detail=note)
    return run.trace()


@pytest.mark.browser
def test_no_text_extends_beyond_the_diagram(page):
    traces = [sample() for sample in SAMPLES.values()]
    for note in (LONG_NOTE, "MMMM WWWW " * 20, "illi " * 40, "m" * 200):
        traces += [trace_with_note(kind, note) for kind in ("error", "crash", "log", "print")]
    page.set_content("".join(spacetime(trace) for trace in traces))
    overflows = page.evaluate(MEASURE_OVERFLOW)
    assert len(overflows) > len(traces)
    assert [note for overflow, note in overflows if overflow > 0] == []


def test_a_long_note_is_shown_in_full_if_there_are_few_lanes():
    for kind in ("error", "crash"):
        place = list(arrange(trace_with_note(kind, LONG_NOTE)).layout.places.values())[-1]
        assert " ".join(line.text for line in place.lines) == f"{kind}{'ed' * (kind == 'crash')}: {LONG_NOTE}"


def test_bold_text_is_wider_and_printed_output_is_monospaced():
    assert note_width("resumed", "bad") == note_width("resumed", "mark") > note_width("resumed", "log")
    assert note_width("illi", "printed") == note_width("mmmm", "printed")


@pytest.mark.parametrize("kind", ["error", "crash", "log", "print"])
def test_every_line_fits_in_the_space_beside_its_lane(kind: str):
    picture = arrange(trace_with_note(kind, "MMMM illi " * 40), width=400)
    for place in picture.layout.places.values():
        assert all(place.x + 11 + line.width <= picture.layout.width for line in place.lines)
