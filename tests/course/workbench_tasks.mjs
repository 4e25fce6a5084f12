// Reads strings and notebooks as JSON, and prints the hashes of the strings and the tasks of the notebooks.

import { readFileSync } from "node:fs";
import { isUnedited } from "../../workbench/src/cells";
import { md5, sha256 } from "../../workbench/src/digests";
import { exercisesIn, isChapter, isLab, tasksIn } from "../../workbench/src/tasks";

function widgetOf({ id, cell_type, source, metadata }) {
  return {
    model: { id, type: cell_type, getMetadata: (key) => metadata[key], sharedModel: { getSource: () => source } },
  };
}

function tasksOf(file) {
  const notebook = { ...widgetOf(file), widgets: file.cells.map(widgetOf) };
  const tasks = isChapter(notebook) ? exercisesIn(notebook) : isLab(notebook) ? tasksIn(notebook) : [];
  return tasks.map(({ title, hints, answers }) => ({ title, hints, unedited: answers.map(isUnedited) }));
}

const { strings = [], notebooks = [] } = JSON.parse(readFileSync(0, "utf8"));
console.log(JSON.stringify([...strings.map((text) => [md5(text), sha256(text)]), ...notebooks.map(tasksOf)]));
