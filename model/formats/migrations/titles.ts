import { findingKinds, logKinds } from "../../findings/index.ts";

/** The title of such a finding names its field, its exception or its line of the log, and not its kind. */
const titledByDetails: ReadonlySet<string> = new Set([
  ...Object.keys(logKinds),
  "crash-prevents-start",
  "inconsistent-stat",
  "invariant-broken",
  "replicas-diverge",
  "restore-differs",
  "restore-failed",
  "snapshot-differs-from-log",
  "snapshots-differ",
  "stale-acl",
  "stale-children",
  "trees-differ",
  "wrong-read",
  "wrong-transaction",
  "wrong-write-result",
]);

const gapsInLogs: readonly string[] = ["hole-in-log", "epoch-end-missing"];

/**
 * Before there were incidents, a failure was named by a kind of finding, or else by its check or property.
 * Returns the title of its incident; undefined if the name alone does not give it.
 */
export function titleOfName(name: string): string | undefined {
  if (titledByDetails.has(name)) return undefined;
  if (gapsInLogs.includes(name)) return "transactions missing from a log";
  return Object.hasOwn(findingKinds, name) ? name.replaceAll("-", " ") : name;
}
