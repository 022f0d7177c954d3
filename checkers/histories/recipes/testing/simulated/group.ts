import type { Random } from "../../../../../model/random.ts";
import { type Recording, type TrueCall, Recorder, drawSpelling } from "./recorder.ts";

/* A group whose servers lag, with its clients. Calls time out and may take effect late, and sessions end. */

export const groupBugs = [
  "drops a join",
  "drops a leave",
  "evicts a live member",
  "revives a member",
  "goes back in time",
  "mixes two states",
] as const;

export type GroupBug = (typeof groupBugs)[number];

interface Settings {
  readonly clients: number;
  /** Each client has its own name, or a new one for each join, or all share two. */
  readonly names: "own" | "fresh" | "shared";
  // Probabilities.
  readonly timeout: number;
  readonly loss: number;
  readonly lag: number;
}

export function simulateGroup(
  random: Random,
  bug?: GroupBug,
  calls: number = 6 + random.below(11),
): Recording {
  const settings: Settings = {
    clients: calls <= 16 ? 2 + random.below(3) : random.pick([3, 5, 10]),
    names: random.pick(["own", "own", "fresh", "shared"] as const),
    timeout: random.pick([0, 0.03, 0.15]),
    loss: random.pick([0, 0.01, 0.04]),
    lag: random.pick([0, 0.5, 0.9]),
  };
  const recorder = new Recorder(settings.clients, drawSpelling(random), random);
  const server = new Server(random, bug);
  const clients = Array.from(
    { length: settings.clients },
    (_, number) => new Client(number, settings, server, recorder, random),
  );
  while (recorder.calls.length < calls) {
    server.step();
    random.pick(clients).step();
  }
  // Most of the last calls get their responses.
  for (let step = 0; step < 4 * settings.clients; step++) random.pick(clients).continueCall();
  return recorder;
}

/** The session of each member. */
type State = ReadonlyMap<string, string>;

class Server {
  /** A state's zxid is its index. The first zxid is 1. */
  readonly #states: State[] = [new Map(), new Map()];
  /** By session: the zxid of its end. */
  readonly #ends = new Map<string, number>();
  /** Writes whose clients no longer wait. */
  readonly #late: TrueCall[] = [];
  readonly #random: Random;
  readonly #bug: GroupBug | undefined;

  constructor(random: Random, bug: GroupBug | undefined) {
    this.#random = random;
    this.#bug = bug;
  }

  step(): void {
    if (this.#late.length > 0 && this.#random.chance(0.1)) this.write(this.#late.shift()!);
    const [name, session] = [...this.#random.pick(this.#states)][0] ?? [];
    if (name === undefined) return;
    if (this.#slips("evicts a live member", 0.2)) this.#change((members) => members.delete(name));
    if (this.#slips("revives a member", 0.2)) this.#change((members) => members.set(name, session!));
  }

  delay(call: TrueCall): void {
    this.#late.push(call);
  }

  /** Returns its zxid; undefined if it is refused. */
  write({ f, name, session }: TrueCall): number | undefined {
    if (this.#ends.has(session) || this.#states.at(-1)!.has(name) === (f === "join")) return undefined;
    if (this.#slips(f === "join" ? "drops a join" : "drops a leave", 0.5))
      return this.#change(() => undefined);
    return this.#change((members) => (f === "join" ? members.set(name, session) : members.delete(name)));
  }

  /** Only a server that has missed the end of a session still answers it. */
  list(session: string, seen: number, lag: number): { readonly zxid: number; readonly names: string[] } {
    const latest = (this.#ends.get(session) ?? this.#states.length) - 1;
    const least = this.#slips("goes back in time", 0.6) ? 1 : seen;
    const zxid =
      least < seen || this.#random.chance(lag) ? least + this.#random.below(latest - least + 1) : latest;
    const older = this.#slips("mixes two states", 0.6)
      ? this.#random.pick(this.#states.slice(0, zxid)).keys()
      : [];
    return { zxid, names: [...new Set([...this.#states[zxid]!.keys(), ...older])] };
  }

  end(session: string): void {
    const zxid = this.#change((members) => {
      for (const [name, owner] of members) if (owner === session) members.delete(name);
    });
    this.#ends.set(session, zxid);
  }

  #change(edit: (members: Map<string, string>) => unknown): number {
    const members = new Map(this.#states.at(-1));
    edit(members);
    return this.#states.push(members) - 1;
  }

  #slips(bug: GroupBug, probability: number): boolean {
    return this.#bug === bug && this.#random.chance(probability);
  }
}

class Client {
  readonly #number: number;
  readonly #settings: Settings;
  readonly #server: Server;
  readonly #recorder: Recorder;
  readonly #random: Random;
  /** The names under which it believes to be a member. */
  readonly #joined = new Set<string>();
  /** The latest zxid that its session has seen. */
  #seen = 1;
  #call: TrueCall | undefined;
  /** Records the response that is on its way. */
  #respond: (() => void) | undefined;
  /** A write that has timed out, and that it will send again. */
  #retry: TrueCall | undefined;

  constructor(number: number, settings: Settings, server: Server, recorder: Recorder, random: Random) {
    this.#number = number;
    this.#settings = settings;
    this.#server = server;
    this.#recorder = recorder;
    this.#random = random;
  }

  step(): void {
    const isLost = this.#recorder.unnoticedLoss(this.#number) !== undefined;
    if (!isLost && this.#random.chance(this.#settings.loss)) {
      this.#recorder.lose(this.#number);
      this.#server.end(this.#recorder.sessionOf(this.#number));
    } else if (this.#call !== undefined) this.continueCall();
    else if (isLost && this.#random.chance(0.6)) this.#noticeLoss();
    else this.#invoke();
  }

  continueCall(): void {
    const call = this.#call;
    if (call === undefined) return;
    if (this.#random.chance(this.#settings.timeout)) this.#timeOut(call);
    else if (this.#respond !== undefined) this.#respond();
    else return void (this.#respond = call.f === "members" ? this.#list(call) : this.#write(call));
    this.#call = undefined;
    this.#respond = undefined;
  }

  #invoke(): void {
    const { f, name } = this.#retry ?? this.#choose();
    this.#retry = undefined;
    this.#call = this.#recorder.invoke(this.#number, f, name, f === "members" ? null : name);
  }

  #choose(): Pick<TrueCall, "f" | "name"> {
    if (this.#random.chance(0.5)) return { f: "members", name: "" };
    const { names } = this.#settings;
    const [joined] = this.#joined;
    if (joined !== undefined && (names === "own" || this.#random.chance(0.7)))
      return { f: "leave", name: joined };
    if (names === "own") return { f: "join", name: `m${this.#number}` };
    return {
      f: "join",
      name: names === "fresh" ? `f${this.#recorder.calls.length}` : `s${this.#random.below(2)}`,
    };
  }

  #list({ session }: TrueCall): () => void {
    const { zxid, names } = this.#server.list(session, this.#seen, this.#settings.lag);
    this.#seen = Math.max(this.#seen, zxid);
    return () => this.#recorder.answer(this.#number, names, zxid);
  }

  #write(call: TrueCall): () => void {
    const zxid = this.#server.write(call);
    this.#seen = zxid ?? this.#seen;
    if (call.f === "leave") this.#joined.delete(call.name);
    // If its own name is taken, an earlier join has arrived after all.
    else if (zxid !== undefined || this.#settings.names !== "shared") this.#joined.add(call.name);
    if (zxid === undefined) return () => this.#recorder.fail(this.#number);
    return () => this.#recorder.answer(this.#number, call.name, zxid);
  }

  #timeOut(call: TrueCall): void {
    if (call.f !== "members" && this.#respond === undefined && this.#random.chance(0.6))
      this.#server.delay(call);
    if (call.f !== "members" && this.#random.chance(0.5)) this.#retry = call;
    this.#recorder.timeOut(this.#number);
  }

  #noticeLoss(): void {
    this.#recorder.notice(this.#number);
    this.#recorder.renumber(this.#number, this.#recorder.spelling.renumbersAfterTimeout);
    this.#joined.clear();
    this.#seen = 1;
  }
}
