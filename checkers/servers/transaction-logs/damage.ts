import type { Zxid } from "../../../model/index.ts";
import { type DiskFinding, checkOfKind } from "./findings.ts";
import type { ServerLog } from "./server-log.ts";
import { withRemarks } from "../../verdicts/sentences/index.ts";

/** A fault that can leave incomplete files on a server. */
export interface DiskIncident {
  readonly server: string;
  /** A file that begins after this zxid was written when the fault was over. */
  readonly upTo: Zxid;
  /** False if only the process ended. That tears at most the log and the snapshot that it was writing. */
  readonly losesWrites: boolean;
}

/** Each of the server's `corruptions` has damaged one log on purpose. */
export function excuseCorruptions(findings: readonly DiskFinding[], corruptions: number): DiskFinding[] {
  const files = new Set(findings.filter(({ severity }) => severity !== "warning").map(({ file }) => file));
  const excused = [...files].slice(0, corruptions);
  return findings.map((finding) =>
    excused.includes(finding.file) ? { ...finding, severity: "warning" } : finding,
  );
}

/** A run knows its faults. So damage that a server can live with still needs one of them as its cause. */
export function requireIncidents(
  findings: readonly DiskFinding[],
  servers: readonly ServerLog[],
  incidents: readonly DiskIncident[],
): DiskFinding[] {
  const files = new Set(servers.flatMap((server) => unexplainedFiles(server, incidents)));
  const isUnexplained = ({ kind, file = "" }: DiskFinding): boolean => {
    // A zxid is only used again if servers have forgotten its epoch.
    if (checkOfKind[kind] === "same-transaction") return !incidents.some(({ losesWrites }) => losesWrites);
    return checkOfKind[kind] === "logs-readable" && files.has(file);
  };
  return findings.map((finding) =>
    finding.severity === "warning" && isUnexplained(finding)
      ? { ...withRemarks(finding, { doubt: "unseen-crash" }), severity: "undecided" }
      : finding,
  );
}

function unexplainedFiles({ name, disk }: ServerLog, incidents: readonly DiskIncident[]): string[] {
  // A run copies the disks of running servers, so the newest log and snapshot may be unfinished.
  const snapshots = disk.snapshots.slice(0, -1).filter(({ invalid }) => invalid !== undefined);
  const logs = [...(disk.skimmed ?? []), ...disk.logs]
    .filter(({ end }, at, all) => at < all.length - 1 && (end.kind !== "clean" || end.salvaged !== undefined))
    .map(({ path, firstZxid }) => ({ path, zxid: firstZxid }));

  const unexplained: string[] = [];
  for (const files of [snapshots, logs]) {
    const unused = incidents.filter(({ server }) => server === name).sort((a, b) => a.upTo - b.upTo);
    for (const { path, zxid } of files) {
      if (unused.some(({ upTo, losesWrites }) => losesWrites && zxid <= upTo)) continue;
      const crash = unused.findIndex(({ upTo }) => zxid <= upTo);
      if (crash === -1) unexplained.push(path);
      else unused.splice(crash, 1);
    }
  }
  return unexplained;
}
