// Renders a cell's outputs, which are untrusted. Text stays text, pictures become images, and HTML goes into a frame.

import { createOutputFrame } from "./sandbox.js";

const MAX_BLOCKS = 250;
const MAX_TEXT = 100_000; // The number of characters in one block of text.
const MAX_HEIGHT = 20_000; // The height of a frame, in pixels.
// biome-ignore lint/suspicious/noControlCharactersInRegex: This matches the color codes of a terminal.
const COLOR_CODE = /\x1b\[[0-9;]*m/g;

const make = (tag, properties) => Object.assign(document.createElement(tag), properties);
const join = (text) => (Array.isArray(text) ? text.join("") : String(text ?? ""));
const frames = new Set();

function theme(parent) {
  const { jpThemeLight } = document.body.dataset,
    { color, fontFamily } = getComputedStyle(document.body);
  const dark = jpThemeLight ? jpThemeLight === "false" : matchMedia("(prefers-color-scheme: dark)").matches;
  return { dark, color, fontFamily, isBeside: Boolean(parent?.closest(".ds101-beside")) };
}

new MutationObserver(() => {
  for (const frame of frames) frame.applyTheme();
}).observe(document.body, { attributes: true });

// An HTML output. `onRequest` receives this frame, the ID of a link, and a request from a live view or a widget.
// `parent` is the element that will contain the frame.
export class Frame {
  constructor(html, { script, viewers }, onRequest, parent) {
    this.parent = parent;
    const sandbox = createOutputFrame(script, { html, viewers, theme: theme(parent) });
    this.element = Object.assign(sandbox.frame, { className: "ds101-frame", title: "Output of the code" });
    this.element.classList.toggle("attached", html.includes('class="ds101-card ds101-card-footer'));
    this.port = sandbox.port;
    this.element.addEventListener("ds101-repeat", ({ detail }) => this.send("repeat", detail));
    this.port.onmessage = ({ data }) => {
      if ("height" in data) this.element.style.height = `${Math.min(Number(data.height) + 1, MAX_HEIGHT)}px`;
      else if ("lines" in data) parent?.dispatchEvent(new CustomEvent("ds101-lines", { detail: data.lines }));
      else if ("puzzle" in data) {
        const detail = { report: data.puzzle, frame: this };
        this.element.dispatchEvent(new CustomEvent("ds101-puzzle", { detail, bubbles: true }));
      } else onRequest(this, String(data.ident), String(data.content));
    };
    for (const frame of frames) if (!frame.element.isConnected) frames.delete(frame);
    frames.add(this);
    this.applyTheme();
  }

  send(action, value) {
    this.port.postMessage({ action, value });
  }

  applyTheme() {
    const value = theme(this.parent);
    this.element.style.colorScheme = value.dark ? "dark" : "light"; // Otherwise the frame gets an opaque background.
    this.send("theme", value);
  }
}

// The outputs of one run. Without an element, they are discarded.
export class Outputs {
  blocks = [];

  constructor(element, frameFiles, onRequest) {
    Object.assign(this, { element, frameFiles, onRequest });
  }

  get frames() {
    return this.blocks.flatMap(({ frame }) => frame ?? []);
  }

  add(output) {
    if (!this.element) return;
    const last = this.blocks.at(-1);
    if (output.output_type === "clear_output") {
      for (const block of this.blocks.splice(0)) block.element.remove();
    } else if (output.output_type === "stream" && last?.stream && last.stream === output.name) {
      this.#write(last, output.text);
    } else if (this.blocks.length >= MAX_BLOCKS && (output.output_type !== "error" || last.isError)) {
      this.truncate();
    } else {
      const block = { id: output.transient?.display_id ?? output.display_id, ...this.#render(output) };
      this.blocks.push(block);
      this.element.append(block.element);
      this.#announceCard(output);
    }
  }

  // Replaces the outputs that have the same display ID as this one.
  update(output) {
    const id = output.transient?.display_id ?? output.display_id;
    for (const block of this.blocks.filter((candidate) => id && candidate.id === id)) {
      if (block.frame && output.data?.["text/html"]) block.frame.send("html", join(output.data["text/html"]));
      else {
        const previous = block.element;
        Object.assign(block, { frame: undefined }, this.#render(output));
        previous.replaceWith(block.element);
      }
      this.#announceCard(output);
    }
  }

  truncate() {
    this.notice ??= make("p", { className: "ds101-truncated", textContent: "Some output was too long to show." });
    if (!this.notice.parentNode) this.element?.append(this.notice);
  }

  #announceCard({ metadata }) {
    const detail = metadata?.ds101_card;
    if (detail?.version === 1) this.element?.dispatchEvent(new CustomEvent("ds101-card", { detail }));
  }

  #render({ output_type: type, name, text, ename, evalue, traceback, data }) {
    if (type === "stream") return Object.assign(this.#text(text, name === "stderr" ? "stderr" : ""), { stream: name });
    if (type === "error") {
      const lines = traceback?.length ? traceback : [`${ename}: ${evalue}`];
      return Object.assign(this.#text([lines].flat().join("\n"), "error"), { isError: true });
    }
    if (data?.["text/html"]) {
      const frame = new Frame(join(data["text/html"]), this.frameFiles, this.onRequest, this.element);
      return { element: frame.element, frame };
    }
    const alt = join(data?.["text/plain"]),
      [svg, png] = [data?.["image/svg+xml"], data?.["image/png"]];
    // An SVG in an image element can neither run scripts nor load anything.
    if (svg) return { element: make("img", { alt, src: `data:image/svg+xml,${encodeURIComponent(join(svg))}` }) };
    if (png) return { element: make("img", { alt, src: `data:image/png;base64,${join(png)}` }) };
    return this.#text(data?.["text/plain"] ?? data?.["text/markdown"], "");
  }

  #text(text, kind) {
    const block = { element: make("pre", { className: `ds101-text ${kind}`, tabIndex: 0 }), length: 0 };
    this.#write(block, text);
    return block;
  }

  #write(block, text) {
    const whole = join(text),
      shown = whole.slice(0, MAX_TEXT - block.length);
    if (shown) block.element.append(shown.replace(COLOR_CODE, ""));
    block.length += shown.length;
    if (shown.length < whole.length) queueMicrotask(() => this.truncate());
  }
}
