import { describeRecoveries, summarizeRecoveries } from "../../../checkers/verdicts/recoveries.ts";
import { plural } from "../../../model/index.ts";
import {
  type FaultEvidence,
  type RunEvidence,
  type WriteOutage,
  notApplied,
  withoutEffect,
} from "../../../results/index.ts";
import { namesWithin } from "../../io/terminal/marked-lines.ts";
import { duration } from "../../io/terminal/progress.ts";

/** What a run has exercised, for people: a line of figures, and the faults that had no effect. */
export function evidenceLines(evidence: RunEvidence): readonly string[] {
  const lines = [`exercised ${figures(evidence).join(", ")}`];
  if (evidence.longestOutage !== undefined) lines.push(describeOutage(evidence.longestOutage));
  lines.push(...recoverySentences(evidence));

  const idle = withoutEffect(evidence);
  if (idle.length > 0) lines.push(`no effect ${idle.map(nameOf).join(", ")}`);
  for (const fault of notApplied(evidence))
    lines.push(`${fault.outcome}: ${nameOf(fault)}${reasonOf(fault)}`);
  return lines;
}

function recoverySentences({ recoveries = [] }: RunEvidence): readonly string[] {
  const times = summarizeRecoveries(recoveries);
  return times === undefined ? [] : [`The servers made ${describeRecoveries(times)}.`];
}

/** "The longest write outage was 3.4 s, from 12.3 s on." */
function describeOutage({ ms, fromMs }: WriteOutage): string {
  return `The longest write outage was ${duration(ms)}, from ${(fromMs / 1000).toFixed(1)} s on.`;
}

function figures(evidence: RunEvidence): readonly string[] {
  const parts: string[] = [];
  const addIfKnown = (count: number | null, noun: string): void => {
    if (count !== null) parts.push(plural(count, noun));
  };

  if (evidence.elections === null)
    parts.push("elections and synchronizations unknown (no log could be read)");
  addIfKnown(evidence.elections, "election");
  addIfKnown(evidence.deposedLeaders, "deposed leader");
  for (const [kind, count] of Object.entries(evidence.synchronizations ?? {})) parts.push(`${count} ${kind}`);
  // The history lacks the connections of programs, so these counts would say nothing about them.
  if (evidence.hasPrograms !== true) {
    addIfKnown(evidence.disconnections, "disconnection");
    addIfKnown(evidence.movedSessions, "moved session");
    addIfKnown(evidence.expiredSessions, "expired session");
  }
  addIfKnown(evidence.unanswered, "unanswered operation");
  addIfKnown(evidence.staleReads, "stale read");
  return parts;
}

function reasonOf({ reason }: FaultEvidence): string {
  return reason === undefined ? "" : `, because ${reason}`;
}

function nameOf({ id, label }: FaultEvidence): string {
  return `${label} (fault ${id})`;
}

/** Which faults were applied, and how many of the others were not, or did nothing that could be seen. */
export function faultSentences(evidence: RunEvidence | undefined): readonly string[] {
  if (evidence === undefined) return [];
  const applied = evidence.faults.filter(({ outcome }) => outcome === "applied");
  const injected = `${plural(applied.length, "fault was", "faults were")} injected`;
  if (evidence.failpoints !== undefined) {
    // A failpoint is "seen" if a thread has reached it, and "tested" if a fault was injected there.
    const { run, build } = evidence.failpoints;
    return [
      `${injected}, at ${run.tested} of ${run.seen} failpoints.`,
      `All runs on this build have covered ${build.tested} of ${build.seen}.`,
    ];
  }

  const sentences = [
    applied.length === 0 ? "No fault was injected." : `${injected} (${listOf(applied, "family")}).`,
  ];

  // What a fault does to a program cannot be seen from outside.
  const idle = evidence.hasPrograms === true ? [] : withoutEffect(evidence);
  if (idle.length > 0) sentences.push(`${idle.length} had no visible effect (${listOf(idle, "label")}).`);

  const missing = notApplied(evidence);
  if (missing.length > 0) {
    const subject = plural(missing.length, "fault was", "faults were");
    sentences.push(`${subject} planned but not injected (${listOf(missing, "label")}).`);
  }
  return sentences;
}

/** The width of a list of names within a sentence. */
const listColumns = 60;

function listOf(faults: readonly FaultEvidence[], field: "family" | "label"): string {
  const names = new Set(faults.map((fault) => fault[field]));
  return namesWithin(
    [...names].map((name) => ({ name })),
    listColumns,
  );
}

/** What the faults did to the ensemble. */
export function effectSentences(evidence: RunEvidence | undefined): readonly string[] {
  if (evidence === undefined) return [];
  const { elections, longestOutage, staleSyncedReads } = evidence;
  const sentences: string[] = [];
  if (elections !== null) sentences.push(`The servers held ${plural(elections, "election")}.`);
  if (longestOutage !== undefined) sentences.push(describeOutage(longestOutage));
  sentences.push(...recoverySentences(evidence));
  if (staleSyncedReads)
    sentences.push(`${plural(staleSyncedReads, "read after a sync was", "reads after a sync were")} stale.`);
  return sentences;
}
