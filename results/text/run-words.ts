import { plural, formatCount } from "../../model/plural.ts";
import type { RunManifest } from "../store/manifest.ts";

/** "42 ms", "3.2 s", "30 s", "5 min 7 s", "2 h 5 min". */
export function duration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${ms < 10_000 ? (ms / 1000).toFixed(1) : seconds} s`;
  const minutes = Math.floor(seconds / 60);
  return minutes < 120
    ? `${minutes} min ${seconds % 60} s`
    : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/**
 * "10 clients sent 2,686 operations to 3 servers in 30 s." The time is the one that the workload took, not
 * its limit.
 */
export function workSentence({
  clients,
  operations,
  cluster,
  stoppedNs,
  durationMs,
  spec,
  evidence,
}: RunManifest): string {
  const who = spec["app"] === undefined ? plural(clients, "client") : "The application";
  const servers = plural(cluster.servers.length, cluster.kind === "embedded" ? "simulated server" : "server");
  const time = duration(stoppedNs === undefined ? durationMs : stoppedNs / 1e6);
  const isVirtual =
    cluster.kind === "embedded" && spec["app"] === undefined && evidence?.hasPrograms !== true;
  return `${who} sent ${plural(operations, "operation")} to ${servers} in ${time}${isVirtual ? " of virtual time" : ""}.`;
}

/** "10 of 10 scenarios, 180 of 180 single faults, 95 of 7,000 pairs" */
export function describeSearch({
  scenarios,
  singles,
  pairs,
}: Pick<NonNullable<RunManifest["search"]>, "scenarios" | "singles" | "pairs">): string {
  const share = ({ tried, of }: typeof pairs, what: string): string =>
    `${formatCount(tried)} of ${plural(of, what)}`;
  return `${share(scenarios, "scenario")}, ${share(singles, "single fault")}, ${share(pairs, "pair")}`;
}
