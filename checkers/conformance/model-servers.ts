import {
  disabled,
  draft,
  servers,
  setOf,
  type Action,
  type Model,
  type Now,
  type Server,
  type Value,
} from "../../model/index.ts";
import { oneSided, zabModel, type Zab, type ZabZxid } from "../../model/zab/index.ts";
import { Impossible } from "./deviation.ts";
import { Forgotten } from "./forgotten.ts";
import { later, same } from "./zxids.ts";

const epochsMax = 400;
type State = Readonly<Zab>;

/** The servers of the Zab model, advanced step by step. They are numbered from 1, as in the record. */
export class ModelServers {
  readonly #actions: ReadonlyMap<string, Action<Zab>>;
  readonly #ids: readonly Server[];
  readonly #forgotten = new Forgotten();
  state: State;
  /** How many steps were taken. */
  steps = 0;

  constructor(voters: number) {
    const unlimited = Number.MAX_SAFE_INTEGER;
    const model = zabModel.build({
      servers: voters,
      transactions: unlimited,
      timeouts: unlimited,
      restarts: unlimited,
      epochs: epochsMax,
      separateBudgets: true,
    }) as Model<Zab>;
    this.#actions = new Map([...model.actions, ...oneSided].map((action) => [action.name, action]));
    this.#ids = servers(voters, { symmetric: true }).members;
    this.state = model.initial[0] as State;
  }

  /** The transactions after the given one in a server's history; undefined if the history lacks it. */
  historyFrom(s: number, zxid: ZabZxid): readonly ZabZxid[] | undefined {
    const kept = this.state.history[this.id(s)].map((transaction) => transaction.zxid);
    const all = [
      ...this.#forgotten.after(zxid).filter((each) => kept[0] === undefined || later(kept[0], each)),
      ...kept,
    ];
    if (same(zxid, [0, 0]) || this.#forgotten.has(zxid)) return all;
    const at = all.findIndex((each) => same(each, zxid));
    return at === -1 ? undefined : all.slice(at + 1);
  }

  /**
   * Forgets committed transactions. Every server that rejoins gets them from a leader, so the model's steps need only the
   * end of each history. The zxids are kept to check what later leaders send.
   */
  forget(i: number): void {
    const { zxid } = this.state.lastCommitted[this.id(i)];
    const history: Record<symbol, unknown> = {};
    const lastCommitted: Record<symbol, unknown> = {};
    this.#forgotten.add(
      this.state.history[this.id(i)]
        .map((transaction) => transaction.zxid)
        .filter((each) => later(zxid, each)),
    );
    for (const id of this.#ids) {
      const own = this.state.history[id];
      const from = own.findIndex((transaction) => !later(zxid, transaction.zxid));
      const cut = from === -1 ? Math.max(0, own.length - 1) : from;
      const committed = this.state.lastCommitted[id];
      history[id] = own.slice(cut);
      lastCommitted[id] = { ...committed, index: Math.max(0, committed.index - cut) };
    }
    const leader = this.id(i);
    const ackeRecv = {
      ...this.state.ackeRecv,
      [leader]: this.state.ackeRecv[leader].map((entry) => ({ ...entry, peerHistory: [] })),
    };
    this.state = { ...this.state, history, lastCommitted, ackeRecv } as unknown as State;
  }

  /** The server's history ends with this transaction. */
  cut(s: number, end: ZabZxid): void {
    const id = this.id(s);
    const kept = this.state.history[id].filter(({ zxid }) => !later(zxid, end));
    // A learner can stop in the part of its synchronization that the model has forgotten.
    const [first] = this.state.history[id];
    if (kept.length === 0 && first !== undefined && this.#forgotten.has(end))
      kept.push({ ...first, zxid: end });
    const last = { index: kept.length, zxid: kept.at(-1)?.zxid ?? [0, 0] };
    const lastCommitted = later(this.state.lastCommitted[id].zxid, last.zxid)
      ? { ...this.state.lastCommitted, [id]: last }
      : this.state.lastCommitted;
    this.state = {
      ...this.state,
      history: { ...this.state.history, [id]: kept },
      lastCommitted,
    } as State;
  }

  /** The follower processes what its leader has sent, in order, until `done`. */
  process(j: number, i: number, done: () => boolean): void {
    while (!done()) {
      const [head] = this.state.msgs[this.id(i)][this.id(j)];
      if (head === undefined) return;
      const action = {
        PROPOSE: "FollowerProcessPROPOSE",
        COMMIT: "FollowerProcessCOMMIT",
        COMMITLD: "FollowerProcessCOMMITLD",
        NEWLEADER: "FollowerProcessNEWLEADER",
      }[head.mtype as string];
      if (action === undefined || !this.takes(action, j, i)) return;
    }
  }

  /** True if a message of this type is in flight. */
  find(from: number, to: number, type: string): boolean {
    return this.state.msgs[this.id(from)][this.id(to)].some(({ mtype }) => mtype === type);
  }

  /** Takes a step that has to be possible. The parameters are the action's, the acting server first. */
  must(server: number, name: string, ...parameters: readonly number[]): void {
    if (this.takes(name, ...parameters)) return;
    throw new Impossible(server, { kind: "impossible-message", details: { action: name, parameters } });
  }

  /** Takes a step if it is possible. */
  takes(name: string, ...parameters: readonly number[]): boolean {
    const action = this.#actions.get(name)!;
    // The last parameter of LeaderProcessACK is not a server.
    const values = parameters.map((each, at): Value => (at === 2 ? each : this.id(each)));
    // Like `take`, but does not freeze every value, because a record has hundreds of thousands of steps.
    const next = draft(this.state as Zab);
    if (action.effect(this.state as Now<Zab>, next, ...values) === disabled) return false;
    this.steps++;
    // Ghost variables, which only properties read, would grow with the record.
    this.state = { ...next, proposalMsgsLog: setOf(), nTransaction: 0, maxEpoch: 0 };
    return true;
  }

  ask(leader: Server | null): void {
    // The oracle may name any server at any time. UpdateLeader requires its choice to change.
    this.state = { ...this.state, leaderOracle: leader };
  }

  commits(s: number, committed: { readonly index: number; readonly zxid: ZabZxid }): void {
    const lastCommitted = { ...this.state.lastCommitted, [this.id(s)]: committed };
    this.state = { ...this.state, lastCommitted } as State;
  }

  accepts(s: number, epoch: number): void {
    this.state = {
      ...this.state,
      acceptedEpoch: { ...this.state.acceptedEpoch, [this.id(s)]: epoch },
    } as State;
  }

  currentEpochOf(s: number): number {
    return this.state.currentEpoch[this.id(s)];
  }

  writesEpoch(s: number, epoch: number): void {
    this.state = {
      ...this.state,
      currentEpoch: { ...this.state.currentEpoch, [this.id(s)]: epoch },
    } as State;
  }

  epochOf(s: number): number {
    return this.state.acceptedEpoch[this.id(s)];
  }

  last(s: number): ZabZxid {
    return this.state.history[this.id(s)].at(-1)?.zxid ?? [0, 0];
  }

  /** The transaction that a zxid refers to. Before an epoch's first transaction, the epoch alone names a history. */
  lastBefore(s: number, zxid: ZabZxid): ZabZxid {
    if (zxid[1] !== 0) return zxid;
    return this.state.history[this.id(s)].findLast((each) => each.zxid[0] < zxid[0])?.zxid ?? [0, 0];
  }

  numberOf(server: Server): number {
    return this.#ids.indexOf(server) + 1;
  }

  get numbers(): readonly number[] {
    return this.#ids.map((id) => this.numberOf(id));
  }

  id(server: number): Server {
    return this.#ids[server - 1]!;
  }
}
