import { z } from "zod";
import { formatVersions } from "../../model/formats/index.ts";
import { repairKinds } from "../../model/history/index.ts";
import { defectReportSchema } from "../defects/report.ts";
import { failpointCoverageSchema, runEvidenceSchema } from "../schemas/run-evidence.ts";
import {
  outcomeSchema,
  verdictSchema,
  observationsSchema,
  withoutEvidenceSchema,
} from "../schemas/verdict.ts";
import type { Manifest } from "./manifest.ts";
import { loadedPatchesSchema } from "../schemas/loaded-patches.ts";
import { episodesSchema } from "../schemas/episodes.ts";
import { searchSchema } from "../schemas/search.ts";
import { machineLimitsSchema } from "../schemas/machine-limits.ts";

const base = {
  format: z.literal("zabcheck-run"),
  formatVersion: z.literal(formatVersions.manifest),
  zabcheck: z.string(),
  scenario: z.string(),
  command: z.string().nullable(),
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
  outcome: outcomeSchema.nullable(),
  verdicts: z.array(verdictSchema),
};

const count = z.int().nonnegative();
const names = z.array(z.string());
/** A server's name is also that of its folder. */
const servers = z.array(
  z.string().refine((name) => !/[/\\]|^\.\.$/.test(name), "expected a name, not a path"),
);
/** On the command line, a text in place of these lists names a file. */
const list = z.array(z.json()).exactOptional();

export const manifestSchema: z.ZodType<Manifest> = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("run"),
    ...base,
    seed: count,
    spec: z
      .object({ workload: z.string(), schedule: list, config: list, logPatterns: list })
      .catchall(z.json()),
    signature: z.object({ workingDirectory: z.string(), hmac: z.string() }).exactOptional(),
    durationMs: z.number(),
    clients: count,
    cluster: z.object({
      kind: z.enum(["embedded", "docker", "connected", "system", "peers"]),
      version: z.string(),
      servers,
      voters: servers,
    }),
    build: z
      .object({
        name: z.string().nullable(),
        imageIds: names,
        settings: z.record(z.string(), z.string()),
        jvmFlags: names,
        patches: loadedPatchesSchema.exactOptional(),
      })
      .exactOptional(),
    schedule: z.array(z.json()),
    requestedFaults: z.union([names, z.literal("any")]),
    machineLimits: machineLimitsSchema.exactOptional(),
    notChecked: z
      .array(z.object({ name: z.string(), reason: z.string() }))
      .describe("the checks that a dimension or a setting has prevented")
      .exactOptional(),
    failpoints: failpointCoverageSchema.exactOptional(),
    origin: z
      .object({ kind: z.enum(["replay", "shrink", "reproduction", "trace"]), of: z.string() })
      .exactOptional(),
    operations: count,
    logsZeroMs: z.number().exactOptional(),
    messagesZeroMs: z.number().exactOptional(),
    stoppedNs: z.number().exactOptional(),
    warnings: z.array(z.string()).exactOptional(),
    search: searchSchema.exactOptional(),
    episodes: episodesSchema.exactOptional(),
    stoppedAt: z.string().exactOptional(),
    recovery: verdictSchema.exactOptional(),
    hasDeparted: z.boolean().exactOptional(),
    repairs: z
      .array(
        z.object({
          server: z.string(),
          kind: z.enum(repairKinds),
          zxid: z.number().exactOptional(),
          lastZxid: z.number().exactOptional(),
          isEmptied: z.boolean(),
          timeNs: z.number().exactOptional(),
          summary: z.string(),
        }),
      )
      .exactOptional(),
    evidence: runEvidenceSchema.exactOptional(),
    withoutEvidence: withoutEvidenceSchema.exactOptional(),
    observations: observationsSchema.exactOptional(),
  }),
  z.object({
    kind: z.literal("exploration"),
    ...base,
    seed: count,
    model: z.string(),
    variant: z.string().nullable(),
    showsWitness: z.boolean(),
    finding: z.string().exactOptional(),
  }),
  z.object({
    kind: z.literal("reproduction"),
    ...base,
    defect: z.string(),
    runs: names,
    report: defectReportSchema.exactOptional(),
  }),
]);
