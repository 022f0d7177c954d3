import { Names, resized, roomAfter } from "./columns.ts";
import type { Event } from "./events.ts";

// A typed array cannot hold `undefined`, so these numbers stand for missing values.
export const unknownZxid = -1;
export const notCompleted = -1;
/** The number of the empty name, for an operation without a key, a server or a session. */
export const noName = 0;

export type OperationColumns = {
  /** Positions in the EventTable. A completion may be `notCompleted`. */
  readonly invocation: Int32Array<ArrayBuffer>;
  readonly completion: Int32Array<ArrayBuffer>;
  readonly zxid: Float64Array<ArrayBuffer>;
  /** Numbers of names. A key is what the operation is about, such as its znode. */
  readonly key: Int32Array<ArrayBuffer>;
  readonly server: Int32Array<ArrayBuffer>;
  readonly session: Int32Array<ArrayBuffer>;
};

/**
 * An index into an EventTable whose values are not at hand. It has a *row* for each operation, in the order of
 * the invocations, with its two events and its evidence.
 */
export class OperationIndex {
  count = 0;
  columns: OperationColumns = {
    invocation: new Int32Array(),
    completion: new Int32Array(),
    zxid: new Float64Array(),
    key: new Int32Array(),
    server: new Int32Array(),
    session: new Int32Array(),
  };
  readonly keys: Names<string> = new Names("");
  readonly servers: Names<string> = new Names("");
  readonly sessions: Names<string> = new Names("");

  /** Returns the new row. */
  add({ server = "", session = "" }: Event, position: number, key: string): number {
    const row = this.count++;
    if (row === this.columns.key.length) this.resize(roomAfter(row));
    const { columns } = this;
    columns.invocation[row] = position;
    columns.completion[row] = notCompleted;
    columns.zxid[row] = unknownZxid;
    columns.key[row] = this.keys.idOf(key);
    columns.server[row] = this.servers.idOf(server);
    columns.session[row] = this.sessions.idOf(session);
    return row;
  }

  /** If the completion names no server or session, those of the invocation stay. */
  complete(row: number, { zxid = unknownZxid, server, session }: Event, position: number): void {
    const { columns, servers, sessions } = this;
    columns.completion[row] = position;
    columns.zxid[row] = zxid;
    if (server && server !== servers.all[columns.server[row]!]) columns.server[row] = servers.idOf(server);
    if (session && session !== sessions.all[columns.session[row]!])
      columns.session[row] = sessions.idOf(session);
  }

  protected resize(rows: number): void {
    this.columns = resized(this.columns, rows);
  }
}
