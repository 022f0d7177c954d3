import type { MessageType } from "../../model/index.ts";
import type { Host, Task } from "./event-queue.ts";
import type { Random } from "../../model/random.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** The condition of the network from one server to another. */
export interface LinkConditions {
  /** `resets`: packets are answered with a reset of their connection. */
  readonly status: "open" | "cut" | "resets";
  /** The share of packets that is lost. */
  readonly loss: number;
  readonly delayMs: readonly [min: number, max: number];
  /** Messages of these types are held, along with everything after them on their connection. */
  readonly heldTypes: readonly MessageType[];
}

export const healthyLink: LinkConditions = { status: "open", loss: 0, delayMs: [0, 0], heldTypes: [] };

/** TCP's first retransmission timeout (RFC 6298's minimum on Linux). It doubles with each attempt. */
const retransmissionMs = 200;
const retransmissionsMax = 10;

/**
 * The network from one server to another. While it is cut, nothing passes, and connections keep their packets
 * (TCP). Lost packets are sent again, so a connection's messages arrive late but in order. Lost datagrams are
 * not repeated.
 */
export class Route {
  readonly #clock: VirtualClock;
  readonly #random: Random;
  readonly #retransmitMs: readonly [number, number];
  #conditions: LinkConditions = healthyLink;
  #stalled: Task[] = [];

  constructor(clock: VirtualClock, random: Random, retransmitMs: readonly [number, number]) {
    this.#clock = clock;
    this.#random = random;
    this.#retransmitMs = retransmitMs;
  }

  /** True if no connection can be made and no datagram passes. */
  get isClosed(): boolean {
    return this.#conditions.status !== "open";
  }

  get resets(): boolean {
    return this.#conditions.status === "resets";
  }

  setConditions(conditions: LinkConditions): void {
    const { status, heldTypes } = this.#conditions;
    this.#conditions = conditions;
    // Only the status and the held types stall packets. So a change of loss or delay releases none.
    const isSame = conditions.status === status && conditions.heldTypes.join() === heldTypes.join();
    if (isSame || conditions.status === "cut") return;

    // TCP retransmits the stalled packets. They then pass, get a reset, or stall again.
    const [min, max] = this.#retransmitMs;
    for (const task of this.#stalled.splice(0)) {
      this.#clock.schedule(this.#random.between(min * 1e6, max * 1e6), task);
    }
  }

  holds(types: readonly MessageType[]): boolean {
    return this.#conditions.heldTypes.some((type) => types.includes(type));
  }

  /** Runs the task some time after the network works again. */
  stall(task: Task): void {
    this.#stalled.push(task);
  }

  /** Draws the additional delay of a connection's message, in ns. Each call gives another one. */
  extraNs(): number {
    const { loss } = this.#conditions;
    let ns = this.#delayNs();
    // Each loss costs one retransmission timeout. Without loss nothing is drawn, so no random number is used
    // up.
    for (let i = 0; i < retransmissionsMax && loss > 0 && this.#random.chance(loss); i++) {
      ns += retransmissionMs * 2 ** i * 1e6 + this.#delayNs();
    }
    return ns;
  }

  /** The additional delay of a datagram; undefined if it is lost. */
  extraNsOfDatagram(): number | undefined {
    const { loss } = this.#conditions;
    return loss > 0 && this.#random.chance(loss) ? undefined : this.#delayNs();
  }

  #delayNs(): number {
    const [min, max] = this.#conditions.delayMs;
    return max === 0 ? 0 : Math.round((min + (max - min) * this.#random.fraction()) * 1e6);
  }
}

/** Draws durations in ns from a range given in microseconds. A share of them are ten times as long. */
export function durations(
  random: Random,
  [minUs, maxUs]: readonly [number, number],
  slowShare: number,
): () => number {
  const minNs = minUs * 1000;
  const spreadNs = Math.max(1, (maxUs - minUs) * 1000);
  // `random.next` draws 32 bits.
  const slowThreshold = Math.floor(slowShare * 2 ** 32);
  return () => {
    const ns = minNs + random.below(spreadNs);
    return random.next() < slowThreshold ? ns * 10 : ns;
  };
}

export interface PipeOptions<M> {
  readonly clock: VirtualClock;
  /** The receiver, whose pause delays messages; undefined for a client. */
  readonly host: Host | undefined;
  /** Absent between clients and servers, because no fault affects these connections. */
  readonly route?: Route;
  /** Draws the travel time of one message, in ns. */
  readonly latency: () => number;
  /** Called for each message that arrives, and never from within `send`. */
  readonly receive: (message: M) => void;
  /** Called at the sender when the network has reset the connection. */
  readonly reset?: () => void;
  /** The types by which a fault can hold a message. */
  readonly typesOf?: (message: M) => readonly MessageType[];
  /** Called when a message arrives, or is held. */
  readonly onMessage?: ((message: M, action: "pass" | "hold") => void) | undefined;
}

/** One direction of a connection. Messages arrive at most once, in order, after some time. */
export class Pipe<M> implements Task {
  readonly #options: PipeOptions<M>;
  /** Oldest first. */
  #inTransit: { readonly message: M; readonly dueNs: number }[] = [];
  /** When the newest message is due. No later one may arrive before that. */
  #lastDueNs = 0;
  /** True if the clock or the route will call `fire`. */
  #isScheduled = false;
  #isBlocked = false;

  constructor(options: PipeOptions<M>) {
    this.#options = options;
  }

  /** The messages in transit, the oldest first. */
  get contents(): readonly M[] {
    return this.#inTransit.map(({ message }) => message);
  }

  send(message: M): void {
    const { clock, latency, route } = this.#options;
    const dueNs = Math.max(this.#lastDueNs, clock.now() + latency() + (route?.extraNs() ?? 0));
    this.#lastDueNs = dueNs;
    this.#inTransit.push({ message, dueNs });
    if (!this.#isScheduled && !this.#isBlocked) this.#scheduleAt(dueNs);
  }

  /** Drops the messages in transit. */
  clear(): void {
    this.#inTransit = [];
  }

  /** From now on, nothing arrives. Messages stay in transit. */
  block(): void {
    this.#isBlocked = true;
  }

  /** Delivers the oldest message if it is due and the route lets it pass. */
  fire(): void {
    const { route, clock, receive } = this.#options;
    this.#isScheduled = false;
    const [oldest] = this.#inTransit;
    if (oldest === undefined || this.#isBlocked) return;
    const { message, dueNs } = oldest;

    if (route?.isClosed === true) {
      this.#waitFor(route);
      if (route.resets) this.#options.reset?.();
      return;
    }
    // The call can be early: after a stall, or if `clear` has dropped the message for which it was scheduled.
    if (dueNs > clock.now()) return this.#scheduleAt(dueNs);
    if (route?.holds(this.#options.typesOf?.(message) ?? []) === true) {
      this.#waitFor(route);
      this.#options.onMessage?.(message, "hold");
      return;
    }

    // One message per event, so that code waiting for this message runs before the next one arrives.
    this.#inTransit.shift();
    const [next] = this.#inTransit;
    if (next !== undefined) this.#scheduleAt(Math.max(next.dueNs, clock.now()));
    this.#options.onMessage?.(message, "pass");
    receive(message);
  }

  /** The route calls `fire` again when its conditions change. */
  #waitFor(route: Route): void {
    this.#isScheduled = true;
    route.stall(this);
  }

  #scheduleAt(time: number): void {
    this.#isScheduled = true;
    this.#options.clock.scheduleAt(time, this, this.#options.host);
  }
}
