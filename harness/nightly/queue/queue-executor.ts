import { setTimeout as sleep } from "node:timers/promises";
import { Queue, QueueEvents, type Job as Entry } from "bullmq";
import type { Redis } from "ioredis";
import { messageOf } from "../../../model/index.ts";
import { version } from "../../io/terminal/version.ts";
import type { Job } from "../plan/job.ts";
import type { JobEvents, JobExecutor } from "../scheduler/job-executor.ts";
import { notRun, type JobOutcome } from "../scheduler/job-result.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import { connectRedis, type QueueAddress } from "./address.ts";
import { unpackInto } from "./archive.ts";
import {
  entryId,
  keptSeconds,
  nightlyId,
  queueName,
  readDelivery,
  stopKey,
  type JobDelivery,
  type Order,
} from "./orders.ts";
import { answerOffer, requestPieces } from "./transfer.ts";

/**
 * The interval between checks of the queue. Events trigger a check at once, but they can be lost with a
 * connection.
 */
const pollMs = 3000;
/** When a worker is asked to end a job, it gets the job's grace time and this time to send the results. */
const sendMs = 120_000;
/** The time limit for the last commands, because Redis may not be available. */
const commandTimeoutMs = 10_000;
/** A warning is shown if there is no worker for this long. */
const noWorkerWarningMs = 10_000;

/** If Redis loses a job more often than this, it is evicting keys, and would never let the job end. */
const lossesMax = 3;

/** A job in the queue, with the promise of its outcome. */
interface Waiting {
  readonly job: Job;
  readonly events: JobEvents;
  readonly resolve: (outcome: JobOutcome | undefined) => void;
  readonly reject: (error: unknown) => void;
  /** An event and the timer can poll at the same time. Only one of them may unpack the job's files. */
  isPolling: boolean;
  /** How often its entry has vanished. */
  losses: number;
  /** Set as soon as its verdict has arrived. */
  delivery?: JobDelivery;
}

/** A time in which no worker is connected. The user is warned once about each. */
interface WorkerAbsence {
  readonly sinceMs: number;
  isReported: boolean;
}

/**
 * Runs the jobs of a nightly run on workers that take them from a queue in Redis (BullMQ). Each job is added
 * once, so that a resumed nightly run finds what was done in the meantime. If a worker falls silent, another
 * one gets its job, and the first one's results are ignored.
 */
class QueueExecutor implements JobExecutor {
  readonly #redis: Redis;
  readonly #nightlyRun: Pick<NightlyRun, "directory" | "name">;
  readonly #id: string;
  readonly #queue: Queue;
  readonly #events: QueueEvents;
  /** The jobs whose outcome is awaited, by the id of their entry in the queue. */
  readonly #waiting = new Map<string, Waiting>();
  /** By the same id: the workers' offers of files that are still to be answered. */
  readonly #offers = new Map<string, { readonly key: string; isReceived: boolean }>();
  readonly #log: (line: string) => void;
  readonly #timer: NodeJS.Timeout;
  #workerAbsence: WorkerAbsence | undefined;

  constructor(redis: Redis, nightlyRun: Pick<NightlyRun, "directory" | "name">, log: (line: string) => void) {
    this.#redis = redis;
    this.#nightlyRun = nightlyRun;
    this.#id = nightlyId(nightlyRun);
    this.#log = log;
    this.#queue = new Queue(queueName, { connection: redis });
    this.#events = new QueueEvents(queueName, { connection: redis.duplicate() });
    this.#subscribe();
    this.#timer = setInterval(() => void this.#pollAll(), pollMs);
  }

  #subscribe(): void {
    // `connectRedis` already logs connection errors, so these two would only repeat them.
    this.#queue.on("error", () => undefined);
    this.#events.on("error", () => undefined);

    // A worker sends "progress" with its name once it really runs a job. Until then it may still put it back.
    this.#events.on("progress", ({ jobId, data }) => {
      const waiting = this.#waiting.get(jobId);
      if (waiting === undefined) return;
      waiting.events.started();
      this.#log(`${waiting.job.id} was taken by ${String(data)}`);
    });
    this.#events.on("stalled", ({ jobId }) => {
      const waiting = this.#waiting.get(jobId);
      if (waiting !== undefined)
        this.#log(`${waiting.job.id}: its worker is silent, and another one takes the job`);
    });
    this.#events.on("completed", ({ jobId }) => void this.#pollJob(jobId));
    this.#events.on("failed", ({ jobId }) => void this.#pollJob(jobId));
  }

  /**
   * Removes the stop request that an interrupted session may have left, so that workers run our jobs again.
   */
  async open(): Promise<void> {
    await this.#events.waitUntilReady();
    await this.#redis.del(stopKey(this.#id));
  }

  async perform(job: Job, stop: AbortSignal, events: JobEvents): Promise<JobOutcome | undefined> {
    const entry = entryId(this.#id, job);
    const done = new Promise<JobOutcome | undefined>((resolve, reject) => {
      this.#waiting.set(entry, { job, events, resolve, reject, isPolling: false, losses: 0 });
    });
    const onStop = (): void => void this.#stop(entry);
    stop.addEventListener("abort", onStop, { once: true });
    try {
      await this.#enqueue(job);
      if (stop.aborted) onStop();
      // The job may have ended while nobody was waiting for it.
      await this.#pollJob(entry);
      return await done;
    } finally {
      stop.removeEventListener("abort", onStop);
      this.#waiting.delete(entry);
    }
  }

  async forget(job: Job): Promise<void> {
    await withTimeout(this.#forget(entryId(this.#id, job)));
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await withTimeout(Promise.all([this.#events.close(), this.#queue.close()]));
    this.#redis.disconnect();
  }

  /** Does nothing if the job is already in the queue. */
  async #enqueue(job: Job): Promise<void> {
    const order: Order = { zabcheck: version(), nightlyRun: this.#id, job };
    const keep = { age: keptSeconds };
    await this.#queue.add(job.id, order, {
      jobId: entryId(this.#id, job),
      removeOnComplete: keep,
      removeOnFail: keep,
    });
  }

  async #pollAll(): Promise<void> {
    if (this.#redis.status !== "ready" || this.#waiting.size === 0) return;
    // The files of one job must not hold up the verdicts of the others.
    for (const entry of this.#waiting.keys()) void this.#pollJob(entry);
    await this.#warnIfNoWorker().catch(() => undefined);
  }

  async #warnIfNoWorker(): Promise<void> {
    if ((await this.#queue.getWorkersCount()) > 0) {
      this.#workerAbsence = undefined;
      return;
    }

    const nowMs = performance.now();
    this.#workerAbsence ??= { sinceMs: nowMs, isReported: false };
    const absence = this.#workerAbsence;
    if (absence.isReported || nowMs - absence.sinceMs < noWorkerWarningMs) return;
    this.#log("no worker takes jobs from the queue; start one with: zabcheck worker --queue URL");
    absence.isReported = true;
  }

  /** Resolves the job if it has ended. */
  async #pollJob(id: string): Promise<void> {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined || waiting.isPolling) return;
    waiting.isPolling = true;
    try {
      const entry = (await this.#queue.getJob(id)) as Entry | undefined;
      // An entry is missing if Redis was restarted and has lost its data, so the job is added again.
      if (entry === undefined && ++waiting.losses <= lossesMax) await this.#enqueue(waiting.job);
      else if (entry === undefined)
        waiting.resolve(
          crashed(
            waiting.job,
            `Redis has lost it ${waiting.losses} times; set its maxmemory-policy to noeviction`,
          ),
        );
      else if (entry.finishedOn !== undefined) waiting.resolve(await this.#outcomeOfJob(waiting, entry));
    } catch (error) {
      waiting.reject(error);
    } finally {
      waiting.isPolling = false;
    }
  }

  async #outcomeOfJob(waiting: Waiting, entry: Entry): Promise<JobOutcome> {
    const { job } = waiting;
    if (entry.failedReason) {
      // BullMQ gives this reason when a job has stalled too often.
      const isLost = entry.failedReason.includes("stalled more than");
      return crashed(
        job,
        isLost ? `${entry.stalledCounter} workers were lost while they ran it` : entry.failedReason,
      );
    }
    const delivery = readDelivery(entry.returnvalue);
    if (delivery === undefined) return crashed(job, "its worker sent an invalid result");
    waiting.delivery = delivery;
    return this.#receiveFiles(job, delivery);
  }

  async #receiveFiles(job: Job, delivery: JobDelivery): Promise<JobOutcome> {
    const offer = { key: delivery.key, isReceived: false };
    this.#offers.set(entryId(this.#id, job), offer);
    try {
      await unpackInto(this.#nightlyRun.directory, job.id, requestPieces(this.#redis, offer.key));
      offer.isReceived = true;
      return delivery.outcome;
    } catch (error) {
      const outcome = withoutFiles(delivery, messageOf(error));
      this.#log(`${job.id}: ${outcome.result.detail}`);
      return outcome;
    }
  }

  /** Removes a waiting job. A running one is asked to end and gets some time for that. */
  async #stop(id: string): Promise<void> {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    const deadlineMs = performance.now() + waiting.job.graceMs + sendMs;
    // A job cannot be removed while a worker has it. That worker may disappear, so the attempt is repeated.
    while (this.#waiting.get(id) === waiting && performance.now() < deadlineMs) {
      const isWithdrawn = await withTimeout(this.#withdraw(id));
      // Without a response from Redis, there is nothing to wait for.
      if (isWithdrawn === undefined || isWithdrawn) break;
      await sleep(pollMs, undefined, { ref: false });
    }
    // If the worker has delivered everything in the meantime, the promise is already resolved.
    waiting.resolve(waiting.delivery && withoutFiles(waiting.delivery, "the plan was ended"));
  }

  /** Returns false if a live worker has the job, or if it has ended. */
  async #withdraw(id: string): Promise<boolean> {
    // Workers poll this key, and end the jobs of this nightly run when it exists.
    await this.#redis.set(stopKey(this.#id), "1", "EX", keptSeconds);
    const entry = (await this.#queue.getJob(id)) as Entry | undefined;
    if (entry === undefined) return true;
    if (entry.finishedOn !== undefined) return false;
    return entry.remove().then(
      () => true,
      // The worker that runs the job holds its lock.
      () => false,
    );
  }

  async #forget(id: string): Promise<void> {
    const offer = this.#offers.get(id);
    this.#offers.delete(id);
    const entry = (await this.#queue.getJob(id)) as Entry | undefined;
    // If a worker still has the job, it is deleted a week after its end.
    await entry?.remove().catch(() => undefined);
    if (offer !== undefined)
      await answerOffer(this.#redis, offer.key, offer.isReceived ? "received" : "declined");
  }
}

function crashed(job: Job, detail: string): JobOutcome {
  return { kind: "ended", result: { ...notRun(job, detail), status: "crashed" } };
}

/** The verdict counts, whatever has become of the files. */
function withoutFiles({ outcome, host, folder }: JobDelivery, reason: string): JobOutcome {
  const { result } = outcome;
  const place = `its files did not arrive (${reason}), and stay on ${host} in ${folder}`;
  const detail = [result.detail, place].filter(Boolean).join("; ");
  return { ...outcome, result: { ...result, directory: null, detail } };
}

/** Throws OperationError if no Redis server answers. */
export async function openQueue(
  address: QueueAddress,
  nightlyRun: Pick<NightlyRun, "directory" | "name">,
  log: (line: string) => void,
): Promise<QueueExecutor> {
  const executor = new QueueExecutor(await connectRedis(address, log), nightlyRun, log);
  await executor.open();
  return executor;
}

/** The result of a command; undefined if Redis failed or took too long. */
async function withTimeout<T>(command: Promise<T>): Promise<T | undefined> {
  const over = new AbortController();
  const late = sleep(commandTimeoutMs, undefined, { signal: over.signal }).catch(() => undefined);
  try {
    return await Promise.race([command, late]);
  } catch {
    return undefined;
  } finally {
    over.abort();
  }
}
