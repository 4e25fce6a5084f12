// The draft of one lab in the browser's local storage.
//
// Each cell has its own entry, so two tabs that edit different cells never overwrite each other. Only changed cells are
// stored, so the others follow a new release of the site.

export class Draft {
  #prefix;
  #contents = new Map(); // The text of each changed cell, as this tab knows it.
  #stored = new Map(); // What this tab last read from storage or wrote to it.
  #available = true;

  // `onChange(key, text)` reports a change from another tab, where null means that the cell is back to its original text.
  constructor(lab, onChange) {
    this.#prefix = `ds101-lab/${lab}/`;
    try {
      this.#stored = this.#read();
      this.#contents = new Map(this.#stored);
      localStorage.setItem("ds101-lab-test", "test");
      localStorage.removeItem("ds101-lab-test");
    } catch {
      this.#available = false;
    }
    // A page in the back-forward cache misses storage events.
    for (const type of ["storage", "pageshow"]) addEventListener(type, (event) => this.#follow(event, onChange));
  }

  get entries() {
    return new Map(this.#contents);
  }

  // True if closing the page would lose work.
  get unsaved() {
    return [...this.#contents.keys()].some((key) => !this.#isSaved(key));
  }

  get working() {
    return this.#available && !this.unsaved;
  }

  // Saves the text of a cell, or forgets it if `text` is null. Earlier changes that could not be saved are tried again.
  set(key, text) {
    if (text === null) this.#contents.delete(key);
    else this.#contents.set(key, text);
    try {
      for (const name of new Set([key, ...this.#stored.keys(), ...this.#contents.keys()])) {
        if (!this.#isSaved(name)) this.#write(name);
      }
      this.#available = true;
    } catch {
      this.#available = false;
    }
  }

  clear() {
    const keys = [...this.#contents.keys()];
    this.#contents.clear();
    for (const key of keys) this.set(key, null);
  }

  #isSaved(key) {
    return this.#contents.get(key) === this.#stored.get(key);
  }

  #read() {
    const names = Object.keys(localStorage).filter((name) => name.startsWith(this.#prefix));
    return new Map(names.sort().map((name) => [name.slice(this.#prefix.length), localStorage.getItem(name)]));
  }

  #write(key) {
    const text = this.#contents.get(key);
    const found = localStorage.getItem(this.#prefix + key);
    if (found !== null && found !== this.#stored.get(key) && found !== text) {
      // Another tab wrote a version that this one has not seen. Keep it under a key of its own.
      const backupKey = `${key}, from another tab at ${new Date().toISOString()}`;
      localStorage.setItem(this.#prefix + backupKey, found);
      this.#contents.set(backupKey, found);
      this.#stored.set(backupKey, found);
    }
    if (text === undefined) {
      localStorage.removeItem(this.#prefix + key);
      this.#stored.delete(key);
    } else {
      localStorage.setItem(this.#prefix + key, text);
      this.#stored.set(key, text);
    }
  }

  #follow(event, onChange) {
    let found;
    try {
      found = this.#read();
    } catch {
      return; // The page already says that it cannot save.
    }
    if (event.key === null) {
      // All storage was cleared, which is not a request to reset the lab. The text on the page is now the only copy.
      this.#stored.clear();
      for (const [key, text] of this.#contents) onChange(key, text);
      return;
    }
    for (const key of new Set([...found.keys(), ...this.#stored.keys()])) {
      if (!this.#isSaved(key) || found.get(key) === this.#stored.get(key)) continue;
      for (const map of [this.#contents, this.#stored]) {
        if (found.has(key)) map.set(key, found.get(key));
        else map.delete(key);
      }
      onChange(key, found.get(key) ?? null);
    }
  }
}
