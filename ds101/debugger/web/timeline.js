// Decodes the data that payload.py wrote, and answers questions about the run. Nothing in this file touches the page.

import { latest } from "../../live/web/model.js";
import { EntryHistory } from "./entries.js";

const CHECKPOINT_INTERVAL = 64; // A history keeps one in this many values, so that it need not start from the first.

// The values that one attribute, storage key or timer has had. Each is stored as a difference from the one before.
class Variable {
  // `hasDicts` tells whether any value contains a dict, and `isComplete` whether every value is included in full.
  constructor([node, section, name, entries, hasDicts, isComplete], id) {
    Object.assign(this, { node, section, name, entries, hasDicts, isComplete, id });
    this.checkpoints = new Map([[-1, null]]);
  }

  // Returns the value after an entry, or null if there is none.
  value(position) {
    let known = position;
    while (!this.checkpoints.has(known)) known--;
    let value = this.checkpoints.get(known);
    while (known < position) {
      const [, prefix, middle, suffix] = this.entries[++known],
        old = value ?? "";
      value = middle === undefined ? null : old.slice(0, prefix) + middle + old.slice(old.length - suffix);
      if (known % CHECKPOINT_INTERVAL === 0) this.checkpoints.set(known, value);
    }
    return value;
  }

  // Returns the values before and after a stop, and the index of the last stop before it that assigned the variable.
  at(index) {
    const position = latest(this.entries, index, (entry) => entry[0]),
      isAssigned = this.entries[position]?.[0] === index,
      earlier = isAssigned ? position - 1 : position,
      value = this.value(position);
    const old = isAssigned ? this.value(earlier) : value;
    const origin = this.entries[earlier]?.[0];
    return { variable: this, node: this.node, name: this.name, value, old, isAssigned, origin };
  }
}

export class Timeline {
  constructor(data) {
    Object.assign(this, data);
    this.variables = data.variables.map((variable, id) => new Variable(variable, id));
    this.positions = new Map(this.stops.map((stop, position) => [stop.index, position]));
    this.end = this.stops.at(-1);
    this.lastStep = this.stops.findLast((stop) => stop.number && !stop.harness) ?? this.end;
  }

  // Returns the stop with an index, unless it was left out.
  stop(index) {
    return this.stops[this.positions.get(index)];
  }

  // Returns the nearest stop in a direction, which is 1 or -1, that passes a test.
  neighbor(stop, direction, test) {
    let position = this.positions.get(stop.index) + direction;
    while (this.stops[position] && !test(this.stops[position])) position += direction;
    return this.stops[position];
  }

  // Returns the stop that contains a row of the player.
  stopAtRow(row) {
    return row >= this.end.row ? this.end : this.stops[latest(this.stops, row - 1, (stop) => stop.row) + 1];
  }

  // Returns the number of stops that were left out just before this one.
  gapBefore(stop) {
    return stop.index - (this.stops[this.positions.get(stop.index) - 1]?.index ?? -1) - 1;
  }

  // Returns the variables of a section that exist before or after a stop.
  state(nodes, section, stop) {
    return this.variables
      .filter((variable) => variable.section === section && nodes.includes(variable.node))
      .map((variable) => variable.at(stop.index))
      .filter(({ value, old }) => value !== null || old !== null);
  }

  // Returns the history of a variable's dict entries. It is computed on first use, because that reads every value.
  entriesOf(variable) {
    const isReassigned = (index) => variable.section === "attributes" && this.stop(index)?.kind === "restart";
    variable.entryHistory ??= new EntryHistory(variable, isReassigned);
    return variable.entryHistory;
  }

  condition(node, stop) {
    const history = this.conditions[node] ?? [],
      kind = history[latest(history, stop.index, (entry) => entry[0])]?.[1];
    return kind ? ({ crash: "crashed", pause: "paused" }[kind] ?? "") : "not started";
  }

  // Names a stop briefly, as in "event 12".
  nameOf(stop) {
    if (stop.number) return `event ${stop.number}`;
    if (stop.isRefusal) return "the arrival";
    const names = { end: "the end", invoke: "the call", crash: "the crash", deliver: "the reply", drop: "the loss" };
    return names[stop.kind] ?? "the event";
  }
}
