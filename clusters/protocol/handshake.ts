import { createConnection, isIP } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectSecurely } from "node:tls";
import type { ConnectResult } from "../cluster.ts";
import { ServerConnection, type ConnectionOptions } from "./connection.ts";
import { ProtocolError } from "./errors.ts";
import { frameBytesMaxDefault, FrameReader } from "./frames.ts";
import { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { type ConnectResponse, readConnectResponse, writeConnectRequest } from "./records.ts";
import { saslExchange, type SaslExchange } from "./sasl.ts";

const connectTimeoutDefaultMs = 5_000;
const noPassword = "00".repeat(16);

/**
 * Opens a session on one server, or moves one there (`resume`).
 *
 * Errors of a server or the network are a ConnectResult and are never thrown. Throws InputError for options
 * that cannot be sent.
 */
export async function connectToServer(options: ConnectionOptions): Promise<ConnectResult> {
  const request = new JuteWriter();
  request.frame((writer) =>
    writeConnectRequest(writer, {
      protocolVersion: 0,
      lastZxidSeen: options.resume?.lastZxidSeen ?? 0,
      timeoutMs: options.sessionTimeoutMs,
      session: options.resume?.session ?? "0x0",
      password: options.resume?.password ?? noPassword,
      readOnly: options.readOnly ?? false,
    }),
  );
  return new Promise((resolve) => {
    new Handshake(options, request.take(), resolve);
  });
}

/**
 * Lasts from the connection attempt to the server's response. Then a ServerConnection takes over the socket.
 */
class Handshake {
  readonly #options: ConnectionOptions;
  readonly #socket: Duplex;
  readonly #frames: FrameReader;
  readonly #timer: NodeJS.Timeout;
  readonly #resolve: (result: ConnectResult) => void;
  readonly #sasl: SaslExchange | undefined;
  /** The server's first reply. It is kept while the SASL exchange lasts. */
  #response: ConnectResponse | undefined;
  /** True once the socket has connected. An error before that counts as a refusal. */
  #hasConnected = false;
  /** True once there is a result. A failing socket reports both "error" and "close". */
  #hasResult = false;

  constructor(options: ConnectionOptions, request: Buffer, resolve: (result: ConnectResult) => void) {
    this.#options = options;
    this.#resolve = resolve;
    this.#sasl = options.sasl === undefined ? undefined : saslExchange(options.sasl);
    this.#frames = new FrameReader(options.frameBytesMax ?? frameBytesMaxDefault);
    const timeoutMs = options.connectTimeoutMs ?? connectTimeoutDefaultMs;
    this.#timer = setTimeout(() => this.#fail("timeout", `no session within ${timeoutMs} ms`), timeoutMs);
    const { host, port, tls, dial } = options;
    const socket = dial?.(port) ?? createConnection({ host, port, noDelay: true });
    // TLS does not allow an IP address as a server's name. The empty name sends none.
    const servername = isIP(host) === 0 ? host : "";
    this.#socket = tls === undefined ? socket : connectSecurely({ servername, ...tls, host, socket });
    this.#socket.on(tls === undefined ? "connect" : "secureConnect", () => {
      this.#hasConnected = true;
      this.#socket.write(request);
    });
    this.#socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on("error", (error) => this.#fail(this.#hasConnected ? "closed" : "refused", error.message));
    this.#socket.on("close", () =>
      this.#fail("closed", "the server closed the connection without a response"),
    );
  }

  #receive(chunk: Buffer): void {
    try {
      this.#frames.push(chunk);
      // One frame is enough, because each reply answers a request that is sent only after the previous reply.
      const frame = this.#frames.next();
      if (frame !== undefined) this.#handleReply(new JuteReader(frame));
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      const { host, port } = this.#options;
      const isAuthenticating = this.#sasl !== undefined && this.#response !== undefined;
      const what = isAuthenticating ? "SASL failed:" : `no ZooKeeper server at ${host}:${port}?`;
      this.#fail("closed", `${what} ${error.message}`);
    }
  }

  /** The first reply is the ConnectResponse. With SASL, those of its exchange follow. */
  #handleReply(reply: JuteReader): void {
    this.#response ??= readConnectResponse(reply);
    const response = this.#response;
    if (response.timeoutMs < 0) {
      throw new ProtocolError(`timeOut: expected 0 or more, found ${response.timeoutMs}`);
    }
    if (response.timeoutMs === 0 || response.session === "0x0") {
      this.#fail("expired", "the session is unknown or has expired");
      return;
    }
    // The exchange is a generator that takes a reply and yields the next request. The first call only starts
    // it, so it never sees the ConnectResponse.
    const saslStep = this.#sasl?.next(reply);
    if (saslStep === undefined || saslStep.done === true) this.#succeed(response);
    else this.#socket.write(saslStep.value);
  }

  #succeed(response: ConnectResponse): void {
    this.#hasResult = true;
    clearTimeout(this.#timer);
    this.#socket.removeAllListeners();
    // The connection takes over the frame reader too, which may hold bytes that came after the last reply.
    const client = new ServerConnection(this.#options, this.#socket, this.#frames, response);
    this.#resolve({ connected: true, client });
  }

  #fail(failure: "expired" | "refused" | "timeout" | "closed", reason: string): void {
    if (this.#hasResult) return;
    this.#hasResult = true;
    clearTimeout(this.#timer);
    this.#socket.destroy();
    this.#resolve({ connected: false, failure, reason });
  }
}
