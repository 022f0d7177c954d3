import type { Zxid } from "../../model/zxid.ts";
import type { PacketFate } from "./layers.ts";

/** What became of a byte of TCP payload. README.md explains each. */
export type ByteFate =
  | "decoded"
  | "repeated"
  | "in four-letter words"
  | "in incomplete exchanges"
  | "shortened or damaged"
  | "of other servers"
  | "encrypted"
  | "not understood";

const examplesMax = 3;
const refusalsMax = 1000;

/** The bytes of some connections. */
export class ByteTally {
  readonly bytes: Map<ByteFate, number> = new Map();
  /** The number of connections that were not decoded, and the names of the first few. */
  undecodedConnections = 0;
  undecodedExamples: readonly string[] = [];

  count(fate: ByteFate, bytes: number): void {
    if (bytes > 0) this.bytes.set(fate, (this.bytes.get(fate) ?? 0) + bytes);
  }

  add(other: ByteTally): void {
    for (const [fate, bytes] of other.bytes) this.count(fate, bytes);
    this.undecodedConnections += other.undecodedConnections;
    this.undecodedExamples = [...this.undecodedExamples, ...other.undecodedExamples].slice(0, examplesMax);
  }
}

/** A handshake without a reply. */
export interface Refusal {
  readonly session: string;
  readonly server: string;
  /** The newest zxid that the client has seen, as its handshake says. */
  readonly lastZxidSeen: Zxid;
}

/** A refusal of a client that has seen a newer zxid than that of the server's last reply. */
type ClientAhead = Refusal & { readonly serverZxid: Zxid };

/**
 * Finds out why handshakes were refused. A server refuses a client that has seen a newer zxid than its own.
 * But a server that is not serving refuses everybody, so only a later reply shows that it did serve.
 *
 * `count` orders replies and refusals: a reply came after refusal number 3 if at least 3 came before it.
 */
class RefusalTracker {
  /** The number of refusals so far, by all servers. */
  count = 0;
  /** By server. */
  readonly #lastReplies = new Map<string, { readonly zxid: Zxid; readonly refusalsBefore: number }>();
  /** The first refusal for each server and zxid. `number` is its place among all refusals, from 1. */
  readonly #refusals = new Map<string, { readonly refusal: Refusal; readonly number: number }>();

  addReply(server: string, zxid: Zxid): void {
    this.#lastReplies.set(server, { zxid, refusalsBefore: this.count });
  }

  addRefusal(refusal: Refusal): void {
    const number = ++this.count;
    const key = `${refusal.server} ${refusal.lastZxidSeen}`;
    if (!this.#refusals.has(key)) this.#refusals.set(key, { refusal, number });
    // A Map keeps the order of insertion, so this drops the oldest refusal.
    if (this.#refusals.size > refusalsMax) this.#refusals.delete(this.#refusals.keys().next().value!);
  }

  clientsAhead(): readonly ClientAhead[] {
    const ahead: ClientAhead[] = [];
    for (const { refusal, number } of this.#refusals.values()) {
      const reply = this.#lastReplies.get(refusal.server);
      const servedLater = reply !== undefined && reply.refusalsBefore >= number;
      if (servedLater && reply.zxid < refusal.lastZxidSeen)
        ahead.push({ ...refusal, serverZxid: reply.zxid });
    }
    return ahead;
  }
}

/**
 * What captures have besides their history: the fate of each byte at a server's port, and the refused
 * clients.
 */
export class TrafficAccount {
  /** Has other ports too, because a port may turn out to be a server's after its first connections. */
  readonly #byPort = new Map<string, ByteTally>();
  /** At first, the customary clientPort and secureClientPort. */
  readonly #serverPorts = new Set(["2181", "2281"]);
  readonly #refusals = new RefusalTracker();

  /** The captured bytes of the packets that gave no TCP segment. */
  readonly otherPackets: Map<PacketFate, number> = new Map();

  addOtherPacket(fate: PacketFate, bytes: number): void {
    this.otherPackets.set(fate, (this.otherPackets.get(fate) ?? 0) + bytes);
  }

  /** Notes that a ZooKeeper server listens at this address. */
  addServer(address: string): void {
    this.#serverPorts.add(portOf(address));
  }

  /** Adds a connection that has ended. */
  addConnection(ends: readonly string[], tally: ByteTally): void {
    const ports = ends.map(portOf);
    const known = ports.find((port) => this.#serverPorts.has(port));
    // If neither port is known as a server's yet, the bytes are booked under both. `total` later counts only
    // the ports that have turned out to be servers'.
    for (const port of known === undefined ? new Set(ports) : [known]) {
      if (!this.#byPort.has(port)) this.#byPort.set(port, new ByteTally());
      this.#byPort.get(port)!.add(tally);
    }
  }

  addReply(server: string, zxid: Zxid): void {
    this.#refusals.addReply(server, zxid);
  }

  addRefusal(refusal: Refusal): void {
    this.#refusals.addRefusal(refusal);
  }

  get unansweredHandshakes(): number {
    return this.#refusals.count;
  }

  /** The refusals by servers that continued to serve, and never reached what the client had seen. */
  get clientsAhead(): readonly ClientAhead[] {
    return this.#refusals.clientsAhead();
  }

  /** Notes on traffic at other ports that may be ZooKeeper's. */
  get warnings(): readonly string[] {
    const hasTls = [...this.#byPort].some(
      ([port, { bytes }]) => !this.#serverPorts.has(port) && bytes.has("encrypted"),
    );
    return hasTls ? ["connections that are encrypted with TLS were left out"] : [];
  }

  /** The bytes that may have requests or responses in them, and were not decoded. */
  get unreadBytes(): number {
    const { bytes } = this.total;
    let unread = (bytes.get("shortened or damaged") ?? 0) + (bytes.get("in incomplete exchanges") ?? 0);
    for (const [fate, count] of this.otherPackets) if (fate !== "of other protocols") unread += count;
    return unread;
  }

  /** The bytes at the servers' ports. */
  get total(): ByteTally {
    const total = new ByteTally();
    for (const [port, tally] of this.#byPort) if (this.#serverPorts.has(port)) total.add(tally);
    return total;
  }
}

const portOf = (address: string): string => address.slice(address.lastIndexOf(":") + 1);
