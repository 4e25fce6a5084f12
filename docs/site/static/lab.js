// Makes a lab's page interactive: editors, checks, the draft and the download. lab_pages.py describes the cells.

import { button, EditableCell, element } from "./cell.js";
import { listLeftovers } from "./draft_notes.js";
import { Drafts } from "./drafts.js";
import { fingerprint, hasChanged } from "./fingerprint.js";
import { Panel } from "./lab_panel.js";
import { Runner } from "./lab_runner.js";
import { isOutdated, labDraftPrefix, loadProgress, saveProgress, showProgress } from "./progress.js";

const SAVED = "Your work is saved in this browser.";
const NOT_SAVED =
  "Your work cannot be saved, because this browser’s storage is blocked or full. Download the notebook before you leave.";
const CALLS_CHECK = /^check(_warm_up)?\(/m;
const LABELS = {
  task: "Code for",
  check: "Check for",
  setup: "Setup for",
  fixed: "Setup for",
  scratch: "Scratch cell for",
};

const lab = JSON.parse(document.getElementById("lab-data").textContent);
const cells = [];
const runner = new Runner(cells, element("div", { className: "lab-progress" }));
const draft = new Drafts(labDraftPrefix(lab.name), (key, text) => {
  const cell = cells.find((other) => other.key === key);
  if (cell) show(cell, text);
  cell?.view?.showStatus("Updated with the changes from another tab.");
});
const saveStatus = element("span", { className: "lab-save-status", role: "status" });

function addCell(properties) {
  const { role, heading } = properties;
  const repeats = cells.filter((cell) => cell.role === role && cell.heading === heading).length;
  const label = `${LABELS[role] ?? "Code for"} ${heading}${repeats ? ` (${repeats + 1})` : ""}`;
  const cell = { label, text: properties.original, ...properties };
  cells.push(cell);
  return cell;
}

function draftText({ text, original }) {
  return text === original ? null : text;
}

function edit(cell, text) {
  cell.text = text;
  draft.set(cell.key, draftText(cell));
  runner.showChanges(cell);
}

// Puts saved text into a cell, or its original text if `text` is null.
function show(cell, text) {
  if (cell.text === (text ?? cell.original)) return;
  cell.text = text ?? cell.original;
  if (cell.view) cell.view.source = cell.text;
  else cell.box.value = cell.text;
  if (cell.details) cell.details.open = true;
  runner.showChanges(cell);
}

function makeRunnable(cell, host) {
  const isCheck = cell.role === "check";
  cell.view = new EditableCell(host, {
    label: cell.label,
    source: cell.original,
    runLabel: isCheck ? "Run the check" : "Run",
    onRun: () => runner.run(cell),
    onStop: () => runner.stop(),
    onChange: (text) => edit(cell, text),
  });
  if (isCheck || (cell.role === "experiment" && CALLS_CHECK.test(cell.original))) addPanel(cell);
  if (isCheck) {
    // The grader restores the check cells, so editing one here would only be misleading.
    cell.view.editButton.hidden = true;
    cell.view.edit = () => {};
    host.classList.add("lab-check");
    cell.onBegin = (code) => forgetScoreOfUnknownCode(cell, code);
    cell.onScore = (points, code) => saveScore(cell, points, code);
  }
}

// Gives a check its panel, and makes Shift+Enter run it in the answers above it.
function addPanel(check) {
  check.panel = new Panel(check, cells);
  for (const cell of cells) {
    const isAnswer = cell.role === "task" || (cell.role === "setup" && isNamedBy(check, cell));
    if (isAnswer && cell.heading === check.heading) cell.view.onCheck ??= () => runner.check(checkFor(cell, check));
  }
}

function isNamedBy(check, cell) {
  const words = new Set(check.original.match(/\w+/g));
  return [...cell.original.matchAll(/^(?:class|def) (\w+)/gm)].some(([, name]) => words.has(name));
}

// A task can require changes to an earlier answer, so the key stays with an unfinished task that names that answer.
function checkFor(answer, ownCheck) {
  const { check, isBeside, isComplete } = Panel.active ?? {};
  return isBeside && !isComplete && check.role === "check" && isNamedBy(check, answer) ? check : ownCheck;
}

// `code` has the cells as they ran. Only the visitor's edits have a fingerprint, so a revised lab keeps its scores.
function saveScore({ key }, points, code) {
  const checks = cells.filter(({ role }) => role === "check");
  const editable = code.filter((cell) => cell.key);
  const keys = editable.map((cell) => cell.key);
  const edits = editable.map(draftText);
  const checked = { keys, fingerprint: fingerprint(edits), parts: edits.map(fingerprint) };
  // An earlier version of the lab may have had other checks.
  const updated = (saved, value) =>
    Object.fromEntries(checks.map((check) => [check.key, check.key === key ? value : saved?.[check.key]]));
  const record = loadProgress();
  saveProgress({
    scores: updated(record.scores, points),
    checked: updated(record.checked, checked),
    total: checks.reduce((sum, check) => sum + check.points, 0),
  });
}

// A score without a fingerprint would otherwise pass for the result of a check that never finishes.
function forgetScoreOfUnknownCode(check, code) {
  const { scores, checked } = loadProgress();
  if (scores?.[check.key] !== undefined && !checked?.[check.key]) saveScore(check, undefined, code);
}

// Shows the saved score of each check that has not run since the page was opened.
function showScores() {
  const record = loadProgress();
  for (const check of cells.filter(({ role, panel }) => role === "check" && panel.element.hidden)) {
    const points = record.scores?.[check.key];
    let status = `Your last run scored ${points} of ${check.points} points.`;
    if (isOutdated(record, check.key, (key) => draft.get(key))) status = outdatedNote(record.checked[check.key]);
    check.view.showStatus(points === undefined ? "" : status);
  }
  showProgress();
}

// A score from release 2.0.0 or earlier has no `parts`, so its note cannot name the cell.
function outdatedNote({ keys, parts = [] }) {
  const edited = cells.findLast(({ key }) => hasChanged(parts[keys.indexOf(key)], draft.get(key)));
  const place = edited ? ` You edited “${edited.label}”.` : "";
  return `The code has changed since your last run.${place} Run the check again for a score.`;
}

function addScratchCell(after, { key, heading }) {
  const original = "# Try anything here, such as a replay line from a report.\n";
  const cell = addCell({ role: "scratch", key: `scratch/${key}`, heading, original });
  const listing = element("div", { className: "highlight" }, element("pre", {}, original));
  const host = element("div", { className: "cell" }, element("div", { className: "cell_input" }, listing));
  const note = element("p", {}, "This cell is saved in your draft, but it is not part of the downloaded notebook.");
  cell.details = element("details", { className: "lab-scratch" }, element("summary", {}, "Scratch cell"), note, host);
  after.after(cell.details);
  makeRunnable(cell, host);
}

function addAnswerBox(host, { index, key }) {
  const label = `Your answer to question ${cells.filter(({ role }) => role === "answer").length + 1}`;
  const cell = addCell({ role: "answer", index, key, label, original: "" });
  cell.box = element("textarea", { rows: 5, autocomplete: "off", oninput: () => edit(cell, cell.box.value) });
  host.append(element("label", { className: "lab-answer" }, label, cell.box));
}

function setUp({ index, role, heading, source, draftId }) {
  const released = lab.notebook.cells[index];
  const { grade_id: gradeId, points } = released.metadata.nbgrader ?? {};
  const host = document.querySelector(`.tag_lab-cell-${index}`);
  const key = gradeId ?? `cell/${draftId ?? released.id}`;
  const properties = { index, role, heading, points, original: source ?? released.source.join("") };
  if (role === "answer") addAnswerBox(host, { index, key });
  else if (role === "fixed") addCell(properties);
  else if (role === "processes") {
    const text = "Not available in the browser: this cell needs real processes.";
    host.append(element("p", { className: "lab-unavailable" }, element("span", { className: "ds-badge" }, text)));
  } else if (role !== "picture") makeRunnable(addCell({ ...properties, key }), host);
  if (points !== undefined && role !== "answer") addScratchCell(host, { key, heading });
}

function download() {
  const notebook = structuredClone(lab.notebook);
  for (const { index, text, original } of cells) {
    if (index !== undefined && text !== original) notebook.cells[index].source = text.split(/(?<=\n)/);
  }
  const file = new Blob([`${JSON.stringify(notebook, null, 1)}\n`], { type: "application/x-ipynb+json" });
  const href = URL.createObjectURL(file);
  element("a", { href, download: `${lab.name}.ipynb` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

function reset() {
  const question =
    "Delete all your code, answers and scores for this lab from this browser, in every tab? You cannot undo this.";
  if (!confirm(question)) return;
  runner.cancel();
  draft.clear();
  saveProgress(null);
  for (const cell of cells) {
    show(cell, null);
    if (!cell.view) continue;
    cell.result = undefined;
    cell.panel?.reset();
    cell.view.output.replaceChildren();
    cell.view.showStatus("");
  }
  showDraft("The lab was reset.");
}

// Shows whether the draft is saved, and whether any saved text belongs to no cell of this page.
function showDraft(message = SAVED) {
  const text = draft.working ? message : NOT_SAVED;
  if (saveStatus.textContent !== text) saveStatus.textContent = text; // A screen reader announces every change.
  saveStatus.classList.toggle("lab-warning", !draft.working);
  if (leftovers.hasChildNodes() && draft.working)
    saveStatus.append(" Some other saved text is listed at the top of the page.");
}

for (const description of lab.cells) setUp(description);
for (const cell of cells) show(cell, draft.get(cell.key));
const leftovers = listLeftovers(
  draft,
  (key) => !cells.some((cell) => cell.key === key),
  (key) =>
    `This text (${key}) is from another tab or an earlier version of the lab. It is not in the downloaded notebook, so copy what you need.`,
);
document.querySelector(".lab-introduction").after(leftovers);
document
  .querySelector("article")
  .append(
    element(
      "div",
      { className: "ds-toolbar lab-bar", role: "group", ariaLabel: "Your draft" },
      Panel.summary,
      button("Download notebook", download, "primary"),
      button("Reset lab", reset, "danger"),
      saveStatus,
    ),
  );
showDraft();
showScores();
draft.addEventListener("change", () => showDraft());
draft.addEventListener("change", showScores);
