import {
  type Event,
  type EventDraft,
  type ProtocolBreach,
  type SessionEvent,
  type WatchEventType,
  type ZnodeOutcome,
  type Zxid,
  authenticate,
  defaultRelease,
  faultEventDraft,
  type ServerFact,
  serverFactDraft,
  serverFeatures,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
} from "../../../../../model/index.ts";
import { type ScriptedConnection, ScriptedEnsemble } from "./scripted-ensemble.ts";
import { ServiceSteps } from "./service-steps.ts";
import { type ScriptWords, parseRequest, parseWords, withFields } from "./words.ts";

interface ScriptedSession extends ScriptedConnection {
  lastZxidSeen: Zxid;
  /** Each records a response that is on its way. */
  readonly pending: (() => void)[];
  /** Executes a write that is on its way. */
  land?: () => unknown;
}

const anonymous = [{ scheme: "ip", id: "127.0.0.1" }];

/** The history and the log that some steps produce. README.md describes the steps. */
export class ScriptedHistory {
  readonly events: Event[] = [];
  /** By event: the number of its step. */
  readonly stepNumbers: number[] = [];
  readonly ensemble: ScriptedEnsemble;
  readonly clients: Map<string, ScriptedSession> = new Map();
  readonly #serviceSteps = new ServiceSteps();
  /** The identities of a new connection. */
  #ofHandshake = anonymous;
  #step = 0;
  #isSeen = true;

  constructor(steps: readonly string[], release: string = defaultRelease) {
    this.ensemble = new ScriptedEnsemble(serverFeatures(release));
    for (const step of steps) this.take(step);
  }

  take(step: string): void {
    this.#step++;
    this.#isSeen = !step.startsWith("unseen ");
    const [first = "", ...rest] = step.replace(/^unseen /, "").split(" ");
    const fault = { family: "pause", id: 0 };
    const serviceEvents = this.#serviceSteps.eventsOf(step);
    if (serviceEvents !== undefined) for (const event of serviceEvents) this.#record(event);
    else if (first === "wait") this.ensemble.nowMs += Number(rest[0]);
    else if (first === "elect") this.ensemble.elect();
    else if (first === "collect") this.ensemble.commit("0x0", { type: "deleteContainer", path: rest[0]! });
    else if (first === "pause")
      this.#record(faultEventDraft({ ...fault, action: "apply", fault: { kind: "pause", servers: rest } }));
    else if (first === "hold-thread")
      this.#record(
        faultEventDraft({ ...fault, action: "apply", fault: { kind: first, servers: rest, thread: "main" } }),
      );
    else if (first === "resume") this.#record(faultEventDraft({ ...fault, action: "undone" }));
    else if (/^s\d$/.test(first)) this.#recordFact(first, rest);
    else
      this.#act(
        this.clients.get(first) ?? this.#newClient(first, rest[0] === "opens" ? rest[1] : undefined),
        rest.join(" "),
      );
  }

  #recordFact(server: string, [verb, ...words]: readonly string[]): void {
    const { plain, fields } = parseWords(words.join(" "));
    const fact =
      verb === "is"
        ? { f: "role", role: plain[0], lastZxid: this.ensemble.zxid }
        : { f: "settings", localSessions: false, checksAcls: true, optimizedWatches: false };
    this.#record(serverFactDraft({ ...fact, ...fields, server } as ServerFact));
    this.#ofHandshake = [...this.#ofHandshake, ...((fields["identities"] ?? []) as typeof anonymous)];
  }

  #newClient(name: string, firstServer: string | undefined): ScriptedSession {
    const number = name.slice(1);
    const client = {
      session: `0x${number}`,
      server: firstServer ?? `s${number}`,
      identities: this.#ofHandshake,
      due: [],
      lastZxidSeen: 0,
      pending: [],
    };
    this.clients.set(name, client);
    this.#connect(client, { resumed: false });
    return client;
  }

  #act(client: ScriptedSession, text: string): void {
    const [action = "", deviation = ""] = text.split(" -> ");
    const { plain, fields } = parseWords(action);
    const [verb, object = "", last = ""] = plain;
    const { ensemble } = this;
    const who = { session: client.session, server: client.server, process: 0 };
    switch (verb) {
      case "gets": {
        const newest = ensemble.server.features.eventZxids ? ensemble.zxid : -1;
        const zxid = "zxid" in fields ? Number(fields["zxid"] ?? -1) : newest;
        return this.#record(watchEventDraft({ type: object as WatchEventType, path: last, zxid }, who));
      }
      case "connects":
        client.server = object;
        return this.#connect(
          client,
          last === "leaderless" ? { resumed: true, withoutLeader: true } : { resumed: true },
        );
      case "gets-id":
        return this.#connect({ ...client, server: object, lastZxidSeen: 0 }, { resumed: false });
      case "guesses":
        return this.#recordLife({
          f: "wrong-password",
          ...who,
          server: object,
          accepted: last === "accepted",
        });
      case "tries":
        return this.#recordLife({ f: "connect-failed", ...who, server: object });
      case "disconnects": {
        const breach = object === "" ? {} : { breach: { kind: object, ...fields } as ProtocolBreach };
        ensemble.server.disconnect(client);
        return this.#recordLife({ f: "disconnect", ...who, reason: "closed", ...breach });
      }
      case "opens":
        return ensemble.commit(client.session, { type: "createSession", timeoutMs: 4000 });
      case "expires":
        ensemble.server.disconnect(client);
        return void ensemble.execute({ op: "closeSession" }, 0, client, parseWords(deviation));
      case "hears-expired":
        return this.#recordLife({ f: "session-expired", session: client.session, process: 0 });
      case "lands":
        return void client.land!();
      case "receives":
        return client.pending.shift()!();
      default:
        return this.#request(client, action, parseWords(deviation));
    }
  }

  #connect(client: ScriptedSession, how: { readonly resumed: boolean; readonly withoutLeader?: true }): void {
    const { session, server, lastZxidSeen } = client;
    client.identities = this.#ofHandshake;
    this.ensemble.server.disconnect(client);
    this.#recordLife({ f: "connect", session, server, process: 0, timeoutMs: 4000, lastZxidSeen, ...how });
  }

  /** The number of the step is its process and its xid. */
  #request(client: ScriptedSession, text: string, deviation: ScriptWords): void {
    const step = this.#step;
    const request = parseRequest(text.replace(/^sync\+/, ""));
    const marks = { synced: text.startsWith("sync+"), final: text.endsWith(" final") };
    const where = { session: client.session, server: client.server };
    const is = (word: string): boolean => deviation.plain.includes(word);
    const lacking = Object.fromEntries(
      ((deviation.fields["no"] ?? []) as string[]).map((name) => [name, undefined]),
    );
    this.#record(withFields({ ...znodeInvocation(step, request, marks), ...where }, lacking));

    const execute = () => this.ensemble.execute(request, step, client, deviation);
    let outcome: ZnodeOutcome = {
      outcome: is("unsent") ? "unsent" : "unknown",
      reason: "no connection",
      xid: step,
    };
    if (is("held")) client.land = execute;
    else if (is("lost")) execute();
    else if (!is("dropped") && !is("unsent"))
      outcome = { outcome: "answered", response: execute(), xid: step };
    const correct = znodeCompletion(step, request, outcome, where, marks);
    const completion = withFields(correct, { ...responseFields(deviation), ...lacking });

    client.lastZxidSeen = Math.max(client.lastZxidSeen, completion.zxid ?? 0);
    if (request.op === "addAuth" && completion.type === "ok")
      client.identities = [...client.identities, authenticate(request.scheme, request.auth)!];
    if (is("pending")) client.pending.push(() => this.#record(completion, step));
    else this.#record(completion);
  }

  #recordLife(event: SessionEvent): void {
    this.#record(sessionEventDraft(event));
  }

  #record(draft: EventDraft, step = this.#step): void {
    if (!this.#isSeen) return;
    this.events.push({ index: this.events.length, time: ++this.ensemble.nowMs * 1e6, ...draft });
    this.stepNumbers.push(step);
  }
}

/** The fields of a completion that a step sets. */
function responseFields({ fields }: ScriptWords): ScriptWords["fields"] {
  const own = Object.entries(fields).filter(([name]) => !/^(at|without|no|log\..*)$/.test(name));
  return Object.fromEntries(
    own.map(([name, value]) => [/^(z?xid|session)$/.test(name) ? name : `value.${name}`, value]),
  );
}
