import type { Cluster } from "../../clusters/cluster.ts";
import { type MessageEvent, type MessageType, type Link, serverName } from "../../model/index.ts";

/** The messages that one script has seen, as far as it may wait for them. */
export interface MessageLog {
  events: MessageEvent[];
  /** Selects the messages that are appended to `events`. */
  readonly wants: (event: MessageEvent) => boolean;
}

/**
 * The newest zxid of each kind on a connection between a leader and a follower. Each has 16 hex digits, so
 * they can be compared as text.
 */
interface Progress {
  readonly proposed?: string;
  readonly acknowledged?: string;
  readonly committed?: string;
}

const partOf: { readonly [type in MessageType]?: keyof Progress } = {
  PROPOSAL: "proposed",
  ACK: "acknowledged",
  COMMIT: "committed",
};

/**
 * Watches the messages between the servers, for as many scripts as need them. It passes each message on to
 * logs and listeners. It also remembers which messages are held, and how far the writes have come.
 */
export class SeenMessages {
  readonly #logs = new Set<MessageLog>();
  /** The message that is held, by connection and direction. */
  readonly #heldMessages = new Map<string, MessageEvent>();
  /** By connection. */
  readonly #progress = new Map<string, Progress>();
  readonly #listeners = new Set<(event: MessageEvent) => void>();
  #writes = 0;

  /** Call it before the cluster starts. */
  constructor(cluster: Cluster) {
    cluster.watchMessages((event) => this.#onMessage(event));
  }

  /** Returns a log that collects the wanted messages, until `end` is called with it. */
  begin(wants: (event: MessageEvent) => boolean): MessageLog {
    const log = { events: [], wants };
    this.#logs.add(log);
    return log;
  }

  end(log: MessageLog): void {
    this.#logs.delete(log);
  }

  /** Shows every message to the listener, until the returned function is called. */
  listen(listener: (event: MessageEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** The message that is held on its way from one server to another. */
  heldMessage([from, to]: Link): MessageEvent | undefined {
    return [...this.#heldMessages.values()].find(
      (event) => from === serverName(event.from) && to === serverName(event.to),
    );
  }

  /** The number of messages that belong to writes. */
  get writes(): number {
    return this.#writes;
  }

  /** Whether all followers have acknowledged every proposal, and have heard that it is committed. */
  get isQuiet(): boolean {
    return [...this.#progress.values()].every(
      ({ proposed = "", acknowledged = "", committed = "" }) =>
        acknowledged >= proposed && committed >= proposed,
    );
  }

  #onMessage(event: MessageEvent): void {
    // An event without a type is about the connection itself, so what we knew of that is outdated.
    if (event.type === undefined) return this.#forgetConnection(event);
    for (const { events, wants } of this.#logs) if (wants(event)) events.push(event);
    for (const listener of this.#listeners) listener(event);
    this.#trackHeld(event);
    this.#trackWrite(event, event.type);
  }

  #forgetConnection({ link, from, to }: MessageEvent): void {
    this.#heldMessages.delete(directionKey(link, from, to));
    this.#heldMessages.delete(directionKey(link, to, from));
    this.#progress.delete(link);
  }

  #trackHeld(event: MessageEvent): void {
    const key = directionKey(event.link, event.from, event.to);
    if (event.action === "hold") this.#heldMessages.set(key, event);
    else this.#heldMessages.delete(key);
  }

  #trackWrite({ link, zxid }: MessageEvent, type: MessageType): void {
    const part = partOf[type];
    if (part === undefined || zxid === undefined) return;
    this.#writes++;
    this.#progress.set(link, { ...this.#progress.get(link), [part]: zxid.padStart(16, "0") });
  }
}

function directionKey(connection: string, from: number, to: number): string {
  return `${connection} ${from}>${to}`;
}
