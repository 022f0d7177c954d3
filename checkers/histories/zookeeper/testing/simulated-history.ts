import * as fc from "fast-check";
import {
  type Event,
  type EventDraft,
  type Json,
  latestFeatures,
  RequestPreparation,
  serverFeatures,
  sessionEventDraft,
  type Transaction,
  watchEventDraft,
  type WatchEvent,
  type WriteRequest,
  isWrite,
  type LocalRequest,
  znodeCompletion,
  znodeInvocation,
  type ZnodeResponse,
  type ZnodeRequest,
  ZnodeServer,
  serverName,
} from "../../../../model/index.ts";

import { RandomRequests, parents, registers, type Drawn, type RequestOptions } from "./random-requests.ts";
import { noWatches, noteResponse, noteEvent, type SimulatedClient } from "./simulated-client.ts";

/** Defects of the simulated ensemble. Each breaks a guarantee, so that the checks can be seen to fail. */
export type SimulatedDefect =
  | "lost-write"
  | "applied-twice"
  | "torn-multi"
  | "session-from-the-future"
  | "stale-server-jumps-back"
  | "event-after-data"
  | "event-twice"
  | "event-lost"
  | "missed-change-untold"
  | "ephemeral-survives"
  | "session-lives-on"
  | "number-reused"
  | "wrong-data"
  | "zxid-not-in-real-time"
  | "diverged-server";

export interface SimulationOptions extends RequestOptions {
  /** How many steps the seed decides, or one choice for each step. */
  readonly steps: number | readonly number[];
  readonly clients?: number;
  readonly servers?: number;
  /** The number of lost connections, and of lost sessions, in 1000 steps of a client. */
  readonly losses?: number;
  readonly expiries?: number;
  readonly defect?: SimulatedDefect;
  /** A response is recorded before any later event, as `checkResponses` demands. */
  readonly answersAtOnce?: boolean;
  /** The servers' releases in order, for example "3.8.6". By default, all run the latest one. */
  readonly releases?: readonly string[];
}

/**
 * A history of a simulated ensemble. It has one log, servers that apply it at their own pace, and clients
 * whose sessions move and end. The seed determines everything. Without a defect, the ensemble keeps every
 * guarantee by construction.
 */
export function simulatedHistory(options: SimulationOptions): readonly Event[] {
  return new Simulation(options).run();
}

/** The same history, and the transactions that the ensemble has committed. */
export function simulatedRun(options: SimulationOptions): {
  readonly events: readonly Event[];
  readonly log: readonly Transaction[];
} {
  const simulation = new Simulation(options);
  return { events: simulation.run(), log: simulation.log };
}

/**
 * The choices for up to this many steps. Each decides its own step, so fast-check shrinks a history by
 * leaving steps out.
 */
export function stepChoices(stepsMax: number): fc.Arbitrary<readonly number[]> {
  return fc.noBias(fc.array(fc.nat(), { maxLength: stepsMax, size: "max" }));
}

class Simulation {
  readonly #options: SimulationOptions;
  readonly #events: Event[] = [];
  readonly log: Transaction[] = [];
  readonly #servers: { readonly state: ZnodeServer<string>; applied: number }[] = [];
  readonly #leader: ZnodeServer<string>;
  readonly #random: RandomRequests;
  readonly #preparation: RequestPreparation;
  readonly #clients: SimulatedClient[] = [];
  readonly #byConnection = new Map<string, SimulatedClient>();
  readonly #dead = new Set<string>();
  #late: { event: WatchEvent; client: SimulatedClient }[] = [];
  #time = 0;
  #sessions = 0;
  #connections = 0;
  /** As after an election: epoch 1. */
  #zxid = 2 ** 32;
  #xid = 0;

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = new RandomRequests(options);
    const deliver = (connection: string, event: WatchEvent): void => this.#deliver(connection, event);
    for (let i = 0; i < (options.servers ?? 3); i++) {
      const release = options.releases?.[i % options.releases.length];
      const features = release === undefined ? latestFeatures : serverFeatures(release);
      this.#servers.push({ state: new ZnodeServer<string>({ deliver, features }), applied: 0 });
    }
    this.#leader = new ZnodeServer<string>({ deliver: () => {} });
    this.#preparation = new RequestPreparation(this.#leader.tree);
    for (let i = 0; i < (options.clients ?? 4); i++) this.#clients.push(this.#newClient(i));
  }

  run(): readonly Event[] {
    const [first] = this.#clients;
    if (first === undefined) return [];
    for (const path of [...registers, ...parents]) {
      this.#finish(first, { op: "create", path, data: "", mode: "persistent" });
    }
    const { steps } = this.#options;
    for (let i = 0; i < (typeof steps === "number" ? steps : steps.length); i++) {
      if (typeof steps !== "number") this.#random.choose(steps[i]!);
      this.#step();
    }
    for (const client of this.#clients) if (client.open !== undefined) this.#respond(client);
    for (const server of this.#servers) this.#apply(server, this.log.length);
    this.#finalReads();
    return this.#events;
  }

  #finalReads(): void {
    this.#servers.forEach((_, server) => {
      const client = this.#newClient(100 + server, server);
      this.#servers.forEach((each) => this.#apply(each, this.log.length));
      for (const path of [...registers, ...parents]) {
        const request: ZnodeRequest = { op: parents.includes(path) ? "getChildren" : "getData", path };
        const marks = { final: true };
        this.#record(znodeInvocation(client.process, request, marks), client);
        let response = this.#servers[server]?.state.respond(
          request as LocalRequest,
          client.connection,
        ) as ZnodeResponse;
        if (
          this.#is("diverged-server") &&
          server === 1 &&
          response.error === null &&
          request.op === "getData"
        ) {
          response = { ...response, result: { ...response.result, data: "diverged" } };
        }
        const outcome = { outcome: "answered", response, xid: ++this.#xid } as const;
        this.#record(znodeCompletion(client.process, request, outcome, this.#at(client), marks));
      }
    });
  }

  #step(): void {
    const client = this.#random.pick(this.#clients);
    if (this.#random.below(3) === 0) {
      const server = this.#random.pick(this.#servers);
      this.#apply(server, Math.min(this.log.length, server.applied + 1 + this.#random.below(3)));
    }
    if (client.open === undefined) {
      if (this.#random.below(1000) < (this.#options.expiries ?? 5)) this.#expire(client);
      else this.#invoke(client, this.#random.request(client));
      return;
    }
    if (this.#random.below(1000) < (this.#options.losses ?? 20)) this.#lose(client);
    else if (this.#options.answersAtOnce === true) this.#respond(client);
    else if (client.open.executed === undefined && this.#random.below(2) === 0) this.#execute(client);
    else this.#respond(client);
  }

  // ---- clients

  #newClient(number: number, server = this.#random.below(this.#servers.length)): SimulatedClient {
    const client: SimulatedClient = {
      number,
      process: number,
      session: "",
      server,
      connection: "",
      lastZxid: 0,
      watches: noWatches(),
      versions: new Map(),
      open: undefined,
    };
    this.#openSession(client);
    return client;
  }

  #openSession(client: SimulatedClient): void {
    client.session = `0x${(0x1000 + ++this.#sessions).toString(16)}`;
    const header = { session: client.session, cxid: 0, zxid: ++this.#zxid, timeMs: this.#timeMs() };
    this.#append({ header, body: this.#preparation.createSession(header, 4000) });
    client.lastZxid = 0;
    client.watches = noWatches();
    this.#connect(client, false);
  }

  #connect(client: SimulatedClient, resumed: boolean): void {
    client.connection = `c${++this.#connections}`;
    this.#byConnection.set(client.connection, client);
    const { session, process, lastZxid } = client;
    const server = this.#nameOf(client.server);
    this.#record(
      sessionEventDraft({
        f: "connect",
        session,
        process,
        server,
        resumed,
        timeoutMs: 4000,
        lastZxidSeen: lastZxid,
      }),
    );
  }

  #disconnect(client: SimulatedClient): void {
    this.#servers[client.server]?.state.disconnect(client.connection);
    this.#byConnection.delete(client.connection);
    this.#late = this.#late.filter((late) => late.client !== client);
    const { session, process } = client;
    const server = this.#nameOf(client.server);
    this.#record(sessionEventDraft({ f: "disconnect", session, process, server, reason: "lost" }));
  }

  /**
   * The connection is lost while a request is in progress. The request may have been executed, may be
   * executed later, or never.
   */
  #lose(client: SimulatedClient): void {
    const open = client.open;
    if (open === undefined) return;
    if (open.executed === undefined && this.#random.below(2) === 0) this.#execute(client);
    const outcome = { outcome: "unknown", reason: "connection lost", xid: open.xid } as const;
    this.#record(znodeCompletion(client.process, open.request, outcome, this.#at(client), open.options));
    client.open = undefined;
    this.#disconnect(client);
    client.process += 1000;
    if (open.request.op === "closeSession") this.#openSession(client);
    else this.#move(client);
  }

  #move(client: SimulatedClient): void {
    client.server = (client.server + 1 + this.#random.below(this.#servers.length - 1)) % this.#servers.length;
    const server = this.#servers[client.server];
    if (server === undefined) return;
    const seen = this.log.findIndex(({ header }) => header.zxid > client.lastZxid);
    const needed = seen === -1 ? this.log.length : seen;
    if (!this.#is("session-from-the-future") && server.applied < needed) this.#apply(server, needed);
    this.#connect(client, true);
    const { data, exists, children, persistent, persistentRecursive } = client.watches;
    const lists = {
      data: [...data],
      exists: [...exists],
      children: [...children],
      persistent: [...persistent],
      persistentRecursive: [...persistentRecursive],
    };
    if (Object.values(lists).every((list) => list.length === 0)) return;
    const relativeZxid = this.#is("missed-change-untold") ? this.#zxid : client.lastZxid;
    const request: ZnodeRequest = { op: "setWatches", relativeZxid, ...lists };
    const told = { ...request, relativeZxid: client.lastZxid };
    this.#record(znodeInvocation(client.process, told), client);
    const response = server.state.respond(request, client.connection);
    const outcome = { outcome: "answered", response, xid: ++this.#xid } as const;
    this.#record(znodeCompletion(client.process, told, outcome, this.#at(client)));
    client.lastZxid = Math.max(client.lastZxid, response.zxid);
  }

  /** The session ends without a message to its client, which notices that later and opens another session. */
  #expire(client: SimulatedClient): void {
    const session = client.session;
    this.#disconnect(client);
    const header = { session, cxid: 0, zxid: ++this.#zxid, timeMs: this.#timeMs() };
    this.#time += 5e9;
    this.#append({ header, body: this.#closing(header) });
    this.#dead.add(session);
    this.#record(sessionEventDraft({ f: "session-expired", session, process: client.process }));
    if (this.#is("session-lives-on") && this.#random.below(2) === 0) {
      client.connection = `c${++this.#connections}`;
      this.#finish(client, { op: "getData", path: "/r0" });
    }
    client.process += 1000;
    this.#openSession(client);
  }

  #closing(header: Transaction["header"]): Transaction["body"] {
    const body = this.#preparation.closeSession(header);
    if (!this.#is("ephemeral-survives") || body.type !== "closeSession") return body;
    const [, ...others] = body.paths ?? [];
    return { type: "multi", transactions: others.map((path) => ({ type: "delete", path })) };
  }

  #invoke(client: SimulatedClient, { request, options }: Drawn): void {
    this.#record(znodeInvocation(client.process, request, options), client);
    client.open = { request, options, executed: undefined, xid: ++this.#xid };
  }

  /** The leader executes a write. The client's own server sends the response. */
  #execute(client: SimulatedClient): void {
    const open = client.open;
    if (open === undefined || !isWrite(open.request)) return;
    open.executed = this.#write(client, open.request, open.xid);
  }

  #write(client: SimulatedClient, request: WriteRequest, xid: number): ZnodeResponse {
    const defective = this.#random.below(20) === 0;
    if (this.#is("lost-write") && defective && request.op === "setData") return this.#pretend(request);
    const header = { session: client.session, cxid: xid, zxid: ++this.#zxid, timeMs: this.#timeMs() };
    let body = this.#preparation.prepare(header, request);
    if (this.#is("torn-multi") && defective && body.type === "multi") {
      const [first] = body.transactions;
      const response = this.#append({ header, body: first ?? body });
      if (response.error !== null) return response;
      const stat = response.result.stat;
      if (stat === undefined) return response;
      const results = body.transactions.map((part) =>
        part.type === "check" ? ({ op: "check" } as const) : ({ op: "setData", stat } as const),
      );
      return { error: null, zxid: header.zxid, result: { results } };
    }
    if (this.#is("number-reused") && body.type === "create" && body.path.includes("/e-")) {
      const again = body.path.replace(/\d{10}$/, "0000000000");
      if (this.#leader.tree.node(again) === undefined) body = { ...body, path: again };
    }
    const response = this.#append({ header, body });
    if (this.#is("applied-twice") && defective && body.type === "setData" && response.error === null) {
      this.#append({ header, body: { ...body, version: body.version + 1 } });
    }
    if (this.#is("zxid-not-in-real-time") && defective)
      return { ...response, zxid: Math.max(1, response.zxid - 5) };
    return response;
  }

  /** Answers a write that never reached the log. */
  #pretend(request: Extract<WriteRequest, { op: "setData" }>): ZnodeResponse {
    const node = this.#leader.respond({ op: "exists", path: request.path }, "");
    const zxid = ++this.#zxid;
    if (node.error !== null || node.result.stat === undefined) return { error: "NoNode", zxid };
    const { stat } = node.result;
    if (request.version !== -1 && request.version !== stat.version) return { error: "BadVersion", zxid };
    const dataLength = request.data?.length ?? 0;
    const changed = { ...stat, mzxid: zxid, version: stat.version + 1, dataLength };
    return { error: null, zxid, result: { stat: changed } };
  }

  #respond(client: SimulatedClient): void {
    const open = client.open;
    const server = this.#servers[client.server];
    if (open === undefined || server === undefined) return;
    if (isWrite(open.request) && open.executed === undefined) this.#execute(client);
    let response = open.executed;
    if (response !== undefined) {
      this.#apply(server, this.log.length);
    } else {
      if (open.options.synced === true) this.#apply(server, this.log.length);
      response = server.state.respond(open.request as LocalRequest, client.connection);
      if (this.#is("stale-server-jumps-back") && this.#random.below(30) === 0)
        response = this.#older(open.request, response);
      if (
        this.#is("wrong-data") &&
        this.#random.below(30) === 0 &&
        response.error === null &&
        open.request.op === "getData"
      ) {
        response = { ...response, result: { ...response.result, data: "wrong" } };
      }
    }
    client.open = undefined;
    const outcome = { outcome: "answered", response, xid: open.xid } as const;
    this.#record(znodeCompletion(client.process, open.request, outcome, this.#at(client), open.options));
    client.lastZxid = Math.max(client.lastZxid, response.zxid);
    noteResponse(client, open.request, response);
    this.#deliverLate();
  }

  /** The response that the tree would have given some transactions ago. */
  #older(request: ZnodeRequest, response: ZnodeResponse): ZnodeResponse {
    if (isWrite(request) || this.log.length < 12) return response;
    const past = new ZnodeServer<string>({ deliver: () => {} });
    const until = this.log.findIndex(({ header }) => header.zxid >= response.zxid) - 4;
    for (const { header, body } of this.log.slice(0, Math.max(8, until))) past.apply(header, body);
    return past.respond(request as LocalRequest, "");
  }

  #finish(client: SimulatedClient, request: ZnodeRequest): void {
    this.#invoke(client, { request, options: {} });
    this.#respond(client);
  }

  // ---- servers

  #append(transaction: Transaction): ZnodeResponse {
    this.log.push(transaction);
    const response = this.#leader.apply(transaction.header, transaction.body);
    this.#preparation.onApplied(transaction.header.zxid);
    return response;
  }

  #apply(server: { readonly state: ZnodeServer<string>; applied: number }, until: number): void {
    for (; server.applied < until; server.applied++) {
      const transaction = this.log[server.applied];
      if (transaction !== undefined) server.state.apply(transaction.header, transaction.body);
    }
  }

  #deliver(connection: string, event: WatchEvent): void {
    const client = this.#byConnection.get(connection);
    if (client === undefined || this.#dead.has(client.session)) return;
    const defective = this.#random.below(5) === 0;
    if (this.#is("event-lost") && defective) return;
    if (this.#is("event-after-data") && defective) {
      this.#late.push({ event, client });
      return;
    }
    this.#notify(client, event);
    if (this.#is("event-twice") && defective) this.#notify(client, event);
  }

  #deliverLate(): void {
    const late = this.#late;
    this.#late = [];
    for (const { event, client } of late) this.#notify(client, event);
  }

  #notify(client: SimulatedClient, event: WatchEvent): void {
    this.#record(watchEventDraft(event, { ...this.#at(client), process: client.process }));
    noteEvent(client, event);
  }

  // ---- history

  #record(draft: EventDraft, client?: SimulatedClient): void {
    const { process, type, f, value, ...evidence } = draft;
    const place = client === undefined ? {} : this.#at(client);
    this.#time += 1 + this.#random.below(1_000_000);
    const copied = JSON.parse(JSON.stringify(value)) as Json;
    this.#events.push({
      index: this.#events.length,
      time: this.#time,
      process,
      type,
      f,
      value: copied,
      ...place,
      ...evidence,
    });
  }

  #at(client: SimulatedClient): { session: string; server: string } {
    return { session: client.session, server: this.#nameOf(client.server) };
  }

  #nameOf(server: number): string {
    return serverName(server + 1);
  }

  #timeMs(): number {
    return Math.floor(this.#time / 1e6);
  }

  #is(defect: SimulatedDefect): boolean {
    return this.#options.defect === defect;
  }
}
