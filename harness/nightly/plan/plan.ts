import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { z } from "zod";
import { InputError, type Json, isRecord, newestOfEachLine } from "../../../model/index.ts";
import { commandFor, loadModel } from "../../commands/explore/index.ts";
import { type OwnBuild, findReproduction, findServerReproduction } from "../../defects/reproductions.ts";
import { chooseFaults } from "../../faults/choose-faults.ts";
import { fields, firstIssue, readJsonFile, parsedText } from "../../input/json-file.ts";
import { logPatternsSchema, type WrittenLogPattern } from "../../analysis/log-patterns.ts";
import { parseRunSpec, runOptions } from "../../run/parse-spec.ts";
import { prepareClients } from "../../run/prepare.ts";
import { type RunOptions, clusterKindOf } from "../../run/spec.ts";
import { flagOf, parseDurationMs, parseSizeBytes } from "../../terminal/command-line.ts";
import { isModule } from "../../terminal/names.ts";
import { loadWorkload, workloadNames } from "../../workloads/index.ts";

/** A plan as users write it and `--print` shows it. See docs/plans.md. */
export type WrittenPlan = { readonly [name: string]: Json };

/** A checked plan. Times are in ms and sizes in bytes. */
export interface NightlyPlan {
  /** By default the file's name. */
  readonly name?: string;
  /** The time for all jobs together. */
  readonly time?: number;
  /**
   * True if the jobs only fill the time. On a slow machine, up to half of them are left out, and not
   * `unknown`.
   */
  readonly fillsTime?: boolean;
  readonly memory?: number;
  readonly processors?: number;
  /** How often to start a job that cannot start. */
  readonly attempts: number;
  /** How long, and up to which total size, passing runs are kept. Failed runs are always kept. */
  readonly keep: { readonly days?: number; readonly size?: number };
  readonly runs: readonly RunMatrix[];
  readonly explorations: readonly PlannedExploration[];
  /** Known defects that the harness has to find, as `zabcheck reproduce` names them. */
  readonly reproductions: readonly string[];
  /** The build on which they run, in place of stock releases. */
  readonly reproduceOn?: OwnBuild;
  /** Whether they add their results to the track record in zabcheck's Git checkout. */
  readonly record?: boolean | undefined;
}

type OptionValues = Readonly<Record<string, string | number | boolean>>;

/** One run for each combination and seed. */
export interface RunMatrix {
  readonly combinations: readonly Combination[];
  /** A number means that many new seeds each night. */
  readonly seeds: number | readonly number[];
  /** A run is ended if it takes longer than this. */
  readonly limit?: number | undefined;
  /** A nightly run has at most this many of them: those that earlier nightly runs have exercised least. */
  readonly runsMax?: number | undefined;
}

/** One workload with one release and one list of faults. */
export interface Combination {
  /** A built-in workload's name, or the path of a module. */
  readonly workload: string;
  /** The name that the workload gives itself. */
  readonly name: string;
  /** Valid, and without a seed. */
  readonly options: RunOptions;
}

export interface PlannedExploration {
  /** A built-in model's name, or a module with a model. */
  readonly model: string;
  /** The options of `zabcheck explore`, including the model's parameters. */
  readonly options: OptionValues;
  readonly time: number;
  readonly memory: number;
  readonly limit?: number;
}

const time = parsedText(parseDurationMs);
const size = parsedText(parseSizeBytes);
const seedCount = z.int().min(1).max(1000);
const seedValue = z
  .int()
  .min(0)
  .max(2 ** 32 - 1);
const seeds = z.union([seedCount, z.array(seedValue).min(1)], {
  error: "expected a number of new seeds for each nightly run, or a list of seeds",
});

function jsonSchemaOf(schema: z.ZodType): object {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io: "input" });
  return rest;
}

/** One value, or a list of values that each give their own runs. */
const axis = (example: string) =>
  z
    .union([z.string().transform((one) => [one]), z.array(z.string()).min(1)], {
      error: `expected a list such as ${example}`,
    })
    .optional();

/**
 * The options of `zabcheck run`, and the lists whose combinations make the runs. `parseRunSpec` checks the
 * options.
 */
const runMatrix = fields({
  ...Object.fromEntries(
    runOptions.map(([name, { help, schema }]) => [
      name,
      z
        .unknown()
        .meta({ ...jsonSchemaOf(schema), description: help })
        .optional(),
    ]),
  ),
  workload: axis('["register"]'),
  workloads: axis('["register", "./my-workload.ts"], or "all"'),
  releases: axis(JSON.stringify(newestOfEachLine.slice(0, 2))),
  faults: axis('["kill", "partition,pause", "all", "targeted", "none"]'),
  seeds: seeds.optional(),
  limit: time.optional(),
  runsMax: z.int().min(1).optional(),
});

const exploration = fields({
  model: z.string().min(1),
  options: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
    .refine(
      (options) => !("time" in options || "memory" in options),
      "put time and memory next to options, not inside it",
    )
    .default({}),
  time: time.default(600_000),
  memory: size.default(2 * 2 ** 30),
  limit: time.exactOptional(),
});

const planSchema = fields({
  $schema: z.string().exactOptional(),
  name: z
    .string()
    .regex(/^[a-z0-9][\w.-]*$/i, "expected letters, digits, dots and hyphens")
    .exactOptional(),
  time: time.exactOptional(),
  fillsTime: z.boolean().exactOptional(),
  memory: size.exactOptional(),
  processors: z.int().min(1).max(1024).exactOptional(),
  attempts: z.int().min(1).max(100).default(3),
  keep: fields({ days: z.number().positive().exactOptional(), size: size.exactOptional() }).default({}),
  /** For all runs on real servers. */
  logPatterns: logPatternsSchema.exactOptional(),
  runs: z.array(runMatrix).default([]),
  explorations: z.array(exploration).default([]),
  reproductions: z.array(z.string()).default([]),
  reproduceOn: fields({
    distribution: z.string().exactOptional(),
    image: z.string().exactOptional(),
    fixed: z.string().exactOptional(),
  })
    .refine(
      ({ distribution, image }) => (distribution === undefined) !== (image === undefined),
      "expected either a distribution or an image",
    )
    .exactOptional(),
  record: z.boolean().optional(),
}).superRefine(({ runs, explorations, reproductions, reproduceOn, record }, context) => {
  if (reproduceOn !== undefined && record === true)
    context.addIssue("the track record is only for stock releases");
  if ([runs, explorations, reproductions].flat().length === 0)
    context.addIssue("the plan has no runs, explorations or reproductions");
});

/** The JSON Schema of a plan, for editors. */
export const planJsonSchema = (): object => z.toJSONSchema(planSchema, { io: "input" });

const hint = "expected a plan; for an example, see: zabcheck nightly embedded --print";

/** Reads a plan from a file. Throws InputError with the file, the position, and what was expected there. */
export async function readPlan(
  path: string,
): Promise<{ readonly name: string; readonly written: WrittenPlan }> {
  const written = withPathsFrom(dirname(path), readJsonFile(path, hint));
  const plan = await parsePlan(written, path);
  return { name: plan.name ?? nameFromPath(path), written: written as WrittenPlan };
}

/** "my-plan" for "plans/_my plan.json". */
function nameFromPath(path: string): string {
  const stem = basename(path).replace(/\.json$/, "");
  return stem.replaceAll(/[^\w.-]+/g, "-").replace(/^[^a-z0-9]+/i, "") || "plan";
}

/** Keys whose values are paths, and keys whose values are either paths or built-in names. */
const pathKeys = ["distribution", "config", "schedule", "credentials", "mutant"];
const moduleKeys = ["workload", "workloads", "model"];
/** Below these keys, users choose the names, so a name does not say that its value is a path. */
const freeFormKeys = ["options", "set"];

/**
 * A plan names its files relative to itself. Those that are not there are left to be found in the working
 * directory.
 */
function withPathsFrom(folder: string, written: unknown, key: string = ""): unknown {
  if (Array.isArray(written)) return written.map((item) => withPathsFrom(folder, item, key));
  if (isRecord(written) && !freeFormKeys.includes(key))
    return Object.fromEntries(
      Object.entries(written).map(([name, value]) => [name, withPathsFrom(folder, value, name)]),
    );
  if (typeof written !== "string") return written;
  const isPath = pathKeys.includes(key) || (moduleKeys.includes(key) && isModule(written));
  if (!isPath) return written;
  const file = written.replace(/#.*/, ""); // "./models.js#lock" names one export of a file.
  return existsSync(resolve(folder, file)) ? resolve(folder, written) : written;
}

/** Checks a plan. Throws InputError if it is not valid. `where` names its file. */
export async function parsePlan(written: unknown, where: string): Promise<NightlyPlan> {
  const parsed = planSchema.safeParse(written);
  if (!parsed.success) throw new InputError(`${where}: ${firstIssue(parsed.error)}`, hint);
  const { runs, logPatterns, ...plan } = parsed.data;
  const matrices: RunMatrix[] = [];
  for (const [i, matrix] of runs.entries())
    matrices.push(await withLocation(`${where}: runs[${i}]`, () => parseMatrix(matrix, logPatterns)));
  for (const [i, { model, options }] of plan.explorations.entries()) {
    const command = await withLocation(`${where}: explorations[${i}].model`, async () =>
      commandFor(model, (await loadModel(model)).definition),
    );
    await withLocation(`${where}: explorations[${i}].options`, () =>
      command.parse(wordsOfOptions(options), { from: "user" }),
    );
  }
  for (const [i, name] of plan.reproductions.entries())
    await withLocation(`${where}: reproductions[${i}]`, () =>
      plan.reproduceOn === undefined ? findReproduction(name) : findServerReproduction(name),
    );
  return { ...plan, runs: matrices };
}

/** Adds the place in the plan to an InputError. */
async function withLocation<T>(where: string, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}: ${error.message}`, error.hint, error);
  }
}

/**
 * Expands an entry of `runs` into releases × workloads × faults. All its other options are shared by these
 * combinations. Throws InputError unless each of the runs could begin.
 */
async function parseMatrix(
  matrix: z.infer<typeof runMatrix> & Omit<RunOptions, "faults">,
  logPatterns: readonly WrittenLogPattern[] | undefined,
): Promise<RunMatrix> {
  // A singular key is a list of one. An undefined entry leaves the option at its default.
  const {
    workload,
    workloads = workload,
    release,
    releases: releaseList = [release],
    faults = [undefined],
    seed,
    seeds: seedList = seed === undefined ? 1 : [seed],
    limit,
    runsMax,
    ...shared
  } = matrix;

  for (const key of ["workload", "release", "seed"] as const) {
    if (matrix[key] !== undefined && matrix[`${key}s`] !== undefined)
      throw new InputError(`${key} and ${key}s exclude each other`, "give one of them");
  }
  if (workloads === undefined)
    throw new InputError("workloads: expected a list of workloads", 'such as ["register"], or "all"');
  const hasUpgrade = faults.some((list) => /all|all-but-disk|upgrade/.test(list ?? ""));
  if (shared.upgradeTo !== undefined && shared.schedule === undefined && !hasUpgrade)
    throw new InputError('upgradeTo: needs the fault "upgrade"', "add it to faults");
  const patterns = clusterKindOf(shared) === "docker" ? { logPatterns } : {};

  const sources = workloads.flatMap((name) => (name === "all" ? workloadNames : [name]));
  const combinations: Combination[] = [];
  for (const oneRelease of releaseList) {
    for (const source of sources) {
      const loaded = await loadWorkload(source);
      for (const faultList of faults) {
        const options = {
          ...patterns,
          ...shared,
          release: oneRelease,
          faults: faultList,
          // In a matrix, these are meant for the runs that have their fault.
          upgradeTo: mayHaveFault("upgrade", faultList, shared) ? shared.upgradeTo : undefined,
          faultCommand: mayHaveFault("command", faultList, shared) ? shared.faultCommand : undefined,
        };
        // This only validates the run. Its errors name options by their keys, not by their flags.
        const spec = parseRunSpec(source, { ...options, seed: seed ?? 0 }, (key) => key);
        prepareClients(spec, loaded);
        combinations.push({ workload: source, name: loaded.name, options });
      }
    }
  }
  return { combinations, seeds: seedList, limit, runsMax };
}

/** `list` is a value of `--faults`. The default faults and a schedule may include any family. */
function mayHaveFault(
  family: string,
  list: string | undefined,
  { schedule }: Pick<RunOptions, "schedule">,
): boolean {
  if (list === undefined || schedule !== undefined) return true;
  return chooseFaults(list).families.some(({ name }) => name === family);
}

/** Turns `{ "servers": 3, "symmetry": true }` into command-line arguments. */
export function wordsOfOptions(options: OptionValues): readonly string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const flag = flagOf(name);
    if (value === true) return [flag];
    return value === false ? [flag.replace("--", "--no-")] : [flag, String(value)];
  });
}

/** A plan as the text of a file, with each run and exploration on its own line. */
export function formatPlan(written: WrittenPlan): string {
  const field = ([name, value]: readonly [string, Json]): string => {
    const lines =
      Array.isArray(value) && value.length > 0
        ? `[\n${value.map((item) => `    ${oneLine(item)}`).join(",\n")}\n  ]`
        : oneLine(value);
    return `  ${JSON.stringify(name)}: ${lines}`;
  };
  return `{\n${Object.entries(written).map(field).join(",\n")}\n}`;
}

function oneLine(value: Json): string {
  if (Array.isArray(value)) return `[${value.map(oneLine).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value as { readonly [name: string]: Json });
  return `{ ${fields.map(([name, item]) => `${JSON.stringify(name)}: ${oneLine(item)}`).join(", ")} }`;
}
