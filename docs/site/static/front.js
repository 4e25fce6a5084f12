// The election on the front page. It plays a recording until the visitor injects a fault. Then it loads Python, which
// runs the same seeded simulation with that fault, and playback continues from the moment of the click.

import { drawLanes, messagesBetween, Ring, stateAt } from "./front_drawing.js";

// Times are in simulated milliseconds.
const START = 26; // The first election is about to begin.
const START_WHEN_STILL = 41.2; // The first election is over.
const LOOKAHEAD = 400; // How far beyond the playhead Python simulates.
const MAX_TIME = 10_000; // Each request replays the whole run, so a page that is left open starts over.
const BUSY_SPEED = 1.7,
  IDLE_SPEED = 10; // Simulated milliseconds per second, with and without messages in flight.
const SIDES = [
  ["n1", "n2", "n3"],
  ["n4", "n5"],
];

const root = document.getElementById("election");
const parts = Object.fromEntries([...root.querySelectorAll("[data-part]")].map((part) => [part.dataset.part, part]));
const { source, recording } = JSON.parse(document.getElementById("election-data").textContent);
const names = Object.keys(recording.nodes);
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
const ring = new Ring(parts.ring, names, (name) => inject(isActive("crash", name) ? "restart" : "crash", name));

let run, time, playing, python;
let faults = []; // Each is [time, method, ...arguments]. The array is replaced whenever it changes.
let applied = faults; // The faults that `run` includes. Playback waits while they differ from `faults`.
let isSimulating = false;
let isVisible = true;

// Returns whether a node is crashed or the network is partitioned, according to a list of faults.
function isActive(method, name, list = faults) {
  const related = method === "crash" ? ([, , node]) => node === name : ([, verb]) => /partition|heal/.test(verb);
  return list.findLast(related)?.[1] === method;
}

function inject(...call) {
  time = Math.ceil(1000 * time) / 1000; // The recorded times have this precision.
  faults = [...faults, [time, ...call]];
  root.classList.remove("untouched");
  parts.story.setAttribute("aria-live", "polite");
  playing = true;
  simulate();
  draw();
}

async function startPython() {
  const { Python } = await import("./python/client.js");
  const client = new Python({ status: parts.status });
  const { ok, error } = await client.run(source, { name: "election" });
  if (ok) return client;
  client.stop();
  throw new Error(error);
}

async function simulate() {
  if (isSimulating) return;
  isSimulating = true;
  try {
    if (!python) {
      parts.status.replaceChildren();
      python = await startPython();
    }
    // The visitor may inject more faults, or reset the run, while Python is working.
    while (faults.length && (applied !== faults || isRunningOut())) {
      const requested = faults;
      const result = await python.evaluate(`record(${JSON.stringify(requested)}, ${time + LOOKAHEAD})`);
      if (requested === faults) [run, applied] = [result, requested];
    }
  } catch (error) {
    python?.stop();
    python = undefined;
    reset();
    parts.status.replaceChildren(
      Object.assign(document.createElement("p"), { role: "alert", textContent: error.message }),
    );
  }
  isSimulating = false;
  draw();
}

const isRunningOut = () => time > run.until - LOOKAHEAD / 4;

function reset() {
  run = recording;
  faults = applied = [];
  time = reducedMotion.matches ? START_WHEN_STILL : START;
  playing = !reducedMotion.matches;
  draw();
}

function advance(seconds) {
  const isBusy = messagesBetween(run, time, time).length > 0;
  const nextSend = run.messages.find(([, , , sent]) => sent > time)?.[3] ?? Infinity;
  time = Math.min(time + seconds * (isBusy ? BUSY_SPEED : IDLE_SPEED), isBusy ? Infinity : nextSend, run.until);
  if (time >= (faults.length ? MAX_TIME : run.until)) {
    if (!faults.length) parts.story.removeAttribute("aria-live"); // Do not announce every repetition of the recording.
    reset();
  } else if (faults.length && isRunningOut()) simulate();
}

function story(states) {
  const named = (role) => states.filter((state) => state.role === role).map(({ name }) => name);
  const leaders = named("leader"),
    crashed = named("crashed");
  const leader = leaders.at(-1);
  const isSplit = isActive("partition");
  const reaches = (a, b) => !isSplit || SIDES[0].includes(a) === SIDES[0].includes(b);
  const missed = states.find((state) => !state.crashed && state.leader && !leaders.includes(state.leader));
  if (crashed.length === names.length) return "Every node has crashed. Click one to restart it.";
  if (leaders.some((other) => !reaches(other, leader)))
    return `Split brain: ${leaders.join(" and ")} both act as the leader. The bully algorithm does not require a majority.`;
  if (leaders.length > 1) return `${leaders.join(" and ")} act as leaders until ${leader}'s next heartbeat arrives.`;
  if (named("candidate").some((name) => !leader || name > leader || !reaches(name, leader)))
    return "An election is in progress. The highest node that responds will win.";
  if (!leader && missed && crashed.includes(missed.leader))
    return `${missed.leader} has crashed. Its heartbeats have stopped, and the other nodes are about to time out.`;
  if (!leader) return "There is no leader. The first node to time out will start an election.";
  if (states.some((state) => !state.crashed && !reaches(state.name, leader)))
    return `The network is split, and ${leader}'s heartbeats cannot reach the other side.`;
  if (states.some((state) => !state.crashed && state.name > leader))
    return `${leader} is the leader, but a higher node is back and will challenge it.`;
  if (crashed.length) return `${leader} is the leader. Crash it too, or click ${crashed.at(-1)} to restart it.`;
  return `${leader} is the leader and sends heartbeats. Crash it, and see which node takes over.`;
}

function write(part, text) {
  if (part.textContent !== text) part.textContent = text;
}

function draw() {
  const states = names.map((name) => stateAt(run, name, time));
  const isWaiting = applied !== faults;
  const pending = names.filter((name) => isActive("crash", name) !== isActive("crash", name, applied));
  const isSplit = isActive("partition", "", applied);
  ring.draw(run, time, { states, isSplit, pending, still: reducedMotion.matches });
  drawLanes(parts.lanes, run, time, root.clientWidth);
  const [, method, ...args] = faults.at(-1) ?? [];
  write(parts.call, method ? `world.${method}(${args.map((arg) => JSON.stringify(arg)).join(", ")})` : "");
  if (!isWaiting) write(parts.story, story(states));
  else if (!python)
    write(
      parts.story,
      `${method === "crash" ? `${args[0]} will crash` : "The run will continue"} as soon as Python has loaded.`,
    );
  root.classList.toggle("live", applied.length > 0);
  write(parts.mode, applied.length ? "Live in Python" : "Recording");
  write(parts.clock, `${time.toFixed(0)} ms`);
  write(parts.pause, playing ? "Pause" : "Play");
  write(parts.partition, isActive("partition") ? "Heal the network" : "Split the network");
}

let lastFrame = 0;
function frame(now) {
  if (playing && isVisible && applied === faults) {
    advance(Math.min(0.1, (now - lastFrame) / 1000));
    draw();
  }
  lastFrame = now;
  requestAnimationFrame(frame);
}

parts.pause.onclick = () => {
  playing = !playing;
  draw();
};
parts.partition.onclick = () => (isActive("partition") ? inject("heal") : inject("partition", ...SIDES));
parts.reset.onclick = reset;
root.classList.add("untouched");
reset();
new ResizeObserver(draw).observe(root);
new IntersectionObserver((entries) => {
  isVisible = entries.at(-1).isIntersecting;
}).observe(root);
requestAnimationFrame(frame);
