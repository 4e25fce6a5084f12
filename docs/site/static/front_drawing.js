// Draws one moment of a run that front_election.py has recorded. Times are in simulated milliseconds.

const WIDTH = 400,
  HEIGHT = 310; // The ring's coordinate system, which is scaled to fit the page.
const NODE_RADIUS = 35;
const LOSS_MS = 1.2; // How long a lost message stays visible.
const LOST_AT = 0.6; // After this fraction of that time, it turns into a cross.
const WALL = [
  { x: 330, y: 50 },
  { x: 29, y: 235 },
]; // The line between the two sides of the partition.
const PIXELS_PER_MS = 13;

export function stateAt(run, name, time) {
  const state = run.nodes[name].findLast(({ at }) => at <= time);
  const role = state.crashed ? "crashed" : state.leader === name ? "leader" : state.stands ? "candidate" : "follower";
  return { ...state, name, role };
}

// Returns the messages that are visible at some point between two times.
export function messagesBetween(run, start, end) {
  return run.messages
    .map(([type, from, to, sent, ended, lost]) => ({
      type,
      from,
      to,
      sent,
      lost,
      ended: lost ? sent + LOSS_MS : ended,
    }))
    .filter(({ sent, ended }) => sent <= end && ended > start);
}

function shape(tag, className, attributes, text = "") {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries({ ...attributes, class: className })) element.setAttribute(name, value);
  element.textContent = text;
  return element;
}

const line = (className, a, b) => shape("line", className, { x1: a.x, y1: a.y, x2: b.x, y2: b.y });
const between = (a, b, part) => ({ x: a.x + part * (b.x - a.x), y: a.y + part * (b.y - a.y) });
const cross = ({ x, y }, r) =>
  shape("path", "cross", { d: `M${x - r} ${y - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}` });

// The nodes as buttons in a circle, with the highest one at the top, and the messages between them.
export class Ring {
  constructor(parent, names, onClick) {
    this.svg = parent.appendChild(shape("svg", "", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, "aria-hidden": true }));
    this.places = {};
    this.buttons = {};
    for (const [index, name] of names.entries()) {
      const angle = (2 * Math.PI * (index + 1)) / names.length;
      const place = { x: WIDTH / 2 + 138 * Math.sin(angle), y: 166 - 115 * Math.cos(angle) };
      const button = Object.assign(document.createElement("button"), { type: "button", onclick: () => onClick(name) });
      button.append(name, document.createElement("small"));
      Object.assign(button.style, { left: `${(100 * place.x) / WIDTH}%`, top: `${(100 * place.y) / HEIGHT}%` });
      this.places[name] = place;
      this.buttons[name] = parent.appendChild(button);
    }
  }

  // `pending` lists the nodes whose crash or restart Python has yet to run. With `still`, messages do not move.
  draw(run, time, { states, isSplit, pending, still }) {
    this.isSplit = isSplit;
    const shapes = isSplit ? [line("wall", ...WALL)] : [];
    for (const [index, a] of states.entries()) {
      for (const b of states.slice(index + 1)) {
        const isDown = a.crashed || b.crashed || this.crossing(a.name, b.name);
        shapes.push(line(isDown ? "link down" : "link", this.places[a.name], this.places[b.name]));
      }
      if (a.timer !== null) shapes.push(this.timeout(a.name, (time - a.timer) / run.timeout));
      this.label(a, pending.includes(a.name));
    }
    for (const message of messagesBetween(run, time, time))
      shapes.push(...this.message(message, still ? 0.7 : (time - message.sent) / (message.ended - message.sent)));
    this.svg.replaceChildren(...shapes);
  }

  // Returns the fraction of a link that lies before the partition, or undefined if the link is not cut.
  crossing(from, to) {
    const [p, q] = WALL;
    const [a, b] = [this.places[from], this.places[to]].map(
      ({ x, y }) => (q.x - p.x) * (y - p.y) - (q.y - p.y) * (x - p.x),
    );
    return this.isSplit && a * b < 0 ? a / (a - b) : undefined;
  }

  label({ name, role, leader }, isPending) {
    const button = this.buttons[name];
    let text = role !== "follower" ? role : leader ? `follows ${leader}` : "waiting";
    if (isPending) text = role === "crashed" ? "restarting" : "crashing";
    button.className = `election-node ${role}${isPending ? " pending" : ""}`;
    if (button.lastChild.textContent === text) return;
    button.lastChild.textContent = text;
    button.setAttribute("aria-label", `${(role === "crashed") !== isPending ? "Restart" : "Crash"} ${name} (${text})`);
  }

  timeout(name, elapsed) {
    const { x, y } = this.places[name];
    return shape("circle", "timeout", {
      r: NODE_RADIUS + 4,
      pathLength: 1,
      "stroke-dasharray": `${elapsed} 1`,
      transform: `translate(${x} ${y}) rotate(-90)`,
    });
  }

  message({ type, from, to, lost }, progress) {
    const a = this.places[from],
      b = this.places[to];
    const hidden = NODE_RADIUS / Math.hypot(b.x - a.x, b.y - a.y);
    const end = lost ? (this.crossing(from, to) ?? 0.9 - hidden) : 1 - hidden;
    const at = (part) => between(a, b, hidden + ((end - hidden) * Math.max(0, part)) / (lost ? LOST_AT : 1));
    if (lost && progress > LOST_AT) return [cross(at(LOST_AT), 5)];
    const { x, y } = at(progress);
    return [
      line(`trail ${type}`, at(progress - 0.16), { x, y }),
      shape("circle", `dot ${type}`, { cx: x, cy: y, r: 5.5 }),
    ];
  }
}

// Draws a space-time diagram in which time runs to the right, and the present is at the right edge.
export function drawLanes(svg, run, time, width) {
  const names = Object.keys(run.nodes).reverse();
  const left = 38,
    right = width - 16,
    start = time - (right - left) / PIXELS_PER_MS;
  const point = (name, at) => ({ x: right - (time - at) * PIXELS_PER_MS, y: 16 + 16 * names.indexOf(name) });
  const shapes = [];
  for (const name of names) {
    shapes.push(shape("text", "", { x: 16, y: point(name, time).y + 3 }, name));
    let end = time;
    const changes = run.nodes[name].map(({ at }) => at).filter((at) => start < at && at <= time);
    const roleAt = (at) => stateAt(run, name, Math.max(0, at)).role;
    const begins = [start, ...changes].filter((at, index, all) => !index || roleAt(at) !== roleAt(all[index - 1]));
    for (const begin of begins.reverse()) {
      shapes.push(line(`lane ${roleAt(begin)}`, point(name, begin), point(name, end)));
      if (roleAt(begin) === "crashed" && begin > start) shapes.push(cross(point(name, begin), 4));
      end = begin;
    }
  }
  for (const { type, from, to, sent, ended, lost } of messagesBetween(run, start, time)) {
    if (sent < start) continue;
    const progress = Math.min(lost ? LOST_AT : 1, (time - sent) / (ended - sent));
    const tip = between(point(from, sent), point(to, ended), progress);
    shapes.push(line(`arrow ${lost ? "lost" : type}`, point(from, sent), tip));
    if (!lost) shapes.push(shape("circle", type, { cx: tip.x, cy: tip.y, r: 1.8, fill: "currentColor" }));
  }
  svg.replaceChildren(...shapes);
}
