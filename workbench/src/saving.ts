// Saves a notebook for a check, unless the student has turned autosave off or the file has changed on disk.

import { Notification } from "@jupyterlab/apputils";
import type { DocumentRegistry } from "@jupyterlab/docregistry";
import type { Contents } from "@jupyterlab/services";
import type { ISettingRegistry } from "@jupyterlab/settingregistry";

const DOCUMENT_SETTINGS = "@jupyterlab/docmanager-extension:plugin";
const NOT_SAVED =
  "The check did not save this notebook, because its file has changed on disk. Save it to choose a version.";
const NOTIFICATION_MS = 10_000;

export class Saver {
  private readonly write: () => Promise<void>;
  private queue: Promise<unknown> = Promise.resolve();
  private isDue = false;
  private notification = "";

  constructor(
    private readonly context: DocumentRegistry.Context,
    private readonly contents: Contents.IManager,
    private readonly settings: ISettingRegistry,
  ) {
    // If Ctrl+S overlapped with one of these saves, JupyterLab would mistake that for another program's change.
    this.write = context.save.bind(context);
    context.save = () => this.enqueue(this.write);
  }

  save(): void {
    if (this.isDue) return;
    this.isDue = true;
    this.enqueue(() => this.saveIfSafe()).catch(console.warn);
  }

  private enqueue(action: () => Promise<void>): Promise<void> {
    const done = this.queue.then(action);
    this.queue = done.catch(() => undefined); // The caller handles the error.
    return done;
  }

  private async saveIfSafe(): Promise<void> {
    this.isDue = false;
    const { context } = this;
    const autosave = await this.settings.get(DOCUMENT_SETTINGS, "autosave");
    if (!autosave.composite || context.isDisposed) return;
    if (!context.contentsModel?.writable || context.model.collaborative) return;
    if (await this.hasChangedOnDisk()) {
      // JupyterLab would open a dialog, in which the student's next Enter chooses Overwrite.
      if (this.notification) Notification.dismiss(this.notification);
      this.notification = Notification.warning(NOT_SAVED, { autoClose: NOTIFICATION_MS });
      return;
    }
    // Older versions of JupyterLab regard an edit as saved if it happens during a save.
    let wasEdited = false;
    const onEdit = () => {
      wasEdited = true;
    };
    context.model.contentChanged.connect(onEdit);
    await this.write().finally(() => context.model.contentChanged.disconnect(onEdit));
    if (wasEdited) context.model.dirty = true;
  }

  private async hasChangedOnDisk(): Promise<boolean> {
    const onDisk = await this.contents.get(this.context.path, { content: false, hash: true });
    const known = this.context.contentsModel;
    return known?.hash && onDisk.hash ? known.hash !== onDisk.hash : known?.last_modified !== onDisk.last_modified;
  }
}
