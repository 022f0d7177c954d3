import { createServer, connect, isIPv6, type Server, type Socket } from "node:net";
import type { ConnectionDecoder } from "../../../clusters/capture/index.ts";
import type { SessionCredentials } from "../../../clusters/cluster.ts";
import type { Endpoint } from "../../../clusters/cluster-parts.ts";
import {
  type ClientPacket,
  PacketSplitter,
  type Piece,
  grantedSession,
  isWriteRequest,
  withTls,
  xidOf,
} from "../../../clusters/protocol/index.ts";
import type { ServerName } from "../../../model/index.ts";
import { isLoopback, unusablePort } from "../../io/terminal/ports.ts";
import { Admission } from "./admission.ts";

type Side = "client" | "server";
const sides = ["client", "server"] as const;

const oppositeOf = { client: "server", server: "client" } as const;

/** Gets the bytes of one connection. */
export type ConnectionRecorder = Pick<ConnectionDecoder, "fromClient" | "fromServer" | "end">;

export interface NetworkOptions {
  /** Where to listen, for each server in turn. By default, on free ports of the loopback. */
  readonly listen?: readonly Endpoint[] | undefined;
  /**
   * True if no fault will hit a single packet. Bytes then pass as they come, and so does the end of a client's
   * stream.
   */
  readonly isTransparent?: boolean;
  /** Tells the user at once why a connection was refused. */
  readonly note?: ((line: string) => void) | undefined;
}

/** A client's connection, and the connection that forwards it to the server. */
interface Link {
  readonly client: Socket;
  readonly server: Socket;
  /** Absent for other protocols than ZooKeeper's, and once the connection's end is recorded. */
  decoder: ConnectionRecorder | undefined;
  /** Absent if no fault can affect a single packet. */
  readonly splitter: PacketSplitter | undefined;
  /** By sender: a delayed packet, and all that came after it. */
  readonly heldPackets: { readonly [from in Side]: Piece[] };
  /** "new" until the server has answered the handshake. */
  state: "new" | "in session" | "without session";
  credentials?: SessionCredentials;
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
 * to that server, with TLS if it needs that. This cuts off one client, without privileges, and leaves the
 * others connected. A loopback port that adds TLS keys serves only whom `Admission` lets in.
 *
 * There are three kinds of faults. `cut` stalls all bytes until `heal`. `disconnect` closes and refuses
 * connections until `resume`. An interceptor loses a single packet, or delays it until `resume`.
 */
export class ClientNetwork {
  readonly #listeners: Server[] = [];
  readonly #addresses: Endpoint[] = [];
  readonly #isTransparent: boolean;
  readonly admission: Admission;
  /** Sockets whose link has ended, while they send their last bytes. */
  readonly #draining = new Set<Socket>();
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

  private constructor(isTransparent: boolean, admission: Admission) {
    this.admission = admission;
    this.#isTransparent = isTransparent;
  }

  /** `record` makes the recorder of a new connection. Throws OperationError if it cannot listen. */
  static async open(
    endpoints: ReadonlyMap<ServerName, Endpoint>,
    record?: (server: ServerName) => ConnectionRecorder,
    { listen: wanted, isTransparent = false, note }: NetworkOptions = {},
  ): Promise<ClientNetwork> {
    const network = new ClientNetwork(isTransparent, new Admission(note));
    for (const [position, [server, endpoint]] of [...endpoints].entries()) {
      const { host, port } = wanted?.[position] ?? { host: "127.0.0.1", port: 0 };
      // Any other address is the user's choice to let everybody in.
      const isGuarded = endpoint.tls !== undefined && isLoopback(host);
      const listener = createServer({ allowHalfOpen: isTransparent, pauseOnConnect: true }, (client) => {
        const accept = (): void => network.#accept(client, endpoint, record?.(server));
        if (isGuarded) void network.admission.admit(client, accept);
        else accept();
      });
      network.#listeners.push(listener);
      try {
        network.#addresses.push({ host, port: await listen(listener, host, port) });
      } catch (error) {
        await network.close();
        throw unusablePort(port, "--listen", error);
      }
    }
    return network;
  }

  get ports(): readonly number[] {
    return this.#addresses.map(({ port }) => port);
  }

  /** The servers as this client sees them: "127.0.0.1:40001,127.0.0.1:40002". */
  get addresses(): string {
    return this.#addresses.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`).join(",");
  }

  get isConnected(): boolean {
    return [...this.#links].some(({ state }) => state === "in session");
  }

  /** The sessions of its open connections, and the one that was granted last. */
  get sessions(): readonly SessionCredentials[] {
    const all = [...this.#links, this].flatMap(({ credentials }) => credentials ?? []);
    return [...new Map(all.map((each) => [each.session, each])).values()];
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
    for (const socket of this.#draining) socket.destroy();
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

  #accept(client: Socket, { host, port, tls }: Endpoint, decoder: ConnectionRecorder | undefined): void {
    if (this.#isRefusing) {
      this.onBroken?.();
      client.destroy();
      return;
    }

    const server = withTls(connect({ host, port, noDelay: true }), host, tls);
    const splitter = decoder === undefined || this.#isTransparent ? undefined : new PacketSplitter();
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
    if (!this.#isTransparent) return;
    // The client may still read, as `nc` does. But it may also have gone, so no later reply is recorded.
    client.on("end", () => {
      recordEnd(link);
      server.end();
    });
  }

  /** Sets up one direction of a link. */
  #forwardFrom(link: Link, side: Side): void {
    const { splitter } = link;
    const from = link[side];
    const to = link[oppositeOf[side]];
    from.setNoDelay(true);
    from.on("data", (bytes: Buffer) => {
      // A request is recorded before it is forwarded, so that the history has it before any server does.
      if (side === "client") link.decoder?.fromClient(bytes);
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
      if (this.#isCut) link.decoder?.end(closed);
      else this.#end(link, side);
    });
    if (this.#isCut) from.pause();
    else from.resume();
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
    link.credentials = granted;
    this.onSession?.(granted.session);
  }

  #end(link: Link, closedBy?: Side): void {
    const isWanted = closedBy === "client" || link.splitter?.isClosing === true;
    if (this.#links.delete(link) && !isWanted) this.onBroken?.();
    recordEnd(link);
    for (const side of sides) {
      if (closedBy === undefined || link[side].destroyed) link[side].destroy();
      else this.#drain(link[side]);
    }
  }

  /** Closes a socket, but first sends what the other end wrote before it closed. */
  #drain(socket: Socket): void {
    this.#draining.add(socket);
    socket.once("close", () => this.#draining.delete(socket));
    socket.destroySoon();
  }
}

const closed = "the connection was closed";

function recordEnd(link: Link): void {
  link.decoder?.end(closed);
  link.decoder = undefined;
}

/** Notes a server's frame, and returns true if it answers a request of `catchUp`. */
function takeOwnReply({ sent }: Link, { bytes }: Piece): boolean {
  // A client may reuse an xid after it reconnects. Replies come in order, so take the oldest match.
  const position = sent.findIndex(({ xid }) => xid === xidOf(bytes));
  return position >= 0 && sent.splice(position, 1)[0]!.isOwn;
}

function hasDelayedPacket({ heldPackets }: Link): boolean {
  return heldPackets.client.length > 0 || heldPackets.server.length > 0;
}

async function listen(server: Server, host: string, port: number): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    // The handler stays, so that a failure to accept one connection does not end the others.
    server.on("error", reject);
    server.listen(port, host, resolve);
  });
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("a listener without a port");
  return address.port;
}
