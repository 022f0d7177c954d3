import type { Verdict } from "../../checkers/index.ts";
import { type ServerDefect, defectIdsIn, hasDefect } from "../../model/index.ts";
import { type Try, cleanRunsMin, repeat } from "../run/experiment/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { performRun } from "../run/run.ts";
import { shellQuote } from "../../model/command-words.ts";
import { type MeasuredPresence, presenceIn, tryOf } from "./presence.ts";
import { reportOf } from "./report.ts";
import { type ReproduceOptions, storeReproduction } from "./reproduce.ts";
import { specOfReproduction, stepsOf } from "./reproduction-runs.ts";
import { variantOf } from "./variant.ts";
import { type OwnBuild, type ServerReproduction, nameOfBuild } from "./reproductions.ts";
import type { AnalyzedRun } from "./symptom.ts";

/** Whether a build has one defect. */
export interface BuildResult extends MeasuredPresence {
  readonly defect: string;
  readonly verdicts: readonly Verdict[];
  readonly directory: string;
}

/**
 * Takes a reproduction's steps on a user's build, and stores the result with its own page. Throws the errors
 * of a run.
 */
export async function reproduceOnBuild(
  chosenReproduction: ServerReproduction,
  build: OwnBuild,
  {
    results,
    progress,
    signal,
    runs: cleanMin = cleanRunsMin,
  }: Pick<ReproduceOptions, "results" | "progress" | "signal" | "runs">,
): Promise<BuildResult> {
  const { name, defect, reproduction } = chosenReproduction;
  const startedAt = new Date().toISOString();
  const { steps, model } = await stepsOf(chosenReproduction, progress);
  const variant = variantOf(reproduction);
  const { workload, options } = await specOfReproduction(
    variant,
    reproduction.affected[0],
    steps,
    progress.note,
  );
  const origin = { kind: "reproduction", of: defect.id } as const;

  const runs: AnalyzedRun[] = [];
  let buildVersion = "unknown";
  const tryOnBuild = async (seed: number): Promise<Try> => {
    if (signal.aborted) return "stopped";
    const spec = parseRunSpec(workload, { ...options, release: undefined, ...build, seed });
    const prepared = await prepareRun(spec, progress);
    const { directory, manifest } = await performRun(prepared, { results, progress, signal, origin, model });
    buildVersion = manifest.cluster.version;
    if (signal.aborted) return "stopped";
    runs.push({ directory, verdicts: manifest.verdicts });
    return tryOf(chosenReproduction, runs.at(-1)!);
  };
  await repeat({ cleanMin: () => cleanMin, tryOn: (_, number) => tryOnBuild(number) }, "build");

  const measured = presenceIn(chosenReproduction, runs, cleanMin);
  const isExpected = isExpectedIn(build, buildVersion, defect);
  const verdicts = [presenceVerdict(defect, measured, isExpected), ...measured.otherViolations];

  const flags = Object.entries(build).map(([option, value]) => `--${option} ${shellQuote(value)}`);
  const report = reportOf(chosenReproduction, {
    command: ["zabcheck reproduce", name, ...flags].join(" "),
    steps,
    headline: `In ${nameOfBuild(build)}, ${defect.id} is ${measured.presence}.`,
    measured: [...verdicts.map(({ detail }) => detail), ...measured.symptom],
  });
  const stored = { report, runs: runs.map(({ directory }) => directory), verdicts, startedAt };
  const { path } = await storeReproduction(stored, { results, signal });
  return { defect: defect.id, ...measured, verdicts, directory: path };
}

/** True if the build's version names a release with the defect, and the user has not declared it fixed. */
function isExpectedIn({ fixed = "" }: OwnBuild, buildVersion: string, defect: ServerDefect): boolean {
  const release = /\d+\.\d+\.\d+/.exec(buildVersion)?.[0];
  return release !== undefined && hasDefect(release, defect) && !defectIdsIn(fixed).includes(defect.id);
}

/**
 * With `causedBy`, a nightly run counts a present defect as known. Without it, the defect is a regression.
 */
function presenceVerdict(
  { id }: ServerDefect,
  { presence, reason }: MeasuredPresence,
  isExpected: boolean,
): Verdict {
  const named = { name: `without-${id}`, meaning: `The build does not have ${id}.`, detail: reason };
  if (presence !== "present") return { ...named, verdict: presence === "absent" ? "holds" : "unknown" };
  const violation = { summary: reason, isInDetail: true, events: [] };
  return { ...named, verdict: "violated", violation, ...(isExpected && { causedBy: id }) };
}
