// Reads a result from the data in a cell's outputs. The data may be untrusted, so it is only ever used as text.

import type { Cell, CodeCell } from "@jupyterlab/cells";
import { isCode, sourceOf } from "./cells";
import { type Source, sourcesIn } from "./marks";

export interface Result {
  headline: string;
  sources: Source[];
  isFinal: boolean;
  isComplete: boolean;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: IPython colors a traceback with escape sequences.
const COLOR = /\u001b\[[\d;]*m/g;
const UNNUMBERED = /^\s*\n/; // IPython does not count leading blank lines.
const FRAME = /Cell In ?\[(\d+)\], line (\d+)/g;

export function outputsOf(cell: CodeCell) {
  const { outputs } = cell.model;
  return Array.from({ length: outputs.length }, (_, index) => outputs.get(index));
}

const isResult = ({ metadata }: { metadata: object }) => "ds101_points" in metadata || "ds101_solved" in metadata;

/** Returns whether a cell's outputs record points or the verdict of an exercise. */
export const hasResult = (cell: Cell): cell is CodeCell => isCode(cell) && outputsOf(cell).some(isResult);

/** Returns the outputs that record a cell's points, with only their metadata. */
export function scoresIn(cell: Cell): object[] {
  const outputs = isCode(cell) ? outputsOf(cell) : [];
  return outputs.flatMap(({ metadata }) => ("ds101_points" in metadata ? { metadata } : []));
}

/** Returns the hash of the code that a cell's result is about, if it records one. */
export function fingerprintIn(cell: Cell): unknown {
  if (cell.isDisposed || !isCode(cell)) return undefined;
  return outputsOf(cell).find(({ metadata }) => metadata.ds101_fingerprint)?.metadata.ds101_fingerprint;
}

/** Stores the hash of the checked code beside the result. See `ds101/workbench/fingerprints.py`. */
export function storeFingerprint(cell: CodeCell, fingerprint: string | undefined): void {
  if (!fingerprint || cell.isDisposed) return;
  for (const [index, output] of outputsOf(cell).entries()) {
    if (!isResult(output)) continue;
    const metadata = { ...output.metadata, ds101_fingerprint: fingerprint };
    cell.model.outputs.set(index, { ...output.toJSON(), metadata });
  }
}

/** Returns the first card of a cell that shows a problem, or else its last card. */
export function cardIn(cell: CodeCell): Result | undefined {
  const cards = outputsOf(cell).flatMap((output) => {
    const card = output.metadata.ds101_card as Record<string, unknown> | undefined;
    if (card?.version !== 1) return [];
    return {
      headline: typeof card.headline === "string" ? card.headline : "",
      sources: sourcesIn(card.sources),
      isFinal: card.final === true,
      isComplete: card.complete === true,
    };
  });
  return cards.find((card) => !card.isComplete) ?? cards.at(-1);
}

/** Returns a cell's exception, with a mark on its innermost line in the cells that have run. */
export function errorIn(cell: CodeCell, ran: CodeCell[]): Result | undefined {
  const output = outputsOf(cell).find(({ type }) => type === "error");
  if (!output) return undefined;
  const { ename, evalue, traceback } = output.toJSON();
  const fact = ename === "KeyboardInterrupt" ? "was interrupted" : `raised \`${ename}\``;
  const mark = (owner: CodeCell | undefined, line: string | undefined): Source[] =>
    owner && line
      ? [{ text: sourceOf(owner).replace(UNNUMBERED, ""), marks: [{ line: Number(line), kind: "error", fact }] }]
      : [];
  const frames = [...String(traceback).replace(COLOR, "").matchAll(FRAME)].flatMap(([, count, line]) => {
    const owner = [cell, ...ran].find((each) => !each.isDisposed && each.model.executionCount === Number(count));
    return mark(owner, line);
  });
  // Some errors of indentation have no frame.
  const sources = frames.length > 0 ? frames.slice(-1) : mark(cell, String(evalue).match(/line (\d+)\)$/)?.[1]);
  return { headline: `${ename}: ${evalue}`, sources, isFinal: true, isComplete: false };
}
