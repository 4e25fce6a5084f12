// The browser's storage, in which the grading page keeps its entries.

// Browsers may give all local files the same storage. Each grade has its own key, which holds the answer's random ID.
// Labs and courses therefore never collide, two tabs cannot erase each other's work, and a new page finds old grades.
export const GRADE_KEY = "ds101-grade:";

let mayHaveOldEntries = true;

/**
 * Wait until it is safe to use `localStorage` for the first time.
 *
 * A local file's script can run before Chromium's main process has registered the page. If it opens the storage then,
 * it gets an empty one that discards every write without an error. The main process answers a query about locks only
 * after it has registered the page.
 */
export async function waitForStorage() {
  try {
    await navigator.locks.query();
  } catch {
    // This browser offers no locks here. If it offers no storage either, `store` shows the warning.
  }
}

export function load(key) {
  try {
    return JSON.parse(localStorage.getItem(key));
  } catch {
    return null;
  }
}

/** Return an answer's entries, newest first. They are stored as the newest one, with those of other graders inside. */
export function loadGrades(id) {
  const { others = [], ...newest } = load(GRADE_KEY + id) ?? {};
  return newest.version ? [newest, ...others] : [];
}

export function storeGrades(id, [newest = {}, ...others]) {
  store(GRADE_KEY + id, others.length > 0 ? { ...newest, others } : newest);
}

/**
 * Remove the older half of the entries that are saved in a file and belong to other pages. Return whether there were any.
 *
 * The storage holds about 5 MB, which a class of 500 fills within a term.
 */
function removeOldEntries() {
  const articles = document.querySelectorAll("article[data-id]");
  const ownKeys = new Set(Array.from(articles, (article) => GRADE_KEY + article.dataset.id));
  const otherKeys = Object.keys(localStorage).filter((key) => key.startsWith(GRADE_KEY) && !ownKeys.has(key));
  const isInFile = (entry) => entry.isSaved && (entry.others ?? []).every(isInFile);
  const saved = otherKeys.map((key) => ({ ...load(key), key })).filter(isInFile);
  saved.sort((first, second) => (first.time < second.time ? -1 : 1));
  for (const { key } of saved.slice(0, Math.ceil(saved.length / 2))) {
    localStorage.removeItem(key);
  }
  return saved.length > 0;
}

export function store(key, value) {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch (error) {
    mayHaveOldEntries &&= error.name === "QuotaExceededError" && removeOldEntries();
    if (mayHaveOldEntries) {
      store(key, value);
    } else {
      document.getElementById("storage-warning").hidden = false;
    }
  }
}
