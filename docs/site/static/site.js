// Recorded outputs would give away the predictions. This hides what follows each one until the user answers.

(() => {
  const COMPARISON = /^(?:Result|(?:[✓✗] )?You predicted: .*?\. Actual result): /m;

  const hiders = new Map(); // For each hidden element, the number of unanswered questions that hide it.
  const taken = new Set(); // The comparisons that belong to earlier questions.

  const follows = (first, second) => first.compareDocumentPosition(second) === Node.DOCUMENT_POSITION_FOLLOWING;
  const next = (question, selector, test) =>
    [...document.querySelectorAll(selector)].find((element) => follows(question, element) && test(element));

  // Returns the outermost elements after `first`, up to and including `last`. They may span several sections.
  function between(first, last, parent = document.querySelector("article")) {
    return [...parent.children].flatMap((child) => {
      if (child === last) return [child];
      if (child.contains(first) || child.contains(last)) return between(first, last, child);
      return follows(first, child) && follows(child, last) ? [child] : [];
    });
  }

  function changeHiders(elements, change) {
    for (const element of elements) {
      hiders.set(element, (hiders.get(element) ?? 0) + change);
      element.classList.toggle("ds101-folded", hiders.get(element) > 0);
    }
  }

  // Marks the choice that came true, and the user's choice if that is another one.
  function mark(question, choice, comparison) {
    const radios = [...question.querySelectorAll("input[type=radio]")];
    const results = comparison.split("\n").map((line) => line.split(COMPARISON)[1]);
    const withUnit = (value) => /^[\d.]+$/.test(value) && results.some((result) => result?.startsWith(`${value} `));
    const right = radios.find(
      ({ value }) => results.includes(`${value}.`) || results.includes(value) || withUnit(value),
    );
    if (!right) return;
    for (const radio of radios) {
      if (radio === right) radio.parentElement.dataset.mark = "right";
      else if (radio.value === choice) radio.parentElement.dataset.mark = "wrong";
      else delete radio.parentElement.dataset.mark;
    }
  }

  // Hides everything up to the question's explanation, and returns the function that receives the user's choice.
  function fold(question) {
    const explanation = next(question, "details", ({ textContent }) => textContent.trim().startsWith("Explanation"));
    const isComparison = (block) =>
      COMPARISON.test(block.textContent) && !taken.has(block) && (!explanation || follows(block, explanation));
    const comparison = next(question, ".cell_output pre", isComparison);
    taken.add(comparison);
    const last = explanation ?? comparison?.closest("div.cell");
    if (!last) return () => {};
    const hidden = between(question, last);
    const button = Object.assign(document.createElement("button"), {
      type: "button",
      className: "ds101-unfold",
      textContent: "Choose an answer above, or click here to see what happened",
    });
    const unfold = () => {
      changeHiders(hidden.splice(0), -1);
      button.remove();
    };
    changeHiders(hidden, 1);
    question.append(button);
    button.onclick = unfold;
    return (choice) => {
      unfold();
      if (!comparison) return;
      mark(question, choice, comparison.textContent);
      // The user may have run the cell before choosing.
      for (const block of [comparison, ...comparison.closest("div.cell").querySelectorAll(".ds101-text")])
        block.textContent = block.textContent.replace(COMPARISON, () => `You predicted: ${choice}. Actual result: `);
    };
  }

  // Recorded widgets call this to find their kernel. This stand-in receives the user's choice and reveals the outputs.
  globalThis.ds101 = {
    claim(_, host) {
      const cell = host.closest("div.cell");
      if (!cell || !host.matches(".ds101-widget") || !host.querySelector(":scope > label > input[type=radio]"))
        return undefined;
      host.dataset.question = host.querySelector("p").lastChild.textContent.slice(1); // It follows "Predict."
      const choose = fold(cell);
      return { on() {}, send: ({ say }) => choose(say[0]) };
    },
  };
  dispatchEvent(new Event("ds101-link")); // The widgets loaded before this script, so they need to try again.
})();
