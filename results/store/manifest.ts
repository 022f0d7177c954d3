import { z } from "zod";
import type { Outcome, Verdict } from "../../checkers/index.ts";
import type { Json } from "../../model/index.ts";
import { outcomeSchema, verdictSchema } from "../schemas/verdict.ts";
import { runEvidenceSchema, type RunEvidence } from "./run-evidence.ts";

/**
 * How far a run got. "running" and "checking" remain if the run was killed. "interrupted" means that its user ended
 * it early. "failed" means that the cluster failed.
 */
export type RunStatus = "running" | "checking" | "complete" | "interrupted" | "failed";

/** What a run is and how it ended: `manifest.json`. It is written before anything else and replaced at each step. */
export interface Manifest {
  readonly format: "zabcheck-run";
  readonly formatVersion: 1;
  /** zabcheck's version. */
  readonly zabcheck: string;
  /** The name of the parent folder: "register", "leader-election". */
  readonly scenario: string;
  readonly seed: number;
  readonly cluster: {
    readonly kind: string;
    readonly version: string;
    readonly servers: readonly string[];
    /** The voting servers; absent in older runs. */
    readonly voters?: readonly string[] | undefined;
    /** The seeded defect of an embedded ensemble. */
    readonly defect: string | null;
  };
  /** Everything besides the seed that determines the run. Together they reproduce it. */
  readonly parameters: { readonly [name: string]: Json };
  /** The history's time 0 on the clock of the servers' logs, in ms; absent if unknown. */
  readonly logsZeroMs?: number;
  /** The history's time 0 on the clock of the recorded messages, in ms; absent if none were recorded. */
  readonly messagesZeroMs?: number;
  /** The fault schedule, as plain data. */
  readonly schedule: readonly Json[];
  readonly host: {
    readonly platform: string;
    readonly release: string;
    readonly architecture: string;
    readonly processors: number;
    readonly memoryBytes: number;
    readonly node: string;
  };
  /** ISO 8601. */
  readonly startedAt: string;
  readonly endedAt: string | null;
  /** The process that writes the run, so that readers can check whether it is still alive. Absent in older runs. */
  readonly writer?: Json;
  readonly status: RunStatus;
  readonly error: string | null;
  readonly operations: number;
  readonly outcome: Outcome | null;
  readonly verdicts: readonly Verdict[];
  /** What the run has exercised. Absent before it is judged, and for explorations. */
  readonly evidence?: RunEvidence;
}

export const manifestSchema: z.ZodType<Manifest> = z.object({
  format: z.literal("zabcheck-run"),
  formatVersion: z.literal(1),
  zabcheck: z.string(),
  scenario: z.string(),
  seed: z.int().nonnegative(),
  cluster: z.object({
    kind: z.string(),
    version: z.string(),
    servers: z.array(z.string()),
    voters: z.array(z.string()).optional(),
    defect: z.string().nullable(),
  }),
  parameters: z.record(z.string(), z.json()),
  logsZeroMs: z.number().exactOptional(),
  messagesZeroMs: z.number().exactOptional(),
  schedule: z.array(z.json()),
  host: z.object({
    platform: z.string(),
    release: z.string(),
    architecture: z.string(),
    processors: z.int(),
    memoryBytes: z.int(),
    node: z.string(),
  }),
  startedAt: z.iso.datetime(),
  endedAt: z.iso.datetime().nullable(),
  writer: z.json().exactOptional(),
  status: z.enum(["running", "checking", "complete", "interrupted", "failed"]),
  error: z.string().nullable(),
  operations: z.int().nonnegative(),
  outcome: outcomeSchema.nullable(),
  verdicts: z.array(verdictSchema),
  evidence: runEvidenceSchema.exactOptional(),
});
