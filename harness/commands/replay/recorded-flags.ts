import { z } from "zod";
import { InputError, type Json } from "../../../model/index.ts";
import type { Manifest } from "../../../results/index.ts";
import type { RunFlags } from "../run/flags.ts";
import { readSchedule, type Schedule } from "../../faults/schedule.ts";
import { firstIssue } from "../../json-file.ts";

/** The options that determine a run, besides its seed and schedule. Its manifest contains them. */
export type RecordedFlags = Omit<
  RunFlags,
  "seed" | "schedule" | "printSchedule" | "knownDefects" | "results" | "json"
>;

/** Unknown options are kept, so that options of later versions survive. */
const recordedSchema: z.ZodType<RecordedFlags> = z.looseObject({
  cluster: z.enum(["embedded", "docker", "connected"]),
  servers: z.int().min(1).max(9),
  observers: z.int().min(0).max(9).exactOptional(),
  faults: z.string(),
  time: z.number().positive(),
  clients: z.int().min(1).max(1000),
  rate: z.int().min(0).exactOptional(),
  sessionTimeout: z.number().positive(),
  system: z.string().exactOptional(),
  subject: z.string().exactOptional(),
  subjectImage: z.string().exactOptional(),
  option: z.record(z.string(), z.string()),
  defect: z.string().exactOptional(),
  image: z.string().exactOptional(),
  release: z.string().exactOptional(),
  upgradeTo: z.string().exactOptional(),
  publish: z.int().exactOptional(),
  connect: z.string().exactOptional(),
  yes: z.boolean().exactOptional(),
  credentials: z.string().exactOptional(),
  faultCommand: z.string().exactOptional(),
  logPatterns: z.string().exactOptional(),
  diskEvents: z.boolean().exactOptional(),
  messages: z.boolean().exactOptional(),
});

/** The options in the form of the manifest's parameters. */
export function recordedFlags(flags: RunFlags): { readonly [name: string]: Json } {
  const {
    seed: _seed,
    schedule: _schedule,
    printSchedule: _print,
    knownDefects: _knownDefects,
    results: _results,
    json: _json,
    ...rest
  } = flags;
  return JSON.parse(JSON.stringify(rest)) as { readonly [name: string]: Json };
}

/** A run that can be repeated: everything that determines it. */
export interface RepeatableRun {
  readonly workload: string;
  readonly flags: RecordedFlags;
  readonly seed: number;
  readonly schedule: Schedule;
}

/** Throws InputError if the manifest does not belong to a run, or was written before its options were stored. */
export function repeatable(manifest: Manifest, directory: string): RepeatableRun {
  const { parameters, scenario, seed, schedule } = manifest;
  if (parameters["flags"] === undefined) {
    const command = parameters["command"];
    throw new InputError(
      `${directory}: its manifest does not contain the options of the run`,
      typeof command === "string"
        ? `run it again with its command: ${command}`
        : "expected a run of zabcheck run",
    );
  }
  const parsed = recordedSchema.safeParse(parameters["flags"]);
  if (!parsed.success) {
    throw new InputError(
      `${directory}/manifest.json: parameters.flags: ${firstIssue(parsed.error)}`,
      "expected the options of zabcheck run, as it writes them",
    );
  }
  return {
    workload: scenario,
    flags: parsed.data,
    seed,
    schedule: readSchedule(schedule, `${directory}/manifest.json`),
  };
}
