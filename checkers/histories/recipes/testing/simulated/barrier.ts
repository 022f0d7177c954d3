import type { Random } from "../../../../../model/random.ts";
import { type Recording, Recorder, drawSpelling } from "./recorder.ts";

/* A double barrier with its clients, whose calls time out, fail and are refused, and whose sessions end. */

export const barrierBugs = [
  "opens one short",
  "stays open",
  "lets one in early",
  "lets one out early",
  "counts a retry again",
  "does not await a retry",
] as const;

export type BarrierBug = (typeof barrierBugs)[number];

export interface BarrierRecording extends Recording {
  readonly size: number;
}

interface Settings {
  readonly size: number;
  readonly clients: number;
  /** How often each client passes. */
  readonly passages: number;
  /** If false, all passages are through one barrier. */
  readonly hasNames: boolean;
  /** Whether a refused entry is taken out of a round that is not full. */
  readonly withdraws: boolean;
  // Probabilities.
  readonly timeout: number;
  readonly refusal: number;
  readonly failure: number;
  readonly loss: number;
  readonly givingUp: number;
}

function drawSettings(random: Random): Settings {
  const size = random.pick([2, 2, 3, 4]);
  const shape = random.pick(["named", "named", "reused", "crowd"]);
  return {
    size,
    clients: shape === "crowd" ? size + 1 + random.below(2) : size,
    passages: 1 + random.below(shape === "crowd" ? 2 : 3),
    hasNames: shape === "named",
    withdraws: random.chance(0.3),
    timeout: random.pick([0, 0.05, 0.15]),
    refusal: random.pick([0, 0, 0.15]),
    failure: random.pick([0, 0.05]),
    loss: random.pick([0, 0, 0.02]),
    givingUp: random.pick([0, 0, 0.3]),
  };
}

/** The oracle tries every way in which processes continue each other. */
const processesMax = 12;

export function simulateBarrier(random: Random, bug?: BarrierBug): BarrierRecording {
  const settings = drawSettings(random);
  const recorder = new Recorder(settings.clients, drawSpelling(random), random);
  const server = new Server(settings, random, bug);
  const clients = Array.from(
    { length: settings.clients },
    (_, number) => new Client(number, settings, server, recorder, random),
  );
  // Some histories end in the middle of a round.
  const steps = settings.clients * settings.passages * (8 + random.below(16));
  const isSmall = (): boolean => new Set(recorder.calls.map(({ process }) => process)).size < processesMax;
  for (let step = 0; step < steps && isSmall(); step++) random.pick(clients).step();
  const { spelling, events, calls, losses } = recorder;
  return { spelling, events, calls, losses, size: settings.size };
}

interface Round {
  /** The clients that it waits for. */
  awaited: number[];
  isFull: boolean;
}

class Server {
  readonly #settings: Settings;
  readonly #random: Random;
  readonly #bug: BarrierBug | undefined;
  /** By the name of a barrier. */
  readonly #forming = new Map<string, Round>();
  /** By client. */
  readonly #rounds = new Map<number, Round>();
  readonly #retried = new Set<number>();

  constructor(settings: Settings, random: Random, bug: BarrierBug | undefined) {
    this.#settings = settings;
    this.#random = random;
    this.#bug = bug;
  }

  arrive(client: number, name: string): void {
    if (this.#rounds.has(client)) {
      this.#retried.add(client);
      if (this.#bug !== "counts a retry again") return;
    }
    const round = this.#forming.getOrInsertComputed(name, () => ({ awaited: [], isFull: false }));
    round.awaited.push(client);
    this.#rounds.set(client, round);
    round.isFull ||= round.awaited.length >= this.#settings.size - Number(this.#bug === "opens one short");
    if (round.isFull && this.#bug !== "stays open") this.#forming.delete(name);
  }

  mayPass(client: number): boolean {
    return this.#rounds.get(client)!.isFull || this.#slips("lets one in early");
  }

  refuseEntry(client: number): void {
    if (this.#settings.withdraws && !this.#rounds.get(client)!.isFull) this.forget(client);
  }

  depart(client: number): void {
    const round = this.#rounds.get(client);
    if (round !== undefined) round.awaited = round.awaited.filter((other) => other !== client);
    // It no longer counts for a round that is not full.
    if (round?.isFull === false) this.#rounds.delete(client);
  }

  mayExit(client: number): boolean {
    const { awaited = [] } = this.#rounds.get(client) ?? {};
    const isIgnored = (other: number): boolean =>
      this.#bug === "does not await a retry" && this.#retried.has(other);
    return awaited.every(isIgnored) || this.#slips("lets one out early");
  }

  forget(client: number): void {
    this.depart(client);
    this.#rounds.delete(client);
    this.#retried.delete(client);
  }

  #slips(bug: BarrierBug): boolean {
    return this.#bug === bug && this.#random.chance(0.3);
  }
}

class Client {
  readonly #number: number;
  readonly #settings: Settings;
  readonly #server: Server;
  readonly #recorder: Recorder;
  readonly #random: Random;
  #passage = 0;
  #f: "enter" | "leave" = "enter";
  /** How far its current call has come. */
  #call: "none" | "invoked" | "waiting" | "granted" = "none";
  #isInside = false;

  constructor(number: number, settings: Settings, server: Server, recorder: Recorder, random: Random) {
    this.#number = number;
    this.#settings = settings;
    this.#server = server;
    this.#recorder = recorder;
    this.#random = random;
  }

  step(): void {
    const { passages, loss, timeout } = this.#settings;
    if (this.#passage >= passages) return;
    const isLost = this.#recorder.unnoticedLoss(this.#number) !== undefined;
    if (!isLost && this.#random.chance(loss)) {
      this.#recorder.lose(this.#number);
      this.#server.forget(this.#number);
    } else if (this.#call === "granted" && !this.#random.chance(timeout)) this.#succeed();
    else if (isLost) this.#noticeLoss();
    else if (this.#call === "none") this.#invoke();
    else if (this.#call === "granted" || this.#random.chance(timeout)) this.#timeOut();
    else if (this.#call === "invoked") this.#send();
    else this.#wait();
  }

  get #name(): string {
    return this.#settings.hasNames ? `b${this.#passage}` : "b";
  }

  #invoke(): void {
    this.#recorder.invoke(this.#number, this.#f, this.#name, {
      barrier: this.#name,
      size: this.#settings.size,
    });
    this.#call = "invoked";
  }

  #send(): void {
    if (this.#random.chance(this.#settings.failure)) {
      this.#recorder.fail(this.#number);
      this.#call = "none";
      return;
    }
    if (this.#f === "enter") this.#server.arrive(this.#number, this.#name);
    else this.#server.depart(this.#number);
    this.#call = "waiting";
  }

  #wait(): void {
    const isGranted =
      this.#f === "enter" ? this.#server.mayPass(this.#number) : this.#server.mayExit(this.#number);
    // A refusal can come just as the round fills.
    if (this.#random.chance(this.#settings.refusal)) {
      if (this.#f === "enter") this.#server.refuseEntry(this.#number);
      this.#recorder.refuse(this.#number);
      this.#retryOrGiveUp();
    } else if (isGranted) this.#call = "granted";
  }

  #succeed(): void {
    this.#recorder.answer(this.#number, true);
    this.#call = "none";
    if (this.#f === "leave") return this.#moveOn();
    this.#f = "leave";
    this.#isInside = true;
  }

  #timeOut(): void {
    const hasDeparted = this.#f === "leave" && this.#call !== "invoked";
    this.#recorder.timeOut(this.#number);
    this.#retryOrGiveUp();
    if (hasDeparted && this.#isInside && this.#random.chance(0.3)) this.#moveOn();
  }

  #retryOrGiveUp(): void {
    this.#call = "none";
    if (this.#random.chance(this.#settings.givingUp)) this.#f = "leave";
  }

  #noticeLoss(): void {
    if (this.#call !== "none") this.#recorder.timeOut(this.#number);
    this.#call = "none";
    this.#recorder.notice(this.#number);
    const reaction = this.#random.pick(["stops", "moves on", "continues"]);
    if (reaction === "stops") this.#passage = Infinity;
    if (reaction === "moves on") this.#moveOn();
  }

  #moveOn(): void {
    this.#server.forget(this.#number);
    this.#passage++;
    this.#f = "enter";
    this.#isInside = false;
  }
}
