import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  logClock,
  readServerLog,
  type Cause,
  type LogPattern,
  type ReadServerLog,
} from "../../checkers/index.ts";
import { failsDisk, serversOf } from "../../model/fault.ts";
import { type Event, type Fault, type FaultKind, type ServerName, faultEvents } from "../../model/index.ts";

/**
 * The errors that each kind of fault may cause in a server's log. An error can appear long after its fault,
 * because a server notices lost data only when it reads its disk again.
 */
const leadsTo: { readonly [kind in FaultKind]?: readonly Cause[] } = {
  kill: ["damaged files"],
  "rolling-restart": ["damaged files"],
  upgrade: ["damaged files"],
  "power-cut": ["damaged files"],
  "disk-error": ["disk", "damaged files"],
  "corrupt-log": ["damaged files"],
  reconfig: ["reconfiguration"],
};

/** The tolerance between a server's clock and ours. */
const toleranceNs = 1e9;

/** The logs of a run's servers, and what is known about the run. */
export interface ServerLogInput {
  readonly events: readonly Event[];
  readonly kind: "embedded" | "zookeeper";
  /** The folder of the servers' logs, with one sub-folder for each server. */
  readonly folder: string;
  /** The history's time 0 on the clock of the servers' logs, in ms. */
  readonly zeroMs: number;
  readonly patterns?: readonly LogPattern[];
}

/**
 * Reads the log of each server, and leaves out those that cannot be read. If an injected fault explains an
 * error in a log, the error is only counted, and does not become a finding.
 */
export async function readServerLogs(input: ServerLogInput): Promise<readonly ReadServerLog[]> {
  const { events, kind, folder, zeroMs, patterns = [] } = input;
  const faults = faultEvents(events);
  const clock = logClock(events, zeroMs);
  const read: ReadServerLog[] = [];
  for (const server of existsSync(folder) ? readdirSync(folder).toSorted() : []) {
    const explains = (cause: Cause, timeMs: number | undefined): boolean => {
      const errorNs = clock(server, timeMs);
      return faults.some(
        ({ fault, time }) =>
          fault !== undefined && canCause(fault, server, cause) && mayFollow(errorNs, time),
      );
    };
    const log = await readServerLog(join(folder, server, "server.log"), { server, kind, explains, patterns });
    if (log !== undefined) read.push(log);
  }
  return read;
}

/** An error whose time is unknown, as after a fault of the server's clock, may follow any fault. */
function mayFollow(errorNs: number | undefined, faultNs: number): boolean {
  return errorNs === undefined || errorNs >= faultNs - toleranceNs;
}

function canCause(fault: Fault, server: ServerName, cause: Cause): boolean {
  // A reconfiguration affects every server.
  const isHit = fault.kind === "reconfig" || serversOf(fault).includes(server);
  // All faults that make writes fail, such as a full disk, share the row of "disk-error".
  const possibleCauses = leadsTo[failsDisk(fault) ? "disk-error" : fault.kind] ?? [];
  return isHit && possibleCauses.includes(cause);
}
