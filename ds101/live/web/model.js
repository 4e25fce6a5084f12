// Decodes a tape into messages in flight, node states and partitions. Nothing in this file draws.

const MAX_IDLE = 0.8; // The longest that an idle period lasts, in seconds of playback.
const MIN_FLIGHT = 0.25; // The shortest that a message is visible, even if it arrives instantly.
const LOSS_DURATION = 0.6; // The shortest that a lost message is visible.
const CAPTION_HOLD = 2; // How long playback rests at the end of a step that has a caption.
const OPENING_TIME = 7; // By this playback time, the space-time diagram has filled up.
const ARRIVALS = new Set(["deliver", "refuse"]);
const STEPS = new Set([
  "start",
  "deliver",
  "drop",
  "refuse",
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

export class Run {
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
    this.lanes = tape.lanes;
    let at = this.count ? Math.round(1e6 * this.at[this.count - 1]) : 0;
    cols.at.forEach((after, index) => {
      const row = this.count++;
      at += after;
      this.at.push(at / 1e6);
      this.cause.push(cols.cause[index] ? row - cols.cause[index] : -1);
      for (const name of STRING_COLUMNS) this[name].push(tables[name][cols[name][index]]);
      if (STEPS.has(this.kind[row])) this.steps.push(row);
      if (this.kind[row] === "send" && !this.types.includes(this.type[row])) this.types.push(this.type[row]);
    });
    if (!tape.valuesSince) this.changes = [];
    let changeRow = 0;
    for (const [distance, ...change] of values) {
      changeRow += distance;
      this.changes.push([changeRow, ...change]);
    }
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
    const held = new Set(this.tape.logs?.captions.map(([row]) => row + 1));
    for (let row = 0, shown = 0; row < this.count; row++) {
      const gap = row ? this.at[row] - this.at[row - 1] : 0;
      shown += this.tape.timed ? Math.min(Math.max(gap, 0) * slow, MAX_IDLE) : row ? 0.5 : 0;
      if (held.has(row)) shown += CAPTION_HOLD;
      const sent = this.cause[row];
      if (ARRIVALS.has(this.kind[row]) && sent >= 0) shown = Math.max(shown, this.shown[sent] + MIN_FLIGHT);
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
      row: Infinity,
      sent,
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
      if ((lost || ARRIVALS.has(this.kind[row])) && sent >= 0 && this.kind[sent] === "send")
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
    this.flightTypes = new Set(this.flights.map((flight) => flight.type));
    this.hasLosses = this.flights.some((flight) => flight.lost);
    this.links = new Map(this.flights.map(({ from, to }) => linkEntry([from, to])));
  }

  findStates() {
    this.conditions = {};
    this.values = {};
    this.timeouts = {};
    this.phases = {}; // The stretches of each lane, as [first row, look].
    this.longestLine = "crashed";
    this.mostLines = 1;
    this.cuts = this.tape.cuts.map(([row, healed, sides, oneWay]) => ({
      row,
      healed: healed < 0 ? Infinity : healed,
      sides,
      oneWay,
      begin: this.shown[row],
      end: healed < 0 ? Infinity : this.shown[healed],
    }));
    for (const name of this.names) {
      this.conditions[name] = [];
      this.values[name] = [];
      this.timeouts[name] = [];
    }
    for (let row = 0; row < this.count; row++) {
      const kind = this.kind[row],
        node = this.node[row];
      if (kind in CONDITIONS && this.conditions[node]) this.conditions[node].push([row, CONDITIONS[kind]]);
    }
    for (const [row, changed, changedRoles] of this.changes) {
      const history = this.values[this.node[row]];
      if (!history) continue;
      const [, before, roles] = history.at(-1) || [],
        values = { ...before, ...changed };
      const kept = Object.entries(roles || {}).filter(([field]) => !(field in changed));
      history.push([row, values, { ...Object.fromEntries(kept), ...changedRoles }]);
      this.mostLines = Math.max(this.mostLines, Object.keys(values).length);
      for (const line of Object.entries(changed).map(([field, value]) => `${attributeName(field)} ${value}`.trim()))
        if (line.length > this.longestLine.length) this.longestLine = line;
    }
    let timeoutRow = 0;
    for (const [index, distance] of this.tape.timeout?.distances.entries() ?? []) {
      timeoutRow += distance;
      this.timeouts[this.node[timeoutRow]]?.push([timeoutRow, this.tape.timeout.running[index]]);
    }
    for (const name of this.names)
      this.phases[name] = [-1, ...[...this.conditions[name], ...this.values[name]].map(([row]) => row)]
        .sort((a, b) => a - b)
        .map((row) => [row, this.lookOf(name, row)])
        .filter(([, look], number, all) => look !== all[number - 1]?.[1]);
  }

  // Returns an early playback time at which a message is halfway, or the end if the run has no messages.
  openingTime() {
    const halfway = this.flights.map(({ begin, end }) => (begin + end) / 2).sort((a, b) => a - b);
    return halfway.findLast((time) => time <= OPENING_TIME) ?? halfway[0] ?? this.length;
  }

  // Returns the last row at or before a playback time, or -1 if there is none.
  rowAt(time) {
    return latest(this.shown, time, (shown) => shown);
  }

  // Returns the time in the run that corresponds to a playback time.
  clockAt(time) {
    const row = this.rowAt(time),
      at = this.at[row] ?? 0,
      begin = this.shown[row] ?? 0,
      end = this.shown[row + 1] ?? this.length;
    return at + ((this.at[row + 1] ?? this.next ?? at) - at) * (Math.min(1, (time - begin) / (end - begin)) || 0);
  }

  conditionOf(node, row) {
    return entryAt(this.conditions[node], row)[1] || "";
  }

  valuesOf(node, row) {
    return entryAt(this.values[node], row)[1] || {};
  }

  // Returns the special role that a node believes it has, such as "leader". A crashed node has none.
  roleOf(node, row) {
    const roles = Object.values(entryAt(this.values[node], row)[2] || {});
    return (this.conditionOf(node, row) !== "crashed" && roles.find(Boolean)) || "";
  }

  // Returns what sets a node apart in the picture: "crashed", "paused", "role", "candidate" or nothing.
  lookOf(node, row) {
    const isCandidate = Object.values(this.valuesOf(node, row)).some((value) => value.toLowerCase() === "candidate");
    return this.conditionOf(node, row) || (this.roleOf(node, row) ? "role" : isCandidate ? "candidate" : "");
  }

  // Returns the fraction of a node's timeout that has elapsed, or 0 if it is not running.
  timeoutOf(node, time, row) {
    const [set, isRunning] = entryAt(this.timeouts[node], row);
    return isRunning ? Math.min(1, (this.clockAt(time) - this.at[set]) / this.tape.timeout.seconds) : 0;
  }

  // Returns the links that carry a message in this run or are cut individually, each as [node, node].
  linksAt(row) {
    const cut = this.cutsAt(row).map(({ sides }) => linkEntry(sides.flat()));
    return [...new Map([...this.links, ...cut]).values()].filter((ends) => ends.length === 2 && ends[0] !== ends[1]);
  }

  cutsAt(row) {
    return this.cuts.filter((cut) => cut.row <= row && row < cut.healed);
  }

  // Returns the groups of participants that are on the same side of every current partition.
  sidesAt(row) {
    const cuts = this.cutsAt(row),
      groups = {};
    for (const name of this.names) {
      const key = cuts.map(({ sides }) => sides.findIndex((side) => side.includes(name)));
      if (key.some((side) => side >= 0)) groups[key] = [...(groups[key] || []), name];
    }
    return Object.values(groups);
  }

  // A lost message stays visible for a moment after its row.
  inFlightAt(time, row) {
    return this.flights.filter((flight) => flight.sent <= row && (row < flight.row || time < flight.end));
  }

  isCut(a, b, row) {
    return this.cutsAt(row).some(({ sides, oneWay }) => {
      const [from, to] = [a, b].map((name) => sides.findIndex((side) => side.includes(name)));
      return from >= 0 && to >= 0 && (oneWay ? from < to : from !== to);
    });
  }

  describeNode(name, row) {
    const condition = this.conditionOf(name, row),
      role = this.roleOf(name, row);
    const values = condition === "crashed" ? [] : Object.entries(this.valuesOf(name, row));
    const parts = [name, condition || "running", ...values.map((entry) => entry.join(" ")), role && `role: ${role}`];
    return parts.filter(Boolean).join(", ");
  }

  // Describes a step for the status line and for screen readers.
  describe(row) {
    if (row < 0) return "Nothing has happened yet.";
    const type = this.type[row],
      text = this.text[row] ? ` (${this.text[row]})` : "";
    // toPrecision would use an exponent for a very large or very small number.
    const ms = 1000 * this.at[row],
      at = this.tape.timed ? `${ms < 1 ? ms.toFixed(3) : ms < 1000 ? ms.toPrecision(4) : ms.toFixed(0)} ms: ` : "";
    const descriptions = {
      deliver: `${this.dst[row]} receives ${type}${text} from ${this.src[row]}`,
      drop: `${type} from ${this.src[row]} to ${this.dst[row]} is lost`,
      refuse: `${type} from ${this.src[row]} reaches ${this.dst[row]}, which cannot handle it`,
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

// Returns the name to show before an attribute's value. A role, such as "follower", needs none.
export function attributeName(field) {
  return field === "role" ? "" : field;
}

function linkEntry(ends) {
  return [ends.sort().join(), ends];
}

// Returns the last entry of a history at or before a row, or an empty entry.
function entryAt(history = [], row) {
  return history[latest(history, row, (entry) => entry[0])] || [];
}

// Returns the index of the last item at or before a time, or -1 if there is none.
export function latest(items, time, when) {
  let low = 0,
    high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (when(items[middle]) <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
