import {
  disabled,
  each,
  nameOf,
  opaque,
  table,
  vacuous,
  measuring,
  vocabulary,
  withVariants,
  type Action,
  type Client,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
  type PerClient,
  type Taken,
  type Breach,
  type BreachDescription,
  type IdentitySet,
  type Witness,
} from "../../specification/index.ts";
import { childPath } from "../../sequential/index.ts";
import {
  clientsOf,
  ownsZnode,
  recipePresentation,
  serviceWords,
  treeOf,
  serviceFinding,
  type Participants,
  type ServiceState,
  type ServiceBounds,
} from "../service/index.ts";
import { electionTurns, fencing, nobodyGivesUp, noHerd, oneLeader } from "../../recipe-guarantees.ts";
import { fairness } from "../liveness.ts";
import { withAnswers } from "../answers.ts";
import {
  allowHerd,
  unorderedPairs,
  exploration,
  furtherSearches,
  livenessBounds,
  withSideEffects,
  herd,
  herdSize,
  integer,
  areFaultsExhausted,
  isUnaware,
  isUnwarned,
  keepsItsPart,
  selectProperties,
  reductionOf,
  serviceBounds,
  serviceOf,
  serviceParameters,
  wakesOne,
  type Properties,
} from "../recipe.ts";
import type { Recipe } from "../script.ts";
import { changed, clientShape } from "../variant.ts";
import {
  acceptToken,
  candidateDecisions,
  type CandidateCommand,
  type CandidateState,
  type ElectionVariant,
  type Guard,
} from "./decisions.ts";
import { candidateClaim, candidatesPath } from "./history-form.ts";
import { variants } from "./variants.ts";

/*
 * Each candidate creates an ephemeral sequential znode, and the lowest one leads (decisions.ts). A leader may
 * not notice that its session has expired, so two clients can believe that they lead. Fencing makes that
 * harmless: each leader writes with a token that is greater than its predecessor's. The *guard* says who
 * compares the tokens:
 *
 *     "resource"   the resource, in the same step as the write; this is correct
 *     "client"     the client, in an earlier step; a successor can write in between
 *     "nobody"     every write is accepted
 */

/**
 * The service, its candidates, and a resource outside of ZooKeeper that leaders write to under their fencing
 * token.
 */
interface Election extends ServiceState<CandidateState> {
  /** The token of the write that the resource accepted last; `noToken` before the first. */
  resource: number;
  /**
   * True for a client that has checked its token (AskWhetherToWrite) and has yet to write (GuardedWrite). It
   * will write whatever happens in between. Only the guard "client" has these two steps.
   */
  cleared: PerClient<boolean>;
}

const { action, invariant, stepProperty, witness, leadsTo } = vocabulary<Election>();

const electionPath = "/election";

/** Lower than every token, because a token is the czxid of a candidate's znode, and those count from 1. */
const noToken = 0;

function believes(now: Now<Election>, client: Client): boolean {
  return now.client[client].phase === "leading";
}

/** The client believes that it leads; its session has expired, and nothing has warned it. */
function isZombie(now: Now<Election>, client: Client): boolean {
  return believes(now, client) && isUnwarned(now, client);
}

/** The client believes that it leads, and its candidate znode exists, so nobody else can be the lowest. */
function leads(now: Now<Election>, client: Client): boolean {
  const candidate = now.client[client];
  return candidate.phase === "leading" && ownsZnode(now, client, childPath(electionPath, candidate.node));
}

/** The client's token if it leads, otherwise `noToken`. */
function tokenOf(now: Now<Election>, client: Client): number {
  const candidate = now.client[client];
  return candidate.phase === "leading" ? candidate.token : noToken;
}

/** Whether a resource whose last accepted token is `resource` accepts a write with `token`. */
function accepts(resource: number, token: number): boolean {
  return acceptToken(resource === noToken ? [] : [resource], token) !== "deposed";
}

/** The client believes that it leads, and the resource would accept its write. */
function mayWrite(now: Now<Election>, client: Client, guard: Guard): boolean {
  return believes(now, client) && (guard === "nobody" || accepts(now.resource, tokenOf(now, client)));
}

/** The rightful leader, if the resource has refused its write, or would still accept a zombie's. */
function unfencedLeader(now: Now<Election>, clients: readonly Client[]): Client | undefined {
  const [leader, second] = clients.filter((client) => leads(now, client));
  // Two of them are a case for OneLeader.
  if (leader === undefined || second !== undefined) return undefined;
  const token = tokenOf(now, leader);
  const isRival = (client: Client): boolean => isZombie(now, client) && tokenOf(now, client) >= token;
  return now.resource !== token || !accepts(token, token) || clients.some(isRival) ? leader : undefined;
}

function wantsToLead(now: Now<Election>, client: Client): boolean {
  const { phase } = now.client[client];
  return phase !== "out" && phase !== "leaving" && !isUnaware(now, client);
}

/**
 * A leader writes to the resource in the step in which it begins to lead. This adds that write to the
 * service's actions. A client that stalls before its first write stays in the phase "claiming" meanwhile.
 */
function withFirstWrites(
  actions: readonly Action<ServiceState<CandidateState>>[],
  guard: Guard,
): Action<Election>[] {
  return withSideEffects<CandidateState, Election>(actions, (next, client, before) => {
    const after = next.client[client];
    if (after.phase === before.phase) return;
    if (after.phase === "leading" && (guard === "nobody" || accepts(next.resource, after.token)))
      next.resource = after.token;
    // A client that stops leading gives up the write for which it was cleared.
    if (before.phase === "leading" && next.cleared[client]) next.cleared[client] = false;
  });
}

/**
 * The actions for a leader's later writes. Such a write repeats the leader's token, so it matters only if it
 * is *late*: a successor has meanwhile written a greater token. With the guard "client":
 *
 *     c1 leads, and writes token 1                 resource = 1
 *     AskWhetherToWrite: c1 is cleared to write
 *     c1's session expires; c2 leads, and writes   resource = 2
 *     GuardedWrite: c1 writes without asking       resource = 1, which violates Fencing
 *
 * A write arrives in the step in which it is sent. A client that stalls before it stands for a delayed write.
 */
function lateWrites(
  participants: Participants<CandidateState, CandidateCommand>,
  guard: Guard,
): Action<Election>[] {
  const late = (now: Now<Election>, client: Client): boolean =>
    believes(now, client) && tokenOf(now, client) < now.resource;
  const guarded = action("GuardedWrite", each(participants.all), (now, next, client) => {
    if (!late(now, client)) return disabled;
    const token = tokenOf(now, client);
    // A cleared client writes without a second check, although a successor has written since its first.
    if (guard === "nobody" || now.cleared[client] || accepts(now.resource, token)) next.resource = token;
    if (now.cleared[client]) next.cleared[client] = false;
  });
  if (guard !== "client") return [guarded];
  const ask = action("AskWhetherToWrite", each(participants.all), (now, next, client) => {
    if (now.cleared[client] || !mayWrite(now, client, guard)) return disabled;
    next.cleared[client] = true;
  });
  return [ask, guarded];
}

/** How a counterexample is recorded when `replay` performs it on an ensemble (`Recipe` in ../script.ts). */
const role: Recipe<CandidateState, Election>["role"] = {
  paths: { model: electionPath, workload: candidatesPath },
  waiting: ({ phase }) =>
    ["out", "leading", "leaving"].includes(phase) ? undefined : { f: "lead", value: null },
  claim: candidateClaim,
  resource: ({ resource }) => resource,
};

function build(parameters: Parameters, variant: ElectionVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  const { guard = "resource" } = variant;
  const all = clientsOf(bounds, { symmetric: true });
  const decisions = changed(candidateDecisions(electionPath), variant);
  const participants: Participants<CandidateState, CandidateCommand> = {
    all,
    decisions: () => decisions,
    begins: { commands: ["join"], times: Number(parameters["candidacies"]) },
    believes: ({ phase }) => phase === "leading",
  };
  const steps = [
    ...withFirstWrites(actions(participants, bounds), guard),
    ...lateWrites(participants, guard),
  ];

  const model: Model<Election> = {
    name: "leader-election",
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants, role },
    identities: [all],
    initial: [
      { ...initial(treeOf(electionPath), participants), resource: noToken, cleared: table(all, () => false) },
    ],
    actions: steps,
    fairness: fairness(steps, ["resign"]),
    ...properties(all, bounds, variant),
    presentation: {
      ...recipePresentation("Leader Election", "sc_leaderElection"),
      step: describeStep,
      finding,
    },
  };
  return opaque(withAnswers(selectProperties(model), participants, ["leaving"]));
}

function witnesses(all: IdentitySet<Client>): readonly Witness<Election>[] {
  return [
    witness({ name: "SomebodyLeads", meaning: "A client leads." }, (now) =>
      all.members.some((client) => leads(now, client)),
    ),
    witness(
      {
        name: "AZombieIsSucceeded",
        meaning: "A client still believes that it leads after its successor has written.",
        isOptional: true,
      },
      (now) => all.members.some((client) => isZombie(now, client) && tokenOf(now, client) < now.resource),
    ),
  ];
}

function properties(
  all: IdentitySet<Client>,
  bounds: ServiceBounds,
  variant: ElectionVariant,
): Properties<Election> {
  const isCandidate = (path: string): boolean => path.startsWith(`${electionPath}/`);
  const size = herdSize(wantsToLead, variant);
  const woken = herd<Election>(all, size, isCandidate);
  return {
    invariants: [
      invariant(oneLeader, unorderedPairs(all), (now, a, b) => {
        if (!believes(now, a) && !believes(now, b)) return vacuous;
        // Two clients may both believe that they lead only if the session of one has expired.
        return !believes(now, a) || !believes(now, b) || isZombie(now, a) || isZombie(now, b);
      }),
    ],
    stepProperties: [
      stepProperty(noHerd, (before, after) => wakesOne(before, after, size)),
      stepProperty(fencing, (before, after, { action }) => {
        // The token falls if the resource accepts a former leader's write after its successor's.
        if (after.resource < before.resource) return false;
        if (unfencedLeader(after, all.members) !== undefined) return false;
        // Only a late write puts fencing to the test, so no other step counts as exercising it.
        return action === "GuardedWrite" ? true : vacuous;
      }),
      stepProperty(nobodyGivesUp, keepsItsPart(wantsToLead, ["resign"])),
    ],
    witnesses: [...witnesses(all), ...measuring(woken)],
    recoverable: [
      {
        ...electionTurns.somebody,
        from: (now) =>
          areFaultsExhausted(now, bounds) && all.members.some((client) => wantsToLead(now, client)),
        to: (now) => all.members.some((client) => leads(now, client)),
      },
    ],
    temporalProperties: [
      {
        ...leadsTo(
          electionTurns.everybody,
          each(all),
          (now, client) => wantsToLead(now, client) && !believes(now, client),
          // A candidate whose session expires need not get its turn.
          (now, client) => believes(now, client) || !wantsToLead(now, client),
        ),
        isGivenUp: (now, client) => !believes(now, client as Client),
      },
    ],
    measures: [woken],
  };
}

function finding(breach: Breach<Now<Election>>): BreachDescription | undefined {
  if (breach.property !== fencing.name) return serviceFinding(breach);
  const { before, now } = breach;
  if (now.resource >= before.resource) {
    const leader = unfencedLeader(now, Object.keys(now.client) as unknown as Client[])!;
    return {
      sentence: `${nameOf(leader)} leads with token ${tokenOf(now, leader)}, which does not replace the resource's token ${before.resource}`,
    };
  }
  return {
    sentence: `A former leader writes with token ${now.resource}, after its successor wrote with ${before.resource}`,
  };
}

function describeStep(before: Now<Election>, after: Now<Election>, taken: Taken): string | undefined {
  const [client] = taken.parameters as readonly [Client];
  const token = `its token ${tokenOf(before, client)}`;
  switch (taken.action) {
    case "AskWhetherToWrite":
      return `${nameOf(client)}: asks the resource whether ${token} is good, and is told that it is`;
    case "GuardedWrite": {
      const outcome = after.resource === before.resource ? "refused" : "accepted";
      return `${nameOf(client)}: writes to the resource under ${token}, which is ${outcome}: token ${before.resource} has written`;
    }
    default:
      return serviceWords(before, after, taken);
  }
}

/** Leader election with ephemeral sequential znodes, and its common mistakes. */
export const leaderElectionModel: ModelDefinition = {
  kind: "model",
  name: "leader-election",
  summary: "an election by ephemeral sequential znodes, each watches its predecessor",
  source: "ZooKeeper Recipes and Solutions, Leader Election; Hunt et al., USENIX ATC 2010, §2.4",
  parameters: {
    ...serviceParameters({ clients: 3, expiries: 2, losses: 1 }),
    candidacies: integer("how often each client may stand for election", {
      default: 1,
      minimum: 1,
      maximum: 9,
    }),
    ...allowHerd,
  },
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(variants, { ...clientShape, guard: { oneOf: ["resource", "client", "nobody"] } }, build),
};
