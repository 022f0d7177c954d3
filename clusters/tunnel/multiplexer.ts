import { once } from "node:events";
import { type Server, type Socket, connect, createServer } from "node:net";
import type { Readable, Writable } from "node:stream";
import type { Endpoint } from "../cluster-parts.ts";
import { Channel, type FrameType, frameBytesMax, frameTypes, splice } from "./channel.ts";

/** A frame begins with its type (1 byte), its channel (4) and the length of the rest (4). */
const headerBytes = 9;

/** The two ends of a tunnel: zabcheck's process, and the program in a container. */
export type TunnelEnd = "near" | "far";

export const loopback = "127.0.0.1";

/** Takes a channel that the other end has opened. */
type Accept = (channel: Channel, target: Endpoint) => void;

/** Carries any number of channels over one pair of streams. Both ends of a tunnel run it. */
export class Multiplexer {
  readonly #output: Writable;
  readonly #accept: Accept;
  readonly #channels = new Map<number, Channel>();
  /** One end takes the odd numbers, and the other the even ones. */
  #lastId: number;
  #unread: Buffer = Buffer.alloc(0);
  #unsent: Buffer[] = [];
  #isOpen = true;

  constructor(end: TunnelEnd, input: Readable, output: Writable, accept: Accept) {
    this.#lastId = end === "near" ? 1 : 2;
    this.#output = output;
    this.#accept = accept;
    input.on("data", (bytes: Buffer) => this.#read(bytes));
    for (const event of ["close", "end", "error"]) output.on(event, () => this.close());
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Opens a channel to an address that the other end can reach. */
  dial({ host, port }: Endpoint): Channel {
    this.#lastId += 2;
    const channel = this.#add(this.#lastId, "opening");
    this.#send(this.#lastId, "open", Buffer.from(`${host}:${port}`));
    if (!this.#isOpen) channel.receive("close");
    return channel;
  }

  /** Listens at an address of this end, and leads each connection that `admits` accepts to `target`. */
  async listen(
    ownPort: number,
    target: Endpoint,
    address: string = loopback,
    admits: (socket: Socket) => Promise<boolean> = async () => true,
  ): Promise<Server> {
    const accept = async (socket: Socket): Promise<void> => {
      if (await admits(socket.on("error", () => socket.destroy()))) splice(socket, this.dial(target));
      else socket.destroy();
    };
    const server = createServer({ pauseOnConnect: true }, (socket) => void accept(socket));
    await once(server.listen(ownPort, address), "listening");
    return server;
  }

  /** Ends all channels. Idempotent. */
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    for (const channel of this.#channels.values()) channel.receive("close");
    this.#output.destroy();
  }

  #add(id: number, state: "opening" | "open"): Channel {
    const channel = new Channel(state, (type, bytes) => this.#send(id, type, bytes));
    this.#channels.set(id, channel);
    return channel.once("close", () => this.#channels.delete(id));
  }

  /**
   * All frames of one turn of the event loop go in one write, because each write wakes several processes of
   * the Engine.
   */
  #send(id: number, type: FrameType, bytes: Buffer = Buffer.alloc(0)): void {
    if (this.#unsent.length === 0) setImmediate(() => this.#flush());
    const header = Buffer.allocUnsafe(headerBytes);
    header.writeUInt8(frameTypes.indexOf(type), 0);
    header.writeUInt32BE(id, 1);
    header.writeUInt32BE(bytes.length, 5);
    this.#unsent.push(header, bytes);
  }

  #flush(): void {
    const bytes = Buffer.concat(this.#unsent);
    this.#unsent = [];
    if (this.#isOpen) this.#output.write(bytes);
  }

  #read(chunk: Buffer): void {
    let rest = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    while (this.#isOpen && rest.length >= headerBytes) {
      const type = frameTypes[rest.readUInt8(0)];
      const id = rest.readUInt32BE(1);
      const length = rest.readUInt32BE(5);
      if (type === undefined || length > frameBytesMax) return this.close();
      if (rest.length < headerBytes + length) break;
      const bytes = rest.subarray(headerBytes, headerBytes + length);
      rest = rest.subarray(headerBytes + length);
      if (type === "open") this.#accept(this.#add(id, "open"), parseTarget(bytes));
      else this.#channels.get(id)?.receive(type, bytes);
    }
    this.#unread = rest;
  }
}

function parseTarget(bytes: Buffer): Endpoint {
  const [host = "", port] = bytes.toString().split(":");
  return { host, port: Number(port) };
}

/** Connects a channel that the other end has opened to its target. */
export function deliver(channel: Channel, { host, port }: Endpoint): void {
  const socket = connect(port, host, () => channel.confirm());
  // Ending the channel in good order would look like a server that has accepted the connection.
  const refuse = (): void => void channel.destroy();
  socket.once("error", refuse).once("connect", () => splice(socket.off("error", refuse), channel));
}
