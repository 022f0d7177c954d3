import { existsSync } from "node:fs";
import { InputError, type Json, type JsonObject, fieldsOf } from "../../../model/index.ts";
import { reproductionsForBuilds } from "../../defects/reproductions.ts";
import { readLogPatterns } from "../../run/analysis/log-patterns.ts";
import { appliesTo } from "../../run/parse-spec.ts";
import { runKindOf } from "../../run/kind-of-run.ts";
import { type RunOptionName, type RunOptions, clusterKindOf } from "../../run/spec.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { readPlan } from "../../nightly/plan/plan-file.ts";
import type { WrittenPlan } from "../../nightly/plan/plan.ts";
import { shippedPlans } from "../../nightly/plan/shipped.ts";
import type { QueueAddress } from "../../nightly/queue/address.ts";
import { capacityOf } from "../../run/capacity.ts";
import { ensemblesAtOnce } from "../../nightly/scheduler/capacity.ts";

/** The options of `zabcheck nightly` that shape its plan. */
export interface PlanFlags {
  readonly time?: number;
  /** The releases for the plan `docker`, separated by commas. */
  readonly release?: string;
  /** The release that the build is compared with, that repeats failures, and on which upgrades start. */
  readonly baseline?: string;
  readonly processors?: number;
  readonly queue?: QueueAddress;
  /** False after `--no-patches`. */
  readonly patches?: boolean;
  /** False after `--no-coverage`. */
  readonly coverage?: boolean;
  readonly logPatterns?: string;
}

interface NamedPlan {
  readonly name: string;
  readonly written: WrittenPlan;
}

/**
 * Loads a plan from a file or by its name, and writes the options into it, so that a resumed nightly run uses
 * the same ones. `build` has the options about the user's servers, such as `--image` and `--set`. Throws
 * InputError.
 */
export async function choosePlan(
  planName: string,
  flags: PlanFlags,
  build: RunOptions,
  ownPatches: readonly string[] = [],
): Promise<NamedPlan> {
  const loadedPlan = await loadPlan(planName, flags, build);
  let { written } = loadedPlan;
  if (flags.logPatterns !== undefined)
    written = { ...written, logPatterns: readLogPatterns(flags.logPatterns) as unknown as readonly Json[] };
  if (Object.keys(build).length > 0) written = withBuild(written, build);
  if (flags.baseline !== undefined) written = withBaseline(written, flags.baseline);
  written = flags.patches === false ? withoutPatches(written) : withPatches(written, ownPatches);
  written = withCoverage(written, flags.coverage !== false);
  return { name: loadedPlan.name, written };
}

/** Reads the plan's file, or makes the built-in plan of this name. */
async function loadPlan(planName: string, flags: PlanFlags, build: RunOptions): Promise<NamedPlan> {
  // A file wins over a built-in plan of the same name. For a missing path, `readPlan` reports the error.
  const isFile = existsSync(planName);
  const makeBuiltIn = isFile || !Object.hasOwn(shippedPlans, planName) ? undefined : shippedPlans[planName];
  const isUnknown = !isFile && makeBuiltIn === undefined;
  const isBareName = /^[\w-]+$/.test(planName);
  if (isUnknown && isBareName) {
    const names = [...Object.keys(shippedPlans), "mutants"];
    throw new InputError(
      `unknown plan '${planName}'`,
      `${hintOfNames(planName, names)}; or a file: ./my-plan.json`,
    );
  }

  const releases = flags.release?.split(",").map((each) => each.trim());
  const takesReleases = !isFile && planName === "docker";
  if (releases !== undefined && !takesReleases)
    throw new InputError(
      `--release: the plan '${planName}' has releases of its own`,
      "use it with the plan docker",
    );
  if (isOwnBuild(build) && releases !== undefined)
    throw new InputError("--release excludes --image and --distribution", "give one of them");
  if (makeBuiltIn === undefined) return readPlan(planName);

  // A built-in plan depends on how many jobs can run at once.
  const parallelJobs = ensemblesAtOnce(
    await capacityOf(flags, planName === "docker" && flags.queue === undefined),
  );
  let written = await makeBuiltIn(flags.time, parallelJobs, releases);
  // The defects of other products say nothing about a build.
  if (isOwnBuild(build) && planName === "defects")
    written = { ...written, reproductions: reproductionsForBuilds.map(({ name }) => name) };
  return { name: planName, written };
}

/** True if the user supplies the servers, and not only settings for a stock release. */
function isOwnBuild({ image, distribution }: RunOptions): boolean {
  return image !== undefined || distribution !== undefined;
}

/**
 * Gives the user's build and settings to all runs on real servers, and the build to the reproductions.
 */
function withBuild(writtenPlan: WrittenPlan, build: RunOptions): WrittenPlan {
  const { java, ...common } = build;
  const withOptions = changeRuns(writtenPlan, "release", (run) => runWithBuild(run, common));
  const plan = changeRuns(withOptions, "java", (run) => (java === undefined ? run : { ...run, java }));
  const hasReproductions = [writtenPlan["reproductions"] ?? []].flat().length > 0;
  if (!hasReproductions || !isOwnBuild(build)) return plan;
  // Reproductions have their own settings, so they get only the options that identify the build.
  const reproduceOn = Object.fromEntries(
    Object.entries(build as JsonObject).filter(([key]) => ["distribution", "image", "fixed"].includes(key)),
  );
  return { ...plan, reproduceOn };
}

/** One entry of `runs` with the user's options. An own build replaces the servers that the entry names. */
function runWithBuild(run: JsonObject, build: RunOptions): JsonObject {
  const replaced = isOwnBuild(build) ? ["release", "releases", "image", "distribution"] : [];
  const keptOptions = Object.fromEntries(Object.entries(run).filter(([key]) => !replaced.includes(key)));
  const options = { ...keptOptions, ...(build as JsonObject) };

  // The user's settings and JVM flags add to those of the plan.
  if (build.set !== undefined) options["set"] = { ...fieldsOf(run["set"]), ...fieldsOf(build.set) };
  if (build.jvm !== undefined) options["jvm"] = [run["jvm"] ?? [], build.jvm as Json].flat();
  return options;
}

/** A run that names its own baseline, or either end of its upgrade, keeps it. */
function withBaseline(plan: WrittenPlan, baseline: string): WrittenPlan {
  const upgrading = changeRuns(plan, "upgradeFrom", (run) =>
    run["upgradeTo"] === undefined ? { upgradeFrom: baseline, ...run } : run,
  );
  return changeRuns(upgrading, "baseline", (run) =>
    runKindOf(run).supports(baseline) ? { baseline, ...run } : run,
  );
}

/** A run's own choice of `patches` wins. */
export function withPatches(plan: WrittenPlan, own: readonly string[]): WrittenPlan {
  return changeRuns(plan, "patches", (run) => {
    const ownPatch = [run["ownPatch"] ?? [], own].flat();
    return { ...run, patches: run["patches"] ?? "all", ...(ownPatch.length > 0 && { ownPatch }) };
  });
}

/** A run may turn it off for itself. */
function withCoverage(plan: WrittenPlan, isWanted: boolean): WrittenPlan {
  return changeRuns(plan, "coverage", (run) => ({ ...run, coverage: isWanted && (run["coverage"] ?? true) }));
}

function withoutPatches(plan: WrittenPlan): WrittenPlan {
  return changeRuns(plan, "patches", (run) => {
    const { ownPatch: _, ...stock } = run;
    return { ...stock, patches: "none" };
  });
}

/** Changes the runs to which this option applies. */
function changeRuns(
  plan: WrittenPlan,
  option: RunOptionName,
  change: (run: JsonObject) => JsonObject,
): WrittenPlan {
  if (!Array.isArray(plan["runs"])) return plan;
  const runs = plan["runs"].map(fieldsOf);
  return { ...plan, runs: runs.map((run) => (appliesTo(option, clusterKindOf(run)) ? change(run) : run)) };
}
