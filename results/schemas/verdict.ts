import { z } from "zod";
import type { Incident, Outcome, Verdict, Observation } from "../../checkers/index.ts";
import { severities } from "../../model/findings/index.ts";
import type { Event, FindingKind, StoredFinding } from "../../model/index.ts";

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

const servers = z.array(z.string()).readonly();

const findingFields = {
  kind: z
    .string()
    .describe("the rule that it breaks (model/findings); kinds may be added") as z.ZodType<FindingKind>,
  severity: z.enum(severities),
  blame: z
    .union([z.object({ all: servers }), z.object({ oneOf: servers })])
    .describe("the servers at fault; an empty oneOf if the check cannot tell"),
  witnesses: servers.exactOptional().describe("other servers whose disks prove it"),
  leader: z.string().exactOptional().describe("if it blames no server: the one that led then"),
  timeNs: z.number().exactOptional(),
  zxid: z.number().exactOptional(),
  lastZxid: z.number().exactOptional(),
  file: z.string().exactOptional(),
  offset: z.number().exactOptional(),
  path: z.string().exactOptional(),
  session: z.string().exactOptional(),
  events: z.array(z.int()).readonly().describe("indexes in the history"),
  causes: z.array(z.string()).readonly().exactOptional().describe("the known defects that explain it"),
  isUnchecked: z
    .literal(true)
    .exactOptional()
    .describe("it follows a harmful known defect, and has no cause"),
  incident: z.string().exactOptional().describe("for a new violation: the title of its incident"),
  omitted: z.int().positive().exactOptional().describe("how many later findings like it were left out"),
  details: z
    .record(z.string(), z.json())
    .exactOptional()
    .describe("the values that the rule has compared, by kind; long lists and strings are cut"),
  summary: z.string().describe("for people; its wording may change"),
};

export const findingSchema: z.ZodType<StoredFinding> = z.object(findingFields);

export const incidentsSchema: z.ZodType<readonly Incident[]> = z
  .array(
    z.object({
      title: z.string().describe("the same in every run with this failure"),
      verdict: z.enum(["violated", "known-defect"]),
      summary: z.string().describe("the sentence of its deepest evidence"),
      meaning: z.string().exactOptional(),
      startNs: z.number().exactOptional().describe("when it first showed, in the history's time"),
      zxid: z.number().exactOptional().describe("the lowest zxid of its findings"),
      servers,
      checks: z.array(z.string()).readonly(),
      count: z.int().positive().describe("the number of its findings"),
      evidence: z
        .array(z.object({ ...findingFields, check: z.string() }))
        .readonly()
        .describe("the first finding of each kind; the deepest comes first"),
      mayFollow: z.string().exactOptional().describe("a guess: the title of an incident that can cause it"),
    }),
  )
  .readonly()
  .describe("the failures by subject: new ones in the order in which they began, then known defects");

const issuesSchema = z
  .array(
    z.object({
      issue: z.string(),
      summary: z.string(),
      fixedIn: z.array(z.string()).describe("first releases with the fix; empty while it is open"),
      because: z.string().exactOptional().describe("why it does not count as the cause"),
    }),
  )
  .readonly();

export const verdictSchema: z.ZodType<Verdict> = z.object({
  name: z.string(),
  verdict: outcomeSchema,
  meaning: z.string().exactOptional().describe("what the property guarantees"),
  detail: z.string(),
  brief: z.string().exactOptional().describe("for an exploration: the verdict without its bounds"),
  vacuous: z.boolean().exactOptional().describe("true if nothing in the input tested the property"),
  covered: z.number().exactOptional().describe("how often the check's cover condition was met"),
  findings: z
    .array(findingSchema)
    .readonly()
    .exactOptional()
    .describe("up to 20 with the same kind, blame, cause and incident"),
  coverage: z.object({ examined: z.number(), skipped: z.number() }).exactOptional(),
  tolerated: z
    .record(z.string(), z.number())
    .exactOptional()
    .describe("what the check has forgiven, and how often"),
  violation: z
    .object({
      summary: z.string(),
      isInDetail: z
        .boolean()
        .exactOptional()
        .describe("true if the verdict's detail begins with the summary"),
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
  isUnchecked: z.literal(true).exactOptional().describe("only unchecked findings break it"),
  issues: issuesSchema.exactOptional().describe("known defects that explain at least one finding"),
  resembles: issuesSchema
    .exactOptional()
    .describe("known defects with the same symptom, which explain nothing"),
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

export const withoutEvidenceSchema: z.ZodType<readonly string[]> = z
  .array(z.string())
  .describe("the checks that were not checked, because this input lacks their evidence");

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
