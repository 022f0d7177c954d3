import type { Zxid } from "../../model/zxid.ts";
import { RecentMap } from "./recent-map.ts";

/*
 * A capture at a proxy has each message twice, on two connections with their own addresses and sequence
 * numbers. They are the proxy's *legs*:
 *
 *     client              proxy              server
 *       |--- request ------>|                  |
 *       |                   |--- request ----->|
 *       |                   |<---- reply ------|
 *       |<---- reply -------|                  |
 *            second leg          first leg
 *
 * The first leg is the one that is answered first. It is recorded, and the second leg is dropped. Only
 * handshakes and writes reveal a second leg, because two clients may send the same reads.
 */

/** A connection counts as a first leg until it repeats another one. So does a connection without a proxy. */
export type ProxyLeg = "first" | "second";

/** How a handshake has ended. */
export interface HandshakeOutcome {
  readonly kind: "accepted" | "expired" | "refused";
  /** The session that the server has granted, or else the one that the client has asked for. */
  readonly session: string;
}

/** An acknowledged write on one connection. */
interface SeenWrite {
  readonly connection: number;
  /** Undefined if the capture lacks the handshake. */
  readonly session: string | undefined;
  readonly xid: number;
  /** Its operation and path. */
  readonly request: string;
}

const writesMax = 5000;

/** Remembers recent handshakes and writes, to recognise a connection that repeats them. */
export class ProxyLegs {
  /** For each outcome of a handshake: the highest number of a connection that has had it. */
  readonly #handshakes = new RecentMap<string, number>();
  /** For each zxid: the first write that was acknowledged with it. */
  readonly #writes = new RecentMap<Zxid, SeenWrite>(writesMax);
  #connectionCount = 0;

  /** Returns a number for a connection. Call it at the first message, so that the numbers have that order. */
  addConnection(): number {
    return ++this.#connectionCount;
  }

  /**
   * Records a handshake that has just ended, and returns which leg its connection is. A second leg sends its
   * handshake before the first leg does, and is answered after it. A client that merely reconnects has the
   * same outcome twice as well, but in the order of its connections.
   */
  addHandshake(connection: number, { kind, session }: HandshakeOutcome): ProxyLeg {
    const key = `${kind} ${session}`;
    const answeredBefore = this.#handshakes.get(key);
    if (answeredBefore !== undefined && answeredBefore > connection) return "second";
    this.#handshakes.set(key, connection);
    return "first";
  }

  /** Records a write that has just been acknowledged, and returns which leg its connection is. */
  addWrite(zxid: Zxid, write: SeenWrite): ProxyLeg {
    const earlier = this.#writes.get(zxid);
    if (earlier === undefined) {
      this.#writes.set(zxid, write);
      return "first";
    }
    return isCopy(write, earlier) ? "second" : "first";
  }
}

/** True if two writes with the same zxid are one request on two connections. */
function isCopy(write: SeenWrite, earlier: SeenWrite): boolean {
  if (write.connection === earlier.connection) return false;
  const areSessionsKnown = write.session !== undefined && earlier.session !== undefined;
  if (areSessionsKnown && write.session !== earlier.session) return false;
  return write.xid === earlier.xid && write.request === earlier.request;
}
