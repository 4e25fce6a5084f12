// Makes a chapter's runnable cells editable, and folds its plumbing. docs/site/chapter_pages.py classifies the cells.

import { EditableCell, element } from "./cell.js";
import { findDraft } from "./chapter_drafts.js";
import { checkOf, Exercise } from "./chapter_exercise.js";
import { labelOutdated } from "./chapter_outdated.js";
import { addFinishedBoxes } from "./chapter_progress.js";
import { ChapterRunner } from "./chapter_runner.js";
import { listLeftovers, warnIfUnsaved } from "./draft_notes.js";
import { Drafts } from "./drafts.js";
import { listLeftoverFixes } from "./puzzle_storage.js";
import { reveal } from "./reveal.js";

// Recorded outputs whose controls need Python: live views, and the buttons that partition a network.
const NEEDS_PYTHON = ".ds101-player[data-live], .ds101-widget:has(button[data-say])";
const MESSAGE_RADIUS = 14; // A click may miss a message by this many pixels, as in a live view.

const page = JSON.parse(document.getElementById("ds101-chapter").textContent);
const hosts = document.querySelectorAll("div.cell.tag_runnable, div.cell.tag_recorded, div.cell.tag_question");
const progress = element("div");
const previews = new Map(); // For each recorded widget, the link that stands in for Python.
const editors = new Map(); // The editable cells, by the keys of their drafts.
// The prefix ends with the chapter's number, so a chapter that is renamed or served without ".html" finds its drafts.
const [, numberedPath, title] = /^(.*\/\d*)(.*?)(?:\.html)?$/.exec(location.pathname);
const drafts = new Drafts(`ds101-draft:${numberedPath}`, (key, text) => {
  if (editors.has(key)) showDraft(editors.get(key), text, "Updated with the changes from another tab.");
  showChanges();
});
const cells = page.cells.map(({ id, source, runnable, question, fold }, index) => {
  const number = page.cells.slice(0, index + 1).filter((cell) => cell.question === question).length;
  const label = `${question ? "Question" : "Cell"} ${number}`;
  const cell = runnable && !question ? editable(index, id, label, source) : { label, source, original: source };
  if (question) return cell;
  const caption = element("span", { className: "ds101-cell-number" }, label);
  if (fold) foldCode(hosts[index], fold, caption, cell.edited);
  else hosts[index].prepend(caption);
  return cell;
});
const exercises = new Map(); // The exercises, by the indexes of their checks.
for (const [index, answer] of cells.entries()) {
  const check = checkOf(index, page.cells);
  if (check < 0) continue;
  exercises.set(check, new Exercise({ answer, id: page.cells[check].id, cells: cells.slice(0, check + 1) }));
}
const runner = new ChapterRunner(cells, page.files, progress);
let queue = Promise.resolve();
showChanges();
addFinishedBoxes(page);
const levels = [...document.querySelectorAll(".ds101-puzzle")].map(({ dataset }) => dataset.level);
document.querySelector("article h1").after(
  listLeftovers(
    drafts,
    (key) => !editors.has(key),
    () => "You wrote this code in another tab or in an earlier version of the chapter. Copy what you need.",
  ),
  listLeftoverFixes((key) => levels.some((level) => key.startsWith(`${level}-`))),
);
warnIfUnsaved(drafts);

// The widgets loaded before this script, so they need to look for their links again.
const { claim } = globalThis.ds101;
globalThis.ds101.claim = (ident, host) => previews.get(host) ?? claim(ident, host);
dispatchEvent(new Event("ds101-link"));

// A widget can change its height after the browser has scrolled to a linked section, which would then be out of view.
addEventListener("load", () => {
  const linked = document.querySelector("section:target");
  const top = linked?.getBoundingClientRect().top;
  if (top >= 0 && top < innerHeight / 4) reveal(linked); // Otherwise, the visitor has scrolled on.
});

function foldCode(host, text, caption, open) {
  const input = host.querySelector(".cell_input");
  const details = element("details", { className: "ds101-plumbing", open }, element("summary", {}, text, caption));
  input.replaceWith(details);
  details.append(input);
}

function editable(index, id, label, source) {
  const saved = findDraft(drafts, { id, source }, page.cells);
  const key = saved && !editors.has(saved) ? saved : `${title}.html:${id}`;
  const check = checkOf(index, page.cells);
  const cell = new EditableCell(hosts[index], {
    label,
    source,
    runLabel: check < 0 ? "Run" : "Run and check",
    onRun: () => runInView(check < 0 ? index : check),
    onRestore: () => exercises.get(index)?.panel?.reset(),
    onStop: stop,
    onChange: (text) => {
      drafts.set(key, cell.edited ? text : null);
      showChanges();
    },
  });
  if (check >= 0) cell.onCheck = () => runInView(check);
  editors.set(key, cell);
  const draft = drafts.get(key);
  if (draft !== null) showDraft(cell, draft, "This is your edited version.");
  for (const recording of cell.recording?.querySelectorAll(NEEDS_PYTHON) ?? []) awaitAction(cell, index, recording);
  return cell;
}

// Runs a cell when the user acts on its recorded output, and keeps the action so that the live output can repeat it.
function awaitAction(cell, index, recording) {
  const outputs = [...cell.recording.querySelectorAll(".text_html")];
  const frame = outputs.indexOf(recording.closest(".text_html"));
  const makeLive = (action) => {
    if (!cell.busy) enqueue(index);
    cell.actions.push({ frame, action });
  };
  if (recording.matches(".ds101-widget")) {
    // A puzzle may ask for the model checker's work by itself, which is no reason to download Python.
    const send = (request) => request.say[0] !== "think" && makeLive({ request });
    previews.set(recording, { on() {}, send });
    return;
  }
  // An animation plays without Python, so only a click in its picture starts the download.
  const textContent = "This is a recording. Click a node or a message, or press Run, to make it live.";
  recording.before(element("p", { className: "ds101-recording-note", textContent }));
  let click;
  const remember = (event) => {
    click = event;
  };
  recording.addEventListener("click", remember, { capture: true });
  recording.addEventListener("ds101-needs-kernel", (event) => {
    event.preventDefault();
    recording.view.pause();
    makeLive({ place: placeOf(recording.view, click) });
  });
}

// Describes where an animation is and what was clicked, so that the live view can continue from there.
function placeOf(view, click) {
  const { run, viewpoint } = view;
  const time = Math.min(view.time, run.shown.at(-1)); // A recording's clock stops at its last event.
  return { time, clock: run.clockAt(time), slow: run.slow, viewpoint, target: targetAt(view, click) };
}

// Returns the send row of the message that a click in an animation hit, or else the name of the node, if it hit one.
function targetAt({ canvas, positions, run, time, row }, { clientX, clientY }) {
  const { left, top } = canvas.getBoundingClientRect();
  const distanceTo = ({ x, y }) => Math.hypot(clientX - left - x, clientY - top - y);
  const [message] = run
    .inFlightAt(time, row)
    .filter((flight) => flight.row > row && distanceTo(flight) <= MESSAGE_RADIUS)
    .sort((a, b) => distanceTo(a) - distanceTo(b));
  const isHit = ({ x, y, width, height }) =>
    Math.abs(clientX - left - x) <= width / 2 && Math.abs(clientY - top - y) <= height / 2;
  return message?.sent ?? Object.keys(positions).find((name) => isHit(positions[name]));
}

function showDraft(cell, text, status) {
  cell.source = text ?? cell.original;
  cell.input.closest(".ds101-plumbing")?.setAttribute("open", "");
  if (!cell.busy) cell.showStatus(status);
}

function showChanges() {
  labelOutdated(cells, page.cells);
  for (const exercise of exercises.values()) exercise.update();
}

// Runs a cell, and shows as much of its output as fits. A panel beside the page needs no scrolling.
function runInView(index) {
  const { host, toolbar, busy } = cells[index];
  const exercise = exercises.get(index);
  for (const other of exercises.values()) if (other !== exercise) other.panel?.deactivate();
  if (busy) exercise?.panel?.open();
  if (!busy || exercise?.hasChanged) enqueue(index);
  reveal(host, { first: toolbar, isReady: () => !exercise || exercise.panel?.isBeside === false });
}

// Returns the cells that show the status of a run. An answer shows that of its check.
function involved(index) {
  return exercises.has(index) ? [exercises.get(index).answer, cells[index]] : [cells[index]];
}

function showStatus(index, text) {
  for (const cell of involved(index)) cell.showStatus(text);
}

// Cells run one at a time, in the order of the clicks. Stop also cancels the cells that are waiting.
function enqueue(index) {
  const cell = cells[index];
  const ticket = {};
  for (const each of involved(index)) Object.assign(each, { busy: true, ticket, actions: [] });
  showStatus(index, "Waiting for another cell…");
  queue = queue.then(async () => {
    if (cell.ticket !== ticket) return;
    const status = await run(index).catch((error) => (error.isShown ? "Not run." : `Not run: ${error.message}`));
    showChanges();
    if (cell.ticket !== ticket) return;
    for (const each of involved(index)) each.busy = false;
    showStatus(index, status);
  });
}

function stop() {
  runner.stop();
  for (const cell of cells.filter((candidate) => candidate.busy)) {
    Object.assign(cell, { busy: false, ticket: undefined });
    cell.showStatus("Stopped. Python will restart on the next run.");
  }
}

// Runs a cell, and returns its status line.
async function run(target) {
  const cell = cells[target];
  const exercise = exercises.get(target);
  showStatus(target, "Starting…");
  await exercise?.begin();
  showChanges();
  if (!cell.busy) return ""; // It was stopped while the panel's script was downloading.
  (exercise?.panel.head ?? cell.toolbar).after(progress);
  let hadFocus = false;
  const result = await runner.run(target, predictions(), (index, sources) => {
    const current = cells[index];
    // The check uses the code that is there once Python has started, which may differ from the code at the click.
    if (exercise) cell.ranWith = sources;
    const isOwn = involved(target).includes(current);
    showStatus(target, isOwn ? "Running…" : `Running ${current.label.toLowerCase()}, which this cell needs…`);
    // An earlier cell keeps its recorded output unless the user has changed it or run it before.
    if (!isOwn && !current.edited && current.output?.hidden !== false) return undefined;
    if (!isOwn) current.showStatus(`Run because ${cell.label.toLowerCase()} needs it.`);
    hadFocus = Boolean(current.recording?.contains(document.activeElement));
    current.ranWith = sources.slice(0, index + 1);
    const output = current.replaceOutput();
    showChanges();
    return output;
  });
  if (result.stopped && exercise) cell.output.replaceChildren(); // Its card would still say that the check is running.
  if (result.stopped) return "Python has stopped. It will restart on the next run.";
  if (result.ok) {
    const frames = cell.output.querySelectorAll(".ds101-frame");
    // Hiding the recording took the focus away. It moves to the live output, unless the user has put it elsewhere.
    const hasFocus = hadFocus && (document.activeElement === document.body || !document.activeElement.offsetParent);
    for (const { frame, action } of cell.actions) {
      if (hasFocus && action.request) frames[frame]?.focus({ preventScroll: true });
      frames[frame]?.dispatchEvent(new CustomEvent("ds101-repeat", { detail: { ...action, hasFocus } }));
    }
    return "Finished.";
  }
  if (result.failed === target) return "The cell raised an error.";
  const failed = cells[result.failed];
  exercise?.showError(failed);
  if (exercise) return `Nothing was checked, because ${failed.label.toLowerCase()} raised an error: ${result.error}`;
  return `Not run, because ${failed.label.toLowerCase()} above raised an error: ${result.error}`;
}

// Returns the answers that the user gave in recorded outputs, which Python has not seen.
function predictions() {
  const chosen = document.querySelectorAll(".cell_output:not([hidden]) [data-question] input:checked");
  return [...chosen].map((radio) => [radio.closest("[data-question]").dataset.question, radio.value]);
}
