import type { Socket } from "node:net";
import { Duplex } from "node:stream";

/**
 * What one end of a channel tells the other. A frame names its type by the position in this list.
 *
 * - `open` asks for a connection to "host:port", and `opened` confirms it.
 * - `data` carries bytes. `credit` allows the other end to send `creditBytes` more.
 * - `end`: the sender writes no more. `close`: the sender is gone; before `opened`, that is a refusal.
 */
export const frameTypes = ["open", "opened", "data", "credit", "end", "close"] as const;

export type FrameType = (typeof frameTypes)[number];

export const frameBytesMax: number = 64 * 1024;

/** A reader grants credit in portions of this size. A writer begins with two, so it rarely waits. */
const creditBytes = 256 * 1024;

/**
 * One TCP connection within a tunnel. Like a socket, it emits "connect", or an error if nothing listens at
 * the other end.
 *
 * Each channel has its own flow control, as in SSH (RFC 4254, section 5.2). So a frozen server or client
 * neither delays other connections nor fills the memory. A write sends all its bytes at once, and pays for
 * them with *credit*. If no credit is left, the write does not finish, so the stream holds back later writes.
 * The other end returns the credit when its reader asks for more data.
 */
export class Channel extends Duplex {
  readonly #send: (type: FrameType, bytes?: Buffer) => void;
  #state: "opening" | "open" | "closed";
  /** How many more bytes this end may send. The last write can make it negative. */
  #credit = 2 * creditBytes;
  /** Bytes that have arrived, and for which the other end has no new credit yet. */
  #uncreditedBytes = 0;
  /** The callback of the current write, while that waits for credit. */
  #finishWrite: (() => void) | undefined;

  /** It is "opening" at the end that dials. */
  constructor(state: "opening" | "open", send: (type: FrameType, bytes?: Buffer) => void) {
    super({ allowHalfOpen: false });
    this.#state = state;
    this.#send = send;
  }

  /** Confirms to the dialing end that the connection is established. */
  confirm(): void {
    this.#send("opened");
  }

  /** Takes a frame from the other end. */
  receive(type: Exclude<FrameType, "open">, bytes: Buffer = Buffer.alloc(0)): void {
    switch (type) {
      case "opened":
        this.#state = "open";
        this.emit("connect");
        return;
      case "data":
        this.#uncreditedBytes += bytes.length;
        this.push(bytes);
        return;
      case "credit":
        this.#credit += creditBytes;
        return this.#finishWriteIfAllowed();
      case "end":
        this.push(null);
        return;
      case "close":
        return this.#closeAfterData();
    }
  }

  /** The other end is gone. This end is destroyed only when its reader has taken all data that arrived. */
  #closeAfterData(): void {
    const isRefused = this.#state === "opening";
    this.#state = "closed";
    if (isRefused) return void this.destroy(new Error("the connection was refused"));
    this.#finishWriteIfAllowed();
    if (this.readableEnded) return void this.destroy();
    this.once("end", () => this.destroy());
    this.push(null);
  }

  #finishWriteIfAllowed(): void {
    // A closed channel gets no more credit, so its writer must not wait for any.
    const mustWait = this.#credit <= 0 && this.#state !== "closed";
    if (mustWait) return;
    const written = this.#finishWrite;
    this.#finishWrite = undefined;
    written?.();
  }

  override _read(): void {
    while (this.#uncreditedBytes >= creditBytes) {
      this.#send("credit");
      this.#uncreditedBytes -= creditBytes;
    }
  }

  override _write(bytes: Buffer, _encoding: string, written: () => void): void {
    if (this.#state === "closed") return written();
    for (let at = 0; at < bytes.length; at += frameBytesMax)
      this.#send("data", bytes.subarray(at, at + frameBytesMax));
    this.#credit -= bytes.length;
    this.#finishWrite = written;
    this.#finishWriteIfAllowed();
  }

  override _final(ended: () => void): void {
    this.#send("end");
    ended();
  }

  override _destroy(error: Error | null, destroyed: (error: Error | null) => void): void {
    this.#send("close");
    destroyed(error);
  }
}

/** Passes bytes both ways. When one side closes, the other gets what is under way, and closes too. */
export function splice(socket: Socket, channel: Channel): void {
  socket.setNoDelay();
  pipeUntilClosed(socket, channel);
  pipeUntilClosed(channel, socket);
}

function pipeUntilClosed(from: Duplex, to: Duplex): void {
  from.allowHalfOpen = true;
  from.pipe(to);
  from.on("error", () => from.destroy());
  from.on("close", () => {
    // Bytes that nobody will read must not keep the other side waiting.
    to.unpipe(from).resume();
    to.end(() => to.destroy());
  });
}
