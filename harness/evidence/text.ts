import {
  notApplied,
  withoutEffect,
  type FaultEvidence,
  type RunEvidence,
  type WriteGap,
} from "../../results/index.ts";
import { duration } from "../terminal/progress.ts";

/** What a run has exercised, for people: a line of figures, and the faults that had no effect. */
export function evidenceLines(evidence: RunEvidence): readonly string[] {
  const idle = withoutEffect(evidence);
  const missing = notApplied(evidence);
  return [
    `exercised ${figures(evidence).join(", ")}`,
    ...(evidence.longestWriteGap === undefined ? [] : [`writes    ${gapWords(evidence.longestWriteGap)}`]),
    ...(idle.length === 0 ? [] : [`no effect ${idle.map(nameOf).join(", ")}`]),
    ...missing.map((fault) => `${fault.outcome}: ${nameOf(fault)}${reasonOf(fault)}`),
  ];
}

/** "the longest time without an acknowledged write was 3.4 s, from 12.3 s on" */
function gapWords({ ms, fromMs }: WriteGap): string {
  return `the longest time without an acknowledged write was ${duration(ms)}, from ${duration(fromMs)} on`;
}

function figures(evidence: RunEvidence): readonly string[] {
  const { elections, deposedLeaders, synchronizations, staleReads } = evidence;
  const unknown = elections === null ? ["elections and synchronizations unknown (no log could be read)"] : [];
  return [
    ...unknown,
    ...told(elections, "election", "elections"),
    ...told(deposedLeaders, "deposed leader", "deposed leaders"),
    ...Object.entries(synchronizations ?? {}).map(([kind, count]) => `${count} ${kind}`),
    ...(evidence.hasPrograms === true
      ? []
      : [
          ...told(evidence.disconnections, "disconnection", "disconnections"),
          ...told(evidence.movedSessions, "moved session", "moved sessions"),
          ...told(evidence.expiredSessions, "expired session", "expired sessions"),
        ]),
    ...told(evidence.unanswered, "unanswered operation", "unanswered operations"),
    ...told(staleReads, "stale read", "stale reads"),
  ];
}

function told(count: number | null, one: string, many: string): readonly string[] {
  return count === null ? [] : [`${count} ${count === 1 ? one : many}`];
}

function reasonOf({ reason }: FaultEvidence): string {
  return reason === undefined ? "" : `, because ${reason}`;
}

function nameOf({ id, label }: FaultEvidence): string {
  return `${label} (fault ${id})`;
}
