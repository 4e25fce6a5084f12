// Runs a chapter's cell in Python, after the earlier cells that it needs. Cells that are up to date are not run again.

const library = (module) => `__import__("importlib").import_module("ds101.${module}")`;
const pythonValue = (value) => `__import__("json").loads(${JSON.stringify(JSON.stringify(value))})`;
const ANALYSIS = library("browser.dependencies");

export class ChapterRunner {
  #python;
  #runs = new Map(); // For each cell whose definitions are current: the code up to it, its names, and when it ran.
  #bound = new Map(); // For each cell that has run, even with an error: the names that it may have defined.
  #clock = 0;
  #stopped = false;

  // Each cell has a `label`, a `source` and an `original`. `files` has the contents of the files that the cells read.
  constructor(cells, files, status) {
    Object.assign(this, { cells, files, status });
  }

  // Returns {ok}, {stopped}, or the index of the cell that `failed` with its `error`. `answers` has pairs of a question
  // and the user's prediction. `onStart(index, sources)` is called before each cell with the code of the whole run,
  // and may return an element for the cell's output.
  async run(target, answers, onStart) {
    this.#stopped = false;
    const { Python } = await import("./python/client.js");
    if (this.#stopped) return { stopped: true };
    this.#python ??= new Python({ status: this.status });
    return this.#python.withRetry(() => this.#attempt(target, answers, onStart));
  }

  async #attempt(target, answers, onStart) {
    try {
      await this.#start();
      await this.#evaluate(`[${library("widgets.answers")}.remember(*pair) for pair in ${pythonValue(answers)}]`);
      const cells = this.cells.slice(0, target + 1);
      const sources = cells.map((cell) => cell.source),
        originals = cells.map((cell) => cell.original);
      const plan = await this.#evaluate(`${ANALYSIS}.plan(*${pythonValue([sources, originals])})`);
      const planned = pythonValue(plan.map(({ index }) => sources[index]));
      const used = await this.#evaluate(`[name for code in ${planned} for name in ${ANALYSIS}.names_in(code).uses]`);
      const missing = used.filter((name) => !plan.some((step) => step.binds.includes(name)));
      for (const { index, needs, binds } of plan) {
        const code = JSON.stringify(sources.slice(0, index + 1));
        if (index !== target && this.#isCurrent(index, code, needs)) continue;
        const changed = [...binds, ...(await this.#forget(index, plan, missing))];
        this.#bound.set(index, binds);
        // Even a cell that fails may have replaced some names.
        for (const [other, run] of this.#runs)
          if (other === index || run.binds.some((name) => changed.includes(name))) this.#runs.delete(other);
        const output = onStart(index, sources);
        const result = await this.#python.run(sources[index], { name: cells[index].label, output });
        if (result.stopped || result.failed) return { stopped: true };
        if (!result.ok) return { failed: index, error: result.error };
        this.#runs.set(index, { code, binds, time: ++this.#clock });
      }
      return { ok: true };
    } catch (error) {
      if (this.#stopped) return { stopped: true };
      throw error;
    }
  }

  stop() {
    this.#stopped = true;
    this.#python?.stop();
  }

  // Deletes and returns the names from a cell's previous run, and the `missing` ones that any other cell has left behind.
  // Otherwise, a check would find a class that was renamed, or a function that was deleted or is defined further down.
  async #forget(index, plan, missing) {
    const kept = plan.filter((step) => step.index < index).flatMap((step) => step.binds);
    const leftovers = [...this.#bound.values()].flat().filter((name) => missing.includes(name));
    const names = [...(this.#bound.get(index) ?? []), ...leftovers].filter((name) => !kept.includes(name));
    if (names.length) await this.#evaluate(`[globals().pop(name, None) is None for name in ${pythonValue(names)}]`);
    return names;
  }

  #isCurrent(index, code, needs) {
    const run = this.#runs.get(index);
    return run?.code === code && needs.every((need) => this.#runs.get(need)?.time < run.time);
  }

  async #evaluate(expression) {
    if (this.#stopped) throw new Error("Python was stopped.");
    return await this.#python.evaluate(expression);
  }

  async #start() {
    // The worker may have been replaced since the last run, after Stop or a crash, so the flag is kept in Python.
    if (await this.#evaluate('"__chapter__" in globals()')) return;
    this.#runs.clear();
    this.#bound.clear();
    for (const [name, text] of Object.entries(this.files)) {
      const path = `__import__("pathlib").Path(${pythonValue(name)})`;
      await this.#evaluate(`[${path}.parent.mkdir(exist_ok=True), ${path}.write_text(${pythonValue(text)}, "utf-8")]`);
    }
    await this.#evaluate("globals().update(__chapter__=True)");
  }
}
