// Runs Python for a page. Nothing heavy is downloaded before `start` or `run` is called.
// A shared link can contain any code, so everything that comes from the worker is untrusted.

import { download } from "./download.js";
import { Outputs } from "./outputs.js";
import { createWorker } from "./sandbox.js";
import { Status } from "./status.js";

const MAX_MESSAGES = 10_000; // The worker limits its messages per request to fewer, unless code has tampered with it.
const SLOW_START_MS = 15_000;
const SLOW_START = "Starting Python is taking unusually long. You can keep waiting, or try Chrome or Firefox.";
const RESTARTED = "Python crashed, so the page restarted it to try once more.";

class Stopped extends Error {
  name = "Stopped";
}

export class Python {
  #status;
  #session;

  // `status` is the element in which the progress bar and errors appear.
  constructor({ status } = {}) {
    this.#status = new Status(status);
  }

  // Moves the progress bar and errors to another element.
  set status(element) {
    this.#status.parent = element;
  }

  // Downloads and starts Python. If that fails, the promise is rejected, and the next call tries again.
  async start() {
    await this.#current().ready;
  }

  // Runs a cell, and replaces the contents of `output` with its outputs. The promise is never rejected.
  // `failed` means that Python could not start or has crashed, in which case the namespace is lost.
  async run(source, { name = "cell", output } = {}) {
    const session = this.#current();
    output?.classList.add("ds101-output");
    try {
      await session.ready;
      output?.replaceChildren();
      const { ok, error } = await session.call("run", [source, name], session.createOutputs(output));
      return { ok: ok === true, stopped: false, failed: false, error: String(error ?? "") };
    } catch (error) {
      const stopped = error instanceof Stopped;
      return { ok: false, stopped, failed: !stopped && session.ended, error: stopped ? "" : error.message };
    }
  }

  // Calls `job`, and calls it once more if Python crashes meanwhile, so a job must set up everything that it needs.
  // The page mentions the restart until the next job, unless that job `continues` the same action of the visitor.
  async withRetry(job, { continues = false } = {}) {
    if (!continues) this.#status.note("");
    const session = this.#current();
    const attempt = job();
    await Promise.allSettled([attempt]);
    if (!session.crashed) return attempt;
    this.#status.note(RESTARTED);
    return job();
  }

  // Returns the value of an expression, which must be convertible to JSON.
  evaluate(expression) {
    return this.#call("evaluate", expression);
  }

  // Starts a fresh namespace in the same worker.
  async reset() {
    const session = this.#current();
    await this.#call("reset");
    session.disconnect();
  }

  // Terminates the worker. The next call starts a new one.
  stop() {
    this.#session?.end(new Stopped("Python was stopped."));
  }

  async #call(method, ...args) {
    const session = this.#current();
    await session.ready;
    return session.call(method, args);
  }

  #current() {
    if (!this.#session || this.#session.ended) this.#session = new Session(this.#status);
    return this.#session;
  }
}

// One worker, from its download until it is stopped or crashes.
class Session {
  ended = false;
  crashed = false;
  #requests = new Map();
  #nextId = 0;
  #outputs = [];

  constructor(status) {
    this.status = status;
    this.ready = new Promise((resolve, reject) => {
      this.rejectStart = reject;
      this.#start().then(resolve, (error) => this.end(error));
    });
  }

  async #start() {
    this.status.progress("Downloading Python…", 0);
    const onProgress = (received, total) => {
      if (!this.ended) this.status.progress(`Downloading Python (${(total / 1e6).toFixed(1)} MB)…`, received / total);
    };
    let launch;
    for await (const files of download(onProgress)) {
      if (this.ended) return;
      launch ??= this.#launch(files).catch((error) => this.end(error));
      this.worker?.port.postMessage({ method: "supply", args: [files] });
    }
    if (this.ended) return;
    this.status.progress("Starting Python…");
    const timer = setTimeout(() => this.status.progress(SLOW_START), SLOW_START_MS);
    await launch;
    clearTimeout(timer);
    if (this.ended) return;
    this.started = true;
    this.status.clear();
  }

  // `files` grows during the download, so the worker starts with all that have arrived by then.
  async #launch(files) {
    const [worker, script, viewers] = await Promise.all(
      ["worker.js", "frame.js", "viewers.json"].map((name) => files[name].text()),
    );
    if (this.ended) return;
    this.frameFiles = { script, viewers: JSON.parse(viewers) };
    this.worker = createWorker(worker);
    this.worker.port.onmessage = ({ data }) => {
      try {
        this.#receive(data);
      } catch (error) {
        this.crashed = true;
        const problem = this.started ? "Python crashed, and its variables are lost" : "Python could not start";
        this.end(new Error(`${problem} (${error.message.slice(-300).trim()}). Try again to restart it.`));
      }
    };
    await this.call("start", [files]);
  }

  call(method, args, outputs, frame) {
    return new Promise((resolve, reject) => {
      if (this.ended) return reject(this.reason);
      const id = this.#nextId++;
      this.#requests.set(id, { resolve, reject, outputs, frame, messages: 0 });
      this.worker.port.postMessage({ id, method, args });
    });
  }

  createOutputs(element) {
    // An earlier run in the same element must not write to it anymore.
    for (const earlier of this.#outputs) if (earlier.element === element) earlier.element = undefined;
    const outputs = new Outputs(element, this.frameFiles, (frame, ident, content) => {
      if (!this.#outputs.includes(outputs)) return frame.send("closed");
      this.call("receive", [ident, content], outputs, frame).catch((error) => {
        if (!this.ended) outputs.add({ output_type: "error", traceback: [error.message] });
      });
    });
    this.#outputs = [...this.#outputs, outputs].filter((candidate) => candidate.element);
    return outputs;
  }

  #receive({ id, message, truncated, result, error, fatal }) {
    if (fatal) throw new Error(String(error));
    const request = this.#requests.get(id);
    if (!request || ++request.messages > MAX_MESSAGES) throw new Error("it sent unexpected messages");
    if (message !== undefined) return this.#dispatch(JSON.parse(message), request);
    if (truncated) return request.outputs?.truncate();
    if (error === undefined) request.resolve(JSON.parse(result));
    else request.reject(new Error(String(error)));
    this.#requests.delete(id);
  }

  #dispatch({ type, output, ident, content }, { outputs, frame }) {
    if (type === "link")
      for (const target of frame ? [frame] : this.#outputs.flatMap((each) => each.frames))
        target.send("link", { ident, content });
    else if (output.output_type === "update_display_data") for (const each of this.#outputs) each.update(output);
    else outputs?.add(output);
  }

  // Tells the live views and widgets that the objects behind them are gone.
  disconnect() {
    for (const frame of this.#outputs.splice(0).flatMap((outputs) => outputs.frames)) frame.send("closed");
  }

  end(reason) {
    if (this.ended) return;
    Object.assign(this, { ended: true, reason });
    if (this.worker) {
      this.worker.port.onmessage = null;
      this.worker.port.close();
      this.worker.frame.remove();
    }
    this.rejectStart(reason);
    for (const { reject } of this.#requests.values()) reject(reason);
    this.disconnect();
    if (!this.crashed) this.status.note("");
    if (reason instanceof Stopped) this.status.clear();
    else this.status.fail(reason.message);
    reason.isShown = true; // The page need not repeat its message.
  }
}
