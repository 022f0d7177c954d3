import { createServer, connect, type Server, type Socket } from "node:net";
import type { ConnectionDecoder } from "../../clusters/capture/index.ts";
import type { Endpoint, SessionCredentials } from "../../clusters/cluster.ts";
import {
  type ClientPacket,
  PacketSplitter,
  type Piece,
  grantedSession,
  isWriteRequest,
  xidOf,
} from "../../clusters/protocol/index.ts";
import type { ServerName } from "../../model/index.ts";

type Side = "client" | "server";
const sides = ["client", "server"] as const;

const oppositeOf = { client: "server", server: "client" } as const;

/** A client's connection, and the connection that forwards it to the server. */
interface Link {
  readonly client: Socket;
  readonly server: Socket;
  /** Both are absent for other protocols than ZooKeeper's. */
  readonly decoder: ConnectionDecoder | undefined;
  readonly splitter: PacketSplitter | undefined;
  /** By sender: a delayed packet, and all that came after it. */
  readonly heldPackets: { readonly [from in Side]: Piece[] };
  /** "new" until the server has answered the handshake. */
  state: "new" | "in session" | "without session";
  /** The requests that its server has not answered yet. Our own are those of `catchUp`. */
  readonly sent: { readonly xid: number; readonly isOwn: boolean }[];
}

/**
 * What happens to a packet. TCP loses one only together with its connection. A delay lasts until `resume`.
 *
 * With "lag", a write loses its connection, and the client's next server has not applied it yet: reads miss
 * it until the client writes or syncs. We get that effect from any ensemble by sending the write only then.
 */
export type PacketAction = "pass" | "lose" | "delay" | "lag";

/**
 * The network of one client. The client connects to one loopback port per server, and its bytes are forwarded
 * to that server. This cuts off one client, without privileges, and leaves the others connected.
 *
 * There are three kinds of faults. `cut` stalls all bytes until `heal`. `disconnect` closes and refuses
 * connections until `resume`. An interceptor loses a single packet, or delays it until `resume`.
 */
export class ClientNetwork {
  readonly #listeners: Server[] = [];
  readonly #ports: number[] = [];
  readonly #links = new Set<Link>();
  /** Called with the id of each session that a server grants. */
  onSession: ((session: string) => void) | undefined;
  /** Each interceptor can lose or delay any packet of a recorded connection. */
  readonly interceptors: Set<(packet: ClientPacket) => PacketAction> = new Set();
  /** Of the session that was granted last. */
  credentials: SessionCredentials | undefined;
  /** Called whenever a server's bytes reach the client. */
  onHeard: (() => void) | undefined;
  /** Called when a connection ends or is refused, unless the client has ended it. */
  onBroken: (() => void) | undefined;
  #laggingWrite: Buffer | undefined;
  #isCut = false;
  #isRefusing = false;

  /** `record` creates the decoder that records a new connection. */
  static async open(
    endpoints: ReadonlyMap<ServerName, Endpoint>,
    record?: (server: ServerName) => ConnectionDecoder,
  ): Promise<ClientNetwork> {
    const network = new ClientNetwork();
    for (const [server, endpoint] of endpoints) {
      const listener = createServer((client) => network.#accept(client, endpoint, record?.(server)));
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

  get isConnected(): boolean {
    return [...this.#links].some(({ state }) => state === "in session");
  }

  /** True if the client has lost its connection, or waits for a reply. */
  get isWaiting(): boolean {
    // A client that has never had a session has not lost anything.
    if (this.credentials === undefined) return false;
    return !this.isConnected || [...this.#links].some(({ splitter }) => splitter?.awaitsReply);
  }

  get isRefusing(): boolean {
    return this.#isRefusing;
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  get hasActiveFault(): boolean {
    return this.#isCut || this.#isRefusing || [...this.#links].some(hasDelayedPacket);
  }

  /** From now on no byte passes. Connections stay open, as they do when a cable is pulled. */
  cut(): void {
    this.#isCut = true;
    for (const { client, server } of this.#links) {
      client.pause();
      server.pause();
    }
  }

  /**
   * Lets bytes pass again, including those that were held, and notifies each end if the other one has closed.
   */
  heal(): void {
    this.#isCut = false;
    for (const link of this.#links) {
      if (link.client.destroyed || link.server.destroyed) {
        this.#end(link);
      } else {
        link.client.resume();
        link.server.resume();
      }
    }
  }

  /** Closes the client's connections, and each new one until `resume`. */
  disconnect(): void {
    this.#isRefusing = true;
    for (const link of this.#links) this.#end(link);
  }

  /** Accepts connections again, and delivers what was delayed. */
  resume(): void {
    this.#isRefusing = false;
    for (const link of this.#links) {
      for (const from of sides) {
        const [delayed, ...laterPieces] = link.heldPackets[from].splice(0);
        // The interceptors have seen the delayed packet, but not those that queued behind it.
        if (delayed !== undefined) this.#deliver(link, from, delayed);
        for (const piece of laterPieces) this.#route(link, from, piece);
      }
    }
  }

  /** Ends a "lag". If the client has no connection now, its write is lost. */
  catchUp(): void {
    const write = this.#laggingWrite;
    this.#laggingWrite = undefined;
    const link = [...this.#links].findLast(({ state }) => state === "in session");
    if (write === undefined || link === undefined) return;
    link.sent.push({ xid: xidOf(write), isOwn: true });
    link.server.write(write);
  }

  async close(): Promise<void> {
    this.disconnect();
    await Promise.all(this.#listeners.map((listener) => new Promise((resolve) => listener.close(resolve))));
  }

  #accept(client: Socket, { host, port }: Endpoint, decoder: ConnectionDecoder | undefined): void {
    if (this.#isRefusing) {
      this.onBroken?.();
      client.destroy();
      return;
    }

    const server = connect({ host, port });
    const splitter = decoder && new PacketSplitter();
    const link: Link = {
      client,
      server,
      decoder,
      splitter,
      heldPackets: { client: [], server: [] },
      state: "new",
      sent: [],
    };
    this.#links.add(link);
    for (const side of sides) this.#forwardFrom(link, side);
  }

  /** Sets up one direction of a link. */
  #forwardFrom(link: Link, side: Side): void {
    const { decoder, splitter } = link;
    const from = link[side];
    const to = link[oppositeOf[side]];
    from.setNoDelay(true);
    from.on("data", (bytes: Buffer) => {
      // A request is recorded before it is forwarded, so that the history has it before any server does.
      if (side === "client") decoder?.fromClient(bytes);
      const pieces = splitter?.split(side, bytes) ?? [{ bytes }];
      for (const piece of pieces)
        if (side === "client" || !takeOwnReply(link, piece)) this.#route(link, side, piece);
    });
    // `#deliver` pauses the sender when the receiver's buffer is full.
    to.on("drain", () => {
      if (!this.#isCut) from.resume();
    });
    from.on("error", () => from.destroy());
    from.on("close", () => {
      // During a cut, the other end learns of the close only in `heal`.
      if (this.#isCut) decoder?.end(closed);
      else this.#end(link, side);
    });
    if (this.#isCut) from.pause();
  }

  /**
   * Asks every interceptor about a packet; a loss wins over a delay. As in TCP, none overtakes a delayed one.
   */
  #route(link: Link, from: Side, piece: Piece): void {
    // An earlier packet of the same batch may have been lost, which has closed the link.
    if (!this.#links.has(link)) return;
    if (link.heldPackets[from].length > 0) {
      link.heldPackets[from].push(piece);
      return;
    }

    const actions = [...this.interceptors].map((intercept) => piece.packet && intercept(piece.packet));
    if (actions.includes("lag")) this.#laggingWrite = piece.bytes;
    if (actions.includes("lose") || actions.includes("lag")) this.#end(link);
    else if (actions.includes("delay")) link.heldPackets[from].push(piece);
    else this.#deliver(link, from, piece);
  }

  #deliver(link: Link, from: Side, { bytes, packet }: Piece): void {
    if (packet?.kind === "request") {
      if (packet.op === "sync" || isWriteRequest(packet.op)) this.catchUp();
      link.sent.push({ xid: xidOf(bytes), isOwn: false });
    }
    if (from === "server") {
      this.onHeard?.();
      if (link.state === "new") this.#readHandshakeReply(link, bytes);
      // A reply is recorded only when it is delivered, so the history never has one that the client missed.
      link.decoder?.fromServer(bytes);
    }
    const hasRoom = link[oppositeOf[from]].write(bytes);
    if (!hasRoom) link[from].pause();
  }

  #readHandshakeReply(link: Link, bytes: Buffer): void {
    const granted = grantedSession(bytes);
    link.state = granted === undefined ? "without session" : "in session";
    if (granted === undefined) return;
    if (granted.session !== this.credentials?.session) this.#laggingWrite = undefined;
    this.credentials = granted;
    this.onSession?.(granted.session);
  }

  #end(link: Link, closedBy?: Side): void {
    const isWanted = closedBy === "client" || link.splitter?.isClosing === true;
    if (this.#links.delete(link) && !isWanted) this.onBroken?.();
    link.decoder?.end(closed);
    for (const side of sides) link[side].destroy();
  }
}

const closed = "the connection was closed";

/** Notes a server's frame, and returns true if it answers a request of `catchUp`. */
function takeOwnReply({ sent }: Link, { bytes }: Piece): boolean {
  // A client may reuse an xid after it reconnects. Replies come in order, so take the oldest match.
  const position = sent.findIndex(({ xid }) => xid === xidOf(bytes));
  return position >= 0 && sent.splice(position, 1)[0]!.isOwn;
}

function hasDelayedPacket({ heldPackets }: Link): boolean {
  return heldPackets.client.length > 0 || heldPackets.server.length > 0;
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
