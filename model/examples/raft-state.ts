import {
  setOf,
  table,
  type Client,
  type FiniteSet,
  type IdentitySet,
  type PerClient,
  type PerPair,
  type PerServer,
  type Server,
} from "../specification/index.ts";
import type { Bag, RaftLogEntry } from "./raft-messages.ts";

/** The variables of Raft's specification (see raft.ts). Tables of pairs are indexed `[leader][follower]`. */
export interface Raft {
  /** By destination. A delivered message stays in the state, with the count 0. */
  messages: PerServer<Bag>;
  /** Whether a client knows that its value is committed; null before it was submitted. */
  acked: PerClient<boolean | null>;
  /** How many elections and restarts there have been. Their bounds keep the model finite. */
  electionCtr: number;
  restartCtr: number;
  currentTerm: PerServer<number>;
  state: PerServer<"Follower" | "Candidate" | "Leader">;
  votedFor: PerServer<Server | null>;
  log: PerServer<readonly RaftLogEntry[]>;
  commitIndex: PerServer<number>;
  votesGranted: PerServer<FiniteSet<Server>>;
  nextIndex: PerPair<number>;
  matchIndex: PerPair<number>;
  /** At most one request in flight to each follower. */
  pendingResponse: PerPair<boolean>;
}

/** All servers are followers in term 1, with empty logs. */
export function initialState(Server: IdentitySet<Server>, Value: IdentitySet<Client>): Raft {
  return {
    messages: table(Server, () => setOf()),
    acked: table(Value, () => null),
    electionCtr: 0,
    restartCtr: 0,
    currentTerm: table(Server, () => 1),
    state: table(Server, () => "Follower"),
    votedFor: table(Server, () => null),
    log: table(Server, () => []),
    commitIndex: table(Server, () => 0),
    votesGranted: table(Server, () => setOf()),
    nextIndex: table(Server, () => table(Server, () => 1)),
    matchIndex: table(Server, () => table(Server, () => 0)),
    pendingResponse: table(Server, () => table(Server, () => false)),
  };
}
