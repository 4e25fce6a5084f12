// Connects a view to a run in the kernel. It requests new events, and forwards the user's actions.

import { Actions } from "./actions.js";
import STYLE from "./live.css";
import { Run } from "./model.js";
import { addElement, setText } from "./scene.js";
import { startPlayers as startViews } from "./view.js";

const BUSY_MS = 700; // After this long without a reply, the view explains that the kernel is busy.
const CONNECT_MS = 3000; // After this long without a link, a view in a notebook explains that it is a recording.
const BATCH_SECONDS = 0.03; // The playback time that one request covers. Events this close together look simultaneous.
const ROUNDING_SECONDS = 1e-6; // A tape rounds its times, so an event may be this much later than its row says.
const PLAYING_POLL_MS = 100,
  PAUSED_POLL_MS = 500; // How often a cluster is polled for new events.
const MAX_LAG = 4,
  CATCH_UP_LAG = 2; // Playback more than MAX_LAG seconds behind a cluster jumps to CATCH_UP_LAG.
const NOTICES = {
  busy: "The kernel is busy running a cell. Playback will resume when it finishes.",
  replaying: "Waiting for the simulation to be replayed…",
  recording: "This is a recording. Run this cell again to interact with it.",
  closed: "The kernel that created this view has stopped. Run this cell again.",
  cluster:
    "These are real processes. Your actions take effect immediately, but the view shows recent events in slow motion.",
  branched: "The run now continues from this step. Its later steps were discarded.",
};

export function startPlayers(version, { style, extend }) {
  startViews(version, { style: STYLE + style, extend, connect });
}

function connect(view, name) {
  // Notices have their own line, because playback keeps overwriting the status.
  const notice = addElement(view.frame, "div", { className: "notice", role: "status" });
  const notify = (text) => setText(notice, text);
  const tryConnect = () => {
    const link = view.live ? undefined : globalThis.ds101?.claim(name, view.host);
    if (link) view.live = new Live(view, link, notify);
  };
  // A page that can start a kernel on demand cancels this event.
  view.canvas.addEventListener("click", () => {
    const event = new Event("ds101-needs-kernel", { bubbles: true, composed: true, cancelable: true });
    if (!view.live && view.host.dispatchEvent(event)) notify(NOTICES.recording);
  });
  if (document.getElementById("jupyter-config-data"))
    setTimeout(() => view.live || notify(NOTICES.recording), CONNECT_MS);
  addEventListener("ds101-link", tryConnect);
  tryConnect();
}

class Live {
  constructor(view, link, notify) {
    this.view = view;
    this.link = link;
    this.notify = notify;
    this.pending = false;
    this.notice = ""; // The notice that stays until the user's next action.
    this.actions = new Actions(view, this);
    const row = addElement(view.frame, "div", { className: "script" });
    this.line = addElement(row, "code");
    addElement(row, "button", { type: "button", textContent: "Reset", onclick: () => this.reset() });
    addElement(row, "button", { type: "button", textContent: "Copy the script", onclick: () => this.copyScript() });
    this.listener = (update) => this.onUpdate(update);
    link.on("ds101:closed", () => this.onClosed());
    link.on("msg:custom", this.listener);
    this.request({});
  }

  request(message) {
    if (this.closed) return this.onClosed();
    this.pending = true;
    clearTimeout(this.busyTimer);
    const reason = message.reset || "row" in message ? NOTICES.replaying : NOTICES.busy;
    this.busyTimer = setTimeout(() => this.notify(reason), BUSY_MS);
    this.link.send({ ...message, first: this.initialized ? this.view.run.count : 0, branch: this.branch });
  }

  // Calls a method of the world. In the past of a simulation, this starts a new branch at the playhead.
  act(call) {
    this.setNotice("");
    this.request(this.real || !this.isPast ? { call } : { call, row: Math.max(0, this.view.row) });
  }

  reset() {
    this.view.pause();
    this.setNotice("");
    this.wasReset = true;
    this.request({ reset: true });
  }

  // A run with omitted events has moved beyond its last row.
  get isPast() {
    const { run, time } = this.view;
    return time < (run.shown[run.count - 1] || 0) || (!this.real && run.tape.left > 0);
  }

  // What the user should know before acting at the playhead.
  get caveat() {
    if (!this.isPast) return "";
    return this.real
      ? "Real processes can't be rewound, so this acts on the cluster as it is now, not on the step shown."
      : "The run will continue from this step, and its later steps will be discarded.";
  }

  // Advances a simulation to its next event, and returns whether there is one. A cluster advances on its own.
  advance(callback) {
    if (this.closed) return false;
    if (this.real) return true;
    if (this.view.run.next === null) return false;
    if (callback) this.callback = callback;
    if (!this.pending) this.request({ ahead: BATCH_SECONDS / this.view.run.slow });
    return true;
  }

  // Pauses where a recording of this run was, and opens the menu of `target`, a node's name or a message's send row.
  continueAt(place) {
    const { view } = this;
    view.stopAutoplay?.();
    view.pause();
    if (this.pending) {
      this.callback = () => this.continueAt(place);
      return;
    }
    this.callback = () => {
      view.viewpoint = view.viewpointMenu.value = place.viewpoint;
      view.speedMenu.value = place.slow;
      view.setSpeed(place.slow);
      view.goTo(place.time);
      view.buttons.get(place.target)?.click();
    };
    this.request({ until: place.clock + ROUNDING_SECONDS });
  }

  schedulePoll() {
    clearTimeout(this.poll);
    if (!this.real || this.closed || this.view.isResting) return;
    const delay = this.view.playing ? PLAYING_POLL_MS : PAUSED_POLL_MS;
    this.poll = setTimeout(() => this.pending || this.request({}), delay);
  }

  onUpdate(update) {
    const { view, callback } = this;
    if (!view.host.isConnected) return this.link.off("msg:custom", this.listener);
    clearTimeout(this.busyTimer);
    this.pending = false;
    this.acted ||= update.acted;
    const hasBranched = this.initialized && update.branch !== this.branch;
    const isNew = !this.initialized || hasBranched || (update.real && !update.first);
    if (update.problem) this.notice = update.problem;
    else if (hasBranched) this.notice = this.wasReset || !update.acted ? "" : NOTICES.branched;
    else if (!this.initialized && update.real) this.notice = NOTICES.cluster;
    this.notify(this.notice);
    if (update.first !== (isNew ? 0 : view.run.count)) return this.request({}); // Two requests were in flight at once.
    if (isNew) view.run = view.host.run = new Run({ ...update, slow: view.run.slow }, view.run.types);
    else view.run.add(update);
    this.real = update.real;
    this.branch = update.branch;
    this.schedulePoll();
    const { run } = view;
    Object.assign(run, { air: update.air, next: update.next });
    run.setSpeed(run.slow);
    const end = run.shown[run.count - 1] || 0;
    if (isNew) view.time = end; // Start at the latest event.
    if (update.real && view.playing && run.length - view.time > MAX_LAG) view.time = run.length - CATCH_UP_LAG;
    if (this.acted) view.time = Math.max(view.time, end); // Show the effect of the user's action.
    if (this.acted || update.problem) this.wasReset = false;
    this.acted = false;
    this.initialized = true;
    this.script = update.script;
    this.line.textContent = update.script.split("\n").findLast((line) => !/world\.(wait|step)\(/.test(line));
    view.show();
    if (!view.playing && (update.acted || !update.real)) view.updateStatus();
    this.callback = undefined;
    if (callback) callback();
  }

  // The kernel has stopped or restarted. The steps so far can still be played.
  onClosed() {
    this.closed = true;
    this.pending = false;
    clearTimeout(this.busyTimer);
    clearTimeout(this.poll);
    this.actions.close();
    this.setNotice(NOTICES.closed);
  }

  setNotice(text) {
    this.notice = text;
    this.notify(text);
  }

  async copyScript() {
    const lines = this.script.split("\n").length,
      count = lines === 1 ? "1 line" : `${lines} lines`;
    try {
      await navigator.clipboard.writeText(this.script);
      this.setNotice(`Copied a script (${count}) that ${this.real ? "repeats your actions" : "reproduces this run"}.`);
    } catch {
      Object.assign(this.line, { textContent: this.script }).style.whiteSpace = "pre-wrap";
      getSelection().selectAllChildren(this.line);
      this.setNotice("The browser did not allow copying. The script is shown below, so that you can copy it yourself.");
    }
  }
}
