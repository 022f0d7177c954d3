import type { Verdict } from "../../checkers/index.ts";
import {
  type Finding,
  type FindingKind,
  type ServerDefect,
  inWords,
  logKinds,
  plural,
} from "../../model/index.ts";
import { type Presence, type Try, presenceAfter } from "../run/experiment/index.ts";
import type { ServerReproduction } from "./reproductions.ts";
import { type AnalyzedRun, symptomIn } from "./symptom.ts";

/** What runs of a reproduction say about a build. */
export interface MeasuredPresence {
  readonly presence: Presence;
  /** Why, in sentences. */
  readonly reason: string;
  /** The sentences in which a run shows the defect; empty unless it is present. */
  readonly symptom: readonly string[];
  /** The violated checks of runs without the symptom, each once. */
  readonly otherViolations: readonly Verdict[];
}

/** Whether the runs of a reproduction show its defect, with the reason. */
export function presenceIn(
  chosenReproduction: ServerReproduction,
  runs: readonly AnalyzedRun[],
  cleanMin: number,
): MeasuredPresence {
  const { defect, reproduction } = chosenReproduction;
  const symptoms = runs.map((run) => symptomIn(blamedOn(defect, run), defect.id, reproduction));
  const otherViolations = violationsIn(runs.filter((_, i) => symptoms[i] === undefined));
  const symptom = symptoms.find((each) => each !== undefined) ?? [];
  const result = (presence: Presence, reason: string): MeasuredPresence => ({
    presence,
    reason,
    symptom,
    otherViolations,
  });

  const tries = runs.map((run) => tryOf(chosenReproduction, run));
  const presence = presenceAfter(tries, cleanMin);
  if (presence === "present") {
    const shownRuns = runs.filter((_, i) => tries[i] === "present");
    const checks = violationsIn(shownRuns).map(({ name }) => name);
    const broken = checks.length === 0 ? "" : `, and violated ${inWords(checks)}`;
    return result(presence, `${shownRuns.length} of ${plural(runs.length, "run")} had its symptom${broken}.`);
  }
  if (tries.includes("broken"))
    return result("undecided", "No run had its symptom, but something else broke.");
  const clean = tries.filter((each) => each === "clean").length;
  const passed = `${clean} of ${plural(runs.length, "run")} took every step and passed every check.`;
  if (presence !== "absent") {
    const openVerdict = runs.flatMap(({ verdicts }) => verdicts).find((verdict) => !hasPassed(verdict));
    return result("undecided", `${passed} ${openVerdict?.detail ?? `It takes ${cleanMin}.`}`);
  }
  const onlyLogged = "But only a line in a log shows this defect, and the build may word it differently.";
  return showsOnlyInLogs(chosenReproduction)
    ? result("undecided", `${passed} ${onlyLogged}`)
    : result(presence, passed);
}

/** The check `run-coverage` holds only if each awaited message came and each breakpoint was reached. */
export function tryOf({ defect, reproduction }: ServerReproduction, run: AnalyzedRun): Try {
  const { verdicts } = run;
  if (symptomIn(blamedOn(defect, run), defect.id, reproduction) !== undefined) return "present";
  if (verdicts.some(({ verdict }) => verdict === "violated")) return "broken";
  return verdicts.some(({ name }) => name === "run-coverage") && verdicts.every(hasPassed)
    ? "clean"
    : "incomplete";
}

/** The verdict `known-defect` passes if all its findings are only warnings. */
function hasPassed({ verdict, findings }: Verdict): boolean {
  const isLegal = findings?.every(({ severity }) => severity === "warning") === true;
  return verdict === "holds" || (verdict === "known-defect" && isLegal);
}

function violationsIn(runs: readonly AnalyzedRun[]): readonly Verdict[] {
  const violatedVerdicts = runs
    .flatMap(({ verdicts }) => verdicts)
    .filter(({ verdict }) => verdict === "violated");
  return [...new Map(violatedVerdicts.map((verdict) => [verdict.name, verdict])).values()];
}

/**
 * Blames the defect for each finding that is one of its symptoms and has no cause yet. `attribute` may miss
 * these, because it relies on a build's version number and on the wording of its logs. Here the steps of the
 * reproduction are the trigger, so a symptom is enough.
 */
function blamedOn(defect: ServerDefect, { directory, verdicts }: AnalyzedRun): AnalyzedRun {
  const kinds = symptomsOf(defect);
  const blamed = (finding: Finding): Finding =>
    kinds.includes(finding.kind) ? { ...finding, causes: finding.causes ?? [defect.id] } : finding;
  return {
    directory,
    verdicts: verdicts.map((verdict) => ({ ...verdict, findings: verdict.findings?.map(blamed) ?? [] })),
  };
}

function symptomsOf({ mechanisms = [] }: ServerDefect): readonly FindingKind[] {
  return mechanisms.flatMap(({ symptoms }) => symptoms);
}

/** True if a sign of the defect is a line in a log, or a finding that can only come from such a line. */
function showsOnlyInLogs({ defect, reproduction }: ServerReproduction): boolean {
  const isLogged = symptomsOf(defect).every((kind) => kind in logKinds);
  return [reproduction.shows].flat().some((sign) => "logs" in sign || ("causes" in sign && isLogged));
}
