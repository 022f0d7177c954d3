import { createServer, type AddressInfo, type Server, type Socket } from "node:net";

import type { Stat, WatchEvent, ZnodeResponse, ZnodeRequest, Zxid } from "../../model/index.ts";
import { specialXid } from "../protocol/codes.ts";
import { ProtocolError } from "../protocol/errors.ts";
import { FrameReader } from "../protocol/frames.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import {
  type ConnectRequest,
  readConnectRequest,
  writeConnectResponse,
  writeReplyHeader,
  writeWatchEvent,
} from "../protocol/records.ts";
import { writeResponse } from "../protocol/replies.ts";
import { readRequest, type ReceivedRequest } from "../protocol/requests.ts";

/** What a server may answer about a znode with five bytes. */
export const exampleStat: Stat = {
  czxid: 1,
  mzxid: 2,
  pzxid: 1,
  ctime: 3,
  mtime: 4,
  version: 1,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: "0x0",
  dataLength: 5,
  numChildren: 0,
};

/** The reaction of a fake server to a request: a response, silence, or the end of the connection. */
export type FakeReaction = ZnodeResponse | "silence" | "hang up";

export interface FakeServerOptions {
  /** Called for each request except pings. */
  readonly onRequest: (request: ZnodeRequest, connection: FakeConnection) => FakeReaction;
  /** The timeout that is granted; the requested one by default. */
  readonly sessionTimeoutMs?: number;
  /** Sessions that have seen a newer zxid are refused, as by a server that lags behind. */
  readonly lastZxid?: Zxid;
  /** Ignores pings or the connect request. */
  readonly ignores?: "pings" | "connect";
}

/**
 * A ZooKeeper server for tests of the wire protocol. It listens on the loopback and answers as the test
 * wants.
 */
export class FakeServer {
  readonly options: FakeServerOptions;
  readonly connections: FakeConnection[] = [];
  readonly sessions: Map<string, string> = new Map<string, string>();
  readonly #server: Server;
  #nextSession = 1;

  private constructor(options: FakeServerOptions) {
    this.options = options;
    this.#server = createServer({ noDelay: true }, (socket) => {
      this.connections.push(new FakeConnection(this, socket));
    });
  }

  static async start(options: FakeServerOptions): Promise<FakeServer> {
    const fake = new FakeServer(options);
    await new Promise<void>((resolve) => {
      fake.#server.listen(0, "127.0.0.1", resolve);
    });
    return fake;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  newSession(): string {
    const session = `0x1000000000${(this.#nextSession++).toString(16).padStart(5, "0")}`;
    this.sessions.set(session, session.slice(2).padStart(32, "0"));
    return session;
  }

  async stop(): Promise<void> {
    for (const connection of this.connections) connection.hangUp();
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
  }
}

export class FakeConnection {
  /** Undefined until the connect request has been answered. */
  session: string | undefined;
  readonly received: ReceivedRequest[] = [];
  /** The maximum number of requests to keep, so that a benchmark does not fill the memory. */
  readonly receivedMax = 10_000;
  pings = 0;
  connectRequest: ConnectRequest | undefined;
  readonly #fake: FakeServer;
  readonly #socket: Socket;
  readonly #frames = new FrameReader();
  readonly #writer = new JuteWriter(4096);

  constructor(fake: FakeServer, socket: Socket) {
    this.#fake = fake;
    this.#socket = socket;
    socket.on("error", () => {});
    socket.on("data", (chunk: Buffer) => this.#receive(chunk));
  }

  hangUp(): void {
    this.#socket.destroy();
  }

  /** Sends these bytes unchanged. */
  sendRaw(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  sendEvent(event: WatchEvent): void {
    this.#writer.frame((writer) => {
      writeReplyHeader(writer, { xid: specialXid.event, zxid: event.zxid, error: 0 });
      writeWatchEvent(writer, event);
    });
  }

  sendResponse(received: ReceivedRequest, response: ZnodeResponse): void {
    this.#writer.frame((writer) => writeResponse(writer, received.xid, received.type, response));
  }

  flush(): void {
    if (this.#writer.length > 0) this.#socket.write(this.#writer.take());
  }

  #receive(chunk: Buffer): void {
    this.#frames.push(chunk);
    try {
      for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
        if (this.session === undefined) this.#connect(readConnectRequest(new JuteReader(frame)));
        else this.#take(readRequest(new JuteReader(frame)));
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.hangUp();
    }
    this.flush();
  }

  #connect(request: ConnectRequest): void {
    this.connectRequest = request;
    const { options, sessions } = this.#fake;
    if (options.ignores === "connect") return;
    if (options.lastZxid !== undefined && request.lastZxidSeen > options.lastZxid) return this.hangUp();
    const session = request.session === "0x0" ? this.#fake.newSession() : request.session;
    const password = sessions.get(session);
    const known = request.session === "0x0" || password === request.password;
    this.session = known ? session : "0x0";
    this.#writer.frame((writer) =>
      writeConnectResponse(writer, {
        protocolVersion: 0,
        timeoutMs: known ? (options.sessionTimeoutMs ?? request.timeoutMs) : 0,
        session: known ? session : "0x0",
        password: known ? (password ?? "") : "",
        readOnly: false,
      }),
    );
  }

  #take(received: ReceivedRequest): void {
    if (received.request === undefined) {
      this.pings += 1;
      if (this.#fake.options.ignores === "pings") return;
      this.#writer.frame((writer) => writeReplyHeader(writer, { xid: specialXid.ping, zxid: 0, error: 0 }));
      return;
    }
    if (this.received.length < this.receivedMax) this.received.push(received);
    const reaction = this.#fake.options.onRequest(received.request as ZnodeRequest, this);
    if (reaction === "silence") return;
    if (reaction === "hang up") return this.hangUp();
    this.sendResponse(received, reaction);
  }
}

/** Reads the response to `mntr`, which has one `name<tab>value` per line. */
export function parseMonitor(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const line of text.split("\n")) {
    const tab = line.indexOf("\t");
    if (tab > 0) values.set(line.slice(0, tab), line.slice(tab + 1).trim());
  }
  return values;
}
