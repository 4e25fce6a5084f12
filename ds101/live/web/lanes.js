// Draws the space-time diagram, in which time runs downward. It scrolls once the present reaches the bottom.

import { between, LANE_FONT } from "./pen.js";
import { DASHED, LOST_AT, progressOf, VISIBLE_FRACTION } from "./ring.js";
import { sideColor } from "./sides.js";

const PIXELS_PER_SECOND = 48; // This refers to playback time.
const MIN_SECONDS = 4; // A short diagram is compressed, so that it shows at least this much playback time.
const MAX_LABELED = 40; // Arrows are labeled only if there are at most this many.
const LANE_STYLES = {
  "": { stroke: "--lane", alpha: 0.55 },
  role: { stroke: "--t0", width: 3 },
  candidate: { stroke: "--t1", width: 3 },
  crashed: { stroke: "--bad", alpha: 0.5, dash: [1, 5] },
  paused: { stroke: "--lane", width: 7, dash: [1.5, 3.5], cap: "butt" },
};

// Returns the start and end of the visible part of an arrow, as fractions of its length. From one node's viewpoint, only
// the end near that node is visible.
function visiblePart(view, flight, progress) {
  const part = Math.min(progress, flight.lost ? LOST_AT : 1);
  if (!view.viewpoint) return [0, part];
  if (flight.from === view.viewpoint) return [0, Math.min(part, VISIBLE_FRACTION)];
  return flight.to === view.viewpoint && !flight.lost ? [1 - VISIBLE_FRACTION, part] : [0, 0];
}

export function drawLanes(view, pen) {
  const { run, time, row } = view,
    names = run.lanes?.order ?? run.names,
    { area } = pen,
    pitch = Math.min(140, (area.width - 24) / names.length),
    laneX = new Map(names.map((name, number) => [name, area.x + pitch * (number - (names.length - 1) / 2)])),
    nameWidth = Math.max(22, pitch - 4),
    top = 28,
    bottom = area.height - 10,
    scale = Math.min(PIXELS_PER_SECOND, (bottom - top) / MIN_SECONDS),
    earliest = Math.max(0, time - (bottom - top) / scale),
    at = (name, shown) => ({ x: laneX.get(name), y: top + (shown - earliest) * scale }),
    body = { ...area, y: (top + area.height) / 2 - 2, height: area.height - top + 4 };
  for (const [number, name] of names.entries()) {
    const x = laneX.get(name),
      text = pen.fit(name, LANE_FONT, nameWidth, 2),
      isSelected = name === view.selectedNode,
      isNamed = number % Math.ceil(26 / pitch) === 0; // In a crowded diagram, there is no room for every name.
    if (isSelected) pen.pill({ ...area, x, width: Math.min(pitch, 22), height: area.height - 6 }, { fill: "--node" });
    if (isNamed) pen.text(text, { x, y: 13 }, LANE_FONT, isSelected ? "--ink" : "--soft");
    pen.line([at(name, time), { x, y: bottom }], { stroke: "--edge", alpha: 0.6 });
  }
  pen.clip(body);
  for (const [number, cut] of view.viewpoint ? [] : run.cuts.entries()) {
    if (cut.row > row || cut.end <= earliest) continue;
    const sideOf = (name) => run.lanes?.sides[number][name] ?? cut.sides.findIndex((side) => side.includes(name));
    drawWalls(pen, names, sideOf, pitch, (name) => [at(name, cut.begin), at(name, Math.min(cut.end, time))]);
  }
  const taken = names.flatMap((name) => drawLane(view, pen, name, earliest, at)),
    isRoomy = pitch > 20,
    labels = [];
  const visible = run.flights.filter(
    (flight) => flight.end >= earliest && flight.sent <= row && laneX.has(flight.from) && laneX.has(flight.to),
  );
  for (const flight of visible) {
    const [first, part] = visiblePart(view, flight, progressOf(flight, time));
    if (part <= first) continue;
    const [from, to] = [first, part].map((end) =>
      between(at(flight.from, flight.begin), at(flight.to, flight.end), end),
    );
    const color = view.colorOf(flight.type);
    pen.line([from, to], { stroke: color, width: 1.1, alpha: 0.75, dash: flight.lost ? DASHED : [] });
    if (part === 1 && flight.row <= row) pen.arrowhead(from, to, isRoomy ? 7 : 5, color);
    else if (flight.lost && part === LOST_AT) pen.cross(to, isRoomy ? 3 : 2, 1.5);
    else pen.dot(to, 2.4, { fill: color });
    taken.push({ ...to, width: 10, height: 10 });
    const key = [flight.type, Math.floor(flight.begin / 2)].join(); // A burst of one type is labeled once.
    if (part > 0.5 || view.viewpoint) labels.push({ key, text: flight.type, ...between(from, to, 0.5), color });
  }
  if (view.labelsMessages && isRoomy && visible.length <= MAX_LABELED) pen.labels(labels, taken, body);
  pen.ctx.restore();
}

// Tints each lane with the color of its side, and draws a wall between neighbors on different sides.
function drawWalls(pen, names, sideOf, pitch, endsOf) {
  let previous = -1;
  for (const name of names) {
    const side = sideOf(name),
      ends = endsOf(name);
    if (side < 0) continue;
    pen.line(ends, { stroke: sideColor(side), width: pitch, alpha: 0.07, cap: "butt" });
    if (previous >= 0 && side !== previous)
      pen.line(
        ends.map(({ x, y }) => ({ x: x - pitch / 2, y })),
        { stroke: "--bad", dash: [5, 5] },
      );
    previous = side;
  }
}

// Draws a lane, which has a cross at a crash and begins again with a circle. Returns the boxes of those marks.
function drawLane({ run, time, row, viewpoint }, pen, name, earliest, at) {
  const phases = viewpoint && viewpoint !== name ? [[-1, ""]] : run.phases[name],
    marks = [];
  for (const [number, [first, look]] of phases.entries()) {
    const start = at(name, run.shown[first] ?? 0),
      end = Math.min(time, run.shown[phases[number + 1]?.[0]] ?? time);
    if (first > row || end < earliest) continue;
    pen.line([start, at(name, end)], LANE_STYLES[look]);
    if (look === "crashed") pen.cross(start, 4);
    else if (phases[number - 1]?.[1] === "crashed") pen.dot(start, 3.5, { fill: "--card", stroke: "--ink" });
    else continue;
    marks.push({ ...start, width: 10, height: 10 });
  }
  return marks;
}
