import { createServer, connect, type Server, type Socket } from "node:net";
import {
  type Endpoint,
  writeDetector,
  type WriteKind,
  grantedSession,
  Dialogue,
} from "../../clusters/index.ts";
import type { ServerName } from "../../model/index.ts";

/** A client's connection, and the connection that forwards it to the server. */
type Pair = readonly [client: Socket, server: Socket];

/** A server drops the requests of a connection that has closed, so it gets this long to apply the write. */
const applyingMs = 100;

/**
 * The network of one client. The client connects to one loopback port per server, and its bytes are forwarded to that
 * server. This cuts off one client, without privileges, and leaves the others connected.
 */
export class ClientNetwork {
  readonly #listeners: Server[] = [];
  readonly #ports: number[] = [];
  readonly #pairs = new Set<Pair>();
  /** Called with the id of each session that a server grants. */
  onSession: ((session: string) => void) | undefined;
  #isCut = false;
  #losing: { readonly kind: WriteKind; readonly onLost: () => void } | undefined;

  /** `record` makes the dialogue that records a new connection. */
  static async open(
    endpoints: ReadonlyMap<ServerName, Endpoint>,
    record?: (server: ServerName) => Dialogue,
  ): Promise<ClientNetwork> {
    const network = new ClientNetwork();
    for (const [server, endpoint] of endpoints) {
      const listener = createServer((client) => network.#forward(client, endpoint, record?.(server)));
      network.#listeners.push(listener);
      network.#ports.push(await listen(listener));
    }
    return network;
  }

  get ports(): readonly number[] {
    return this.#ports;
  }

  /** The servers as this client sees them: "127.0.0.1:40001,127.0.0.1:40002". */
  get addresses(): string {
    return this.#ports.map((port) => `127.0.0.1:${port}`).join(",");
  }

  /** From now on no byte passes. Connections stay open, as they do when a cable is pulled. */
  cut(): void {
    this.#isCut = true;
    for (const pair of this.#pairs) for (const socket of pair) socket.pause();
  }

  /** Lets bytes pass again, including those that were held, and notifies each end if the other one has closed. */
  mend(): void {
    this.#isCut = false;
    for (const pair of this.#pairs) {
      if (pair.some(({ destroyed }) => destroyed)) this.#end(pair);
      else for (const socket of pair) socket.resume();
    }
  }

  /** The client's next write of this kind reaches its server, and then the connection ends without the reply. */
  loseNextReply(kind: WriteKind, onLost: () => void): void {
    this.#losing = { kind, onLost };
  }

  /** Cancels that, unless a later call has replaced it. */
  keepReplies(onLost: () => void): void {
    if (this.#losing?.onLost === onLost) this.#losing = undefined;
  }

  async close(): Promise<void> {
    const open = [...this.#pairs].flat().filter(({ closed }) => !closed);
    await Promise.all(
      open.map((socket) => new Promise((resolve) => socket.destroy().once("close", resolve))),
    );
    await Promise.all(this.#listeners.map((listener) => new Promise((resolve) => listener.close(resolve))));
  }

  #forward(client: Socket, { host, port }: Endpoint, dialogue: Dialogue | undefined): void {
    const pair: Pair = [client, connect({ host, port })];
    this.#pairs.add(pair);
    const writesIn = writeDetector();
    pair[1].once("data", (bytes: Buffer) => {
      const session = grantedSession(bytes);
      if (session !== undefined) this.onSession?.(session);
    });
    let isLosing = false;
    client.on("data", (bytes: Buffer) => {
      if (!writesIn(bytes).some((kind) => kind === this.#losing?.kind)) return;
      this.#losing?.onLost();
      this.#losing = undefined;
      isLosing = true;
      setTimeout(() => this.#end(pair), applyingMs);
    });
    for (const [i, from] of pair.entries()) {
      const to = pair[1 - i] as Socket;
      from.setNoDelay(true);
      from.on("data", (bytes) => {
        if (isLosing && to === client) return;
        // A request is in the history before a server has it.
        if (to === client) dialogue?.fromServer(bytes);
        else dialogue?.fromClient(bytes);
        if (!to.write(bytes)) from.pause();
      });
      to.on("drain", () => {
        if (!this.#isCut) from.resume();
      });
      from.on("error", () => from.destroy());
      from.on("close", () => {
        dialogue?.end("the connection was closed");
        if (!this.#isCut) this.#end(pair);
      });
      if (this.#isCut) from.pause();
    }
  }

  #end(pair: Pair): void {
    this.#pairs.delete(pair);
    for (const socket of pair) socket.destroy();
  }
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", resolve);
  });
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("a listener without a port");
  return address.port;
}
