// Passes a clicked answer on to the kernel and the other outputs. See `ds101/widgets/answers.js`.

import type { NotebookPanel } from "@jupyterlab/notebook";
import { isCode, sourceOf } from "./cells";
import { outputsOf } from "./results";

const LIBRARY = '__import__("importlib").import_module("ds101.widgets.answers")';
const PREDICTION = /(\w+) *= *predict\(/;
const COMPARISON = /(?:[✓✗] )?You predicted: .*?\. Actual result:/; // See `Prediction.compare`.

/** Removes the previous choice from the printed comparisons of the prediction in which the student has clicked. */
function retractComparisons({ content: { widgets } }: NotebookPanel, radio: Element): void {
  const question = widgets.find(({ node }) => node.contains(radio));
  const name = question && sourceOf(question).match(PREDICTION)?.[1];
  const call = new RegExp(`\\b${name}\\.compare\\(`);
  for (const cell of widgets.filter(isCode).filter((each) => name && call.test(sourceOf(each)))) {
    for (const [index, output] of outputsOf(cell).entries()) {
      const { text, ...rest } = output.toJSON();
      if (text) cell.model.outputs.set(index, { ...rest, text: [text].flat().join("").replace(COMPARISON, "Result:") });
    }
  }
}

/** The kernel saves the answer before it runs any later cell, so that a comparison never uses the previous one. */
export function deliverAnswers(tab: NotebookPanel): void {
  tab.node.addEventListener("change", ({ target }) => retractComparisons(tab, target as Element));
  tab.node.addEventListener("ds101-answered", async (event) => {
    const { key, answer, confirm } = (event as CustomEvent).detail;
    await tab.sessionContext.ready; // This also lets a restart clear the queue of requests first.
    const code = `${LIBRARY}.save(${JSON.stringify(String(key))}, ${JSON.stringify(String(answer))})`;
    const request = tab.sessionContext.session?.kernel?.requestExecute({ code, silent: true, stop_on_error: false });
    const reply = await request?.done.catch(console.warn);
    if (reply?.content.status === "ok") confirm();
  });
}
