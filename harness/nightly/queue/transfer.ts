import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import { packFolder } from "./archive.ts";
import { keptSeconds } from "./orders.ts";

/*
 * The files of a job follow its verdict. The plan asks for one piece at a time, so Redis never has more than
 * that: a whole archive could fill it, and make it refuse or evict the jobs of the queue. Each side repeats
 * what it has written until the other one answers, so neither relies on Redis to keep anything.
 *
 *     KEY:wanted   by the plan: the number of a piece, and at last an `Answer`
 *     KEY:piece    by the worker: a hash with that piece under its number; an empty piece is the last
 */

/** "received" means that the files are on the plan's disk. */
type Answer = "received" | "declined";

const busyPollMs = 10;
const idlePollMs = 200;
/** The plan gives up on a worker that sends nothing for this long. */
const silenceMs = 30_000;
/** A worker that shuts down gives up on a plan that asks for nothing for this long. It exceeds the plan's polls. */
const lastOfferMs = 5000;
/** How long a request or a piece outlives a process that was killed. */
const staleSeconds = 10;

/** Serves a folder until the plan answers, or a week has passed. True if the plan has all of it. */
export async function offerFolder(
  redis: Redis,
  key: string,
  folder: string,
  shutdown: AbortSignal,
): Promise<boolean> {
  const pieces = new Pieces(folder);
  let askedMs = performance.now();
  try {
    while (performance.now() - askedMs < (shutdown.aborted ? lastOfferMs : 1000 * keptSeconds)) {
      const wanted = await attempt(redis, () => redis.get(`${key}:wanted`));
      if (wanted === "received" || wanted === "declined") {
        await attempt(redis, () => redis.del(`${key}:wanted`, `${key}:piece`));
        return wanted === "received";
      }
      if (wanted !== null) {
        askedMs = performance.now();
        const piece = await pieces.at(Number(wanted));
        await attempt(redis, () => putPiece(redis, key, wanted, piece));
      }
      await sleep(wanted === null ? idlePollMs : busyPollMs);
    }
    return false;
  } finally {
    await pieces.close();
  }
}

async function putPiece(redis: Redis, key: string, number: string, piece: Buffer): Promise<void> {
  if ((await redis.hexists(`${key}:piece`, number)) === 1) return;
  await redis.del(`${key}:piece`);
  await redis.multi().hset(`${key}:piece`, number, piece).expire(`${key}:piece`, staleSeconds).exec();
}

/** The pieces of a folder's archive. Only the latest is in memory. */
class Pieces {
  readonly #folder: string;
  #rest: ReturnType<typeof packFolder> | undefined;
  #number = -1;
  #piece: Buffer | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Empty after the last one. */
  async at(number: number): Promise<Buffer> {
    // A plan that was resumed begins again.
    if (number < this.#number) await this.close();
    this.#rest ??= packFolder(this.#folder);
    while (this.#number < number) {
      this.#piece = (await this.#rest.next()).value;
      this.#number = this.#piece === undefined ? number : this.#number + 1;
    }
    return this.#piece ?? Buffer.alloc(0);
  }

  async close(): Promise<void> {
    await this.#rest?.return(undefined);
    this.#rest = undefined;
    this.#number = -1;
  }
}

/** The pieces of the folder that a worker offers. Throws if the worker falls silent. */
export async function* requestPieces(
  redis: Redis,
  key: string,
  patienceMs: number = silenceMs,
): AsyncGenerator<Buffer> {
  for (let number = 0; ; number++) {
    const deadlineMs = performance.now() + patienceMs;
    let piece: Buffer | null = null;
    while (piece === null) {
      if (performance.now() > deadlineMs) throw new Error("the worker is silent, or Redis is full");
      await attempt(redis, () => redis.set(`${key}:wanted`, number, "EX", staleSeconds));
      await sleep(busyPollMs);
      piece = await attempt(redis, () => redis.hgetBuffer(`${key}:piece`, String(number)));
    }
    if (piece.length === 0) return;
    yield piece;
  }
}

/** Ends a worker's offer. It deletes its files only after "received". */
export async function answerOffer(redis: Redis, key: string, answer: Answer): Promise<void> {
  await redis.set(`${key}:wanted`, answer, "EX", keptSeconds);
}

/** Null if Redis is away or refuses. The next round tries again. */
async function attempt<Result>(redis: Redis, command: () => Promise<Result>): Promise<Result | null> {
  return redis.status === "ready" ? command().catch(() => null) : null;
}
