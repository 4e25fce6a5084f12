// Remembers the visitor's path, finished chapters and lab scores, and shows the progress wherever the course is listed.

import { hasChanged } from "./fingerprint.js";

const PREFIX = "ds101-progress:";
const PATH_KEY = "ds101-path";
const COURSE_WORK = /^ds101-(?:progress:|draft:|answer-|lab\/)/;
const UNIT = /\/(?:course|labs\/[^/]+)\/((?:lab)?\d\d-[^/]+?)(?:\.html)?$/;

export const unitAt = ({ pathname }) => pathname.match(UNIT)?.[1];
const links = [...document.querySelectorAll(".sidebar-tree a, .syllabus a, a[data-stop]")].filter(unitAt);

export function choosePath(name) {
  try {
    localStorage.setItem(PATH_KEY, name);
  } catch {}
}

// Work without a saved path is from a release that had no afternoon path, and whose main button led through all chapters.
export function chosenPath() {
  try {
    const hasWork = Object.keys(localStorage).some((key) => COURSE_WORK.test(key));
    return localStorage.getItem(PATH_KEY) ?? (hasWork ? "full" : "afternoon");
  } catch {
    return "afternoon";
  }
}

// A chapter's record is {finished, stops, solved}. `stops` has the heading at which each finished stop begins, or ""
// for the top, and `solved` has the fingerprint of the edits that passed each exercise's check.
// A lab's record is {scores, checked, total}. For each check, `scores` has its latest score, and `checked` has the
// `keys` of the cells that it ran and the `fingerprint` of their drafts, which `parts` has for each cell.
export function loadProgress(unit = unitAt(location)) {
  try {
    const record = JSON.parse(localStorage.getItem(PREFIX + unit)) ?? {};
    // In releases 1.4 and 1.5, this chapter's stop began at the top.
    if (unit === "11-should-you-distribute" && record.stops?.includes("")) record.stops = ["Making the decision"];
    return record;
  } catch {
    return {};
  }
}

// Replaces the record of this page, or deletes it if `record` is null. Returns whether the browser allowed it.
export function saveProgress(record) {
  try {
    if (record) localStorage.setItem(PREFIX + unitAt(location), JSON.stringify(record));
    else localStorage.removeItem(PREFIX + unitAt(location));
  } catch {
    return false;
  }
  showProgress();
  return true;
}

// Returns whether the chapter or stop that a link leads to is finished. A chapter includes its stops.
export function isFinished(link) {
  const { finished, stops = [] } = loadProgress(unitAt(link));
  return finished || stops.includes(link.dataset.stop);
}

export const labDraftPrefix = (lab) => `ds101-lab/${lab}/`;

// Returns whether a check's score was earned by other code. `draftOf(key)` is null for a cell that has not been edited.
export function isOutdated(record, check, draftOf) {
  const { keys = [], fingerprint } = record.checked?.[check] ?? {};
  return hasChanged(fingerprint, keys.map(draftOf));
}

function labSummary(lab, record) {
  const draftOf = (key) => localStorage.getItem(labDraftPrefix(lab) + key);
  const scores = Object.entries(record.scores);
  const current = scores.filter(([check]) => !isOutdated(record, check, draftOf));
  const points = current.reduce((sum, [, score]) => sum + score, 0);
  return `${+points.toFixed(1)}/${record.total} points${current.length < scores.length ? ", code changed" : ""}`;
}

function summary(link) {
  const record = loadProgress(unitAt(link));
  const { stops, scores } = record;
  if (scores) return labSummary(unitAt(link), record);
  if (isFinished(link)) return "✓ Finished";
  return stops?.length && !("stop" in link.dataset) ? "Partly read" : "";
}

export function showProgress() {
  for (const link of links) {
    const textContent = summary(link);
    link.querySelector(".ds-progress")?.remove();
    if (textContent)
      link.append(Object.assign(document.createElement("small"), { className: "ds-progress", textContent }));
  }
}

// The menu would otherwise hide the labs of all chapters but the current one.
for (const link of links) link.parentElement.querySelector(":scope > .toctree-checkbox")?.setAttribute("checked", "");
choosePath(chosenPath()); // Otherwise a new visitor's first answer would look like work from an earlier release.
showProgress();
addEventListener("storage", showProgress);
addEventListener("pageshow", showProgress);
