// The site's Python editor. The build bundles this file with CodeMirror as _static/editor.js.

import { defaultKeymap, history, historyKeymap, indentLess, indentMore } from "@codemirror/commands";
import { pythonLanguage } from "@codemirror/lang-python";
import { bracketMatching, HighlightStyle, indentOnInput, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const LIGHT = {
  "--editor-background": "#f8f9fb",
  "--editor-text": "#1c2128",
  "--editor-border": "#c5cad3",
  "--editor-comment": "#59636e",
  "--editor-keyword": "#a3196f",
  "--editor-string": "#14662f",
  "--editor-constant": "#8f4200",
  "--editor-definition": "#0b55b8",
};
const DARK = {
  "--editor-background": "#1a1c1e",
  "--editor-text": "#e1e4e8",
  "--editor-border": "#454a52",
  "--editor-comment": "#9aa4af",
  "--editor-keyword": "#f59ad0",
  "--editor-string": "#8fd9a0",
  "--editor-constant": "#f5b573",
  "--editor-definition": "#82b8ff",
};

const theme = EditorView.theme({
  "&": {
    ...LIGHT,
    color: "var(--editor-text)",
    background: "var(--editor-background)",
    border: "1px solid var(--editor-border)",
    borderRadius: "6px",
    fontSize: "0.8125rem",
    overflow: "hidden",
  },
  "body[data-theme=dark] &": DARK,
  "@media (prefers-color-scheme: dark)": { "body:not([data-theme=light]) &": DARK },
  "&.cm-focused": { outline: "2px solid var(--editor-definition)" },
  ".cm-scroller": { fontFamily: "var(--font-stack--monospace, monospace)", lineHeight: "1.5", overflow: "auto" },
  ".cm-content": { caretColor: "var(--editor-text)", padding: "8px 0" },
  ".cm-gutters": { color: "var(--editor-comment)", background: "var(--editor-background)", border: "none" },
  ".editor-help": {
    color: "var(--editor-comment)",
    borderTop: "1px solid var(--editor-border)",
    fontSize: "0.75rem",
    padding: "2px 8px",
  },
  // The line keeps its space while it is hidden. Otherwise a button below the editor would move in the middle of a click.
  "&:not(.cm-focused) .editor-help": { visibility: "hidden" },
  "@media (hover: none)": { ".editor-help": { display: "none" } },
});

const highlighting = HighlightStyle.define([
  { tag: tags.comment, color: "var(--editor-comment)", fontStyle: "italic" },
  { tag: [tags.keyword, tags.meta], color: "var(--editor-keyword)" },
  { tag: [tags.string, tags.escape], color: "var(--editor-string)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--editor-constant)" },
  {
    tag: [tags.definition(tags.className), tags.function(tags.definition(tags.variableName))],
    color: "var(--editor-definition)",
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
 * `onChange(text)` is called after each edit by the user, and `onRun()` for Ctrl+Enter or Cmd+Enter. Assigning to `value`
 * loads another document: it clears the undo history and does not call `onChange`.
 */
export function createEditor(parent, { value = "", label = "Python code", readOnly = false, onChange, onRun } = {}) {
  const help = document.createElement("div");
  help.id = `editor-help-${++editorCount}`;
  help.className = "editor-help";
  help.textContent = [
    onRun && `${/Mac|iPhone|iPad/.test(navigator.platform) ? "Cmd" : "Ctrl"}+Enter runs the code.`,
    readOnly ? "This code is read-only." : "Escape, then Tab, leaves the editor.",
  ]
    .filter(Boolean)
    .join(" ");

  const run = () => {
    onRun();
    return true;
  };
  const extensions = [
    keymap.of(onRun ? ["Ctrl-Enter", "Meta-Enter"].map((key) => ({ key, run })) : []),
    tabIndentation(),
    keymap.of([...defaultKeymap, ...historyKeymap]),
    history(),
    lineNumbers(),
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
  };
}
