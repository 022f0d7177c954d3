import type { HistoryGuarantee } from "../specification/index.ts";
import type { ReadOperation } from "./client-history.ts";

/** The writes and these reads take effect one at a time, in an order that agrees with real time. */
export function linearizable(
  name: string,
  meaning: string,
  ...reads: readonly ReadOperation[]
): HistoryGuarantee {
  return { name, meaning, as: "versioned-register", initial: null, only: ["create", "setData", ...reads] };
}

/** What ZooKeeper guarantees its clients. The checkers of real runs check it. */
export const clientGuarantees: readonly HistoryGuarantee[] = [
  linearizable(
    "WritesLinearizable",
    "Writes take effect one at a time, in an order that agrees with real time.",
  ),
  {
    name: "ConsistentReads",
    meaning: "A read shows exactly the writes up to its zxid.",
    as: "zookeeper",
    verdict: "reads-from-snapshot",
  },
  {
    name: "SessionOrder",
    meaning: "A client never sees older data than before on one server.",
    as: "zookeeper",
    verdict: "session-order",
  },
  {
    name: "SingleSystemImage",
    meaning: "A client never sees older data than before, even if it changes servers.",
    as: "zookeeper",
    verdict: "single-system-image",
  },
  {
    name: "SyncedReads",
    meaning: "A read after a sync sees every earlier write, unless its server's leader is deposed.",
    as: "zookeeper",
    verdict: "synced-reads",
    anomaly: "stale-sync",
  },
  {
    name: "AllGuarantees",
    meaning: "The history passes each check of ZooKeeper's guarantees, such as acknowledged-writes.",
    as: "zookeeper",
  },
];
