import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import type { Transaction, Zxid } from "../../../model/index.ts";
import type { Packet } from "../../capture/packets.ts";
import { packetOf, pcapOf } from "../../capture/testing/index.ts";
import { BrokenConnection, type Surroundings } from "./connection.ts";
import { type BrokenKind, Defect } from "./defects.ts";
import { BrokenLeader, noChange } from "./leader.ts";
import { BrokenReplica } from "./replica.ts";
import { BrokenSessions } from "./sessions.ts";

export { type BrokenKind, brokenKinds } from "./defects.ts";

const epoch = (number: number): Zxid => number * 2 ** 32;
const nobody = { session: "0x0", xid: 0, identities: [] };
/** The defect wakes after this many, when a workload is under way. */
const healthyTransactions = 80;
const segmentBytesMax = 30_000;

/**
 * Three servers on loopback that speak ZooKeeper's protocol, and have one defect. They record their own
 * traffic. Without a defect they are correct, and have one election.
 */
export class BrokenEnsemble {
  readonly defect: Defect;
  readonly #replicas: readonly BrokenReplica[];
  readonly #sessions: BrokenSessions;
  readonly #listeners: Server[] = [];
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #packets: Packet[] = [];
  readonly #hasDefect: boolean;
  #leader: BrokenLeader;

  constructor(kind?: BrokenKind) {
    this.defect = new Defect(kind);
    this.#hasDefect = kind !== undefined;
    this.#leader = this.#newLeader([], epoch(1));
    this.#replicas = ["s1", "s2", "s3"].map((name) => new BrokenReplica(name, this.#leader, this.defect));
    this.#sessions = new BrokenSessions(this.defect, () => this.#leader);
  }

  /** Returns the value for `--connect`. */
  async start(): Promise<string> {
    for (const replica of this.#replicas) {
      const listener = createServer({ noDelay: true }, (socket) => {
        const around = { replica, sessions: this.#sessions, defect: this.defect, tap: this.#tap(socket) };
        new BrokenConnection(socket, around);
      });
      this.#listeners.push(listener);
      await once(listener.listen(0, "127.0.0.1"), "listening");
    }
    this.#timers.push(setInterval(() => this.#tick(), 100));
    return this.#listeners
      .map((listener) => `127.0.0.1:${(listener.address() as AddressInfo).port}`)
      .join(",");
  }

  /** Returns a capture of all traffic, in the format pcap. */
  stop(): Buffer {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const { watchers } of this.#replicas) for (const watcher of watchers) watcher.hangUp();
    for (const listener of this.#listeners) listener.close();
    return pcapOf(this.#packets);
  }

  #tick(): void {
    this.#sessions.tick();
    if (!this.defect.isAwake && this.#leader.log.length >= healthyTransactions) this.#wake();
  }

  /** The defects of elections act at once. */
  #wake(): void {
    const { defect } = this;
    const { log, zxid } = this.#leader;
    const [s1, s2, s3] = this.#replicas as readonly [BrokenReplica, BrokenReplica, BrokenReplica];
    defect.isAwake = true;
    // A write that no client has heard of may be lost.
    const applied = Math.min(s1.zxid, s2.zxid, s3.zxid);
    const lastWrite = log.findLastIndex(
      ({ header, body }) => body.type === "create" && header.zxid <= applied,
    );
    if (!this.#hasDefect) this.#elect(log, epoch(2));
    if (defect.actsAs("lose-one-write")) this.#elect(log.slice(0, lastWrite), epoch(2));
    if (defect.actsAs("rollback-new-epoch")) this.#elect(log.slice(0, -10), epoch(2));
    if (defect.actsAs("rollback-same-epoch")) this.#elect(log.slice(0, -10), zxid - 10);
    if (defect.actsAs("sequence-reused")) this.#elect(log.map(withLowerCounter), epoch(2));
    if (defect.actsAs("split-same-epoch")) s3.follow(this.#newLeader(log, zxid));
    if (defect.actsAs("split-old-leader")) {
      this.#elect(log, epoch(2), [s1, s2]);
      this.#timers.push(setTimeout(() => s3.follow(this.#leader), 2000));
    }
  }

  #elect(log: readonly Transaction[], zxid: Zxid, members: readonly BrokenReplica[] = this.#replicas): void {
    this.#leader = this.#newLeader(log, zxid);
    // Clients come back only to a server that has a newer zxid than they have seen.
    this.#leader.commit(nobody, noChange);
    for (const replica of members) replica.follow(this.#leader);
  }

  #newLeader(log: readonly Transaction[], zxid: Zxid): BrokenLeader {
    return new BrokenLeader(log, zxid, this.defect, () => {
      for (const replica of this.#replicas) replica.catchUp();
    });
  }

  /** Records the opening of a connection, and returns the function that records the rest. */
  #tap({ remotePort, localPort }: Socket): Surroundings["tap"] {
    const addresses = { client: `127.0.0.1:${remotePort}`, server: `127.0.0.1:${localPort}` };
    // Ports are used again, so each connection needs other sequence numbers.
    const sent = { client: this.#packets.length * 1000, server: this.#packets.length * 1000 };
    const add = (from: "client" | "server", payload: Buffer, flag?: "SYN" | "FIN"): void => {
      const to = from === "client" ? "server" : "client";
      const acknowledged = flag === "SYN" && from === "client" ? undefined : sent[to];
      const ends = { from: addresses[from], to: addresses[to], sequence: sent[from], acknowledged };
      const timeUs = Math.round((performance.timeOrigin + performance.now()) * 1000);
      this.#packets.push(
        packetOf({ ...ends, payload, isSyn: flag === "SYN", isEnd: flag === "FIN" }, timeUs),
      );
      sent[from] += flag === undefined ? payload.length : 1;
    };
    add("client", Buffer.alloc(0), "SYN");
    add("server", Buffer.alloc(0), "SYN");
    return (from, bytes) => {
      if (bytes === undefined) return add(from, Buffer.alloc(0), "FIN");
      for (let at = 0; at < bytes.length; at += segmentBytesMax)
        add(from, bytes.subarray(at, at + segmentBytesMax));
    };
  }
}

function withLowerCounter({ header, body }: Transaction): Transaction {
  if (body.type !== "create" || body.parentCversion <= 3) return { header, body };
  return { header, body: { ...body, parentCversion: body.parentCversion - 2 } };
}
