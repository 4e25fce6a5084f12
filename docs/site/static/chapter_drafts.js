// Finds the draft of a chapter's cell. A key ends with the cell's ID, which changes with its code but not its position.

import { EXERCISE_MARKER } from "./chapter_exercise.js";

const definitions = (code) => [...code.matchAll(/^(?:class|def) +(\w+)/gm)].map(([, name]) => name);

// Returns the key of the cell's draft, if it has one. A revised exercise takes over a draft that has lost its cell and
// defines the same names. Other cells do not, because an old draft would replace code that was merged into them.
export function findDraft(drafts, { id, source }, cells) {
  const keys = [...drafts.entries.keys()];
  const own = keys.find((key) => key.endsWith(`:${id}`));
  const names = definitions(source);
  if (own || !source.includes(EXERCISE_MARKER) || names.length === 0) return own;
  const hasLostCell = (key) => !key.includes("-copy-") && !cells.some((cell) => key.endsWith(`:${cell.id}`));
  return keys.filter(hasLostCell).find((key) => names.every((name) => definitions(drafts.get(key)).includes(name)));
}
