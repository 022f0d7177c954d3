import { z } from "zod";
import type { Outcome, Verdict, Observation } from "../../checkers/index.ts";
import type { Event } from "../../model/index.ts";

/** Verdicts in `--json`, manifests and reports. */

export const outcomeSchema: z.ZodType<Outcome> = z.enum(["holds", "violated", "known-defect", "unknown"]);

/** Describes only what reports need. Events may have more fields. */
const eventSchema: z.ZodType<Event> = z.looseObject({
  index: z.int().nonnegative(),
  line: z.int().positive().exactOptional().describe("the line, in a file without event numbers"),
  time: z.int().nonnegative().describe("nanoseconds since the run's start"),
  process: z.union([z.int(), z.string()]),
  type: z.enum(["invoke", "ok", "fail", "info"]),
  f: z.string(),
  value: z.json(),
}) as z.ZodType<Event>;

export const verdictSchema: z.ZodType<Verdict> = z.object({
  name: z.string(),
  verdict: outcomeSchema,
  meaning: z.string().exactOptional().describe("what the property promises"),
  detail: z.string(),
  vacuous: z.boolean().exactOptional().describe("true if nothing in the input tested the property"),
  violation: z
    .object({
      summary: z.string(),
      events: z.array(eventSchema),
      earliest: eventSchema.exactOptional(),
      time: z
        .number()
        .exactOptional()
        .describe("for a violation without events: when it showed, in ns of the history's time"),
    })
    .exactOptional()
    .describe("present when and only when the verdict is violated"),
  causedBy: z.string().exactOptional().describe("the known defect that evidence shows to be its cause"),
  sameCauseAs: z
    .string()
    .exactOptional()
    .describe("another violated property of which this one is a consequence"),
  issues: z
    .array(
      z.object({
        issue: z.string(),
        summary: z.string(),
        fixedIn: z.array(z.string()).describe("first releases with the fix; empty while it is open"),
        because: z
          .string()
          .exactOptional()
          .describe("the reason to suspect it; absent if the defect itself was seen"),
      }),
    )
    .readonly()
    .exactOptional()
    .describe("known defects of ZooKeeper that explain it, the likeliest first"),
  counts: z.record(z.string(), z.number()).exactOptional(),
  messages: z
    .array(
      z.object({
        time: z.number().describe("seconds since the run's start"),
        from: z.string(),
        to: z.string(),
        text: z.string(),
        isUnexplained: z.literal(true).exactOptional(),
      }),
    )
    .readonly()
    .exactOptional()
    .describe("what servers sent each other around the event that was found"),
  evidence: z.json().exactOptional(),
});

export const observationsSchema: z.ZodType<readonly Observation[]> = z
  .array(
    z.object({
      name: z.string(),
      summary: z.string(),
      columns: z.array(z.string()),
      rows: z.array(z.array(z.union([z.string(), z.number()]))),
    }),
  )
  .describe("what an application did, guessed from its requests");
