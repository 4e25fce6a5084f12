// Runs the cells of a lab page. Every run starts from a fresh namespace, so its result depends only on the current code.

import { reveal } from "./reveal.js";

const PREREQUISITES = ["fixed", "setup", "task"];
const WAITING = "The new check starts when the current run finishes, or when you stop it.";
const changeNote = ({ label }) => `The code has changed since this ran. You edited “${label}”.`;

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
    if (run.target === target && !(run.hasBegun && this.#changedCell(target))) return target.panel.open();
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
    const run = { target, stopped: false, hasBegun: false };
    if (target.result) target.result.status = undefined;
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
      if (!run.stopped) this.#report(target, status);
    } catch (error) {
      if (!run.stopped) target.view.showStatus(error.isShown ? "Not run." : `Not run: ${error.message}`);
    } finally {
      if (this.#current === run) this.#finish();
    }
  }

  stop() {
    const run = this.#current;
    if (!run) return;
    run.stopped = true;
    this.#python?.stop();
    run.target.view.showStatus(this.#abandon(run.target, "Stopped."));
    this.#finish();
  }

  // Stops without starting a check that is waiting.
  cancel() {
    if (this.#current) this.#current.next = undefined;
    this.stop();
  }

  // Compares each result with the current code. The cell that was `edited` says so itself.
  showChanges(edited) {
    for (const cell of this.#cells.filter(({ result }) => result)) {
      if (cell.panel) cell.panel.isStale = Boolean(this.#changedCell(cell));
      if (cell !== edited && cell.result.status !== undefined) this.#report(cell, cell.result.status);
    }
  }

  // A cell's `result` has copies of the cells that produced it, and its `status` once it has finished.
  #changedCell(cell) {
    const current = [...this.#prerequisites(cell), cell];
    return cell.result?.code.findLast(({ text }, index) => text !== current[index].text);
  }

  #report(cell, status) {
    if (cell.result) cell.result.status = status;
    const changed = this.#changedCell(cell);
    cell.view?.showStatus(changed ? changeNote(changed) : status);
  }

  // Returns the status of a run that did not finish. Removes its card, which would still say that the check is running.
  #abandon({ panel, view }, reason) {
    if (!panel) return `${reason} Any results below are incomplete.`;
    view.output.replaceChildren();
    panel.clear();
    return `${reason} The check has no result.`;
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
    if (run.stopped) return "";
    const output = view.replaceOutput();
    output.replaceChildren();
    target.panel?.clear();
    // This run includes the edits that were made while Python started, and no later ones.
    const prerequisites = this.#prerequisites(target);
    const code = [...prerequisites, target].map((cell) => ({ ...cell, result: undefined }));
    target.result = { code };
    run.hasBegun = true;
    target.onBegin?.(code);

    // Like the grader, continue after an error, because the target may not need the cell that failed.
    const failed = [];
    for (const [index, cell] of prerequisites.entries()) {
      if (run.stopped) return "";
      view.showStatus(`Running “${cell.label}” first…`);
      const options = { name: cell.label, output: cell.view?.replaceOutput() };
      cell.result = { code: code.slice(0, index + 1) };
      const result = await this.#python.run(code[index].text, options);
      if (result.stopped || result.failed) return `Python crashed in “${cell.label}”.`;
      this.#report(cell, result.ok ? "" : "This cell failed.");
      if (result.ok) continue;
      failed.push(`“${cell.label}”`);
      target.panel?.showError(code[index]);
    }
    if (run.stopped) return "";

    const isCheck = target.role === "check";
    view.showStatus(isCheck ? "Checking…" : "Running…");
    const { text } = code.at(-1);
    const source = isCheck ? text.replace(/^check\(/m, "_points = check(") : text;
    const { ok, error, failed: crashed } = await this.#python.run(source, { name: target.label, output });
    if (run.stopped) return "";
    if (crashed) return this.#abandon(target, "Python crashed.");
    let status = ok ? "Done." : "This cell failed.";
    if (target.panel && failed.length && error.startsWith("NameError")) {
      output.replaceChildren(); // The missing name is only a consequence of the error that the panel shows.
      status = "Nothing was checked.";
    }
    if (ok && isCheck) {
      const points = Number(await this.#python.evaluate("_points"));
      if (run.stopped) return "";
      target.onScore(points, code);
      status = `Practice score: ${points} of ${target.points} points.`;
    }
    return failed.length ? `${status} There is an error above, in ${failed.join(" and ")}.` : status;
  }
}
