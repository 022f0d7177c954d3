import {
  electionTurns,
  exclusion,
  fencing,
  lockTurns,
  nobodyGivesUp,
  noHerd,
  oneLeader,
} from "../../../model/recipe-guarantees.ts";
import type { CheckRow } from "./row.ts";

type RecipeCheck =
  | "OneLeader"
  | "Exclusion"
  | "EveryCandidateLeads"
  | "SomebodyWillLead"
  | "WhoWaitsHolds"
  | "SomebodyWillHold"
  | "progress"
  | "NobodyGivesUp"
  | "VariantDeparts"
  | "NoHerd"
  | "one-lowest-candidate"
  | "Fencing"
  | "fencing-tokens"
  | "exits"
  | "mutual-exclusion"
  | "guard-writers"
  | "guard-readers"
  | "guarded-writes"
  | "queue-elements"
  | "queue-order"
  | "queue-remains"
  | "double-barrier"
  | "membership"
  | "current-members"
  | "final-members"
  | "configuration-order"
  | "configuration-last"
  | "unique-ids"
  | "increasing-ids"
  | "audits"
  | "failed-multis"
  | "final-balances"
  | "own-ephemerals-stay"
  | "ephemerals-go";

export const recipeChecks: { readonly [name in RecipeCheck]: CheckRow } = {
  OneLeader: {
    meaning: oneLeader.meaning,
    source: "recipes",
    evidence: "the clients' claims to lead or to hold the lock, and their sessions",
    cover: "a second candidate",
    advice: "use more --clients, or increase --time",
  },
  Exclusion: {
    meaning: exclusion.meaning,
    source: "recipes",
    evidence: "the clients' claims to lead or to hold the lock, and their sessions",
    cover: "a second client that asks for the same lock",
    advice: "use more --clients, or increase --time",
  },
  EveryCandidateLeads: {
    meaning: electionTurns.everybody.meaning,
    source: "recipes",
    evidence: "a history that ends with a period without faults",
    cover: "a second candidate, or a fault",
    advice: "use more --clients, or add --faults",
  },
  SomebodyWillLead: {
    meaning: electionTurns.somebody.meaning,
    source: "recipes",
    evidence: "a history that ends with a period without faults",
    cover: "a second candidate, or a fault",
    advice: "use more --clients, or add --faults",
  },
  WhoWaitsHolds: {
    meaning: lockTurns.everybody.meaning,
    source: "recipes",
    evidence: "a history that ends with a period without faults",
    cover: "a second client of one lock, or a fault",
    advice: "use more --clients, or add --faults",
  },
  SomebodyWillHold: {
    meaning: lockTurns.somebody.meaning,
    source: "recipes",
    evidence: "a history that ends with a period without faults",
    cover: "a second client of one lock, or a fault",
    advice: "use more --clients, or add --faults",
  },
  progress: {
    meaning: "Nobody waits forever once all faults are undone.",
    source: "recipes",
    evidence: "a history that ends with a period without faults",
    cover: "a second client, or a fault",
    advice: "use more --clients, or add --faults",
  },
  NobodyGivesUp: {
    meaning: nobodyGivesUp.meaning,
    source: "recipes",
    evidence: "a model of an election or a lock",
    cover: "a client that takes part",
  },
  VariantDeparts: {
    meaning: "The variant does something else than the original, so it was tested.",
    source: "zabcheck",
    evidence: "a model or a run with a variant",
    cover: "a step in which the variant differs from the original",
    advice: "add the --faults that the variant handles differently, or increase --time",
  },
  NoHerd: {
    meaning: noHerd.meaning,
    source: "recipes",
    evidence: "watch events with zxids",
    cover: "a departure that wakes one of three or more clients",
  },
  "one-lowest-candidate": {
    meaning: "At any time one candidate has the lowest number.",
    source: "recipes",
    evidence: "the requests of an election",
    cover: "a second znode of a candidate",
    advice: "use more --clients, or increase --time",
  },
  Fencing: {
    meaning: fencing.meaning,
    source: "fencing",
    evidence: "the holders' tokens",
    cover: "tokens of two sessions",
    advice: "use more --clients, or increase --time",
  },
  "fencing-tokens": {
    meaning: "A client that leads or gets the lock later gets a greater fencing token.",
    source: "fencing",
    evidence: "the holders' tokens",
    cover: "tokens of two clients",
    advice: "use more --clients, or increase --time",
  },
  exits: {
    meaning: "A program exits only after it has lost contact with the servers.",
    source: "recipes",
    evidence: "`--program`",
    cover: "a program that was started",
  },
  "mutual-exclusion": {
    meaning: "No two clients hold conflicting locks at the same time.",
    source: "recipes",
    evidence: "acquire and release operations",
    cover: "a second owner that asks for the same lock",
    advice: "use more --clients, or increase --time",
  },
  "guard-writers": {
    meaning: "Only one holder of a lock at a time writes to what the lock guards.",
    source: "recipes",
    evidence: "the workload `lock` or `read-write-lock`",
    cover: "writes of two sessions to one guarded znode",
    advice: "use more --clients, or increase --time",
  },
  "guard-readers": {
    meaning: "Nobody writes to what a lock guards while others hold the lock for reading.",
    source: "recipes",
    evidence: "the workload `lock` or `read-write-lock`",
    cover: "two reads under a read lock, of a znode that another session writes",
    advice: "use more --clients, or increase --time",
  },
  "guarded-writes": {
    meaning:
      "Only the owner of an election or a lock writes what it guards, and never from a value that another owner has replaced.",
    source: "recipes",
    evidence: "an application's traffic, `--election` and `--guards`",
    cover: "a write of a guarded znode",
    advice: "check --guards",
  },
  "queue-elements": {
    meaning: "Each element is dequeued once, and none is lost.",
    source: "recipes",
    evidence: "enqueue and dequeue operations",
    cover: "a response to a dequeue",
  },
  "queue-order": {
    meaning: "Elements are dequeued in FIFO order.",
    source: "recipes",
    evidence: "enqueue and dequeue operations",
    cover: "a dequeue from a queue that may have two elements",
  },
  "queue-remains": {
    meaning: "Every element left in the queue was enqueued, and not dequeued.",
    source: "recipes",
    evidence: "those, and a final read of the queue",
    cover: "a final list after an enqueue",
  },
  "double-barrier": {
    meaning: "Nobody enters or leaves a barrier before all others are there.",
    source: "recipes",
    evidence: "enter and leave operations",
    cover: "a passage through a barrier for two or more",
    advice: "use more --clients, or increase --time",
  },
  membership: {
    meaning: "A list of members shows one state of the group, which may be stale.",
    source: "paper",
    evidence: "join and leave operations, and lists of members",
    cover: "a list with a member",
  },
  "current-members": {
    meaning: "A list shows every member that joined before it, and whose lease cannot have expired.",
    source: "paper",
    evidence: "join and leave operations, and lists of members",
    cover: "a list after a join",
  },
  "final-members": {
    meaning: "The final member lists contain exactly the live members.",
    source: "paper",
    evidence: "join and leave operations, and lists of members",
    cover: "a final list of members",
  },
  "configuration-order": {
    meaning: "Nobody reads an older configuration after a newer one.",
    source: "paper",
    evidence: "the workload `configuration`",
    cover: "reads of two versions",
  },
  "configuration-last": {
    meaning: "Every client eventually has the latest configuration.",
    source: "paper",
    evidence: "the workload `configuration`",
    cover: "a reader that catches up after an acknowledged write",
  },
  "unique-ids": {
    meaning: "No id is issued twice.",
    source: "guide",
    evidence: "generate operations",
    cover: "a second id",
  },
  "increasing-ids": {
    meaning: "An id that is asked for later is greater.",
    source: "guide",
    evidence: "generate operations",
    cover: "an id that is asked for after another was issued",
  },
  audits: {
    meaning: "Transfers between accounts never change the sum of all balances.",
    source: "guide",
    evidence: "the workload `multi`",
    cover: "an audit after a transfer has begun",
  },
  "failed-multis": {
    meaning: "A multi whose check fails changes nothing.",
    source: "guide",
    evidence: "the workload `multi`",
    cover: "a response to a multi whose check fails",
  },
  "final-balances": {
    meaning: "Every acknowledged transfer is in the final balances once.",
    source: "guide",
    evidence: "the workload `multi`",
    cover: "a final balance after a transfer",
  },
  "own-ephemerals-stay": {
    meaning: "A session finds the ephemeral znodes that it created.",
    source: "guide",
    evidence: "the workload `sessions`",
    cover: "a session that looks for its own ephemeral znode",
  },
  "ephemerals-go": {
    meaning: "Ephemeral znodes are gone when their session was closed.",
    source: "guide",
    evidence: "the workload `sessions`",
    cover: "a final list after the owner of an ephemeral znode has closed its session",
  },
};
