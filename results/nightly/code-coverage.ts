import { z } from "zod";
import { formatCount, plural } from "../../model/plural.ts";

/* What a nightly run says about the servers' code: the data, its schema, and its sentences. */

/** The code of one build that the jobs of a nightly run have executed. */
export interface CodeCoverage {
  /** The servers, as `JobTopic.where` names them. */
  readonly where: string;
  /** The number of jobs that were measured. */
  readonly jobs: number;
  /** With the files of `coverageFiles`. Relative to the nightly run's directory. */
  readonly folder: string;
  readonly hasHtml: boolean;
  /** The servers' packages without offline tools, the largest first. */
  readonly packages: readonly PackageCoverage[];
  /** The largest classes and methods that no kept nightly run of the plan has reached. */
  readonly unreached: readonly { readonly name: string; readonly lines: number }[];
  readonly comparison: BuildComparison;
}

export interface Share {
  readonly covered: number;
  readonly total: number;
}

export interface PackageCoverage {
  /** "server", or a package below it: "quorum.auth". */
  readonly name: string;
  readonly lines: Share;
  readonly branches: Share;
}

/** How a build differs from an earlier one. `with` names that: "release 3.9.5". */
export type BuildComparison =
  | {
      readonly kind: "compared";
      readonly with: string;
      readonly changed: readonly TestedChange[];
      readonly removed: readonly string[];
    }
  | {
      readonly kind: "too different";
      readonly with: string;
      readonly changed: number;
      readonly methods: number;
    }
  | { readonly kind: "failed"; readonly reason: string };

/** A changed method, and what the nightly run has done to it. */
export interface TestedChange {
  /** With its first changed line: "DataTree.setWatches:1493". */
  readonly name: string;
  readonly isNew: boolean;
  readonly hasRun: boolean;
  readonly changedLines: Share;
  /** The number of faults at failpoints that had it on their stack. */
  readonly interruptions: number;
}

/** A changed method that ran in a job with an incident. */
export interface Suspect {
  readonly name: string;
  /** It is on the stack of the incident's exception, or of the last fault before the incident. */
  readonly isOnStack: boolean;
  /** False if it ran only on servers that the incident does not name. */
  readonly isOnItsServers: boolean;
}

/** The files in the folder of a build's coverage. */
export const coverageFiles = {
  xml: "jacoco.xml",
  executionData: "jacoco.exec",
  html: "html",
  jars: "jars",
  /** The methods that have run, for later nightly runs. */
  reached: "reached.txt",
} as const;

const count = z.int().nonnegative();
const shareSchema = z.object({ covered: count, total: count });

const changeSchema = z.object({
  name: z.string().describe("with its first changed line"),
  isNew: z.boolean(),
  hasRun: z.boolean(),
  changedLines: shareSchema,
  interruptions: count.describe("faults at failpoints that had it on their stack"),
});

export const codeCoverageSchema: z.ZodType<CodeCoverage> = z.object({
  where: z.string(),
  jobs: count.describe("the jobs that were measured"),
  folder: z
    .string()
    .regex(/^coverage\/\w[\w.+~-]*$/)
    .describe("with JaCoCo's files; relative to the nightly run's directory"),
  hasHtml: z.boolean(),
  packages: z.array(z.object({ name: z.string(), lines: shareSchema, branches: shareSchema })),
  unreached: z
    .array(z.object({ name: z.string(), lines: count }))
    .describe("the largest classes and methods that no kept nightly run has reached"),
  comparison: z.discriminatedUnion("kind", [
    z.object({
      kind: z.literal("compared"),
      with: z.string(),
      changed: z.array(changeSchema),
      removed: z.array(z.string()),
    }),
    z.object({ kind: z.literal("too different"), with: z.string(), changed: count, methods: count }),
    z.object({ kind: z.literal("failed"), reason: z.string() }),
  ]),
});

export const suspectSchema: z.ZodType<Suspect> = z.object({
  name: z.string(),
  isOnStack: z.boolean(),
  isOnItsServers: z.boolean(),
});

/** A sentence without its full stop, and the names that may follow it after a colon. */
export interface NamingSentence {
  readonly sentence: string;
  readonly names: readonly string[];
}

/** Joins a sentence and its first `namesMax` names: "2 methods never ran: a and 1 more." */
export function withNames({ sentence, names }: NamingSentence, namesMax: number = Infinity): string {
  if (names.length === 0) return `${sentence}.`;
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : "";
  return `${sentence}: ${names.slice(0, namesMax).join(", ")}${more}.`;
}

/** Rounded down, so that "100 %" means all. */
export function percentOf({ covered, total }: Share): string {
  return total === 0 ? "" : `${Math.floor((100 * covered) / total)} %`;
}

/** What was tested of the changed methods. Without any, what was tested of the whole build. */
export function describeCode({ comparison, packages, unreached }: CodeCoverage): readonly NamingSentence[] {
  if (comparison.kind === "compared" && comparison.changed.length > 0) return describeChanges(comparison);
  const shares = packages.map(({ name, lines }) => `${name} ${percentOf(lines)}`);
  const parts = unreached.map(({ name, lines }) => `${name} (${plural(lines, "line")})`);
  return [
    {
      sentence: describeNoChanges(comparison),
      names: comparison.kind === "compared" ? comparison.removed : [],
    },
    { sentence: "Lines that ran", names: shares },
    ...(parts.length === 0 ? [] : [{ sentence: "No kept night has reached", names: parts }]),
  ];
}

function describeNoChanges(comparison: BuildComparison): string {
  switch (comparison.kind) {
    case "compared":
      return comparison.removed.length === 0
        ? `No method has changed since ${comparison.with}`
        : `Since ${comparison.with}, methods were only removed`;
    case "too different":
      return `Too different from ${comparison.with} to list the changes: ${formatCount(comparison.changed)} of ${formatCount(comparison.methods)} methods differ`;
    case "failed":
      return `The changes are unknown: ${comparison.reason.replace(/\.$/, "")}`;
  }
}

function describeChanges(comparison: BuildComparison & { kind: "compared" }): readonly NamingSentence[] {
  const { changed, removed } = comparison;
  const namesOf = (isWanted: (change: TestedChange) => boolean): readonly string[] =>
    changed.filter(isWanted).map(({ name }) => name);
  const idle = namesOf(({ hasRun }) => !hasRun);
  const bypassed = namesOf(
    ({ hasRun, changedLines: { covered, total } }) => hasRun && total > 0 && covered === 0,
  );
  const interrupted = namesOf(({ interruptions }) => interruptions > 0);
  const ran = changed.length - idle.length;
  const all = plural(changed.length, "changed method");
  const removal = removed.length === 0 ? "" : `, and lacks ${removed.length} of its methods`;
  return [
    {
      sentence: idle.length === 0 ? `${ran} of ${all} ran` : `${idle.length} of ${all} never ran`,
      names: idle,
    },
    bypassed.length > 0 && {
      sentence: `In ${bypassed.length} of the ${ran} that ran, no changed line ran`,
      names: bypassed,
    },
    ran > 0 && {
      sentence: `Faults at failpoints interrupted ${interrupted.length} of the ${plural(ran, "method")} that ran`,
      names: interrupted,
    },
    { sentence: `The build was compared with ${comparison.with}${removal}`, names: [] },
  ].filter((each) => each !== false);
}

/** Undefined if the build has no known changes. */
export function describeSuspects(suspects: readonly Suspect[] | undefined): NamingSentence | undefined {
  if (suspects === undefined) return undefined;
  if (suspects.length === 0) return { sentence: "No changed method ran in its first job", names: [] };
  const remarkOn = ({ isOnStack, isOnItsServers }: Suspect): string => {
    if (isOnStack) return " (on the stack)";
    return isOnItsServers ? "" : " (on other servers)";
  };
  return {
    sentence: `Suspects, not proven causes (${plural(suspects.length, "changed method")} ran)`,
    names: suspects.map((suspect) => suspect.name + remarkOn(suspect)),
  };
}
