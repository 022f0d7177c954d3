import type { ServerRole } from "./cluster.ts";
import { type Fault, type FaultOf, mayLoseRecords, serversOf, traitsOf } from "../model/fault.ts";
import type { ServerName } from "../model/server-names.ts";

/**
 * The reason why logs may not be damaged now; undefined if they may. What one server loses must be safe on
 * the others, because ZAB does not tolerate a disk that forgets what it had confirmed. So there must be no
 * other fault at that time, and fewer than half of the voters may be hit.
 */
export function refuseDamage(
  { servers }: FaultOf<"corrupt-log">,
  voters: readonly ServerName[],
  inForce: readonly Fault[],
  roles: ReadonlyMap<ServerName, ServerRole>,
): string | undefined {
  if (2 * servers.length >= voters.length) return "it may hit only a minority of the voters";
  if (inForce.length > 0) return "another fault is in force";
  const silent = [...roles].filter(([, role]) => role === "none").map(([server]) => server);
  return silent.length === 0 ? undefined : `${silent.join(", ")} does not serve`;
}

/** Like `refuseDamage`, for any state of an ensemble of this size. */
export function refuseDamageBySize(voters: number): string | undefined {
  return voters >= 3
    ? undefined
    : `an ensemble of ${voters} has no minority that may lose its log: use 3 servers or more`;
}

/**
 * The reason why a server's disk may not fail now; undefined if it may. `unfinishedFaults` contains all
 * faults that are not over, including those that are being undone. A disk that fails may cost its server what
 * it had logged (ZOOKEEPER-4882). As with damaged logs, that must affect fewer than half of the voters at a
 * time.
 */
export function refuseDiskFault(
  fault: Fault,
  voters: readonly ServerName[],
  unfinishedFaults: readonly Fault[],
): string | undefined {
  const faults = [fault, ...unfinishedFaults].filter(({ kind }) => mayLoseRecords(kind));
  const hit = new Set(faults.flatMap(serversOf).filter((server) => voters.includes(server)));
  const hitsMinority = 2 * hit.size < voters.length;
  // A single fault is always allowed. Otherwise the disk of an ensemble with one server could never fail.
  const isOnlyFault = faults.length === 1;
  if (hitsMinority || isOnlyFault) return undefined;
  return "disks of half of the voters would have failed before any had recovered";
}

/**
 * The reason why a fault must keep off a server's disk; undefined if it need not. The repair after a disk
 * fault looks for lost records. It would blame the server for a log that we have damaged on purpose, so the
 * two never share a disk.
 */
export function refuseSharedDisk(fault: Fault, unfinishedFaults: readonly Fault[]): string | undefined {
  const conflicting = unfinishedFaults
    .filter(({ kind }) => mayLoseRecords(kind))
    .filter((other) => [fault, other].some(({ kind }) => traitsOf(kind).disk === "corrupted"));
  const shared = conflicting.flatMap(serversOf).find((server) => serversOf(fault).includes(server));
  return shared === undefined ? undefined : `another fault still has the disk of ${shared}`;
}
