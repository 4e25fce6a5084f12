"""The placement of labels along their arrows, clear of each other.

Each label tries its candidate positions, starting with the longest form of its text, and takes the cheapest. Covering
any other shape adds to the cost. If two labels still overlap, `spacetime` gives the row more space and starts over.
"""

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ds101.draw.arrows import Arrow
from ds101.draw.collision import CollisionGrid, SlantedBox
from ds101.draw.label_candidates import Candidate, along, at_free_end
from ds101.draw.layout import AXIS, LINE, TEXT_PADDING, Layout
from ds101.draw.notes import SIZE, format_cause
from ds101.draw.text_format import fit, text_width
from ds101.text import plain, truncate

LABEL_COST, MARKER_COST, LANE_COST, ARROW_COST = 1000.0, 120.0, 60.0, 26.0  # The costs of covering other shapes.
SHORTER_COST, NO_FIELDS_COST = 22.0, 30.0  # The costs of abbreviating a label.
UNREADABLE = LABEL_COST

# Sizes in pixels.
MARKER_RADIUS = 5.0
LANE_CLEARANCE = 4.0  # A label that comes this close to a lane counts as crossing it.
GAP_PADDING = 14.0  # A label fits between two lanes if it leaves this much of the gap free.
CRAMPED_PADDING = 22.0  # A row grows for the sake of a label's fields only if they would leave this much free.
MIN_LABEL_WIDTH = 30.0

MAX_CAUSE_LENGTH, MAX_SENDER_LENGTH = 40, 20  # In characters.


@dataclass(slots=True)
class Label:
    """A label with its position.

    `aside` is set in a different style. If `text` is empty, the label is a note that explains the arrow's free end.
    """

    arrow: Arrow
    text: str
    aside: str
    spot: Candidate
    box: SlantedBox
    cost: float
    cramped: bool = False  # True if a longer form might fit in a taller row.


def place_labels(arrows: Sequence[Arrow], layout: Layout, taken: Iterable[SlantedBox] = ()) -> list[Label]:
    """Return a label for every arrow, placing those with the fewest options first."""
    placer = _Placer(arrows, layout, taken)
    for arrow in sorted(arrows, key=lambda arrow: (abs(arrow.x1 - arrow.x0), arrow.y0)):  # Short arrows have fewer.
        placer.place(arrow)
    return placer.labels


def cause_of(arrow: Arrow) -> str:
    """Return the note beside a lost message's cross, which explains why it was lost."""
    if arrow.ends != "cross":
        return ""
    cause = truncate(format_cause(arrow.message_path.lost or ""), MAX_CAUSE_LENGTH)
    return f"{cause} (to {' '.join(arrow.receivers)})" if arrow.more else cause


def hint_of(arrow: Arrow) -> str:
    """Return the note for an arrow whose send or delivery is not in the diagram."""
    message_path = arrow.message_path
    if arrow.ends == "open":
        return "arrives later" if message_path.head is not None else message_path.missing_end
    if arrow.starts == "open":
        return message_path.missing_end or "sent earlier"
    return ""


def suffix_of(arrow: Arrow) -> str:
    """Return the suffix of a label, which marks a duplicate and names any sender or receiver that shares a lane."""
    message_path = arrow.message_path
    parts = ["duplicate"] if message_path.copy else []
    if message_path.receiver != message_path.dst:
        parts.append(f"→ {' '.join(arrow.receivers)}")
    if message_path.sender != message_path.src:
        parts.append(f"← {plain(truncate(message_path.sender, MAX_SENDER_LENGTH))}")
    return " ".join(parts)


class _Placer:
    def __init__(self, arrows: Sequence[Arrow], layout: Layout, taken: Iterable[SlantedBox]) -> None:
        self.labels: list[Label] = []
        self._layout = layout
        self._lanes = sorted(layout.lanes.values())
        self._labels = CollisionGrid()
        self._markers = CollisionGrid()  # Markers are on the lanes, so only a label that crosses a lane can cover one.
        self._hinted: set[int | None] = set()  # The steps that already have a note at a free end.
        for box in taken:
            self._labels.add(box, LABEL_COST)
        for arrow in arrows:
            low, high = min(arrow.x0, arrow.x1), max(arrow.x0, arrow.x1)
            self._labels.add(SlantedBox(low, high, arrow.y_at(low), arrow.slope, 0.5), ARROW_COST)
            if arrow.ends == "cross":
                cross = SlantedBox(arrow.x1 - MARKER_RADIUS, arrow.x1 + MARKER_RADIUS, arrow.y1, 0.0, MARKER_RADIUS / 2)
                self._labels.add(cross, MARKER_COST)
        for place in layout.places.values():
            marker = SlantedBox(place.x - MARKER_RADIUS, place.x + MARKER_RADIUS, place.y, 0.0, MARKER_RADIUS)
            self._markers.add(marker, MARKER_COST)
            for number, line in enumerate(place.lines):
                y, right = place.first_line + LINE * number, place.x + TEXT_PADDING + line.width
                self._labels.add(SlantedBox(place.x + 8, right, y, 0.0, LINE / 2 - 1), LABEL_COST)

    def place(self, arrow: Arrow) -> None:
        if arrow.ends == "cross":  # The cause goes first, because it has one position and cannot be abbreviated.
            self._place_at_end(arrow, cause_of(arrow))
        self._take(self._best_form(arrow))
        if arrow.ends != "cross" and arrow.step not in self._hinted:
            self._place_at_end(arrow, hint_of(arrow))

    def _place_at_end(self, arrow: Arrow, note: str) -> None:
        if not note:
            return
        width = text_width(note, SIZE)
        candidate, cost = self._cheapest(at_free_end(arrow, width), width)
        if cost < UNREADABLE or arrow.ends == "cross":  # Otherwise the dotted line and open circle have to suffice.
            self._take(Label(arrow, "", note, candidate, candidate.box(width), cost))
            self._hinted.add(arrow.step)

    def _take(self, label: Label) -> None:
        self.labels.append(label)
        self._labels.add(label.box, LABEL_COST)

    def _best_form(self, arrow: Arrow) -> Label:
        aside, message_path, gap = suffix_of(arrow), arrow.message_path, self._layout.gap
        forms = list(message_path.forms)
        forms_with_fields = len(forms) - 2 if message_path.body else len(forms)  # The last two forms show no fields.
        aside_width = text_width(aside, SIZE) + 6 if aside else 0.0
        room = gap - GAP_PADDING - aside_width
        if text_width(forms[-1], SIZE) > room:
            forms.append(fit(forms[-1], max(room, MIN_LABEL_WIDTH), SIZE))
        best: Label | None = None
        for number, form in enumerate(forms):
            base_cost = SHORTER_COST * number + (NO_FIELDS_COST if number >= forms_with_fields else 0.0)
            if best is not None and best.cost <= base_cost:  # Each further form costs more, even if it covers nothing.
                break
            width = text_width(form, SIZE) + aside_width
            if width > gap - GAP_PADDING and not arrow.loop and form != forms[-1]:
                continue  # A shorter form is always better than crossing a lane.
            limit = best.cost - base_cost if best is not None else float("inf")
            candidate, cost = self._cheapest(along(arrow, width, self._lanes), width, limit)
            if best is None or cost + base_cost < best.cost:
                has_lost_fields = number >= forms_with_fields
                with_fields = forms[forms_with_fields - 1]
                cramped = has_lost_fields and text_width(with_fields, SIZE) + aside_width < gap - CRAMPED_PADDING
                best = Label(arrow, form, aside, candidate, candidate.box(width), cost + base_cost, cramped)
        assert best is not None
        return best

    def _cheapest(
        self, candidates: Sequence[Candidate], width: float, limit: float = float("inf")
    ) -> tuple[Candidate, float]:
        """Return the cheapest candidate and its cost, or the first candidate if none costs less than `limit`."""
        best, cost = candidates[0], float("inf")
        for candidate in candidates:
            if candidate.cost >= limit:  # The candidates are sorted by their base cost.
                break
            total = candidate.cost + self._overlap_cost(candidate.box(width), limit - candidate.cost)
            if total < cost:
                best, cost, limit = candidate, total, min(limit, total)
        return best, cost

    def _overlap_cost(self, box: SlantedBox, limit: float) -> float:
        cost = 0.0
        lane = bisect_left(self._lanes, box.x0 - LANE_CLEARANCE)
        if lane < len(self._lanes) and self._lanes[lane] < box.x1 + LANE_CLEARANCE:
            cost += LANE_COST + self._markers.overlap_cost(box, limit)
        if box.x0 < AXIS - 10 or box.x1 > self._layout.width - 4:  # It would cover the times or leave the diagram.
            cost += LABEL_COST
        return cost + self._labels.overlap_cost(box, limit - cost) if cost < limit else cost
