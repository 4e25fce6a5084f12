// Swaps in the interactive form of each widget on the page, and forwards the user's actions to the kernel.

// Grades a quiz in the page. Each question carries its answer in data attributes, so no kernel is needed.
function check(host) {
  const questions = [...host.querySelectorAll("[data-right]")];
  const correct = questions.filter((question) => {
    const chosen = question.querySelector("input:checked"),
      { right: answer, why } = question.dataset;
    question.querySelector("[role=status]").textContent = !chosen
      ? "You did not choose an answer."
      : chosen.value === answer
        ? `✓ Correct. ${why}`
        : `✗ Not quite. The answer is “${answer.replace(/\.$/, "")}”. ${why}`;
    return chosen && chosen.value === answer;
  });
  host.querySelector(".grade").textContent = `${correct.length} of ${questions.length} correct.`;
}

// Shows only the table row for the knob's current setting.
function turn(host, knob) {
  const rows = [...host.querySelectorAll("tbody tr")];
  for (const [number, row] of rows.entries()) row.hidden = number !== Number(knob.value);
  knob.setAttribute("aria-valuetext", rows[knob.value].cells[0].textContent);
}

// The browser keeps each answer, because a saved output does not include the clicks that were made after its cell ran.
// Storage can be unavailable, for example in a sandboxed frame.
function storeAnswer(radio) {
  try {
    localStorage.setItem(`ds101-answer-${radio.name}`, radio.value);
  } catch {}
}

function storedAnswers(host) {
  const radios = [...host.querySelectorAll("input[type=radio][data-say]")];
  try {
    return radios.filter((radio) => localStorage.getItem(`ds101-answer-${radio.name}`) === radio.value);
  } catch {
    return [];
  }
}

for (const host of document.querySelectorAll(".ds101-widget:not([data-begun])")) {
  const show = (form) => {
    const focused = document.activeElement?.dataset?.say;
    host.innerHTML = form;
    for (const radio of storedAnswers(host)) radio.checked = true;
    if (focused) [...host.querySelectorAll("[data-say]")].find((control) => control.dataset.say === focused)?.focus();
    for (const knob of host.querySelectorAll("input[type=range]")) turn(host, knob);
  };
  let link, isClosed;
  const askForRerun = () => {
    for (const notice of host.querySelectorAll("[data-needs]")) notice.hidden = false;
  };
  const connect = () => {
    if (link || isClosed) return;
    link = globalThis.ds101?.claim(host.dataset.live, host);
    if (!link) return;
    link.on("ds101:closed", () => {
      [link, isClosed] = [undefined, true];
      askForRerun();
    });
    link.on("msg:custom", ({ form }) => show(form));
    for (const radio of storedAnswers(host)) {
      if (!radio.defaultChecked) link?.send({ say: JSON.parse(radio.dataset.say) });
    }
  };
  const onAction = ({ target, type }) => {
    const control = target.closest("[data-say], [data-check], input[type=range]");
    if (!control || (control.tagName === "BUTTON") !== (type === "click")) return;
    if (control.type === "range") turn(host, control);
    if (control.type === "radio") storeAnswer(control);
    if (control.hasAttribute("data-check")) return check(host);
    const args = control.type === "range" ? [Number(control.value)] : JSON.parse(control.dataset.say);
    if (link) link.send({ say: args });
    else askForRerun();
  };
  host.dataset.begun = "yes";
  show(host.dataset.form);
  keepPlace(host);
  host.addEventListener("keydown", (event) => event.stopPropagation()); // Arrow keys select a choice, not another cell.
  host.addEventListener("click", onAction);
  host.addEventListener("input", onAction);
  addEventListener("ds101-link", connect);
  connect();
}
