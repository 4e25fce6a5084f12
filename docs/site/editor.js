// The site's Python editor. The build bundles this file with CodeMirror as _static/editor.js.

import { defaultKeymap, history, historyKeymap, indentLess, indentMore } from "@codemirror/commands";
import { pythonLanguage } from "@codemirror/lang-python";
import { bracketMatching, HighlightStyle, indentOnInput, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { EditorState } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { goToLine, showMarks } from "../../workbench/src/marks.ts";

export { marksFor, sourcesIn } from "../../workbench/src/marks.ts";

// The colors come from site.css, so they follow the light and dark themes.
const theme = EditorView.theme({
  "&": {
    color: "var(--ds-ink)",
    background: "var(--ds-band)",
    border: "1px solid var(--ds-edge)",
    borderRadius: "var(--ds-radius)",
    fontSize: "0.8125rem",
    overflow: "hidden",
  },
  "&.cm-focused": { outline: "2px solid var(--ds-accent)" },
  ".cm-scroller": { fontFamily: "var(--ds-mono)", lineHeight: "1.5", overflow: "auto" },
  ".cm-content": { caretColor: "var(--ds-ink)", padding: "8px 0" },
  ".cm-gutters": { color: "var(--ds-soft)", background: "var(--ds-band)", border: "none" },
  ".cm-specialChar": { color: "var(--ds-bad)" },
  // The shared style fades these lines, which leaves too little contrast on this background.
  ".cm-content .cm-line.ds101-line-skipped, .ds101-line-skipped span": {
    color: "var(--ds-soft)",
    fontStyle: "italic",
    opacity: "1",
  },
  ".editor-help": {
    color: "var(--ds-soft)",
    borderTop: "1px solid var(--ds-edge)",
    fontSize: "0.75rem",
    padding: "2px 8px",
  },
  // The line keeps its space while it is hidden. Otherwise a button below the editor would move in the middle of a click.
  "&:not(.cm-focused) .editor-help": { visibility: "hidden" },
  "@media (hover: none)": { ".editor-help": { display: "none" } },
});

const highlighting = HighlightStyle.define([
  { tag: tags.comment, color: "var(--ds-soft)", fontStyle: "italic" },
  { tag: [tags.keyword, tags.meta], color: "var(--ds-purple)" },
  { tag: [tags.string, tags.escape], color: "var(--ds-good)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--ds-warn)" },
  {
    tag: [tags.definition(tags.className), tags.function(tags.definition(tags.variableName))],
    color: "var(--ds-accent)",
    fontWeight: "600",
  },
]);

/**
 * Make Tab indent, but only after the user has clicked or typed in the editor, so that tabbing through the page neither
 * stops here nor changes the code. Escape gives Tab back to the browser.
 */
function tabIndentation() {
  let editing = false;
  return [
    EditorView.domEventObservers({
      mousedown() {
        editing = true;
      },
      blur(_event, view) {
        // Switching to another window also sends this event, but the editor remains the active element.
        if (view.root.activeElement !== view.contentDOM) editing = false;
      },
      keydown({ key }) {
        if (!["Tab", "Shift", "Control", "Alt", "Meta"].includes(key)) editing = key !== "Escape";
      },
    }),
    keymap.of([
      { key: "Tab", run: (view) => editing && indentMore(view), shift: (view) => editing && indentLess(view) },
    ]),
  ];
}

let editorCount = 0;

/**
 * Add an editor to `parent`.
 *
 * `onChange(text)` is called after each edit by the user, and `onRun()` for Ctrl+Enter, Cmd+Enter or Shift+Enter.
 * If there is an `onCheck()`, Shift+Enter calls that instead.
 * Assigning to `value` loads another document: it clears the undo history and does not call `onChange`.
 */
export function createEditor(parent, options = {}) {
  const { value = "", label = "Python code", readOnly = false, onChange, onRun, onCheck } = options;
  const help = document.createElement("div");
  help.id = `editor-help-${++editorCount}`;
  help.className = "editor-help";
  help.textContent = [
    onCheck && "Shift+Enter checks your answer.",
    onRun && `${/Mac|iPhone|iPad/.test(navigator.platform) ? "Cmd" : "Ctrl"}+Enter runs the code.`,
    readOnly ? "This code is read-only." : "Escape, then Tab, leaves the editor.",
  ]
    .filter(Boolean)
    .join(" ");

  const bind = (key, action) => ({
    key,
    run() {
      action();
      return true;
    },
  });
  const extensions = [
    keymap.of(
      onRun ? [bind("Ctrl-Enter", onRun), bind("Meta-Enter", onRun), bind("Shift-Enter", onCheck ?? onRun)] : [],
    ),
    tabIndentation(),
    keymap.of([...defaultKeymap, ...historyKeymap]),
    history(),
    lineNumbers(),
    highlightSpecialChars(), // Invisible characters could disguise what shared code does.
    pythonLanguage,
    indentUnit.of("    "),
    indentOnInput(),
    bracketMatching(),
    syntaxHighlighting(highlighting),
    theme,
    EditorState.readOnly.of(readOnly),
    EditorView.contentAttributes.of({ "aria-label": label, "aria-describedby": help.id, tabindex: "0" }),
    EditorView.updateListener.of((update) => update.docChanged && onChange?.(update.state.doc.toString())),
  ];
  const view = new EditorView({ parent, state: EditorState.create({ doc: value, extensions }) });
  view.dom.append(help);

  return {
    get value() {
      return view.state.doc.toString();
    },
    set value(text) {
      view.setState(EditorState.create({ doc: text, extensions }));
    },
    focus: () => view.focus(),
    showMarks: (marks) => showMarks(view, marks),
    scrollToLine(line) {
      view.dispatch({
        effects: EditorView.scrollIntoView(view.state.doc.line(line).from, { yMargin: innerHeight / 4 }),
      });
    },
    goToLine: (line) => goToLine(view, line),
    // Moves the cursor to an offset in the text, and scrolls its line to the top.
    reveal(offset) {
      view.dispatch({ selection: { anchor: offset } });
      // `scrollIntoView` would scroll the page too.
      view.requestMeasure({
        read: () => view.lineBlockAt(offset).top,
        write: (top) => view.scrollDOM.scrollTo(0, top),
      });
    },
  };
}
