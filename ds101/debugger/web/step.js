// The left pane: what triggered a stop, the code that ran, and what it sent and printed.

import { listing } from "./listing.js";
import { html } from "./syntax.js";
import { showValue } from "./values.js";

const LAST_EVENTS = 8;
const ORIGINS = { fire: ["Timer", "set in"], fail: ["Call", "see"], info: ["Call", "see"] };

// `ui` is the DebuggerPanel.
export function stepPane(ui, stop) {
  const { timeline } = ui,
    messages = (stop.sends ?? []).map((number) => timeline.messages[number]),
    notes = (kind) => (stop.notes ?? []).filter((note) => note[0] === kind).map((note) => note[1]);
  const trigger = triggerSection(ui, stop);
  const where = stop.functions?.length > 1 ? `, in ${stop.functions.length} functions` : "";
  const output = [
    stop.printed && html("pre", "printed", stop.printed.replace(/\n$/, "")),
    notes("log").map((text) => html("div", "logged", html("span", "tag", "self.log"), text)),
  ].flat();
  return [
    callouts(ui, stop, notes("error")),
    trigger && Object.assign(trigger, { className: "trigger" }),
    stop.functions && paneSection("Code", `The highlighted lines ran${where}.`, listing(ui, stop, messages)),
    messages.length > 0 && paneSection("Sent", "", sentMessages(ui, messages)),
    output.some(Boolean) && paneSection("Output", "", output),
    stop === timeline.end && lastEvents(ui),
  ];
}

export function paneSection(title, hint, ...content) {
  return html("section", "", html("h4", "", title, hint && html("small", "", hint)), content);
}

function callouts({ timeline }, stop, errors) {
  const callout = (kind, title, text) => html("p", `callout ${kind}`, title && html("b", "", title), text),
    gap = timeline.gapBefore(stop),
    next = timeline.stop(stop.index + 1);
  const explanations = {
    crash: `${stop.node} loses its attributes and timers. Only its storage survives.`,
    restart: `${stop.node} begins again with nothing but its storage. Old values are from before the crash.`,
    pause: `${stop.node} handles no messages or timers until it resumes.`,
    partition: "Messages between the sides are lost until the partition heals.",
  };
  const isHarness = stop.number && !timeline.nodes.includes(stop.node),
    isCutShort = stop.number && !errors.length && next?.kind === "crash" && next.node === stop.node && next.isMidStep;
  return [
    gap > 0 && callout("", "", `The ${gap.toLocaleString("en")} events before this one are not included.`),
    errors.map((text) => callout("bad", "Exception", text)),
    isCutShort &&
      callout("bad", "Crash", `${stop.node} crashes during this event, so some of its effects may be lost.`),
    isHarness && callout("", "", `${stop.node} does not run your code, so its code and state are not shown.`),
    !isHarness && explanations[stop.kind] && callout("", "", explanations[stop.kind]),
  ];
}

function triggerSection(ui, stop) {
  const { timeline } = ui;
  if (stop.trigger !== undefined) {
    const [title, prefix] = ORIGINS[stop.kind],
      card = messageCard(ui, timeline.strings[stop.trigger], "", ui.link(stop.origin, prefix));
    return paneSection(title, "", ui.jumpOnClick(card, stop.origin));
  }
  const message = timeline.messages[stop.message];
  if (!message) return null;
  const copies = message.fates.filter(([index, loss]) => !loss && index < stop.index),
    sender = timeline.stop(message.origin);
  const card = messageCard(ui, timeline.strings[message.text], message.type, [
    html("span", "", `from ${message.from}`),
    ui.link(message.origin, sender && !sender.number ? "sent by" : "sent in", stop.message),
    lineLabel(message),
    copies.length > 0 && ui.link(copies[0][0], "a duplicate, first delivered in"),
  ]);
  return paneSection(
    stop.kind === "drop" && !stop.isRefusal ? "Lost" : "Received",
    "",
    ui.jumpOnClick(card, message.origin, stop.message),
  );
}

function messageCard(ui, text, type, details) {
  const card = html("div", "message", html("div", "value", showValue(text)), html("div", "details", details));
  if (type) card.style.setProperty("--type", `var(${ui.view.colorOf(type)})`);
  return card;
}

function lineLabel({ line }) {
  return line && html("span", "", `line ${line[1]}`);
}

// Shows the copies of a broadcast as one message, with a line for each receiver.
function sentMessages(ui, messages) {
  const groups = new Map();
  for (const message of messages) {
    const key = `${message.text} ${message.line}`;
    groups.set(key, [...(groups.get(key) ?? []), message]);
  }
  return [...groups.values()].map((group) => {
    const receivers = group.map((message) => html("span", "receiver", `to ${message.to}:`, fatesOf(ui, message)));
    const card = messageCard(ui, ui.timeline.strings[group[0].text], group[0].type, [lineLabel(group[0]), receivers]);
    card.classList.toggle("followed", group.includes(ui.followed));
    return card;
  });
}

function fatesOf(ui, { fates }) {
  if (!fates.length) return html("span", "", "in flight at the end");
  return fates.map(([index, loss, refusal]) => {
    if (refusal) return html("span", "loss", `✕ arrives, but ${refusal}`);
    if (loss) return html("span", "loss", loss === "lost" ? "✕ lost" : `✕ lost (${loss})`);
    return ui.link(index, ui.timeline.stop(index)?.number ? "arrives in" : "arrives as");
  });
}

// The end has no details of its own, so it lists what led up to it.
function lastEvents(ui) {
  const stops = ui.timeline.stops.filter((stop) => ui.isShown(stop)).slice(-1 - LAST_EVENTS, -1);
  const row = (stop) => html("div", "recent", html("span", "", stop.title), ui.link(stop.index, ""));
  return (
    stops.length > 0 &&
    paneSection(
      "Last events",
      "",
      stops.map((stop) => ui.jumpOnClick(row(stop), stop.index)),
    )
  );
}
