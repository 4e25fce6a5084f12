// Connects the answer to an exercise with its check, whose card appears in the same panel as in a lab.

import { fingerprint } from "./fingerprint.js";
import { loadProgress, saveProgress } from "./progress.js";

export const EXERCISE_MARKER = "# your turn";
const SOLVED = "✓ You have solved this exercise.";
const SOLVED_EARLIER = "The code has changed since you solved this exercise. Run the check again.";

// Returns the index of the check that belongs to a cell, or -1. The entries have the original code, so edits do not matter.
export function checkOf(index, entries) {
  if (!entries[index].source.includes(EXERCISE_MARKER)) return -1;
  const check = entries.findIndex((entry, other) => other > index && entry.check && entry.inputs.includes(index));
  return entries[check]?.runnable ? check : -1;
}

export class Exercise {
  panel; // Its script is downloaded for the first check.
  #cells;

  // `cells` ends with the check, whose ID is `id`. The answer may use any of them, so the verdict depends on them all.
  constructor({ answer, id, cells }) {
    Object.assign(this, { answer, check: cells.at(-1), id });
    this.#cells = cells;
    this.check.output.addEventListener("ds101-card", ({ detail }) => detail.complete && this.#saveSolved());
  }

  get hasChanged() {
    const { ranWith } = this.check;
    return Boolean(ranWith) && this.#cells.some(({ source }, index) => source !== ranWith[index]);
  }

  // Opens the panel without the previous verdict, which must not remain if the answer now fails to run.
  async begin() {
    const { Panel } = await import("./lab_panel.js");
    const editable = this.#cells.filter((cell) => cell.output && cell !== this.check);
    this.panel ??= new Panel(
      this.#describe(this.check),
      editable.map((cell) => this.#describe(cell)),
    );
    this.check.ranWith = undefined;
    this.check.output.replaceChildren();
    this.panel.clear();
    this.panel.open();
  }

  showError(cell) {
    if (cell.output) this.panel.showError(this.#describe(cell));
  }

  update() {
    if (this.panel) this.panel.isStale = this.hasChanged;
    const saved = loadProgress().solved?.[this.id];
    if (!saved || this.panel || this.check.busy) return; // A check in this visit has a status of its own.
    const isCurrent = saved === this.#fingerprint(this.#cells.map(({ source }) => source));
    for (const cell of [this.answer, this.check]) cell.showStatus(isCurrent ? SOLVED : SOLVED_EARLIER);
  }

  #saveSolved() {
    const record = loadProgress();
    saveProgress({ ...record, solved: { ...record.solved, [this.id]: this.#fingerprint(this.check.ranWith) } });
  }

  // Only the visitor's edits count, so an exercise stays solved in a revised chapter.
  #fingerprint(sources) {
    return fingerprint(sources.filter((source, index) => source !== this.#cells[index].original));
  }

  // Returns a cell in the form that a lab's page gives to the panel.
  #describe(view) {
    const title = this.answer.host.closest("section").querySelector("h1, h2, h3, h4").textContent.replace(/[¶#]$/, "");
    return {
      view,
      role: "task",
      label: view.label,
      heading: view === this.answer || view === this.check ? title : view.label.toLowerCase(),
      get text() {
        return view.source;
      },
    };
  }
}
