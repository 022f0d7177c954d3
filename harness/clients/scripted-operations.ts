import type { ServerName } from "../../model/index.ts";

/**
 * What a step of a schedule asks a client to do: a write of a znode of its own, a write of the previous
 * writer's znode, or a read of all these znodes. `connect` and `send` move the session of one client, and
 * write and read with it.
 */
export interface ScriptedOperation {
  readonly do: "write" | "overwrite" | "read" | "connect" | "send";
  readonly server: ServerName;
}

/** The number of the client that does all reads. */
export const readingClient = 0;

/**
 * Hands the operations of a schedule's steps to clients. The first client does all reads, and the last one
 * `connect` and `send`. The n-th write goes to client n. Each client has a session when the first step
 * begins, so the servers have no transactions but those of the schedule.
 */
export class ScriptedOperations {
  readonly clients: number;
  readonly #assignments: { readonly operation: ScriptedOperation; readonly client: number }[] = [];
  readonly #done = new Set<ScriptedOperation>();
  #ready = 0;

  constructor(clients: number) {
    this.clients = clients;
  }

  /** Whether every client has its session. */
  get areReady(): boolean {
    return this.#ready >= this.clients;
  }

  ready(): void {
    this.#ready++;
  }

  give(operation: ScriptedOperation): void {
    this.#assignments.push({ operation, client: this.#clientFor(operation) });
  }

  #clientFor(operation: ScriptedOperation): number {
    if (operation.do === "read") return readingClient;
    if (!isWrite(operation)) return this.clients - 1;
    const earlierWrites = this.#assignments.filter((each) => isWrite(each.operation)).length;
    return earlierWrites + 1;
  }

  /** What steps have asked of a client so far. */
  assignedTo(client: number): readonly ScriptedOperation[] {
    return this.#assignments.filter((each) => each.client === client).map(({ operation }) => operation);
  }

  done(operation: ScriptedOperation): void {
    this.#done.add(operation);
  }

  /** `number`: counted from 1, in the order of the steps. */
  isDone(number: number): boolean {
    const given = this.#assignments[number - 1];
    return given !== undefined && this.#done.has(given.operation);
  }
}

function isWrite(operation: ScriptedOperation): boolean {
  return operation.do === "write" || operation.do === "overwrite";
}
