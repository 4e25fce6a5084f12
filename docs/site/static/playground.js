// The playground. The URL fragment names what is in the editor: #example-NAME, #draft-NUMBER or #code=SHARED_CODE.

import { createEditor } from "./editor.js";
import * as drafts from "./playground-drafts.js";
import { decode, encode } from "./playground-link.js";
import { Python } from "./python/client.js";

const SHARED_PREFIX = "code=";
const IMPORT = "from ds101.browser import playground as _playground";
const IDLE = "Click Run or Model check. The first click downloads Python, so it takes longer.";
const READY = "Click Run or Model check.";
const SHARED =
  "This code came from a shared link and is not part of ds101. Read it before you click Run or Model check.";
const LOCAL_DRAFT =
  "This is your own draft, from this browser. A draft's address contains no code, so if someone sent you this address, ask them to use Share.";
const CHANGED = "The code has changed since this result.";
const NOT_SAVED = "Your browser did not let this page save your draft. To keep the code, copy it or use Share.";

const byId = (id) => document.getElementById(id);
const examples = [...document.querySelectorAll('.playground-examples [id^="example-"]')].map((listing) => {
  const code = listing.querySelector("pre").textContent;
  const title = code.match(/^"""(.*)\./)[1];
  return { id: listing.id, title, origin: title.split(":")[0], code };
});

const python = new Python({ status: byId("loading") });
const editor = createEditor(byId("editor"), { label: "Python code", onChange: saveDraft, onRun: () => execute(run) });
let current = examples[0]; // The example, draft or shared code that is in the editor.
let job = null; // This identifies the execution in progress, so that one that was stopped cannot report its result.
let result = null; // The `code` that produced the output, and the `status` with which it ended.
let hasStarted = false;

function showNotice(text = "", { warning = false } = {}) {
  const notice = byId("notice");
  if (notice.textContent !== text) notice.textContent = text;
  notice.hidden = !text;
  notice.classList.toggle("warning", warning);
  byId("link").hidden = true;
}

function showStatus(text, verdict) {
  byId("status").textContent = text;
  if (verdict) byId("status").dataset.verdict = verdict;
  else delete byId("status").dataset.verdict;
}

function report(code, ...status) {
  result = { code, status };
  showResult();
}

function showResult() {
  if (!result) return;
  if (result.code === editor.value) showStatus(...result.status);
  else showStatus(CHANGED);
}

// Examples, drafts and shared code

// Every browser has a #draft-1. The history's state tells an address that this page wrote from one that was opened.
function setAddress(id, method = "replaceState") {
  history[method]({ id }, "", `#${id}`);
}

function titleOf(entry) {
  return entry.title ?? `${entry.id.replace("draft-", "Draft ")} (${entry.origin})`;
}

function updatePicker() {
  const groups = {
    "From a link": current.id.startsWith(SHARED_PREFIX) ? [current] : [],
    Examples: examples,
    "Your drafts": drafts.all(),
  };
  byId("picker").replaceChildren();
  for (const [label, entries] of Object.entries(groups).filter(([, entries]) => entries.length)) {
    const group = Object.assign(document.createElement("optgroup"), { label });
    group.append(...entries.map((entry) => new Option(titleOf(entry), entry.id)));
    byId("picker").append(group);
  }
  byId("picker").value = current.id;
  byId("delete").hidden = !drafts.find(current.id);
}

function showSavedResult() {
  const saved = byId("saved-result");
  byId("result").append(saved.content.cloneNode(true));
  report(editor.value, `${saved.dataset.summary} This result was saved. Fix the bug, and click Model check.`, "broken");
}

function open(entry) {
  if (job) stop();
  current = entry;
  editor.value = entry.code;
  clearOutput();
  if (entry === examples[0]) showSavedResult();
  else showStatus(hasStarted ? READY : IDLE);
  showNotice(entry.id.startsWith(SHARED_PREFIX) ? SHARED : "");
  updatePicker();
}

/** Return the example, draft or shared code that a fragment names, or undefined if it names a part of the page. */
async function lookUp(id) {
  if (id.startsWith(SHARED_PREFIX))
    return { id, title: "Shared code", origin: "Shared code", code: await decode(id.slice(SHARED_PREFIX.length)) };
  if (!/^(example|draft)-/.test(id)) return undefined;
  const entry = examples.find((example) => example.id === id) ?? drafts.find(id);
  if (entry) return entry;
  throw new Error(
    id.startsWith("draft-")
      ? "This browser does not have that draft. To send code to another browser, use Share."
      : "There is no such example. Choose one from the menu.",
  );
}

async function openFragment() {
  const fragment = location.hash;
  try {
    const entry = await lookUp(fragment.slice(1));
    if (!entry || location.hash !== fragment) return;
    open(entry);
    if (drafts.find(entry.id) && history.state?.id !== entry.id) showNotice(LOCAL_DRAFT, { warning: true });
  } catch (error) {
    showNotice(`${error.message} The editor shows "${titleOf(current)}" instead.`, { warning: true });
    updatePicker();
  }
}

function saveDraft(code) {
  const previousId = current.id;
  current = drafts.save(current, code);
  if (current.id !== previousId) updatePicker();
  if (history.state?.id !== current.id) setAddress(current.id);
  showNotice(drafts.store.unsaved ? NOT_SAVED : "", { warning: true });
  showResult();
}

function deleteDraft() {
  if (!confirm(`Delete ${titleOf(current)}? This cannot be undone.`)) return;
  if (!drafts.isCurrent(current) && drafts.find(current.id)) {
    open(drafts.find(current.id));
    showNotice("This draft was not deleted, because another tab has changed it. Here it is now.", { warning: true });
    return;
  }
  drafts.store.set(current.id, null);
  open(drafts.all()[0] ?? examples[0]);
  setAddress(current.id);
  byId("picker").focus();
}

async function share() {
  const link = byId("link");
  try {
    link.value = new URL(`#${SHARED_PREFIX}${await encode(editor.value)}`, location.href);
  } catch (error) {
    showNotice(error.message, { warning: true });
    return;
  }
  try {
    await navigator.clipboard.writeText(link.value);
    showNotice("The link is on your clipboard. It contains the code as it is now.");
  } catch {
    showNotice("Copy this link. It contains the code as it is now.");
  }
  link.hidden = false;
  link.focus();
  link.select();
}

// Running

const run = {
  progress: "Running…",
  code: `${IMPORT}\n_playground.simulate(globals())`,
  summarize: async () => [
    byId("printed").hasChildNodes() || byId("result").hasChildNodes()
      ? "The run finished."
      : "The run finished without output. To see a diagram, define simulate() and return world.trace from it.",
  ],
};

const check = {
  progress: "Model checking…",
  code: `${IMPORT}\n_report = _playground.model_check(globals())\n_report.counterexample`,
  summarize: () => python.evaluate("[_report.summary, _report.verdict.value]"),
};

async function execute(action) {
  if (job) return;
  const thisJob = {};
  const source = editor.value;
  setJob(thisJob);
  const steps = [
    () => python.start(),
    () => {
      hasStarted = true;
      showStatus(action.progress);
      return python.reset();
    },
    () => python.run(source, { name: "your code", output: byId("printed") }),
    () => python.run(action.code, { name: "<playground>", output: byId("result") }),
    async () => {
      const status = await action.summarize();
      if (job === thisJob) report(source, ...status);
    },
  ];
  const attempt = async () => {
    clearOutput();
    showStatus(""); // The client shows its own progress while Python starts.
    byId("results").scrollIntoView({ block: "nearest" });
    for (const step of steps) {
      const outcome = await step();
      if (job !== thisJob) return;
      if (outcome?.ok === false)
        return report(source, outcome.failed ? "The run could not finish." : "The code ended with an error.", "error");
    }
  };
  try {
    await python.withRetry(attempt);
    if (job !== thisJob) return;
  } catch (error) {
    if (job !== thisJob) return;
    showStatus(error.isShown ? "The run could not finish." : error.message, "error");
  }
  setJob(null);
  byId("results").scrollIntoView({ block: "nearest" });
}

function stop() {
  if (!job) return;
  setJob(null);
  python.stop();
  showStatus("Stopped. You can edit the code and run it again.");
}

function setJob(value) {
  job = value;
  // A button that was really disabled would lose the keyboard focus.
  byId("run").ariaDisabled = byId("check").ariaDisabled = String(Boolean(job));
  byId("stop").ariaDisabled = String(!job);
}

function clearOutput() {
  result = null;
  byId("printed").replaceChildren();
  byId("result").replaceChildren();
}

byId("run").onclick = () => execute(run);
byId("check").onclick = () => execute(check);
byId("stop").onclick = stop;
byId("share").onclick = share;
byId("delete").onclick = deleteDraft;
byId("picker").onchange = ({ target }) => {
  // Assigning to location.hash would make Back step through every example, but shared code must remain reachable.
  setAddress(target.value, current.id.startsWith(SHARED_PREFIX) ? "pushState" : "replaceState");
  openFragment();
};
addEventListener("popstate", openFragment); // Unlike hashchange, this also reports the same address being opened again.
addEventListener("storage", updatePicker);
addEventListener("pageshow", updatePicker);

open(drafts.all()[0] ?? examples[0]);
await openFragment();
byId("workspace").hidden = false;
