import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  FaultPeriods,
  logClock,
  readServerLog,
  type Cause,
  type LogPattern,
  type ReadServerLog,
} from "../../../checkers/index.ts";
import {
  type Event,
  type FaultKind,
  type FaultTraits,
  type ServerName,
  endsProcess,
  traitsOf,
} from "../../../model/index.ts";
import { type FaultSpan, faultSpans } from "./fault-spans.ts";

const causesByDisk: { readonly [disk in FaultTraits["disk"]]: readonly Cause[] } = {
  intact: [],
  "loses-unsynced": ["damaged files", "corrupt files"],
  "fails-writes": ["disk", "damaged files", "corrupt files"],
  corrupted: ["damaged files", "corrupt files"],
};

/**
 * The errors that a kind of fault may cause in a server's log. An error can appear long after its fault,
 * because a server notices lost data only when it reads its disk again.
 */
function causesOf(kind: FaultKind): readonly Cause[] {
  const { hits, disk } = traitsOf(kind);
  if (hits === "members") return ["reconfiguration"];
  return endsProcess(kind) ? ["damaged files", ...causesByDisk[disk]] : causesByDisk[disk];
}

/** The tolerance between a server's clock and ours. */
const toleranceNs = 1e9;
/** A slow server may log the effects of a fault this long after it was undone. */
const lagNs = 30e9;

/** The logs of a run's servers, and what is known about the run. */
export interface ServerLogInput {
  readonly events: readonly Event[];
  readonly kind: "embedded" | "zookeeper";
  /** The folder of the servers' logs, with one sub-folder for each server. */
  readonly folder: string;
  /** The history's time 0 on the clock of the servers' logs, in ms. */
  readonly zeroMs: number;
  /** The end of the workload. */
  readonly stoppedNs?: number;
  readonly patterns?: readonly LogPattern[];
  readonly firstCounter?: number;
  /** True if any fault may have happened at any time. */
  readonly hasAllFaults?: boolean;
}

/**
 * Reads the log of each server, and leaves out those that cannot be read. If an injected fault explains an
 * error in a log, the error is only counted, and does not become a finding.
 */
export async function readServerLogs(input: ServerLogInput): Promise<readonly ReadServerLog[]> {
  const { events, kind, folder, zeroMs, stoppedNs = Infinity, patterns = [], hasAllFaults = false } = input;
  const faults = faultSpans(events);
  const periods = new FaultPeriods(events);
  const clock = logClock(events, zeroMs);
  const read: ReadServerLog[] = [];
  for (const server of existsSync(folder) ? readdirSync(folder).toSorted() : []) {
    const explains = (cause: Cause, timeMs: number | undefined): boolean =>
      hasAllFaults ||
      faults.some((fault) => canCause(fault, server, cause) && isInTime(fault, cause, clock(server, timeMs)));
    const isQuiet = (timeMs: number): boolean => {
      const timeNs = clock(server, timeMs);
      if (hasAllFaults || timeNs === undefined || timeNs < 0 || timeNs > stoppedNs) return false;
      return !periods.overlap(timeNs - lagNs, timeNs + toleranceNs);
    };
    const log = await readServerLog(join(folder, server, "server.log"), {
      server,
      kind,
      explains,
      isQuiet,
      patterns,
      firstCounter: input.firstCounter,
    });
    if (log !== undefined) read.push(log);
  }
  return read;
}

/** An error whose time is unknown, as after a fault of the server's clock, may follow any fault. */
function isInTime({ fromNs, toNs }: FaultSpan, cause: Cause, errorNs: number | undefined): boolean {
  if (errorNs === undefined) return true;
  return errorNs >= fromNs - toleranceNs && (cause !== "disk" || errorNs <= toNs + lagNs);
}

function canCause({ kind, servers }: FaultSpan, server: ServerName, cause: Cause): boolean {
  // A reconfiguration affects every server.
  return (traitsOf(kind).hits === "members" || servers.includes(server)) && causesOf(kind).includes(cause);
}

/**
 * What some fault of a history can cause. It is for logs whose servers and clocks the history does not know.
 */
export function causesOfFaults(events: readonly Event[]): ReadonlySet<Cause> {
  return new Set(faultSpans(events).flatMap(({ kind }) => causesOf(kind)));
}
