// Draws the ring: the nodes, the links that they have used, the sides of a partition, and the messages in flight.

const MAX_LABELS = 24; // Messages are labeled only if at most this many are in flight.
const VISIBLE_FRACTION = 0.25; // The part of a message's path that the sender or the receiver can see.
const LOST_AT = 0.6; // The part of its path that a lost message covers.
const LINK_FADE = 6; // An idle link fades over this many seconds of playback.

// Returns whether a message is visible from the current viewpoint. A node sees only what it sends and receives.
function isVisible(view, flight, progress) {
  if (!view.viewpoint) return true;
  return (
    (flight.from === view.viewpoint && progress < VISIBLE_FRACTION) ||
    (flight.to === view.viewpoint && !flight.lost && progress > 1 - VISIBLE_FRACTION)
  );
}

// Returns the point just outside a box on the way to another. A message to oneself passes along the bottom edge.
function exitPoint(box, toward, sign) {
  if (box === toward) return { x: box.x + sign * 16, y: box.y + box.height / 2 + 7 };
  const part = (size, distance) => (size / 2 + 7) / Math.abs(distance);
  return between(box, toward, Math.min(0.5, part(box.width, toward.x - box.x), part(box.height, toward.y - box.y)));
}

function drawRing(view, pen, area) {
  const { run, time, positions } = view,
    sides = view.viewpoint ? [] : run.sidesAt(time);
  for (const [side, names] of sides.entries())
    drawSide(
      pen,
      names.map((name) => positions[name]),
      sideColor(side),
    );
  drawLinks(view, pen);
  const taken = Object.keys(positions).flatMap((name) =>
    drawNode(
      view,
      pen,
      name,
      sides.findIndex((names) => names.includes(name)),
    ),
  );
  const labels = [];
  for (const flight of run.inFlightAt(time)) {
    const from = positions[flight.from],
      to = positions[flight.to];
    const progress = view.reducedMotion.matches ? 0.8 : (time - flight.begin) / (flight.end - flight.begin);
    if (!from || !to || !isVisible(view, flight, progress)) continue;
    const start = exitPoint(from, to, -1),
      color = view.colorOf(flight.type);
    const point = between(start, exitPoint(to, from, 1), flight.lost ? Math.min(progress, LOST_AT) : progress);
    const distance = Math.hypot(point.x - start.x, point.y - start.y);
    Object.assign(flight, point);
    const tail = view.reducedMotion.matches || distance < 22 ? start : between(point, start, 22 / distance);
    pen.line([tail, point], { stroke: color, width: 3, alpha: 0.35 });
    if (flight.lost && progress > LOST_AT) pen.cross(point, 5.5);
    else pen.dot(point, 6, { fill: color, stroke: "--card" });
    taken.push({ ...point, width: 12, height: 12 });
    labels.push({ key: [flight.type, flight.from].join(), text: flight.type, ...point, color });
  }
  if (labels.length <= MAX_LABELS) pen.labels(labels, taken, area);
}

function drawLinks(view, pen) {
  const { run, time, positions, viewpoint } = view;
  view.links = run.linksAt(time).filter(([a, b]) => positions[a] && positions[b] && [a, b, ""].includes(viewpoint));
  for (const [a, b, lastUsed] of view.links) {
    const ends = [positions[a], positions[b]];
    const isCut = !viewpoint && (run.isCut(a, b, time) || run.isCut(b, a, time)),
      alpha = Math.max(0.25, 0.9 - Math.max(0, time - lastUsed) / LINK_FADE);
    pen.line(ends, { stroke: isCut ? "--bad" : "--lane", dash: isCut ? [2, 6] : [], alpha });
  }
}

// Draws one side of a partition as the convex hull of its boxes. In each direction, the hull touches the farthest box.
function drawSide(pen, boxes, color) {
  const hull = Array.from({ length: 72 }, (_, step) => {
    const dx = Math.cos(((step + 0.5) * Math.PI) / 36),
      dy = Math.sin(((step + 0.5) * Math.PI) / 36);
    return boxes
      .map(({ x, y, width, height }) => ({
        x: x + Math.sign(dx) * (width / 2 - 4) + 15 * dx,
        y: y + Math.sign(dy) * (height / 2 - 4) + 15 * dy,
      }))
      .reduce((a, b) => ((a.x - b.x) * dx + (a.y - b.y) * dy > 0 ? a : b));
  });
  pen.line(hull, { fill: color, alpha: 0.09 });
  pen.line([...hull, hull[0]], { stroke: color, dash: [6, 4], width: 1.2 });
}

// Formats an attribute for a box. If it is too long, the name gives up room first, and then the value.
function attributeLine(pen, [field, value], room) {
  const name = pen.fit(field, SMALL_FONT, Math.max(0.4 * room, room - pen.measure(` ${value}`, SMALL_FONT)));
  return pen.fit(`${name} ${value}`, SMALL_FONT, room, 2);
}

// Draws a node, and returns the boxes that it covers.
function drawNode({ run, time, positions, viewpoint }, pen, name, side) {
  const box = positions[name],
    { x, y, width, height, isClient } = box,
    top = y - height / 2,
    room = width - 8;
  const isHidden = viewpoint && viewpoint !== name,
    condition = isHidden ? "" : run.conditionOf(name, time),
    role = isHidden ? "" : run.roleOf(name, time),
    isCrashed = condition === "crashed";
  const values = Object.entries(run.valuesOf(name, time)).map((entry) => attributeLine(pen, entry, room));
  const lines = (isHidden ? ["?"] : condition ? [condition] : values).slice(0, box.lines);
  pen.box(box, isClient ? 13 : 8, {
    fill: isCrashed ? "--wall" : role ? "--glow" : isClient || isHidden || condition ? "--card" : "--node",
    stroke: isCrashed ? "--bad" : role ? "--role" : "--lane",
    width: role ? 2.6 : 1.2,
    dash: isClient || condition ? [4, 3] : [],
  });
  const first = y - (LINE_HEIGHT * lines.length) / 2 + (role ? 2 : 0);
  pen.text(pen.fit(name, NAME_FONT, room, 2), { x, y: first }, NAME_FONT, condition ? "--soft" : "--ink");
  for (const [number, line] of lines.entries())
    pen.text(line, { x, y: first + 1 + LINE_HEIGHT * (number + 1) }, SMALL_FONT, isCrashed ? "--bad" : "--soft");
  const covered = [box];
  if (role) covered.push(pen.tag(pen.fit(`★ ${role}`, TAG_FONT, room - 4), { x, y: top - 2 }, "--role"));
  if (isCrashed) pen.cross({ x: x + width / 2 - 2, y: top + 2 }, 4.5);
  if (side >= 0) covered.push(pen.tag(sideName(side), { x: x - width / 2 - 4, y }, sideColor(side)));
  return covered;
}
