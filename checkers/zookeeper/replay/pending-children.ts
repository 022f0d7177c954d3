import type { Zxid } from "../../../model/zxid.ts";
import { UndoLog } from "./undo-log.ts";

/**
 * What responses have revealed about a parent's children, before the replay has found the writes that did it.
 * All changes go through the undo log, so that an attempt can return to a checkpoint.
 *
 * A parent counts the creates below it, and a sequential node is named after that count. If the replay has
 * counted 3 and then sees lock-0000000005, it sets the count right at once. The two creates in between are
 * *precounted*: if one of them is inserted later, it must not raise the count again.
 */
export class PendingChildren {
  readonly #undoLog: UndoLog;
  /** True for a zxid at which the replay has inserted a transaction. */
  readonly #isExplained: (zxid: Zxid) => boolean;
  /** By parent. */
  readonly #precountedCreates = new Map<string, number>();
  /** By parent: the pzxids that responses have shown. Each dates a change, but does not name the child. */
  readonly #changeZxids = new Map<string, readonly Zxid[]>();

  constructor(undoLog: UndoLog, isExplained: (zxid: Zxid) => boolean) {
    this.#undoLog = undoLog;
    this.#isExplained = isExplained;
  }

  /** Notes that the children changed at this zxid. */
  addChange(parent: string, zxid: Zxid): void {
    this.#undoLog.set(this.#changeZxids, parent, [...this.#unexplainedZxids(parent), zxid]);
  }

  /** Notes that a list of the children agrees with the replay, so that no change remains to be explained. */
  clearChanges(parent: string): void {
    const zxids = this.#changeZxids.get(parent);
    if (zxids !== undefined && zxids.length > 0) this.#undoLog.set(this.#changeZxids, parent, []);
  }

  /** The zxid of the one unexplained change up to this zxid; undefined if there is none, or several. */
  onlyChangeUpTo(parent: string, lastZxid: Zxid): Zxid | undefined {
    const zxids = this.#unexplainedZxids(parent).filter((zxid) => zxid <= lastZxid);
    return zxids.length === 1 ? zxids[0] : undefined;
  }

  #unexplainedZxids(parent: string): readonly Zxid[] {
    return (this.#changeZxids.get(parent) ?? []).filter((zxid) => !this.#isExplained(zxid));
  }

  precountedCreates(parent: string): number {
    return this.#precountedCreates.get(parent) ?? 0;
  }

  addPrecountedCreates(parent: string, creates: number): void {
    if (creates > 0)
      this.#undoLog.set(this.#precountedCreates, parent, this.precountedCreates(parent) + creates);
  }

  /** Notes that one of the precounted creates is being inserted. */
  usePrecountedCreate(parent: string): void {
    this.#undoLog.set(this.#precountedCreates, parent, this.precountedCreates(parent) - 1);
  }
}
