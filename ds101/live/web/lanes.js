// Draws the space-time diagram, in which time runs downward.

const PIXELS_PER_SECOND = 48; // This refers to playback time.
const MAX_LABELED = 40; // Arrows are labeled only if there are at most this many.
const LANE_STYLES = {
  "": { stroke: "--lane" },
  paused: { stroke: "--lane", width: 7, dash: [1.5, 3.5] },
  role: { stroke: "--role", width: 4 },
};

// Returns the start and end of the visible part of an arrow, as fractions of its length. From one node's viewpoint, only
// the end near that node is visible.
function visiblePart(view, flight, progress) {
  const part = Math.min(progress, flight.lost ? LOST_AT : 1);
  if (!view.viewpoint) return [0, part];
  if (flight.from === view.viewpoint) return [0, Math.min(part, VISIBLE_FRACTION)];
  return flight.to === view.viewpoint && !flight.lost ? [1 - VISIBLE_FRACTION, part] : [0, 0];
}

function drawLanes(view, pen, area) {
  const { run, time } = view,
    { names } = run,
    left = area.x - area.width / 2,
    head = area.y - area.height / 2;
  const pitch = area.width / (names.length + 0.8);
  const laneX = new Map(names.map((name, number) => [name, left + pitch * (number + 0.9)]));
  // Names that do not fit side by side alternate between two rows.
  const rows = names.length > 1 && names.some((name) => pen.measure(name, "600 11px") > pitch - 4) ? 2 : 1;
  const top = head + 14 + 14 * rows,
    now = head + area.height - 26,
    earliest = time - (now - top) / PIXELS_PER_SECOND;
  const at = (name, shown) => ({ x: laneX.get(name), y: now - (time - shown) * PIXELS_PER_SECOND });
  const body = { ...area, y: (top + now + 8) / 2, height: now + 8 - top };
  pen.box(area, 0, { fill: "--band", alpha: 0.6 });
  for (const [number, name] of names.entries()) {
    const point = { x: laneX.get(name), y: head + 14 + 14 * (number % rows) };
    pen.text(pen.fit(name, "600 11px", (rows > 1 ? 1.8 : 1) * pitch - 4, 2), point, "600 11px", "--ink");
  }
  pen.line(
    [left, left + area.width].map((x) => ({ x, y: now })),
    { stroke: "--lane", width: 1, dash: [4, 4] },
  );
  const clock = run.tape.timed ? `: ${(1000 * (run.at[run.rowAt(time)] || 0)).toFixed(2)} ms` : "";
  pen.text(`now${clock}`, { x: area.x, y: now + 15 }, SMALL_FONT, "--soft");
  pen.ctx.save();
  pen.box(body, 0, {});
  pen.ctx.clip();
  for (const { begin, end, sides } of view.viewpoint ? [] : run.cuts)
    if (begin <= time && end > earliest)
      drawWalls(pen, names, sides, pitch, (name) =>
        [Math.max(begin, earliest), Math.min(end, time)].map((shown) => at(name, shown)),
      );
  const taken = names.flatMap((name) => drawLane(view, pen, name, earliest, at));
  const visible = run.flights.filter(
    (flight) => flight.end >= earliest && flight.begin <= time && laneX.has(flight.from) && laneX.has(flight.to),
  );
  const labels = [];
  for (const flight of visible) {
    const [first, part] = visiblePart(view, flight, (time - flight.begin) / (flight.end - flight.begin));
    if (part <= first) continue;
    const [from, to] = [first, part].map((end) =>
      between(at(flight.from, flight.begin), at(flight.to, flight.end), end),
    );
    const color = view.colorOf(flight.type);
    pen.line([from, to], { stroke: color, dash: flight.lost ? [4, 3] : [] });
    if (part === 1) pen.arrowhead(from, to, color);
    else if (flight.lost && part === LOST_AT) pen.cross(to, 4);
    else pen.dot(to, 3, { fill: color });
    taken.push({ ...to, width: 10, height: 10 });
    const key = [flight.type, flight.from, flight.begin.toFixed(1)].join();
    if (part > 0.5 || view.viewpoint) labels.push({ key, text: flight.type, ...between(from, to, 0.5), color });
  }
  if (visible.length <= MAX_LABELED) pen.labels(labels, taken, body);
  pen.ctx.restore();
}

// Tints each lane with the color of its side, and draws a wall between neighbors on different sides.
function drawWalls(pen, names, sides, pitch, endsOf) {
  let previous = -1;
  for (const name of names) {
    const side = sides.findIndex((members) => members.includes(name)),
      ends = endsOf(name);
    if (side < 0) continue;
    pen.line(ends, { stroke: sideColor(side), width: pitch, alpha: 0.1 });
    if (previous >= 0 && side !== previous)
      pen.line(
        ends.map(({ x, y }) => ({ x: x - pitch / 2, y })),
        { stroke: "--bad", width: 3, dash: [6, 3] },
      );
    previous = side;
  }
}

// Draws a lane, which ends in a bar at a crash and begins again with a circle. Returns the boxes of those marks.
function drawLane({ run, time, viewpoint }, pen, name, earliest, at) {
  const phases = viewpoint && viewpoint !== name ? [[0, ""]] : run.phases[name],
    marks = [];
  for (const [number, [begin, phase]] of phases.entries()) {
    const end = Math.min(time, phases[number + 1]?.[0] ?? time);
    if (begin > time || end < earliest) continue;
    const start = at(name, begin),
      mark = { ...start, width: 16, height: 4 };
    if (phase === "crashed") pen.box(mark, 1, { fill: "--bad" });
    else pen.line([at(name, Math.max(begin, earliest)), at(name, end)], LANE_STYLES[phase]);
    const begins = phase !== "crashed" && (!number || phases[number - 1][1] === "crashed");
    if (begins) pen.dot(start, 4, { fill: "--card", stroke: "--ink" });
    if (begins || phase === "crashed") marks.push(mark);
  }
  return marks;
}
