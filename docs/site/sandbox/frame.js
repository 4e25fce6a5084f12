// Shows one HTML output inside a sandboxed frame, and connects its live views and widgets to the page.
// The frame's policy already blocks foreign scripts and requests. Sanitizing removes what a policy cannot block:
// links and redirects that would navigate the frame, and hints that would make the browser contact another host.

import DOMPurify from "dompurify";
import { watchPuzzle } from "./puzzle.js";

const FORBIDDEN = {
  FORBID_TAGS: ["form", "area", "template"],
  FORBID_ATTR: ["autofocus"],
  FORCE_BODY: true,
};

DOMPurify.addHook("afterSanitizeAttributes", (node) => {
  if (node.localName === "use" || node.localName === "image") return;
  for (const name of ["href", "xlink:href"]) if (!node.getAttribute(name)?.startsWith("#")) node.removeAttribute(name);
  if (node.localName === "a") for (const name of ["href", "xlink:href"]) node.removeAttribute(name);
});

const sanitizeForm = (html) => DOMPurify.sanitize(String(html), FORBIDDEN);

function sanitize(html) {
  // SAFE_FOR_XML would drop every widget whose form has a style sheet. The forms are sanitized separately.
  const fragment = DOMPurify.sanitize(html, { ...FORBIDDEN, RETURN_DOM_FRAGMENT: true, SAFE_FOR_XML: false });
  for (const host of fragment.querySelectorAll("[data-form]")) host.dataset.form = sanitizeForm(host.dataset.form);
  return fragment;
}

// Moves the live view to the recording's place, as soon as the viewer has started.
function continueAt(place, framesLeft = 600) {
  const live = document.querySelector(".ds101-player")?.view?.live;
  if (live) live.continueAt(place);
  else if (framesLeft) requestAnimationFrame(() => continueAt(place, framesLeft - 1));
}

globalThis.begin = (port, { html, viewers, theme }) => {
  let listeners = [];
  const emit = (event, ident, content) => {
    for (const listener of listeners)
      if (listener.event === event && (ident === undefined || listener.ident === ident)) listener.callback(content);
  };
  globalThis.ds101 = {
    claim: (ident) =>
      ident && {
        on: (event, callback) => listeners.push({ ident, event, callback }),
        off: (_, callback) => {
          listeners = listeners.filter((listener) => listener.callback !== callback);
        },
        send: (content) => port.postMessage({ ident, content: JSON.stringify(content) }),
      },
  };
  const actions = {
    ...watchPuzzle(port),
    html(text) {
      const focused = document.activeElement?.dataset?.say;
      listeners = [];
      document.body.replaceChildren(sanitize(text));
      for (const [selector, textContent] of Object.entries(viewers))
        if (document.querySelector(selector))
          document.body.append(Object.assign(document.createElement("script"), { textContent }));
      if (focused) [...document.querySelectorAll("[data-say]")].find((node) => node.dataset.say === focused)?.focus();
    },
    theme({ dark, color, fontFamily, isBeside }) {
      document.body.classList.toggle("ds101-beside", isBeside);
      document.body.dataset.jpThemeLight = String(!dark);
      Object.assign(document.documentElement.style, { colorScheme: dark ? "dark" : "light", color, fontFamily });
    },
    link({ ident, content }) {
      emit(
        "msg:custom",
        ident,
        content?.form === undefined ? content : { ...content, form: sanitizeForm(content.form) },
      );
    },
    // Repeats what the user did in the recorded output that this one replaces.
    repeat({ request, place, hasFocus }) {
      if (request && hasFocus) document.querySelector("button:enabled")?.focus({ preventScroll: true });
      const ident = document.querySelector(".ds101-widget")?.dataset.live;
      if (request && ident) port.postMessage({ ident, content: JSON.stringify(request) });
      if (place) continueAt(place);
    },
    closed() {
      emit("ds101:closed");
      for (const notice of document.querySelectorAll("[data-needs]")) notice.hidden = false;
    },
  };
  port.onmessage = ({ data }) => actions[data.action](data.value);
  addEventListener("ds101-lines", ({ detail }) => port.postMessage({ lines: detail.sources }));
  actions.theme(theme);
  actions.html(html);
  new ResizeObserver(() => port.postMessage({ height: document.documentElement.offsetHeight })).observe(document.body);
};
