import { type Words, inWordsOf, keyOf } from "./data.ts";
import type { WriteKind } from "./history.ts";
import type { Notification, Packet } from "./messages.ts";
import type { DiskStepFault } from "./tested-server.ts";

export type Ending = "link breaks" | "timeout" | DiskStepFault;

/** How far a connection has come: before a packet, or with the state of the last record. */
export type Stage = "LEADERINFO" | "sync" | "ACK" | "UPTODATE" | "unlogged" | "unapplied" | "applied";

/** How a learner's log relates to what its leader has committed. */
export type Relation = "empty" | "same" | "behind" | "ahead" | "diverged" | "epoch start";

/** What a leader has not committed at a synchronization, or sends during it. */
export type Open = "nothing" | "proposals" | "commit" | "traffic";

export type RequestClass = "createSession" | "closeSession" | "sync" | "write";

type Mode = Packet["type"];

/** What the tested server is. */
export type Role =
  | { kind: "leads" | "follows" | "observes" | "looks" | "seeks-leader" }
  | { kind: "leads-nobody" | "leads-in-reconfig" | "votes-among-old" }
  | { kind: "leads-learner"; isVoter: boolean }
  | { kind: "leads-among" | "votes-among"; voters: number };

export type ElectionFact =
  | { kind: "earlier-vote" | "quorum-without-leader" | "configuration-in-vote" }
  | { kind: "answers"; isVoter: boolean; state: Notification["state"] }
  | { kind: "vote-after-quorum"; isBetter: boolean }
  /** Without `isBetter` and `by`, it is the server's own vote. Without `hasQuorum`, it is of a later round. */
  | { kind: "vote"; isBetter?: boolean; by?: "epoch" | "zxid" | "id"; hasQuorum?: boolean }
  | { kind: "decided-vote"; state: Notification["state"]; hasQuorum: boolean }
  | { kind: "election-timeout"; hasQuorum: boolean };

type SyncFact =
  | { kind: "refuses-learner" }
  | { kind: "waits"; of: "epochs" | "promises" | "acks" }
  | { kind: "leaderinfo"; epoch: "older" | "same" | "newer" }
  | { kind: "sync" | "planned-sync"; mode: Mode }
  | { kind: "leader"; leader: "new" | "established" }
  | { kind: "logs"; logs: Relation }
  | { kind: "open"; open: Open }
  | { kind: "end"; ending?: Ending; stage?: Stage }
  | { kind: "half-sync"; news: "nothing" | "proposal" | "commit"; base: "nothing" | "snapshot" | "records" }
  | { kind: "truncates-snapshot"; isEpochStart: boolean }
  | { kind: "learner-ahead"; of: "applied" | "committed" }
  | { kind: "commits-ahead"; isOwn: boolean; mode: Mode }
  | { kind: "earlier-ack"; isCounted: boolean }
  | { kind: "passes-on"; mode: Mode; gotBy: Mode }
  | { kind: "around"; before: "nothing" | "records"; after: "nothing" | "records" };

type BroadcastFact =
  | { kind: "session-in-ping" }
  | { kind: "answered"; request: RequestClass }
  | { kind: "forwarded"; request: RequestClass; mustWait: boolean }
  | { kind: "applies"; write: WriteKind; exists?: boolean }
  | { kind: "session-ends"; hasEphemerals: boolean; by: WriteKind }
  | { kind: "client-returns" | "revalidates"; isOpen: boolean }
  | { kind: "ack"; hasQuorum: boolean; hasOwn: boolean }
  | { kind: "tick"; hasQuorum: boolean }
  | { kind: "reconfig"; isItself: boolean; isVoter: boolean };

/** One part of a situation. Searches keep situations, so a change of these names needs a migration. */
export type Fact = Readonly<Role | ElectionFact | SyncFact | BroadcastFact>;

/** Something that can happen to the tested server. Equal situations are the same object, as are their facts. */
export type Situation = readonly Fact[];

const knownFacts = new Map<string, Fact>();
const knownSituations = new Map<string, Situation>();

export function situationOf(facts: readonly Fact[]): Situation {
  return knownSituations.getOrInsertComputed(facts.map(keyOf).join(";"), () =>
    facts.map((fact) => knownFacts.getOrInsert(keyOf(fact), fact)),
  );
}

/** Its role, and the DIFF, TRUNC or SNAP that was sent in it. Undefined if none was. */
export function synchronizationOf(situation: Situation): Situation | undefined {
  const at = situation.findIndex(({ kind }) => kind === "sync");
  return at < 0 ? undefined : situationOf(situation.slice(0, at + 1));
}

const stageWords: Readonly<Record<Stage, string>> = {
  LEADERINFO: "in the handshake",
  sync: "after LEADERINFO",
  ACK: "before the ACK of NEWLEADER",
  UPTODATE: "before UPTODATE",
  unlogged: "with a record that is not logged",
  unapplied: "with a record that is not applied",
  applied: "with all applied",
};

const openWords: Readonly<Record<Open, string>> = {
  nothing: "nothing open",
  proposals: "open proposals",
  commit: "a commit before NEWLEADER",
  traffic: "traffic before UPTODATE",
};

const having = (has: boolean): string => (has ? "with" : "without");
const making = (hasQuorum: boolean): string => `makes ${hasQuorum ? "a" : "no"} quorum`;
const member = (isVoter: boolean): string => (isVoter ? "a voter" : "an observer");
const session = (isOpen: boolean): string => `${isOpen ? "an open" : "an expired"} session`;

const words: Words<Fact> = {
  leads: () => "leads",
  follows: () => "follows",
  observes: () => "observes",
  looks: () => "looks for a leader",
  "seeks-leader": () => "seeks a leader to observe",
  "leads-nobody": () => "leads nobody",
  "leads-in-reconfig": () => "leads in a reconfig",
  "leads-learner": ({ isVoter }) => `leads ${isVoter ? "a follower" : "an observer"}`,
  "leads-among": ({ voters }) => `leads among ${voters}`,
  "votes-among": ({ voters }) => `votes among ${voters === 5 ? "five" : "three"}`,
  "votes-among-old": () => "votes among peers of 3.4",

  "earlier-vote": () => "a vote of an earlier round",
  "quorum-without-leader": () => "a quorum lacks its leader",
  "configuration-in-vote": () => "learns of a new configuration from a vote",
  answers: ({ isVoter, state }) => `answers ${member(isVoter)} with ${state}`,
  "vote-after-quorum": ({ isBetter }) => `${isBetter ? "a" : "no"} better vote comes after a quorum`,
  vote({ isBetter, by, hasQuorum }) {
    const vote = by === undefined ? "the same vote" : `a ${isBetter ? "better" : "worse"} ${by}`;
    return `${vote} ${hasQuorum === undefined ? "in a later round" : making(hasQuorum)}`;
  },
  "decided-vote": ({ state, hasQuorum }) => `${state} ${hasQuorum ? "ends the election" : making(false)}`,
  "election-timeout": ({ hasQuorum }) => `a timeout ${having(hasQuorum)} a quorum`,

  "refuses-learner": () => "refuses a learner that is ahead",
  waits: ({ of }) => `waits for more ${of}`,
  leaderinfo: ({ epoch }) =>
    `LEADERINFO has ${{ older: "an", same: "the", newer: "a" }[epoch]} ${epoch} epoch`,
  sync: ({ mode }) => mode,
  "planned-sync": ({ mode }) => `${mode} would follow`,
  leader: ({ leader }) => `the leader is ${leader}`,
  logs: ({ logs }) =>
    `the learner's log is ${logs === "epoch start" ? "at an epoch's start" : logs === "same" ? "the same" : logs}`,
  open: ({ open }) => openWords[open],
  end: ({ ending = "ends", stage }) => (stage === undefined ? ending : `${ending} ${stageWords[stage]}`),
  "half-sync"({ news, base }) {
    const read = news === "nothing" ? "nothing new" : `a ${news}`;
    return `link breaks after ${read} on top of ${base === "snapshot" ? "a snapshot" : base}`;
  },
  "truncates-snapshot": ({ isEpochStart }) =>
    `${isEpochStart ? "an epoch's start" : "a transaction"} before the end of its snapshot`,
  "learner-ahead": ({ of }) => `a learner has more than is ${of}`,
  "commits-ahead": ({ isOwn, mode }) =>
    `${isOwn ? "its own" : "a follower's"} ACK commits what a learner had before its ${mode}`,
  "earlier-ack": ({ isCounted }) => `${having(isCounted)} that learner's earlier ACK`,
  "passes-on": ({ mode, gotBy }) => `its ${mode} has what it got by ${gotBy}`,
  around: ({ before, after }) => `${before} before and ${after} after`,

  "session-in-ping": () => "hears of a session in a PING",
  answered: ({ request }) => `its client's ${request} is answered`,
  forwarded: ({ request, mustWait }) => `a learner forwards a ${request}${mustWait ? " that must wait" : ""}`,
  applies: ({ write, exists }) =>
    `applies a write: ${write}${exists === undefined ? "" : ` of ${exists ? "an existing" : "a missing"} znode`}`,
  "session-ends": ({ hasEphemerals, by }) =>
    `a session ${having(hasEphemerals)} ephemeral znodes ends by ${by}`,
  "client-returns": ({ isOpen }) => `its client returns with ${session(isOpen)}`,
  revalidates: ({ isOpen }) => `revalidates ${session(isOpen)}`,
  ack: ({ hasQuorum, hasOwn }) => `an ACK ${making(hasQuorum)} ${having(hasOwn)} its own`,
  tick: ({ hasQuorum }) => `a tick ${having(hasQuorum)} a quorum`,
  reconfig: ({ isItself, isVoter }) =>
    `a reconfig makes ${isItself ? "itself" : "a peer"} ${member(isVoter)}`,
};

/** "follows; TRUNC; crash before UPTODATE" */
export function describeSituation(situation: Situation): string {
  return situation.map((fact) => inWordsOf(words, fact)).join("; ");
}
