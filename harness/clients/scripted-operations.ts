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

/** The client that does all reads. The last one may move. Each of the others does one write. */
const reader = 0;

/**
 * What the steps of a schedule ask clients to do. Each client has a session when the first step begins. So
 * the servers have no transactions but those of the schedule.
 */
export class ScriptedOperations {
  readonly clients: number;
  readonly #given: { readonly operation: ScriptedOperation; readonly client: number }[] = [];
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
    const writes = this.#given.filter((each) => each.operation.do.endsWith("write")).length;
    let client = this.clients - 1;
    if (operation.do === "read") client = reader;
    else if (operation.do.endsWith("write")) client = 1 + writes;
    this.#given.push({ operation, client });
  }

  /** What steps have asked of a client so far. */
  of(client: number): readonly ScriptedOperation[] {
    return this.#given.filter((each) => each.client === client).map(({ operation }) => operation);
  }

  done(operation: ScriptedOperation): void {
    this.#done.add(operation);
  }

  /** `number`: counted from 1, in the order of the steps. */
  isDone(number: number): boolean {
    const given = this.#given[number - 1];
    return given !== undefined && this.#done.has(given.operation);
  }
}
