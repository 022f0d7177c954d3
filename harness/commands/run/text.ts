import { type Outcome, type Verdict, worst } from "../../../checkers/index.ts";
import { plural } from "../../../model/index.ts";
import {
  notApplied,
  withoutEffect,
  type FaultEvidence,
  type RunEvidence,
  type WriteOutage,
  type RunManifest,
  titleOf,
  workSentence,
} from "../../../results/index.ts";
import type { RunResult } from "../../run/run.ts";
import {
  briefObservationLines,
  briefVerdictLines,
  marked,
  namesWithin,
  suggestedElection,
} from "../../terminal/brief-verdicts.ts";
import { isModule } from "../../terminal/names.ts";
import { duration } from "../../terminal/progress.ts";
import {
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
  wrap,
} from "../../terminal/summary.ts";
import { allVerdictLines, observationLines } from "../../terminal/verdicts.ts";
import { describeMachineLimits, describeSearch } from "../../../results/text/index.ts";

/** What a run has exercised, for people: a line of figures, and the faults that had no effect. */
export function evidenceLines(evidence: RunEvidence): readonly string[] {
  const idle = withoutEffect(evidence);
  const missing = notApplied(evidence);
  return [
    `exercised ${figures(evidence).join(", ")}`,
    ...(evidence.longestOutage === undefined ? [] : [describeOutage(evidence.longestOutage)]),
    ...(idle.length === 0 ? [] : [`no effect ${idle.map(nameOf).join(", ")}`]),
    ...missing.map((fault) => `${fault.outcome}: ${nameOf(fault)}${reasonOf(fault)}`),
  ];
}

/** "The longest write outage was 3.4 s, from 12.3 s on." */
function describeOutage({ ms, fromMs }: WriteOutage): string {
  return `The longest write outage was ${duration(ms)}, from ${(fromMs / 1000).toFixed(1)} s on.`;
}

function figures(evidence: RunEvidence): readonly string[] {
  const { elections, deposedLeaders, synchronizations, staleReads } = evidence;
  const unknown = elections === null ? ["elections and synchronizations unknown (no log could be read)"] : [];
  return [
    ...unknown,
    ...countIfKnown(elections, "election", "elections"),
    ...countIfKnown(deposedLeaders, "deposed leader", "deposed leaders"),
    ...Object.entries(synchronizations ?? {}).map(([kind, count]) => `${count} ${kind}`),
    ...(evidence.hasPrograms === true ? [] : sessionFigures(evidence)),
    ...countIfKnown(evidence.unanswered, "unanswered operation", "unanswered operations"),
    ...countIfKnown(staleReads, "stale read", "stale reads"),
  ];
}

function sessionFigures({ disconnections, movedSessions, expiredSessions }: RunEvidence): readonly string[] {
  return [
    ...countIfKnown(disconnections, "disconnection", "disconnections"),
    ...countIfKnown(movedSessions, "moved session", "moved sessions"),
    ...countIfKnown(expiredSessions, "expired session", "expired sessions"),
  ];
}

function countIfKnown(count: number | null, one: string, many: string): readonly string[] {
  return count === null ? [] : [plural(count, one, many)];
}

function reasonOf({ reason }: FaultEvidence): string {
  return reason === undefined ? "" : `, because ${reason}`;
}

function nameOf({ id, label }: FaultEvidence): string {
  return `${label} (fault ${id})`;
}

const missedBugHint =
  "hint:   this run did not expose the seeded bug; try other seeds, more --time or other --faults";

/** What a run prints at its end. */
export function runTerminalSummary(result: RunResult): TerminalSummary {
  const { manifest } = result;
  const { verdicts, seed, status, search } = manifest;
  const outcome = worst(verdicts.map(({ verdict }) => verdict));
  const scope = search === undefined ? `seed ${seed}` : describeSearch(search);
  return {
    brief: () => briefLines(manifest, outcome),
    full: () => fullLines(manifest),
    outcome,
    about: `${titleOf(manifest)}, ${scope}${status === "interrupted" ? "; ended early" : ""}`,
    next: nextLines(result, outcome),
  };
}

function briefLines(manifest: RunManifest, outcome: Outcome): readonly string[] {
  const { verdicts, observations, evidence } = manifest;
  const sentences = [workSentence(manifest), ...faultSentences(evidence), ...effectSentences(evidence)];
  const ordered = outcome === "holds" ? workloadFirst(verdicts) : verdicts;
  return [
    ...(searchLines(manifest) ?? wrap("", sentences.join(" "))),
    "",
    ...describeMachineLimits([manifest]).flatMap((sentence) => marked("skipped", sentence)),
    ...briefObservationLines(observations),
    ...briefVerdictLines(ordered, (violated) => faultBefore(violated, evidence)),
  ];
}

/** Moves the verdicts about the run itself to the end. */
function workloadFirst(verdicts: readonly Verdict[]): readonly Verdict[] {
  const isAboutRun = ({ name }: Verdict): boolean => name === "run-coverage" || name === "recovery";
  return [...verdicts.filter((verdict) => !isAboutRun(verdict)), ...verdicts.filter(isAboutRun)];
}

function fullLines(manifest: RunManifest): readonly string[] {
  const { verdicts, observations, evidence, command } = manifest;
  return [
    ...observationLines(observations),
    ...allVerdictLines(verdicts),
    "",
    ...(searchLines(manifest) ?? []),
    workSentence(manifest),
    ...(evidence === undefined ? [] : evidenceLines(evidence)),
    ...(command === null ? [] : [`again:  ${command}`]),
  ];
}

function nextLines({ manifest, directory }: RunResult, outcome: Outcome): readonly string[] {
  const missedSeededBug =
    outcome === "holds" && (manifest.spec["variant"] ?? manifest.spec["mutant"]) !== undefined;
  return [
    ...(missedSeededBug ? [missedBugHint] : []),
    fileLine("report", `${directory}/report.html`),
    ...commandLines(nextCommand(manifest, shortPath(directory), outcome)),
  ];
}

/** Suggests repeating a failure if zabcheck has started the servers itself, and otherwise a closer look. */
function nextCommand(
  { spec, cluster, search, observations }: RunManifest,
  folder: string,
  outcome: Outcome,
): string {
  const hasFailed = outcome === "violated" || outcome === "known-defect";
  if (hasFailed && cluster.kind !== "connected")
    return commandOf(search === undefined ? "shrink" : "replay", folder);
  const module = isModule(spec.workload) ? ["--workload", shortPath(spec.workload)] : [];
  const election = spec["election"] === undefined ? suggestedElection(observations) : undefined;
  return commandOf("check", folder, ...module, ...(election ?? ["--verbose"]));
}

const shownStepsMax = 20;
/** The width of a list of names within a sentence. */
const listColumns = 60;

/** Which trial of a search this run is; undefined for any other run. */
function searchLines({ search, schedule, outcome }: RunManifest): readonly string[] | undefined {
  if (search === undefined) return undefined;
  return outcome === "violated" ? failedTrialLines(search, schedule) : passedSearchLines(search);
}

type Search = NonNullable<RunManifest["search"]>;

function failedTrialLines(
  { scenario, faults }: Search,
  schedule: RunManifest["schedule"],
): readonly string[] {
  const steps =
    schedule.length > shownStepsMax
      ? `${schedule.length} steps, because it did not fail again with fewer`
      : schedule.filter((step) => typeof step === "string").join(", ");
  return [
    ...wrap("scenario  ", scenario),
    ...faults.flatMap((fault) => wrap("fault     ", fault)),
    ...wrap("schedule  ", steps),
  ];
}

function passedSearchLines(search: Search): readonly string[] {
  const { scenario, singles, pairs, missed } = search;
  const sentences = [`The program passed ${describeSearch(search)}.`];
  if (missed > 0)
    sentences.push(
      `In ${plural(missed, "other trial")}, the program did not send the packet that the fault targets.`,
    );
  const hasUntriedSingles = pairs.tried === 0 && singles.tried + missed < singles.of;
  if (hasUntriedSingles) sentences.push("Increase --time to try every single fault.");
  sentences.push(`The report and the figures below show one scenario: ${scenario}.`);
  return wrap("", sentences.join(" "));
}

/** Which faults were applied, and how many of the others were not, or did nothing that could be seen. */
function faultSentences(evidence: RunEvidence | undefined): readonly string[] {
  if (evidence === undefined) return [];
  const applied = evidence.faults.filter(({ outcome }) => outcome === "applied");
  const injected = `${plural(applied.length, "fault was", "faults were")} injected`;
  if (evidence.failpoints !== undefined) {
    const { run, build } = evidence.failpoints;
    return [
      `${injected}, at ${run.struck} of ${run.seen} failpoints.`,
      `All runs on this build have covered ${build.struck} of ${build.seen}.`,
    ];
  }
  const families = [...new Set(applied.map(({ family }) => family))].map((name) => ({ name }));
  // What a fault does to a program cannot be seen from outside.
  const idle = evidence.hasPrograms === true ? [] : withoutEffect(evidence);
  const missing = notApplied(evidence);
  const listLabels = (faults: readonly FaultEvidence[]): string =>
    namesWithin(
      [...new Set(faults.map(({ label }) => label))].map((name) => ({ name })),
      listColumns,
    );

  const sentences = [
    applied.length === 0 ? "No fault was injected." : `${injected} (${namesWithin(families, listColumns)}).`,
  ];
  if (idle.length > 0) sentences.push(`${idle.length} had no visible effect (${listLabels(idle)}).`);
  if (missing.length > 0)
    sentences.push(
      `${plural(missing.length, "fault was", "faults were")} planned but not injected (${listLabels(missing)}).`,
    );
  return sentences;
}

function effectSentences(evidence: RunEvidence | undefined): readonly string[] {
  if (evidence === undefined) return [];
  const { elections, longestOutage, staleSyncedReads } = evidence;
  const sentences: string[] = [];
  if (elections !== null) sentences.push(`The servers held ${plural(elections, "election")}.`);
  if (longestOutage !== undefined) sentences.push(describeOutage(longestOutage));
  if (staleSyncedReads)
    sentences.push(`${plural(staleSyncedReads, "read after a sync was", "reads after a sync were")} stale.`);
  return sentences;
}

/** The last fault before the first event that cannot be explained. It need not be the cause. */
function faultBefore({ violation }: Verdict, evidence: RunEvidence | undefined): readonly string[] {
  if (violation?.earliest === undefined || evidence === undefined) return [];
  const atMs = violation.earliest.time / 1e6;
  const [last] = evidence.faults
    .filter(({ outcome, fromMs = Infinity }) => outcome === "applied" && fromMs <= atMs)
    .toSorted((one, other) => other.fromMs! - one.fromMs!);
  return last === undefined
    ? []
    : marked("", `the last fault before it: ${last.label}, at ${(last.fromMs! / 1000).toFixed(1)} s`);
}
