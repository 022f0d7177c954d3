import { InputError } from "../errors.ts";
import {
  atMost,
  each,
  unreduced,
  forAll,
  opaque,
  servers,
  vacuous,
  type Model,
  type ModelDefinition,
  type Parameters,
  type Server,
  type Witness,
  type Now,
} from "../specification/index.ts";
import { lookForLeader } from "./look-for-leader.ts";
import { presentation } from "./presentation.ts";
import { reduced } from "./reduction.ts";
import { fle, initialState, type Fle } from "./state.ts";
import { terms } from "./terms.ts";
import { countingOf } from "./votes.ts";
import { workerReceiver } from "./worker-receiver.ts";

/*
 * Assembles the model of ZooKeeper's leader election: its actions, bounds and properties. Servers send each
 * other their votes in *notifications*, and adopt any better vote, until a quorum agrees. Each new attempt
 * is a *round*, which a server counts in its `logicalClock`.
 *
 * With `--unreduced`, the actions are those of the published specification. By default, reduction.ts wraps
 * them to save states. A property returns `vacuous` where its premise is false.
 */

/** The integer parameters, which keep the model finite. They are described at the end of the file. */
type Bounds = Readonly<
  Record<"servers" | "rounds" | "epochs" | "transactions" | "notifications" | "messages", number>
>;

function build(parameters: Parameters, variant: string | undefined): Model<Fle> {
  const bound = parameters as Bounds;
  // The order of the servers breaks ties between equal votes, so they are not symmetric.
  const all = servers(bound.servers, { symmetric: false });
  const counting = countingOf(all, variant);
  const { members } = all;
  const election = [...lookForLeader(all, counting), workerReceiver(all)];
  const isUnreduced = parameters["unreduced"] === true;
  if (!isUnreduced && bound.notifications !== 1)
    throw new InputError("--notifications limits only the unreduced model", "add --unreduced");

  return {
    name: "fast-leader-election",
    parameters,
    ...(variant === undefined ? {} : { variant }),
    reduction: isUnreduced ? undefined : "reduced",
    identities: [all],
    initial: [initialState(all)],
    actions: [...(isUnreduced ? election : reduced(all, election)), ...terms(all)],
    constraint: (now) => isWithinBounds(members, bound, now),
    invariants: [
      fle.invariant(
        { name: "QuorumElects", meaning: "A server leads only if a quorum has voted for it." },
        (now) =>
          forAll(members, (i) => {
            if (now.state[i] !== "LEADING") return vacuous;
            return now.leadingVoteSet[i].size * 2 > members.length;
          }),
      ),
    ],
    stepProperties: [
      fle.stepProperty(
        { name: "VotesImprove", meaning: "Within a round, a server changes its vote only for a better one." },
        each(all),
        (before, after, i) => {
          const old = before.currentVote[i];
          const vote = after.currentVote[i];
          const sameRound = after.state[i] === "LOOKING" && before.logicalClock[i] === after.logicalClock[i];
          // The old vote must not beat the new one. A variant may change `counting.beats`, and would then
          // approve of its own mistake. So this compares votes as the correct election does.
          return old === vote || !sameRound ? vacuous : !countingOf(all, undefined).beats(old, vote);
        },
      ),
    ],
    witnesses: [
      fle.witness({ name: "AllAgree", meaning: "One server leads, and all others follow it." }, (now) =>
        members.some((leader) =>
          members.every(
            (i) =>
              now.currentVote[i].proposedLeader === leader &&
              now.state[i] === (i === leader ? "LEADING" : "FOLLOWING"),
          ),
        ),
      ),
      // Among two servers, a leader needs both votes. So two leaders can occur only with three or more.
      ...(members.length > 2 ? [twoLeaders(members)] : []),
    ],
    presentation: presentation(members),
  };
}

/**
 * The checker does not continue from a state beyond these bounds. The `version` of a received vote counts
 * the notifications that server i has recorded from server j in one round.
 */
function isWithinBounds(members: readonly Server[], bound: Bounds, now: Now<Fle>): boolean {
  return members.every(
    (i) =>
      now.logicalClock[i] <= bound.rounds &&
      now.currentEpoch[i] <= bound.epochs &&
      now.history[i].length <= bound.transactions &&
      now.recvQueue[i].length <= bound.messages &&
      members.every(
        (j) =>
          now.electionMsgs[i][j].length <= bound.messages &&
          now.receiveVotes[i][j].version <= bound.notifications &&
          now.outOfElection[i][j].version <= bound.notifications,
      ),
  );
}

/** An election alone can produce two leaders. That is why a leader must gather a quorum again afterwards. */
function twoLeaders(members: readonly Server[]): Witness<Fle> {
  return fle.witness(
    { name: "TwoLeaders", meaning: "Two servers believe that they lead." },
    (now) => members.filter((i) => now.state[i] === "LEADING").length > 1,
  );
}

const integer = (summary: string, range: Record<"default" | "minimum" | "maximum", number>) =>
  ({ kind: "integer", summary, ...range }) as const;

export const fastLeaderElection: ModelDefinition = {
  kind: "model",
  name: "fast-leader-election",
  summary: "how ZooKeeper's servers find a leader: votes, rounds and notifications",
  source: "apache/zookeeper, zookeeper-specifications/system-spec/zk-3.7/FastLeaderElection.tla",
  parameters: {
    servers: integer("servers", { default: 3, minimum: 1, maximum: 5 }),
    rounds: integer("rounds of the election after the first (logicalClock)", {
      default: 1,
      minimum: 0,
      maximum: 9,
    }),
    epochs: integer("epochs that leaders begin", { default: 0, minimum: 0, maximum: 9 }),
    transactions: integer("transactions in a history", { default: 0, minimum: 0, maximum: 9 }),
    notifications: integer(
      "with --unreduced: notifications of one round that a server counts from another one",
      { default: 1, minimum: 0, maximum: 9 },
    ),
    messages: integer(
      "notifications under way from one server to another, and with --unreduced also waiting at a server",
      { default: 1, minimum: 0, maximum: 9 },
    ),
    unreduced,
  },
  variants: {
    "half-quorum": {
      summary: "the votes of exactly half of the servers elect a leader, though that needs a majority",
      holds: false,
      property: "QuorumElects",
      parameters: { servers: 2 },
    },
    "any-vote": {
      summary: "a server adopts every vote that it receives, even one for a worse candidate",
      holds: false,
      property: "VotesImprove",
    },
  },
  bounds: ["servers", "rounds", "epochs", "transactions"],
  furtherSearches: (parameters) =>
    parameters["unreduced"] === true
      ? []
      : [
          {
            parameters: {
              ...atMost(parameters, { servers: 2, rounds: 1, epochs: 1, transactions: 1, messages: 1 }),
              unreduced: true,
            },
          },
        ],
  build: (parameters, variant) => opaque(build(parameters, variant)),
};
