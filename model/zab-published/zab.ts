import { opaque, type Model, type ModelDefinition } from "../specification/index.ts";
import { broadcasting } from "./broadcast.ts";
import { constantsOf } from "./constants.ts";
import { discovery } from "./discovery.ts";
import { election } from "./election.ts";
import { faults } from "./faults.ts";
import { finding, invariants } from "./properties.ts";
import { redundantMessages } from "./redundant-messages.ts";
import { init, type Zab } from "./state.ts";
import { synchronization } from "./synchronization.ts";

/**
 * A port of the specification Zab.tla by Huang, Ouyang and others, state for state
 * (https://github.com/apache/zookeeper/tree/master/zookeeper-specifications/protocol-spec). It is the
 * engine's oracle: TLC must count the same states. To learn ZAB, read model/zab.
 */
export const publishedZab: ModelDefinition = {
  kind: "model",
  name: "zab-published",
  summary: "a port of the published Zab.tla, to compare the engine's counts with TLC's",
  source: "Huang, Ouyang et al.: apache/zookeeper, zookeeper-specifications/protocol-spec/Zab.tla",
  parameters: {
    servers: { kind: "integer", summary: "servers", default: 3, minimum: 1, maximum: 7 },
    transactions: { kind: "integer", summary: "MaxTransactionNum", default: 2, minimum: 0, maximum: 10 },
    timeouts: { kind: "integer", summary: "MaxTimeoutFailures", default: 1, minimum: 0, maximum: 10 },
    restarts: { kind: "integer", summary: "MaxRestarts", default: 0, minimum: 0, maximum: 10 },
    epochs: { kind: "integer", summary: "MaxEpoch", default: 3, minimum: 1, maximum: 10 },
    separateBudgets: {
      kind: "flag",
      summary: "allow restarts even after the budget of timeouts is used up",
      default: false,
    },
  },
  exploration: { symmetry: true },
  build(parameters) {
    const constants = constantsOf(parameters);
    const actions = [
      ...election(constants),
      ...faults(constants),
      ...discovery(constants),
      ...synchronization(constants),
      ...broadcasting(constants),
      ...redundantMessages(constants),
    ];
    const model: Model<Zab> = {
      name: "zab-published",
      parameters,
      identities: [constants.servers],
      initial: [init(constants)],
      actions,
      invariants: invariants(constants),
      ghosts: ["pc"],
      presentation: { finding },
    };
    return opaque(model);
  },
};
