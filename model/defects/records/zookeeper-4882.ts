import type { ServerDefect } from "../defect.ts";
import { lostByQuorum, logErrorPatch } from "../fragments.ts";
import { lostTransactions, repeatedTransactions } from "../triggers.ts";

export const zookeeper4882: ServerDefect = {
  id: "ZOOKEEPER-4882",
  summary: "A disk error leaves a hole in the transaction log, and acknowledged writes are lost.",
  impact: "lost writes",
  needs: "a disk error",
  seenOn: ["3.4.14", "3.5.10", "3.7.2", "3.8.6", "3.9.3", "3.9.4", "3.9.5"],
  deviations: ["vote-differs-from-files", "no-answer"],
  method: "ZKDatabase.fastForwardDataBase",
  fixedIn: [],
  proposal: "pull request 2268: a database that is ahead of the disk is read from the disk again",
  proposalTried: "With it, one run of the schedule on master (53a78e36f) showed nothing.",
  patch: logErrorPatch,
  mechanisms: [
    {
      trigger: "disk-error",
      symptoms: [...lostTransactions, ...repeatedTransactions, "sync-keeps-transactions", "digest-mismatch"],
    },
  ],
  logPatterns: [
    {
      kind: "refuses-hole",
      // The check was added in 3.9.4 (ZOOKEEPER-4925), so the hole may be older than the release that finds
      // it. A failing disk leaves one. Before 3.9.3, so did a term that ended with requests waiting for the
      // disk (ZOOKEEPER-4712), or with no leader to acknowledge to (ZOOKEEPER-4409).
      pattern: /Committed proposal cached out of order/,
      summary: "There is a hole in its transaction log, and it refuses to start.",
      preventsStart: true,
    },
  ],
  explorations: [
    {
      release: "3.9.3",
      breaks: "AcknowledgedIsKept",
      states: 17,
      bounds: { crashes: 2, departures: 0, diskErrors: 1 },
      beside: ["ZOOKEEPER-4925"],
    },
    {
      release: "3.9.5",
      breaks: "StartsAgain",
      states: 15,
      bounds: { crashes: 2, departures: 0, diskErrors: 1 },
    },
  ],
  reproductions: [
    {
      affected: ["3.10.0", "3.9.6"],
      shows: lostByQuorum,
      quotes: /Severe unrecoverable error, from thread : SyncThread/,
      steps: [
        "wait until quiet",
        // L and B commit a write. A applies it, while its log thread has not appended it yet.
        "break at SyncRequestProcessor.run before append on A",
        "break at CommitProcessor.run after processWrite on A",
        "write at L",
        "wait for answer 1",
        "wait for break",
        // B is cut off, so it will miss the next epoch.
        "reset B",
        "wait until B is down",
        // The append fails, which ends the term of A. In the control run, a reset ends that term.
        {
          decisive: ["fail FileTxnLog.append on A with IOException", "continue"],
          otherwise: ["continue", "reset A", "wait until L is down", "undo reset A"],
        },
        // A joins L in the next epoch, with the write only in its memory.
        "wait for UPTODATE from all to all",
        // A crashes and loses the write. L is cut off. A has a newer epoch than B, so it leads.
        "kill A",
        "reset L",
        "undo reset B",
        "start A",
        "wait until A serves",
        "undo reset L",
        "end",
      ],
    },
    {
      name: "model",
      affected: ["3.9.6"],
      shows: lostByQuorum,
      quotes: /No space left on device/,
      steps: "from the model",
    },
  ],
};
