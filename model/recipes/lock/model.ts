import {
  each,
  measuring,
  opaque,
  vacuous,
  vocabulary,
  withVariants,
  type Client,
  type Model,
  type ModelDefinition,
  type TemporalProperty,
  type Now,
  type Parameters,
  type IdentitySet,
} from "../../specification/index.ts";
import { withAnswers } from "../answers.ts";
import {
  allowHerd,
  unorderedPairs,
  exploration,
  furtherSearches,
  livenessBounds,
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
import type { Decisions } from "../decisions.ts";
import { exclusion, lockTurns, nobodyGivesUp, noHerd } from "../../recipe-guarantees.ts";
import { fairness } from "../liveness.ts";
import type { Recipe } from "../script.ts";
import {
  clientsOf,
  recipePresentation,
  treeOf,
  type Participants,
  type ServiceState,
  type ServiceBounds,
} from "../service/index.ts";
import { changed, clientShape } from "../variant.ts";
import { lockDecisions, modeOf, type LockMode, type LockState, type LockVariant } from "./decisions.ts";
import { locks, readWriteLocks } from "./variants.ts";

/*
 * The models of the exclusive lock and of the read-write lock. decisions.ts has the client, and service/ the
 * ZooKeeper that it talks to. This file puts them together, and states three kinds of property:
 *
 * - A writer holds the lock alone, apart from *zombies*: holders whose session has expired unnoticed.
 * - There is no *herd*: a client that leaves does not wake several others needlessly.
 * - Clients that wait get their turn.
 */

export type LockKind = "lock" | "read-write-lock";

type Locks = ServiceState<LockState>;
const { invariant, stepProperty, witness, leadsTo } = vocabulary<Locks>();

const queuePath = "/lock";

function holds(now: Now<Locks>, client: Client): boolean {
  return now.client[client].phase === "holding";
}

/** The client believes that it holds the lock; its session has expired, and nothing has warned it. */
function isZombie(now: Now<Locks>, client: Client): boolean {
  return holds(now, client) && isUnwarned(now, client);
}

/** The client holds the lock exclusively. */
function writes(now: Now<Locks>, client: Client): boolean {
  const locker = now.client[client];
  return locker.phase === "holding" && locker.mode === "write";
}

/** The client has asked for the lock or holds it, and its session has not expired unnoticed. */
function wantsLock(now: Now<Locks>, client: Client): boolean {
  const { phase } = now.client[client];
  return phase !== "free" && phase !== "releasing" && !isUnaware(now, client);
}

/** How a path of this model is recorded as a history of the workload, in which the lock has this key. */
function roleOf(key: string): Recipe<LockState>["role"] {
  const path = `/zabcheck/${key}`;
  return {
    paths: { model: queuePath, workload: path },
    waiting: (state) =>
      state.phase === "free" || state.phase === "holding" || state.phase === "releasing"
        ? undefined
        : { f: `acquire-${state.mode}`, value: key },
    claim: (state) =>
      state.phase === "holding"
        ? { key, znode: `${path}/${state.node}`, shared: state.mode === "read" }
        : undefined,
  };
}

/** One client of the lock at this path, with the changes of a variant. */
export function lockClient(kind: LockKind, path: string, variant: LockVariant = {}): Decisions<LockState> {
  const modes: readonly LockMode[] = kind === "lock" ? ["write"] : ["read", "write"];
  return {
    ...changed(lockDecisions(path, modes, variant.blockers), variant),
    original: lockDecisions(path, modes),
  };
}

function build(name: LockKind, parameters: Parameters, variant: LockVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  const all = clientsOf(bounds, { symmetric: true });
  const decisions = lockClient(name, queuePath, variant);
  const isShared = name === "read-write-lock";
  const participants: Participants<LockState> = {
    all,
    decisions: () => decisions,
    begins: { commands: ["acquire-read", "acquire-write"], times: Number(parameters["times"]) },
    believes: ({ phase }) => phase === "holding",
  };
  const steps = actions(participants, bounds);
  const model: Model<Locks> = {
    name,
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants, role: roleOf(`${name}-0`) },
    identities: [all],
    initial: [initial(treeOf(queuePath), participants)],
    actions: steps,
    fairness: fairness(steps, ["release"]),
    ...properties(all, bounds, isShared, variant),
    presentation: recipePresentation("Locks", "sc_recipes_Locks"),
  };
  return opaque(withAnswers(selectProperties(model), participants, ["releasing"]));
}

function properties(
  all: IdentitySet<Client>,
  bounds: ServiceBounds,
  isShared: boolean,
  variant: LockVariant,
): Properties<Locks> {
  // A writer's departure rightly wakes all readers behind it. So in a read-write lock, the rule against herds
  // applies only to the znodes of readers.
  const mustWakeOne = (path: string): boolean => path !== queuePath && (!isShared || modeOf(path) === "read");
  const size = herdSize(wantsLock, variant);
  const woken = herd<Locks>(all, size, mustWakeOne);
  // The modes need no test: by the invariant below, two holders that are not zombies are both readers.
  const twoReaders = witness(
    { name: "TwoReadersHold", meaning: "Two readers hold the lock at the same time." },
    (now) =>
      unorderedPairs(all).some(
        ([a, b]) => holds(now, a) && holds(now, b) && !isZombie(now, a) && !isZombie(now, b),
      ),
  );

  return {
    invariants: [
      // A writer excludes everybody. A zombie is a holder that does not know that its session expired.
      invariant(exclusion, unorderedPairs(all), (now, a, b) => {
        if (!writes(now, a) && !writes(now, b)) return vacuous;
        return !holds(now, a) || !holds(now, b) || isZombie(now, a) || isZombie(now, b);
      }),
    ],
    stepProperties: [
      stepProperty(noHerd, (before, after) => wakesOne(before, after, size, mustWakeOne)),
      stepProperty(nobodyGivesUp, keepsItsPart(wantsLock, ["release", "give-up"])),
    ],
    witnesses: [
      witness({ name: "SomebodyHolds", meaning: "A client holds the lock." }, (now) =>
        all.members.some((client) => holds(now, client)),
      ),
      ...(isShared ? [twoReaders] : []),
      ...measuring(woken),
    ],
    recoverable: [
      {
        ...lockTurns.somebody,
        from: (now) =>
          areFaultsExhausted(now, bounds) && all.members.some((client) => wantsLock(now, client)),
        to: (now) => all.members.some((client) => holds(now, client) && !isZombie(now, client)),
      },
    ],
    temporalProperties: [getsItsTurn(all)],
    measures: [woken],
  };
}

function getsItsTurn(all: IdentitySet<Client>): TemporalProperty<Locks> {
  const property = leadsTo(
    lockTurns.everybody,
    each(all),
    (now, client) => wantsLock(now, client) && !holds(now, client),
    // A client whose session expires need not get its turn.
    (now, client) => holds(now, client) || !wantsLock(now, client),
  );
  return { ...property, isGivenUp: (now, client) => !holds(now, client as Client) };
}

const times = integer("how often each client asks for it", { default: 1, minimum: 1, maximum: 9 });
const lockParameters = { ...serviceParameters({ clients: 3, expiries: 1, losses: 1 }), times, ...allowHerd };
const shape = { ...clientShape, blockers: "function" } as const;

/** A lock: one holder at a time, zombies aside. */
export const lockModel: ModelDefinition = {
  kind: "model",
  name: "lock",
  summary: "a lock by ephemeral sequential znodes, each waits for the one before it",
  source: "ZooKeeper Recipes and Solutions, Locks",
  parameters: lockParameters,
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(locks, shape, (parameters, variant) => build("lock", parameters, variant)),
};

/** A lock that readers share. */
export const readWriteLockModel: ModelDefinition = {
  kind: "model",
  name: "read-write-lock",
  summary: "a lock that readers share, and that a writer holds alone",
  source: "ZooKeeper Recipes and Solutions, Shared Locks",
  parameters: lockParameters,
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(readWriteLocks, shape, (parameters, variant) =>
    build("read-write-lock", parameters, variant),
  ),
};
