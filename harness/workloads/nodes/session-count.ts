import type { EventDraft } from "../../../model/index.ts";

/**
 * How many sessions a node keeps at a time, and whether it has that many again after a fault. A session that
 * it closes, or leaves before the first fault, was not meant to last.
 */
export class SessionCount {
  /** By session. It has two while it moves to another server. */
  readonly #connections = new Map<string, number>();
  readonly #closed = new Set<string>();
  #wanted = 0;
  #completeNs = -Infinity;

  get connected(): number {
    return this.#connections.size;
  }

  /** The most that it had when it lost one. */
  get wanted(): number {
    return this.#wanted;
  }

  /** Takes an event of the node's traffic. */
  observe({ f, type, session }: EventDraft, nowNs: number, firstFaultNs: number): void {
    if (session === undefined) return;
    const connections = this.#connections.get(session) ?? 0;
    if (f === "closeSession" && type === "invoke") this.#closed.add(session);
    if (f === "connect") {
      this.#connections.set(session, connections + 1);
      if (this.connected >= this.#wanted) this.#completeNs = nowNs;
    }
    if (f !== "disconnect" || connections === 0) return;
    if (this.#closed.delete(session)) {
      if (this.connected === this.#wanted) this.#wanted--;
    } else if (nowNs >= firstFaultNs) this.#wanted = Math.max(this.#wanted, this.connected);
    if (connections === 1) this.#connections.delete(session);
    else this.#connections.set(session, connections - 1);
  }

  /** True if it has all its sessions, or has regained them since this time. */
  isComplete(sinceNs: number): boolean {
    return this.connected >= this.#wanted || this.#completeNs >= sinceNs;
  }
}
