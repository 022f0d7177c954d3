import { z } from "zod";
import { newestOfEachLine } from "../../../model/index.ts";
import { type WrittenLogPattern, logPatternsSchema } from "../../run/analysis/log-patterns.ts";
import { fields, parsedText } from "../../io/files/json-file.ts";
import { runOptions } from "../../run/parse-spec.ts";
import type { RunOptions } from "../../run/spec.ts";
import { parseDurationMs, parseSizeBytes } from "../../io/terminal/command-line.ts";
import type { NightlyPlan } from "./plan.ts";

/* The form of a plan's file (docs/plans.md). */

/** An entry of `runs`: the options of a run, some of which may be lists. */
export interface WrittenMatrix extends Omit<RunOptions, "faults"> {
  readonly workload?: readonly string[] | undefined;
  readonly workloads?: readonly string[] | undefined;
  readonly releases?: readonly string[] | undefined;
  readonly faults?: readonly string[] | undefined;
  readonly seeds?: number | readonly number[] | undefined;
  readonly limit?: number | undefined;
  readonly runsMax?: number | undefined;
}

/** A plan whose form is valid, before its runs are expanded. */
interface ParsedPlan extends Omit<NightlyPlan, "runs"> {
  readonly runs: readonly WrittenMatrix[];
  readonly logPatterns?: readonly WrittenLogPattern[];
}

/** The most seeds of one combination. That is more than a day of runs on a hundred processors. */
export const seedsMax = 100_000;

const time = parsedText(parseDurationMs);
const size = parsedText(parseSizeBytes);
const seedCount = z.int().min(1).max(seedsMax);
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

/** `parseRunSpec` checks the options of a run later. Their schemas are here only for editors. */
const uncheckedRunOptions = runOptions
  .filter(([, { setBy }]) => setBy !== "dimension")
  .map(([name, { help, schema }]) => {
    const documentation = { ...jsonSchemaOf(schema), description: help };
    return [name, z.unknown().meta(documentation).optional()] as const;
  });

/** The options of `zabcheck run`, and the lists whose combinations make the runs. */
const runMatrix = fields({
  ...Object.fromEntries(uncheckedRunOptions),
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

export const planSchema: z.ZodType<ParsedPlan> = fields({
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
}).superRefine(({ runs, explorations, reproductions }, context) => {
  if ([runs, explorations, reproductions].flat().length === 0)
    context.addIssue("the plan has no runs, explorations or reproductions");
});

/** The JSON Schema of a plan, for editors. */
export const planJsonSchema = (): object => z.toJSONSchema(planSchema, { io: "input" });
