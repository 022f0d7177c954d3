import { randomBytes } from "node:crypto";
import type { ConnectRequest } from "../../protocol/records.ts";
import type { Defect } from "./defects.ts";
import type { BrokenLeader } from "./leader.ts";
import type { BrokenReplica, Watcher } from "./replica.ts";

export interface SessionRecord {
  readonly session: string;
  readonly password: string;
  readonly timeoutMs: number;
  heardMs: number;
  connection: Watcher | undefined;
}

/** The sessions of all servers. They survive elections. */
export class BrokenSessions {
  readonly #records = new Map<string, SessionRecord>();
  readonly #defect: Defect;
  readonly #leader: () => BrokenLeader;
  #lastId = 2 ** 40;

  constructor(defect: Defect, leader: () => BrokenLeader) {
    this.#defect = defect;
    this.#leader = leader;
  }

  /** Opens or resumes a session. `respond` gets undefined if it has expired. */
  admit(
    { session, password, timeoutMs }: ConnectRequest,
    connection: Watcher,
    replica: BrokenReplica,
    respond: (record: SessionRecord | undefined) => void,
  ): void {
    if (session !== "0x0") {
      const record = this.#records.get(session);
      if (record?.password !== password) return respond(undefined);
      record.connection?.hangUp();
      Object.assign(record, { connection, heardMs: Date.now() });
      return respond(record);
    }

    const other = [...this.#records.values()].findLast((each) => each.connection !== undefined);
    const id = `0x${(++this.#lastId).toString(16)}`;
    const record =
      other !== undefined && this.#defect.actsAs("session-id-twice", 1)
        ? other
        : {
            session: id,
            password: randomBytes(16).toString("hex"),
            timeoutMs,
            heardMs: Date.now(),
            connection,
          };
    this.#records.set(record.session, record);
    const origin = { server: replica.name, respond: () => respond(record) };
    replica.leader.commit(
      { session: record.session, xid: 0, identities: [], origin },
      { type: "createSession", timeoutMs },
    );
  }

  has(session: string): boolean {
    return this.#records.has(session);
  }

  touch(session: string): void {
    const record = this.#records.get(session);
    if (record !== undefined) record.heardMs = Date.now();
  }

  forget(session: string): void {
    this.#records.delete(session);
  }

  /** A connection has ended. */
  leave(connection: Watcher): void {
    const record = this.#records.get(connection.session);
    if (record?.connection !== connection) return;
    record.connection = undefined;
    if (this.#ownsZnodes(record) && this.#defect.actsAs("ephemeral-on-disconnect"))
      this.#deleteZnodes(record);
  }

  /** Expires the silent sessions. */
  tick(): void {
    for (const record of this.#records.values()) {
      const { session, connection, heardMs, timeoutMs } = record;
      if (connection && this.#ownsZnodes(record) && this.#defect.actsAs("zombie-worker", 3))
        this.#deleteZnodes(record);
      if (Date.now() <= heardMs + timeoutMs || this.#defect.actsAs("never-expires")) continue;
      this.forget(session);
      this.#leader().write({ op: "closeSession" }, { session, xid: 0, identities: [] });
    }
  }

  /** The marker of a run does not count, because no client looks at it. */
  #ownsZnodes({ session }: SessionRecord): boolean {
    return [...this.#leader().tree.ephemeralsOf(session)].some((path) => !path.endsWith("/running"));
  }

  #deleteZnodes({ session }: SessionRecord): void {
    const leader = this.#leader();
    const transactions = [...leader.tree.ephemeralsOf(session)].map(
      (path) => ({ type: "delete", path }) as const,
    );
    leader.commit({ session, xid: 0, identities: [] }, { type: "multi", transactions });
  }
}
