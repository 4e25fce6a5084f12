// Shows a card's marks in a CodeMirror editor. JupyterLab and the website share this file.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView } from "@codemirror/view";

// If a line has several marks, the editor shows the one whose kind comes last here.
const KINDS = ["skipped", "handler", "origin", "current", "marked", "error"] as const;

export interface Mark {
  /** The line's number, starting at 1. */
  line: number;
  kind: (typeof KINDS)[number];
  /** The words that follow "Line 22", with code between backticks. They may be empty. */
  fact: string;
}

export interface Source {
  /** The whole code of a cell as it ran. */
  text: string;
  marks: Mark[];
}

/** Returns the well-formed sources and marks in a list, which may come from an untrusted output. */
export function sourcesIn(value: unknown): Source[] {
  return objectsIn(value).flatMap(({ text, marks }) =>
    typeof text === "string" ? [{ text, marks: marksIn(marks) }] : [],
  );
}

function marksIn(value: unknown): Mark[] {
  return objectsIn(value).flatMap(({ line, kind: name, fact }) => {
    const kind = KINDS.find((known) => known === name);
    if (!kind || typeof line !== "number" || !Number.isInteger(line) || line < 1) return [];
    return [{ line, kind, fact: typeof fact === "string" ? fact : "" }];
  });
}

function objectsIn(value: unknown): Record<string, unknown>[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "object" && item !== null) : [];
}

/** Returns the marks of the sources that match an editor's text, with the editor's line numbers. */
export function marksFor(text: string, sources: Source[]): Mark[] {
  const written = codeIn(text);
  return sources.flatMap((source) => {
    const ran = codeIn(source.text);
    if (ran.lines.length !== written.lines.length) return [];
    if (!written.lines.every((line, index) => ranAs(line, ran.lines[index] ?? ""))) return [];
    return source.marks
      .filter(({ line }) => line > ran.offset && line <= ran.offset + ran.lines.length)
      .map((mark) => ({ ...mark, line: mark.line - ran.offset + written.offset }));
  });
}

// IPython removes leading blank lines, cell magics and common indentation. `offset` counts the removed lines.
function codeIn(text: string): { lines: string[]; offset: number } {
  const all = text.trimEnd().split(/\r\n?|\n/);
  const offset = all.findIndex((line) => line.trim() && !line.startsWith("%%"));
  const indentation = all[offset]?.match(/^\s*/)?.[0] ?? "";
  const dedented = (line: string) => (line.startsWith(indentation) ? line.slice(indentation.length) : line);
  return { lines: offset < 0 ? [] : all.slice(offset).map((line) => dedented(line).trimEnd()), offset };
}

// IPython turns magics, shell commands and requests for help into calls, and it may remove a doctest's prompts.
function ranAs(written: string, ran: string): boolean {
  if (written === ran || (ran.includes("get_ipython().") && /[%!?]/.test(written))) return true;
  return written.match(/^\s*(?:>>>|\.\.\.)(.*)/)?.[1]?.trim() === ran.trim();
}

const setMarks = StateEffect.define<DecorationSet>();
const shownMarks = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marks, transaction) {
    for (const effect of transaction.effects) if (effect.is(setMarks)) return effect.value;
    return transaction.docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

// JupyterLab does not tell CodeMirror that its theme is dark, so these colors are translucent and suit both themes.
const style = EditorView.baseTheme({
  ".cm-line.ds101-line-marked": { backgroundColor: "#f5c40033", boxShadow: "inset 3px 0 #c48f00" },
  ".cm-line.ds101-line-origin": { backgroundColor: "#7d889926", boxShadow: "inset 3px 0 #7d8899" },
  ".cm-line.ds101-line-error": { backgroundColor: "#e5484d2b", boxShadow: "inset 3px 0 #e5484d" },
  ".cm-line.ds101-line-current": { backgroundColor: "#3b8eea22", boxShadow: "inset 3px 0 #3b8eea" },
  ".cm-line.ds101-line-handler": { boxShadow: "inset 3px 0 #3b8eea" },
  ".cm-line.ds101-line-skipped": { opacity: "0.62" },
  ".cm-line.ds101-line-skipped span": { color: "inherit" },
  ".cm-line[data-ds101-fact]": { position: "relative", overflowX: "clip" },
  // The fact is out of the flow and is cut to the room beside the code, so that the line keeps its height.
  ".cm-line[data-ds101-fact]::after": {
    content: "attr(data-ds101-fact)",
    position: "absolute",
    display: "-webkit-inline-box",
    "-webkit-box-orient": "vertical",
    "-webkit-line-clamp": "1",
    overflow: "hidden",
    marginLeft: "2ch",
    whiteSpace: "normal",
    fontFamily: "system-ui, sans-serif",
    opacity: "0.75",
    pointerEvents: "none",
  },
});

/** Replaces an editor's marks. Any edit clears them. */
export function showMarks(view: EditorView, marks: Mark[]): void {
  const shown = view.state.field(shownMarks, false);
  if (marks.length === 0 && !shown?.size) return;
  if (!shown) view.dispatch({ effects: StateEffect.appendConfig.of([shownMarks, style]) });
  const { doc } = view.state;
  const inRange = marks.filter(({ line }) => line >= 1 && line <= doc.lines);
  inRange.sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
  const byLine = new Map(inRange.map((mark) => [mark.line, mark]));
  const ranges = Array.from(byLine.values(), (mark) => decorationOf(mark).range(doc.line(mark.line).from));
  view.dispatch({ effects: setMarks.of(Decoration.set(ranges, true)) });
}

function decorationOf({ kind, fact }: Mark): Decoration {
  const words = fact.replace(/`/g, "");
  const attributes: Record<string, string> = {};
  if (kind === "skipped") attributes.title = "This line did not run in this event.";
  else if (words && kind !== "handler") Object.assign(attributes, { title: words, "data-ds101-fact": `← ${words}` });
  return Decoration.line({ class: `ds101-line-${kind}`, attributes });
}

/** Focuses an editor, and puts its cursor before the code of a line, which it scrolls into view. */
export function goToLine(view: EditorView, line: number): void {
  const { doc } = view.state;
  const { from, text } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  const anchor = from + text.search(/\S|$/);
  view.focus();
  view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "center" }) });
}
