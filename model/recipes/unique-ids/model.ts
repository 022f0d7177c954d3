import { inWords } from "../../plural.ts";
import {
  opaque,
  table,
  vacuous,
  vocabulary,
  withVariants,
  nameOf,
  type Client,
  type Model,
  type ModelDefinition,
  type Parameters,
  type PerClient,
  type Taken,
} from "../../specification/index.ts";
import { commandsTakeEffect, withAnswers } from "../answers.ts";
import {
  exploration,
  furtherSearches,
  livenessBounds,
  withSideEffects,
  integer,
  reductionOf,
  serviceBounds,
  serviceOf,
  serviceParameters,
} from "../recipe.ts";
import {
  clientsOf,
  recipePresentation,
  treeOf,
  type Participants,
  type ServiceState,
} from "../service/index.ts";
import { changed, clientShape } from "../variant.ts";
import { sequentialIds, versionIds, type UniqueIdsVariant, type TakerState } from "./decisions.ts";
import { variants } from "./variants.ts";

interface Ids extends ServiceState<TakerState> {
  /** All the ids that each client was given. */
  given: PerClient<readonly number[]>;
}

const parent = "/ids";
const counter = "/counter";
const { invariant, witness } = vocabulary<Ids>();

/** A variant may also hand out an id without asking the servers, and so without leaving the phase `given`. */
function recordId(next: Ids, client: Client, before: TakerState, { action }: Taken): void {
  const now = next.client[client];
  if (now.phase !== "given" || next.given[client].length >= next.begun[client]) return;
  const answersAtOnce = action === "Command" && next.request[client] === null;
  if (before.phase !== "given" || before.id !== now.id || answersAtOnce)
    next.given[client] = [...next.given[client], now.id];
}

function build(parameters: Parameters, variant: UniqueIdsVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  const all = clientsOf(bounds, { symmetric: true });
  const recipe = variant.idsFrom === "versions" ? versionIds(counter) : sequentialIds(parent);
  const decisions = changed(recipe, variant);
  const participants: Participants<TakerState> = {
    all,
    decisions: () => decisions,
    begins: { commands: ["generate"], times: Number(parameters["ids"]) },
    believes: () => false,
  };
  const model: Model<Ids> = {
    name: "unique-ids",
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants },
    identities: [all],
    initial: [{ ...initial(treeOf(parent, counter), participants), given: table(all, () => []) }],
    actions: withSideEffects<TakerState, Ids>(actions(participants, bounds), recordId),
    invariants: [
      invariant({ name: "Unique", meaning: "No id is given out twice." }, (now) => {
        const ids = all.members.flatMap((client) => now.given[client]);
        return ids.length < 2 ? vacuous : new Set(ids).size === ids.length;
      }),
    ],
    stepProperties: [commandsTakeEffect()],
    witnesses: [
      witness(
        { name: "TwoClientsHaveIds", meaning: "Two clients have got ids." },
        (now) => all.members.filter((client) => now.given[client].length > 0).length > 1,
      ),
    ],
    presentation: {
      ...recipePresentation("Name Service", "sc_outOfTheBox"),
      finding({ now }) {
        const ids = all.members.flatMap((client) => now.given[client]);
        const twice = ids.find((id, index) => ids.indexOf(id) < index)!;
        const marked = all.members.filter((client) => now.given[client].includes(twice)).map(nameOf);
        return { sentence: `The id ${twice} is given twice, to ${inWords(marked)}`, marked };
      },
    },
  };
  return opaque(withAnswers(model, participants, ["taking"]));
}

/** Ids that no two clients are given. */
export const uniqueIdsModel: ModelDefinition = {
  kind: "model",
  name: "unique-ids",
  summary: "unique ids from sequential znodes, or from the versions of a counter",
  source: "ZooKeeper Programmer's Guide, Sequence Nodes",
  parameters: {
    ...serviceParameters({ clients: 3, expiries: 1, losses: 1 }),
    ids: integer("how often each client asks", { default: 2, minimum: 1, maximum: 9 }),
  },
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(variants, { ...clientShape, idsFrom: { oneOf: ["names", "versions"] } }, build),
};
