import { inWords } from "../../plural.ts";
import { childPath } from "../../sequential/index.ts";
import {
  mention,
  opaque,
  vacuous,
  vocabulary,
  withVariants,
  nameOf,
  type Breach,
  type BreachDescription,
  type Client,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
  type IdentitySet,
} from "../../specification/index.ts";
import type { Decisions } from "../decisions.ts";
import { commandsTakeEffect, withAnswers } from "../answers.ts";
import {
  exploration,
  furtherSearches,
  livenessBounds,
  integer,
  isQuiet,
  isUnaware,
  reductionOf,
  serviceBounds,
  serviceOf,
  serviceParameters,
  type Properties,
} from "../recipe.ts";
import {
  childrenOf,
  find,
  firstAndOthers,
  noSession,
  recipePresentation,
  treeOf,
  shortName,
  type Participants,
  type ServiceState,
} from "../service/index.ts";
import { changed, clientShape } from "../variant.ts";
import {
  memberDecisions,
  memberListDecisions,
  type MembershipVariant,
  type MemberListState,
  type MemberState,
} from "./decisions.ts";
import { variants } from "./variants.ts";

/*
 * The model of group membership. The first client is the *consumer*, which keeps the list of members with a
 * watch (`MemberListState`). All others are *members*, which join by creating an ephemeral znode
 * (`MemberState`). The list may lag while a notification is under way, so the invariants apply only when none
 * is (`isQuiet`).
 */

type Membership = ServiceState<MemberState | MemberListState>;
const { invariant, witness } = vocabulary<Membership>();

const path = "/members";

/** The list that a consumer believes; undefined before its first read, and while it reads again. */
function listOf(now: Now<Membership>, consumer: Client): readonly string[] | undefined {
  const state = now.client[consumer];
  return state.phase === "settled" ? state.members : undefined;
}

/** The consumer's list if no pending message can still correct it; otherwise undefined. */
function listIfQuiet(now: Now<Membership>, consumer: Client): readonly string[] | undefined {
  return isQuiet(now, consumer) ? listOf(now, consumer) : undefined;
}

function build(parameters: Parameters, variant: MembershipVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  const { first: consumer, others: members, all } = firstAndOthers(bounds);
  const consumerDecisions = changed(memberListDecisions(path), variant.consumer);
  const decisionsOfMembers = new Map(
    members.members.map((member) => [
      member,
      // A znode is named "<c2>". In this form, symmetry reduction can rename the client within a path.
      changed(memberDecisions(path, mention(member)), variant.member),
    ]),
  );
  const participants: Participants<MemberState | MemberListState> = {
    all,
    decisions: (client) =>
      (decisionsOfMembers.get(client) ?? consumerDecisions) as Decisions<MemberState | MemberListState>,
    begins: { commands: ["join"], times: Number(parameters["joins"]) },
    // In these phases a client sends no requests, so its session can expire without its knowledge.
    believes: ({ phase }) => phase === "settled" || phase === "member",
  };
  const model: Model<Membership> = {
    name: "membership",
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants },
    identities: [members],
    initial: [initial(treeOf(path), participants)],
    actions: actions(participants, bounds),
    ...properties(consumer, members),
    presentation: {
      ...recipePresentation("Group Membership", "sc_outOfTheBox"),
      finding: (breach) => finding(breach, consumer),
    },
  };
  return opaque(withAnswers(model, participants, ["joining", "leaving", "unread", "reading"]));
}

function finding(
  { property, parameters, now }: Breach<Now<Membership>>,
  consumer: Client,
): BreachDescription {
  const name = nameOf(consumer);
  const [member] = parameters as readonly Client[];
  if (member !== undefined) {
    const other = nameOf(member);
    if (property === "NoDeadMember")
      return { sentence: `${name} still lists ${other}, whose session has expired`, marked: [name, other] };
    const problem =
      now.client[member].phase === "member"
        ? "has joined, but has no znode"
        : "has left, but its znode stays";
    return { sentence: `${other} ${problem}`, marked: [other] };
  }
  const list = listOf(now, consumer);
  if (list === undefined)
    return { sentence: `${name} waits for the list, but has sent no request`, marked: [name] };
  const actual = describeMembers(childrenOf(now.tree, path));
  return { sentence: `${name} lists ${describeMembers(list)}, but the group has ${actual}`, marked: [name] };
}

function describeMembers(names: readonly string[]): string {
  return inWords(names.map(shortName)) || "nobody";
}

function properties(consumer: Client, members: IdentitySet<Client>): Properties<Membership> {
  return {
    invariants: [
      invariant(
        {
          name: "ListIsRight",
          meaning:
            "As soon as no message is in flight to the consumer, its list holds exactly the live members.",
        },
        (now) => {
          if (now.client[consumer].phase === "unread" || !isQuiet(now, consumer)) return vacuous;
          return listOf(now, consumer)?.toSorted().join() === childrenOf(now.tree, path).toSorted().join();
        },
      ),
      invariant(
        {
          name: "NoDeadMember",
          meaning:
            "As soon as no message is in flight to the consumer, its list holds no member whose session has expired.",
        },
        members.members.map((member) => [member] as const),
        (now, member) => {
          // A member counts as dead only until it learns of its expiry, because it may then join again.
          const list = isUnaware(now, member) ? listIfQuiet(now, consumer) : undefined;
          return list === undefined ? vacuous : !list.includes(mention(member));
        },
      ),
      invariant(
        {
          name: "MemberHasZnode",
          meaning: "A client that has joined has its znode, and one that has left has none.",
        },
        members.members.map((member) => [member] as const),
        (now, member) => {
          const { phase } = now.client[member];
          if ((phase !== "member" && phase !== "outside") || isUnaware(now, member)) return vacuous;
          const znode = find(now.tree, childPath(path, mention(member)));
          // A persistent znode that an expiry has left behind is a case for NoDeadMember.
          return phase === "member" ? znode !== undefined : znode === undefined || znode.owner === noSession;
        },
      ),
    ],
    stepProperties: [commandsTakeEffect()],
    witnesses: [
      witness(
        { name: "AMemberIsListed", meaning: "The consumer's list holds a member." },
        (now) => (listOf(now, consumer) ?? []).length > 0,
      ),
      witness(
        {
          name: "AMemberIsGone",
          meaning: "The consumer's list still holds a member that has left.",
          isOptional: true,
        },
        (now) => (listOf(now, consumer) ?? []).some((name) => !childrenOf(now.tree, path).includes(name)),
      ),
    ],
  };
}

/**
 * A list of members that drops a dead member once its session has ended and the consumer has been notified.
 */
export const membershipModel: ModelDefinition = {
  kind: "model",
  name: "membership",
  summary: "group membership by ephemeral znodes, and a consumer that keeps the list",
  source: "ZooKeeper Recipes and Solutions, Group Membership",
  parameters: {
    ...serviceParameters({ clients: 3, expiries: 1, losses: 1 }),
    joins: integer("how often each member may join", { default: 2, minimum: 1, maximum: 9 }),
  },
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(variants, { member: { parts: clientShape }, consumer: { parts: clientShape } }, build),
};
