import { z } from "zod";
import { nightlySummarySchema } from "../../nightly/summary-schema.ts";
import { runEvidenceSchema } from "../run-evidence.ts";
import { episodesSchema, skippedSchema } from "../episodes.ts";
import { searchSchema } from "../search.ts";
import {
  incidentsSchema,
  outcomeSchema,
  verdictSchema,
  observationsSchema,
  withoutEvidenceSchema,
} from "../verdict.ts";

/**
 * The objects that `--json` prints, one for each command. They are stable: fields may be added, but not
 * changed.
 */

const common = { verdict: outcomeSchema, checks: z.array(verdictSchema), incidents: incidentsSchema };

const sentences = z.array(z.string());

const subtrees = z.array(z.object({ path: z.string(), znodes: z.int(), bytes: z.int(), children: z.int() }));

/** `zabcheck diagnose --json`. */
const diagnoseOutput: z.ZodType = z.object({
  ...common,
  summary: z.string().describe("what is wrong, in one sentence"),
  servers: z.array(z.string()),
  overview: z.array(
    z.object({
      name: z.string(),
      id: z.int().optional(),
      currentEpoch: z.int().optional(),
      acceptedEpoch: z.int().optional(),
      lastZxid: z.string().optional().describe("in hex"),
      znodes: z.int().optional(),
      lastRole: z.string().optional(),
      release: z.string().describe("the release for which `starts` was predicted"),
      starts: z.enum(["yes", "no", "unknown"]).optional().describe("absent without a disk"),
      reason: z.string().optional().describe("why it does not start, or why that is unknown"),
    }),
  ),
  stopping: z
    .object({
      servers: z.array(z.object({ name: z.string(), canStop: z.enum(["yes", "no", "unknown"]) })),
      members: z
        .array(z.object({ id: z.int(), canStop: z.enum(["yes", "no", "unknown"]) }))
        .optional()
        .describe("the same by myid, for each server that a response names"),
      basis: z.string(),
    })
    .optional()
    .describe("whether each server alone can be stopped without losing the quorum; absent without responses"),
  causes: sentences.describe("the known defects that explain the findings, and the releases that fix them"),
  extent: sentences.describe("the missing transactions, by their kinds"),
  remedies: sentences,
  steps: z
    .array(
      z.object({
        kind: z.enum([
          "protect",
          "copy",
          "collect",
          "keep",
          "extract",
          "stop",
          "move-aside",
          "seed",
          "start",
          "diagnose",
        ]),
        text: z.string(),
        servers: z.array(z.string()).optional(),
        source: z.string().optional().describe("move-aside and seed: the server that has all their writes"),
        server: z.string().optional().describe("extract: whose files have the znodes"),
        files: z.array(z.string()).optional(),
        znodes: z.array(z.string()).optional(),
        missing: z.array(z.object({ part: z.string(), server: z.string().optional() })).optional(),
      }),
    )
    .describe("how to repair the disks, in this order"),
  differences: sentences,
  tree: z
    .object({
      server: z.string(),
      zxid: z.string().describe("in hex; that of the newest snapshot if the tree is very large"),
      znodes: z.int(),
      bytes: z.int().describe("of paths and data"),
      byZnodes: subtrees,
      byBytes: subtrees,
      sessions: z.array(z.object({ session: z.string(), ephemerals: z.int(), example: z.string() })),
    })
    .optional()
    .describe("the largest parts of the newest tree, the largest first; absent without a disk"),
  warnings: z
    .array(
      z.object({
        servers: z.array(z.string()),
        quote: z.string().describe("the latest of them"),
        count: z.int(),
        firstMs: z.number().optional(),
        lastMs: z.number().optional(),
        outages: z.int().describe("how often a server stopped serving just after it"),
        isUnusual: z.boolean().describe("false if a restart causes it, too, or another check checks it"),
      }),
    )
    .describe("grouped by template and root exception, the best explanation first"),
  observed: sentences.describe("the unusual warnings, which decide nothing; empty for a run"),
  timeline: z.array(
    z.object({ timeMs: z.number(), server: z.string(), text: z.string(), isNotable: z.boolean() }),
  ),
  filesOfServers: z.record(z.string(), z.array(z.string())),
  unread: z.array(z.object({ file: z.string(), reason: z.string(), couldMatter: z.boolean() })),
});

/** `zabcheck check --json`. */
const checkOutput: z.ZodType = z.object({
  ...common,
  file: z.string().optional(),
  format: z.string().optional(),
  operations: z.int().nonnegative().optional(),
  files: z
    .array(
      z.looseObject({
        file: z.string(),
        verdict: outcomeSchema,
        error: z
          .string()
          .optional()
          .describe("the reason why the file could not be checked; its verdict is unknown"),
        read: z.string().optional().describe("for a directory: the history that was read"),
        initial: z
          .object({
            value: z.json().optional().describe("absent if unknown"),
            isAssumed: z.boolean(),
            isNullAtFirst: z.boolean().optional(),
            mayBeAbsent: z.boolean().optional(),
            fitting: z.json().optional().describe("another initial value, from which no violation was found"),
          })
          .optional()
          .describe("the object's initial value"),
        reading: z
          .object({
            key: z.string(),
            owner: z.string().optional(),
            value: z.string().optional(),
            refusals: z.array(z.unknown()).optional(),
            assumed: z
              .array(z.enum(["key", "owner", "value", "refusals"]))
              .describe("the parts that no option has stated"),
            others: z.int().describe("how many other readings were checked"),
          })
          .optional()
          .describe(
            "what its values were taken to mean, in the words of --key, --owner, --value and --refusal",
          ),
        assumedType: z.string().optional().describe("its type, if neither the file nor --as names one"),
        seconds: z.number().nonnegative().describe("time until the verdict, without reading the file"),
        windowSeconds: z
          .number()
          .optional()
          .describe(
            "only if a part of a capture was forgotten: the shortest time that a full window spanned",
          ),
        checks: z.array(verdictSchema),
        withoutEvidence: withoutEvidenceSchema.optional(),
        observations: observationsSchema.optional(),
      }),
    )
    .optional(),
});

const runFields = {
  ...common,
  operations: z.int().nonnegative(),
  history: z.string().describe("path of history.jsonl"),
  directory: z.string(),
  seed: z.int(),
  evidence: runEvidenceSchema.optional().describe("what the run has exercised"),
  search: searchSchema.optional(),
  episodes: episodesSchema.optional(),
  warnings: z
    .array(z.string())
    .optional()
    .describe("problems that change no verdict, such as a failed cleanup"),
};

/** `zabcheck run --json`. */
export const runOutput: z.ZodType = z.object(runFields);

/** `zabcheck replay --json`, for a run, a counterexample or files of episodes. */
export const replayOutput: z.ZodType = z.union([
  z.object({
    ...runFields,
    replay: z.object({
      of: z.string().describe("the directory of the run that was repeated"),
      sameHistory: z.boolean().nullable().describe("null for real servers"),
      commonEvents: z.int().nonnegative().nullable(),
      changed: z.array(z.string()).describe("verdicts that have changed"),
      sameIncident: z
        .boolean()
        .nullable()
        .describe("true if the first incident has returned; null if there was none"),
      detail: z.string(),
    }),
  }),
  z.object({ ...common, steps: z.array(z.looseObject({ action: z.string(), parameters: z.json() })) }),
  z.object(runFields).describe("a trace on an ensemble"),
  z.object({
    ...common,
    files: z
      .array(
        z.object({
          file: z.string(),
          incident: z.string().describe("the title of the failure from which it was shrunk"),
          verdict: outcomeSchema,
          detail: z.string(),
          seconds: z.number().nonnegative(),
          skipped: skippedSchema,
        }),
      )
      .describe("the files of episodes, in the order of their checks"),
  }),
]);

const runSize = z.object({
  faults: z.int().nonnegative(),
  heldMs: z.int().nonnegative(),
  durationMs: z.int().nonnegative(),
  clients: z.int().positive(),
});

/** `zabcheck shrink --json`. The checks are those of the smallest run that failed. */
export const shrinkOutput: z.ZodType = z.object({
  ...common,
  shrink: z.object({
    of: z.string().describe("the directory of the run that was shrunk"),
    incident: z.string().describe("the title of the incident that both runs have"),
    runs: z.int().nonnegative(),
    ending: z.enum(["nothing smaller fails", "the time is up", "ended early", "it did not fail again"]),
    before: runSize,
    after: runSize.nullable(),
    directory: z.string().nullable(),
    history: z.string().nullable(),
    episodeFile: z
      .string()
      .nullable()
      .describe("among peers: the file that zabcheck replay plays on any build"),
  }),
});

/** `zabcheck explore --json`. */
export const exploreOutput: z.ZodType = z.object({
  ...common,
  generated: z.int().nonnegative(),
  distinct: z.int().nonnegative(),
  depth: z.int().nonnegative(),
  seconds: z.number().nonnegative(),
  skippedSearches: z
    .int()
    .positive()
    .optional()
    .describe("further searches that were not begun, after a signal or the time limit"),
  counterexample: z
    .object({
      property: z.string(),
      length: z.int().positive().describe("number of states"),
      steps: z.array(z.looseObject({ action: z.string(), parameters: z.json() })),
      words: z
        .array(z.string().nullable())
        .optional()
        .describe("descriptions of the steps, if the model has any"),
      issues: z
        .array(z.string())
        .optional()
        .describe("known defects without which it does not happen, if the model knows any"),
      loop: z
        .object({
          at: z.int().nonnegative().describe("the steps after this many repeat forever"),
          parameters: z.array(z.json()).describe("for whom the property is broken"),
          enabledAlways: z.array(z.string()).describe("possible in each state of the loop, and never taken"),
          enabledSometimes: z.array(z.string()).describe("possible in some of them, and never taken"),
        })
        .optional()
        .describe("for a temporal property"),
    })
    .nullable(),
  measures: z
    .array(
      z.object({ name: z.string(), most: z.int(), greatest: z.int().describe("of all states explored") }),
    )
    .optional(),
  histories: z
    .array(
      z.looseObject({
        property: z.string(),
        kind: z.enum(["violation", "anomaly"]),
        as: z.string().describe("the type for zabcheck check --as"),
        length: z.int().positive().describe("number of states on the path"),
        events: z.array(z.looseObject({ process: z.json(), type: z.string(), f: z.string() })),
      }),
    )
    .optional(),
});

/** `zabcheck faults --json`. */
const faultsOutput: z.ZodType = z.object({
  cluster: z.string(),
  faults: z.array(
    z.looseObject({
      name: z.string(),
      summary: z.string(),
      supported: z.boolean(),
      how: z.string().optional().describe("the means, if it is supported"),
      reason: z.string().optional().describe("the reason, if it is not supported"),
    }),
  ),
});

/** `zabcheck explore --json`, without a model. */
export const modelsOutput: z.ZodType = z.object({
  models: z.array(
    z.looseObject({
      name: z.string(),
      parameters: z.json(),
      variants: z.array(
        z.looseObject({
          name: z.string(),
          holds: z.boolean(),
          property: z.string().nullish(),
          source: z.string(),
        }),
      ),
    }),
  ),
});

/** `zabcheck demo --json`: the results of its runs and explorations. */
const demoOutput: z.ZodType = z.object({
  ...common,
  parts: z.array(z.object({ name: z.string(), verdict: outcomeSchema, directory: z.string().optional() })),
  seconds: z.number().nonnegative(),
});

export const outputs: { readonly [command: string]: z.ZodType } = {
  check: checkOutput,
  diagnose: diagnoseOutput,
  run: runOutput,
  replay: replayOutput,
  shrink: shrinkOutput,
  explore: exploreOutput,
  models: modelsOutput,
  faults: faultsOutput,
  demo: demoOutput,
};

/**
 * The output of `zabcheck nightly --json`: the summary, the verdicts of all failed jobs, and the nightly
 * run's directory.
 */
export const nightlyOutput: z.ZodType = z.object({
  verdict: outcomeSchema,
  checks: z.array(verdictSchema),
  directory: z.string(),
  summary: nightlySummarySchema,
});
