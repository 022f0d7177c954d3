import type { Event, Json } from "../../../../../model/index.ts";
import type { Random } from "../../../../../model/random.ts";

/*
 * A simulated system knows its true clients and sessions. Its recorder keeps that truth, and writes a history that
 * shows only a part of it, in a drawn spelling. Nothing in this folder uses the checks or their specifications.
 */

export interface Spelling {
  /** Processes are numbers if it is empty. */
  readonly prefix: string;
  /** The probability that a client continues as a new process after a timeout, and after a refusal. */
  readonly renumbersAfterTimeout: number;
  readonly renumbersAfterRefusal: number;
  readonly hasSessions: boolean;
  readonly hasZxids: boolean;
  /** Who reports a lost session. */
  readonly reporter: "client" | "harness" | "nobody";
}

export function drawSpelling(random: Random): Spelling {
  return {
    prefix: random.pick(["", "", "client-", "worker-"]),
    renumbersAfterTimeout: random.pick([0, 0.5, 1, 1]),
    renumbersAfterRefusal: random.pick([0, 0, 0, 0.5]),
    hasSessions: random.chance(0.4),
    hasZxids: random.chance(0.4),
    reporter: random.pick(["client", "harness", "harness", "nobody"] as const),
  };
}

/** Times are indexes of events. */
export interface TrueCall {
  readonly client: number;
  readonly session: string;
  readonly process: Event["process"];
  readonly f: string;
  /** The name of its barrier or member. */
  readonly name: string;
  readonly begin: number;
  /** Infinity while it is open. */
  end: number;
  /** A call that has failed had no effect. One that was refused may have had one. */
  outcome: "open" | "ok" | "refused" | "failed" | "timed out";
  result?: Json;
  /** Only if the history has it. */
  zxid?: number;
}

export interface TrueLoss {
  readonly client: number;
  readonly session: string;
  /** The session has ended just before the event with this index. */
  readonly at: number;
  /** The same for when its client has learned that; Infinity if it has not. */
  noticedAt: number;
  /** The processes for which the history reports it. */
  readonly reported: Event["process"][];
}

export interface Recording {
  readonly spelling: Spelling;
  readonly events: readonly Event[];
  readonly calls: readonly TrueCall[];
  readonly losses: readonly TrueLoss[];
}

interface Client {
  process: Event["process"];
  session: string;
  last?: { readonly call: TrueCall; readonly value: Json };
}

export class Recorder implements Recording {
  readonly spelling: Spelling;
  readonly events: Event[] = [];
  readonly calls: TrueCall[] = [];
  readonly losses: TrueLoss[] = [];
  readonly #random: Random;
  readonly #clients: readonly Client[];
  #processes = 0;
  #sessions = 0;

  constructor(clients: number, spelling: Spelling, random: Random) {
    this.spelling = spelling;
    this.#random = random;
    this.#clients = Array.from({ length: clients }, () => ({
      process: this.#newProcess(),
      session: this.#newSession(),
    }));
  }

  sessionOf(client: number): string {
    return this.#clients[client]!.session;
  }

  /** The loss of its session, if the client has not noticed that yet. */
  unnoticedLoss(client: number): TrueLoss | undefined {
    return this.losses.findLast(({ session }) => session === this.sessionOf(client));
  }

  invoke(client: number, f: string, name: string, value: Json): TrueCall {
    const { process, session } = this.#clients[client]!;
    const begin = this.events.length;
    const call: TrueCall = { client, session, process, f, name, begin, end: Infinity, outcome: "open" };
    this.calls.push(call);
    this.#clients[client]!.last = { call, value };
    this.#add({ process, type: "invoke", f, value }, session);
    return call;
  }

  answer(client: number, result: Json, zxid?: number): void {
    const evidence = this.spelling.hasZxids && zxid !== undefined ? { zxid } : {};
    Object.assign(this.#end(client, "ok", { type: "ok", value: result, ...evidence }), { result }, evidence);
  }

  refuse(client: number): void {
    this.#end(client, "refused", { type: "ok", value: false });
    this.renumber(client, this.spelling.renumbersAfterRefusal);
  }

  fail(client: number): void {
    this.#end(client, "failed", { type: "fail" });
  }

  timeOut(client: number): void {
    this.#end(client, "timed out", { type: "info" });
    this.renumber(client, this.spelling.renumbersAfterTimeout);
  }

  renumber(client: number, probability: number): void {
    if (this.#random.chance(probability)) this.#clients[client]!.process = this.#newProcess();
  }

  /** Its session ends. The history does not show that yet. */
  lose(client: number): void {
    this.losses.push({
      client,
      session: this.sessionOf(client),
      at: this.events.length,
      noticedAt: Infinity,
      reported: [],
    });
  }

  /** The client learns of its loss, and gets a new session. A report names each process that has used the old one. */
  notice(client: number): void {
    const loss = this.unnoticedLoss(client)!;
    const { reporter } = this.spelling;
    const users = new Set(
      this.calls.filter(({ session }) => session === loss.session).map((call) => call.process),
    );
    loss.noticedAt = this.events.length;
    for (const process of reporter === "nobody" ? [] : users) {
      // Only a process with a name may record an event without a call.
      const isOwn = reporter === "client" && typeof process === "string";
      const sender = isOwn ? { process, value: null } : { process: "losses", value: { process } };
      this.#add({ ...sender, type: "info", f: "lost" }, loss.session);
      loss.reported.push(process);
    }
    this.#clients[client]!.session = this.#newSession();
  }

  #end(client: number, outcome: TrueCall["outcome"], fields: Pick<Event, "type"> & Partial<Event>): TrueCall {
    const { call, value } = this.#clients[client]!.last!;
    call.end = this.events.length;
    call.outcome = outcome;
    this.#add({ process: call.process, f: call.f, value, ...fields }, call.session);
    return call;
  }

  #add(event: Omit<Event, "index" | "time">, session: string): void {
    const index = this.events.length;
    this.events.push({ index, time: 1000 * index, ...event, ...(this.spelling.hasSessions && { session }) });
  }

  #newProcess(): Event["process"] {
    const number = this.#processes++;
    return this.spelling.prefix === "" ? number : `${this.spelling.prefix}${number}`;
  }

  #newSession(): string {
    return `0x${(++this.#sessions).toString(16)}`;
  }
}
