import {
  each,
  pairs,
  servers,
  type FiniteSet,
  type IdentitySet,
  type Parameters,
  type Server,
} from "../specification/index.ts";

/** What stays the same during one exploration: TLA+'s CONSTANTS and the bounds. */
export interface Constants {
  readonly servers: IdentitySet<Server>;
  /** `\E i \in Server` */
  readonly eachServer: readonly (readonly [Server])[];
  /**
   * `\E i, j \in Server`, without i = j: no server connects to itself, so that no action is enabled there.
   */
  readonly eachPair: readonly (readonly [Server, Server])[];
  /** `IsQuorum(s)` */
  readonly isQuorum: (set: FiniteSet<Server>) => boolean;
  readonly maxTransactionNum: number;
  readonly maxTimeoutFailures: number;
  readonly maxRestarts: number;
  readonly maxEpoch: number;
  /** A restart uses only the restart budget, as in the version that produced the published table. */
  readonly separateBudgets: boolean;
}

/** The constants that a model's parameters stand for. */
export function constantsOf(parameters: Parameters): Constants {
  const count = Number(parameters["servers"]);
  const all = servers(count, { symmetric: true });
  const quorumSize = Math.floor(count / 2) + 1;
  return {
    servers: all,
    eachServer: each(all),
    eachPair: pairs(all),
    isQuorum: (set) => set.size >= quorumSize,
    maxTransactionNum: Number(parameters["transactions"]),
    maxTimeoutFailures: Number(parameters["timeouts"]),
    maxRestarts: Number(parameters["restarts"]),
    maxEpoch: Number(parameters["epochs"]),
    separateBudgets: parameters["separateBudgets"] === true,
  };
}
