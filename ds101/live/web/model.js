// Decodes a tape into messages in flight, node states and partitions. Nothing in this file draws.

const MAX_IDLE = 0.8; // The longest that an idle period lasts, in seconds of playback.
const MIN_FLIGHT = 0.25; // The shortest that a message is visible, even if it arrives instantly.
const LOSS_DURATION = 0.6; // The shortest that a lost message is visible.
const STEPS = new Set([
  "start",
  "deliver",
  "drop",
  "fire",
  "crash",
  "restart",
  "pause",
  "resume",
  "partition",
  "heal",
  "link",
  "invoke",
  "ok",
  "fail",
  "info",
  "error",
]);
const CONDITIONS = { start: "", restart: "", crash: "crashed", error: "crashed", pause: "paused", resume: "" };

const STRING_COLUMNS = ["kind", "node", "src", "dst", "type", "text"];

class Run {
  // `types` lists the message types that already have colors.
  constructor(tape, types = []) {
    this.tape = {};
    this.count = 0;
    for (const name of [...STRING_COLUMNS, "at", "cause", "steps", "changes"]) this[name] = [];
    this.types = [...types];
    this.air = []; // In a live run, the messages in flight, each as [send row, arrival time, ID].
    this.next = null; // In a live run, the time of the next event.
    this.add(tape);
    this.setSpeed(tape.slow || this.defaultSlowdown());
  }

  // Appends rows and updates the metadata of the run.
  add(tape) {
    const { cols, tables, values } = tape;
    this.tape = { ...this.tape, ...tape };
    this.names = tape.nodes;
    let at = this.count ? Math.round(1e6 * this.at[this.count - 1]) : 0;
    cols.at.forEach((after, index) => {
      const row = this.count++;
      at += after;
      this.at.push(at / 1e6);
      this.cause.push(cols.cause[index] ? row - cols.cause[index] : -1);
      for (const name of STRING_COLUMNS) this[name].push(tables[name][cols[name][index]]);
      if (STEPS.has(this.kind[row])) this.steps.push(row);
    });
    if (!tape.valuesSince) this.changes = [];
    let changeRow = 0;
    for (const [distance, ...change] of values) {
      changeRow += distance;
      this.changes.push([changeRow, ...change]);
    }
    this.types.push(...tables.type.filter((type) => type && !this.types.includes(type)));
  }

  // Returns the power of ten by which to slow down the run so that the median message takes about a second.
  defaultSlowdown() {
    const latencies = [];
    for (let row = 0; row < this.count; row++) {
      const sent = this.cause[row];
      if (this.kind[row] === "deliver" && sent >= 0) latencies.push(this.at[row] - this.at[sent]);
    }
    const median = latencies.sort((a, b) => a - b)[latencies.length >> 1] || 0.001;
    return Math.min(100000, Math.max(1, 10 ** Math.round(Math.log10(1 / Math.max(median, 1e-6)))));
  }

  // Computes the playback time of each row (`shown`), which is slowed-down real time with idle periods shortened.
  setSpeed(slow) {
    this.slow = slow;
    this.shown = [];
    for (let row = 0, shown = 0; row < this.count; row++) {
      const gap = row ? this.at[row] - this.at[row - 1] : 0;
      shown += this.tape.timed ? Math.min(Math.max(gap, 0) * slow, MAX_IDLE) : row ? 0.5 : 0;
      const sent = this.cause[row];
      if (this.kind[row] === "deliver" && sent >= 0) shown = Math.max(shown, this.shown[sent] + MIN_FLIGHT);
      this.shown.push(shown);
    }
    this.length = (this.shown[this.count - 1] || 0) + 0.5;
    this.lookAhead();
    this.findFlights();
    this.findStates();
  }

  // Computes the playback times of pending events. For now, a live run ends at its next event.
  lookAhead() {
    const times = [...this.air.map((message) => message[1]), ...(this.next === null ? [] : [this.next])];
    let shown = this.shown[this.count - 1] || 0,
      at = this.at[this.count - 1] || 0;
    this.due = new Map();
    for (const when of times.sort((a, b) => a - b)) {
      shown += Math.min(Math.max(when - at, 0) * this.slow, MAX_IDLE);
      at = when;
      this.due.set(at, shown);
    }
    if (this.next !== null) this.length = this.due.get(this.next);
  }

  findFlights() {
    this.flights = this.air.map(([sent, when, name]) => ({
      row: sent,
      name,
      lost: false,
      from: this.src[sent],
      to: this.dst[sent],
      type: this.type[sent],
      begin: this.shown[sent],
      end: Math.max(this.due.get(when), this.shown[sent] + MIN_FLIGHT),
    }));
    for (let row = 0; row < this.count; row++) {
      const sent = this.cause[row],
        lost = this.kind[row] === "drop";
      if ((lost || this.kind[row] === "deliver") && sent >= 0 && this.kind[sent] === "send")
        this.flights.push({
          row,
          sent,
          lost,
          from: this.src[row],
          to: this.dst[row],
          type: this.type[row],
          begin: this.shown[sent],
          end: Math.max(this.shown[row], this.shown[sent] + (lost ? LOSS_DURATION : MIN_FLIGHT)),
        });
    }
    this.longest = this.flights.reduce((longest, flight) => Math.max(longest, flight.end - flight.begin), 0);
  }

  findStates() {
    this.conditions = {};
    this.values = {};
    this.phases = {}; // The stretches of each lane, as [start, condition or "role"].
    this.longestLine = "";
    this.mostLines = 1;
    this.cuts = this.tape.cuts.map(([row, healed, sides, oneWay]) => ({
      row,
      sides,
      oneWay,
      begin: this.shown[row],
      end: healed < 0 ? Infinity : this.shown[healed],
    }));
    for (const name of this.names) {
      this.conditions[name] = [];
      this.values[name] = [];
    }
    for (let row = 0; row < this.count; row++) {
      const kind = this.kind[row],
        node = this.node[row];
      if (kind in CONDITIONS && this.conditions[node]) this.conditions[node].push([this.shown[row], CONDITIONS[kind]]);
    }
    for (const [row, changed, changedRoles] of this.changes) {
      const history = this.values[this.node[row]];
      if (!history) continue;
      const [, before, roles] = history.at(-1) || [],
        values = { ...before, ...changed };
      const kept = Object.entries(roles || {}).filter(([field]) => !(field in changed));
      history.push([this.shown[row], values, { ...Object.fromEntries(kept), ...changedRoles }]);
      this.mostLines = Math.max(this.mostLines, Object.keys(values).length);
      for (const line of Object.entries(changed).map((entry) => entry.join(" ")))
        if (line.length > this.longestLine.length) this.longestLine = line;
    }
    for (const name of this.names) {
      const times = [0, ...[...this.conditions[name], ...this.values[name]].map(([shown]) => shown)];
      this.phases[name] = times
        .sort((a, b) => a - b)
        .map((time) => [time, this.conditionOf(name, time) || (this.roleOf(name, time) && "role")])
        .filter(([, phase], number, all) => phase !== all[number - 1]?.[1]);
    }
  }

  // Returns the last row at or before a playback time, or -1 if there is none.
  rowAt(time) {
    return latest(this.shown, time, (shown) => shown);
  }

  conditionOf(node, time) {
    return entryAt(this.conditions[node], time)[1] || "";
  }

  valuesOf(node, time) {
    return entryAt(this.values[node], time)[1] || {};
  }

  // Returns the special role that a node believes it has, such as "leader". A crashed node has none.
  roleOf(node, time) {
    const roles = Object.values(entryAt(this.values[node], time)[2] || {});
    return (this.conditionOf(node, time) !== "crashed" && roles.find(Boolean)) || "";
  }

  // Returns the links that have carried a message or were cut individually, each as [node, node, time of last use].
  linksAt(time) {
    const links = new Map(),
      add = (ends, used) => {
        const key = ends.sort().join();
        if (!(links.get(key)?.[2] > used)) links.set(key, [...ends, used]);
      };
    for (const { from, to, begin, end } of this.flights) if (begin <= time && from !== to) add([from, to], end);
    for (const { sides } of this.cutsAt(time)) if (sides.flat().length === 2) add(sides.flat(), time);
    return [...links.values()];
  }

  cutsAt(time) {
    return this.cuts.filter(({ begin, end }) => begin <= time && time < end);
  }

  // Returns the groups of participants that are on the same side of every current partition.
  sidesAt(time) {
    const cuts = this.cutsAt(time),
      groups = {};
    for (const name of this.names) {
      const key = cuts.map(({ sides }) => sides.findIndex((side) => side.includes(name)));
      if (key.some((side) => side >= 0)) groups[key] = [...(groups[key] || []), name];
    }
    return Object.values(groups);
  }

  inFlightAt(time) {
    return this.flights.filter((flight) => flight.begin <= time && time < flight.end);
  }

  isCut(a, b, time) {
    return this.cutsAt(time).some(({ sides, oneWay }) => {
      const [from, to] = [a, b].map((name) => sides.findIndex((side) => side.includes(name)));
      return from >= 0 && to >= 0 && (oneWay ? from < to : from !== to);
    });
  }

  describeNode(name, time) {
    const condition = this.conditionOf(name, time),
      role = this.roleOf(name, time);
    const values = condition === "crashed" ? [] : Object.entries(this.valuesOf(name, time));
    const parts = [name, condition || "running", ...values.map((entry) => entry.join(" ")), role && `role: ${role}`];
    return parts.filter(Boolean).join(", ");
  }

  // Describes a step for the status line and for screen readers.
  describe(row) {
    if (row < 0) return "Nothing has happened yet.";
    const type = this.type[row],
      text = this.text[row] ? ` (${this.text[row]})` : "";
    const at = this.tape.timed ? `${(1000 * this.at[row]).toPrecision(4)} ms: ` : "";
    const descriptions = {
      deliver: `${this.dst[row]} receives ${type}${text} from ${this.src[row]}`,
      drop: `${type} from ${this.src[row]} to ${this.dst[row]} is lost`,
      fire: `${this.node[row]}: ${type} fires`,
      invoke: `${this.node[row]} calls ${type}${text}`,
      ok: `${this.node[row]} gets a reply: ${type}${text}`,
      fail: `${this.node[row]}: the call failed and had no effect`,
      info: `${this.node[row]}: the outcome of the call is unknown`,
      partition: `partition: ${(this.cuts.find((cut) => cut.row === row) || { sides: [] }).sides.map((side) => side.join(" ")).join(" | ")}`,
      heal: "a fault has ended",
      start: `${this.node[row]} starts${text}`,
      crash: `${this.node[row]} crashes${text}`,
      restart: `${this.node[row]} restarts${text}`,
      pause: `${this.node[row]} is paused${text}`,
      resume: `${this.node[row]} resumes${text}`,
      error: `${this.node[row]} raises an error${text}`,
    };
    return at + (descriptions[this.kind[row]] || `${this.node[row]} ${this.kind[row]}${text}`);
  }
}

// Returns the last entry of a history at or before a time, or an empty entry.
function entryAt(history = [], time) {
  return history[latest(history, time, (entry) => entry[0])] || [];
}

// Returns the index of the last item at or before a time, or -1 if there is none.
function latest(items, time, when) {
  let low = 0,
    high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (when(items[middle]) <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
