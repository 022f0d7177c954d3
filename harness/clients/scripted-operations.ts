import type { ServerName } from "../../model/index.ts";

export const clientOperations = ["write", "overwrite", "read", "open", "connect", "send", "close"] as const;

/**
 * What a step of a schedule asks a client to do at a server.
 *
 *     do          client                 action
 *     read        0, the reader          reads the znodes of all other clients
 *     write       the next writer        writes its own znode
 *     overwrite   the next writer        writes the znode of the previous writer
 *     open        the last, the mover    opens a new session, and makes it global by an ephemeral znode
 *     connect     the last, the mover    moves its session to the server
 *     send        the last, the mover    writes and reads its own znode on its current connection
 *     close       the last, the mover    closes its session on its current connection
 *
 * Each write or overwrite has a writer of its own: the n-th goes to client n.
 */
export interface ScriptedOperation {
  readonly do: (typeof clientOperations)[number];
  readonly server: ServerName;
}

/** Whether a step of this kind is for the mover. */
export function isOfMover(kind: string): boolean {
  return ["open", "connect", "send", "close"].includes(kind);
}

/** The number of the client that does all reads. */
export const readingClient = 0;

/**
 * Hands the operations of a schedule's steps to clients. The schedule calls `give`, and polls `areReady` and
 * `isDone`. Each client polls `assignedTo`, and calls `markReady` and `markDone`.
 *
 * Each client has a session when the first step begins, so the servers have no transactions but those of the
 * schedule.
 */
export class ScriptedOperations {
  readonly clients: number;
  readonly #assignments: { readonly operation: ScriptedOperation; readonly client: number }[] = [];
  readonly #done = new Set<ScriptedOperation>();
  #readyClients = 0;

  constructor(clients: number) {
    this.clients = clients;
  }

  /** Whether every client has its session. */
  get areReady(): boolean {
    return this.#readyClients >= this.clients;
  }

  /** A client calls this once, when it has its session. */
  markReady(): void {
    this.#readyClients++;
  }

  give(operation: ScriptedOperation): void {
    this.#assignments.push({ operation, client: this.#clientFor(operation) });
  }

  #clientFor(operation: ScriptedOperation): number {
    if (operation.do === "read") return readingClient;
    if (isOfMover(operation.do)) return this.clients - 1;
    const earlierWrites = this.#assignments.filter((each) => isWrite(each.operation)).length;
    return earlierWrites + 1;
  }

  /** What steps have asked of a client so far. */
  assignedTo(client: number): readonly ScriptedOperation[] {
    return this.#assignments.filter((each) => each.client === client).map(({ operation }) => operation);
  }

  /** A client calls this only if the operation has succeeded. */
  markDone(operation: ScriptedOperation): void {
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
