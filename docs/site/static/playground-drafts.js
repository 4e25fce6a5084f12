// The visitor's drafts. Each has its own key in localStorage, so that one tab never overwrites the drafts of another.

const PREFIX = "ds101:playground:";
const unsaved = new Map(); // Drafts that the browser refused to store last until the page is closed.

function storedIds() {
  try {
    return Object.keys(localStorage)
      .filter((key) => key.startsWith(PREFIX))
      .map((key) => key.slice(PREFIX.length));
  } catch {
    return [];
  }
}

/** Return the draft with this ID as `{id, origin, code, savedAt}`, or undefined if it is missing or unreadable. */
export function find(id) {
  try {
    const draft = unsaved.get(id) ?? JSON.parse(localStorage.getItem(PREFIX + id));
    return typeof draft?.code === "string" ? { ...draft, id } : undefined;
  } catch {
    return undefined;
  }
}

/** Return all drafts, starting with the one that was changed last. */
export function all() {
  const ids = new Set([...storedIds(), ...unsaved.keys()]);
  return [...ids]
    .map(find)
    .filter(Boolean)
    .sort((a, b) => b.savedAt - a.savedAt);
}

/**
 * Save `code` as the next version of `previous`, and return the draft. This starts a new draft if `previous` is an
 * example or shared code, or if another tab has changed or deleted it.
 */
export function save(previous, code) {
  const id = find(previous.id)?.code === previous.code ? previous.id : unusedId();
  const draft = { origin: previous.origin, code, savedAt: Date.now() };
  try {
    localStorage.setItem(PREFIX + id, JSON.stringify(draft));
    unsaved.delete(id);
  } catch {
    unsaved.set(id, draft);
  }
  return { ...draft, id };
}

export function remove(id) {
  unsaved.delete(id);
  if (storedIds().includes(id)) localStorage.removeItem(PREFIX + id);
}

export function hasUnsaved() {
  return unsaved.size > 0;
}

function unusedId() {
  const numbers = [...storedIds(), ...unsaved.keys()].map((id) => Number(id.replace("draft-", "")) || 0);
  return `draft-${Math.max(0, ...numbers) + 1}`;
}
