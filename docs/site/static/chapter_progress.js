// The checkboxes with which a visitor marks a chapter, or one of its stops on the afternoon path, as finished.

import { element } from "./cell.js";
import { loadProgress, saveProgress } from "./progress.js";

const CHAPTER = { whole: true };
const boxes = new Map(); // For each checkbox, the part of the chapter that it stands for.

// Each stop has the heading at its `start`, and says whether it is the `whole` chapter.
export function addFinishedBoxes({ stops, hasOptional }) {
  for (const [index, note] of document.querySelectorAll(".ds101-stop").entries())
    note.prepend(finishedBox(stops[index], "I have finished this stop of the afternoon path"));
  const last = finishedBox(CHAPTER, "I have finished this chapter");
  last.classList.add("ds-note");
  if (hasOptional) last.firstChild.after("Optional sections are not required. ");
  document.querySelector("article").append(last);
  updateBoxes();
  addEventListener("storage", updateBoxes);
  addEventListener("pageshow", updateBoxes);
}

function finishedBox(part, text) {
  const status = element("span", { role: "status" });
  const box = element("input", { type: "checkbox" });
  boxes.set(box, part);
  box.onchange = () => {
    const isSaved = saveProgress(changedRecord(part, box.checked));
    status.textContent = isSaved ? "" : "This browser cannot save your progress.";
    if (isSaved) updateBoxes();
  };
  return element("p", { className: "ds101-finished" }, element("label", {}, box, text), status);
}

function changedRecord({ start, whole }, isChecked) {
  if (whole) return { ...loadProgress(), finished: isChecked };
  const { finished, stops = [], solved } = loadProgress();
  // A finished chapter includes all of its stops, and unchecking one of them leaves the others finished.
  const starts = finished ? [...boxes.values()].filter((part) => !part.whole).map((part) => part.start) : stops;
  const others = starts.filter((other) => other !== start);
  return { stops: isChecked ? [...others, start] : others, solved };
}

function updateBoxes() {
  const { finished, stops = [] } = loadProgress();
  for (const [box, { start, whole }] of boxes) box.checked = finished || (!whole && stops.includes(start));
}
