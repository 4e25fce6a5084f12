// Marks the results that are about other code than the notebook now has. Only the kernel can compute a fingerprint.

import type { Cell } from "@jupyterlab/cells";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Signal } from "@lumino/signaling";
import { isCode, sourceOf } from "./cells";
import { cardIn, fingerprintIn } from "./results";
import type { Runner } from "./runner";

const CHANGED = "ds101-changed";
const VOID = "ds101-void";
const PAUSE_MS = 400; // The comparison waits for a pause in the student's typing.

export class Changes {
  /** The fingerprint of the code that each check needed at the last comparison. */
  private current = new Map<Cell, string>();
  private compared = "";
  private timer?: ReturnType<typeof setTimeout>;

  constructor(
    private readonly tab: NotebookPanel,
    private readonly runner: Runner,
    private readonly onChange: () => void,
  ) {
    tab.content.modelContentChanged.connect(this.schedule, this);
    tab.sessionContext.statusChanged.connect((_, status) => {
      if (status.endsWith("restarting")) this.compared = ""; // The new kernel must learn which points still count.
      this.schedule();
    }, this);
    this.schedule();
  }

  dispose(): void {
    Signal.clearData(this);
    clearTimeout(this.timer);
    if (this.tab.isDisposed) return;
    for (const cell of this.tab.content.widgets) cell.node.classList.remove(CHANGED, VOID);
  }

  /** Returns whether a cell's result is known to be about other code. A result without a fingerprint never is. */
  has(cell: Cell): boolean {
    const saved = fingerprintIn(cell);
    const current = this.current.get(cell);
    return Boolean(saved && current) && saved !== current;
  }

  /** Returns whether a card must not be shown: a pass of other code, or the draft of a check that has stopped. */
  isVoid(cell: Cell): boolean {
    if (cell.isDisposed || !isCode(cell) || cell.model.executionState === "running") return false;
    const card = cardIn(cell);
    return card ? !card.isFinal || (card.isComplete && this.has(cell)) : false;
  }

  mark(): void {
    for (const cell of this.tab.content.widgets) {
      // A new result must not be compared with the code of an earlier time.
      if (!fingerprintIn(cell) && this.current.delete(cell)) this.compared = "";
      cell.toggleClass(CHANGED, this.has(cell));
      cell.toggleClass(VOID, this.isVoid(cell));
    }
  }

  private schedule(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.compare().catch(console.warn), PAUSE_MS);
  }

  private async compare(): Promise<void> {
    this.onChange();
    const cells = [...this.tab.content.widgets];
    const checks = cells.filter(fingerprintIn);
    const state = () => JSON.stringify(cells.map((cell) => cell.isDisposed || [sourceOf(cell), fingerprintIn(cell)]));
    const asked = state();
    // A request behind a running check would prevent its interruption. The kernel's next status brings another try.
    if (checks.length === 0 || asked === this.compared || !this.runner.isIdle) return;
    this.compared = asked;
    const fingerprints = await this.runner.kernel.currentFingerprints(cells, checks);
    if (asked !== state()) {
      this.compared = "";
      return;
    }
    this.current = new Map(checks.map((cell, index) => [cell, fingerprints[index]]));
    this.onChange();
  }
}
