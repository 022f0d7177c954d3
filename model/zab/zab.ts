import {
  atMost,
  each,
  unreduced,
  type Action,
  type FurtherSearch,
  type IdentitySet,
  type Invariant,
  opaque,
  servers as serverSet,
  vocabulary,
  withVariants,
  type Model,
  type ModelDefinition,
  type Parameters,
  type Server,
} from "../specification/index.ts";
import { actionsOf, type Setting } from "./actions.ts";
import { clientGuarantees } from "./client-guarantees.ts";
import { workload, type WithClient } from "./client-history.ts";
import {
  builtInReads,
  observedHistory,
  recording,
  withIdleClient,
  withClient,
  type ClientSetting,
} from "./clients.ts";
import { joinableSteps } from "./joined-steps.ts";
import { liveness } from "./liveness.ts";
import { presentationOf } from "./presentation.ts";
import { durability, guarantees, isDurable } from "./properties.ts";
import { initialState, type Zab } from "./protocol/state.ts";
import { whileUp, withAllUp, withStayDown } from "./stay-down.ts";
import { protocolOf, variantShape, withDeliveries, type ZabVariant } from "./variant.ts";
import { variants } from "./variants.ts";
import { witnesses } from "./witnesses.ts";

const { invariant } = vocabulary<Zab>();

/**
 * ZAB, ZooKeeper's atomic broadcast: Junqueira, Reed and Serafini, "Zab: High-performance broadcast for
 * primary-backup systems", DSN 2011. README.md says where to begin reading.
 */
export const zabModel: ModelDefinition = {
  kind: "model",
  name: "zab",
  summary: "the protocol ZAB, with crashes, deposed leaders and clients",
  source: "Junqueira, Reed and Serafini, DSN 2011",
  parameters: {
    servers: { kind: "integer", summary: "servers", default: 3, minimum: 2, maximum: 7 },
    transactions: { kind: "integer", summary: "writes of clients", default: 2, minimum: 0, maximum: 10 },
    failures: {
      kind: "integer",
      summary: "crashes and timeouts, of leaders or followers",
      default: 2,
      minimum: 0,
      maximum: 10,
    },
    reads: {
      kind: "integer",
      summary: "reads of a client; with 0, histories are checked only within smaller bounds",
      default: 0,
      minimum: 0,
      maximum: 10,
    },
    unreduced,
    "stay-down": { kind: "flag", summary: "a minority of the servers may stay down forever", default: false },
  },
  exploration: { symmetry: true },
  furtherSearches,
  bounds: ["servers", "transactions", "failures"],
  // Only a history can show whether a variant's own operations are right.
  ...withVariants(variants, variantShape, build, ({ operations = [] }) =>
    operations.length > 0 ? { reads: 1 } : {},
  ),
};

function build(parameters: Parameters, variant: ZabVariant): Model<unknown> {
  const servers = serverSet(Number(parameters["servers"]), { symmetric: true });
  const reads = Number(parameters["reads"]);
  const setting: Setting = {
    ...protocolOf(servers.members, variant),
    transactionsMax: Number(parameters["transactions"]),
    failuresMax: Number(parameters["failures"]),
    isReduced: parameters["unreduced"] !== true,
  };
  const mayStayDown = parameters["stay-down"] === true;
  const actions = mayStayDown ? withStayDown(actionsOf(setting), servers.members) : actionsOf(setting);
  const initial = mayStayDown ? withAllUp(initialState(servers), servers) : initialState(servers);
  const adapt = (added: Action<Zab>): Action<Zab> => {
    const action = withDeliveries(added, servers.members);
    return mayStayDown ? whileUp(action, servers.members) : action;
  };
  const { read, operations = [], expects = [] } = variant;
  const client: ClientSetting = { ...setting, readsMax: reads, read, operations };
  const keepsProtocol = variant.rules === undefined && variant.steps === undefined;
  const model: Model<Zab> = {
    name: "zab",
    parameters,
    identities: [servers],
    reduction: setting.isReduced ? "reduced" : undefined,
    initial: [initial],
    actions,
    adapt,
    ...(keepsProtocol && !setting.isReduced && { joinable: joinableSteps(client, Object.keys(initial)) }),
    invariants: invariantsOf(servers, setting),
    witnesses: witnesses(setting.rules),
    presentation: presentationOf(setting),
    // The client changes nothing for the servers, so a further search without its history checks liveness.
    ...(reads === 0 && liveness(setting.rules, actions)),
  };
  if (reads === 0 && operations.length === 0)
    return opaque<Zab>({ ...model, pathHistory: { as: workload, of: observedHistory } });

  const hasSync = [...builtInReads(client), ...operations].includes("sync+getData");
  const kept = clientGuarantees.filter(({ name }) => hasSync || name !== "SyncedReads");
  return opaque<WithClient>({
    ...(model as unknown as Model<WithClient>),
    initial: [withIdleClient(initial, servers, client)],
    actions: withClient(actions, client),
    // Their steps can be compared only if they have the same variables.
    ...(operations.length > 0 && { original: () => build(parameters, { operations }) }),
    adapt: (added) => recording(adapt(added as Action<Zab>), client, true),
    ...(reads > 0 && {
      ghosts: ["history"],
      history: { variable: "history", guarantees: [...kept, ...expects] },
      pathHistory: {
        as: workload,
        of: (states) => states.findLast(({ history }) => history.length > 0)!.history,
      },
    }),
  });
}

function invariantsOf(servers: IdentitySet<Server>, setting: Setting): readonly Invariant<Zab>[] {
  return [
    ...guarantees.map(({ name, meaning, holds }) => invariant({ name, meaning }, each(servers), holds)),
    {
      ...invariant(durability, each(servers), (zab, server) => isDurable(zab, setting.rules, server)),
      isLemma: true,
    },
    // Only failures bound the epochs. So without this, the search of a protocol that keeps electing never
    // ends.
    invariant(
      { name: "StableLeader", meaning: "Without a failure, no second epoch begins." },
      each(servers),
      (zab, server) =>
        zab.failures > 0 || zab.acceptedEpoch[server] <= Math.max(1, setting.rules.newEpoch(0, 0)),
    ),
  ];
}

/**
 * The searches that add what these parameters leave out: liveness, single steps, a larger quorum, servers
 * that stay down, and histories.
 */
function furtherSearches(parameters: Parameters): readonly FurtherSearch[] {
  const hasHistories = parameters["reads"] !== 0;
  const isReduced = parameters["unreduced"] !== true;
  const withoutClient = { ...parameters, reads: 0 };
  const small = atMost(
    { ...withoutClient, "stay-down": false },
    { servers: 3, transactions: 2, failures: 1 },
  );
  const single = { ...small, unreduced: true };
  const singleWithClient = { ...single, servers: 2, reads: 1 };
  const forLiveness = [
    ...(hasHistories ? [{ parameters: withoutClient, isLivenessOnly: true }] : []),
    ...withServersDown(parameters),
  ];
  if (!isReduced) return hasHistories ? forLiveness : [...forLiveness, { parameters: singleWithClient }];

  // Among three servers, the first reply completes a quorum, so a leader never has to remember one.
  const fourServers = { parameters: { ...atMost(small, { transactions: 1 }), servers: 4 } };
  // Only with five does it compare a reply with an earlier one that was better than its own history.
  const fiveServers = { parameters: { ...fourServers.parameters, servers: 5 }, isSafetyOnly: true };
  const histories = hasHistories
    ? [singleWithClient]
    : [
        { ...small, reads: 1 },
        { ...singleWithClient, failures: 0 },
      ];
  return [
    ...forLiveness,
    ...(Number(small["transactions"]) > 1 ? [{ parameters: single, isSafetyOnly: true }] : []),
    // Liveness needs all states without symmetry, so its bounds are smaller still.
    { parameters: atMost(single, { transactions: 1 }) },
    ...(parameters["servers"] === 3 ? [fourServers, fiveServers] : []),
    ...histories.map((each) => ({ parameters: each })),
  ];
}

/** One of three servers stays down; and, only while a first leader is established, two of five. */
function withServersDown(parameters: Parameters): readonly FurtherSearch[] {
  const servers = Number(parameters["servers"]);
  if (parameters["stay-down"] === true || servers < 3) return [];
  const down = { ...parameters, reads: 0, "stay-down": true };
  const three = atMost(down, { servers: 3, transactions: 1, failures: 1 });
  const five = { ...down, servers: 5, transactions: 0, failures: 0, unreduced: false };
  return [{ parameters: three }, { parameters: five }];
}
