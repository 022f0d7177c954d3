import type { ServerName } from "../../../model/index.ts";
import type { Arrival } from "./striker.ts";

/** A pool, or the threads of two connections, can also appear in ascending order, but seldom this often. */
const newThreadsMin = 3;

/**
 * Recognizes *background* code, which gets a new thread for each task, such as the writing of a snapshot.
 *
 * We only see *arrivals*: threads that stop at a failpoint, with their ids and call stacks. The outermost
 * frame tells which code a thread runs, and a newer thread has a higher id. So background code keeps arriving
 * with the highest id so far, whereas a long-lived thread keeps arriving with an old one.
 */
export class BackgroundThreads {
  /** By server: the highest number of a thread in its current term. */
  readonly #newest = new Map<ServerName, number>();
  /** By code: how often it was a server's newest thread. */
  readonly #newThreadCounts = new Map<string, number>();
  /** By code: how often it was an older one. */
  readonly #oldThreadCounts = new Map<string, number>();

  noteArrival(arrival: Arrival): void {
    const { server, thread, point } = arrival;
    if (point.role === "none") return void this.#newest.delete(server);
    const newest = this.#newest.get(server) ?? 0;
    if (thread === newest) return;
    const counts = thread > newest ? this.#newThreadCounts : this.#oldThreadCounts;
    counts.set(entryMethod(arrival), (counts.get(entryMethod(arrival)) ?? 0) + 1);
    this.#newest.set(server, Math.max(newest, thread));
  }

  /** True if its code has mostly run on a thread that was newer than all others. */
  has(arrival: Arrival): boolean {
    const code = entryMethod(arrival);
    return (this.#newThreadCounts.get(code) ?? 0) >= newThreadsMin + (this.#oldThreadCounts.get(code) ?? 0);
  }
}

function entryMethod({ stack }: Arrival): string {
  return stack.at(-1)?.split(":")[0] ?? "";
}
