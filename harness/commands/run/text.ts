import { type Outcome, worst } from "../../../checkers/index.ts";
import {
  notApplied,
  withoutEffect,
  type FaultEvidence,
  type RunEvidence,
  type WriteGap,
  type RunManifest,
  headlineOf,
  titleOf,
} from "../../../results/index.ts";
import { faultsIn, parseSchedule } from "../../faults/schedule.ts";
import type { RunResult } from "../../run/run.ts";
import { type KnownDefects, counted } from "../../terminal/known-defects.ts";
import { duration } from "../../terminal/progress.ts";
import { allVerdictLines, observationLines } from "../../terminal/verdicts.ts";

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

/** The outcome that decides the exit code. */
export function exitOutcome({ outcome, verdicts }: RunManifest, how?: KnownDefects): Outcome {
  if (outcome === null) return "unknown";
  return worst(counted([outcome, ...verdicts.map(({ verdict }) => verdict)], how));
}

/** The result of a run, for people. */
export function runLines({ manifest, directory }: RunResult): readonly string[] {
  const { verdicts, operations, cluster, seed, status, evidence, command } = manifest;
  const outcome = worst(verdicts.map(({ verdict }) => verdict));
  const ended = status === "interrupted" ? "; ended early" : "";
  return [
    ...(outcome === "holds" ? [] : [headlineOf(verdicts), ""]),
    ...observationLines(manifest.observations),
    ...allVerdictLines(verdicts),
    "",
    ...(evidence === undefined ? [] : evidenceLines(evidence)),
    `${outcome}: ${titleOf(manifest)}, ${cluster.servers.length} servers, ${operations} operations, ${scheduledFaults(manifest)} faults scheduled, seed ${seed}${ended}`,
    `report: ${directory}/report.html`,
    ...(outcome === "holds" ? [] : [`again:  ${command}`]),
  ];
}

/** Steps that only wait are not faults. */
export function scheduledFaults({ schedule }: RunManifest): number {
  return faultsIn(parseSchedule(schedule, "the schedule")).length;
}
