"""A run as an animated SVG, for a README or a slide where scripts cannot run.

>>> from ds101 import Simulation
>>> from ds101.examples import Bully
>>> with Simulation(Bully, n=3, seed=1, watch=("leader",)) as world:
...     world.wait(0.1)
>>> world.trace.svg(animated=True).count("<animateTransform") > 10  # There is one for each message.
True

The nodes are arranged in a circle with the first at the top, and the animation loops. A user who has enabled the
system's reduced-motion setting sees the states of the nodes, but not the messages.
"""

from collections.abc import Iterator, Sequence
from html import escape
from itertools import combinations
from math import cos, pi, sin
from statistics import median
from typing import NamedTuple

from ds101.draw.style import ANIMATION_DARK, ANIMATION_LIGHT, TYPES, variables
from ds101.draw.text_format import fit, text_width
from ds101.errors import Mistake
from ds101.event import Event, Events, base_name
from ds101.event_pairs import fault_intervals, messages
from ds101.live.trace_columns import HIDDEN_KINDS, default_fields, roles_of, values_of
from ds101.text import plain
from ds101.units import Seconds

Point = tuple[float, float]
WIDTH, HEIGHT, RADIUS = 640, 400, 138
MAX_IDLE, MIN_FLIGHT, LOSS_DURATION, END_PAUSE = 0.6, 0.35, 0.7, 2.0  # Seconds of playback time.
HIDDEN_FRACTION = 0.16  # The fraction of a link that is hidden behind the node at each end.
MIN_BOX_WIDTH, MAX_BOX_WIDTH = 40, 150
MAX_MESSAGES = 400  # Each message adds about 300 bytes.
DOWN = {"crash": "crashed", "error": "crashed", "pause": "paused", "start": "", "restart": "", "resume": ""}
STYLE = (
    "text{{font:12px system-ui,sans-serif;fill:var(--ink);text-anchor:middle}}.name{{font-size:14px;font-weight:600}}"
    ".box{{fill:var(--node);stroke:var(--lane)}}.down{{fill:var(--wall);stroke:var(--bad);stroke-dasharray:4 3}}"
    ".link{{stroke:var(--edge)}}.lost{{fill:var(--bad);font-weight:700;font-size:16px}}.legend{{text-anchor:start}}"
    ".special{{fill:var(--glow);stroke:var(--role);stroke-width:2.6}}.role{{fill:var(--role);font-weight:700}}"
    ".cut{{stroke:var(--bad);stroke-dasharray:2 6;stroke-width:1.5}}.side{{fill:var(--bad);font-weight:700}}"
    "svg{{{light}}}@media(prefers-color-scheme:dark){{svg{{{dark}}}}}"
    "@media(prefers-reduced-motion:reduce){{.moves{{display:none}}}}"
)


def animated_svg(trace: Events, *, fields: Sequence[str] | None = None, slow: float | None = None) -> str:
    """Render a run as a looping animation.

    Args:
        trace: The run to animate.
        fields: The attributes to show inside each node. By default, the two most informative are chosen.
        slow: How many times slower than real time to play. By default, a typical message takes a second.

    Returns:
        An SVG document.

    Raises:
        Mistake: If the run has too many messages. Filter the trace to animate a part of it.
    """
    animation = _Animation(trace, fields, slow)
    if len(animation.flights) > MAX_MESSAGES:
        raise Mistake(
            f"The trace has {len(animation.flights)} messages, but an animation can show at most {MAX_MESSAGES}. "
            "Select a part of it, as in trace.filter(after=0.1, before=0.2).svg(animated=True)."
        )
    style = STYLE.format(light=variables(ANIMATION_LIGHT), dark=variables(ANIMATION_DARK))
    title = f"An animation of {len(animation.places)} nodes exchanging {len(animation.flights)} messages."
    return "".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" ',
            f'width="{WIDTH}" height="{HEIGHT}" role="img">',
            f"<title>{title}</title><style>{style}</style>",
            f'<rect width="{WIDTH}" height="{HEIGHT}" rx="8" fill="var(--card)"/>',
            *animation.links(),
            '<g class="moves">',
            *animation.messages(),
            "</g>",
            *animation.nodes(),
            *animation.legend(),
            "</svg>",
        ]
    )


class _State(NamedTuple):
    """What a node's box shows from the playback time `begin` on."""

    begin: Seconds
    lines: tuple[str, ...] = ()
    down: str = ""
    role: str = ""


class _Animation:
    """The playback time of each event and the position of each node."""

    def __init__(self, trace: Events, fields: Sequence[str] | None, slow: float | None) -> None:
        self.events = [event for event in trace.events if event.kind not in HIDDEN_KINDS]
        self.fields = tuple(fields) if fields is not None else default_fields(self.events)
        names = [name for name in trace.nodes if any(event.node == name for event in self.events)] or list(trace.nodes)
        self.places = {name: _on_circle(number, len(names)) for number, name in enumerate(names)}
        flights = list(messages(self.events))
        self.when = self._playback_times(slow or _default_slowdown(flights))
        self.flights = [
            (sent, end) for sent, end in flights if {base_name(end.src), base_name(end.dst)} <= self.places.keys()
        ]
        self.types = list(dict.fromkeys(end.type for _, end in self.flights))
        self.length = max(self.when.values(), default=0.0) + END_PAUSE

    def _playback_times(self, slow: float) -> dict[str, Seconds]:
        """Map each event to its playback time, which is slowed-down real time with long idle periods shortened."""
        when: dict[str, Seconds] = {}
        playback, previous_at = 0.0, self.events[0].at if self.events else 0.0
        for event in self.events:
            playback += min(max(event.at - previous_at, 0.0) * slow, MAX_IDLE)
            previous_at = event.at
            if event.kind == "deliver" and event.cause in when:
                playback = max(playback, when[event.cause] + MIN_FLIGHT)
            when[event.id] = playback
        return when

    def links(self) -> Iterator[str]:
        """Yield the links that carry a message, and mark them while a partition cuts them."""
        links = sorted({tuple(sorted(map(base_name, (end.src, end.dst)))) for _, end in self.flights})
        for a, b in links:
            (x1, y1), (x2, y2) = self.places[a], self.places[b]
            ends = f'x1="{x1:.0f}" y1="{y1:.0f}" x2="{x2:.0f}" y2="{y2:.0f}"'
            yield f'<line class="link" {ends}/>'
            for begin, end, sides in self._partitions():
                if a in sides and b in sides and sides[a] != sides[b]:
                    yield f'<line class="cut" {ends}{self._visible_between(begin, end)}</line>'

    def _partitions(self) -> Iterator[tuple[Seconds, Seconds, dict[str, str]]]:
        """Yield the start and end of each partition, and the letter of each node's side."""
        for partition in fault_intervals(self.events, kind="partition"):
            end = self.length
            if partition.end is not None:
                end = self.when[partition.end.id]
            sides = partition.begin.body["sides"]
            letters = {name: chr(65 + number % 26) for number, side in enumerate(sides) for name in side}
            yield self.when[partition.begin.id], end, letters

    def messages(self) -> Iterator[str]:
        for sent, end in self.flights:
            begin, finish = self.when[sent.id], self.when[end.id]
            start, destination = self.places[base_name(end.src)], self.places[base_name(end.dst)]
            first, last = (
                _between(start, destination, HIDDEN_FRACTION),
                _between(start, destination, 0.5 if end.kind == "drop" and not end.is_refusal else 1 - HIDDEN_FRACTION),
            )
            if end.kind == "drop":
                finish = max(finish, begin + MIN_FLIGHT)
                visibility = self._visible_between(finish, finish + LOSS_DURATION)
                yield f'<text class="lost" x="{last[0]:.0f}" y="{last[1] + 5:.0f}"{visibility}✗</text>'
            waypoints = ";".join(f"{x:.0f} {y:.0f}" for x, y in (first, first, last, last))
            times = f"0;{self._key_time(begin)};{self._key_time(finish)};1"
            yield (
                f'<circle r="6" fill="var(--t{self.types.index(end.type) % TYPES})"'
                f"{self._visible_between(begin, finish)}"
                f'<animateTransform attributeName="transform" type="translate" {self._loop} '
                f'values="{waypoints}" keyTimes="{times}"/></circle>'
            )

    def nodes(self) -> Iterator[str]:
        """Yield a group for each successive state of each node, and its side in each partition."""
        states = {name: self._states(name) for name in self.places}
        lines = [line for history in states.values() for state in history for line in state.lines]
        wanted = max(
            [72, *(text_width(line, 12) for line in lines), *(text_width(name, 14, "bold") for name in states)]
        )
        width = min(wanted + 16, self._width_limit())
        for name, (x, y) in self.places.items():
            for state, following in zip(states[name], [*states[name][1:], _State(self.length)], strict=True):
                yield f"<g{self._visible_between(state.begin, following.begin)}{_box(name, state, (x, y), width)}</g>"
            for begin, end, sides in self._partitions():
                if name in sides:
                    position = f'x="{x - width / 2 - 9:.0f}" y="{y + 2:.0f}"'
                    yield f'<text class="side" {position}{self._visible_between(begin, end)}{sides[name]}</text>'

    def _width_limit(self) -> float:
        rows = 30 + 15 * max(1, len(self.fields))
        gaps = [abs(a[0] - b[0]) for a, b in combinations(self.places.values(), 2) if abs(a[1] - b[1]) < rows]
        gaps += [2 * min(x, WIDTH - x) for x, _ in self.places.values()]
        return max(MIN_BOX_WIDTH, min([MAX_BOX_WIDTH, *(gap - 18 for gap in gaps)]))

    def _states(self, name: str) -> list[_State]:
        """Return a node's successive states."""
        states = [_State(0.0)]
        values: dict[str, str] = {}
        roles: dict[str, str] = {}
        down = ""
        for event in self.events:
            if event.node != name or event.kind not in ("change", *DOWN):
                continue
            if event.kind == "change":
                values |= values_of(event.body, self.fields)
                roles |= roles_of(event, self.fields)
            else:
                down = DOWN[event.kind]
            lines = (down,) if down else tuple(f"{field} {value}" for field, value in values.items())
            role = "" if down == "crashed" else next(filter(None, roles.values()), "")
            state = _State(self.when[event.id], lines, down, role)
            if state[1:] != states[-1][1:]:
                states.append(state)
        return [
            state
            for state, following in zip(states, [*states[1:], None], strict=True)
            if following is None or following.begin > state.begin
        ]

    def legend(self) -> Iterator[str]:
        for number, name in enumerate(self.types[:TYPES]):
            yield f'<circle cx="20" cy="{22 + 20 * number}" r="6" fill="var(--t{number})"/>'
            yield f'<text class="legend" x="32" y="{26 + 20 * number}">{escape(fit(plain(name), 130, 12))}</text>'

    @property
    def _loop(self) -> str:
        return f'dur="{self.length:.2f}s" repeatCount="indefinite"'

    def _key_time(self, when: Seconds) -> str:
        return f"{min(when / self.length, 1.0):.4f}"

    def _visible_between(self, begin: Seconds, end: Seconds) -> str:
        """Return the end of an opening tag, with an animation that shows the element only from `begin` to `end`."""
        if begin <= 0:
            values, times = "1;0", f"0;{self._key_time(end)}"
        else:
            values, times = "0;1;0", f"0;{self._key_time(begin)};{self._key_time(end)}"
        if end >= self.length:
            values, times = values.removesuffix(";0"), times.rpartition(";")[0]
        if values == "1":
            return ">"
        changes = f'{self._loop} values="{values}" keyTimes="{times}"'
        return f' opacity="{values[0]}"><animate attributeName="opacity" calcMode="discrete" {changes}/>'


def _box(name: str, state: _State, center: Point, width: float) -> str:
    """Return the markup for a node in one state, with its text shortened to fit."""
    (x, y), room = center, width - 8
    name = plain(name)
    if text_width(name, 14, "bold") > room:  # The end of a name usually distinguishes it from the others.
        name = fit(name, room - text_width(name[-2:], 14, "bold"), 14, "bold") + name[-2:]
    labels = [("name", 2, name), *(("", 18 + 15 * row, fit(line, room, 12)) for row, line in enumerate(state.lines))]
    if state.role:
        labels.append(("role", -23, fit(f"★ {state.role}", width + 16, 12, "bold")))
    if state.down:
        css_class = "down"
    elif state.role:
        css_class = "special"
    else:
        css_class = "box"
    size = f'width="{width:.0f}" height="{26 + 15 * len(state.lines)}"'
    return f'<rect class="{css_class}" x="{x - width / 2:.0f}" y="{y - 17:.0f}" {size} rx="7"/>' + "".join(
        f'<text class="{style}" x="{x:.0f}" y="{y + dy:.0f}">{escape(text)}</text>' for style, dy, text in labels
    )


def _default_slowdown(flights: Sequence[tuple[Event, Event]]) -> float:
    """Return the slowdown factor at which the median message takes one second."""
    latencies = [end.at - sent.at for sent, end in flights if end.kind == "deliver" and end.at > sent.at]
    return 1.0 / median(latencies) if latencies else 1_000.0


def _on_circle(number: int, count: int) -> Point:
    angle = 2 * pi * number / count - pi / 2
    return WIDTH / 2 + (1.3 if count <= 6 else 1.9) * RADIUS * cos(angle), HEIGHT / 2 + RADIUS * sin(angle) - 6


def _between(a: Point, b: Point, fraction: float) -> Point:
    return a[0] + fraction * (b[0] - a[0]), a[1] + fraction * (b[1] - a[1])
