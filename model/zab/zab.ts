import {
  each,
  opaque,
  servers as serverSet,
  vocabulary,
  withProperties,
  type Model,
  type ModelDefinition,
  type Parameters,
  type VariantDeclaration,
} from "../specification/index.ts";
import { actionsOf, type Setting } from "./actions.ts";
import {
  clientGuarantees,
  localRead,
  observedHistory,
  setupHistory,
  withReader,
  workload,
  type WithReader,
} from "./clients.ts";
import { liveness, witnesses } from "./liveness.ts";
import { presentationOf } from "./presentation.ts";
import { guarantees } from "./properties.ts";
import { initialState, type Zab } from "./protocol/state.ts";
import { mergedSteps } from "./reduction.ts";
import { protocolOf, variants, type Variant } from "./variants.ts";

const { invariant } = vocabulary<Zab>();

/**
 * ZAB, ZooKeeper's atomic broadcast: Junqueira, Reed and Serafini, "Zab: High-performance broadcast for
 * primary-backup systems", DSN 2011. README.md says where to begin reading.
 */
export const zabModel: ModelDefinition = {
  kind: "model",
  name: "zab",
  summary: "ZAB: discovery, synchronization and broadcast, with crashes, deposed leaders and clients",
  source: "Junqueira, Reed and Serafini, DSN 2011",
  parameters: {
    servers: { kind: "integer", summary: "servers", default: 3, minimum: 2, maximum: 7 },
    transactions: { kind: "integer", summary: "writes of clients", default: 2, minimum: 0, maximum: 10 },
    failures: {
      kind: "integer",
      summary: "crashes and timeouts, of leaders or followers",
      default: 1,
      minimum: 0,
      maximum: 10,
    },
    reads: {
      kind: "integer",
      summary: "reads of a client; with any, every history is checked",
      default: 0,
      minimum: 0,
      maximum: 10,
    },
    merge: {
      kind: "flag",
      summary: "merge each step with the handling of its replies and commits",
      default: true,
    },
  },
  variants: Object.fromEntries(
    Object.entries(variants).map(([name, variant]) => [name, declarationOf(variant)]),
  ),
  exploration: { symmetry: true },
  build(parameters, name) {
    const variant = name === undefined ? undefined : variants[name];
    // A variant is checked for its harm alone. Otherwise the search could stop at a broken rule, before
    // anybody is harmed.
    return withProperties(
      build(parameters, variant),
      (property) => variant?.breaks === undefined || property === variant.breaks,
    );
  },
};

function build(parameters: Parameters, variant: Variant | undefined): Model<unknown> {
  const servers = serverSet(Number(parameters["servers"]), { symmetric: true });
  const reads = Number(parameters["reads"]);
  const setting: Setting = {
    ...protocolOf(servers.members, variant),
    transactionsMax: Number(parameters["transactions"]),
    failuresMax: Number(parameters["failures"]),
    merged: mergedSteps(parameters["merge"] === true, reads),
  };
  const actions = actionsOf(setting);
  const common = {
    name: "zab",
    parameters,
    identities: [servers],
    invariants: guarantees.map(({ name, meaning, holds }) =>
      invariant({ name, meaning }, each(servers), holds),
    ),
    witnesses: witnesses(setting.rules),
    presentation: presentationOf(setting),
  };
  if (reads === 0) {
    return opaque<Zab>({
      ...common,
      ...liveness(setting.rules, actions),
      initial: [initialState(servers)],
      actions,
      pathHistory: { as: workload, of: observedHistory },
    });
  }
  // A reader changes nothing for the servers, so their liveness needs no second check among its many
  // histories.
  return opaque<WithReader>({
    ...common,
    initial: [{ ...initialState(servers), reads: 0, seen: 0, history: setupHistory() }],
    actions: withReader(actions, setting.rules, reads, variant?.read ?? localRead),
    ghosts: ["history"],
    history: { variable: "history", guarantees: [...clientGuarantees, ...(variant?.expects ?? [])] },
    pathHistory: { as: workload, of: (states) => states.at(-1)!.history },
  });
}

function declarationOf({ summary, breaks, parameters = {} }: Variant): VariantDeclaration {
  if (breaks === undefined) return { summary, parameters, holds: true };
  return { summary, parameters, holds: false, property: breaks, alone: true };
}
