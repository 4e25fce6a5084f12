// The browser's copy of each answer. A saved output does not include the clicks that were made after its cell ran.
// A click is unconfirmed until a kernel has it. After that, the kernel is right, since another browser may change it.

const ANSWER = "ds101-answer-";
const UNCONFIRMED = "ds101-unconfirmed-";
const GRADED = "ds101-graded-";

// Storage can be unavailable, for example in a sandboxed frame.
function withStorage(action) {
  try {
    return action(localStorage);
  } catch {}
}

const isStored = ({ name, value }) => withStorage((storage) => storage.getItem(ANSWER + name) === value);
const isUnconfirmed = ({ name, value }) => withStorage((storage) => storage.getItem(UNCONFIRMED + name) === value);
const radiosIn = (host) => [...host.querySelectorAll("input[type=radio][data-say]")];

export const hasQuestions = (host) => radiosIn(host).length > 0;
export const unconfirmedAnswers = (host) => radiosIn(host).filter(isUnconfirmed);
export const storedAnswers = (host) => radiosIn(host).filter(isStored);

export function storeClick({ name, value }) {
  for (const prefix of [ANSWER, UNCONFIRMED]) withStorage((storage) => storage.setItem(prefix + name, value));
}

// A quiz is graded again after a reload if it has the choices with which it was last graded.
const gradedKey = (host) => GRADED + radiosIn(host)[0]?.name;
const choicesIn = (host) => String(radiosIn(host).map(({ checked }) => checked));
export const storeGrading = (host) => withStorage((storage) => storage.setItem(gradedKey(host), choicesIn(host)));
export const wasGraded = (host) => withStorage((storage) => storage.getItem(gradedKey(host)) === choicesIn(host));

function confirm(radio) {
  if (isUnconfirmed(radio)) withStorage((storage) => storage.removeItem(UNCONFIRMED + radio.name));
}

// Stores the kernel's answers, which are given by name, unless a later click is still on its way there.
export function adoptAnswers(host, chosen) {
  for (const radio of radiosIn(host).filter(({ name, value }) => chosen[name] === value)) {
    confirm(radio);
    if (unconfirmedAnswers(host).some(({ name }) => name === radio.name)) continue;
    withStorage((storage) => storage.setItem(ANSWER + radio.name, radio.value));
  }
}

// Asks the workbench to deliver the clicks that no link can. Otherwise, Run All would compare the previous choice.
export function deliverWithoutLink(host) {
  for (const radio of unconfirmedAnswers(host)) {
    const detail = { key: radio.name, answer: radio.value, confirm: () => confirm(radio) };
    host.dispatchEvent(new CustomEvent("ds101-answered", { bubbles: true, detail }));
  }
}
