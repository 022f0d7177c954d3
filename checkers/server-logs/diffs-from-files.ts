import type { Zxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds the synchronizations from log files that span a snapshot which the sender had received. Its files are
 * wrong in that range. The sender is a leader or an observer master.
 */
export class DiffsFromFiles {
  readonly triggers: LoggedTrigger[] = [];
  /** The zxid and the time of the last snapshot that this server received. */
  #snapshot: Zxid = 0;
  #snapshotMs: number | undefined;
  /** True if the last synchronization from log files is the last one in `triggers`. */
  #isNewest = false;
  /** The last zxid of each learner, by its myid. */
  readonly #lastZxids = new Map<string, Zxid>();

  read({ message, timeMs }: LogEntry): void {
    const [, snapshot] = /^Getting a snapshot from leader 0x([0-9a-f]+)/.exec(message) ?? [];
    if (snapshot !== undefined) {
      this.#snapshot = Number.parseInt(snapshot, 16);
      this.#snapshotMs = timeMs;
    }

    const [, peer, last = ""] =
      /^Synchronizing with \w+ sid: (\d+) .* peerLastZxid=0x([0-9a-f]+)/.exec(message) ?? [];
    if (peer !== undefined) this.#lastZxids.set(peer, Number.parseInt(last, 16));

    // The sender found a gap in its files, and sends a snapshot instead. The message does not name the
    // learner.
    if (message.startsWith("Detected gap between end of txnlog") && this.#isNewest) this.triggers.pop();
    if (/^Detected gap between|^Use txnlog/.test(message)) this.#isNewest = false;

    const [, learner = ""] = /^Use txnlog and committedLog for peer sid: (\d+)/.exec(message) ?? [];
    const after = this.#lastZxids.get(learner) ?? Infinity;
    if (after >= this.#snapshot) return;
    this.triggers.push({
      kind: "diff-across-snapshot",
      zxids: { after, to: this.#snapshot },
      timeMs: this.#snapshotMs,
      learner: Number(learner),
    });
    this.#isNewest = true;
  }
}
