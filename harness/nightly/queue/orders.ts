import { hostname } from "node:os";
import { basename } from "node:path";
import { z } from "zod";
import { InputError } from "../../../model/index.ts";
import type { Job } from "../plan/job.ts";
import type { JobOutcome } from "../scheduler/job-result.ts";
import { jobResultSchema } from "../../../results/nightly/index.ts";
import { jobSchema, type NightlyRun } from "../scheduler/nightly-file.ts";

/** The messages between a plan and its workers in Redis, and their keys. */

export const queueName: string = "zabcheck";

/** Data of a nightly run that nobody resumes is deleted after a week. */
export const keptSeconds: number = 7 * 86_400;

/** A job in the queue. */
export interface Order {
  /** The plan's version. Workers of another version do not take the job. */
  readonly zabcheck: string;
  readonly nightlyRun: string;
  readonly job: Job;
}

/** The outcome of a job, as a worker delivers it. */
export interface JobDelivery {
  readonly outcome: JobOutcome;
  readonly host: string;
  /** Where the worker has the job's files, and the key under which it offers them (transfer.ts). */
  readonly folder: string;
  readonly key: string;
}

const orderSchema = z.object({
  zabcheck: z.string(),
  nightlyRun: z.string().regex(/^[\w.+~-]+$/),
  job: jobSchema.refine(({ words: [first] }) => ["run", "explore", "reproduce"].includes(first ?? "")),
});

const deliverySchema: z.ZodType<JobDelivery> = z.object({
  outcome: z.object({ kind: z.enum(["ended", "could not start"]), result: jobResultSchema }),
  host: z.string(),
  folder: z.string(),
  key: z.string().regex(/^zabcheck:files:[\w.+~/-]+$/),
});

/** Throws InputError for data that is not a valid order. */
export function readOrder(data: unknown): Order {
  const parsed = orderSchema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new InputError(
    "the queue contains an entry that is not a job of a plan",
    "is this Redis server used for something else?",
  );
}

/** Undefined for data that is not a valid delivery. */
export function readDelivery(data: unknown): JobDelivery | undefined {
  return deliverySchema.safeParse(data).data;
}

/** Identifies a nightly run among all that use this Redis server. */
export function nightlyId({ name, directory }: Pick<NightlyRun, "name" | "directory">): string {
  return `${name}.${basename(directory)}`;
}

/** The id of a job's entry in the queue. It is the same however often the plan is resumed. */
export function entryId(nightlyRun: string, job: Job): string {
  return `${nightlyRun}.${job.id}`;
}

/** This key exists if the running jobs of a nightly run should end. */
export function stopKey(nightlyRun: string): string {
  return `zabcheck:stop:${nightlyRun}`;
}

/** Two workers with the same job use different keys, so that nothing is accepted from an abandoned worker. */
export function filesKey(entry: string, unique: string): string {
  return `zabcheck:files:${entry}/${unique}`;
}

/** This host's name, for messages. */
export function thisHost(): string {
  return `${hostname()}/${process.pid}`;
}
