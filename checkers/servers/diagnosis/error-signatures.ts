import { type ServerDisk, inWords, plural } from "../../../model/index.ts";
import { sumBy } from "../../support/collections.ts";
import { type Tolerance, sumTolerated } from "../../verdicts/tolerances/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import {
  type Complaint,
  type ReadServerLog,
  analyzeServerLogs,
  exceptionsWithRecords,
  preventsStart,
  recurrenceMsMax,
} from "../server-logs/index.ts";

/** An error that has come more often than this in a row is a state of the server, and no incident. */
const streakMax = 9;

/**
 * A run knows all that happens to its servers, so any unlisted error counts there. In production, no list of
 * harmless errors is complete. So an unlisted one decides only if it is a programming error, or if the server is
 * still repeating it.
 */
export function checkErrorSignatures(logs: readonly ReadServerLog[], disks: readonly ServerDisk[]): Verdict {
  const recognized = logs.map((log) =>
    tolerate(log, "observed errors", (each) => isUnlisted(each) && !isOngoing(each, log)),
  );
  return analyzeServerLogs(recognized, { disks, hasOnlySignatures: true });
}

/** A sentence for each harmless exception, which begins with the name of its record. */
export function harmlessExceptions(logs: readonly ReadServerLog[]): readonly string[] {
  const all = logs.flatMap((log) =>
    exceptionsWithRecords(log, logs).map((each) => ({ ...each, server: log.server })),
  );
  return [...Map.groupBy(all, ({ defect }) => defect)].flatMap(([defect, group]) => {
    if (defect?.harmless === undefined) return [];
    const count = sumBy(group, ({ complaint }) => complaint.count);
    const servers = inWords(group.map(({ server }) => server));
    return `${defect.id}: ${servers} logged ${plural(count, "harmless exception")}: ${defect.harmless}.`;
  });
}

function isUnlisted({ kind, isProgrammingError }: Complaint): boolean {
  return kind === "unknown-error" && isProgrammingError !== true;
}

function isOngoing({ streak, lastMs = Infinity }: Complaint, { incarnations = [] }: ReadServerLog): boolean {
  const last = incarnations.at(-1);
  const sinceMs = Math.max(last?.start?.timeMs ?? -Infinity, (last?.lastMs ?? 0) - recurrenceMsMax);
  return streak > streakMax && lastMs >= sinceMs;
}

/**
 * Drops the log's complaints that the server could not start, because an operator may have repaired it since.
 * If not, `checkStarts` and `checkServes` report it.
 */
export function withoutRefusals(log: ReadServerLog): ReadServerLog {
  return tolerate(log, "past refusals to start", ({ kind }) => preventsStart(kind));
}

function tolerate(
  log: ReadServerLog,
  name: Tolerance,
  isTolerated: (complaint: Complaint) => boolean,
): ReadServerLog {
  const complaints = log.complaints.filter((complaint) => !isTolerated(complaint));
  const tolerated = { [name]: sumBy(log.complaints.filter(isTolerated), ({ count }) => count) };
  return { ...log, complaints, ...sumTolerated([log, { tolerated }]) };
}
