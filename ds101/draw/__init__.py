"""Diagrams and charts, rendered as SVG and as plain text without a browser or a plotting library.

- spacetime.py   the space-time diagram of a trace
- text_view.py   a trace as numbered lines of text
- page.py        the diagram and the text view together, for a notebook
- failure_summary.py   the steps that led to a failure, as text and as a diagram
- row.py         `Row`, a line of such a list of steps, which keeps its number and its columns
- timeline.py    client operations as bars on a time axis
- bar_rows.py, bar_marks.py   the rows of a timeline, and its symbols and legend
- requests.py    the timeline of a `History`
- topology.py    a graph of which nodes exchanged messages
- plots.py       bar charts, line charts and dot plots of measurements
- segments.py    a byte stream divided into frames or chunks
- picture.py     `Picture`, which holds an SVG and its text equivalent

The stages that produce a space-time diagram:

- build_diagram.py, diagram.py        group events into steps and message paths
- selection.py, causal_slice.py, repeats.py, lane_limit.py   choose what to show of a long or wide trace
- lane_order.py                       order the lanes, so that no message seems to cross a partition
- addresses.py                        decide whether to name a client or each of its calls
- changes.py, notes.py, spans.py      describe steps, and find intervals such as partitions
- layout.py, timescale.py, arrows.py  compute positions
- label_placement.py, label_candidates.py, collision.py   place labels so that they do not overlap
- paint_lanes.py, paint_steps.py, svg.py, style.py   write the SVG
- text_format.py, alt_text.py         fit labels into their space, and write the alternative text

The compact picture on a check's card:

- sketch.py      `sketch`, which draws only the part of a run that a failure is about
- sketch_moments.py, sketch_selection.py   list what happened, and choose what to show
- sketch_rows.py                           group the chosen moments into rows
- sketch_exchange.py, sketch_bars.py       draw an exchange of messages, or the clients' operations
- sketch_canvas.py                         the shapes and labels of both
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.draw.failure_summary import picture_of as picture_of
    from ds101.draw.failure_summary import steps_of as steps_of
    from ds101.draw.page import as_html as as_html
    from ds101.draw.plots import bars as bars
    from ds101.draw.plots import curve as curve
    from ds101.draw.plots import dots as dots
    from ds101.draw.requests import requests as requests
    from ds101.draw.spacetime import spacetime as spacetime
    from ds101.draw.text_view import as_text as as_text
    from ds101.draw.timeline import Bar as Bar
    from ds101.draw.timeline import timeline as timeline
    from ds101.draw.topology import topology as topology

# The imports are lazy because every grading sandbox imports this package, often only to format text.
__getattr__, __dir__ = lazy_imports(__name__)
