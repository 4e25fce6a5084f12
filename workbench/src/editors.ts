// Shows line numbers and marks in a notebook's editors.

import type { Cell } from "@jupyterlab/cells";
import type { Notebook } from "@jupyterlab/notebook";
import { definitionsIn, editorOf, isCode, sourceOf } from "./cells";
import { goToLine, type Mark, marksFor, type Source, showMarks } from "./marks";
import type { Link } from "./panel";

const LINKED_KINDS = ["error", "marked", "origin"];

export class Editors {
  private readonly shown = new WeakMap<Cell, string>();

  constructor(private readonly notebook: Notebook) {}

  dispose(): void {
    this.mark([]);
    for (const cell of this.notebook.widgets.filter((each) => each.hasClass("ds101-numbered"))) {
      cell.removeClass("ds101-numbered");
      cell.updateEditorConfig({ lineNumbers: false, lineWrap: false, ...this.notebook.editorConfig.code });
    }
  }

  number(cells: Cell[]): void {
    for (const cell of cells.filter(isCode)) {
      cell.addClass("ds101-numbered");
      cell.updateEditorConfig({ lineNumbers: true, lineWrap: true });
    }
  }

  /** Replaces the marks in all cells. An editor that does not exist yet gets its marks when it is created. */
  mark(sources: Source[]): void {
    for (const cell of this.notebook.widgets.filter(isCode)) {
      const marks = marksFor(sourceOf(cell), sources);
      const key = JSON.stringify(marks);
      if (marks.length === 0 && key === (this.shown.get(cell) ?? key)) continue;
      this.shown.set(cell, key);
      void cell.ready.then(() => {
        const editor = cell.isDisposed ? undefined : editorOf(cell);
        if (editor && this.shown.get(cell) === key) showMarks(editor, marks);
      });
    }
  }

  /** Returns links to the highlighted lines, or else to their handler. Lines outside `home` name their class. */
  links(sources: Source[], home: Cell | undefined): Link[] {
    const links = this.notebook.widgets.filter(isCode).flatMap((cell) => {
      const names = definitionsIn(cell);
      const place = cell === home ? "" : ` of ${names.length === 1 ? `\`${names[0]}\`` : "another cell"}`;
      return marksFor(sourceOf(cell), sources).map((mark) => ({
        label: `Line ${mark.line}${place} ${mark.fact}`.trim(),
        kind: mark.kind,
        follow: () => void this.visit(cell, mark),
      }));
    });
    const highlighted = LINKED_KINDS.flatMap((kind) => links.filter((link) => link.kind === kind));
    return highlighted.length > 0 ? highlighted : links.filter((link) => link.kind === "handler");
  }

  /** Returns the cell that has an event's handler, with the range of lines to show. */
  locate(sources: Source[]): { cell: Cell; first: number; last: number } | undefined {
    for (const cell of this.notebook.widgets.filter(isCode)) {
      const marks = marksFor(sourceOf(cell), sources).filter((mark) => mark.kind !== "skipped");
      const handler = marks.find((mark) => mark.kind === "handler");
      if (handler) return { cell, first: handler.line, last: Math.max(...marks.map((mark) => mark.line)) };
    }
    return undefined;
  }

  private async visit(cell: Cell, mark: Mark): Promise<void> {
    this.notebook.deselectAll();
    this.notebook.activeCellIndex = this.notebook.widgets.indexOf(cell);
    cell.inputHidden = false;
    if (!cell.inViewport) await this.notebook.scrollToCell(cell);
    await cell.ready;
    this.notebook.mode = "edit";
    const editor = editorOf(cell);
    if (editor) goToLine(editor, mark.line);
  }
}
