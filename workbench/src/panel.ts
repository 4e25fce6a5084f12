// The Check panel: a menu of tasks, the status, links to the marked lines, the check's outputs, the hints, and a line
// about the searches with more seeds.

import type { Cell, CodeCell } from "@jupyterlab/cells";
import type { IRenderMimeRegistry } from "@jupyterlab/rendermime";
import { Panel, Widget } from "@lumino/widgets";
import { type Action, element } from "./elements";
import type { Note } from "./kernel";
import type { SearchLine } from "./search-line";
import type { Status } from "./status";
import type { Task } from "./tasks";

export interface Link extends Action {
  kind: string;
}

export interface Handlers {
  select(index: number): void;
  read(): void;
  visit(cell: Cell): void;
  close(): void;
  leave(): void;
  pressKey(): void;
}

export interface Contents {
  tasks: Task[];
  task: Task;
  status: Status;
  button: Action;
  links: Link[];
  output: CodeCell | null;
  search: SearchLine | null;
}

export const VISIT = "Go to that cell";

function withCode(text: string): (string | HTMLElement)[] {
  return text.split("`").map((part, index) => (index % 2 ? element("code", "code", { textContent: part }) : part));
}

export class CheckPanel extends Panel {
  private readonly menu = element("select", "menu", { ariaLabel: "Task" });
  private readonly button = element("button", "button");
  private readonly message = element("span", "message");
  private readonly links = element("span", "links");
  private readonly note = element("div", "note");
  private readonly body = new Panel();
  private readonly search = element("span", "search-text");
  private readonly searchButton = element("button", "link");
  private output: Widget | undefined;
  private hints: Widget | undefined;
  private contents: Contents | undefined;

  constructor(
    private readonly renderers: IRenderMimeRegistry,
    private readonly handlers: Handlers,
  ) {
    super();
    this.addClass("ds101-bench");
    Object.assign(this.node, { role: "region", ariaLabel: "Check", tabIndex: -1 });
    this.node.addEventListener("keydown", (event) => this.onKey(event), true);
    this.menu.onchange = () => handlers.select(this.menu.selectedIndex);
    const read = element("button", "link", { textContent: "Read the task", onclick: handlers.read });
    const close = element("button", "close", {
      textContent: "×",
      ariaLabel: "Close the panel",
      onclick: handlers.close,
    });
    close.title = "Close the panel. Alt+Shift+Enter opens it again.";
    this.addRow("header", this.menu, read, this.button, close);
    this.addRow("status", this.message, this.links);
    this.addWidget(new Widget({ node: this.note }));
    this.body.addClass("ds101-beside");
    this.addWidget(this.body);
    this.addRow("search", this.search, this.searchButton); // At the bottom, it never moves the card.
  }

  /** Replaces only what has changed, so that the focus, an open hint and the debugger stay as they are. */
  display(contents: Contents): void {
    const { tasks, task, status, button, links, output } = contents;
    const previous = this.contents;
    const changed = (part: (each: Contents) => unknown) => !previous || part(previous) !== part(contents);
    this.contents = contents;
    this.node.dataset.state = status.state;
    this.message.textContent =
      status.message || (links.length > 0 ? "" : "Edit your answer, and press Shift+Enter to check it again.");
    this.button.textContent = button.label;
    this.button.onclick = button.follow;
    if (changed((each) => each.tasks.map(({ title }) => title).join())) {
      this.menu.replaceChildren(...tasks.map(({ title }) => new Option(title)));
    }
    this.menu.selectedIndex = tasks.indexOf(task);
    if (changed((each) => each.links.map(({ label, kind }) => label + kind).join())) {
      this.links.replaceChildren(...links.map((link, index) => this.linkButton(link, index)));
    }
    if (changed((each) => each.status.note)) this.showNote(status.note);
    if (changed((each) => each.output)) this.showOutput(output);
    if (changed((each) => each.task.hints)) this.showHints(task.hints);
    this.showSearch(contents.search);
    if (status.state === "busy" || changed((each) => each.output)) this.body.node.scrollTop = 0;
  }

  private addRow(name: string, ...children: HTMLElement[]): void {
    const node = element("div", name);
    node.append(...children);
    this.addWidget(new Widget({ node }));
  }

  private linkButton({ label, kind }: Link, index: number): HTMLElement {
    const button = element("button", "link", { onclick: () => this.contents?.links[index].follow() });
    button.dataset.kind = kind;
    button.append(...withCode(label));
    return button;
  }

  private showSearch(line: SearchLine | null): void {
    this.node.dataset.search = line?.kind ?? "none";
    this.search.textContent = line?.text ?? "";
    this.searchButton.textContent = line?.action?.label ?? "";
    this.searchButton.hidden = !line?.action;
    this.searchButton.onclick = line?.action?.follow ?? null;
  }

  private showNote(note: Note | undefined): void {
    this.note.replaceChildren(...(note ? withCode(`${note.text} `) : []));
    const cell = note?.cell;
    if (!cell) return;
    this.note.append(element("button", "link", { textContent: VISIT, onclick: () => this.handlers.visit(cell) }));
  }

  /** The copy shares the cell's model, so it is trusted only if the cell is. */
  private showOutput(cell: CodeCell | null): void {
    this.output?.dispose();
    this.output = cell?.cloneOutputArea();
    if (this.output) this.body.insertWidget(0, this.output);
  }

  private showHints(markdown: string): void {
    this.hints?.dispose();
    const hints = this.renderers.createRenderer("text/markdown");
    hints.addClass("ds101-bench-hints");
    void hints.renderModel(this.renderers.createModel({ data: { "text/markdown": markdown }, trusted: false }));
    this.body.addWidget(hints);
    this.hints = hints;
  }

  /** These keys cannot be JupyterLab's shortcuts, because a card suppresses those. */
  private onKey(event: KeyboardEvent): void {
    if (event.key === "Escape") this.handlers.leave();
    else if (event.key === "Enter" && event.shiftKey && !event.altKey) this.handlers.pressKey();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
}
