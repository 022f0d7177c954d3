import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import type { ServerName } from "../../model/server-names.ts";
import { znodeCompletion, znodeInvocation, type EventDraft } from "../../model/sequential/znodes/index.ts";
import { ConnectionDecoder, Recording } from "../capture/index.ts";
import type { Endpoint, ClusterParts, PartName } from "../cluster-parts.ts";
import { EmbeddedCluster, type ServerVariant, type Timing } from "../embedded/index.ts";
import type { EmbeddedServer } from "../embedded/server.ts";
import type { VirtualClock } from "../embedded/virtual-clock.ts";
import { ClientSocket } from "./client-socket.ts";
import { respondToWord, isWord, wordBytes } from "./four-letter-responses.ts";

export interface ServingOptions {
  readonly seed: number;
  /** 3 by default. */
  readonly servers?: number | undefined;
  readonly observers?: number | undefined;
  readonly variant?: ServerVariant;
  /** The first server's port; the other servers use the following ports. 0 picks free ports. */
  readonly port: number;
  /** Receives the history of all clients. */
  readonly record?: ((event: EventDraft) => void) | undefined;
}

/** A client in another program. */
export interface ServedClient {
  readonly server: ServerName;
  /** Where it connects from. */
  readonly address: string;
  /** "" until it has one. */
  readonly session: string;
  /** Hangs up. The session stays, and the client can come back. */
  disconnect(): void;
  /** The server applies its next write, and hangs up instead of answering. */
  loseNextReply(): void;
}

/**
 * Only faults cause delays. Servers give up on each other after 800 ms. Sessions may be as short as 400 ms,
 * so that tests need not wait.
 */
const timing: Partial<Timing> = {
  bootMs: 10,
  finalizeWaitMs: 20,
  serverLatencyUs: [5, 20],
  fsyncUs: [5, 20],
  slowShare: 0,
};

/**
 * An embedded ensemble in real time, whose servers also listen on the loopback interface and serve
 * ZooKeeper's client protocol there.
 */
export class ServedCluster extends EmbeddedCluster {
  readonly #port: number;
  readonly #sockets = new Set<Socket>();
  readonly #listeners: Server[] = [];
  readonly #acceptors: readonly ClientAcceptor[];
  readonly #recording: Recording | undefined;

  constructor({ port, record, ...options }: ServingOptions) {
    super({ ...options, timing, epochMs: Date.now() });
    this.#port = port;
    const { servers, clock } = this.ensemble;
    this.#recording = record && new Recording({ record, isEmbedded: true });
    this.#acceptors = servers.map((server) => new ClientAcceptor(server, clock, this.#recording));
  }

  /**
   * Also records a closeSession of this session, by a new process and with an unknown outcome. Without that
   * operation in the history, the checkers would blame the servers for ending the session too early.
   */
  override expireSession(session: string): void {
    super.expireSession(session);
    if (this.#recording === undefined) return;
    const { record } = this.#recording.options;
    const process = this.#recording.takeProcess();
    const request = { op: "closeSession" } as const;
    record({ ...znodeInvocation(process, request), session });
    record(
      znodeCompletion(
        process,
        request,
        { outcome: "unknown", reason: "a fault expired the session", xid: 0 },
        { session, server: this.servers[0]! },
      ),
    );
  }

  /** Throws the error of `listen` if a port cannot be used. */
  override async start(): Promise<void> {
    try {
      for (const [i, acceptor] of this.#acceptors.entries()) {
        const listener = createServer({ noDelay: true }, (socket) => {
          this.#sockets.add(socket);
          socket.on("close", () => this.#sockets.delete(socket));
          acceptor.accept(socket);
        });
        await listen(listener, this.#port === 0 ? 0 : this.#port + i);
        this.#listeners.push(listener);
      }
      await super.start();
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.ensemble.clock.followRealTime();
  }

  /** In the order of the servers. */
  get ports(): readonly number[] {
    return this.#listeners.map((listener) => (listener.address() as AddressInfo).port);
  }

  /** What a client connects to: "127.0.0.1:2181,127.0.0.1:2182". */
  get addresses(): string {
    return this.ports.map((port) => `127.0.0.1:${port}`).join(",");
  }

  /** The clients that are connected now. */
  clients(): readonly ServedClient[] {
    return this.#acceptors.flatMap((acceptor) => acceptor.clients);
  }

  override has<Name extends PartName>(part: Name): this is ClusterParts[Name] {
    return part === "ports" || super.has(part);
  }

  endpoints(): ReadonlyMap<ServerName, Endpoint> {
    return new Map(this.ports.map((port, i) => [this.servers[i]!, { host: "127.0.0.1", port }]));
  }

  override async stop(): Promise<void> {
    this.ensemble.clock.stopFollowing();
    await super.stop();
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(
      this.#listeners.splice(0).map((listener) => new Promise((resolve) => listener.close(resolve))),
    );
  }
}

async function listen(listener: Server, port: number): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    listener.once("error", reject);
    listener.listen(port, "127.0.0.1", () => {
      listener.off("error", reject);
      resolve();
    });
  });
}

/** The clients of one server. */
class ClientAcceptor {
  readonly #server: EmbeddedServer;
  readonly #clock: VirtualClock;
  readonly #clients = new Set<ClientSocket>();
  readonly #recording: Recording | undefined;

  constructor(server: EmbeddedServer, clock: VirtualClock, recording: Recording | undefined) {
    this.#recording = recording;
    this.#server = server;
    this.#clock = clock;
  }

  get clients(): readonly ServedClient[] {
    return [...this.#clients].map((client) => ({
      server: this.#server.name,
      address: client.address,
      session: client.session,
      disconnect: () => client.end(),
      loseNextReply: () => client.loseNextReply(),
    }));
  }

  accept(socket: Socket): void {
    socket.on("error", () => socket.destroy());
    // The process is not running, so its system refuses the connection.
    if (!this.#server.listens) {
      socket.resetAndDestroy();
      return;
    }
    const decoder =
      this.#recording &&
      new ConnectionDecoder(this.#recording, "a client", this.#server.name).expectHandshake();
    const client = new ClientSocket(socket, this.#server, this.#clock, decoder);
    this.#clients.add(client);
    socket.on("close", () => {
      this.#clients.delete(client);
      client.end();
    });
    // The first four bytes show whether a client wants a session or the response to a four-letter word.
    onFirstBytes(socket, wordBytes, (firstBytes) => {
      socket.on("data", (chunk: Buffer) => client.receive(chunk));
      const word = firstBytes.toString("latin1", 0, wordBytes);
      if (isWord(word)) this.#answerWord(word, socket);
      else client.receive(firstBytes);
    });
  }

  #answerWord(word: string, socket: Socket): void {
    const context = { server: this.#server, port: socket.localPort ?? 0, clients: this.#clients };
    // The response is an event of the server's process, so that a paused server answers nobody.
    this.#clock.schedule(0, { fire: () => socket.end(respondToWord(word, context)) }, this.#server.host);
  }
}

/** Calls `use` once, with all bytes so far, when the socket has delivered at least `bytesMin` of them. */
function onFirstBytes(socket: Socket, bytesMin: number, use: (bytes: Buffer) => void): void {
  let bytes: Buffer = Buffer.alloc(0);
  const collect = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length < bytesMin) return;
    socket.off("data", collect);
    use(bytes);
  };
  socket.on("data", collect);
}
