// Shows Python values, and marks how they changed. All text enters the page as text nodes.

import { html } from "./syntax.js";

const CLOSERS = { "(": ")", "[": "]", "{": "}" };
export const LONG_TEXT = 40; // In a longer text, only the part that changed is marked.
const SHORT_ITEM = 24;
const MAX_RUN = 12; // A longer run of unchanged items is folded.
const MAX_DEPTH = 12;
const MAX_COMPARISONS = 250_000;

// Returns the parts of a sentence, with the spans between backticks as code.
export function withCode(text) {
  return text.split("`").map((part, index) => (index % 2 ? html("code", "", part) : part));
}

// Splits the outermost level of a repr, such as `log=[1, 2]`, into its `key` (`log=`), `head` (`[`), `items` and `tail`.
// If the text does not end in a bracketed group, then `items` is undefined and the head is all that follows the key.
export function parseValue(text) {
  const open = [],
    keyStart = text[0] === "<" ? text.indexOf(">") : 0; // The colon in `<Role.LEADER: 2>` does not end a key.
  let keyEnd = 0,
    quote = "",
    starts = [],
    groupEnd = -1;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (quote) {
      if (char === "\\") at++;
      else if (char === quote) quote = "";
    } else if (char === "'" || char === '"') quote = char;
    else if (char in CLOSERS) {
      if (open.push(CLOSERS[char]) === 1) starts = [at + 1];
    } else if (char === open.at(-1)) {
      open.pop();
      if (!open.length) groupEnd = at;
    } else if (open.length === 1 && text.startsWith(", ", at)) starts.push(at + 2);
    else if (!open.length && !keyEnd && keyStart >= 0 && at >= keyStart)
      keyEnd = char === "=" ? at + 1 : text.startsWith(": ", at) ? at + 2 : 0;
  }
  const key = text.slice(0, keyEnd);
  if (groupEnd < 0 || groupEnd !== text.length - 1) return { key, head: text.slice(keyEnd) };
  const tail = text.endsWith(",)") ? ",)" : text.at(-1),
    end = text.length - tail.length,
    items = starts.map((start, number) => text.slice(start, (starts[number + 1] ?? end + 2) - 2));
  return { key, head: text.slice(keyEnd, starts[0]), items: starts[0] === end ? [] : items, tail };
}

export function isDictKey(key) {
  return key.endsWith(": ");
}

// Returns the Python syntax that selects an item, given its key from `parseValue`, or else its position.
export function labelOf(key, position) {
  if (!key) return `[${position}]`;
  return isDictKey(key) ? `[${key.slice(0, -2)}]` : `.${key.slice(0, -1)}`;
}

// Returns the nodes that show a value. What it had in `old` is in <del> elements, and what is new is in <ins> elements.
// Either text may be null, if the value did not exist.
export function showValue(text, old = text, depth = 0) {
  if (text === null) return [html("del", "", showValue(old, old, depth))];
  if (old === null) return [html("ins", "", showValue(text, text, depth))];
  const now = parseValue(text),
    before = old === text ? now : parseValue(old);
  if (now.key !== before.key) return replacement(text, old, depth);
  const nodes = showAfterKey(text, old, now, before, depth);
  if (!now.key) return nodes;
  const item = html("span", isDictKey(now.key) ? "entry" : "", html("span", "key", now.key), nodes);
  return [Object.assign(item, { pathLabel: labelOf(now.key) })];
}

// `now` and `before` are the parsed forms of `text` and `old`, which have the same key.
function showAfterKey(text, old, now, before, depth) {
  const isSameGroup = now.items && before.items && now.head === before.head;
  if (isSameGroup && depth < MAX_DEPTH && (text === old || now.items.join(", ") !== before.items.join(", ")))
    return [now.head, showItems(alignItems(now.items, before.items), now.head.length === 1, depth + 1), now.tail];
  const [value, oldValue] = [text, old].map((whole) => whole.slice(now.key.length));
  if (value === oldValue) return [value];
  const isLongText = !now.items && !before.items && Math.min(value.length, oldValue.length) > LONG_TEXT;
  return isLongText ? showEdit(value, oldValue) : replacement(value, oldValue, depth);
}

function replacement(text, old, depth) {
  return [showValue(null, old, depth), html("span", "becomes"), showValue(text, null, depth)];
}

function showEdit(text, old) {
  const [now, before] = [[...text], [...old]],
    [prefix, suffix] = commonEnds(now, before),
    part = (chars, start, end) => chars.slice(start, end).join("");
  const [added, removed] = [now, before].map((chars) => part(chars, prefix, chars.length - suffix));
  const marks = [removed && html("del", "", removed), added && html("ins", "", added)];
  return [part(now, 0, prefix), marks, part(now, now.length - suffix)];
}

// Returns the lengths of the common prefix and the common suffix of two arrays, which do not overlap.
export function commonEnds(first, second) {
  const shorter = Math.min(first.length, second.length);
  let prefix = 0,
    suffix = 0;
  while (prefix < shorter && first[prefix] === second[prefix]) prefix++;
  while (prefix + suffix < shorter && first.at(-1 - suffix) === second.at(-1 - suffix)) suffix++;
  return [prefix, suffix];
}

// Pairs each item with its old version, as [text, old]. Items correspond if they have the same key, or else are equal.
function alignItems(items, oldItems) {
  const [prefix, suffix] = commonEnds(items, oldItems),
    [now, before] = [items, oldItems].map((list) => list.slice(prefix, list.length - suffix)),
    identities = (list) => list.map((item) => parseValue(item).key || item);
  const pairs = items.slice(0, prefix).map((item) => [item, item]);
  let [next, nextOld] = [0, 0];
  for (const [at, oldAt] of [...commonSubsequence(identities(now), identities(before)), [now.length, before.length]]) {
    if (at - next === oldAt - nextOld) {
      while (next < at) pairs.push([now[next++], before[nextOld++]]); // These items were replaced one for one.
    }
    for (const old of before.slice(nextOld, oldAt)) pairs.push([null, old]);
    for (const item of now.slice(next, at)) pairs.push([item, null]);
    if (at < now.length) pairs.push([now[at], before[oldAt]]);
    [next, nextOld] = [at + 1, oldAt + 1];
  }
  return pairs.concat(items.slice(items.length - suffix).map((item) => [item, item]));
}

// Returns the positions in both arrays of a longest common subsequence, or none if finding it would take too long.
function commonSubsequence(first, second) {
  if (first.length * second.length > MAX_COMPARISONS) return [];
  const lengths = Array.from({ length: first.length + 1 }, () => new Uint32Array(second.length + 1)),
    matches = [];
  for (let i = first.length - 1; i >= 0; i--)
    for (let j = second.length - 1; j >= 0; j--)
      lengths[i][j] =
        first[i] === second[j] ? lengths[i + 1][j + 1] + 1 : Math.max(lengths[i + 1][j], lengths[i][j + 1]);
  for (let i = 0, j = 0; i < first.length && j < second.length;) {
    if (first[i] === second[j]) matches.push([i++, j++]);
    else if (lengths[i + 1][j] >= lengths[i][j + 1]) i++;
    else j++;
  }
  return matches;
}

// Lines do not break inside a short, unchanged item. In a collection, each long item begins a line, so a log reads as a list.
function showItems(pairs, isCollection, depth) {
  const lastKept = pairs.findLastIndex(([text]) => text !== null);
  let [kept, keptOld] = [0, 0];
  // An item's position is the one that it has now, unless it was removed.
  const positions = pairs.map(([text, old]) => {
    const position = text === null ? keptOld : kept++;
    if (old !== null) keptOld++;
    return position;
  });
  const showItem = (position) => {
    const [text, old] = pairs[position],
      length = (text ?? old).length,
      className = length > SHORT_ITEM ? isCollection && position > 0 && "long-item" : text === old && "short-item",
      comma = position < lastKept && text !== null ? ", " : position < pairs.length - 1 && html("del", "comma", ", ");
    const item = html("span", className, showValue(text, old, depth));
    if (!parseValue(text ?? old).key) item.pathLabel = labelOf("", positions[position]);
    return [item, comma];
  };
  const nodes = [];
  for (let start = 0, end = 0; start < pairs.length; start = end) {
    const isUnchanged = ([text, old]) => text === old,
      run = [];
    do run.push(end++);
    while (end < pairs.length && isUnchanged(pairs[start]) && isUnchanged(pairs[end]));
    if (run.length <= MAX_RUN) nodes.push(run.map(showItem));
    else
      nodes.push(
        run.slice(0, 2).map(showItem),
        folded(run.slice(2, -4), showItem, "more"),
        run.slice(-4).map(showItem),
      );
  }
  return nodes;
}

// Returns a button that replaces itself with the items at some positions.
export function folded(positions, showItem, noun) {
  const button = html("button", "fold", `${positions.length.toLocaleString("en")} ${noun}`);
  button.onclick = (event) => {
    event.stopPropagation(); // A click on the rest of the value is a jump.
    const items = Object.assign(html("span", "", positions.map(showItem)), { tabIndex: -1 });
    button.replaceWith(items);
    items.focus({ preventScroll: true }); // Otherwise the next key would go to the notebook.
  };
  return button;
}
