import {
  type ServerDisk,
  type Transaction,
  ZnodeTree,
  defaultRelease,
  digestVersion,
  ensembleTraits,
} from "../../../../../model/index.ts";
import { committedLog } from "../../../../servers/transaction-logs/index.ts";
import { disk, snapshot } from "../../../../servers/transaction-logs/testing/server-disks.ts";
import { checkZookeeper } from "../../check.ts";
import type { TransactionLog } from "../../scan/timeline.ts";
import type { RuleChecker } from "./rule-tables.ts";

const foreignClients: Readonly<Record<string, Partial<TransactionLog>>> = {
  captured: {},
  relayed: { hasRequestOrder: true },
  disguised: { disguise: (data) => data.toUpperCase() },
  keyless: { disguise: "unknown" },
};

/**
 * Checks with the log. Options: `release`, or several `releases`; `clients`, a name from above; the number
 * of transactions that were `purged`, and of those `logged` at all; `no-snapshot`; `embedded`; and settings
 * of zoo.cfg.
 */
export const checkByLog: RuleChecker = ({ events, ensemble }, { plain, fields }) => {
  const {
    release = defaultRelease,
    releases = release,
    clients = "",
    purged = 0,
    logged = Infinity,
    ...settings
  } = fields as Record<string, string>;
  const whole = diskWith(ensemble.log.slice(0, Number(logged)), Number(purged));
  const log = committedLog([plain.includes("no-snapshot") ? { ...whole, snapshots: [] } : whole]);
  const foreign = foreignClients[clients];
  if (foreign !== undefined)
    return checkZookeeper(events, { partial: { hasOneClock: true }, log: { ...log, ...foreign } });
  return checkZookeeper(events, {
    log: { ...log, isFinal: true, hasRequestOrder: true },
    traits: ensembleTraits(releases, plain.includes("embedded") ? undefined : { settings, jvmFlags: [] }),
  });
};

/** A disk with these transactions, of which the first few are only in a snapshot. */
function diskWith(log: readonly Transaction[], purged: number = 0): ServerDisk {
  const tree = new ZnodeTree({ digests: true });
  const records = log.map((transaction) => {
    tree.apply(transaction.header, transaction.body);
    return {
      transaction,
      offset: 0,
      content: "",
      digest: { version: digestVersion, value: String(tree.digest) },
    };
  });
  const snapshots = [snapshot(log[purged - 1]?.header.zxid ?? 0, records.slice(0, purged))];
  return disk("s1", records.slice(purged), { snapshots });
}
