// Connects a panel to its kernel, or to the gateway of `ds101 run`, for as long as it is in view.

import { keepKey, keepPlace, keepSaveShortcut } from "../../live/web/keep.js";
import { followTheme } from "../../live/web/theme.js";
import { styleSheet } from "../../widgets/sheet.js";
import { View } from "./view.js";

const FRAME_MS = 125;
const POLL_MS = 240;
const RENEW_MS = 20_000; // A kernel sends summaries by itself until its lease ends.
const DELAY_MS = 700;
const STALE_MS = 2500;
const BUSY = "The kernel is busy with a cell. Your click will take effect when that cell has finished.";
const OFFLINE = "Disconnected from the Jupyter server. If it has ended, so have the processes.";
const SILENT = "The kernel is not responding. It may be busy, or it may have stopped, together with the processes.";
const DIRTY = "A cell above has been edited. To use its new code here, run that cell, and then this one.";
const WAITING = "This cell will run again when the kernel is free, and will replace these processes and their code.";
// The browser would hold the next cell still, and so move the panel whenever a message appears at its bottom.
const NO_ANCHORING = ".jp-WindowedPanel-outer:has(.ds101-service[data-holds-still]) { overflow-anchor: none; }";

export function startPanels(colors) {
  styleSheet("ds101-service-style", NO_ANCHORING);
  for (const host of document.querySelectorAll(".ds101-service")) {
    if (!host.shadowRoot) new Panel(host, colors);
  }
}

class Panel {
  constructor(host, colors) {
    this.host = host;
    this.polls = host.dataset.live === "http";
    this.view = new View(host, colors, (request) => this.click(request));
    keepPlace(host);
    keepSaveShortcut(host);
    host.addEventListener("keydown", keepKey);
    new IntersectionObserver((entries) => {
      this.isInView = entries.at(-1).isIntersecting;
      if (!this.isInView) host.removeAttribute("data-holds-still");
      this.followVisibility();
    }).observe(host);
    document.addEventListener("visibilitychange", () => this.followVisibility());
  }

  followVisibility() {
    clearInterval(this.timer);
    if (this.isClosed) return;
    if (this.isInView && !document.hidden) {
      this.sentAt = -Infinity;
      this.heardAt = performance.now();
      this.timer = setInterval(() => this.tick(), FRAME_MS);
    } else if (!this.polls && this.host.isConnected) {
      // The link of a removed output may already belong to its successor.
      this.link?.send({ hidden: true });
    }
  }

  connect() {
    if (this.polls) return { send: (request) => this.post(request) };
    const link = globalThis.ds101?.claim(this.host.dataset.live, this.host);
    link?.on("msg:custom", (summary) => this.receive(summary));
    const { part } = this.view.options;
    const advice = `To start new ones, run the cells above that import operate and define ${part}, and then this cell.`;
    link?.on("ds101:closed", () => this.close(`The kernel has stopped, and so have its processes. ${advice}`));
    return link;
  }

  async post(request) {
    const response = await fetch("", { method: "POST", body: JSON.stringify(request) }).catch(() => null);
    if (response?.ok) this.receive(await response.json());
    else if (response?.status !== 400) this.close("The service has ended, and so have its processes.");
  }

  close(reason) {
    this.isClosed = true;
    clearInterval(this.timer);
    this.view.close(reason);
  }

  click(request) {
    this.clickedAt = performance.now();
    this.link.send({ ...request, id: this.clickedAt });
  }

  receive(summary) {
    // The kernel asks, because a browser delays the timers of a hidden tab, but not its messages.
    if (summary.rollCall) {
      if (this.host.isConnected) this.link.send({ present: true });
      return;
    }
    if (summary.answers === this.clickedAt) this.clickedAt = undefined;
    this.heardAt = performance.now();
    if (summary.now !== this.summary?.now) this.advancedAt = this.heardAt;
    this.summary = summary;
    if (this.host.isConnected && !this.isClosed) this.view.show(summary);
  }

  tick() {
    followTheme(this.host);
    // A page that is scrolled to its end would move if it became shorter.
    if (this.polls) this.host.style.minHeight = `${this.host.getBoundingClientRect().height}px`;
    this.link ??= this.connect();
    if (!this.link) return;
    const now = performance.now();
    const { summary } = this;
    if (now - this.sentAt > (this.polls ? POLL_MS : RENEW_MS)) {
      this.sentAt = now;
      this.link.send({});
    }
    if (this.isClosed) return;
    const isStale = !summary?.ended && now - this.heardAt > STALE_MS;
    if (isStale) this.view.showSilence(this.link.isOffline?.() ? "Disconnected" : "No contact");
    const notices = this.isRerunWaiting() ? [WAITING] : [this.status(now, isStale), this.editWarning()];
    this.view.set(".notice", notices.filter(Boolean).join("\n"));
    if (summary?.nodes && !summary.ended && !isStale) {
      this.view.draw(summary, summary.now + (now - this.advancedAt) / 1000);
      this.hasUnfolded = true;
    }
    // A new panel needs anchoring, because it would otherwise unfold below the bottom of the window.
    if (this.hasUnfolded) requestAnimationFrame(() => this.host.toggleAttribute("data-holds-still", this.isInView));
  }

  status(now, isStale) {
    const { summary } = this;
    if (this.link.isOffline?.()) return OFFLINE;
    if (isStale) return this.polls ? "Waiting for the service…" : SILENT;
    if (!this.polls && now - this.clickedAt > DELAY_MS) return BUSY;
    if (summary?.ended) return `${summary.ended} Press Start for new ones, with empty storage.`;
    return summary?.nodes ? summary.notice : "Starting the processes…";
  }

  // The workbench marks a cell that waits for a check, but keeps its output. A first run ends before any summary comes.
  isRerunWaiting() {
    const prompt = this.host.closest(".jp-CodeCell")?.querySelector(".jp-InputPrompt");
    return this.summary && prompt?.textContent.includes("*") && !this.link.isOffline?.();
  }

  // The kernel learns of an edit only when it is run or saved, but JupyterLab marks the cell at once.
  editWarning() {
    const edited = this.host.closest(".jp-Notebook")?.querySelector(".jp-CodeCell.jp-mod-dirty");
    const isAbove = edited?.compareDocumentPosition(this.host) === Node.DOCUMENT_POSITION_FOLLOWING;
    return this.summary?.warning || (isAbove ? DIRTY : "");
  }
}
