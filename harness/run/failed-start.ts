import { readdirSync } from "node:fs";
import { type Verdict, violatedWith } from "../../checkers/verdicts/verdict.ts";
import { connectEngine, jarsOfImage, releaseOfJars } from "../../clusters/index.ts";
import { InputError, OperationError, messageOf } from "../../model/index.ts";
import { tryCleanup } from "../io/terminal/cleanup.ts";
import { type Progress, noProgress } from "../io/terminal/progress.ts";
import { blameOf, chooseBaseline, compare, onBaseline } from "./experiment/index.ts";
import { type PreparedRun, prepareRun } from "./prepare.ts";
import { isFailureOfServers } from "./recovery.ts";
import type { RunSpec } from "./spec.ts";
import { declared } from "../../checkers/verdicts/checks/index.ts";

/** What `blameFailedStart` does in Docker. */
export interface StartTrials {
  /** The version in the name of the build's jar. */
  versionOf(run: PreparedRun): Promise<string | undefined>;
  /** Starts and stops the servers of this run with other options. False if they fail to form a quorum. */
  starts(run: PreparedRun, spec: RunSpec): Promise<boolean>;
}

/**
 * The verdict on a user's build whose servers did not start; undefined if the settings or the machine may be
 * the cause. The build is at fault only if its stock release starts with the same settings and patches, and the build then
 * fails again. One failure would not do, because a machine's load changes.
 */
export async function blameFailedStart(
  run: PreparedRun,
  failure: unknown,
  progress: Progress,
  signal: AbortSignal,
  { versionOf, starts }: StartTrials = inDocker,
): Promise<Verdict | undefined> {
  const { spec } = run;
  const startsOnOwnBuild = (spec.image ?? spec.distribution) !== undefined && spec.upgradeFrom === undefined;
  if (!startsOnOwnBuild || !isFailureOfServers(failure) || signal.aborted) return undefined;
  try {
    const release = chooseBaseline(spec.baseline, await versionOf(run));
    if (release === undefined) return undefined;
    const specs = { build: spec, baseline: onBaseline(spec, release, run.cluster.build?.patches) };
    const answers = await compare<never>({
      cleanMin: () => 1,
      async tryOn(on) {
        progress.phase(
          on === "build" ? "trying the build again" : `the build did not start: trying ${release}`,
        );
        return signal.aborted ? "stopped" : (await starts(run, specs[on])) ? "clean" : "present";
      },
    });
    if (blameOf(answers) !== "yours") return undefined;
    return {
      name: "startup",
      meaning: declared("startup").meaning,
      ...violatedWith(`The build failed to start twice, while ${release} started: ${failure.message}`),
    };
  } catch (error) {
    if (!(error instanceof OperationError || error instanceof InputError)) throw error;
    progress.note(`the build cannot be compared with a stock release: ${messageOf(error)}`);
    return undefined;
  }
}

const inDocker: StartTrials = {
  async versionOf({ cluster }) {
    const jars = await jarsOfImage(await connectEngine(), cluster.build!.imageIds[0]!);
    return releaseOfJars(readdirSync(jars));
  },
  async starts({ schedule, workload }, spec) {
    const { cluster } = await prepareRun(spec, noProgress, { schedule, workload });
    try {
      await cluster.start();
      return true;
    } catch (error) {
      if (isFailureOfServers(error)) return false;
      throw error;
    } finally {
      await tryCleanup(() => cluster.stop(), noProgress.note);
    }
  },
};
