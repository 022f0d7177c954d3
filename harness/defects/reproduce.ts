import { join, relative } from "node:path";
import { type Verdict, worst } from "../../checkers/index.ts";
import { InputError, hasDefect, isServerDefect, parseRelease } from "../../model/index.ts";
import { type ReproductionManifest, RunDirectory, renderRun } from "../../results/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { type RunEnvironment, performRun } from "../run/run.ts";
import { quoted } from "../terminal/command-line.ts";
import { hostOf } from "../terminal/host.ts";
import { version } from "../terminal/version.ts";
import { type NamedReproduction, showsDefect, specOfReproduction, stepsOf } from "./reproductions.ts";

/** The results of a reproduction's runs with one release or setting. */
export interface ReproductionResult {
  readonly on: string;
  readonly isAffected: boolean;
  readonly runs: number;
  /** Runs that showed the defect. Without the defect, those that broke any promise. */
  readonly shown: number;
  /** Why steps were not taken, for each run in which that happened. Such a run proves nothing. */
  readonly unfinished: readonly string[];
  readonly directories: readonly string[];
}

export interface ReproduceOptions extends Pick<RunEnvironment, "results" | "progress" | "signal"> {
  /** By default up to 3 on each release, until one is conclusive. */
  readonly runs?: number | undefined;
  /** Releases or settings instead of the reproduction's own two. */
  readonly only?: readonly string[] | undefined;
  /** Receives a sentence on each release as soon as its runs have ended. */
  readonly onResult: (line: string) => void;
}

/** Real servers do not behave the same every time. */
const shareMin = 0.9;
const attemptsMax = 3;

/**
 * Performs the same run with a defect and without it, and stores the comparison with its own page. Throws InputError for a
 * setting that the reproduction does not have, and the errors of a run.
 */
export async function reproduce(
  chosen: NamedReproduction,
  options: ReproduceOptions,
): Promise<{
  readonly directory: string;
  readonly manifest: ReproductionManifest;
  readonly results: readonly ReproductionResult[];
}> {
  const { affected, unaffected = [] } = chosen.reproduction;
  const sides = (options.only ?? [affected[0], ...unaffected.slice(0, 1)]).map((on) => ({
    on,
    isAffected: hasIt(chosen, on),
  }));
  const startedAt = new Date().toISOString();
  const steps = await stepsOf(chosen, options.progress);
  const results: ReproductionResult[] = [];
  for (const side of sides) {
    if (options.signal.aborted) break;
    const result = await tryOn(chosen, side, steps, options);
    results.push(result);
    options.onResult(`${describeResult(chosen, result)} (${result.directories.at(-1)})`);
  }
  const verdicts = results.map((result) => judgeResult(chosen, result, options.runs));
  const directory = RunDirectory.create<ReproductionManifest>(options.results, {
    ...{
      format: "zabcheck-run",
      formatVersion: 2,
      kind: "reproduction",
      zabcheck: version(),
      scenario: "reproduce",
    },
    command: [
      "zabcheck reproduce",
      chosen.name,
      ...(options.only === undefined ? [] : ["--release", quoted(options.only.join())]),
    ].join(" "),
    defect: chosen.defect.id,
    // Relative, so that the results can be moved.
    runs: results.flatMap(({ directories }) =>
      directories.map((run) => join("..", "..", relative(options.results, run))),
    ),
    ...{ host: hostOf(), startedAt, endedAt: new Date().toISOString(), error: null, verdicts },
    status: options.signal.aborted ? "interrupted" : "complete",
    outcome: options.signal.aborted ? "unknown" : worst(verdicts.map(({ verdict }) => verdict)),
  });
  await renderRun(directory.path);
  directory.link();
  return { directory: directory.path, manifest: directory.manifest, results };
}

function hasIt(
  { name, defect, reproduction: { affected, unaffected = [] } }: NamedReproduction,
  choice: string,
): boolean {
  if (isServerDefect(defect) && parseRelease(choice) !== undefined) return hasDefect(choice, defect);
  const known = [...affected, ...unaffected];
  if (!known.includes(choice))
    throw new InputError(`--release: ${name} has no '${choice}'`, `it has ${known.join(", ")}`);
  return affected.includes(choice);
}

async function tryOn(
  chosen: NamedReproduction,
  { on, isAffected }: Pick<ReproductionResult, "on" | "isAffected">,
  steps: readonly string[] | undefined,
  { runs, results, progress, signal }: ReproduceOptions,
): Promise<ReproductionResult> {
  const { workload, options } = await specOfReproduction(chosen.reproduction, on, steps, progress.note);
  const expectedStop = isAffected ? undefined : chosen.reproduction.fixedStopsAt;
  const origin = { kind: "reproduction", of: chosen.defect.id } as const;
  const [directories, unfinished]: [string[], string[]] = [[], []];
  let shown = 0;
  const saysEnough = (): boolean =>
    runs === undefined && (isAffected ? shown > 0 : directories.length > unfinished.length);
  for (let seed = 1; seed <= (runs ?? attemptsMax) && !saysEnough() && !signal.aborted; seed++) {
    const prepared = await prepareRun(parseRunSpec(workload, { ...options, seed }), progress);
    const { manifest, directory } = await performRun(prepared, { results, progress, signal, origin });
    const untested = manifest.verdicts.find(
      ({ name, verdict }) => name === "tested" && verdict === "unknown",
    );
    const isStoppedAsExpected = expectedStop !== undefined && manifest.stoppedAt === expectedStop;
    if (showsDefect(chosen, isAffected, manifest.verdicts)) shown++;
    else if (untested !== undefined && !isStoppedAsExpected) unfinished.push(untested.detail);
    directories.push(directory);
  }
  return { on, isAffected, runs: directories.length, shown, unfinished, directories };
}

/** Whether zabcheck can still tell a release with the defect from one without it. Exported for tests. */
export function judgeResult(
  chosen: NamedReproduction,
  result: ReproductionResult,
  runsAsked?: number,
): Verdict {
  const { on, isAffected, runs, shown, unfinished } = result;
  const { id } = chosen.defect;
  const detail = describeResult(chosen, result);
  const named = isAffected
    ? { name: `shows-on-${on}`, meaning: `The runs show ${id} on ${on}.` }
    : { name: `absent-on-${on}`, meaning: `The runs show nothing on ${on}, which does not have ${id}.` };
  const isAsExpected = isAffected ? shown >= Math.ceil(shareMin * (runsAsked ?? 1)) : shown === 0;
  const verdict = unfinished.length === runs ? "unknown" : isAsExpected ? "holds" : "violated";
  return {
    ...named,
    verdict,
    detail,
    counts: { runs, shown },
    ...(verdict === "violated" ? { violation: { summary: detail, events: [] } } : {}),
  };
}

function describeResult(
  { defect }: NamedReproduction,
  { on, isAffected, runs, shown, unfinished }: ReproductionResult,
): string {
  const expected = isAffected ? "which has the defect" : "which does not have it";
  const missed =
    unfinished.length === 0 ? "." : `; ${unfinished.length} did not get to the end: ${unfinished[0]}`;
  return `${on}, ${expected}: ${shown} of ${runs} runs showed ${isAffected ? defect.id : "a defect"}${missed}`;
}
