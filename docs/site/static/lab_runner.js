// Runs the cells of a lab page. Every run starts from a fresh namespace, so its result depends only on the current code.

import { reveal } from "./reveal.js";

const PREREQUISITES = ["fixed", "setup", "task"];
const WAITING = "The new check starts when the current run finishes, or when you stop it.";

export class Runner {
  #cells;
  #progress;
  #python;
  #current;

  // `cells` are in page order. `progress` is the element in which Python reports that it is loading.
  constructor(cells, progress) {
    this.#cells = cells;
    this.#progress = progress;
  }

  // Runs a check without moving the page. It waits for a running cell, because stopping that would restart Python.
  check(target) {
    const run = this.#current;
    if (!run) return this.run(target, { shouldScroll: false });
    if (run.target === target && !run.edited) return target.panel.open();
    run.next?.view.showStatus("");
    run.next = target;
    for (const { view } of [target, run.target]) view.showStatus(WAITING);
    (run.target.panel ?? target.panel).open();
  }

  async run(target, { shouldScroll = true } = {}) {
    if (this.#current) {
      target.view.showStatus(`Wait for “${this.#current.target.label}” to finish, or stop it.`);
      return;
    }
    const run = { target, stopped: false, edited: false };
    this.#current = run;
    target.view.busy = true;
    const { panel, view } = target;
    panel?.open();
    (panel?.head ?? view.toolbar).after(this.#progress);
    if (shouldScroll && !panel?.isBeside && /^check\(/m.test(target.text)) {
      const isReady = () => view.output.querySelector(".ds101-frame");
      reveal(view.output, { bar: document.querySelector(".lab-bar"), isReady });
    }
    try {
      target.view.showStatus("Starting Python…");
      const { Python } = await import("./python/client.js");
      if (run.stopped) return;
      this.#python ??= new Python({ status: this.#progress });
      const status = await this.#python.withRetry(() => this.#execute(run));
      if (!run.stopped) target.view.showStatus(status + (run.edited ? " The code has changed since." : ""));
    } catch (error) {
      if (!run.stopped) target.view.showStatus(`Python could not run this cell: ${error.message}`);
    } finally {
      if (this.#current === run) this.#finish();
    }
  }

  stop() {
    const run = this.#current;
    if (!run) return;
    run.stopped = true;
    this.#python?.stop();
    run.target.view.showStatus("Stopped. Any results below are incomplete.");
    this.#finish();
  }

  // Stops without starting a check that is waiting.
  cancel() {
    if (this.#current) this.#current.next = undefined;
    this.stop();
  }

  // Marks the results that an edit of `cell` has made out of date.
  invalidate(cell) {
    for (const later of this.#cells.filter((other) => this.#prerequisites(other).includes(cell))) {
      if (later.panel) later.panel.isStale = true;
      if (later === this.#current?.target) this.#current.edited = true;
      else if (later.view?.output.hidden === false) later.view.showStatus("The code has changed since this ran.");
    }
    if (cell.panel) cell.panel.isStale = true;
    if (cell === this.#current?.target) this.#current.edited = true;
  }

  #finish() {
    const { target, next } = this.#current;
    target.view.busy = false;
    this.#current = undefined;
    if (next) this.check(next);
  }

  #prerequisites(cell) {
    return this.#cells.slice(0, this.#cells.indexOf(cell)).filter(({ role }) => PREREQUISITES.includes(role));
  }

  // Returns the status to show at the end.
  async #execute(run) {
    const { target } = run;
    const { view } = target;
    await this.#python.start();
    if (run.stopped) return "";
    await this.#python.reset();
    const output = view.replaceOutput();
    output.replaceChildren();
    target.panel?.clear();
    run.edited = false; // This run includes any edits that were made while Python started.

    // Like the grader, continue after an error, because the target may not need the cell that failed.
    const failed = [];
    for (const cell of this.#prerequisites(target)) {
      if (run.stopped) return "";
      view.showStatus(`Running “${cell.label}” first…`);
      const result = await this.#python.run(cell.text, { name: cell.label, output: cell.view?.replaceOutput() });
      if (result.stopped || result.failed) return `Python crashed in “${cell.label}”.`;
      cell.view?.showStatus(result.ok ? "" : "This cell failed.");
      if (result.ok) continue;
      failed.push(`“${cell.label}”`);
      target.panel?.showError(cell);
    }
    if (run.stopped) return "";

    const isCheck = target.role === "check";
    view.showStatus(isCheck ? "Checking…" : "Running…");
    const source = isCheck ? target.text.replace(/^check\(/m, "_points = check(") : target.text;
    const { ok, error, failed: crashed } = await this.#python.run(source, { name: target.label, output });
    if (run.stopped || crashed) return "Python crashed. Any results below are incomplete.";
    let status = ok ? "Done." : "This cell failed.";
    if (target.panel && failed.length && error.startsWith("NameError")) {
      output.replaceChildren(); // The missing name is only a consequence of the error that the panel shows.
      status = "Nothing was checked.";
    }
    if (ok && isCheck) {
      const points = Number(await this.#python.evaluate("_points"));
      target.onScore(points);
      status = `Practice score: ${points} of ${target.points} points.`;
    }
    return failed.length ? `${status} There is an error above, in ${failed.join(" and ")}.` : status;
  }
}
