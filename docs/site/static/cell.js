// Turns a notebook cell that MyST-NB rendered into one that can be edited and run. The page decides what running means.

export function element(tag, properties = {}, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

export function button(textContent, onclick, style = "") {
  return element("button", { type: "button", className: `ds-button small ${style}`, textContent, onclick });
}

export class EditableCell {
  #source;
  #editor;
  #opening;
  #busy = false;
  #marks = [];
  onCheck; // If the page sets this before the editor opens, Shift+Enter calls it.

  // `host` is a `div.cell`. The editor is downloaded only when the user first edits a cell.
  constructor(host, { label, source, runLabel = "Run", onRun, onStop, onChange, onRestore }) {
    Object.assign(this, { host, label, onRun, onChange, onRestore });
    this.input = host.querySelector(".cell_input");
    this.listing = this.input.firstElementChild;
    this.recording = host.querySelector(".cell_output");
    this.original = source ?? this.listing.querySelector("pre").textContent.replace(/\n$/, "");
    this.#source = this.original;

    this.runButton = button(runLabel, () => this.#run(), "primary");
    this.stopButton = button("Stop", () => onStop(), "danger");
    this.editButton = button("Edit", () => this.edit(), "ds101-edit");
    this.restoreButton = button("Restore original", () => this.restore());
    this.status = element("span", { className: "ds101-cell-status", role: "status" });
    const buttons = [this.runButton, this.stopButton, this.editButton, this.restoreButton];
    this.toolbar = element("div", { className: "ds101-toolbar", role: "group", ariaLabel: label }, ...buttons);
    this.toolbar.append(this.status);
    this.output = element("div", { className: "ds101-output", hidden: true });
    this.input.after(this.toolbar);
    host.append(this.output);
    host.classList.add("ds101-editable");

    // Selecting code in order to copy it must not replace the listing.
    this.listing.addEventListener("click", () => getSelection().isCollapsed && this.edit());
    this.#update();
  }

  get source() {
    return this.#source;
  }

  set source(value) {
    this.#source = value;
    if (this.#editor) this.#editor.value = value;
    else if (this.edited) this.#open();
    this.#update();
  }

  get edited() {
    return this.#source !== this.original;
  }

  get busy() {
    return this.#busy;
  }

  set busy(value) {
    const hadFocus = document.activeElement === this.stopButton;
    this.#busy = value;
    this.#update();
    if (hadFocus && !value) this.runButton.focus();
  }

  async edit() {
    await this.#open();
    this.#editor?.focus();
  }

  async showMarks(marks, { shouldScroll = false } = {}) {
    if (marks.length === 0 && this.#marks.length === 0) return;
    this.#marks = marks;
    await this.#open();
    this.#editor?.showMarks(this.#marks);
    const handler = this.#marks.find(({ kind }) => kind === "handler");
    if (shouldScroll && handler) this.#editor?.scrollToLine(handler.line);
  }

  async goToLine(line) {
    this.input.closest("details")?.setAttribute("open", "");
    await this.#open();
    this.#editor?.goToLine(line);
  }

  // Brings back the original code and its recorded output.
  restore() {
    if (this.edited && !confirm(`Discard your changes to “${this.label}”?`)) return;
    this.source = this.original;
    this.output.replaceChildren();
    this.output.hidden = true;
    if (this.recording) this.recording.hidden = false;
    this.showStatus("The original code is back.");
    this.#update();
    (this.editButton.offsetParent ? this.editButton : this.runButton).focus(); // Folded code has no Edit button.
    this.onChange?.(this.#source);
    this.onRestore?.();
  }

  // Hides the recorded output, and returns the element for the new one.
  replaceOutput() {
    if (this.recording) this.recording.hidden = true;
    this.output.hidden = false;
    this.#update();
    return this.output;
  }

  showStatus(text) {
    this.status.textContent = text;
  }

  #run() {
    if (!this.#busy) this.onRun(this);
  }

  #open() {
    this.#opening ??= import("./editor.js").then(
      ({ createEditor }) => {
        this.listing.hidden = true;
        this.#editor = createEditor(this.input, {
          value: this.#source,
          label: this.label,
          onRun: () => this.#run(),
          onCheck: this.onCheck,
          onChange: () => this.#onEdit(),
        });
      },
      () => {
        this.#opening = undefined;
        this.showStatus("The editor could not be downloaded. Check your connection and reload the page.");
      },
    );
    return this.#opening;
  }

  #onEdit() {
    if (this.#editor.value === this.#source) return;
    this.#source = this.#editor.value;
    if (!this.#busy) this.showStatus("Edited, but not run yet.");
    this.#update();
    this.onChange?.(this.#source);
  }

  #update() {
    this.runButton.ariaDisabled = String(this.#busy); // A disabled button would lose the keyboard focus.
    this.stopButton.hidden = !this.#busy;
    this.restoreButton.hidden = this.#busy || !(this.edited || (this.recording && !this.output.hidden));
  }
}
