import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  judgeServerLogs,
  readServerLog,
  shownOnDisks,
  type Cause,
  type JudgedServerLogs,
  type LogPattern,
  type ReadServerLog,
  type Verdict,
} from "../../checkers/index.ts";
import type { Cluster } from "../../clusters/cluster.ts";
import { failsDisk, serversOf } from "../../model/fault.ts";
import {
  type Event,
  type SeenDefect,
  type FaultKind,
  type ServerName,
  faultEvents,
} from "../../model/index.ts";

/**
 * The errors that each kind of fault causes. They can appear later, because lost data shows when the server reads its
 * disk again.
 */
const leadsTo: { readonly [kind in FaultKind]?: readonly Cause[] } = {
  kill: ["damaged files"],
  "rolling-restart": ["damaged files"],
  upgrade: ["damaged files"],
  "power-cut": ["damaged files"],
  "disk-error": ["disk", "damaged files"],
  damage: ["damaged files"],
  reconfig: ["reconfiguration"],
};

/** The tolerance between a server's clock and ours. */
const toleranceMs = 1000;

/** The logs of a run's servers, and what is known about the run. */
export interface ServerLogInput {
  readonly events: readonly Event[];
  readonly cluster: Cluster["kind"];
  /** The folder of the servers' logs, with one sub-folder for each server. */
  readonly logs: string;
  /** The history's time 0 on the clock of the servers' logs, in ms. */
  readonly zeroMs: number;
  /** Known defects that the cluster saw when it repaired its servers. */
  readonly seen: readonly SeenDefect[];
  /** The verdicts on the servers' disks. */
  readonly disks?: readonly Verdict[];
  /** The myid of s1; 1 by default. */
  readonly firstId?: number;
  readonly patterns?: readonly LogPattern[];
}

export interface JudgedServers extends JudgedServerLogs {
  /** The logs that could be read. */
  readonly logs: readonly ReadServerLog[];
}

/**
 * Judges the logs of a run's servers. Errors that the run's faults explain are not violations. Embedded servers log
 * no errors, so their logs are only read.
 */
export async function judgeServers(input: ServerLogInput): Promise<JudgedServers> {
  const { events, zeroMs, seen, cluster, disks = [], firstId } = input;
  const logs = await readServerLogs(input);
  const disksFailed = faultEvents(events).some(({ fault }) => fault !== undefined && failsDisk(fault));
  const when = (timeMs: number): string => `at ${((timeMs - zeroMs) / 1000).toFixed(1)} s`;
  const faults = faultsOf(input);
  const diskWasHarmed = (server: ServerName, timeMs: number | undefined): boolean =>
    faults.some((fault) => fault.explains(server, "disk", timeMs));
  const mayHaveLostFiles = (server: ServerName): boolean =>
    faultEvents(events).some(
      ({ fault }) =>
        fault !== undefined &&
        (failsDisk(fault) || fault.kind === "power-cut" || fault.kind === "damage") &&
        serversOf(fault).includes(server),
    );
  const judged = judgeServerLogs(logs, {
    seen: [...seen, ...shownOnDisks(logs, disks, firstId)],
    disksFailed,
    when,
    historyTime: (server, timeMs) =>
      withClockFault(events).has(server) ? undefined : (timeMs - zeroMs) * 1e6,
    ...(cluster === "docker" ? { diskWasHarmed, mayHaveLostFiles } : {}),
  });
  const verdicts = judged.verdicts.filter(({ name }) => cluster === "docker" || name !== "server-logs");
  return { ...judged, verdicts, logs };
}

/** The servers whose clock a fault has changed. The times in their logs are useless. */
export function withClockFault(events: readonly Event[]): ReadonlySet<ServerName> {
  return new Set(
    faultEvents(events).flatMap(({ fault }) => (fault?.kind === "clock" ? serversOf(fault) : [])),
  );
}

/** Reads the log of each server. Leaves out logs that cannot be read. */
async function readServerLogs(input: ServerLogInput): Promise<readonly ReadServerLog[]> {
  const { cluster, logs, patterns = [] } = input;
  if (!existsSync(logs) || cluster === "system") return [];
  const kind = cluster === "embedded" ? "embedded" : "zookeeper";
  const faults = faultsOf(input);
  const read: ReadServerLog[] = [];
  for (const server of readdirSync(logs).toSorted()) {
    const explains = (cause: Cause, timeMs: number | undefined): boolean =>
      faults.some((fault) => fault.explains(server, cause, timeMs));
    const log = await readServerLog(join(logs, server, "server.log"), { server, kind, explains, patterns });
    if (log !== undefined) read.push(log);
  }
  return read;
}

interface AppliedFault {
  explains(server: ServerName, cause: Cause, timeMs: number | undefined): boolean;
}

function faultsOf({ events, zeroMs }: ServerLogInput): readonly AppliedFault[] {
  const applied = faultEvents(events).flatMap(({ fault, time }) =>
    fault === undefined ? [] : [{ fault, sinceMs: zeroMs + time / 1e6 - toleranceMs }],
  );
  const turned = withClockFault(events);
  return applied.map(({ fault, sinceMs }) => ({
    explains(server, cause, timeMs) {
      // A reconfiguration affects every server.
      const isHit = fault.kind === "reconfig" || serversOf(fault).includes(server);
      const isLater = timeMs === undefined || turned.has(server) || timeMs >= sinceMs;
      return (
        isHit && isLater && leadsTo[failsDisk(fault) ? "disk-error" : fault.kind]?.includes(cause) === true
      );
    },
  }));
}
