import { createConnection, isIP } from "node:net";
import type { Duplex } from "node:stream";
import { type TLSSocket, connect as connectSecurely } from "node:tls";
import type { ConnectFailure, ConnectResult } from "../cluster.ts";
import type { Endpoint } from "../cluster-parts.ts";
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
    // The constructor dials. The listeners on its socket keep the handshake alive until it calls `resolve`.
    new Handshake(options, request.take(), resolve);
  });
}

/** Wraps a connection to this host in TLS, if there are options for that. */
export function withTls<Plain extends Duplex>(
  socket: Plain,
  host: string,
  tls: Endpoint["tls"],
): Plain | TLSSocket {
  // TLS does not allow an IP address as a server's name. The empty name sends none.
  const servername = isIP(host) === 0 ? host : "";
  return tls === undefined ? socket : connectSecurely({ servername, ...tls, host, socket });
}

/** The phases of a handshake, in order. Without SASL, it skips `authenticating`. */
type Phase =
  | { readonly name: "dialing" }
  | { readonly name: "awaiting-session" }
  | { readonly name: "authenticating"; readonly response: ConnectResponse; readonly exchange: SaslExchange }
  | { readonly name: "done" };

/**
 * Lasts from the connection attempt to the server's response. Then a ServerConnection takes over the socket.
 */
class Handshake {
  readonly #options: ConnectionOptions;
  readonly #socket: Duplex;
  readonly #frames: FrameReader;
  readonly #timer: NodeJS.Timeout;
  readonly #resolve: (result: ConnectResult) => void;
  #phase: Phase = { name: "dialing" };

  constructor(options: ConnectionOptions, request: Buffer, resolve: (result: ConnectResult) => void) {
    this.#options = options;
    this.#resolve = resolve;
    this.#frames = new FrameReader(options.frameBytesMax ?? frameBytesMaxDefault);
    const { host, port, tls, dial } = options;
    const socket = dial?.(port) ?? createConnection({ host, port, noDelay: true });
    this.#socket = withTls(socket, host, tls);
    // The timer starts only now, because a wrong key makes the line above throw.
    const timeoutMs = options.connectTimeoutMs ?? connectTimeoutDefaultMs;
    this.#timer = setTimeout(() => this.#fail("timeout", `no session within ${timeoutMs} ms`), timeoutMs);
    this.#socket.on(tls === undefined ? "connect" : "secureConnect", () => {
      if (this.#phase.name === "dialing") this.#phase = { name: "awaiting-session" };
      // TLS and SASL cost a busy server much more time. So each step that it completes renews the timeout.
      if (tls !== undefined) this.#timer.refresh();
      this.#socket.write(request);
    });
    this.#socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on("error", (error) =>
      this.#fail(this.#phase.name === "dialing" ? "refused" : "closed", error.message),
    );
    this.#socket.on("close", () =>
      this.#fail("closed", "the server closed the connection without a response"),
    );
  }

  #receive(chunk: Buffer): void {
    if (this.#phase.name === "done") return;
    try {
      this.#frames.push(chunk);
      // One frame is enough, because each reply answers a request that is sent only after the previous reply.
      const frame = this.#frames.next();
      if (frame !== undefined) this.#handleReply(new JuteReader(frame));
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      const { host, port } = this.#options;
      const isAuthenticating = this.#phase.name === "authenticating";
      const what = isAuthenticating ? "SASL failed:" : `no ZooKeeper server at ${host}:${port}?`;
      this.#fail("closed", `${what} ${error.message}`);
    }
  }

  /** The first reply is the ConnectResponse. With SASL, those of its exchange follow. */
  #handleReply(reply: JuteReader): void {
    const phase = this.#phase;
    if (phase.name === "authenticating") this.#continueSasl(phase.exchange.next(reply), phase.response);
    else this.#handleConnectResponse(readConnectResponse(reply));
  }

  #handleConnectResponse(response: ConnectResponse): void {
    const { sasl } = this.#options;
    const exchange = sasl === undefined ? undefined : saslExchange(sasl);
    // The phase changes first, so `#receive` words any ProtocolError from here on as a failure of SASL.
    if (exchange !== undefined) this.#phase = { name: "authenticating", response, exchange };
    if (response.timeoutMs < 0) {
      throw new ProtocolError(`timeOut: expected 0 or more, found ${response.timeoutMs}`);
    }
    if (response.timeoutMs === 0 || response.session === "0x0") {
      this.#fail("expired", "the session is unknown or has expired");
      return;
    }
    if (exchange === undefined) this.#succeed(response);
    else this.#continueSasl(exchange.next(), response);
  }

  /** Sends the next request of the exchange. The handshake succeeds when there is none left. */
  #continueSasl(step: IteratorResult<Buffer, void>, response: ConnectResponse): void {
    if (step.done === true) return this.#succeed(response);
    this.#timer.refresh();
    this.#socket.write(step.value);
  }

  #succeed(response: ConnectResponse): void {
    this.#phase = { name: "done" };
    clearTimeout(this.#timer);
    this.#socket.removeAllListeners();
    // The connection takes over the frame reader too, which may hold bytes that came after the last reply.
    const client = new ServerConnection(this.#options, this.#socket, this.#frames, response);
    this.#resolve({ connected: true, client });
  }

  #fail(failure: ConnectFailure, reason: string): void {
    // A failing socket reports both "error" and "close".
    if (this.#phase.name === "done") return;
    this.#phase = { name: "done" };
    clearTimeout(this.#timer);
    this.#socket.destroy();
    this.#resolve({ connected: false, failure, reason });
  }
}
