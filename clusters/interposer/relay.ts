import { connect, createServer, type Server, type Socket } from "node:net";
import type { MessageAction, MessageEvent } from "../../model/quorum/index.ts";
import { ProtocolError } from "../protocol/errors.ts";
import {
  readGreeting,
  readNotification,
  readPacket,
  type PartReader,
  type QuorumMessage,
  type StreamPart,
} from "../protocol/quorum-messages.ts";
import { actionFor, type MessageRule } from "./rules.ts";

/** The server beside which a relay runs, and its peers. */
export interface RelayOptions {
  /** The number of its own server. */
  readonly own: number;
  /** The number of the server at each address. */
  readonly peers: { readonly [address: string]: number };
}

/**
 * A command for a relay. A table of rules replaces the previous one. A step lets one held packet of port 2888
 * pass.
 */
export type RelayCommand =
  | { readonly do: "set rules"; readonly id: number; readonly rules: readonly MessageRule[] }
  | { readonly do: "step"; readonly from: number; readonly to: number };

/**
 * Receives each event before its message is forwarded. `isUrgent` says that somebody may be waiting for it.
 */
export type RelayListener = (event: MessageEvent, isUrgent: boolean) => void;

type Port = MessageEvent["port"];

const quorumPort = 2888;
const electionPort = 3888;

/** One direction of a connection. */
interface Flow extends Pick<MessageEvent, "from" | "to" | "port" | "link"> {
  readonly source: Socket;
  readonly target: Socket;
  /** Received, and not forwarded yet. */
  buffer: Buffer;
  /** Decodes the next part of the stream, and returns the reader for the part after it. */
  read: PartReader;
  /** The number of messages that have passed or were dropped. */
  count: number;
  /** True while a rule holds the first message in the buffer. All later ones wait behind it. */
  isHeld: boolean;
  /** How many messages may pass although a rule holds them. */
  steps: number;
  /** True once the source has ended. The buffer may still have messages to forward. */
  hasEnded: boolean;
}

/**
 * The relay stops reading once the receiver leaves this much unread, so that the sender blocks as on a wire.
 * It is also how far Node reads ahead. A message is still read whole before it is forwarded.
 */
const unsentBytesMax = 4096;
/** It reads much further behind a held message, because a schedule waits for the sender's close. */
const heldBytesMax = 4 * 2 ** 20;
const nothing: Buffer = Buffer.alloc(0);
/** The number of a peer whose address is not that of any server. Servers are numbered from 1. */
const unknownPeer = 0;

/** The reader for a stream that is not understood. All its bytes pass, up to the end of the stream. */
function readUndecoded(bytes: Buffer): StreamPart {
  return { length: bytes.length, next: readUndecoded };
}

/**
 * Stands between one server and the peers that connect to it, and shows and controls every message. A
 * connection carries both directions, so each message is seen once: where its connection was accepted.
 *
 *     peer --- inbound flow ---> relay ---> own server
 *     peer <--- outbound flow -- relay <--- own server
 *
 * Bytes gather in the buffer of their flow. `#forward` takes whole messages from its front, and the rules say
 * whether each passes, is dropped, is held, or cuts the connection. Messages never overtake each other.
 */
export class Relay {
  readonly #options: RelayOptions;
  readonly #listener: RelayListener;
  readonly #flows = new Set<Flow>();
  #rules: readonly MessageRule[] = [];
  /** The number of connections so far. It gives each connection its name, the `link`. */
  #links = 0;
  /** The time of all events that one command or one event of a socket causes. `#readClock` sets it. */
  #nowMs = 0;

  constructor(options: RelayOptions, listener: RelayListener) {
    this.#options = options;
    this.#listener = listener;
  }

  /**
   * Accepts the connections for a port of the protocol at `ownPort`, and forwards them to the server's
   * `serverPort`.
   */
  listen(port: Port, ownPort: number, serverPort: number = port): Promise<Server> {
    const options = { allowHalfOpen: true, noDelay: true, highWaterMark: unsentBytesMax };
    const listening = createServer({ ...options, pauseOnConnect: true }, (peer) => {
      const from = this.#options.peers[peer.remoteAddress ?? ""] ?? unknownPeer;
      // This goes to the address that the peer has called. It is local, so iptables does not redirect it.
      const server = connect({ ...options, host: peer.localAddress, port: serverPort });
      // If the server is down, the peer gets a reset. Errors are ignored, because a "close" follows each of
      // them.
      const refuse = (): void => void peer.resetAndDestroy();
      for (const socket of [peer, server]) socket.on("error", () => {});
      server.once("close", refuse);
      server.once("connect", () => {
        server.off("close", refuse);
        this.#open(port, from, peer, server);
      });
    });
    return new Promise((resolve, reject) =>
      listening.once("error", reject).listen(ownPort, "0.0.0.0", () => resolve(listening)),
    );
  }

  execute(command: RelayCommand): void {
    this.#readClock();
    if (command.do === "set rules") this.#rules = command.rules;
    for (const flow of this.#flows) {
      const isStepped = command.do === "step" && flow.from === command.from && flow.to === command.to;
      if (isStepped && flow.isHeld && flow.port === quorumPort) flow.steps++;
      // A connection on which every message is cut ends at once.
      if (actionFor(this.#rules, flow) === "cut") this.#end(flow, "cut");
    }
    for (const flow of this.#flows) this.#forward(flow);
  }

  #open(port: Port, from: number, peer: Socket, server: Socket): void {
    const { own } = this.#options;
    const common = {
      port,
      link: `${own}.${++this.#links}`,
      buffer: nothing,
      count: 0,
      isHeld: false,
      steps: 0,
      hasEnded: false,
    };
    const inbound: Flow = {
      ...common,
      from,
      to: own,
      source: peer,
      target: server,
      read: port === electionPort ? readGreeting : readPacket,
    };
    const outbound: Flow = {
      ...common,
      from: own,
      to: from,
      source: server,
      target: peer,
      read: port === electionPort ? readNotification : readPacket,
    };
    this.#readClock();
    this.#report(inbound, "open");
    this.#startFlow(inbound);
    this.#startFlow(outbound);
  }

  #startFlow(flow: Flow): void {
    const advance = (): void => {
      // The clock is read between arrival and forwarding, so that times follow causal order across all
      // servers.
      this.#readClock();
      this.#forward(flow);
    };
    const onData = (bytes: Buffer): void => {
      flow.buffer = flow.buffer.length === 0 ? bytes : Buffer.concat([flow.buffer, bytes]);
      advance();
    };
    const onEnd = (): void => {
      flow.hasEnded = true;
      advance();
    };
    // A half-open socket closes only by a reset. That must not wait behind data: the other end may be blocked in
    // a write, and read nothing until it fails.
    const onReset = (): void => {
      this.#readClock();
      this.#end(flow, "close");
    };

    this.#flows.add(flow);
    flow.source.on("data", onData).on("end", onEnd).on("close", onReset).resume();
    flow.target.on("drain", advance);
  }

  /** Forwards every message that may pass. */
  #forward(flow: Flow): void {
    if (!this.#flows.has(flow)) return;
    const { source, target } = flow;
    const { passing, isCut } = this.#takePassing(flow);
    if (passing.length > 0) target.write(passing.length === 1 ? passing[0]! : Buffer.concat(passing));
    if (isCut) return this.#end(flow, "cut");
    if (flow.hasEnded) return this.#closeWhenWritten(flow);

    // Backpressure: the sender has to wait while too much is held, or while the receiver is slow.
    const holdsTooMuch = flow.isHeld && flow.buffer.length >= heldBytesMax;
    if (holdsTooMuch || target.writableLength >= unsentBytesMax) source.pause();
    else if (source.isPaused()) source.resume();
  }

  /** Forwarded data arrives before the close. Held data is lost, as when a machine dies with its network. */
  #closeWhenWritten(flow: Flow): void {
    if (flow.isHeld || flow.target.writableLength === 0) return this.#end(flow, "close");
    // The callback of an empty write runs when all earlier writes are done.
    flow.target.write(nothing, () => this.#end(flow, "close"));
  }

  /** Takes what may pass from the buffer. `isCut` is true if a rule cuts the connection after that. */
  #takePassing(flow: Flow): { readonly passing: readonly Buffer[]; readonly isCut: boolean } {
    const passing: Buffer[] = [];
    while (flow.buffer.length > 0) {
      const part = this.#nextPart(flow);
      if (part === undefined) break;
      const action = part.message === undefined ? "pass" : this.#applyRules(flow, part.message);
      if (action === "hold") break;
      if (action === "cut") return { passing, isCut: true };

      const isLast = part.length === flow.buffer.length;
      if (action === "pass") passing.push(isLast ? flow.buffer : flow.buffer.subarray(0, part.length));
      flow.buffer = isLast ? nothing : flow.buffer.subarray(part.length);
      flow.read = part.next;
    }
    return { passing, isCut: false };
  }

  /** The front of the buffer; undefined if it is incomplete. Bytes that cannot be decoded make one part. */
  #nextPart(flow: Flow): StreamPart | undefined {
    try {
      return flow.read(flow.buffer);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#report(flow, "undecoded");
      return readUndecoded(flow.buffer);
    }
  }

  /** Chooses the action for the first message in the buffer, reports it, and notes it in the flow. */
  #applyRules(flow: Flow, message: QuorumMessage): MessageRule["action"] {
    let action = actionFor(this.#rules, flow, message);
    if (action === "hold" && flow.steps > 0) {
      flow.steps--;
      action = "pass";
    }
    // A held message comes here at every attempt to forward it, but its hold is reported only once.
    const staysHeld = action === "hold" && flow.isHeld;
    if (!staysHeld) this.#reportMessage(flow, message, action);
    flow.isHeld = action === "hold";
    if (!flow.isHeld) flow.count++;
    return action;
  }

  #reportMessage(flow: Flow, { type, zxid, details }: QuorumMessage, action: MessageRule["action"]): void {
    const { from, to, port, link } = flow;
    // While rules are in force, a schedule may be waiting for this message.
    const isUrgent = this.#rules.length > 0;
    this.#listener(
      { timeMs: this.#nowMs, action, from, to, port, link, position: flow.count + 1, type, zxid, details },
      isUrgent,
    );
  }

  /** Ends a connection. A reset reaches both ends even if a packet filter swallows an orderly close. */
  #end(flow: Flow, reason: "close" | "cut"): void {
    if (!this.#flows.has(flow)) return;
    // Both directions of the connection have the same link, and end together.
    for (const each of this.#flows) if (each.link === flow.link) this.#flows.delete(each);
    this.#report(flow, reason);
    for (const socket of [flow.source, flow.target]) socket.resetAndDestroy();
  }

  #report({ from, to, port, link }: Flow, action: MessageAction): void {
    const isUrgent = action === "close" || action === "cut";
    this.#listener({ timeMs: this.#nowMs, action, from, to, port, link }, isUrgent);
  }

  /** The monotonic clock, which all containers of a host share. */
  #readClock(): void {
    this.#nowMs = Number(process.hrtime.bigint()) / 1e6;
  }
}
