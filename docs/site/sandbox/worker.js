// The worker that runs Python. It has no network access, so the page sends it every file that it needs.
// assets.py bundles it with Pyodide as a classic script, because a module worker cannot start from an opaque origin.

import { loadPyodide } from "pyodide";
import createPyodideModule from "pyodide/pyodide.asm.mjs";

const FILES = "file:///pyodide/";
const SIGALRM = 14;
const TICK_MS = 250;
const MAX_MESSAGES = 5000; // The number of outputs that one request may produce.

let kernel,
  port,
  current, // The ID of the request that is being handled.
  posted = 0;

async function start(files) {
  self.fetch = async (url) => {
    const name = String(url).slice(FILES.length);
    if (!Object.hasOwn(files, name)) throw new TypeError("Python has no network access in the browser.");
    return new Response(files[name], { headers: name.endsWith(".wasm") ? { "Content-Type": "application/wasm" } : {} });
  };
  const pyodide = await loadPyodide({
    indexURL: FILES,
    createPyodideModule,
    lockFileContents: await files["pyodide-lock.json"].text(),
  });
  // Outside site-packages, the library would mistake cloudpickle and msgspec for the user's code.
  const extractDir = pyodide.runPython("import site; site.getsitepackages()[0]");
  pyodide.unpackArchive(await files["packages.zip"].arrayBuffer(), "zip", { extractDir });
  kernel = pyodide.pyimport("ds101.browser").Kernel(post);
  // There are no threads for the watchdog, so Python gets a periodic signal instead. A real interrupt buffer would
  // need cross-origin isolation, which static hosts rarely allow, but Pyodide accepts any object with an index 0.
  let due = 0;
  pyodide.setInterruptBuffer({
    get 0() {
      const now = performance.now();
      if (now < due) return 0;
      due = now + TICK_MS;
      return SIGALRM;
    },
    set 0(_) {},
  });
}

// An endless loop of prints would otherwise fill the page's event queue, and the Stop button would not respond.
function post(text) {
  posted += 1;
  if (posted <= MAX_MESSAGES) port.postMessage({ id: current, message: text });
  else if (posted === MAX_MESSAGES + 1) port.postMessage({ id: current, truncated: true });
}

async function handle({ data: { id, method, args } }) {
  current = id;
  posted = 0;
  try {
    port.postMessage({ id, result: (method === "start" ? await start(...args) : kernel[method](...args)) ?? "null" });
  } catch (error) {
    const fatal = method === "start" || error?.name !== "PythonError";
    port.postMessage({ id, error: String(error?.message ?? error), fatal });
  }
}

self.onmessage = ({ ports }) => {
  [port] = ports;
  port.onmessage = handle;
};
