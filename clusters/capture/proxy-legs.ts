import type { Zxid } from "../../model/zxid.ts";
import { RecentMap } from "./recent-map.ts";

/** An acknowledged write on one connection. */
interface SeenWrite {
  readonly connection: number;
  /** Undefined if the capture lacks the handshake. */
  readonly session: string | undefined;
  readonly xid: number;
  /** Its operation and path. */
  readonly request: string;
}

/**
 * Recognises the connection on the other side of a proxy, which has its own addresses and sequence numbers.
 * The leg that is answered first is nearer to the server, and counts. Reads prove nothing, because two
 * clients may send the same ones.
 */
export class ProxyLegs {
  readonly #handshakes = new RecentMap<string, number>();
  readonly #writes = new RecentMap<Zxid, SeenWrite>(5000);
  #connections = 0;

  /** Numbers connections in the order of their first messages. */
  nextConnection(): number {
    return ++this.#connections;
  }

  /** True if a handshake for this session was sent later and answered earlier. */
  repeatsHandshake(connection: number, session: string): boolean {
    if ((this.#handshakes.get(session) ?? 0) > connection) return true;
    this.#handshakes.set(session, connection);
    return false;
  }

  /** True if another connection had this write, with the same xid and zxid and no other session. */
  repeatsWrite(zxid: Zxid, write: SeenWrite): boolean {
    const first = this.#writes.get(zxid);
    if (first === undefined) this.#writes.set(zxid, write);
    if (first === undefined || first.connection === write.connection) return false;
    const maySessionMatch = !first.session || !write.session || first.session === write.session;
    return maySessionMatch && first.xid === write.xid && first.request === write.request;
  }
}
