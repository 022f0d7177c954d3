import { z } from "zod";
import { formatVersions } from "../../model/formats/index.ts";
import { loadedPatchesSchema } from "../schemas/loaded-patches.ts";
import { machineLimitsSchema } from "../schemas/machine-limits.ts";
import { runEvidenceSchema } from "../schemas/run-evidence.ts";
import { outcomeSchema } from "../schemas/verdict.ts";
import { behaviourComparisonSchema } from "./behaviour.ts";
import { codeCoverageSchema, suspectSchema } from "./code-coverage.ts";
import { type JobResult, type JobTopic, type NightlySummary, jobStatuses } from "./summary.ts";

export const topicSchema: z.ZodType<JobTopic> = z.object({
  kind: z.enum(["run", "exploration", "reproduction"]),
  name: z.string(),
  where: z.string(),
  faults: z.string(),
  seed: z.int().nullable(),
});

const count = z.int().nonnegative();
const failureFields = {
  title: z.string().describe("of an incident, a known defect or an undecided property"),
  verdict: z.enum(["violated", "known-defect", "unknown"]),
  summary: z.string(),
  seen: z.string().exactOptional().describe("when and where an incident began"),
  meaning: z.string().exactOptional().describe("what the check of its deepest evidence guarantees"),
  checks: z.array(z.string()).exactOptional().describe("the checks that an incident violates"),
  findings: z.array(z.string()).exactOptional().describe("the kinds of its findings"),
  isSymptom: z.literal(true).exactOptional().describe("its findings are undecided, but show something"),
  baseline: z.string().exactOptional().describe("what a stock release did with the same job"),
  isUngrouped: z.literal(true).exactOptional().describe("its findings were not grouped into incidents"),
  faults: z.string().exactOptional().describe("the faults that may have brought an incident about"),
  mayFollow: z.string().exactOptional().describe("a guess: the title of an incident that can cause it"),
  accepts: z.string().exactOptional().describe("for an issue in the triage file: the incident's title"),
};

const failedJobSchema = z.object({
  id: z.string(),
  faults: z.string(),
  seed: z.int().nullable(),
  directory: z.string().nullable().describe("relative to the nightly run's directory"),
  command: z.string().describe("the command that reproduces it"),
});

/** The fields that the journal has too. */
const outcomeFields = {
  status: z.enum(jobStatuses),
  verdict: outcomeSchema,
  detail: z.string(),
  directory: z.string().nullable(),
  command: z.string(),
  failed: z.array(z.object(failureFields)),
  held: z.array(z.string()),
  vacuous: z.array(z.string()).describe("properties that nothing exercised"),
  machineLimits: machineLimitsSchema.exactOptional(),
  notChecked: z
    .array(z.object({ name: z.string(), reason: z.string() }))
    .exactOptional()
    .describe("checks that a dimension or a setting has prevented"),
  situations: z
    .object({
      met: count,
      of: count,
      differences: count.describe("legal answers that the baseline does not give"),
    })
    .exactOptional()
    .describe("those of the model that a job among peers has met"),
  release: z.string().exactOptional(),
  patches: loadedPatchesSchema.exactOptional(),
  dimensions: z.array(z.string()).exactOptional(),
  operations: count,
  seconds: z.number().nonnegative(),
};

const jobSchema = z.object({
  id: z.string(),
  topic: topicSchema,
  ...outcomeFields,
  starts: count,
  isExpected: z
    .literal(true)
    .exactOptional()
    .describe("its known defects showed only because it ran without their patches"),
});

export const jobResultSchema: z.ZodType<JobResult> = z.object({
  ...outcomeFields,
  evidence: runEvidenceSchema.nullable(),
});

const entriesSchema = z.array(
  z.object({
    incident: z.string(),
    on: z.string().exactOptional(),
    in: z.string().exactOptional(),
    faults: z.string().exactOptional(),
    issue: z.string(),
    until: z.iso.date(),
  }),
);

export const nightlySummarySchema: z.ZodType<NightlySummary> = z.object({
  format: z.literal("zabcheck-nightly-summary"),
  formatVersion: z.literal(formatVersions["nightly summary"]),
  zabcheck: z.string(),
  plan: z.string(),
  seed: z.int().nonnegative(),
  startedAt: z.iso.datetime(),
  endedAt: z.iso.datetime(),
  ending: z.enum(["finished", "out of time", "ended early", "the disk is full"]),
  verdict: outcomeSchema,
  knownDefects: z
    .enum(["fail", "report"])
    .exactOptional()
    .describe("whether known defects count as failures"),
  undecided: z
    .array(z.object({ name: z.string(), jobs: z.array(z.string()) }))
    .exactOptional()
    .describe("what was planned, and no job has decided"),
  failures: z.array(
    z.object({
      key: z.string().describe("the same in every nightly run"),
      ...failureFields,
      where: z.string(),
      places: z.array(z.object({ name: z.string(), where: z.string() })),
      since: z.iso.datetime().describe("beginning of the first kept nightly run with this failure"),
      isNew: z.boolean(),
      jobs: z.array(failedJobSchema),
      shrunk: z.string().exactOptional().describe("the command of a smaller run that fails in the same way"),
      suspects: z.array(suspectSchema).exactOptional().describe("changed methods that ran in its first job"),
      bisect: z.string().exactOptional().describe("the command for git bisect run"),
    }),
  ),
  gone: z.array(z.object({ key: z.string(), title: z.string(), where: z.string(), since: z.iso.datetime() })),
  comparedWith: z.iso.datetime().nullable().describe("beginning of the previous nightly run"),
  jobs: z.array(jobSchema),
  dropped: z
    .array(jobSchema)
    .exactOptional()
    .describe("jobs that did not fit into the time of a plan with fillsTime; they do not affect the verdict"),
  coverage: z.object({
    cells: z.array(
      z.object({ workload: z.string(), fault: z.string(), runs: count, applied: count, effective: count }),
    ),
    figures: z.array(
      z.object({
        workload: z.string(),
        where: z.string(),
        runs: count,
        operations: count,
        elections: count,
        deposedLeaders: count,
        synchronizations: z.object({ DIFF: count, TRUNC: count, SNAP: count }),
        disconnections: count,
        movedSessions: count,
        expiredSessions: count,
        unanswered: count,
        staleReads: count,
        operationsInFlight: count.describe("the maximum over all faults"),
        watchesPending: count,
        exercised: z.array(z.string()).describe("properties that at least one run exercised"),
        vacuous: z.array(z.string()),
      }),
    ),
    never: z.array(z.string()).describe("what no nightly run of this plan has exercised yet"),
    failpoints: z.array(z.object({ where: z.string(), tested: count, seen: count })).exactOptional(),
    restartedWith: z
      .array(z.array(z.string()))
      .exactOptional()
      .describe("the dimensions of runs with a restart"),
    unplanned: z.array(z.string()),
  }),
  code: z.array(codeCoverageSchema).exactOptional().describe("what the jobs have executed of each build"),
  codeError: z.string().exactOptional().describe("why code is incomplete"),
  behaviour: behaviourComparisonSchema
    .exactOptional()
    .describe("what the build does differently from its baseline"),
  recoveries: z
    .array(
      z.object({
        startedAt: z.iso.datetime(),
        count,
        medianMs: count,
        longestMs: count,
        boundMs: count.describe("the bound of the longest recovery"),
      }),
    )
    .exactOptional()
    .describe("how long servers took to recover: in this nightly run, and then in earlier ones"),
  triage: z
    .object({
      file: z.string(),
      suggested: entriesSchema,
      expired: entriesSchema,
      unmatched: entriesSchema,
      notes: z.array(z.string()).exactOptional().describe("the entries that have to be rewritten, and how"),
    })
    .exactOptional(),
  command: z.string(),
});
