import type { ServerName } from "../../../model/index.ts";
import type { Arrival } from "./failpoint-injector.ts";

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
  /** By server: the highest id of a thread in its current term. */
  readonly #highestIds = new Map<ServerName, number>();
  /** By entry method: its arrivals on a thread that was newer than all before, and those on an older one. */
  readonly #arrivals = new Map<string, { onNewThread: number; onOldThread: number }>();

  noteArrival(arrival: Arrival): void {
    const { server, thread, point } = arrival;
    // A server without a role is between two terms. It may have restarted, and then its ids begin again.
    if (point.role === "none") {
      this.#highestIds.delete(server);
      return;
    }
    const highestId = this.#highestIds.get(server) ?? 0;
    // The newest thread has been counted already.
    if (thread === highestId) return;

    const method = entryMethod(arrival);
    const counts = this.#arrivals.get(method) ?? { onNewThread: 0, onOldThread: 0 };
    if (thread > highestId) counts.onNewThread++;
    else counts.onOldThread++;
    this.#arrivals.set(method, counts);
    this.#highestIds.set(server, Math.max(highestId, thread));
  }

  /** True if the arrival's code has mostly run on a thread that was newer than all others. */
  has(arrival: Arrival): boolean {
    const counts = this.#arrivals.get(entryMethod(arrival));
    return counts !== undefined && counts.onNewThread - counts.onOldThread >= newThreadsMin;
  }
}

/** The method of the outermost frame, without its line number. */
function entryMethod({ stack }: Arrival): string {
  return stack.at(-1)?.split(":")[0] ?? "";
}
