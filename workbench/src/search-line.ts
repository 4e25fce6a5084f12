// Words the panel's one line about the searches with more seeds, and announces its news.

import { Notification } from "@jupyterlab/apputils";
import type { Cell } from "@jupyterlab/cells";
import { type Action, element } from "./elements";
import type { Report, Reported } from "./searches";
import { NOTIFICATION_MS } from "./status";

export interface SearchLine {
  text: string;
  /** A bug is highlighted. It and other news also reach a student whose panel is closed, but progress does not. */
  kind: "progress" | "news" | "bug";
  action?: Action;
}

export interface SearchActions {
  check(search: Reported): void;
  start(keys: string[]): void;
}

function namesOf(tasks: number[]): string {
  const names = [...new Set(tasks)].map((task) => `Task ${task}`);
  return [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" and ");
}

const tasksOf = (reports: Report[]) => namesOf(reports.flatMap(({ tasks }) => tasks));

/** `selected` is the check of the panel's task. */
export function searchLine(searches: Reported[], selected: Cell | null, actions: SearchActions): SearchLine | null {
  const failures = searches.filter(({ report }) => report.state === "failed");
  const failure = failures.find(({ isSeen, check }) => !(isSeen && check === selected));
  if (failure) return bugLine(failure, () => actions.check(failure));
  const reports = searches.map(({ report }) => report);
  const inState = (state: Report["state"]) => reports.filter((report) => report.state === state);
  const isLabComplete = failures.length === 0 && reports.some(({ completesLab }) => completesLab);
  const [running, waiting, offered] = [inState("running"), inState("waiting"), inState("offered")];
  if (running.length + waiting.length > 0) {
    const sentences = [
      isLabComplete ? "The search for bugs is not finished, so wait before you submit." : "",
      running[0]?.text,
      waiting.length > 0 ? `Next: ${tasksOf(waiting)}.` : "",
    ];
    return { text: sentences.filter(Boolean).join(" "), kind: "progress" };
  }
  if (offered.length > 0) {
    const label = `Test ${tasksOf(offered)} with more seeds`;
    const follow = () => actions.start(offered.map(({ key }) => key));
    const text = isLabComplete ? "The search for bugs is not finished." : "Grading uses another random seed.";
    return { text, kind: "news", action: { label, follow } };
  }
  return finishedLine(inState("finished"), isLabComplete);
}

function bugLine({ report, code, isSeen }: Reported, follow: () => void): SearchLine {
  if (code !== null && !isSeen) return { text: report.text, kind: "bug", action: { label: "Show the bug", follow } };
  const text = `${tasksOf([report])} is unfinished until it passes with seed ${report.seed}.`;
  return { text, kind: "progress", action: { label: "Check it", follow } };
}

function finishedLine(finished: Report[], isLabComplete: boolean): SearchLine | null {
  if (finished.length === 0) return null;
  const passed = finished.filter(({ hasGaps }) => !hasGaps);
  const sentences = finished.filter(({ hasGaps }) => hasGaps).map(({ text }) => text);
  if (passed.length > 0) {
    sentences.unshift(passed.length === 1 ? passed[0].text : `${tasksOf(passed)} passed with all seeds.`);
  }
  if (!isLabComplete) return { text: sentences.join(" "), kind: "progress" };
  const searched = finished.flatMap(({ tasks }) => tasks);
  const others = finished[0].seededTasks.filter((task) => !searched.includes(task));
  const verdict =
    others.length > 0
      ? `No search has finished for ${namesOf(others)} since you edited or reopened the notebook. A check starts one.`
      : "Every search has ended.";
  return { text: [...sentences, verdict].join(" "), kind: "news" };
}

/** Tells a screen reader about news, and shows it as a notification while the panel is closed. */
export class SearchAnnouncer {
  readonly node = element("div", "announcer", { role: "status" });
  private notice = "";
  private notification = "";

  announce(line: SearchLine | null, isPanelOpen: boolean): void {
    const text = line && line.kind !== "progress" ? line.text : "";
    if (this.node.textContent !== text) this.node.textContent = text;
    const notice = isPanelOpen || !text ? "" : `${text} ${line?.action?.label}`;
    if (notice === this.notice) return;
    this.notice = notice;
    if (this.notification) Notification.dismiss(this.notification);
    if (!notice) return;
    const actions = line?.action ? [{ label: line.action.label, callback: line.action.follow }] : [];
    const isBug = line?.kind === "bug";
    const autoClose = isBug ? false : NOTIFICATION_MS;
    this.notification = Notification.emit(text, isBug ? "warning" : "info", { autoClose, actions });
  }

  dispose(): void {
    this.announce(null, false);
    this.node.remove();
  }
}
