import { WaitingError, Worker, type Job as Entry } from "bullmq";
import type { Redis } from "ioredis";
import { OperationError, messageOf } from "../../../model/index.ts";
import { printNote } from "../../io/terminal/command-line.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { ownCommand } from "../../io/terminal/own-command.ts";
import { version } from "../../io/terminal/version.ts";
import { connectRedis, type QueueAddress } from "../../nightly/queue/address.ts";
import {
  keepJobFolder,
  makeJobFolder,
  removeJobFolder,
  sweepJobFolders,
} from "../../nightly/queue/job-folders.ts";
import {
  filesKey,
  queueName,
  readOrder,
  stopKey,
  thisHost,
  type JobDelivery,
  type Order,
} from "../../nightly/queue/orders.ts";
import { offerFolder } from "../../nightly/queue/transfer.ts";
import { doJob } from "../../nightly/scheduler/do-job.ts";
import { type Capacity, capacityOf } from "../../run/capacity.ts";
import { describeCapacity } from "../../nightly/scheduler/capacity.ts";
import { nextJob } from "../../nightly/scheduler/next-job.ts";
import { lineOf } from "./display.ts";

/** If a job has lost this many workers, it is probably killing them, and is abandoned. */
const lostMax = 2;
/** How often to check whether a plan wants to end its jobs. */
const pollMs = 1000;
/** The shortest interval at which BullMQ looks for jobs whose worker has fallen silent. */
const stalledIntervalMsMin = 500;

/**
 * Runs `zabcheck worker`: takes jobs from a queue, as many at a time as memory and processors allow, until it
 * is interrupted. Then its running jobs go back to the queue. The exit code is 0, or 70 if no Redis server
 * answers or if a plan has another version.
 */
export async function workerCommand(flags: WorkerFlags): Promise<void> {
  const log = printNote;
  const capacity = await capacityOf(flags, true);
  const redis = await connectRedis(flags.queue, log);
  sweepJobFolders(flags.results);
  const host = new Host(redis, flags, capacity, log);
  try {
    log(`${thisHost()}, zabcheck ${version()}, takes jobs from ${flags.queue.shown}`);
    log(describeCapacity(capacity));
    await withInterruption((interruption) => host.serve(interruption), log);
  } finally {
    redis.disconnect();
  }
}

interface RunningJob {
  readonly order: Order;
  /** Ends the job. */
  readonly stop: AbortController;
  /**
   * Decides what becomes of a job that ends early.
   *
   * - "ours": the job goes back to the queue, because only this worker was interrupted.
   * - "stopped by plan": its partial results are delivered.
   * - "lock lost": its results are dropped, because another worker may have the job.
   */
  state: "ours" | "stopped by plan" | "lock lost";
}

/**
 * This machine as a worker. BullMQ hands it entries of the queue, each with a token that proves that it holds
 * the entry's lock. The host runs the job and returns its results, or puts the entry back if it has no room,
 * has another version, or is interrupted.
 */
class Host {
  readonly #redis: Redis;
  readonly #worker: Worker;
  readonly #capacity: Capacity;
  readonly #results: string;
  readonly #log: (line: string) => void;
  /** By the id of the queue's entry. */
  readonly #running = new Map<string, RunningJob>();
  /** Set when a plan has another version. The worker then takes no more jobs, and ends with this error. */
  #refusal: OperationError | undefined;
  /** Makes `serve` close the worker. */
  #shutDown: () => void = () => undefined;
  /** The transfers of files to plans. They go on after their jobs have left the queue. */
  readonly #offers = new Set<Promise<void>>();
  readonly #closed = new AbortController();
  #isInterrupted = false;
  #deliveredJobs = 0;

  constructor(redis: Redis, flags: WorkerFlags, capacity: Capacity, log: (line: string) => void) {
    this.#redis = redis;
    this.#results = flags.results;
    this.#log = log;
    this.#capacity = capacity;
    this.#worker = new Worker(
      queueName,
      // BullMQ's types make the token optional, but a worker passes one with every entry.
      (entry, token, signal) => this.#process(entry, token!, signal),
      {
        connection: redis,
        autorun: false,
        name: `zabcheck-${version()}`,
        concurrency: capacity.processors,
        lockDuration: flags.lock,
        stalledInterval: Math.max(stalledIntervalMsMin, flags.lock / 2),
        maxStalledCount: lostMax,
      },
    );
    // `connectRedis` already logs connection errors, and "lockRenewalFailed" covers a lost lock.
    this.#worker.on("error", () => undefined);
    this.#worker.on("lockRenewalFailed", (ids) => {
      for (const id of ids) this.#onLockLost(id);
    });
  }

  /**
   * Resolves when it was interrupted and all running jobs have ended. Throws OperationError for plans of
   * another version.
   */
  async serve(interruption: AbortSignal): Promise<void> {
    const shutdown = new Promise<void>((resolve) => (this.#shutDown = resolve));
    const end = (): void => {
      this.#isInterrupted = true;
      this.#shutDown();
      for (const { stop } of this.#running.values()) stop.abort();
    };
    interruption.addEventListener("abort", end);
    if (interruption.aborted) end();
    const timer = setInterval(() => void this.#obeyStopRequests().catch(() => undefined), pollMs);
    void this.#worker.run();
    try {
      await shutdown;
      await this.#worker.close();
      this.#closed.abort();
      await Promise.all(this.#offers);
    } finally {
      clearInterval(timer);
      interruption.removeEventListener("abort", end);
    }
    if (this.#refusal !== undefined) throw this.#refusal;
    this.#log(`${this.#deliveredJobs} jobs ran here`);
  }

  /** BullMQ's callback for each entry. Runs the job if this host can, and otherwise puts it back. */
  async #process(entry: Entry, token: string, signal?: AbortSignal): Promise<JobDelivery> {
    const order = readOrder(entry.data);
    const { job } = order;
    if (order.zabcheck !== version()) {
      this.#refuseOtherVersion(order);
      return requeue(entry, token);
    }
    // An entry that was on its way at Ctrl-C still arrives here.
    if (this.#refusal !== undefined || this.#isInterrupted) return requeue(entry, token);

    const runningJobs = [...this.#running.values()].map((running) => running.order.job);
    const hasRoom = nextJob([job], runningJobs, this.#capacity) !== undefined;
    if (!hasRoom) {
      // Another host may have room for it. This one takes no job until one of its own has ended.
      const doNotWaitForActive = true;
      await this.#worker.pause(doNotWaitForActive);
      return requeue(entry, token);
    }

    const active: RunningJob = { order, stop: new AbortController(), state: "ours" };
    signal?.addEventListener("abort", () => active.stop.abort());
    // An entry that comes from the queue always has an id.
    const id = entry.id!;
    this.#running.set(id, active);
    try {
      await this.#obeyStopRequests();
      return await this.#runJob(entry, token, active);
    } finally {
      this.#running.delete(id);
      if (this.#worker.isPaused()) await this.#worker.resume();
    }
  }

  async #runJob(entry: Entry, token: string, active: RunningJob): Promise<JobDelivery> {
    const { order, stop } = active;
    const { job } = order;
    // The plan takes this event as the start of the job, and shows the host's name.
    await entry.updateProgress(thisHost());
    const directory = makeJobFolder(this.#results);
    try {
      const place = { directory, command: ownCommand(), lasting: this.#results };
      const outcome = await doJob(job, place, stop.signal);
      const { result } = outcome;
      if (active.state === "lock lost") {
        // The other worker's run need not find the violation again.
        if (result.verdict === "violated")
          this.#log(`${lineOf(job, result)}; its files stay in ${keepJobFolder(directory, job.id)}`);
        // We no longer hold the lock, so the queue ignores whatever we return or throw.
        throw new Error(`${job.id} is another worker's`);
      }
      // A violation is a result even if the job was cut short, so it is always delivered.
      const isUnfinished = result.status === "ended early" && result.verdict !== "violated";
      if (isUnfinished && active.state === "ours") {
        this.#log(`${job.id} goes back to the queue`);
        return await requeue(entry, token);
      }
      this.#deliveredJobs++;
      this.#log(lineOf(job, result));
      // With the token in the key, two workers that ran the same job cannot mix their files.
      const key = filesKey(entry.id!, token.replaceAll(/[^\w-]/g, ""));
      const folder = keepJobFolder(directory, job.id);
      const offer = this.#offer(job.id, key, folder).finally(() => this.#offers.delete(offer));
      this.#offers.add(offer);
      return { outcome, host: thisHost(), folder, key };
    } finally {
      removeJobFolder(directory);
    }
  }

  /** Deletes a job's files once its plan has them, and otherwise says where they stay. */
  async #offer(job: string, key: string, folder: string): Promise<void> {
    try {
      if (await offerFolder(this.#redis, key, folder, this.#closed.signal)) removeJobFolder(folder);
      else this.#log(`the plan has not taken the files of ${job}; they stay in ${folder}`);
    } catch (error) {
      this.#log(`the files of ${job} stay in ${folder}: ${messageOf(error)}`);
    }
  }

  /** Another worker may have the job by now. */
  #onLockLost(id: string): void {
    const active = this.#running.get(id);
    if (active === undefined || active.stop.signal.aborted) return;
    this.#log(
      `${active.order.job.id} was given to another worker, because the queue did not hear from this one`,
    );
    active.state = "lock lost";
    active.stop.abort();
  }

  /** Stops the running jobs whose plan has set its stop key. */
  async #obeyStopRequests(): Promise<void> {
    const active = [...this.#running.values()].filter(({ stop }) => !stop.signal.aborted);
    if (active.length === 0) return;
    const stops = await this.#redis.mget(active.map(({ order }) => stopKey(order.nightlyRun)));
    for (const [i, job] of active.entries()) {
      if (stops[i] === null || stops[i] === undefined) continue;
      // The lock may have been lost while we waited for Redis.
      if (job.state === "ours") job.state = "stopped by plan";
      job.stop.abort();
    }
  }

  /** Ends the worker with an error, because two versions may interpret the same arguments differently. */
  #refuseOtherVersion({ zabcheck, nightlyRun }: Order): void {
    this.#refusal ??= new OperationError(
      "queue",
      `the plan ${nightlyRun} needs zabcheck ${zabcheck}, this worker runs ${version()}`,
      "install the same version on both sides",
    );
    this.#shutDown();
  }
}

/** Puts the job back as if it had never been taken. WaitingError tells BullMQ that it has not failed. */
async function requeue(entry: Entry, token: string): Promise<never> {
  await entry.moveToWait(token);
  throw new WaitingError();
}

/** The options of `zabcheck worker`. */
export interface WorkerFlags {
  readonly queue: QueueAddress;
  readonly memory?: number;
  readonly processors?: number;
  /** A worker that is silent for this long loses its jobs, in ms. */
  readonly lock: number;
  readonly results: string;
}
