import { type Words, inWordsOf, keyOf } from "./data.ts";
import type { Id, Request } from "./history.ts";
import type { DiskStepFault, Gate } from "./tested-server.ts";

export const movesOfAll = ["election-timeout", "peers-exchange"] as const;

export const movesOfOne = [
  "names-leader",
  "asks-for-leader",
  "wins-election",
  "ends-election",
  "stops-leading",
  "leader-timeout",
  "checks-quorum",
  "newleader-last",
  "link-breaks",
  "link-breaks-in-packet",
  "link-silent",
  "session-expires",
  "crashes",
  "crashes-in-sync",
  "loses-power",
  "purges",
  "restarts-from-snapshot",
  "restarts-from-log",
] as const;

export const movesOfTwo = [
  "votes",
  "votes-later",
  "votes-earlier",
  "follows",
  "exchanges",
  "gets-all",
  "gets-one",
  "makes-voter",
  "makes-observer",
] as const;

/** One choice of an episode. Episodes are stored, so a change of these names needs a migration. */
export type Move =
  | { readonly kind: (typeof movesOfAll)[number] }
  | { readonly kind: (typeof movesOfOne)[number]; readonly server: Id }
  | { readonly kind: (typeof movesOfTwo)[number]; readonly server: Id; readonly other: Id }
  | { readonly kind: "requests"; readonly server: Id; readonly request: Request["kind"] }
  | { readonly kind: "holds" | "releases"; readonly server: Id; readonly gate: Gate }
  | { readonly kind: "disk-fault"; readonly server: Id; readonly fault: DiskStepFault; readonly step: number }
  /** A stored step that no migration could read. It is never possible. */
  | { readonly kind: "unknown"; readonly text: string };

/** A move of a given episode that was not possible at its turn. */
export interface SkippedMove {
  /** Its place in that episode, from 1. */
  readonly number: number;
  readonly move: Move;
}

const gateWords: Readonly<Record<Gate, string>> = {
  append: "logging",
  sync: "syncing its log",
  apply: "applying",
};

const words: Words<Move> = {
  "election-timeout": () => "the election times out",
  "peers-exchange": () => "the peers exchange all packets",
  "names-leader": ({ server }) => `s${server} names its leader`,
  "asks-for-leader": ({ server }) => `s${server} asks for the leader`,
  "wins-election": ({ server }) => `s${server} wins an election of the peers`,
  "ends-election": ({ server }) => `s${server} ends its election first`,
  "stops-leading": ({ server }) => `s${server} stops leading`,
  "leader-timeout": ({ server }) => `no learner answers s${server} in time`,
  "checks-quorum": ({ server }) => `s${server} checks its quorum`,
  "newleader-last": ({ server }) => `the NEWLEADER of s${server} comes last`,
  "link-breaks": ({ server }) => `the link of s${server} breaks`,
  "link-breaks-in-packet": ({ server }) => `the link of s${server} breaks inside a packet`,
  "link-silent": ({ server }) => `the link of s${server} is silent`,
  "session-expires": ({ server }) => `a session of s${server} expires`,
  crashes: ({ server }) => `s${server} crashes`,
  "crashes-in-sync": ({ server }) => `s${server} crashes before it writes the epoch`,
  "loses-power": ({ server }) => `s${server} loses its power`,
  purges: ({ server }) => `s${server} purges old files`,
  "restarts-from-snapshot": ({ server }) => `s${server} restarts from a snapshot`,
  "restarts-from-log": ({ server }) => `s${server} restarts from its log`,
  votes: ({ server, other }) => `s${server} votes for s${other}`,
  "votes-later": ({ server, other }) => `s${server} votes for s${other} in a later round`,
  "votes-earlier": ({ server, other }) => `s${server} votes for s${other} in an earlier round`,
  follows: ({ server, other }) => `s${server} follows s${other}`,
  exchanges: ({ server, other }) => `s${server} and s${other} exchange all packets`,
  "gets-all": ({ server, other }) => `s${server} gets all from s${other}`,
  "gets-one": ({ server, other }) => `s${server} gets one packet from s${other}`,
  "makes-voter": ({ server, other }) => `the client of s${server} makes s${other} a voter`,
  "makes-observer": ({ server, other }) => `the client of s${server} makes s${other} an observer`,
  requests: ({ server, request }) => `the client of s${server} requests ${request}`,
  holds: ({ server, gate }) => `s${server} stops ${gateWords[gate]}`,
  releases: ({ server, gate }) => `s${server} continues ${gateWords[gate]}`,
  "disk-fault": ({ server, fault, step }) => `s${server} gets a ${fault} at disk step ${step}`,
  unknown: ({ text }) => text,
};

export function describeMove(move: Move): string {
  return inWordsOf(words, move);
}

/** A step of an episode is a move, except for step 0. */
export function describeStep(tested: Id, move: Move | undefined): string {
  return move === undefined ? `s${tested} starts` : describeMove(move);
}

export function isSameMove(one: Move, other: Move): boolean {
  return one.kind === other.kind && keyOf(one) === keyOf(other);
}
