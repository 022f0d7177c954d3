import { randomBytes, randomInt, timingSafeEqual } from "node:crypto";
import { type Server, type Socket, createServer } from "node:net";
import type { Duplex } from "node:stream";
import { OperationError } from "../../model/index.ts";
import { type Conduct, type Id, closed, unexpected } from "../../model/peers/index.ts";
import type { Jvm } from "./jvm.ts";
import type { Machine } from "./machine.ts";

export type PortKind = "quorum" | "election";

const peersMax = 5;
/** Below the ports that systems give to outgoing connections, which could take the tested server's. */
const ports = { from: 12_000, blocks: 1000, inBlock: 16 };
const unreadBytesMax = 1024 * 1024;

/** The length of the message with which these bytes begin; undefined if it is not complete. */
export type Splitter = (bytes: Buffer) => number | undefined;

/** For messages that begin with their length. */
export const framed: Splitter = (bytes) =>
  bytes.length >= 4 && bytes.length >= 4 + bytes.readUInt32BE(0) ? 4 + bytes.readUInt32BE(0) : undefined;

/** A connection with the tested server. */
export class Wire {
  readonly socket: Duplex;
  unread: Buffer = Buffer.alloc(0);
  isClosed: boolean = false;
  readonly #jvm: Jvm;

  constructor(socket: Duplex, jvm: Jvm) {
    this.socket = socket;
    this.#jvm = jvm;
    const close = (): void => {
      this.isClosed = true;
      jvm.wake();
    };
    socket.on("end", close).on("close", close).on("error", close);
    socket.on("data", (chunk: Buffer) => {
      this.unread = this.unread.length === 0 ? chunk : Buffer.concat([this.unread, chunk]);
      if (this.unread.length > unreadBytesMax) socket.destroy();
      jvm.wake();
    });
  }

  /** The next message, or null if the server has closed its end. */
  async next(what: Conduct, split: Splitter): Promise<Buffer | null> {
    const length = await this.#jvm.until(what, () => split(this.unread) ?? (this.isClosed && 0));
    if (length === 0) {
      // A server may hang up because of a disk error that it has only just reported.
      if (this.#jvm.survivesFault) await this.#jvm.tell("nothing");
      this.#jvm.requireNoFault();
      return null;
    }
    const message = this.unread.subarray(0, length);
    this.unread = this.unread.subarray(length);
    return message;
  }

  /** Throws Deviation if the server has closed its end. */
  async required(what: Conduct, split: Splitter): Promise<Buffer> {
    const message = await this.next(what, split);
    if (message === null) throw unexpected(closed, what);
    return message;
  }
}

/** The peers' ports, on which we listen, and those of the tested server. */
export class Network {
  /** The tested server's JVM writes this first on each connection to a peer (`tokenRule`), and nobody else knows it. */
  readonly token: string = randomBytes(16).toString("hex");
  readonly #first: number;
  readonly #listeners: Server[] = [];
  readonly #sockets = new Set<Duplex>();
  #accepted: { readonly port: number; readonly socket: Duplex }[] = [];
  #jvm: Jvm | undefined;
  /** The name of the running server's folder, which follows the token. */
  #start = "";

  /** Takes a free block of ports. Throws OperationError. */
  static async open(): Promise<Network> {
    let cause: unknown;
    for (let tries = 0; tries < 50; tries++) {
      const network = new Network(ports.from + ports.inBlock * randomInt(ports.blocks));
      try {
        for (let port = network.#first; port <= network.testedPort("client"); port++)
          await network.#listen(port);
        for (const listener of network.#listeners.splice(2 * peersMax)) listener.close();
        return network;
      } catch (error) {
        cause = error;
        network.close();
      }
    }
    throw new OperationError(
      "port-in-use",
      "found no free ports on 127.0.0.1",
      "is the loopback interface up?",
      cause,
    );
  }

  private constructor(first: number) {
    this.#first = first;
  }

  #listen(port: number): Promise<void> {
    const listener = createServer({ noDelay: true }, (socket) => {
      this.#track(socket).once("data", (bytes: Buffer) => this.#admit(port, socket, bytes));
    });
    this.#listeners.push(listener);
    return new Promise((resolve, reject) => listener.on("error", reject).listen(port, "127.0.0.1", resolve));
  }

  /** The token is one small write, so it arrives whole. A stranger who stays silent goes with the next `reset`. */
  #admit(port: number, socket: Socket, first: Buffer): void {
    const token = Buffer.from(`${this.token}${this.#start};`);
    if (first.length < token.length || !timingSafeEqual(first.subarray(0, token.length), token))
      return void socket.destroy();
    socket.pause().unshift(first.subarray(token.length));
    this.#accepted.push({ port, socket });
    this.#jvm?.wake();
  }

  #track(socket: Duplex): Duplex {
    this.#sockets.add(socket);
    return socket.on("error", () => {}).on("close", () => this.#sockets.delete(socket));
  }

  get peerPorts(): readonly number[] {
    return Array.from({ length: 2 * peersMax }, (_, offset) => this.#first + offset);
  }

  peerPort(kind: PortKind, peer: Id): number {
    return this.#first + 2 * (peer - 1) + (kind === "quorum" ? 0 : 1);
  }

  testedPort(kind: PortKind | "client"): number {
    return this.#first + 2 * peersMax + ["quorum", "election", "client"].indexOf(kind);
  }

  /**
   * Closes all connections. The next ones are with this start of a server in this JVM. An earlier start may still be
   * dialling, and its connection would be taken for the new one's.
   */
  reset(jvm?: Jvm, start: string = ""): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#accepted = [];
    this.#jvm = jvm;
    this.#start = start;
  }

  async accept(kind: PortKind, peer: Id): Promise<Wire> {
    const port = this.peerPort(kind, peer);
    const found = await this.#jvm!.until({ kind: "connection", port: kind, peer }, () =>
      this.#accepted.find((each) => each.port === port),
    );
    this.#accepted = this.#accepted.filter((each) => each !== found);
    return new Wire(found.socket.resume(), this.#jvm!);
  }

  dial(machine: Machine, kind: PortKind | "client"): Promise<Wire> {
    const jvm = this.#jvm!;
    const attempt = (): Promise<Wire | false> =>
      new Promise((resolve) => {
        const socket = this.#track(machine.dial(this.testedPort(kind)));
        socket.on("connect", () => resolve(new Wire(socket, jvm))).on("close", () => resolve(false));
      });
    return jvm.retry({ kind: "port", port: kind }, attempt);
  }

  close(): void {
    this.reset();
    for (const listener of this.#listeners) listener.close();
  }
}
