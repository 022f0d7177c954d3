import { z } from "zod";
import { formatCount, plural } from "../../model/plural.ts";

/* What a build does differently from its baseline in the same short jobs: the data, its schema, its sentences. */

export interface BehaviourComparison {
  /** The servers, as `JobTopic.where` names them. */
  readonly where: string;
  /** "release 3.9.5". */
  readonly with: string;
  /** The ids of the jobs that have run for it, on both builds. Only those with a finding are in the summary's `jobs`. */
  readonly jobs: readonly string[];
  /** The sum over those jobs. */
  readonly seconds: number;
  /** Why the comparison is missing or incomplete. */
  readonly problem?: string;
  readonly calls: readonly CallDifference[];
  readonly exceptions: readonly ExceptionDifference[];
}

const verbs = {
  connect: "connects",
  close: "closes a socket",
  send: "sends",
  lookup: "looks up a name",
  ping: "pings",
  write: "writes a file",
  fsync: "syncs a file",
  delete: "deletes a file",
} as const;

/** A blocking call that one build has made in each of its jobs, and the other in none. */
export interface CallDifference {
  /** "new" if only the tested build makes it. */
  readonly change: "new" | "gone";
  readonly call: keyof typeof verbs;
  /** What differs: a monitor that is held during the call, its thread, or only its callers. */
  readonly by: "monitor" | "thread" | "stack";
  /** The monitor's class, the thread's name, or the innermost frames. */
  readonly name: string;
  /** Of one such call, the innermost first: "DataTree.serialize:1345". */
  readonly stack: readonly string[];
  /** The innermost changed method on that stack. */
  readonly changedMethod?: string;
  /** What happened when a job held a thread at this call. */
  readonly held?: { readonly job: string; readonly outcome: keyof typeof outcomesOfHolds };
}

const outcomesOfHolds = {
  violated: "The job that holds this call has an incident",
  holds: "The job that holds this call has no incident",
  undecided: "The job that should hold this call is undecided",
} as const;

/** A class of exceptions that each job of the build has logged often, and the baseline has not. */
export interface ExceptionDifference {
  readonly name: string;
  /** The lowest count in one job of the build, and the highest in one of the baseline. */
  readonly count: number;
  readonly baselineCount: number;
  /** The build's jobs. */
  readonly jobs: readonly string[];
}

const count = z.int().nonnegative();
const keysOf = <Key extends string>(table: Readonly<Record<Key, string>>) =>
  z.enum(Object.keys(table) as Key[]);

export const behaviourComparisonSchema: z.ZodType<BehaviourComparison> = z.object({
  where: z.string(),
  with: z.string(),
  jobs: z.array(z.string()).describe("the jobs that have run for it, on both builds"),
  seconds: z.number().nonnegative().describe("the sum over those jobs"),
  problem: z.string().exactOptional().describe("why it is missing or incomplete"),
  calls: z.array(
    z.object({
      change: z.enum(["new", "gone"]),
      call: keysOf(verbs),
      by: z.enum(["monitor", "thread", "stack"]),
      name: z.string().describe("the monitor's class, the thread's name, or the innermost frames"),
      stack: z.array(z.string()),
      changedMethod: z.string().exactOptional().describe("the innermost changed method on the stack"),
      held: z.object({ job: z.string(), outcome: keysOf(outcomesOfHolds) }).exactOptional(),
    }),
  ),
  exceptions: z.array(
    z.object({
      name: z.string(),
      count: count.describe("the lowest in one job of the build"),
      baselineCount: count.describe("the highest in one job of the baseline"),
      jobs: z.array(z.string()),
    }),
  ),
});

/** A heading, and then a sentence for each of the first `differencesMax` differences. */
export function describeBehaviour(
  comparison: BehaviourComparison,
  differencesMax: number = Infinity,
): readonly string[] {
  const { with: baseline, jobs, problem, calls, exceptions } = comparison;
  const differences = [...exceptions.map(describeException), ...calls.map(describeCall)];
  const more = differences.length - differencesMax;
  const found = differences.length === 0 ? "No difference" : plural(differences.length, "difference");
  const heading = `${found} from ${baseline} in blocking calls and exceptions (${plural(jobs.length, "short job")})`;
  const isMissing = problem !== undefined && differences.length === 0;
  return [
    ...(isMissing ? [] : [`${heading}${differences.length === 0 ? "." : ":"}`]),
    ...differences.slice(0, differencesMax),
    ...(more > 0 ? [`And ${more} more.`] : []),
    ...(problem === undefined
      ? []
      : [`The comparison with ${baseline} is incomplete: ${problem.replace(/\.$/, "")}.`]),
  ];
}

function describeException({ name, count: times, baselineCount }: ExceptionDifference): string {
  return `It now logs ${name} at least ${formatCount(times)} times in each job; the baseline has ${baselineCount === 0 ? "none" : `at most ${baselineCount}`}.`;
}

const circumstances = { monitor: "while it holds", thread: "in the thread", stack: "in" } as const;

function describeCall({ change, call, by, name, changedMethod, held }: CallDifference): string {
  const what = `It ${change === "new" ? "now" : "no longer"} ${verbs[call]} ${circumstances[by]} ${name}`;
  const cause = changedMethod === undefined ? "" : ` (changed: ${changedMethod})`;
  return `${what}${cause}.${held === undefined ? "" : ` ${outcomesOfHolds[held.outcome]}.`}`;
}
