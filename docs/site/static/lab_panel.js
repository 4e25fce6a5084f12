// Shows the result of a lab's or a chapter's check: beside the page in a wide window, and below the check in a narrow one.

import { button, element } from "./cell.js";

const WIDE = matchMedia("screen and (min-width: 70em)"); // panel.css has the same condition.
const MAX_LINKS = 6;

// Each check has a panel. It never moves in the document, because that would reload its frames.
export class Panel {
  static active; // This one marks the editors, and a wide window shows no other.
  // In a narrow window, the card may be out of view, so the page's bar has this line.
  static summary = element("span", { className: "lab-summary" });

  #cells;
  #card; // The metadata of the card, which is untrusted.
  #debuggerSources;
  #errorSources = [];
  #isStale = false;
  #linked = "";

  constructor(check, cells) {
    this.check = check;
    this.#cells = cells;
    const { view, heading, label } = check;
    this.showButton = button("Show the result", () => this.open(), "lab-show");
    this.stopButton = button("Stop", () => view.stopButton.click(), "danger");
    this.closeButton = button("Close", () => this.#close(), "quiet");
    this.status = element("p");
    const title = element("b", {}, heading);
    this.head = element("div", { className: "lab-panel-head" }, title, this.stopButton, this.closeButton, this.status);
    this.links = element("div", { className: "lab-links" });
    this.errors = element("div");
    this.element = element("div", { className: "lab-panel", role: "region", ariaLabel: `Result: ${label}` });
    this.element.append(this.head, this.links, this.errors, view.output);
    view.host.append(this.element);
    view.status.before(this.showButton);
    this.reset();

    // The check's toolbar is out of view in a long answer, so the panel repeats it.
    const changes = { subtree: true, childList: true, attributes: true };
    new MutationObserver(() => this.#showStatus()).observe(view.toolbar, changes);
    view.output.addEventListener("ds101-card", ({ detail }) => {
      this.#card = detail;
      this.#debuggerSources = null;
      this.#showStatus();
      this.#showMarks();
    });
    view.output.addEventListener("ds101-lines", ({ detail }) => {
      this.#debuggerSources = detail;
      if (detail && this.element.offsetHeight) this.open({ shouldScroll: this.isBeside });
      else this.#showMarks();
    });
    WIDE.addEventListener("change", () => this.#layOut());
    this.#layOut();
  }

  get isBeside() {
    return WIDE.matches && Panel.active === this;
  }

  get isComplete() {
    return this.#card?.complete === true;
  }

  open(options) {
    Panel.active?.element.classList.remove("lab-active");
    Panel.active = this;
    this.element.classList.add("lab-active");
    this.element.hidden = this.showButton.hidden = false;
    this.#showMarks(options);
  }

  // Forgets the previous result.
  clear() {
    this.#card = this.#debuggerSources = null;
    this.#errorSources = [];
    this.errors.replaceChildren();
    this.isStale = false;
  }

  reset() {
    this.clear();
    this.deactivate();
    this.element.hidden = this.showButton.hidden = true;
  }

  set isStale(value) {
    if (value && this.#isStale) return;
    this.#isStale = value;
    this.element.classList.toggle("lab-stale", value);
    this.#showMarks();
  }

  // Repeats the traceback of a cell that failed before the check, and marks its line.
  showError({ view, text, label }) {
    const traceback = view?.output.querySelector(".error");
    if (!traceback) return;
    this.errors.append(traceback.cloneNode(true));
    const line = Number.parseInt(traceback.textContent.split(`${label}, line `).at(-1), 10);
    if (line) this.#errorSources.push({ text, marks: [{ line, kind: "error", fact: "has an error" }] });
    this.#showMarks();
  }

  #close() {
    this.deactivate();
    this.showButton.focus({ preventScroll: true });
  }

  deactivate() {
    if (Panel.active !== this) return;
    Panel.active = undefined;
    Panel.summary.textContent = "";
    this.element.classList.remove("lab-active");
    for (const { view } of this.#cells) view?.showMarks([]);
  }

  #layOut() {
    this.element.classList.toggle("ds101-beside", WIDE.matches);
    document.body.dataset.wide = WIDE.matches; // The frames update their styles when an attribute of the body changes.
  }

  #showStatus() {
    const { status, busy } = this.check.view;
    this.status.textContent = status.textContent;
    if (!busy && document.activeElement === this.stopButton) this.closeButton.focus();
    this.stopButton.hidden = !busy;
    const headline = !this.#isStale && typeof this.#card?.headline === "string" ? this.#card.headline : "";
    if (Panel.active === this) Panel.summary.textContent = `${status.textContent} ${headline.replaceAll("`", "")}`;
  }

  async #showMarks(options) {
    if (this.#isStale) this.#showLinks([]);
    if (Panel.active !== this) return;
    // The card is still useful if the editor cannot be downloaded.
    const editor = await import("./editor.js").catch(() => null);
    if (!editor || Panel.active !== this) return;
    const sourcesIn = (value) => (this.#isStale ? [] : [...editor.sourcesIn(value), ...this.#errorSources]);
    const ofCard = sourcesIn(this.#card?.sources);
    const shown = this.#debuggerSources ? sourcesIn(this.#debuggerSources) : ofCard;
    const cells = this.#cells.filter(({ role }) => role === "task" || role === "setup");
    for (const { view, text } of cells) view.showMarks(editor.marksFor(text, shown), options);
    // The links stay the same in the debugger, whose buttons would otherwise move between clicks.
    this.#showLinks(cells.flatMap((cell) => editor.marksFor(cell.text, ofCard).map((mark) => ({ cell, ...mark }))));
  }

  #showLinks(marks) {
    const links = marks
      .filter(({ fact }) => fact)
      .slice(0, MAX_LINKS)
      .map((mark) => this.#link(mark));
    const linked = links.map((link) => link.textContent).join("\n");
    if (linked !== this.#linked) this.links.replaceChildren(...links); // An update must not take a link's focus.
    this.#linked = linked;
  }

  #link({ cell, line, fact }) {
    const place = cell.heading === this.check.heading ? "" : ` of ${cell.heading.split(" · ")[0]}`;
    const words = fact.split("`").map((part, index) => (index % 2 ? element("code", {}, part) : part));
    const onclick = () => {
      this.open();
      cell.view.goToLine(line);
    };
    return element("button", { type: "button", onclick }, `Line ${line}${place} `, ...words);
  }
}
