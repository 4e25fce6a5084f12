// Scrolls a result into view, on the pages of chapters and labs.

const HEADER_HEIGHT = 64; // In pixels.
const MARGIN = 8;
const INPUT_EVENTS = ["wheel", "keydown", "pointerdown", "blur"]; // A click in an output's frame causes only a blur.

let stopRevealing = () => {};

// Keeps a growing element in view until the visitor does anything else. If it does not fit, `first` is at the top.
// Nothing moves until `isReady()`. `bar` is an element that covers the bottom of the window.
export function reveal(element, { first = element, bar, isReady = () => true } = {}) {
  stopRevealing();
  const page = document.documentElement;
  const listeners = new AbortController();
  let position = scrollY;
  let height = page.scrollHeight;
  const observer = new ResizeObserver(() => {
    if (element.offsetHeight && isReady()) {
      const above = first.getBoundingClientRect().top - HEADER_HEIGHT;
      const edge = bar?.getBoundingClientRect().top ?? innerHeight;
      const overflow = element.getBoundingClientRect().bottom + MARGIN - edge;
      scrollBy({ top: Math.min(above, Math.max(0, overflow)), behavior: "instant" });
    }
    position = scrollY;
    height = page.scrollHeight;
  });
  const stop = () => {
    observer.disconnect();
    listeners.abort();
  };
  stopRevealing = stop;
  const options = { passive: true, signal: listeners.signal };
  const onInput = ({ key }) => key === "Shift" || stop();
  for (const type of INPUT_EVENTS) addEventListener(type, onInput, { ...options, capture: type !== "blur" });
  // The page gets no input events from a frame or a screen reader. The browser itself scrolls when the height changes.
  const isVisitor = () => element.matches(":hover") || page.scrollHeight === height;
  addEventListener("scroll", () => scrollY !== position && isVisitor() && stop(), options);
  observer.observe(element);
  observer.observe(document.querySelector("article")); // An earlier cell's output can push the element down.
}
