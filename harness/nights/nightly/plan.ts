import { basename } from "node:path";
import { InvalidArgumentError } from "commander";
import { z } from "zod";
import { InputError, type Json } from "../../../model/index.ts";
import { fields, firstIssue, readJsonFile } from "../../json-file.ts";
import {
  hintOfNames,
  listOf,
  oneOf,
  parseDurationMs,
  parseSeed,
  parseSizeBytes,
} from "../../terminal/index.ts";
import { commandFor, loadModel } from "../../commands/explore/index.ts";
import { exhibits } from "../../commands/museum/index.ts";
import { allFamilies } from "../../faults/index.ts";
import { logPatternsSchema, type WrittenLogPattern } from "../../run/index.ts";
import { workloads } from "../../workloads/index.ts";

/** A plan as users write it and `--print` shows it. See README.md in `harness/nights`. */
export type WrittenPlan = { readonly [name: string]: Json };

/** A checked plan. Times are in ms and sizes in bytes. */
export interface NightlyPlan {
  /** By default the file's name. */
  readonly name?: string;
  /** The time for all jobs together. */
  readonly time?: number;
  readonly memory?: number;
  readonly processors?: number;
  /** How often to start a job that cannot start. */
  readonly attempts: number;
  /** How long, and up to which total size, passing runs are kept. Failed runs are always kept. */
  readonly keep: { readonly days?: number; readonly size?: number };
  /** Additional patterns for the logs of real servers. */
  readonly logPatterns?: readonly WrittenLogPattern[];
  readonly runs: readonly RunMatrix[];
  readonly explorations: readonly PlannedExploration[];
  /** Known defects that the harness has to find, as `zabcheck museum` names them. */
  readonly exhibits: readonly string[];
}

type OptionValues = Readonly<Record<string, string | number | boolean>>;

/** One run for each combination of workload, release, list of faults, and seed. */
export interface RunMatrix {
  readonly workloads: "all" | readonly string[];
  readonly cluster: "embedded" | "docker";
  /** In the form of `--release`. */
  readonly releases?: readonly string[];
  /** The release for the fault `upgrade`, in the form of `--upgrade-to`. */
  readonly upgradeTo?: string;
  readonly image?: string;
  /** In the form of `--faults`. */
  readonly faults: readonly string[];
  /** A number means that many new seeds each night. */
  readonly seeds: number | readonly number[];
  readonly time: number;
  /** A run is ended if it takes longer than this. */
  readonly limit?: number;
  readonly servers: number;
  readonly observers: number;
  readonly clients: number;
  readonly rate?: number;
  readonly sessionTimeout: number;
  /** The workload's options. */
  readonly options: OptionValues;
  readonly defect?: string;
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

/** A string for one of the command-line parsers. */
function text<T>(parse: (text: string) => T) {
  return z.string().transform((given, context): T => {
    try {
      return parse(given);
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      context.issues.push({ code: "custom", message: error.message, input: given });
      return z.NEVER;
    }
  });
}

const time = text(parseDurationMs);
const size = text(parseSizeBytes);
const seed = z.int().transform((given, context) => {
  try {
    return parseSeed(String(given));
  } catch {
    context.issues.push({ code: "custom", message: "expected a seed from 0 to 2^32 - 1", input: given });
    return z.NEVER;
  }
});

const workloadNames = (): readonly string[] => workloads.map(({ name }) => name);

const workloadList = z
  .union([z.literal("all"), z.array(z.string()).min(1)], { error: 'expected "all" or a list of workloads' })
  .superRefine((given, context) => {
    if (given === "all") return;
    for (const [i, name] of given.entries()) {
      if (workloadNames().includes(name)) continue;
      const message = `unknown workload '${name}'; ${hintOfNames(name, workloadNames())}`;
      context.addIssue({ code: "custom", message, path: [i] });
    }
  });

/** Each in the form of `--faults`. Each gives one run. */
const faultLists = z
  .array(
    text((list) => {
      if (!["all", "aimed", "none"].includes(list))
        listOf(
          "fault",
          allFamilies.map(({ name }) => name),
        )(list);
      return list;
    }),
    { error: 'expected a list such as ["kill", "partition,pause", "all", "aimed", "none"]' },
  )
  .min(1);

const seeds = z.union([z.int().min(1).max(1000), z.array(seed).min(1)], {
  error: "expected a number of new seeds for each night, or a list of seeds",
});

const release = z.string().regex(/^[\w.,-]+$/, "expected a release such as 3.9.5");

const runMatrix = fields({
  workloads: workloadList,
  cluster: z.enum(["embedded", "docker"]).default("embedded"),
  releases: z.array(release).min(1).exactOptional(),
  upgradeTo: release.exactOptional(),
  image: z.string().exactOptional(),
  faults: faultLists,
  seeds: seeds.default(1),
  time: time.default(60_000),
  limit: time.exactOptional(),
  servers: z.int().min(1).max(9).default(3),
  observers: z.int().min(0).max(9).default(0),
  clients: z.int().min(1).max(1000).default(10),
  rate: z.int().min(0).max(1_000_000).exactOptional(),
  sessionTimeout: time.default(2000),
  options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).default({}),
  defect: z.string().exactOptional(),
}).superRefine((run, context) => {
  const issue = (path: string, message: string): void =>
    context.addIssue({ code: "custom", message, path: [path] });
  if (run.cluster === "embedded" && run.releases !== undefined)
    issue("releases", 'real servers have releases: add "cluster": "docker", or leave it out');
  if (run.cluster === "embedded" && run.image !== undefined)
    issue("image", 'real servers have images: add "cluster": "docker", or leave it out');
  if (run.cluster === "embedded" && run.upgradeTo !== undefined)
    issue("upgradeTo", 'real servers can be upgraded: add "cluster": "docker", or leave it out');
  if (run.upgradeTo !== undefined && !run.faults.some((list) => list === "all" || list.includes("upgrade")))
    issue("upgradeTo", 'needs the fault "upgrade" in faults');
  if (run.cluster === "docker" && run.defect !== undefined)
    issue("defect", "real servers have no seeded defect");
  if (run.image !== undefined && run.releases !== undefined)
    issue("image", "image and releases exclude each other");
  for (const name of namesOf(run.workloads)) {
    const problem = problemOf(() =>
      workloads.find((each) => each.name === name)?.prepare(texts(run.options)),
    );
    if (problem !== undefined) issue("options", problem);
  }
});

const exploration = fields({
  model: z.string().min(1),
  options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).default({}),
  time: time.default(600_000),
  memory: size.default(2 * 2 ** 30),
  limit: time.exactOptional(),
});

const exhibitNames = exhibits.map(({ name }) => name);

const planSchema: z.ZodType<NightlyPlan> = fields({
  name: z
    .string()
    .regex(/^[a-z0-9][\w.-]*$/i, "expected letters, digits, dots and hyphens")
    .exactOptional(),
  time: time.exactOptional(),
  memory: size.exactOptional(),
  processors: z.int().min(1).max(1024).exactOptional(),
  attempts: z.int().min(1).max(100).default(3),
  keep: fields({ days: z.number().positive().exactOptional(), size: size.exactOptional() }).default({}),
  logPatterns: logPatternsSchema.exactOptional(),
  runs: z.array(runMatrix).default([]),
  explorations: z.array(exploration).default([]),
  exhibits: z.array(text(oneOf("exhibit", exhibitNames))).default([]),
}).superRefine(({ runs, explorations, exhibits: shown }, context) => {
  if (runs.length + explorations.length + shown.length === 0)
    context.addIssue({
      code: "custom",
      message: "the plan has no runs and no explorations, and no exhibits",
    });
});

const hint = "see: zabcheck nightly embedded --print";

/** Reads a plan from a file. Throws InputError with the file, the position, and what was expected there. */
export async function readPlan(
  path: string,
): Promise<{ readonly name: string; readonly written: WrittenPlan }> {
  const written = readJsonFile(path, hint);
  const plan = await parsePlan(written, path);
  const name =
    plan.name ??
    basename(path)
      .replace(/\.json$/, "")
      .replaceAll(/[^\w.-]+/g, "-");
  return { name: name.replace(/^[^a-z0-9]+/i, "") || "plan", written: written as WrittenPlan };
}

/** Checks a plan. Throws InputError if it is not valid. `where` names its file. */
export async function parsePlan(written: unknown, where: string): Promise<NightlyPlan> {
  const parsed = planSchema.safeParse(written);
  if (!parsed.success) throw new InputError(`${where}: ${firstIssue(parsed.error)}`, hint);
  for (const [i, planned] of parsed.data.explorations.entries())
    await checkExploration(planned, `${where}: explorations[${i}]`);
  return parsed.data;
}

async function checkExploration(planned: PlannedExploration, where: string): Promise<void> {
  let command;
  try {
    command = commandFor(planned.model, (await loadModel(planned.model)).definition);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}.model: ${error.message}`, error.hint, error);
  }
  try {
    command.parse([...wordsOfOptions(planned.options)], { from: "user" });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}.options: ${error.message}`, error.hint, error);
  }
}

/** Turns `{ "servers": 3, "symmetry": true }` into command-line arguments. */
export function wordsOfOptions(options: OptionValues): readonly string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const flag = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (value === true) return [`--${flag}`];
    return value === false ? [`--no-${flag}`] : [`--${flag}`, String(value)];
  });
}

/** A plan as the text of a file, with each run and exploration on its own line. */
export function planText(written: WrittenPlan): string {
  const field = ([name, value]: readonly [string, Json]): string => {
    const lines = Array.isArray(value)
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

/** The names of a plan's workloads. */
export function namesOf(list: "all" | readonly string[]): readonly string[] {
  return list === "all" ? workloadNames() : list;
}

/** Options as command-line strings. */
export function texts(options: OptionValues): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [name, String(value)]));
}

function problemOf(attempt: () => unknown): string | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return `${error.message} (${error.hint})`;
  }
}
