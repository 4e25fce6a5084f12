// Labels each output that other code produced, so that it cannot be mistaken for a result of the visitor's edits.

import { element } from "./cell.js";

const RECORDED = "This output was recorded with the original code. Run the cell to see your own result.";
const earlier = (label) => `The code has changed since this output, in ${label}. Run this cell again to update it.`;

// `entries` has each cell's data from chapter_pages.py. A cell that has run keeps the sources up to its own in `ranWith`.
export function labelOutdated(cells, entries) {
  for (const [index, cell] of cells.entries()) {
    if (!cell.output) continue;
    const { inputs, check } = entries[index];
    const isLive = !cell.output.hidden;
    const hasResult = isLive ? cell.output.hasChildNodes() : cell.recording && !check;
    const hasChanged = ({ source, original }, other) => source !== (isLive ? cell.ranWith?.[other] : original);
    // An edit can make any earlier cell an input. A recording's label is quiet unless its original inputs have changed.
    const changed = cells.slice(0, index + 1).findLast(hasChanged);
    cell.note?.remove();
    if (!hasResult || !changed) continue;
    const className = isLive || inputs.some((input) => cells[input].edited) ? "ds101-outdated" : "ds101-recording-note";
    cell.note = element("p", { className }, isLive ? earlier(changed.label.toLowerCase()) : RECORDED);
    (isLive ? cell.output : cell.recording).before(cell.note); // The live output of a check is in its panel.
  }
}
