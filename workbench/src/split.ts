// Makes room for the panel inside its notebook's tab, so that it moves, hides and closes with that notebook.

import type { ILabShell } from "@jupyterlab/application";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { MessageLoop } from "@lumino/messaging";
import { Widget } from "@lumino/widgets";

// These widths are in pixels.
const MIN_WINDOW = 1000;
const MIN_TAB = 900;
const COMFORTABLE_TAB = 1250;
const MAX_PANEL = 640;
const PANEL_SHARE = 0.39;

export class Split {
  private isWanted = false;
  private readonly observer = new ResizeObserver(() => this.layOut());

  constructor(
    private readonly tab: NotebookPanel,
    private readonly panel: Widget,
    private readonly shell: ILabShell | null,
    private readonly onChange: () => void,
  ) {
    this.observer.observe(tab.node);
  }

  dispose(): void {
    this.observer.disconnect();
    if (!this.tab.isDisposed) this.close();
    // Lumino refuses to detach a widget whose node has already left the page.
    this.panel.clearFlag(Widget.Flag.IsAttached);
    this.panel.dispose();
  }

  get isOpen(): boolean {
    return this.panel.isAttached;
  }

  /** Shows the panel whenever there is room for it. */
  open(): void {
    if (!this.isOpen && innerWidth >= MIN_WINDOW && this.tab.node.offsetWidth < COMFORTABLE_TAB) {
      this.shell?.collapseLeft();
    }
    this.isWanted = true;
    this.layOut();
  }

  close(): void {
    this.isWanted = false;
    this.layOut();
  }

  private layOut(): void {
    const { tab, panel } = this;
    const width = tab.node.offsetWidth;
    if (!tab.node.isConnected || (this.isWanted && width === 0)) return; // Another tab is in front.
    const isOpen = this.isWanted && this.shell !== null && innerWidth >= MIN_WINDOW && width >= MIN_TAB;
    if (!isOpen && !this.isOpen) return;
    tab.toggleClass("ds101-has-bench", isOpen);
    tab.node.style.setProperty("--ds101-bench-width", `${Math.min(MAX_PANEL, Math.round(width * PANEL_SHARE))}px`);
    MessageLoop.sendMessage(tab, Widget.Msg.FitRequest);
    if (!isOpen) Widget.detach(panel);
    else if (!this.isOpen) Widget.attach(panel, tab.node);
    this.onChange();
  }
}
