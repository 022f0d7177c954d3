import { inWords } from "../plural.ts";
import {
  clients,
  disabled,
  each,
  opaque,
  servers,
  setOf,
  table,
  vacuous,
  vocabulary,
  nameOf,
  type Client,
  type FiniteSet,
  type Model,
  type ModelDefinition,
  type Now,
  type PerServer,
  type Server,
} from "../specification/index.ts";

/*
 * Paxos: acceptors choose one value forever, over numbered ballots, in two phases.
 * Lamport, "The Part-Time Parliament", TOCS 1998; the specification is Paxos of tlaplus/Examples, state for
 * state. Messages stay forever, so a lost message is one that is never received.
 */

/**
 * What a ballot's leader sends: "1a" asks to join ballot `bal`, and "2a" proposes `val` in it. Values have
 * the type `Client` because, like clients, they are interchangeable identities.
 */
type Request =
  | { readonly type: "1a"; readonly bal: number }
  | { readonly type: "2a"; readonly bal: number; readonly val: Client };
/** An acceptor joins ballot `bal`, and reports the ballot `mbal` and the value `mval` of its last vote. */
type Promise1b = {
  readonly type: "1b";
  readonly bal: number;
  readonly mbal: number;
  readonly mval: Client | null;
};
type Vote = { readonly type: "2b"; readonly bal: number; readonly val: Client };

/** Stands for a ballot until an acceptor has joined one, or has voted. Real ballots count from 0. */
const noBallot = -1;

interface Paxos {
  /** The highest ballot that an acceptor has heard of. */
  maxBal: PerServer<number>;
  /** Its last vote: the ballot and the value. */
  maxVBal: PerServer<number>;
  maxVal: PerServer<Client | null>;
  /** What the ballots' leaders have sent. */
  requests: FiniteSet<Request>;
  /** What each acceptor has answered. */
  responses: PerServer<FiniteSet<Promise1b | Vote>>;
}

const { action, invariant, witness } = vocabulary<Paxos>();

/** Every smallest majority of a set. Any two of them share a member, which is all that Paxos needs. */
function minimalMajorities(members: readonly Server[]): readonly FiniteSet<Server>[] {
  const size = Math.floor(members.length / 2) + 1;
  return combinations(members, size).map((quorum) => setOf(...quorum));
}

/** Every way to choose `count` of the members. */
function combinations(members: readonly Server[], count: number): Server[][] {
  if (count === 0) return [[]];
  return members.flatMap((first, index) =>
    combinations(members.slice(index + 1), count - 1).map((others): Server[] => [first, ...others]),
  );
}

function build(
  counts: { readonly acceptors: number; readonly ballots: number; readonly values: number },
  variant: string | undefined,
): Model<Paxos> {
  const Acceptor = servers(counts.acceptors, { symmetric: true, prefix: "a" });
  const Value = clients(counts.values, { symmetric: true, prefix: "v" });
  const Ballot = Array.from({ length: counts.ballots }, (_, ballot) => ballot);
  const Quorum = minimalMajorities(Acceptor.members);

  /** Asks the acceptors to join the ballot. Never disabled. */
  const Phase1a = action(
    "Phase1a",
    Ballot.map((b) => [b] as const),
    (now, next, b) => {
      next.requests = now.requests.with({ type: "1a", bal: b });
    },
  );

  /** The acceptor joins a ballot and reports its last vote. */
  const Phase1b = action(
    "Phase1b",
    each(Acceptor).flatMap(([a]) => Ballot.map((b) => [a, b] as const)),
    (now, next, a, b) => {
      if (b <= now.maxBal[a] || !now.requests.has({ type: "1a", bal: b })) return disabled;
      next.maxBal[a] = b;
      next.responses[a] = now.responses[a].with({
        type: "1b",
        bal: b,
        mbal: now.maxVBal[a],
        mval: now.maxVal[a],
      });
    },
  );

  /**
   * Proposes v in ballot b if a quorum Q has joined it, and either no member of Q has voted or v is what the
   * member `voter` voted for in the highest ballot. TLC yields a successor for each such Q and voter.
   */
  const choices = Ballot.flatMap((b) =>
    Value.members.flatMap((v) =>
      Quorum.flatMap((Q) => [null, ...Q].map((voter) => [b, v, Q, voter] as const)),
    ),
  );
  const Phase2a = action("Phase2a", choices, (now, next, b, v, Q, voter) => {
    // A ballot has at most one proposal.
    if (now.requests.some((m) => m.type === "2a" && m.bal === b)) return disabled;
    const promises = new Map<Server, Promise1b>();
    for (const a of Q) {
      const promise = now.responses[a].find((m) => m.type === "1b" && m.bal === b) as Promise1b | undefined;
      if (promise === undefined) return disabled;
      promises.set(a, promise);
    }
    // If an earlier ballot has chosen a value, a member of Q has voted for it, because quorums overlap. So
    // the leader is free to pick v only if nobody in Q has voted. The parameter `voter` is null for that
    // case.
    const votes = [...promises.values()].filter((m) => m.mbal !== noBallot);
    if (voter === null) {
      if (votes.length > 0 && variant !== "ignored-votes") return disabled;
    } else {
      const vote = promises.get(voter);
      if (vote === undefined || vote.mbal === noBallot || vote.mval !== v) return disabled;
      if (votes.some((m) => m.mbal > vote.mbal)) return disabled;
    }
    next.requests = now.requests.with({ type: "2a", bal: b, val: v });
  });

  /** The acceptor votes, unless it has joined a higher ballot. */
  const Phase2b = action(
    "Phase2b",
    each(Acceptor).flatMap(([a]) => Ballot.flatMap((b) => Value.members.map((v) => [a, b, v] as const))),
    (now, next, a, b, v) => {
      if (!now.requests.has({ type: "2a", bal: b, val: v })) return disabled;
      if (b < now.maxBal[a] && variant !== "broken-promise") return disabled;
      next.maxBal[a] = b;
      next.maxVBal[a] = b;
      next.maxVal[a] = v;
      next.responses[a] = now.responses[a].with({ type: "2b", bal: b, val: v });
    },
  );

  /** The values for which a whole quorum has voted in one ballot. */
  const chosen = ({ responses }: Now<Paxos>): readonly Client[] =>
    Value.members.filter((v) =>
      Ballot.some((b) =>
        Quorum.some((Q) => Q.every((a) => responses[a].has({ type: "2b", bal: b, val: v }))),
      ),
    );

  return {
    name: "paxos",
    parameters: counts,
    ...(variant === undefined ? {} : { variant }),
    identities: [Acceptor, Value],
    initial: [
      {
        maxBal: table(Acceptor, () => noBallot),
        maxVBal: table(Acceptor, () => noBallot),
        maxVal: table(Acceptor, () => null),
        requests: setOf(),
        responses: table(Acceptor, () => setOf()),
      },
    ],
    actions: [Phase1a, Phase2a, Phase1b, Phase2b],
    presentation: {
      finding: ({ property, now }) => ({
        sentence:
          property === "Consistency"
            ? `${inWords(chosen(now).map(nameOf))} are both chosen`
            : "No value can be chosen any more",
      }),
    },
    invariants: [
      invariant({ name: "Consistency", meaning: "At most one value is chosen." }, (now) => {
        const values = chosen(now);
        return values.length === 0 ? vacuous : values.length === 1;
      }),
    ],
    witnesses: [
      witness({ name: "ValueChosen", meaning: "A value is chosen." }, (now) => chosen(now).length > 0),
    ],
    recoverable: [
      {
        name: "ValueCanBeChosen",
        meaning: "While a ballot is left, a value can still be chosen.",
        // No acceptor has joined the highest ballot yet, and no later ballot can interrupt that one.
        from: (now) => Acceptor.members.every((a) => now.maxBal[a] < counts.ballots - 1),
        to: (now) => chosen(now).length > 0,
      },
    ],
  };
}

export const paxos: ModelDefinition = {
  kind: "model",
  name: "paxos",
  summary: "consensus on one value by ballots and quorums",
  source: "tlaplus/Examples, Paxos; Lamport, TOCS 1998",
  parameters: {
    acceptors: { kind: "integer", summary: "acceptors", default: 3, minimum: 1, maximum: 7 },
    ballots: { kind: "integer", summary: "ballots", default: 2, minimum: 1, maximum: 5 },
    values: { kind: "integer", summary: "values that may be proposed", default: 2, minimum: 1, maximum: 5 },
  },
  variants: {
    "ignored-votes": {
      summary:
        "a proposer picks any value, though an earlier round of voting may already have chosen another",
      holds: false,
      property: "Consistency",
    },
    "broken-promise": {
      summary: "an acceptor votes in an old round, though it has promised to take part only in newer ones",
      holds: false,
      property: "Consistency",
    },
  },
  exploration: { symmetry: true },
  build(parameters, variant) {
    const { acceptors, ballots, values } = parameters as {
      acceptors: number;
      ballots: number;
      values: number;
    };
    return opaque(build({ acceptors, ballots, values }, variant));
  },
};
