// Arranges the nodes and clients on an ellipse, in boxes that are as large as their text needs and the area allows.

const MARGIN = 18; // This leaves room for role badges and the outline of a partition.
const MAX_BOX_WIDTH = 168;
const LINE_HEIGHT = 14;
const FEW = 6; // Up to this many participants are spaced evenly, and far enough apart to show messages between them.

// Returns the names in clockwise order, with each client after the node that it contacts first.
function ringOrder({ names, tape, flights }) {
  const order = names.filter((name) => !tape.clients.includes(name));
  for (const name of tape.clients)
    order.splice(order.indexOf(flights.find((flight) => flight.from === name)?.to) + 1, 0, name);
  return order;
}

// Returns the angles of the boxes. Many boxes are spaced by their shape, since they are wider than they are tall.
function ringAngles(count, stretchX, stretchY) {
  const even = (length) => Array.from({ length }, (_, number) => (2 * Math.PI * number) / length);
  if (count <= FEW) return even(count).map((angle) => (count === 2 ? angle - Math.PI / 2 : angle));
  let total = 0;
  const samples = even(720).map((angle) => {
    total += Math.max(Math.abs(stretchX * Math.cos(angle)), Math.abs(stretchY * Math.sin(angle)));
    return [angle, total];
  });
  return even(count).map((turn) => samples.find(([, length]) => length >= (total * turn) / (2 * Math.PI))[0]);
}

function ringBoxes(count, area, width, lines) {
  const height = 26 + LINE_HEIGHT * lines,
    spanY = area.height - height - 2 * MARGIN;
  const spanX = Math.min(area.width - width - 2 * MARGIN, Math.max(280, 1.1 * spanY + width));
  const angles = ringAngles(count, spanX / (width + 10), spanY / (height + 10));
  const spread = (values, span) => {
    const low = Math.min(...values),
      range = Math.max(...values) - low;
    return values.map((value) => (range > 0.01 ? span * ((value - low) / range - 0.5) : 0));
  };
  const xs = spread(angles.map(Math.sin), spanX),
    ys = spread(angles.map(Math.cos), spanY);
  return xs.map((x, number) => ({ x: area.x + x, y: area.y - ys[number], width, height, lines }));
}

// Returns each participant's box. Crowded boxes first get narrower, and then show fewer attributes.
function layOutRing(run, pen, area) {
  const order = ringOrder(run),
    nameWidth = (name) => pen.measure(name, NAME_FONT) + 20;
  const wanted = Math.max(76, pen.measure(run.longestLine, SMALL_FONT) + 20, ...order.map(nameWidth));
  const find = () => {
    let boxes;
    for (let lines = run.mostLines; lines >= 0; lines--)
      for (let width = Math.min(wanted, MAX_BOX_WIDTH); width >= (lines ? 60 : 24); width -= 4) {
        boxes = ringBoxes(order.length, area, width, lines);
        const gap = order.length <= FEW ? 30 : lines ? 10 : 2;
        if (!boxes.some((box, number) => boxes.slice(0, number).some((other) => overlap(box, other, gap))))
          return boxes;
      }
    return boxes;
  };
  return Object.fromEntries(
    find().map((box, number) => {
      const name = order[number],
        client = { isClient: true, width: Math.min(box.width, nameWidth(name) + 8), height: 26, lines: 0 };
      return [name, run.tape.clients.includes(name) ? { ...box, ...client } : box];
    }),
  );
}
