// The CSV file of the grading page: writing it for grade_files.py, and reading it again in order to continue.

// The same places as FORMULA_START in spreadsheet.py.
const FORMULA_START = /(?:^|(?<=[,;|\t\r\n]))(?=[\s"]*[-=+@－＝＋＠])|(?<= )(?="*[-=+@－＝＋＠](?!\s))/g;
// Text that a spreadsheet may convert, such as "1/2", "TRUE" or "May 3".
const CONVERTIBLE = /^(?:[^\p{L}']|(?:true|false)$|\p{L}+\W*\d[\d\W]*$)/iu;
// The apostrophes that `asText` adds, as GUARD in grade_files.py.
const GUARD = /(?:^|(?<=[,;|\s]))'+(?=[\s"']*[-=+@－＝＋＠])|^'(?=[^\p{L}_])/gu;
const REQUIRED_COLUMNS = ["answer_id", "version", "points", "comment", "grader"];
const MAX_FILE_MEGABYTES = 20; // as MAX_BYTES in spreadsheet.py

// Writing

export function asText(value) {
  const escaped = value.replace(FORMULA_START, "'");
  return CONVERTIBLE.test(escaped) ? `'${escaped}` : escaped;
}

/** Return a copy of an entry that no spreadsheet or encoding changes. */
export function backupOf(grader, comment, points, pointsTime) {
  const bytes = new TextEncoder().encode(JSON.stringify([grader, comment, points, pointsTime]));
  return `b-${btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))}`;
}

export function formatCsv(rows) {
  const quoted = (cell) => `"${cell.replaceAll('"', '""')}"`;
  const lines = [Object.keys(rows[0]), ...rows.map((row) => Object.values(row).map(quoted))];
  // Without the byte order mark, Excel would not read the file as UTF-8.
  return `\ufeff${lines.map((cells) => cells.join(",")).join("\r\n")}\r\n`;
}

// Reading

/** Decode a file in one of the encodings that spreadsheets use, and return whether that had to be guessed. */
function decode(bytes) {
  const utf16 = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.slice(0, 2).join()];
  try {
    return { text: new TextDecoder(utf16 ?? "utf-8", { fatal: true }).decode(bytes), isGuessed: false };
  } catch {
    return { text: new TextDecoder("windows-1252").decode(bytes), isGuessed: true };
  }
}

/** Split a text into records, and these into cells. */
function parseCsv(text, delimiter) {
  const cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|(?!")([^${delimiter}\\r\\n]*))(${delimiter}|\\r\\n?|\\n|$)`, "y");
  const records = [[]];
  for (;;) {
    const match = cell.exec(text);
    if (!match) {
      throw new Error(`Row ${records.length} has a misplaced quotation mark.`);
    }
    const [, quoted, plain, end] = match;
    records.at(-1).push(quoted?.replaceAll('""', '"') ?? plain);
    if (end === "") {
      return records;
    }
    if (end !== delimiter) {
      records.push([]);
    }
  }
}

/** Return the rows that are not empty, as objects whose keys are the column titles. */
function readRows(text) {
  const delimiter = /version"?([,;\t])|([,;\t])"?version/i.exec(text)?.slice(1).join("") ?? ",";
  const records = parseCsv(text, delimiter).filter((cells) => cells.some((cell) => cell.trim()));
  const titles = (records[0] ?? []).map((title) => title.trim().toLowerCase());
  if (!REQUIRED_COLUMNS.every((column) => titles.includes(column))) {
    throw new Error("Choose a CSV file that this page has saved, with all of its columns.");
  }
  const rows = records.slice(1).map((cells) => Object.fromEntries(titles.map((title, i) => [title, cells[i] ?? ""])));
  if (rows.some((row) => !row.answer_id)) {
    throw new Error("A spreadsheet did not split it at commas. Choose the file as this page saved it.");
  }
  return rows;
}

function readBackup(cell = "") {
  try {
    const bytes = Uint8Array.from(atob(cell.replace(/^b-/, "")), (character) => character.charCodeAt(0));
    return JSON.parse(new TextDecoder().decode(bytes)).map(String);
  } catch {
    return [];
  }
}

/** Return the backup of a text unless the cell was edited. An encoding may have replaced characters with "?". */
function restoreText(cell, isGuessed, backup = "") {
  const comparable = (text) =>
    text
      .replace(GUARD, "")
      .replace(/\s+/g, " ")
      .trim()
      .replace(/^[' ]+/, "");
  const [visible, original] = [comparable(cell), comparable(backup)];
  const isKept = (character, i) => character === original[i] || (character === "?" && original[i] > "~");
  if (visible.length === original.length && visible.split("").every(isKept)) {
    return backup;
  }
  // The next file would be UTF-8, so the import could no longer tell that this text is damaged.
  const isOnlyIn = (text, other) => [...text].some((character) => character > "~" && !other.includes(character));
  const mayHaveLost = visible.includes("?") && (isGuessed || /^[ -~]*$/.test(visible));
  if ((isGuessed && isOnlyIn(visible, original)) || (mayHaveLost && isOnlyIn(original, visible))) {
    throw new Error(`Its encoding may have changed the text "${visible.slice(0, 40)}". Save it as CSV UTF-8.`);
  }
  return cell.replace(GUARD, "").trim();
}

/** Return the entry that a row holds, in the form in which the page stores it. */
function entryOf(row, isGuessed) {
  const [grader, comment, savedPoints, pointsTime] = readBackup(row.backup);
  const text = row.points.trim().replace(/^'/, "");
  const number = Number(text.replace(",", "."));
  const points = text && Number.isFinite(number) ? String(number) : text;
  const restoredComment = restoreText(row.comment, isGuessed, comment);
  return {
    version: row.version.trim().toLowerCase(),
    points,
    comment: restoredComment,
    grader: restoreText(row.grader, isGuessed, grader),
    time: /^\d{4}-.*Z$/.test(row.graded_at ?? "") ? row.graded_at : "",
    pointsTime: points === savedPoints ? pointsTime : "",
    backup: row.backup, // It is saved again as it is, so that the import still recognizes a spreadsheet's corrections.
    isEdited: points !== savedPoints || restoredComment !== comment,
    isSaved: true,
  };
}

/** Return the entries in a file, each with the ID of its answer, or throw an error that says what is wrong. */
export async function readGradeFile(file) {
  if (file.size > MAX_FILE_MEGABYTES * 2 ** 20) {
    throw new Error(`It is larger than ${MAX_FILE_MEGABYTES} MB.`);
  }
  const { text, isGuessed } = decode(new Uint8Array(await file.arrayBuffer()));
  const graded = readRows(text).filter((row) => row.points.trim() || row.comment.trim());
  return graded.map((row) => [row.answer_id.trim().toLowerCase(), entryOf(row, isGuessed)]);
}
