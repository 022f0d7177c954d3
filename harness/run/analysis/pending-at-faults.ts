import { sumBy } from "../../../checkers/support/collections.ts";
import { faultsProcess } from "../../../model/history/index.ts";
import {
  type Event,
  fieldsOf,
  parseFaultEvent,
  parseSessionEvent,
  parseWatchEvent,
} from "../../../model/index.ts";

/** What the clients were waiting for when a fault began. */
interface PendingWork {
  readonly operations: number;
  readonly watches: number;
}

/** By the id of each fault. */
export function pendingAtFaults(events: readonly Event[]): ReadonlyMap<number, PendingWork> {
  const pending = new Map<number, PendingWork>();
  const open = new Map<number | string, Event>();
  const watches = new PendingWatches();
  for (const event of events) {
    const { process, type } = event;
    if (process === faultsProcess) {
      const fault = parseFaultEvent(event);
      if (fault?.action === "apply") pending.set(fault.id, { operations: open.size, watches: watches.size });
    } else if (typeof process !== "number") {
      // Only numbered processes send requests. The others report watch events and expiries.
      watches.onNotification(event);
    } else if (type === "invoke") {
      open.set(process, event);
    } else {
      const invocation = open.get(process);
      open.delete(process);
      if (invocation !== undefined) watches.onCompletion(invocation, event);
    }
  }
  return pending;
}

/**
 * One-shot watches that are set and were not triggered yet. They move with their session and end when it
 * expires.
 */
class PendingWatches {
  /** A watch is stored as its kind and its path: `data /a` or `children /a`. */
  readonly #bySession = new Map<string, Set<string>>();

  get size(): number {
    return sumBy(this.#bySession.values(), (watches) => watches.size);
  }

  onCompletion(invocation: Event, completion: Event): void {
    const { watch, path } = fieldsOf(invocation.value);
    const { session } = completion;
    if (session === undefined) return;
    if (invocation.f === "closeSession" && completion.type === "ok") this.#bySession.delete(session);

    if (watch !== true || typeof path !== "string") return;
    // A read that fails sets no watch, except that `exists` watches a missing znode for its creation.
    const isSet = completion.type === "ok" || (invocation.f === "exists" && completion.error === "NoNode");
    if (!isSet) return;
    const kind = invocation.f === "getChildren" ? "children" : "data";
    this.#bySession.getOrInsertComputed(session, () => new Set()).add(`${kind} ${path}`);
  }

  onNotification(event: Event): void {
    const fired = parseWatchEvent(event);
    if (fired !== undefined) {
      const paths = this.#bySession.get(fired.session);
      // A deletion triggers both kinds of watch on its path. Every other event triggers one kind.
      if (fired.type !== "NodeChildrenChanged") paths?.delete(`data ${fired.path}`);
      if (fired.type === "NodeChildrenChanged" || fired.type === "NodeDeleted")
        paths?.delete(`children ${fired.path}`);
    }

    const session = parseSessionEvent(event);
    if (session?.f === "session-expired") this.#bySession.delete(session.session);
  }
}
