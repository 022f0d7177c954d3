import { type EventDraft, fieldsOf, watchesProcess } from "../../../model/index.ts";

/** A copy that sends the same request this often within one step polls instead of watching. */
const pollsMin = 4;

/** What a copy has in ZooKeeper, as far as its own traffic shows. That steers trials, and judges nothing. */
export class Holdings {
  #ephemerals = 0;
  readonly #watchedPaths = new Set<unknown>();
  #hasPersistentWatch = false;
  /** Watches end with their connection, until the client sets them again. */
  #areWatchesSet = false;
  #hasEverWatched = false;
  readonly #requestCounts = new Map<string, number>();

  get ownsZnode(): boolean {
    return this.#ephemerals > 0;
  }

  /** True if it will notice a change: it has a watch, or it polls. */
  get isListening(): boolean {
    return this.#hasWatch || [...this.#requestCounts.values()].some((count) => count >= pollsMin);
  }

  /** True if it works with watches, and has none now. */
  get lacksWatch(): boolean {
    return this.#hasEverWatched && !this.#hasWatch;
  }

  get #hasWatch(): boolean {
    return this.#areWatchesSet && (this.#hasPersistentWatch || this.#watchedPaths.size > 0);
  }

  /** A watch from an earlier turn is not what the copy waits for now. */
  forgetWatches(): void {
    this.#watchedPaths.clear();
  }

  /** A copy that has polled so far may have got what it waited for. */
  forgetPolls(): void {
    this.#requestCounts.clear();
  }

  observe({ process, type, f, value }: EventDraft): void {
    const { path, watch, resumed } = fieldsOf(value);
    // Curator always watches the ensemble's configuration. That watch never wakes a waiter.
    if (path === "/zookeeper/config") return;
    if (process === watchesProcess) this.#watchedPaths.delete(path);
    if (f === "disconnect") this.#areWatchesSet = false;
    if (f === "connect" && resumed !== true) {
      this.#ephemerals = 0;
      this.#hasPersistentWatch = false;
      this.forgetWatches();
    }
    if (typeof process !== "number" || type === "invoke" || f === "ping") return;

    const request = `${f} ${String(path)}`;
    this.#requestCounts.set(request, (this.#requestCounts.get(request) ?? 0) + 1);
    if (type !== "fail") this.#ephemerals += ephemeralsIn(value);
    if (type !== "ok") return;
    if (f === "delete" && this.ownsZnode) this.#ephemerals--;
    if (f === "addWatch") this.#hasPersistentWatch = true;
    if (watch === true && !this.#areWatchesSet) this.forgetWatches();
    if (watch === true) this.#watchedPaths.add(path);
    this.#areWatchesSet ||= watch === true || f === "setWatches" || f === "addWatch";
    this.#hasEverWatched ||= this.#areWatchesSet;
  }
}

/** How many ephemeral znodes a request or a multi creates. */
function ephemeralsIn(value: EventDraft["value"]): number {
  const { operations } = fieldsOf(value);
  const parts = Array.isArray(operations) ? operations : [value];
  return parts.filter((part) => String(fieldsOf(part)["mode"]).startsWith("ephemeral")).length;
}
