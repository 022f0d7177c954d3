import type { Json } from "../../../../../model/index.ts";

/** What a client asks. Objects and owners are numbers; only a spelling gives them names. */
export interface Request {
  readonly f: string;
  readonly object: number;
  readonly argument: Json;
  /** On whose behalf a lock is acquired or released. */
  readonly owner?: number;
}

/** A request as a model sees it. */
export interface ModelCall extends Request {
  /** A client's life between two restarts, numbered in the order in which they begin. */
  readonly process: number;
  /** Absent if the call has none, or if nobody has seen it. */
  readonly result?: Json | undefined;
  readonly timedOut?: boolean;
  readonly start: number;
}

/** A call as it really went. `start` and `end` are ticks of one clock, and no two are equal. */
export interface TrueCall extends ModelCall {
  readonly client: number;
  /** How often the client had restarted before. */
  readonly restarts: number;
  readonly isRefused: boolean;
  readonly end: number;
}

/**
 * How long the owner of a lock lasts: as long as its client, its session, or one acquire and its release.
 * The client chooses a `token`. The server chooses a `lease`, so a client learns it only from a grant.
 */
export type OwnerLifetime = "client" | "session" | "token" | "lease";

/** What a run draws before it begins. */
export interface Setup {
  readonly clients: number;
  readonly objects: number;
  readonly ownerLifetime: OwnerLifetime;
  readonly values: "distinct" | "few" | "words" | "booleans";
  readonly permits: number;
}

export interface TrueHistory extends Setup {
  readonly calls: readonly TrueCall[];
}

export interface Effect<State> {
  readonly state: State;
  readonly result?: Json | undefined;
}

/** One object, used by one call at a time. */
export interface TrueModel<State> {
  readonly initial: State;
  /** Undefined if the call is impossible. Where several results are possible, it follows the call's own. */
  apply(state: State, call: ModelCall): Effect<State> | undefined;
}

/** The calls that answer with data. All others are only acknowledged or refused. */
export const queries: ReadonlySet<string> = new Set([
  "read",
  "get",
  "getData",
  "contains",
  "dequeue",
  "pop",
  "delete-min",
  "generate",
]);
