import {
  at,
  clients,
  disabled,
  each,
  forAll,
  opaque,
  pairs,
  product,
  servers,
  setOf,
  vacuous,
  vocabulary,
  type FiniteSet,
  type Model,
  type ModelDefinition,
  type Now,
  type Server,
  type Client,
  type IdentitySet,
  type Invariant,
} from "../specification/index.ts";
import {
  everSent,
  has,
  addMessage,
  receive,
  undelivered,
  type RaftMessage,
  type RaftLogEntry,
} from "./raft-messages.ts";
import { presentation } from "./raft-presentation.ts";
import { initialState, type Raft } from "./raft-state.ts";

/*
 * Raft: a log replicated by elected leaders, one per term.
 * Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014; the
 * specification is Raft of Vanlightly/raft-tlaplus (standard-raft), state for state, without its view.
 *
 * The names are those of that specification: `i` is the server that acts, `j` its peer, and the fields of a
 * message `m` begin with "m". An action reads the state `now`, and writes `next` or returns `disabled`. Log
 * indexes count from 1, as `at` does. A variant seeds one defect; they are listed at the end of the file.
 */

interface Bounds {
  readonly servers: number;
  readonly values: number;
  readonly elections: number;
  readonly restarts: number;
}

const { action, invariant, witness } = vocabulary<Raft>();

const lastTerm = (log: readonly RaftLogEntry[]): number => log.at(-1)?.term ?? 0;

const send = (next: Raft, message: RaftMessage): void => {
  next.messages[message.mdest] = addMessage(next.messages[message.mdest], message);
};
const deliver = (next: Raft, message: RaftMessage): void => {
  next.messages[message.mdest] = receive(next.messages[message.mdest], message);
};
const wasSent = (now: Now<Raft>, message: RaftMessage): boolean => has(now.messages[message.mdest], message);

/** `Reply`: the request is delivered, the response sent, perhaps again. */
const reply = (next: Raft, response: RaftMessage, request: RaftMessage): void => {
  deliver(next, request);
  send(next, response);
};

function build(bounds: Bounds, variant: string | undefined): Model<Raft> {
  const Server = servers(bounds.servers, { symmetric: true });
  const Value = clients(bounds.values, { symmetric: true, prefix: "v" });
  const all = Server.members;
  const isQuorum = (set: FiniteSet<Server>): boolean => set.size * 2 > all.length;

  const isEnoughToCommit = variant === "commits-alone" ? (): boolean => true : isQuorum;
  // That variant is declared `alone` below, so only the property that it is meant to break is checked.
  const isChecked = (name: string): boolean => variant !== "commits-alone" || name === "NoLogDivergence";

  /**
   * The parameters of an action that handles a message. For each server, a function lists its undelivered
   * messages of this type and of its current term. `earlierTerms` adds those of the terms before.
   */
  const receivable = <T extends RaftMessage["mtype"]>(
    mtype: T,
    { earlierTerms }: { readonly earlierTerms: boolean },
  ) =>
    all.map(
      (i) => (now: Now<Raft>) =>
        [...undelivered(now.messages[i], mtype)]
          .filter((m) => m.mterm === now.currentTerm[i] || (earlierTerms && m.mterm < now.currentTerm[i]))
          .map((m) => [m as Extract<RaftMessage, { mtype: T }>] as const),
    );

  /** A server keeps only what Raft stores on disk: its term, its vote and its log. */
  const Restart = action(
    "Restart",
    each(Server),
    (now, next, i) => {
      if (now.restartCtr >= bounds.restarts) return disabled;
      next.state[i] = "Follower";
      next.votesGranted[i] = setOf();
      for (const j of all) {
        next.nextIndex[i][j] = 1;
        next.matchIndex[i][j] = 0;
        next.pendingResponse[i][j] = false;
      }
      next.commitIndex[i] = 0;
      next.restartCtr = now.restartCtr + 1;
    },
    { fault: true },
  );

  /** The server times out, votes for itself, and asks all others. */
  const RequestVote = action("RequestVote", each(Server), (now, next, i) => {
    if (now.electionCtr >= bounds.elections || now.state[i] === "Leader") return disabled;
    const mterm = now.currentTerm[i] + 1;
    for (const j of all.filter((other) => other !== i)) {
      const request: RaftMessage = {
        mtype: "RequestVoteRequest",
        mterm,
        mlastLogTerm: lastTerm(now.log[i]),
        mlastLogIndex: now.log[i].length,
        msource: i,
        mdest: j,
      };
      if (wasSent(now, request)) return disabled;
      send(next, request);
    }
    next.state[i] = "Candidate";
    next.currentTerm[i] = mterm;
    next.votedFor[i] = i;
    next.votesGranted[i] = setOf(i);
    next.electionCtr = now.electionCtr + 1;
  });

  const BecomeLeader = action("BecomeLeader", each(Server), (now, next, i) => {
    if (now.state[i] !== "Candidate" || !isQuorum(now.votesGranted[i])) return disabled;
    next.state[i] = "Leader";
    for (const j of all) {
      next.nextIndex[i][j] = now.log[i].length + 1;
      next.matchIndex[i][j] = 0;
      next.pendingResponse[i][j] = false;
    }
  });

  /** Each value is submitted once. Its `acked` goes from null to false here, and to true at its commit. */
  const ClientRequest = action("ClientRequest", product(Server, Value), (now, next, i, value) => {
    if (now.state[i] !== "Leader" || now.acked[value] !== null) return disabled;
    next.log[i] = [...now.log[i], { term: now.currentTerm[i], value }];
    next.acked[value] = false;
  });

  /**
   * The leader commits the entries that a quorum has, if the last one is from its own term. An entry of an
   * earlier term can still be overwritten although a quorum has it (figure 8 of the paper).
   */
  const AdvanceCommitIndex = action("AdvanceCommitIndex", each(Server), (now, next, i) => {
    if (now.state[i] !== "Leader") return disabled;
    const log = now.log[i];
    // The leader counts itself. It sends itself no requests, so its own `matchIndex` stays 0.
    const serversWithEntry = (index: number): FiniteSet<Server> =>
      setOf(i, ...all.filter((k) => now.matchIndex[i][k] >= index));
    // Raft counts entries from 1.
    const commitIndex = log.findLastIndex((_, offset) => isEnoughToCommit(serversWithEntry(offset + 1))) + 1;
    if (commitIndex <= now.commitIndex[i]) return disabled;
    if (at(log, commitIndex).term !== now.currentTerm[i]) return disabled;
    const committed = log.slice(now.commitIndex[i], commitIndex).map((entry) => entry.value);
    next.commitIndex[i] = commitIndex;
    for (const value of Value.members) {
      if (now.acked[value] === false) next.acked[value] = committed.includes(value);
    }
  });

  /** The leader sends a follower the next entry, or none. An empty request is sent only once. */
  const AppendEntries = action("AppendEntries", pairs(Server), (now, next, i, j) => {
    if (now.state[i] !== "Leader" || now.pendingResponse[i][j]) return disabled;
    const log = now.log[i];
    const nextIndex = now.nextIndex[i][j];
    // If the follower has the whole log, `nextIndex` is beyond its end, and the request has no entries.
    const lastEntry = Math.min(log.length, nextIndex);
    const request: RaftMessage = {
      mtype: "AppendEntriesRequest",
      mterm: now.currentTerm[i],
      mprevLogIndex: nextIndex - 1,
      mprevLogTerm: nextIndex > 1 ? at(log, nextIndex - 1).term : 0,
      mentries: log.slice(nextIndex - 1, lastEntry),
      // The follower may commit only as far as this request shows that its log matches the leader's.
      mcommitIndex: Math.min(now.commitIndex[i], lastEntry),
      msource: i,
      mdest: j,
    };
    if (request.mentries.length === 0 && wasSent(now, request)) return disabled;
    next.pendingResponse[i][j] = true;
    send(next, request);
  });

  /**
   * A message of a later term, delivered or not, advances the term of its receiver. This step does not
   * consume the message. The handlers below accept it only afterwards, when the terms are equal.
   */
  const UpdateTerm = action(
    "UpdateTerm",
    all.map((i) => (now: Now<Raft>) => {
      const term = now.currentTerm[i];
      return [...everSent(now.messages[i])].filter((m) => m.mterm > term).map((m) => [m] as const);
    }),
    (_, next, m) => {
      next.currentTerm[m.mdest] = m.mterm;
      next.state[m.mdest] = "Follower";
      next.votedFor[m.mdest] = null;
    },
    { actor: (m) => m.mdest },
  );

  /** A server votes once in a term, for a candidate whose log is not behind its own (§5.4.1). */
  const HandleRequestVoteRequest = action(
    "HandleRequestVoteRequest",
    receivable("RequestVoteRequest", { earlierTerms: true }),
    (now, next, m) => {
      const { mdest: i, msource: j } = m;
      const logOk =
        m.mlastLogTerm > lastTerm(now.log[i]) ||
        (m.mlastLogTerm === lastTerm(now.log[i]) && m.mlastLogIndex >= now.log[i].length);
      const mayVote = now.votedFor[i] === null || now.votedFor[i] === j || variant === "votes-twice";
      const mvoteGranted = m.mterm === now.currentTerm[i] && (logOk || variant === "ignores-logs") && mayVote;
      if (mvoteGranted) next.votedFor[i] = j;
      const mterm = now.currentTerm[i];
      reply(next, { mtype: "RequestVoteResponse", mterm, mvoteGranted, msource: i, mdest: j }, m);
    },
    { actor: (m) => m.mdest },
  );

  const HandleRequestVoteResponse = action(
    "HandleRequestVoteResponse",
    receivable("RequestVoteResponse", { earlierTerms: false }),
    (now, next, m) => {
      if (m.mvoteGranted) next.votesGranted[m.mdest] = now.votesGranted[m.mdest].with(m.msource);
      deliver(next, m);
    },
    { actor: (m) => m.mdest },
  );

  /** `LogOk`: the follower has the previous entry. */
  const logOk = (
    log: readonly RaftLogEntry[],
    m: Extract<RaftMessage, { mtype: "AppendEntriesRequest" }>,
  ): boolean => m.mprevLogIndex === 0 || log[m.mprevLogIndex - 1]?.term === m.mprevLogTerm;

  /** The server rejects a request of an earlier term, or as a follower one that does not fit its log. */
  const RejectAppendEntriesRequest = action(
    "RejectAppendEntriesRequest",
    receivable("AppendEntriesRequest", { earlierTerms: true }),
    (now, next, m) => {
      const { mdest: i, msource: j } = m;
      const mterm = now.currentTerm[i];
      if (m.mterm === mterm && (now.state[i] !== "Follower" || logOk(now.log[i], m))) return disabled;
      reply(
        next,
        { mtype: "AppendEntriesResponse", mterm, msuccess: false, mmatchIndex: 0, msource: i, mdest: j },
        m,
      );
    },
    { actor: (m) => m.mdest },
  );

  /** The follower replaces everything after the previous entry. */
  const AcceptAppendEntriesRequest = action(
    "AcceptAppendEntriesRequest",
    receivable("AppendEntriesRequest", { earlierTerms: false }),
    (now, next, m) => {
      const { mdest: i, msource: j } = m;
      const log = now.log[i];
      if (now.state[i] === "Leader" || !logOk(log, m)) return disabled;
      next.state[i] = "Follower";
      next.commitIndex[i] = m.mcommitIndex;
      next.log[i] = [...log.slice(0, m.mprevLogIndex), ...m.mentries];
      const response: RaftMessage = {
        mtype: "AppendEntriesResponse",
        mterm: now.currentTerm[i],
        msuccess: true,
        mmatchIndex: m.mprevLogIndex + m.mentries.length,
        msource: i,
        mdest: j,
      };
      reply(next, response, m);
    },
    { actor: (m) => m.mdest },
  );

  /** After a rejection, the leader goes back one entry, until the two logs match. */
  const HandleAppendEntriesResponse = action(
    "HandleAppendEntriesResponse",
    receivable("AppendEntriesResponse", { earlierTerms: false }),
    (now, next, m) => {
      const { mdest: i, msource: j } = m;
      if (m.msuccess) {
        next.nextIndex[i][j] = m.mmatchIndex + 1;
        next.matchIndex[i][j] = m.mmatchIndex;
      } else next.nextIndex[i][j] = Math.max(now.nextIndex[i][j] - 1, 1);
      next.pendingResponse[i][j] = false;
      deliver(next, m);
    },
    { actor: (m) => m.mdest },
  );

  return {
    name: "raft",
    parameters: { ...bounds },
    ...(variant === undefined ? {} : { variant }),
    identities: [Server, Value],
    initial: [initialState(Server, Value)],
    actions: [
      Restart,
      RequestVote,
      BecomeLeader,
      ClientRequest,
      AdvanceCommitIndex,
      AppendEntries,
      UpdateTerm,
      HandleRequestVoteRequest,
      HandleRequestVoteResponse,
      RejectAppendEntriesRequest,
      AcceptAppendEntriesRequest,
      HandleAppendEntriesResponse,
    ],
    presentation: presentation(all),
    invariants: invariants(Server, Value).filter(({ name }) => isChecked(name)),
    witnesses: [
      witness({ name: "ValueCommits", meaning: "A client is told that its value is committed." }, (now) =>
        Value.members.some((value) => now.acked[value] === true),
      ),
    ],
  };
}

function invariants(Server: IdentitySet<Server>, Value: IdentitySet<Client>): Invariant<Raft>[] {
  const all = Server.members;
  return [
    invariant(
      {
        name: "NoLogDivergence",
        meaning: "Any two servers have the same entries up to where both have committed.",
      },
      (now) =>
        forAll(pairs(Server), ([one, other]) => {
          const common = Math.min(now.commitIndex[one], now.commitIndex[other]);
          if (common === 0) return vacuous;
          return [...Array(common).keys()].every((index) => {
            const a = at(now.log[one], index + 1);
            const b = at(now.log[other], index + 1);
            return a.term === b.term && a.value === b.value;
          });
        }),
    ),
    invariant(
      {
        name: "LeaderHasAllAckedValues",
        meaning: "The latest leader has every value that a client was told is committed.",
      },
      (now) =>
        forAll(product(Server, Value), ([i, value]) => {
          if (now.acked[value] !== true || now.state[i] !== "Leader") return vacuous;
          // A deposed leader that has not heard of the later term may lack that term's values.
          if (all.some((l) => now.currentTerm[l] > now.currentTerm[i])) return vacuous;
          return now.log[i].some((entry) => entry.value === value);
        }),
    ),
    /** Not in the specification; the paper's Election Safety. */
    invariant({ name: "OneLeaderPerTerm", meaning: "No term has two leaders." }, (now) => {
      const terms = all.filter((i) => now.state[i] === "Leader").map((i) => now.currentTerm[i]);
      return terms.length === 0 ? vacuous : new Set(terms).size === terms.length;
    }),
  ];
}

export const raft: ModelDefinition = {
  kind: "model",
  name: "raft",
  summary: "a replicated log by elected leaders",
  source: "Vanlightly/raft-tlaplus, standard-raft; Ongaro and Ousterhout, USENIX ATC 2014",
  parameters: {
    servers: { kind: "integer", summary: "servers", default: 3, minimum: 1, maximum: 5 },
    values: { kind: "integer", summary: "values that clients submit", default: 1, minimum: 1, maximum: 4 },
    elections: { kind: "integer", summary: "MaxElections", default: 1, minimum: 0, maximum: 5 },
    restarts: { kind: "integer", summary: "MaxRestarts", default: 1, minimum: 0, maximum: 5 },
  },
  variants: {
    "votes-twice": {
      summary: "a server votes for every candidate, even twice in one term",
      holds: false,
      property: "OneLeaderPerTerm",
      parameters: { elections: 2, restarts: 0 },
    },
    "commits-alone": {
      summary: "a leader commits entries without waiting for a quorum",
      holds: false,
      property: "NoLogDivergence",
      alone: true,
      parameters: { values: 2, elections: 2, restarts: 0 },
    },
    "ignores-logs": {
      summary: "a server votes for a candidate whose log is behind its own",
      holds: false,
      property: "LeaderHasAllAckedValues",
      parameters: { elections: 2, restarts: 0 },
    },
  },
  exploration: { symmetry: true },
  build(parameters, variant) {
    const { servers: count, values, elections, restarts } = parameters as unknown as Bounds;
    return opaque(build({ servers: count, values, elections, restarts }, variant));
  },
};
