import {
  type SeenDefect,
  type Zxid,
  fieldsOf,
  formatZxid,
  issuesWith,
  positionOf,
} from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import type { LogEntry } from "./log-entries.ts";

/** A synchronization from log files that spans a snapshot which the sender had received. Its files are wrong in that range. */
export interface DiffFromFiles {
  /** The learner's myid. */
  readonly learner: number;
  /** The learner's last transaction, and the snapshot's. */
  readonly after: Zxid;
  readonly to: Zxid;
  readonly timeMs: number | undefined;
  /** When the sender received the snapshot. */
  readonly snapshotMs: number | undefined;
}

/** Reads such synchronizations from the log of a leader or an observer master. */
export class DiffsFromFiles {
  readonly all: DiffFromFiles[] = [];
  #snapshot: Zxid = 0;
  #snapshotMs: number | undefined;
  /** True if the last synchronization from log files is the last one in `all`. */
  #isNewest = false;
  /** By myid. */
  readonly #lastZxids = new Map<string, Zxid>();

  take({ message, timeMs }: LogEntry): void {
    const [, snapshot] = /^Getting a snapshot from leader 0x([0-9a-f]+)/.exec(message) ?? [];
    if (snapshot !== undefined) {
      this.#snapshot = Number.parseInt(snapshot, 16);
      this.#snapshotMs = timeMs;
    }
    const [, peer, last = ""] =
      /^Synchronizing with \w+ sid: (\d+) .* peerLastZxid=0x([0-9a-f]+)/.exec(message) ?? [];
    if (peer !== undefined) this.#lastZxids.set(peer, Number.parseInt(last, 16));
    // The sender found a gap in its files, and sends a snapshot instead. The message does not name the learner.
    if (message.startsWith("Detected gap between end of txnlog") && this.#isNewest) this.all.pop();
    if (/^Detected gap between|^Use txnlog/.test(message)) this.#isNewest = false;
    const [, learner = ""] = /^Use txnlog and committedLog for peer sid: (\d+)/.exec(message) ?? [];
    const after = this.#lastZxids.get(learner) ?? Infinity;
    if (after >= this.#snapshot) return;
    this.all.push({
      learner: Number(learner),
      after,
      to: this.#snapshot,
      timeMs,
      snapshotMs: this.#snapshotMs,
    });
    this.#isNewest = true;
  }
}

/**
 * The known defect, for each learner whose disk lacks or keeps transactions within such a DIFF that it received. Empty if the `disks`
 * verdicts have any such violation outside of them. `firstId` is the myid of s1.
 */
export function shownByDiffs(
  logs: readonly { readonly server: string; readonly diffs?: readonly DiffFromFiles[] }[],
  disks: readonly Verdict[],
  firstId: number = 1,
): readonly SeenDefect[] {
  const sent = logs.flatMap(({ server, diffs = [] }) => diffs.map((diff) => ({ ...diff, sender: server })));
  const violated = disks.filter(
    ({ name, verdict }) => verdict === "violated" && /^nothing-(missing|kept)$/.test(name),
  );
  const shown = violated.flatMap(({ evidence }) => {
    const { findings } = fieldsOf(evidence ?? null);
    return (Array.isArray(findings) ? findings.map(fieldsOf) : []).flatMap(
      ({ severity, server, zxid, to = zxid }) => {
        const diff = sent.find(
          (each) =>
            each.learner === firstId + positionOf(String(server)) - 1 &&
            each.after < Number(zxid) &&
            Number(to) <= each.to,
        );
        return severity === "violation" && diff !== undefined ? [{ ...diff, server: String(server) }] : [];
      },
    );
  });
  if (shown.length < violated.reduce((sum, { counts = {} }) => sum + (counts["violations"] ?? 1), 0))
    return [];
  const seen = shown.flatMap(({ server, sender, to, timeMs, snapshotMs }) =>
    issuesWith("is synchronized from logs across a snapshot").map(({ issue }) => ({
      ...{ server, issue, timeMs },
      source: { server: sender, timeMs: snapshotMs },
      summary: `${sender} synchronized it from log files, although it had everything up to ${formatZxid(to)} only by a snapshot.`,
    })),
  );
  return [...new Map(seen.map((each) => [each.server, each])).values()];
}
